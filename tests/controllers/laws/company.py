"""A small company whose files in Git match its cluster.

| service   | namespace | workload              | image                        | proofs                      |
|-----------|-----------|-----------------------|------------------------------|-----------------------------|
| catalog   | prod      | Rollout with analysis | digest                       | signature, SBOM, provenance |
| search    | prod      | Deployment            | tag, which Kyverno pins      | signature, SBOM, provenance |
| basket    | prod      | Deployment            | tag and digest               | signature, SBOM, provenance |
| invoices  | billing   | Deployment            | tag, which Kyverno pins      | signature                   |
| transfers | payouts   | Deployment            | tag, pinned only in its Pods | signature                   |
| reports   | insights  | Deployment            | tag                          | none                        |
| export    | partners  | Deployment            | digest                       | none                        |

`prod` has ClusterPolicies for all three proofs. `payouts` has an ImageValidatingPolicy for signatures, and `billing` one
that omits ephemeral containers. The policy of `insights` only audits, and `partners` has none.
"""

import os
from collections.abc import Iterator
from pathlib import Path
from typing import Any, Literal
from unittest import mock

import yaml

from auditor import api
from auditor.model import Report
from auditor.readers.http.response_store import ResponseStore
from tests import auditing
from tests.cluster.server import AUDITOR, CONTEXT, Refused
from tests.controllers import offline
from tests.controllers.cluster import REGISTRY
from tests.controllers.laws.cluster import AdmissionCluster
from tests.controllers.signatures.policies import WITHOUT_LOGS, require_signature
from tests.controllers.waiting import wait_until
from tests.helpers.repositories import git
from tests.readers.oci import real_registry
from tests.readers.oci.writing import BUILDER, CYCLONEDX, SLSA, Shelf, pem, provenance, sbom

Start = Literal["empty", "configured", "checkout"]
"""The folder of an audit: empty, with an auditor.yaml for the scope and the registry, or also with the manifests."""
IMAGES = f"{REGISTRY}/my-org/*"
NAMESPACES = ("prod", "billing", "payouts", "insights", "partners")
_EXAMPLE = auditing.FIXTURES / "base/cluster-live/cluster"
_KEY = {"publicKeys": pem().decode(), "rekor": {"ignoreTlog": True}, "ctlog": {"ignoreSCT": True}}
_ATTESTORS = [{"entries": [{"keys": _KEY}]}]


