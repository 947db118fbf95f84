"""Run the releases of a situation with the real programs, and let Kyverno's webhook judge their images."""

import itertools
import json
import re
from dataclasses import dataclass
from pathlib import Path

import requests
import yaml

from tests.controllers import offline
from tests.controllers.cluster import REGISTRY, ReleaseCluster
from tests.controllers.commit import Commit
from tests.controllers.github_actions import GitHubActions
from tests.controllers.shell import Shell
from tests.controllers.signatures.situation import POLICY, REPOSITORY, Situation
from tests.controllers.waiting import wait_until
from tests.readers.oci import real_registry
from tests.readers.oci.writing import Shelf

_PROOFS = {
    "is not signed|failed to verify image": "signature",
    "needs provenance": "provenance",
    "needs an SBOM": "SBOM",
}
"""A pattern for the message of a rejection -> the missing proof."""
_INDEX = "application/vnd.oci.image.index.v1+json"


@dataclass(frozen=True)
class Verdict:
    """`response` is empty if the Pod is admitted. `log` has the errors that Kyverno logged for this request."""

    response: str
    log: str

    @property
    def missing_proof(self) -> str | None:
        return next((proof for pattern, proof in _PROOFS.items() if re.search(pattern, self.response)), None)


class Webhook:
    """Each situation gets its own namespace, so that no earlier policy applies to it."""

    def __init__(self, cluster: ReleaseCluster) -> None:
        self._cluster, self._numbers = cluster, itertools.count(100)
        self._shell = Shell(cluster.folder / "home", cluster.sigstore, cluster.proxy)
        self._unsigned_image = self._push_image()

    def judge(self, situation: Situation, folder: Path) -> list[Verdict]:
        """Return a verdict for each release. A Pod in a dry run replaces the job `deploy`."""
        offline.convert_repository(situation.write(folder), "my-org", self._cluster, self._shell)
        namespace = self._apply_policy(folder / POLICY)
        images = [self._release(situation, folder, *each) for each in situation.list_releases()]
        wait_until(
            "Kyverno enforces the policy",
            lambda: self._request_admission(namespace, self._unsigned_image).missing_proof,
        )
        return [self._request_admission(namespace, image) for image in images]

    def _apply_policy(self, path: Path) -> str:
        """Apply a policy to a new namespace instead of `prod`, and return the namespace."""
        namespace = f"prod-{next(self._numbers)}"
        policy = json.loads(json.dumps(yaml.safe_load(path.read_text())).replace('"prod"', f'"{namespace}"'))
        policy["metadata"]["name"] = namespace
        objects = [{"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": namespace}}, policy]
        wait_until("Kyverno accepts the policy", lambda: self._cluster.apply(objects) is None)
        return namespace

    def _release(self, situation: Situation, folder: Path, workflow: str, ref: str) -> str:
        """Return the image that the release would deploy."""
        commit = Commit(REPOSITORY, folder, f"{next(self._numbers):040}", "", self._push_image())
        self._shell.variables["TEST_IMAGE"] = commit.image
        assert GitHubActions(self._shell, commit, workflow, ref, situation.visibility).release({"deploy"})
        self._label_bundles(commit.digest)
        return f"{situation.image.replace('ghcr.io', REGISTRY)}@{commit.digest}"

    def _push_image(self) -> str:
        shelf = Shelf(f"{self._cluster.registry}/{REPOSITORY}")
        image = f"{REGISTRY}/{REPOSITORY}@{shelf.image(text=str(next(self._numbers)))}"
        real_registry.push(shelf)
        return image

    def _label_bundles(self, digest: str) -> None:
        """List bundles as the referrers API does. Without this API, cosign lists them under the type of their config."""
        url = f"http://{self._cluster.registry}/v2/{REPOSITORY}/manifests/{digest.replace(':', '-')}"
        if (index := requests.get(url, headers={"Accept": _INDEX}, timeout=60)).ok:
            labeled = index.content.replace(b"vnd.oci.empty.v1", b"vnd.dev.sigstore.bundle.v0.3")
            requests.put(url, labeled, headers={"Content-Type": _INDEX}, timeout=60).raise_for_status()

    def _request_admission(self, namespace: str, image: str) -> Verdict:
        with (self._cluster.folder / "kyverno-admission.log").open() as log:
            log.seek(0, 2)
            response = self._cluster.find_rejection(namespace, image)
            errors = re.findall(r'image verification failed error="((?:[^"\\]|\\.)*)"', log.read())
        return Verdict(response.replace("\\n", " "), "\n".join(errors).replace('\\"', '"'))
