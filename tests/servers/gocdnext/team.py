"""A small, invented organization: the Git repository `my-org/my-app` and its fake gocdnext server.

    with Team(tmp_path) as team:
        for day in range(1, 29, 3):
            team.day(day)
            team.merge("alice")
            team.release()
            team.deploy(voters=["carol", "erin"])
        config = team.write_config()

`alice` and `bob` write changes. `carol` and `dave` are in the group `release-approvers`, and `erin` and `frank` are in
`sre`. All six are maintainers. `vera` is a viewer.
"""

import hashlib
import os
import shutil
import subprocess
from collections.abc import Collection, Iterable, Mapping
from datetime import datetime, timedelta
from pathlib import Path
from typing import Any, Self

import yaml

from auditor.readers.text import times
from tests.helpers import patching
from tests.servers.gocdnext.server import Gocdnext
from tests.servers.gocdnext.state import Deployment, Json, Role, Run, User

BASE = Path(__file__).parents[3] / "fixtures/base/gocdnext-0.93"
REMOTE = "https://github.com/my-org/my-app.git"
TOKEN_VARIABLE = "GOCDNEXT_TOKEN"
PERIOD = timedelta(days=30)
PROD = ".gocdnext/prod.yaml"
RELEASE = ".gocdnext/release.yaml"

_TOOLS = "ghcr.io/my-org/release-tools@sha256:18e5a97c8a5b1ad28474b4f0b469c4f5002cc1961e37de33fca544bb62ffa251"
_CHANGES = {
    RELEASE: {
        "jobs": {"deploy-stage": {"deploy": {"environment": "stage", "version": "${{ needs.build.outputs.digest }}"}}}
    },
    PROD: {
        "stages": ["evidence", "gate", "preflight", "deploy", "verify"],
        "jobs": {
            "check-stage": {
                "stage": "evidence",
                "image": _TOOLS,
                "script": ["curl -fsS --retry 5 https://my-app.stage.example.com/healthz"],
            },
            "deploy-prod": {
                "deploy": {"environment": "production", "version": "${{ needs.preflight.outputs.digest }}"}
            },
        },
    },
}


