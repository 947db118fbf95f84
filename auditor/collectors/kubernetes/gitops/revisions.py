"""Determine whether the audited files are those of the revision that a delivery follows."""

from collections.abc import Iterable, Iterator
from contextlib import closing, suppress
from os.path import relpath
from pathlib import Path
from typing import TYPE_CHECKING

from auditor.analysis.kubernetes.applied.sources import AppliedSource
from auditor.analysis.kubernetes.values import is_open
from auditor.collectors.kubernetes.gitops.values import list_referenced_files
from auditor.evidence.context import CollectContext
from auditor.model.evidence import Assumed
from auditor.model.facts.deliveries import UnreadRevision
from auditor.readers.git.checkout import find_branch
from auditor.readers.git.revisions import ANY_TAG, parse_revision
from auditor.readers.text.files import Unreadable, git_root
from auditor.readers.text.version_ranges import find_newest

if TYPE_CHECKING:
    from auditor.readers.git.commits import Commits

_USUAL_DEFAULTS = frozenset({"main", "master"})
_MAX_NAME, _MAX_OWN_COMMITS = 255, 1000


class Revisions:
    """The revisions that deliveries follow in the audited checkouts.

    A checkout stands for its default branch, because a pull request is audited on a branch of its own. If it is at a
    revision that a delivery follows, or branches off from one, it stands for that revision instead.
    """

    def __init__(self, sources: Iterable[AppliedSource], context: CollectContext) -> None:
        self._context = context
        self._followed: dict[Path, set[str]] = {}
        """Repository -> the revisions other than its default branch."""
        self._newest: dict[tuple[Path, str], str] = {}
        self._expressions: set[tuple[str, str]] = set()
        for source in (part for each in sources for part in (each, *list_referenced_files(each, context))):
            if revision := self._read_revision(source):
                self._followed.setdefault(source.repository, set()).add(revision)
            elif is_open(source.revision):
                self._expressions.add((context.place_of(source.folder).name, source.revision))
        self._audited: dict[Path, str] = {}

    def find_unread(self, source: AppliedSource, files: Iterable[str]) -> UnreadRevision | None:
        """Return a revision of a delivery, None if its folder, values and other `files` are the audited ones."""
        of_values = (self._find_unread(each, ()) for each in list_referenced_files(source, self._context))
        return self._find_unread(source, files) or next(filter(None, of_values), None)

    def list_assumptions(self) -> Iterator[Assumed]:
        """Yield one assumption for each revision that is an expression."""
        for repository, expression in sorted(self._expressions):
            yield Assumed(
                code="delivery.revision",
                subject=f"{repository}@{expression}",
                what=f"revision `{expression}` of {repository}",
                value="has the audited files",
                line="If production gets other files, check out their revision, and run the audit again",
                line_type="edit",
            )

    def _find_unread(self, source: AppliedSource, files: Iterable[str]) -> UnreadRevision | None:
        if source.repository not in self._followed or is_open(source.revision):
            return None
        place = self._context.place_of(source.folder)
        revision = self._read_revision(source) or place.default_branch or "main"
        paths = [source.repository / name for name in filter(None, (source.path, *source.values_files))]
        paths += [self._context.root / uri for uri in files]
        if self._is_read(source.repository, revision, place.default_branch, paths):
            return None
        delivery = f"{source.by.kind} `{source.name}`"
        is_range = parse_revision(revision) == ANY_TAG
        return UnreadRevision(
            repository=place.name, revision=revision, is_range=is_range, delivery=delivery, at=source.by.at()
        )

    def _read_revision(self, source: AppliedSource) -> str:
        """Return the name of a revision, "" for the default branch and for an expression. A version range stands
        for the newest tag that matches it."""
        revision = source.revision.removeprefix("refs/heads/").removeprefix("refs/tags/")
        is_default = revision in {"HEAD", self._context.place_of(source.folder).default_branch}
        if is_default or is_open(revision):
            return ""
        if parse_revision(revision) != ANY_TAG:
            return revision
        if (key := (source.repository, revision)) not in self._newest:
            self._newest[key] = _find_newest_tag(*key)
        return self._newest[key] or revision

    def _is_read(self, repository: Path, revision: str, default: str, paths: list[Path]) -> bool:
        """Return whether these paths are known to be the same in a revision and in the audited one."""
        from auditor.collectors.kubernetes.gitops.commit_paths import CommitPaths

        root, followed = git_root(repository), self._followed[repository]
        may_be_default = revision == default or (not default and revision in _USUAL_DEFAULTS)
        if root is None:
            return may_be_default
        if revision == self._audited.get(root):
            return True
        try:
            with closing(CommitPaths(root)) as commits:
                if root not in self._audited:
                    self._audited[root] = _find_audited(commits, default, followed)
                audited = self._audited[root]
                wanted, read = (_resolve(commits, name) for name in (revision, audited))
                if revision == audited or (wanted and wanted in {read, commits.resolve("HEAD")}):
                    return True
                if not wanted or not read:  # a CI job fetches only one branch
                    return may_be_default and audited not in followed
                return commits.is_same(wanted, read, (Path(relpath(path, root)).as_posix() for path in paths))
        except Unreadable:
            return may_be_default


def _find_newest_tag(repository: Path, version_range: str) -> str:
    """Return the newest tag of a clone in a version range, "" if there is none."""
    from auditor.readers.git.tags import read_fetched_tags

    with suppress(Unreadable):
        if (root := git_root(repository)) is not None:
            return find_newest(read_fetched_tags(root), version_range)
    return ""


def _find_audited(commits: Commits, default: str, followed: set[str]) -> str:
    """Return the revision that a checkout stands for: the first one that its first parents lead to. Both sides of a
    pull request get the same result."""
    from auditor.readers.git.commits import Parents, to_object_id

    current, head = commits.current_branch(), commits.resolve("HEAD")
    if current and (current in followed or current == default):
        return current
    with suppress(Unreadable, KeyError):  # the clone lacks a commit
        tips = {name: tip for name in (default, *sorted(followed)) if head and (tip := _resolve(commits, name))}
        starts = {tip: name for name, tip in reversed(tips.items())}
        for name in (name for name in tips if head not in starts and find_branch(commits.root, name)):
            starts = dict.fromkeys(commits.merge_bases(head, tips[name]), name) | starts
        parents = Parents(commits)
        for _ in range(_MAX_OWN_COMMITS if tips else 0):
            if head in starts:
                return starts[head]
            if not (older := parents.get_parents(to_object_id(head))):
                break
            head = older[0].decode()
    return default


def _resolve(commits: Commits, name: str) -> str:
    """Return the commit of a revision as of the last fetch, "" if the clone does not have it."""
    if not name or len(name.encode()) > _MAX_NAME:
        return ""
    return commits.resolve(f"origin/{name}") or commits.resolve(name)
