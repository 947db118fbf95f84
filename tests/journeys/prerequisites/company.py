"""A company with one repository for its application, and one with the manifests that Argo CD or Flux applies."""

import json
import os
import shlex
import shutil
from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from pathlib import Path
from typing import NamedTuple

from tests import auditing
from tests.helpers.repositories import git
from tests.journeys.journey import serve_github
from tests.journeys.prerequisites.reader import Reader
from tests.journeys.team import Team, build_world
from tests.journeys.terminal import Output, Terminal
from tests.servers.github import history
from tests.servers.github.access import add_cli_token

DIGEST = "sha256:" + "9f" * 32
"""Digest of the first signed release. Production runs it until the journey ends."""


class Commit(NamedTuple):
    """A state of the manifests that the cluster must reach before it gets the next one."""

    sha: str
    subject: str


class History(NamedTuple):
    """The clones after a journey. Both have only the branch `main`."""

    application: Path
    manifests: Path
    commits: list[Commit]
    """All commits of `manifests` in their order. The first one is the state before any advice."""


class Company(Reader):
    """Creates both clones of `fixtures/journeys/gitops/NAME` in `folder`, to which all paths are relative.
    `application` and `manifests` are `OWNER/NAME`."""

    def __init__(self, folder: Path, name: str, application: str, manifests: str, values: Mapping[str, str]) -> None:
        self.folder, self.values = folder / name, {"DIGEST": DIGEST, **values}
        self._report = folder / f"{name}.json"
        shutil.copytree(auditing.FIXTURES / "journeys/gitops" / name, self.folder)
        self._repositories = application, manifests
        self._terminal: Terminal | None = None
        self.application, self.manifests = self._clone(application), self._clone(manifests)

    @contextmanager
    def hosted_privately(self) -> Iterator[None]:
        """Let the audits also read a simulated GitHub, where both repositories are private and have the plan Team."""
        team = Team("", self._repositories[0], "team")
        world = build_world(team)
        history.repository(world, self._repositories[1])
        variables = {"PATH": os.environ["PATH"], "HOME": str(self.folder.parent), "AUDITOR_NO_PROGRESS": "1"}
        variables["GITHUB_TOKEN"] = add_cli_token(world, team.owner)
        with serve_github(world) as github:
            self._terminal = Terminal(github, self.folder, variables)
            self._terminal.run("auditor init", 0)
            yield

    def _clone(self, repository: str) -> Path:
        clone = self.folder / repository.partition("/")[2]
        git(clone, "init", "-q", "-b", "main")
        git(clone, "remote", "add", "origin", f"https://github.com/{repository}.git")
        return clone

    def start(self, namespace: str) -> None:
        """Declare what only the company knows, and run the first audit."""
        owner = self._repositories[0].partition("/")[0]
        production = f'{{namespaces: [{namespace}], images: ["ghcr.io/{owner}/*"]}}'
        self.paste("auditor.yaml", f"process: reviewed\nscope:\n  production: {production}")
        self.commit("Start")
        self.audit()

    def commit(self, subject: str) -> None:
        """Commit the changes of each repository. A commit of the manifests is one release."""
        for clone in (self.application, self.manifests):
            git(clone, "add", "-A")
            if git(clone, "status", "--porcelain"):
                git(clone, "commit", "-q", "-m", subject)

    def audit(self) -> None:
        """Audit both repositories for the next calls of `explain`."""
        assert not git(self.manifests, "status", "--porcelain"), "Each step needs its own commit"
        super().audit()

    def run(self, *arguments: str) -> Output:
        return self._terminal.run(shlex.join(["auditor", *arguments])) if self._terminal else super().run(*arguments)

    def list_commits(self) -> History:
        """Check the five marks, and return the releases."""
        [row] = [each for each in json.loads(self._report.read_text())["readiness"]["services"] if each.get("images")]
        marks = [cell["mark"] for cell in row["prerequisites"].values()]
        assert marks == ["pass"] * 5, self.explain(row["name"]).text
        lines = git(self.manifests, "log", "--reverse", "--format=%H %s").splitlines()
        return History(self.application, self.manifests, [Commit(*line.split(" ", 1)) for line in lines])
