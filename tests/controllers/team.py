"""A team that releases its repository to a cluster with real controllers."""

import itertools
import json
import shutil
import subprocess
import sys
from pathlib import Path
from typing import Any

import yaml

from tests.cluster.server import AUDITOR, CONTEXT
from tests.controllers import offline
from tests.controllers.cluster import REGISTRY, ReleaseCluster
from tests.controllers.commit import Commit
from tests.controllers.github_actions import GitHubActions
from tests.controllers.gocdnext import Gocdnext
from tests.controllers.shell import Shell, Step
from tests.controllers.waiting import wait_until
from tests.helpers.repositories import git
from tests.readers.oci import real_registry
from tests.readers.oci.writing import Shelf


class Team:
    """`repository`: OWNER/NAME of the repository and of its image. The application runs in the first of `namespaces`."""

    def __init__(self, repository: str, folder: Path, cluster: ReleaseCluster) -> None:
        self.repository, self.folder, self.cluster = repository, folder, cluster
        self._scope = yaml.safe_load((folder / "auditor.yaml").read_text())["scope"]
        self.namespaces: list[str] = self._scope["production"]["namespaces"]
        variables = {"KUBECONFIG": str(cluster.admin_config), "TEST_NAMESPACE": self.namespaces[0]}
        self._shell = Shell(cluster.folder / "home", cluster.sigstore, cluster.proxy | variables)
        self._pipeline = Gocdnext if (folder / ".gocdnext").exists() else GitHubActions
        self._versions = (f"2.{minor}.0" for minor in itertools.count())

    def install(self) -> None:
        """Apply the policies, and release the first version, which skips the canary steps."""
        offline.convert_repository(self.folder, self.repository.partition("/")[0], self.cluster, self._shell)
        offline.name_public_root(self.folder, self.cluster.sigstore)
        self._prepare_git()
        names = [*self.namespaces, *self._scope.get("stage", {}).get("namespaces", ())]
        self.cluster.apply({"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": name}} for name in names)
        objects = [
            each for path in offline.list_manifests(self.folder) for each in yaml.safe_load_all(path.read_text())
        ]
        wait_until("Kyverno accepts the policies", lambda: self.cluster.apply(objects) is None)
        self.unsigned_image = unsigned = self.commit().image
        wait_until(
            "Kyverno enforces the policies",
            lambda: all(
                "denied the request" in self.cluster.find_rejection(name, unsigned) for name in self.namespaces
            ),
        )
        first = self.commit()
        assert self.release(first), "The first release failed."
        self.wait_for_image(first.image)

    def commit(self) -> Commit:
        """Create a commit, and push its image without a tag or signature."""
        version = next(self._versions)
        git(self.folder, "commit", "-q", "--allow-empty", "-m", f"Prepare {version}")
        shelf = Shelf(f"{self.cluster.registry}/{self.repository}")
        image = f"{REGISTRY}/{self.repository}@{shelf.image(text=version)}"
        real_registry.push(shelf)
        return Commit(self.repository, self.folder, git(self.folder, "rev-parse", "HEAD").strip(), version, image)

    def sign(self, commit: Commit) -> None:
        assert self._pipeline(self._shell, commit).sign()

    def release(self, commit: Commit, *, fails_smoke_test: bool = False) -> bool:
        """Run the pipelines, and return whether they succeed."""
        self._shell.steps.clear()
        self._shell.variables.update(
            TEST_IMAGE=commit.image, TEST_BROKEN_IMAGE=commit.image if fails_smoke_test else ""
        )
        return self._pipeline(self._shell, commit).release()

    def find_step(self, command: str) -> Step:
        """Return the last step of the last release that contains a command. The steps for staging run earlier."""
        return [step for step in self._shell.steps if command in step.script][-1]

    def list_objects(self, plural: str) -> list[dict[str, Any]]:
        return self.cluster.list_objects(self.namespaces[0], plural)

    def list_images(self) -> set[str]:
        return {pod["spec"]["containers"][0]["image"] for pod in self.list_objects("pods")}

    def wait_for_image(self, image: str) -> None:
        wait_until(f"production runs only {image}", lambda: self.list_images() == {image})

    def audit(self) -> dict[str, Any]:
        """Return the report of the files, the cluster and the registry."""
        path, report = self.folder / "auditor.yaml", self.cluster.folder / "report.json"
        configuration = yaml.safe_load(path.read_text())
        probe = {"namespaces": self.namespaces, "image": self.unsigned_image, "context": "probe"}
        configuration["sources"]["kubernetes"] |= {"context": CONTEXT, "probe": probe}
        configuration["sources"]["registry"] = {
            "hosts": {REGISTRY: {"url": f"http://{self.cluster.registry}"}},
            "trusted_root": shutil.copy(self.cluster.sigstore.public.trusted_root, self.folder),
        }
        path.write_text(yaml.safe_dump(configuration))
        done = subprocess.run(
            [
                sys.executable,
                "-m",
                "auditor",
                "audit",
                "--probe",
                "--jobs=1",
                "--format=text",
                f"--format=json={report}",
            ],
            cwd=self.folder,
            env=self._shell.variables | {"KUBECONFIG": str(self._write_audit_config())},
            stderr=subprocess.PIPE,
            text=True,
            check=False,
        )
        assert report.exists(), done.stderr
        assert "Warning" not in done.stderr
        return json.loads(report.read_text())

    def _write_audit_config(self) -> Path:
        """Write a kubeconfig with the read-only account of `auditor init`, and the administrator as context `probe`."""
        path = self.cluster.kubeconfig(AUDITOR)
        config, admin = (yaml.safe_load(each.read_text()) for each in (path, self.cluster.admin_config))
        config["users"].append(admin["users"][0] | {"name": "probe"})
        config["contexts"].append({"name": "probe", "context": config["contexts"][0]["context"] | {"user": "probe"}})
        path.write_text(yaml.safe_dump(config))
        return path

    def _prepare_git(self) -> None:
        """Commit the files as an earlier release. Jobs push to a folder instead of GitHub."""
        remote = str(self.cluster.folder / "origin.git")
        git(self.folder, "init", "-q", "--bare", remote)
        git(self.folder, "config", "remote.origin.pushurl", remote)
        git(self.folder, "add", "--all")
        git(self.folder, "commit", "-q", "-m", "Release offline")
        git(self.folder, "tag", "v1.99.0")
