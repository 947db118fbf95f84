"""The repository of a company's application, whose workflow builds, signs and attests its images."""

import itertools
from pathlib import Path

import yaml

from tests.controllers import offline
from tests.controllers.cluster import REGISTRY, ReleaseCluster
from tests.controllers.commit import Commit
from tests.controllers.github_actions import GitHubActions
from tests.controllers.shell import Shell
from tests.helpers.repositories import git
from tests.readers.oci import real_registry
from tests.readers.oci.writing import Shelf

_WORKFLOW = ".github/workflows/release.yml"


class Application:
    """`ref` starts a release, and can contain `{version}`. The first job of the workflow builds."""

    def __init__(self, folder: Path, ref: str, cluster: ReleaseCluster) -> None:
        self._folder, self._ref, self._cluster = folder, ref, cluster
        self._repository = "/".join(git(folder, "remote", "get-url", "origin").removesuffix(".git\n").split("/")[-2:])
        self.owner, _, self.name = self._repository.partition("/")
        self._shell = Shell(cluster.folder / "home", cluster.sigstore, cluster.proxy)
        self._versions = (f"2.{minor}.0" for minor in itertools.count())
        workflow = offline.convert_addresses((folder / _WORKFLOW).read_text(), self.owner, cluster)
        (folder / _WORKFLOW).write_text(workflow)
        _, *self._later_jobs = yaml.safe_load(workflow)["jobs"]

    def push_unsigned(self, tag: str = "") -> str:
        """Return a new image without proofs, as the workflow built them before the advice."""
        return self._commit(tag).image

    def build(self) -> str:
        """Return a new image with the proofs of the advised steps."""
        commit = self._commit()
        self._shell.variables["TEST_IMAGE"] = commit.image
        workflow = GitHubActions(self._shell, commit, _WORKFLOW, self._ref.format(version=commit.version))
        assert workflow.release(skipped_jobs=self._later_jobs), "The build failed."
        return commit.image

    def _commit(self, tag: str = "") -> Commit:
        version = next(self._versions)
        git(self._folder, "commit", "-q", "--all", "--allow-empty", "-m", f"Prepare {version}")
        shelf = Shelf(f"{self._cluster.registry}/{self._repository}")
        image = f"{REGISTRY}/{self._repository}@{shelf.image(tag, text=version)}"
        real_registry.push(shelf)
        return Commit(self._repository, self._folder, git(self._folder, "rev-parse", "HEAD").strip(), version, image)