class Company:
    """`digests`: service -> the digest of its tag `v1`."""

    def __init__(self, cluster: AdmissionCluster) -> None:
        self.cluster, self.folder = cluster, cluster.folder / "platform"
        self.digests: dict[str, str] = {}

    def install(self) -> None:
        """Push the images, commit the manifests, and apply them. Kyverno admits the workloads."""
        for name in ("catalog", "search", "basket"):
            self._push(name, is_signed=True, is_attested=True)
        self._push("invoices", is_signed=True)
        self._push("transfers", is_signed=True)
        self._push("reports")
        self._push("export")
        namespaces = [{"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": name}} for name in NAMESPACES]
        policies, workloads = list(self._create_policies()), list(self._create_workloads())
        self._commit({"namespaces": namespaces, "policies": policies, "workloads": workloads})
        self.cluster.apply(namespaces)
        wait_until("Kyverno accepts the policies", lambda: self.cluster.apply(policies) is None)
        unsigned, enforced = self.pin("export"), ("prod", "billing", "payouts")
        wait_until(
            "Kyverno enforces the policies",
            lambda: all(_is_denial(self.cluster.find_rejection(name, unsigned)) for name in enforced),
        )
        self.cluster.apply(workloads)
        self._start_rollout(workloads[0])
        wait_until("each service runs", lambda: self._count_running_pods() == len(self.digests))

    def pin(self, service: str) -> str:
        """Return the image of a service by digest."""
        return f"{REGISTRY}/my-org/{service}@{self.digests[service]}"

    def is_rejected(self, namespace: str, service: str) -> bool:
        """Return whether Kyverno rejects the image of a service in dry runs, in a new Pod and as a debug container."""
        errors = [self.cluster.find_rejection(namespace, self.pin(service)), ""]
        name = self.cluster.list_objects(namespace, "pods")[0]["metadata"]["name"]
        path = f"/api/v1/namespaces/{namespace}/pods/{name}/ephemeralcontainers?dryRun=All"
        patch = {"spec": {"ephemeralContainers": [{"name": "debug", "image": self.pin(service)}]}}
        try:
            self.cluster.ask("PATCH", path, patch, sort="strategic-merge-patch+json")
        except Refused as error:
            errors[1] = str(error)
        assert all(map(_is_denial, filter(None, errors))), errors
        return all(errors)

    def audit(self, start: Start, kubeconfig: Path | None = None, *, with_cluster: bool = True) -> Report:
        """Return the report of `auditor audit --context`. By default, the account has the whole role."""
        folder = self.folder if start == "checkout" else self.cluster.folder / start
        folder.mkdir(exist_ok=True)
        if start != "empty":
            self._configure(folder, {"kubernetes": {"manifests": ["cluster"]}} if start == "checkout" else {})
        with (
            mock.patch.dict(os.environ, KUBECONFIG=str(kubeconfig or self.cluster.kubeconfig(AUDITOR))),
            api.Runtime(contexts=[CONTEXT] * with_cluster, jobs=1) as runtime,
        ):
            runtime.responses = ResponseStore(self.cluster.folder / "responses")
            return auditing.judge(api.collect(folder, runtime))

    def _configure(self, folder: Path, sources: dict[str, Any]) -> None:
        scope = {
            "production": {"namespaces": list(NAMESPACES), "images": [IMAGES]},
            "signers": [{"name": "release", "public_key": "cosign.pub"}],
            "builders": [BUILDER],
        }
        sources |= {"registry": {"hosts": {REGISTRY: {"url": f"http://{self.cluster.registry}"}}}}
        (folder / "cosign.pub").write_bytes(pem())
        (folder / "auditor.yaml").write_text(
            yaml.safe_dump({"organization": "my-org", "scope": scope, "sources": sources})
        )

    def _push(self, service: str, *, is_signed: bool = False, is_attested: bool = False) -> None:
        shelf = Shelf(f"{self.cluster.registry}/my-org/{service}")
        digest = self.digests[service] = shelf.image("v1", text=service)
        self.cluster.kubelet.digests[_tag(service)] = digest
        if is_signed:
            shelf.sign(digest)
        if is_attested:
            shelf.attest(digest, CYCLONEDX, sbom(digest))
            shelf.attest(digest, SLSA, provenance(source=f"https://github.com/my-org/{service}"))
        real_registry.push(shelf)

    def _create_policies(self) -> Iterator[dict[str, Any]]:
        builder = {"key": "{{ runDetails.builder.id }}", "operator": "Equals", "value": BUILDER}
        attestations = [
            {"type": CYCLONEDX, "attestors": _ATTESTORS},
            {"type": SLSA, "attestors": _ATTESTORS, "conditions": [{"all": [builder]}]},
        ]
        yield _create_policy("signed", "prod", failureAction="Enforce", attestors=_ATTESTORS)
        yield _create_policy("attested", "prod", failureAction="Enforce", attestations=attestations)
        yield _create_policy("audited", "insights", failureAction="Audit", mutateDigest=False, attestors=_ATTESTORS)
        yield self._create_image_policy("payouts", ["pods", "pods/ephemeralcontainers"])
        yield self._create_image_policy("billing", ["pods"])  # Kyverno extends only such a policy to Deployments

    def _create_image_policy(self, namespace: str, resources: list[str]) -> dict[str, Any]:
        policy = require_signature({"key": {"data": pem().decode()}} | WITHOUT_LOGS)
        policy["metadata"]["name"], policy["spec"]["matchImageReferences"] = namespace, [{"glob": IMAGES}]
        constraints = policy["spec"]["matchConstraints"]
        constraints["namespaceSelector"]["matchLabels"] = {"kubernetes.io/metadata.name": namespace}
        constraints["resourceRules"][0]["resources"] = resources
        offline.convert_attestors(policy, self.cluster.sigstore)
        return policy

    def _create_workloads(self) -> Iterator[dict[str, Any]]:
        rollout = _create_workload("catalog", "prod", self.pin("catalog"))
        rollout["spec"]["strategy"] = yaml.safe_load((_EXAMPLE / "app.yaml").read_text())["spec"]["strategy"]
        rollout["spec"]["replicas"] = 20
        yield rollout | {"apiVersion": "argoproj.io/v1alpha1", "kind": "Rollout"}
        yield yaml.safe_load((_EXAMPLE / "error-rate.yaml").read_text().replace('app="app"', 'app="catalog"'))
        yield _create_workload("search", "prod", _tag("search"))
        yield _create_workload("basket", "prod", f"{_tag('basket')}@{self.digests['basket']}")
        yield _create_workload("invoices", "billing", _tag("invoices"))
        yield _create_workload("transfers", "payouts", _tag("transfers"))
        yield _create_workload("reports", "insights", _tag("reports"))
        yield _create_workload("export", "partners", self.pin("export"))

    def _commit(self, files: dict[str, list[dict[str, Any]]]) -> None:
        (self.folder / "cluster").mkdir(parents=True)
        for name, objects in files.items():
            (self.folder / f"cluster/{name}.yaml").write_text(yaml.safe_dump_all(objects))
        git(self.folder, "init", "-q", "-b", "main")
        git(self.folder, "remote", "add", "origin", "https://github.com/my-org/platform.git")
        git(self.folder, "add", "--all")
        git(self.folder, "commit", "-q", "-m", "Describe production")

    def _start_rollout(self, rollout: dict[str, Any]) -> None:
        """Create the ReplicaSet and the status of a Rollout, as its controller does."""
        [stored] = self.cluster.list_objects("prod", "rollouts")
        owner = {key: rollout[key] for key in ("apiVersion", "kind")} | {"name": "catalog", "controller": True}
        replicas = _create_workload("catalog", "prod", self.pin("catalog")) | {"kind": "ReplicaSet"}
        replicas["metadata"] |= {"name": "catalog-1", "ownerReferences": [owner | {"uid": stored["metadata"]["uid"]}]}
        self.cluster.apply([replicas, rollout | {"status": {"stableRS": "1", "phase": "Healthy"}}])

    def _count_running_pods(self) -> int:
        pods = (pod for name in NAMESPACES for pod in self.cluster.list_objects(name, "pods"))
        return sum(pod["status"]["phase"] == "Running" for pod in pods)


def _is_denial(error: str) -> bool:
    return "denied the request" in error


def _tag(service: str) -> str:
    return f"{REGISTRY}/my-org/{service}:v1"


def _create_workload(name: str, namespace: str, image: str) -> dict[str, Any]:
    template = {"metadata": {"labels": {"app": name}}, "spec": {"containers": [{"name": name, "image": image}]}}
    return {
        "apiVersion": "apps/v1",
        "kind": "Deployment",
        "metadata": {"name": name, "namespace": namespace},
        "spec": {"replicas": 1, "selector": {"matchLabels": {"app": name}}, "template": template},
    }


def _create_policy(name: str, namespace: str, **entry: Any) -> dict[str, Any]:
    rule = {
        "name": name,
        "match": {"any": [{"resources": {"kinds": ["Pod"], "namespaces": [namespace]}}]},
        "verifyImages": [{"imageReferences": [IMAGES], **entry}],
    }
    spec = {"webhookConfiguration": {"failurePolicy": "Fail", "timeoutSeconds": 30}, "rules": [rule]}
    return {"apiVersion": "kyverno.io/v1", "kind": "ClusterPolicy", "metadata": {"name": name}, "spec": spec}
