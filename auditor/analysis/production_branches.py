"""Determine whether a commit is on a production branch of an audited repository."""

import re
from collections.abc import Iterable, Iterator, Mapping
from contextlib import closing, suppress
from pathlib import Path
from typing import NamedTuple

from auditor.analysis.scope.declared import matches_any
from auditor.analysis.scope.services import get_entry
from auditor.evidence.context import CollectContext, RepositoryRoot
from auditor.model.facts.hosting import Change
from auditor.model.ids import repository_of_branch, split_branch_id
from auditor.readers.git.commits import Commits, Parents, to_object_id
from auditor.readers.git.repository import open_references
from auditor.readers.text.files import Unreadable

COMMIT = re.compile(r"[0-9a-f]{40}")
_USUAL_DEFAULTS = ("main", "master")
_UNSHALLOW = "Run `git fetch --unshallow origin` in {}, or add `fetch-depth: 0` to actions/checkout."


class CommitLocation(NamedTuple):
    """Where a commit is."""

    repository: str
    """ID of the audited repository, or its address if it was not read."""
    branch: str | None
    """A production branch that contains the commit. Empty if none does, and None if this is unknown."""
    default_branch: str = ""
    reason: str = ""
    """Why `branch` is unknown, as a clause."""
    hint: str = ""
    is_read: bool = True
    """Whether the audit has the history of the repository."""


class HostedBranches(NamedTuple):
    """The production branches of a repository on GitHub."""

    repository: str
    names: list[str]
    """The default branch is first."""


class _Clone(NamedTuple):
    default_branch: str
    commits: dict[str, set[bytes]]
    """Production branch -> its commits. The default branch is first."""
    is_whole: bool
    """Whether the clone has the whole history of each production branch."""


class ProductionBranches:
    """The histories of the production branches. `deployed`: repository -> further branches that its files deploy to
    production. `changes`: the commits that GitHub lists for production branches. `hosted`: the repositories whose
    commits GitHub compares if their clone is missing or incomplete."""

    def __init__(
        self,
        context: CollectContext,
        deployed: Mapping[str, Iterable[str]],
        changes: Iterable[Change] = (),
        hosted: Iterable[HostedBranches] = (),
    ) -> None:
        self._context, self._deployed = context, deployed
        self._places = {it.remote.lower(): it for it in (context.own, *context.places) if it is not None and it.remote}
        self._listed = {(repository_of_branch(each.branch).lower(), each.commit): each.branch for each in changes}
        self._hosted = {each.repository.lower(): each for each in hosted}
        self._clones: dict[Path, _Clone] = {}

    def find_checkout(self, remote: str) -> RepositoryRoot | None:
        """Return the checkout of `HOST/OWNER/NAME`, None if the audit has none."""
        if place := self._places.get(remote.lower()):
            return place
        place = self._context.find_checkout(remote.partition("/")[2])
        return place if place is not None and not place.remote else None

    def locate(self, remote: str, commit: str) -> CommitLocation:
        """Return where a commit of the repository `HOST/OWNER/NAME` is."""
        name = remote.partition("/")[2].lower()
        if listed := self._listed.get((name, commit)):
            repository, branch = split_branch_id(listed)
            return CommitLocation(repository, branch)
        found = self._locate_in_checkout(remote, commit)
        hosted, server = self._hosted.get(name), self._context.file_server
        if found.branch is not None or hosted is None or server is None or not COMMIT.fullmatch(commit):
            return found
        context = self._context.separate()  # like the history of a clone, the responses are no part of the evidence
        try:
            containing = (it for it in hosted.names if server.contains(hosted.repository, it, commit, context))
            return CommitLocation(hosted.repository, next(containing, ""), hosted.names[0])
        except Unreadable as error:
            return found._replace(reason=f"{found.reason}, and {error.reason}")

    def _locate_in_checkout(self, remote: str, commit: str) -> CommitLocation:
        place = self.find_checkout(remote)
        if place is None or not (place.codeowners_root / ".git").exists():
            hint = f"Clone {remote}, and run the audit in the folder that contains your checkouts."
            return CommitLocation(remote, None, reason="its Git history was not read", hint=hint, is_read=False)
        try:
            return self._locate_in_clone(place, commit)
        except Unreadable as error:
            return _place_unknown(place, error)

    def list_unmerged_checkouts(self) -> Iterator[tuple[Path, str]]:
        """Yield each checkout whose `HEAD` is on no production branch, with the last commit of its default branch."""
        for remote, place in self._places.items():
            root = place.codeowners_root
            with suppress(Unreadable), closing(Commits(root)) as commits:
                if (head := self._locate_in_checkout(remote, commits.resolve("HEAD"))).branch == "":
                    yield root, open_references(root).read_pushed_branches()[head.default_branch]

    def _locate_in_clone(self, place: RepositoryRoot, commit: str) -> CommitLocation:
        root = place.codeowners_root
        if not COMMIT.fullmatch(commit):
            raise Unreadable("the revision is no commit hash")
        if root not in self._clones:
            self._clones[root] = self._read_clone(place)
        clone = self._clones[root]
        if branch := next((name for name, found in clone.commits.items() if commit.encode() in found), ""):
            return CommitLocation(place.name, branch, clone.default_branch)
        with closing(Commits(root)) as commits:
            if commits.shallow:
                raise Unreadable("the clone is shallow", _UNSHALLOW.format(place.name))
            if not clone.is_whole:
                hint = f"Run `git fetch origin '+refs/heads/*:refs/remotes/origin/*'` in {place.name}."
                raise Unreadable("the clone lacks a production branch", hint)
            if commits.resolve(commit) != commit:
                hint = f"Run `git fetch origin` in {place.name}. If the branch was deleted, run `git fetch origin {commit}`."
                raise Unreadable(f"the clone does not have commit {commit[:7]}", hint)
        return CommitLocation(place.name, "", clone.default_branch)

    def _read_clone(self, place: RepositoryRoot) -> _Clone:
        root, scope = place.codeowners_root, self._context.scope
        existing = open_references(root).read_pushed_branches()
        default = place.default_branch or next((name for name in _USUAL_DEFAULTS if name in existing), "")
        further = [*scope.production.branches, get_entry(scope, place.name).branch, *self._deployed.get(place.name, ())]
        names = [default, *sorted(name for name in existing.keys() - {default} if matches_any(further, name))]
        with closing(Commits(root)) as commits:
            found = {name: _list_ancestors(commits, existing[name]) for name in names if name in existing}
            return _Clone(default, found, default in existing and not (commits.single_branch and any(further)))


def _place_unknown(place: RepositoryRoot, error: Unreadable) -> CommitLocation:
    hint = error.hint or f"Run `git fetch origin` in {place.name}."
    return CommitLocation(place.name, None, reason=error.reason, hint=hint)


def _list_ancestors(commits: Commits, tip: str) -> set[bytes]:
    """Return a commit and all commits before it. Raises Unreadable."""
    parents, pending = Parents(commits), [to_object_id(tip)]
    found: set[bytes] = set(pending)
    try:
        while pending:
            new = [parent for parent in parents.get_parents(pending.pop()) if parent not in found]
            found.update(new)
            pending += new
    except KeyError:
        raise Unreadable("the clone lacks a part of its history", "Run `git fsck` to find missing objects.") from None
    return found
