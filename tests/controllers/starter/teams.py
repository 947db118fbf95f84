"""Run the pipelines of the teams in `tests/journeys/starter`, with their files after any step of the starter."""

import itertools
import re
from abc import ABC, abstractmethod
from collections.abc import Mapping
from dataclasses import replace
from pathlib import Path
from typing import ClassVar

from tests.controllers import offline
from tests.controllers.cluster import REGISTRY
from tests.controllers.commit import Commit
from tests.controllers.github_actions import GitHubActions
from tests.controllers.gocdnext import Gocdnext
from tests.controllers.shell import Shell, Step
from tests.controllers.starter.cluster import StarterCluster
from tests.helpers.repositories import git
from tests.journeys.starter import teams
from tests.readers.oci import real_registry
from tests.readers.oci.writing import Shelf

REDIS = "redis:7.4-alpine"


class Team(ABC):
    """The first clone of the journey has the pipelines, and the last one has the manifests."""

    repository: ClassVar[str]
    namespace: ClassVar[str]
    image_prefix: ClassVar[str] = ""
    replicas: ClassVar[Mapping[str, int]]
    """Workload -> its Pods in production. `Commit.images` has the same order."""

    def __init__(self, journey: teams.Team, cluster: StarterCluster) -> None:
        self.cluster, self._journey = cluster, journey
        self._owner, self._manifests = self.repository.partition("/")[0], journey.clones[-1]
        self._versions = (f"9.{minor}.0" for minor in itertools.count())
        self.shell = self._create_shell("home")
        self.run(f"kubectl create namespace {self.namespace}")

    @abstractmethod
    def release(self, commit: Commit) -> bool:
        """Build and deploy new images, and return whether the pipelines succeed."""

    @abstractmethod
    def deploy(self, commit: Commit) -> bool:
        """Deploy the current manifests with the images of an earlier release, and return whether this succeeds."""

    @abstractmethod
    def build_as_another_signer(self, commit: Commit) -> bool:
        """Sign and attest the images with the same steps, but as a signer that the policy does not name."""

    def check_out(self, tag: str) -> None:
        """Make the files of a step the main branch, converted for an offline release."""
        for clone in self._journey.clones:
            git(clone, "checkout", "-q", "--force", "-B", "main", tag)
            offline.convert_files(clone, self._owner, self.cluster, self.shell)
            offline.convert_policies(clone.glob("cluster/*.yaml"), self.cluster.sigstore)
            git(clone, "commit", "-q", "--all", "-m", "Release offline")

    def apply_policies(self) -> None:
        self.cluster.apply_folder(self._manifests / "cluster")

    def commit(self) -> Commit:
        """Return the next version, and push its images without a tag or signature."""
        version, folder, images = next(self._versions), self._journey.clones[0], []
        for name in (f"{self._owner}/{self.image_prefix}{workload}" for workload in self.replicas):
            shelf = Shelf(f"{self.cluster.registry}/{name}")
            images.append(f"{REGISTRY}/{name}@{shelf.image(text=f'{name} {version}')}")
            real_registry.push(shelf)
        sha = git(folder, "rev-parse", "HEAD").strip()
        commit = Commit(self.repository, folder, sha, version, images[0], tuple(images[1:]))
        self.shell.variables["TEST_IMAGE"] = " ".join(images)
        return commit

    def run(self, command: str) -> Step:
        """Run a command as the cluster's administrator."""
        self.shell.run(command, self._manifests, {})
        return self.shell.steps[-1]

    def find_command(self, number: int, start: str) -> str:
        """Return the command that a step of the starter prints, in its own line or in backticks."""
        [command] = re.findall(rf"{start} [^`\n]+", self._journey.outputs[number].text)
        return command

    def find_dry_run(self) -> str:
        """Return the test of the running Pods that step 3 prints."""
        return teams.find_dry_run(self._journey.outputs[3])

    def _create_shell(self, name: str) -> Shell:
        variables = self.cluster.proxy | {"KUBECONFIG": str(self.cluster.admin_config)}
        return Shell(self.cluster.folder / name, self.cluster.sigstore, variables)


class Billing(Team):
    """gocdnext signs with a key, and installs two charts with Helm. An autoscaler scales `ledger`."""

    repository, namespace = "quaymark/billing", "prod"
    replicas: ClassVar = {"invoices": 4, "ledger": 3}

    def __init__(self, parent: Path, cluster: StarterCluster) -> None:
        super().__init__(teams.follow_billing(parent), cluster)
        self.run(f"kubectl create namespace stage && kubectl create deployment redis -n prod --image={REDIS}")

    def release(self, commit: Commit) -> bool:
        return Gocdnext(self.shell, commit).release()

    def deploy(self, commit: Commit) -> bool:
        return Gocdnext(self.shell, commit).deploy()

    def build_as_another_signer(self, commit: Commit) -> bool:
        shell = self._create_shell("other-key")
        shell.variables["TEST_IMAGE"] = " ".join(commit.images)
        return Gocdnext(shell, commit).build()


class Fernhill(Team):
    """A matrix in GitHub Actions commits digests to a second repository. An autoscaler scales `web`."""

    repository, namespace, image_prefix = "fernhill/shop", "shop", "shop-"
    replicas: ClassVar = {"api": 4, "worker": 2, "web": 3}

    def __init__(self, parent: Path, cluster: StarterCluster) -> None:
        super().__init__(teams.follow_fernhill(parent), cluster)
        self._overlay = self._manifests / "apps/shop/overlays/production"
        git(self._manifests, "config", "receive.denyCurrentBranch", "updateInstead")

    def release(self, commit: Commit) -> bool:
        has_passed = self._create_workflow(commit).release()
        self.cluster.apply_folder(self._overlay)
        return has_passed

    def deploy(self, commit: Commit) -> bool:
        """Replace the journey's placeholders with the digests that a real overlay would already contain."""
        has_passed, _ = self.shell.run(f"kustomize edit set image {' '.join(commit.images)}", self._overlay, {})
        git(self._manifests, "commit", "-q", "--all", "-m", "Keep the released digests")
        self.cluster.apply_folder(self._overlay)
        return has_passed

    def build_as_another_signer(self, commit: Commit) -> bool:
        workflow = self._create_workflow(replace(commit, repository="fernhill/blog"))
        return workflow.release(skipped_jobs={"staging", "production"})

    def _create_workflow(self, commit: Commit) -> GitHubActions:
        path, ref = ".github/workflows/release.yml", f"refs/tags/v{commit.version}"
        return GitHubActions(self.shell, commit, path, ref, remotes={"fernhill/deploy": self._manifests})
