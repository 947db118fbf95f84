"""A clone with real commits, and the same commits, pull requests and deployments on the simulated GitHub."""

import os
import shutil
from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from datetime import timedelta
from pathlib import Path
from unittest import mock

from tests.helpers.repositories import git
from tests.journeys.team import Edit, Team
from tests.servers.github import gate, history, jobs
from tests.servers.github.deployments import later
from tests.servers.github.world import Pull, World


class Clone:
    """The clone of a team's repository. It is on `main`, except between `propose` and `merge` or `close`."""

    def __init__(self, team: Team, world: World, folder: Path) -> None:
        self.team, self.world, self.folder = team, world, folder
        self.remote = world.repositories[team.repository]
        shutil.copytree(team.folder, folder)
        self.git("init", "-q", "-b", "main")
        self.git("remote", "add", "origin", f"https://github.com/{team.repository}.git")
        with self._commit("feat: first version", team.owner):
            first = history.commit(self.remote, self._read_files(), "feat: first version", world.now, team.owner)
        history.push(self.remote, "main", first.sha, team.owner, world.now, kind="branch_creation")
        self._fetch()

    def git(self, *arguments: str) -> str:
        with mock.patch.dict(os.environ, GIT_AUTHOR_DATE=self.world.now, GIT_COMMITTER_DATE=self.world.now):
            return git(self.folder, *arguments).strip()

    def wait(self, **delay: int) -> str:
        """Let time pass, and return the new time."""
        self.world.now = later(self.world.now, timedelta(**delay))
        return self.world.now

    def read(self, path: str) -> str:
        return (self.folder / path).read_text()

    def edit(self, edits: Mapping[str, Edit]) -> None:
        for path, edit in edits.items():
            text = edit if isinstance(edit, str) else self.read(path)
            for old, new in () if isinstance(edit, str) else edit if isinstance(edit, list) else [edit]:
                assert text.count(old) == 1, f"{path} must contain this text once:\n{old}"
                text = text.replace(old, new)
            (self.folder / path).parent.mkdir(parents=True, exist_ok=True)
            (self.folder / path).write_text(text)

    def append(self, path: str, text: str) -> None:
        self.edit({path: (self.read(path) if (self.folder / path).exists() else "") + text})

    @property
    def has_changes(self) -> bool:
        return bool(self.git("status", "--porcelain"))

    def propose(self, title: str, author: str) -> Pull:
        """Commit the edits on a new branch, and open a pull request. The team's own checks pass."""
        branch, before = f"change-{len(self.remote.pulls) + 1}", self.remote.commits[self.remote.branches["main"]].files
        self.git("switch", "-q", "-c", branch)
        self.wait(minutes=5)
        with self._commit(title, author):
            changes = dict.fromkeys(before) | self._read_files()
            pull = history.propose(self.remote, author, title, changes, self.world.now, branch=branch)
        for name, app in self.team.checks.items():
            self.report_check(pull, name, app, has_passed=True)
        return pull

    def report_check(self, pull: Pull, name: str, app: str, *, has_passed: bool) -> None:
        result = {"name": name, "app": app, "conclusion": "success" if has_passed else "failure"}
        self.remote.commits[pull.head].checks.append(result | {"completed_at": self.wait(minutes=1)})

    def merge(self, pull: Pull, *reviewers: str, by: str = "", is_bypass: bool = False) -> None:
        """Approve, squash and deploy a pull request. By default, its author merges it and needs no bypass."""
        for reviewer in reviewers:
            history.review(self.remote, pull, reviewer, self.wait(minutes=5))
        by = by or pull.author
        decision = gate.can_merge(self.world, self.remote, pull, by, method="squash")
        assert (decision.refused, bool(decision.waived)) == ((), is_bypass)
        self.git("switch", "-q", "main")
        self.git("merge", "-q", "--squash", pull.branch)
        self.wait(minutes=5)
        with self._commit(f"{pull.title} (#{pull.number})", pull.author):
            if self.team.has_queue and not is_bypass:
                self._queue(pull, by)
            else:
                history.merge(self.remote, pull, by, self.world.now, result="bypass" if is_bypass else "pass")
        self.close(pull)
        working = {run.job for run in jobs.list_working(self.world, self.remote)}
        assert working >= set(self.team.jobs), f"GitHub rejects a deployment after: {pull.title}"
        self.team.deploy(self.remote, self.wait(minutes=1), by, reviewers[0] if reviewers else "")
        self.wait(minutes=10)

    def _queue(self, pull: Pull, by: str) -> None:
        """Merge through the merge queue, which runs the checks again."""
        queued = later(self.world.now, timedelta(minutes=-4))
        history.queue(self.remote, [pull], self.world.now)
        [added] = [each for each in pull.events if each["__typename"] == "AddedToMergeQueueEvent"]
        added.update(actor=by, createdAt=queued)
        checks = self.remote.commits[pull.head].checks
        self.remote.commits[pull.merge_commit].checks += [each | {"completed_at": later(queued)} for each in checks]

    def push(self, title: str, author: str) -> None:
        """Commit the edits, push them past the rules of `main`, and deploy them."""
        parents = (self.remote.branches["main"],)
        with self._commit(title, author):
            commit = history.commit(
                self.remote, self._read_files(), title, self.world.now, author, parents=parents, committer=author
            )
        history.push(self.remote, "main", commit.sha, author, self.world.now, result="bypass")
        self._fetch()
        self.team.deploy(self.remote, self.wait(minutes=1), author, "")

    def close(self, pull: Pull) -> None:
        pull.closed = True
        history.delete(self.remote, pull.branch, pull.author, self.world.now)
        self.git("switch", "-q", "main")
        self.git("branch", "-q", "-D", pull.branch)
        self._fetch()

    def _fetch(self) -> None:
        self.git("update-ref", "refs/remotes/origin/main", "main")

    @contextmanager
    def _commit(self, message: str, author: str) -> Iterator[None]:
        """Commit all files. The commit that the block creates on GitHub gets the same hash."""
        self.git("add", "-A")
        self.git("commit", "-q", "-m", message, "--author", f"{author} <{author}@example.com>")
        with mock.patch.object(history, "digest", return_value=self.git("rev-parse", "HEAD")):
            yield

    def _read_files(self) -> dict[str, bytes]:
        return {path: (self.folder / path).read_bytes() for path in self.git("ls-files").splitlines()}