class Team:
    """The server listens inside a `with` block. Methods take a person as a login or as an account of the server.

    `now` is the time of the audit (default: the current time). The organization is set up 40 days earlier, and the
    clock then moves to day 0, the start of the audit period. `changes` are merge patches (tests/helpers/patching.py) for the
    first commit.
    """

    def __init__(self, folder: Path, now: str = "", changes: Mapping[str, Any] | None = None) -> None:
        self.now = datetime.fromisoformat(now or times.now())
        self.folder = folder / "my-app"
        self.server = server = Gocdnext(self.now - timedelta(days=40))
        self.people: dict[str, User] = {}
        self.commits: list[str] = []
        """The commits of `main`, oldest first."""
        self.tag = ""
        """The tag of the newest successful release. `digest` is the digest of its image."""
        self.digest = ""
        self._releases = 0
        for login in ("alice", "bob", "carol", "dave", "erin", "frank"):
            self.hire(login)
        self.hire("vera", "viewer")
        server.add_group("release-approvers", self.people["carol"], self.people["dave"])
        server.add_group("sre", self.people["erin"], self.people["frank"])
        self._create_repository(changes or {})
        server.add_project("my-app", REMOTE.removesuffix(".git"), "My app").head = self.commits[-1]
        server.apply(self.pipeline_files())
        for name in self._secret_names():
            server.set_secret(name)
        self.day(0)

    def __enter__(self) -> Self:
        self.server.__enter__()
        return self

    def __exit__(self, kind: object, error: BaseException | None, traceback: object) -> None:
        self.server.__exit__(kind, error, traceback)

    def hire(self, login: str, role: Role = "maintainer") -> User:
        """Add a local account with the address `LOGIN@my-org.example`."""
        self.people[login] = self.server.add_user(f"{login}@my-org.example", login.capitalize(), role)
        return self.people[login]

    def account(self, person: str | User) -> User:
        return self.people[person] if isinstance(person, str) else person

    def day(self, number: float) -> datetime:
        """Move the clock to one hour into a day of the audit period, from 0 to 29."""
        return self.server.clock.move_to(self.now - PERIOD + timedelta(days=number, hours=1))

    def merge(
        self,
        author: str | User = "alice",
        changes: Mapping[str, Any] | None = None,
        *,
        email: str = "",
        co_authors: Iterable[str | User] = (),
        webhook: bool = True,
    ) -> str:
        """Squash and merge a pull request, run `pr` and `main`, and return the commit.

        `changes` are merge patches; without them, a source file changes. `email` replaces the author's address in Git.
        The push makes the server load the pipeline files again, unless `webhook` is false.
        """
        account, number = self.account(author), len(self.commits)
        head = hashlib.sha1(f"pull request {number}".encode()).hexdigest()
        if webhook:
            for run in self.server.open_pull_request(number, account.email.partition("@")[0], head):
                self.server.run_jobs(run)
        if changes is None:
            (self.folder / "main.go").write_text(f"package main\n\nconst change = {number}\n", "utf-8")
        else:
            self._patch(changes)
        trailers = "".join(f"\nCo-authored-by: {each.name} <{each.email}>" for each in map(self.account, co_authors))
        self.server.clock.advance(minutes=10)
        commit = self._commit(f"feat: change {number} (#{number})\n{trailers}", account.name, email or account.email)
        self.server.project.head = commit
        if webhook:
            for run in self.server.push(commit, self.pipeline_files()):
                self.server.run_jobs(run)
        return commit

    def release(self, by: str | User = "alice", fail: Collection[str] = ()) -> Run:
        """Merge a new tag into `release.yaml`, and run the pipeline, which deploys to `stage`.

        If the run succeeds, also merge the tag and the digest into `prod.yaml`. `by` is the author of both commits.
        """
        self._releases += 1
        tag = f"v1.{4 + self._releases}.0"
        digest = f"sha256:{hashlib.sha256(tag.encode()).hexdigest()}"
        self.merge(by, {RELEASE: {"variables": {"TAG": tag}}})
        run = self.server.trigger("release", self.account(by))
        run.outputs["digest"] = digest
        self.server.run_jobs(run, fail)
        if any(job.name == "create-tag" and job.status == "success" for job in run.jobs):
            self._git("tag", tag)
        if run.status == "success":
            self.tag, self.digest = tag, digest
            self.merge(by, {PROD: {"variables": {"TAG": tag, "RELEASED_DIGEST": digest}}})
        return run

    def start_deploy(self, by: str | User = "alice") -> Run:
        """Trigger `prod`. No job has run yet, but the gate accepts votes."""
        run = self.server.trigger("prod", self.account(by))
        run.outputs["digest"] = (run.pipeline.definition.get("variables") or {}).get("RELEASED_DIGEST", self.digest)
        return run

    def vote(self, run: Run, *voters: str | User) -> None:
        """Approve the waiting gate of a run, with five minutes before each vote."""
        for voter in voters:
            self.server.clock.advance(minutes=5)
            self.server.vote(run.gate, self.account(voter))

    def deploy(
        self, voters: Iterable[str | User] = ("carol", "erin"), by: str | User = "alice", fail: Collection[str] = ()
    ) -> Run:
        """Trigger `prod`, run the evidence job, vote, and run the remaining jobs."""
        run = self.server.run_jobs(self.start_deploy(by), fail)
        self.vote(run, *voters)
        return self.server.run_jobs(run, fail)

    def deployments(self, environment: str = "production") -> list[Deployment]:
        """Return the deployments of an environment, oldest first."""
        found = self.server.project.environments.get(environment)
        return list(found.deployments) if found else []

    def rollback(self, to: Run, by: str | User = "erin") -> Run:
        """Roll production back to the deployment of an earlier run."""
        deployment = next(each for each in self.deployments() if each.job and each.job.run is to)
        return self.server.run_jobs(self.server.rollback(deployment, self.account(by)))

    def redeploy(self, by: str | User = "erin") -> Run:
        return self.server.run_jobs(self.server.redeploy("production", self.account(by)))

    def rerun_job(self, run: Run, name: str, by: str | User = "erin") -> Run:
        return self.server.run_jobs(self.server.rerun_job(run.job(name), self.account(by)))

    def apply(self, changes: Mapping[str, Any] | None = None, by: str | User = "bob") -> None:
        """Apply the pipeline files with merge patches that are not in Git. The next merge reverts them."""
        files = self.pipeline_files()
        for path, patch in (changes or {}).items():
            name = Path(path).name
            files[name] = patching.patched_file(files[name], _as_patch(patch), name)
        self.server.apply(files, self.account(by))

    def pipeline_files(self) -> dict[str, str]:
        return {path.name: path.read_text("utf-8") for path in sorted((self.folder / ".gocdnext").glob("*.yaml"))}

    def write_config(self, gocdnext: Json | None = None, **settings: Any) -> Path:
        """Write `auditor.yaml`, which Git ignores, and move the clock to the time of the audit.

        `gocdnext` adds or replaces options of this source, and `settings` are top-level keys.
        """
        self.server.clock.move_to(max(self.now, self.server.clock.now))
        config = yaml.safe_load((BASE / "auditor.yaml").read_text("utf-8"))
        config["sources"] = {
            "gocdnext": {"path": ".gocdnext", "url": self.server.url, "since": "30d"} | (gocdnext or {})
        }
        path = self.folder / "auditor.yaml"
        path.write_text(yaml.safe_dump(config | settings, sort_keys=False), "utf-8")
        return path

    def _create_repository(self, changes: Mapping[str, Any]) -> None:
        shutil.copytree(BASE, self.folder, ignore=shutil.ignore_patterns("base.yaml", "auditor.yaml"))
        (self.folder / ".gitignore").write_text("/auditor.yaml\n", "utf-8")
        self._patch(_CHANGES)
        self._patch(changes)
        self._git("init", "--quiet", "--initial-branch=main")
        self._git("remote", "add", "origin", REMOTE)
        self._git("symbolic-ref", "refs/remotes/origin/HEAD", "refs/remotes/origin/main")
        self._commit("feat: add the service", self.people["alice"].name, self.people["alice"].email)

    def _patch(self, changes: Mapping[str, Any]) -> None:
        patching.patch_folder(self.folder, _as_patch(changes))

    def _secret_names(self) -> list[str]:
        files = [pipeline.definition for pipeline in self.server.project.pipelines.values()]
        jobs = [job for file in files for job in (*file["jobs"].values(), *file.get("notifications", ()))]
        return sorted({name for job in jobs for name in job.get("secrets", ())})

    def _commit(self, message: str, name: str, email: str) -> str:
        self._git("add", "--all")
        self._git("commit", "--quiet", "--allow-empty", f"--author={name} <{email}>", f"--message={message}")
        self._git("update-ref", "refs/remotes/origin/main", "HEAD")
        self.commits.append(self._git("rev-parse", "HEAD").strip())
        return self.commits[-1]

    def _git(self, *arguments: str) -> str:
        """Run Git at the simulated time, with the committer that GitHub uses for merges."""
        date = self.server.clock.now.replace(microsecond=0).isoformat()
        environment = os.environ | {
            "GIT_CONFIG_GLOBAL": os.devnull,
            "GIT_CONFIG_NOSYSTEM": "1",
            "GIT_AUTHOR_DATE": date,
            "GIT_COMMITTER_DATE": date,
            "GIT_COMMITTER_NAME": "GitHub",
            "GIT_COMMITTER_EMAIL": "noreply@github.com",
        }
        command = ["git", *arguments]
        return subprocess.run(
            command, cwd=self.folder, env=environment, check=True, capture_output=True, text=True
        ).stdout


def _as_patch(changes: Any) -> Any:
    """Convert plain data to the form that tests/helpers/patching.py reads from YAML."""
    return patching.load(yaml.safe_dump(changes, sort_keys=False))[0]
