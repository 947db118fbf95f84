"""A company whose running service follows the commits of its manifests' repository."""

import re
from dataclasses import dataclass
from pathlib import Path

import yaml

from tests.controllers import offline
from tests.controllers.gitops.application import Application
from tests.controllers.gitops.cluster import GitOpsCluster
from tests.helpers.repositories import git
from tests.journeys.prerequisites.company import DIGEST, History

_LEFT_OUT = re.compile(r"(?m)^apiVersion: image\.toolkit\.fluxcd\.io/|\bkind: (?:Helm|OCI)Repository\b")
"""Flux's image automation, and the charts of other hosts."""
_IMAGE_POLICY = re.compile(r"(?m)^kind: ImageValidatingPolicy$|^ +verifyImages:")


@dataclass(frozen=True)
class Change:
    """What a commit did in production. `states`: the images of the Service's ready Pods, from before it to its end."""

    subject: str
    outcome: str
    states: list[list[str]]
    service_uid: str


class Company:
    """The Service in `namespace` has the name of the application. `steps`: the changes that followed `start`."""

    def __init__(self, cluster: GitOpsCluster, application: Application, namespace: str) -> None:
        self.cluster, self.application, self.namespace = cluster, application, namespace
        self._states = cluster.kubelet.backends[namespace, application.name]

    def replay(self, history: History) -> None:
        """Deploy each commit of a journey, and wait for its end before the next one."""
        self._create_secret()
        signed, changes = self.application.build(), []
        for commit in history.commits:
            self._check_out(history.manifests, commit.sha)
            self._replace(DIGEST, _read_digest(signed))
            changes.append(self._deploy(commit.subject))
        self.start, *self.steps = changes

    def read_image(self) -> str:
        [image] = set(self._states[-1])
        return image

    def release(self, image: str) -> Change:
        """Commit the digest of an image in place of the running one."""
        self._replace(_read_digest(self.read_image()), _read_digest(image))
        return self._deploy(f"Release {image}")

    def revert(self) -> Change:
        git(self.cluster.repository, "revert", "--no-commit", "HEAD")
        return self._deploy("Revert the release")

    def _create_secret(self) -> None:
        """Flagger copies the Secret of the database, which is not in the repository."""
        namespace = {"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": self.namespace}}
        metadata = {"name": f"{self.application.name}-db", "namespace": self.namespace}
        self.cluster.apply([namespace, {"apiVersion": "v1", "kind": "Secret", "metadata": metadata}])

    def _check_out(self, source: Path, sha: str) -> None:
        git(self.cluster.repository, "rm", "-rq", "--ignore-unmatch", ".")
        for name in git(source, "ls-tree", "-r", "--name-only", sha).splitlines():
            documents = re.split(r"(?m)^---\n", git(source, "show", f"{sha}:{name}"))
            path = self.cluster.repository / name
            path.parent.mkdir(parents=True, exist_ok=True)
            path.write_text("---\n".join(self._convert(each) for each in documents if not _LEFT_OUT.search(each)))

    def _convert(self, document: str) -> str:
        document = self.cluster.convert(offline.convert_addresses(document, self.application.owner, self.cluster))
        if not _IMAGE_POLICY.search(document):
            return document
        policy = yaml.safe_load(document)
        offline.convert_attestors(policy, self.cluster.sigstore)
        return yaml.safe_dump(policy)

    def _replace(self, old: str, new: str) -> None:
        for path in self.cluster.repository.rglob("*.yaml"):
            path.write_text(path.read_text().replace(old, new))

    def _deploy(self, subject: str) -> Change:
        first = len(self._states) - 1
        git(self.cluster.repository, "add", "--all")
        git(self.cluster.repository, "commit", "-q", "--allow-empty", "-m", subject)
        self.cluster.sync()
        outcome = self.cluster.wait_for_outcome(self.namespace)
        self.cluster.kubelet.wait_for_record()
        states = self._states[first:]
        service = self.cluster.ask("GET", f"/api/v1/namespaces/{self.namespace}/services/{self.application.name}")
        print(f"{subject}: {outcome}. Ready Pods: {[len(each) for each in states]}", flush=True)
        return Change(subject, outcome, states, service["metadata"]["uid"])


def _read_digest(image: str) -> str:
    return image.partition("@")[2]
