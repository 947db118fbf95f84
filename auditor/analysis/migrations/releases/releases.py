"""Read the files of releases from the trees of release tags. Uses dulwich, in pure Python and within limits."""

import heapq
import mmap
import re
import zlib
from collections.abc import Callable, Collection, Iterator, Sequence
from datetime import UTC, datetime
from functools import cached_property
from itertools import chain
from operator import attrgetter
from pathlib import Path, PurePosixPath
from typing import Any, BinaryIO

from msgspec import Struct

from auditor.analysis.migrations.code_markers import BUILDER_SUFFIXES
from auditor.analysis.migrations.releases.deployment_tags import find_other_tags, names_backup, names_test_environment
from auditor.analysis.migrations.repository_reader import MAX_DUMP
from auditor.analysis.vocabulary.stages import CLEAR_PRODUCTION_WORDS, names_other_environment
from auditor.model.record import group_by
from auditor.readers.filter_patterns import selects_tag
from auditor.readers.git.checkout import find_branch, find_default_branch
from auditor.readers.git.tags import list_tags
from auditor.readers.text.files import Unreadable
from auditor.readers.text.recent_results import Memo

MAX_OBJECT = MAX_DUMP
MAX_READS = 200_000
_CACHE_BYTES = 16 * 1024 * 1024
"""Maximum size of each cache: for folders, and for objects on which deltas are based."""
_MAPPED = 1000
"""Number of objects after which the memory pages of packs are released."""
_COMMIT, _TREE, _BLOB, _TAG = 1, 2, 3, 4
_KINDS = {_COMMIT: "commit", _TREE: "tree", _BLOB: "blob", _TAG: "tag"}
MADE_OF = (".sql", ".xml", ".yaml", ".yml", ".json", ".py", ".rb", ".go", *BUILDER_SUFFIXES)
_VERSION = re.compile(
    r"(?P<of>(?:.*[/@_-])?)(?:v|ver|version|r|rel|release)?[._-]?(?P<version>\d+(?:[._]\d+){0,3})(?P<rest>.*)",
    re.IGNORECASE,
)
_FINAL = re.compile(r"(?:[._-]?(?:final|ga|release|stable|lts))?(?:\+[\w.-]+)?|(?:[._-]\d+)+", re.IGNORECASE)
_EARLY = re.compile(
    r"[._-]?(?:m|milestone|alpha|beta|a|b|rc|cr|pre|preview|ea)[._-]?\d*(?:[._-]\d+)*(?:\+[\w.-]+)?", re.IGNORECASE
)
_SUFFIX = re.compile(r"(?i)\d[._-]?(?:alpha|beta|canary|dev|next|nightly|pre|preview|rc|snapshot)(?![a-z])")
_TIME = attrgetter("time")
_HEAD = re.compile(rb"tree (?P<tree>[0-9a-f]{40})(?:\nparent (?P<parent>[0-9a-f]{40}))?")
MAX_COMMITS = 20_000
"""Commits of a branch that are searched for deployments."""
OLDER = 20
"""Commits of a branch that have to be older than the period, one behind the other."""
MAX_TAG_LAG = 90 * 86_400
"""Seconds that the default branch can be ahead of the last version before the report states this as an assumption."""
ABANDONED_TAG_LAG = 730 * 86_400
"""Seconds that the default branch can be ahead of the last version before it counts as a release itself."""
_SAME_MERGE = 2
"""Seconds between commits that are merged together by a rebase. Only the last one is deployed."""
MIN_PRERELEASE_AGE = 183 * 86_400
"""Seconds after which a pre-release counts as a release if no final release has followed."""
_PLAIN = frozenset({"", "v", "ver", "version", "r", "rel", "release", "releases", *CLEAR_PRODUCTION_WORDS})
COMPONENT_TAGS = "all version tags belong to components, and it is unknown which component runs the migrations"
TAG_HINT = "Mark the release that production runs with a tag: `git tag v1.0.0 COMMIT`."
_RELEASE_BRANCHES = (*sorted(CLEAR_PRODUCTION_WORDS, reverse=True), "main", "master", "release")
"""Branches that can be deployed instead of the default branch, as in Git Flow."""


_DATED = re.compile(r"(?:\d+[._-])+$")
"""The year and month of a version that is a date, `2026-07-` of `2026-07-20`."""


def _date_prefix(match: re.Match[str]) -> str:
    """Return the part of a date before its last number, such as `2026-07-` of `2026-07-20`, or an empty string."""
    prefix = _DATED.search(match["of"])
    return prefix[0] if prefix is not None else ""


def is_release(tag: str, components: frozenset[str], kind: re.Pattern[str] = _FINAL) -> bool | None:
    """Return whether a tag names a release of this kind, by default a final release.

    Returns None if the tag belongs to another component, as in repositories with several. `components` are the names
    of this one in lowercase.
    """
    match = _VERSION.fullmatch(tag)
    if match is None or kind.fullmatch(match["rest"]) is None:
        return False
    component = _DATED.sub("", match["of"]).strip("/@_-").lower()
    return (
        True if component in _PLAIN or component.rpartition("/")[2] in components or component in components else None
    )


def _is_prerelease(tag: str) -> bool:
    """Return whether a version has a suffix such as `-rc.1` or `-nightly`."""
    return _SUFFIX.search(tag) is not None or is_release(tag, frozenset(), _EARLY) is not False


class TooLarge(Unreadable):
    """An object is larger than `MAX_OBJECT`."""


class Release(Struct, frozen=True):
    """A release, with the object ID of its `tree` and the commit `time` in seconds since 1970, or 0 if unknown.

    If `first` is set, this is not a release but the first commit of a young history. It is then unknown whether its
    files were released before.
    """

    tag: str
    tree: str
    time: int
    first: bool = False


def _version(tag: str) -> tuple[int, ...]:
    """Return the version numbers of a tag, without those of a pre-release and without trailing zeros."""
    match = _VERSION.fullmatch(tag)
    numbers = list(_numbers(_date_prefix(match) + match["version"])) if match is not None else []
    while numbers and numbers[-1] == 0:
        numbers.pop()
    return tuple(numbers)


def _number(tag: str) -> tuple[tuple[int, ...], str, tuple[int, ...], str]:
    """Return the sort key of a release tag. Within a version, alpha comes before beta."""
    match = _VERSION.fullmatch(tag)
    if match is None:
        return (), "", (), tag
    version, suffix = _date_prefix(match) + match["version"], match["rest"]
    early = re.sub(r"[^a-z]", "", suffix.partition("+")[0].lower()) if _EARLY.fullmatch(suffix) else ""
    return _numbers(version if early else version + suffix), early, _numbers(suffix if early else ""), tag


def _numbers(text: str) -> tuple[int, ...]:
    """Return all numbers in a text."""
    return tuple(int(number[:18]) for number in re.findall(r"\d+", text))


_SERIES = 3
"""Releases that make a new way of naming them more than an exception."""


def _in_order(releases: list[Release]) -> list[Release]:
    """Sort releases by version. If the tags changed to a new naming scheme, its releases come last, even with lower
    numbers."""
    ordered = sorted(releases, key=lambda release: _number(release.tag))
    series = group_by(ordered, _find_scheme).values()
    latest = max(series, key=lambda group: max(map(_TIME, group)), default=[])
    older = [release for group in series if group is not latest for release in group]
    if len(latest) >= _SERIES and older and min(map(_TIME, latest)) > max(map(_TIME, older)):
        return [*_in_order(older), *latest]
    return ordered


def _find_scheme(release: Release) -> str:
    """Return the text before the version in a tag."""
    match = _VERSION.fullmatch(release.tag)
    return release.tag[: match.start("version")].lower() if match is not None else ""


class Releases:
    """The releases of a repository, read on first use.

    `prefix` is the path of the repository below the Git root, with a trailing slash. `names` are the lowercase names
    that its tags can use for it. `now` is the time of the audit and `since` the start of the audit period, both in
    seconds since 1970. `untagged` is set if no recent tag is a release. The default branch before the audit period then
    counts as a release. `is_deployed` returns whether each merge to a branch is deployed. If so, its commits are the
    releases instead of the tags, and `deployed_branch` is its name. `older` commits before the audit period are included.
    `declared_branch` is a branch that another system deploys, "" for the default branch.
    `tag_filters` select the tags that are deployed. These are the releases, whatever their names are.
    `of_components` is set if all versions belong to components. The releases of later migrations are then unknown.
    """

    def __init__(
        self,
        root: Path | None,
        prefix: str,
        names: frozenset[str],
        now: int = 0,
        since: int = 0,
        *,
        is_deployed: Callable[[str], bool | None] = lambda _: False,
        declared_branch: str | None = None,
        tag_filters: Sequence[Sequence[str]] = (),
        older: int = OLDER,
    ) -> None:
        self._is_deployed, self._older, self.deployed_branch = is_deployed, older, ""
        self._declared_branch = declared_branch
        self.root, self.prefix, self.names, self.now, self.since = root, prefix, names, now, since
        self.untagged = self.of_components = False
        self._tag_filters, self._is_tag_deployed = tag_filters, False
        self._trees = Memo(_CACHE_BYTES)
        self._folders: dict[tuple[str, str], str] = {}
        self._reads = 0
        self._store: Any = None
        self._packs: list[tuple[Any, BinaryIO]] | None = None

    @cached_property
    def tags(self) -> list[Release]:
        """Return the releases, oldest first. Raises Unreadable if the content of releases is unknown."""
        if self.root is None:
            raise Unreadable("there is no git repository, so the content of releases is unknown")
        try:
            objects, identities = list_tags(self.root)
            self._store = self._open(objects)
            if merges := self._list_merges(self.root, identities.values()):
                return merges
            other_tags = find_other_tags(identities, self.names)
            commits = {tag for tag, other_tag in other_tags.items() if other_tag.commit}
            if deployed := self._list_deployed_tags(self.root, identities, commits):
                self._is_tag_deployed = True
                return deployed
            accepted = {tag: is_release(tag, self.names) for tag in identities}
            accepted |= {
                tag: False for tag, other_tag in other_tags.items() if other_tag.commit or accepted[tag] is None
            }
            final = _in_order([Release(tag, *self._root(identities[tag])) for tag in identities if accepted[tag]])
            final += self._established_prereleases(identities, final)
            final = final or self._list_deployments(
                self.root, {tag: identities[tag] for tag, other_tag in other_tags.items() if other_tag.own}
            )
            components = {tag: identities[tag] for tag in identities if accepted[tag] is None and not names_backup(tag)}
            if not final and components:
                return [self._find_common_release(self.root, components)]
            branch = self._list_after_tags(self.root, final, identities) if final else [self._on_branch(self.root)]
            self.untagged = bool(branch)
            return final + branch
        except Unreadable as error:
            raise type(error)(
                f"the git history could not be read: {error.reason}", error.hint, error.hint_type
            ) from None

    def _find_common_release(self, root: Path, tags: dict[str, str]) -> Release:
        """Return the newest state that all components released before the audit period, because any of them may run
        the migrations. The default branch replaces versions that were abandoned. Raises Unreadable."""
        components: dict[str, list[Release]] = {}
        for tag in sorted(tags):
            if match := _VERSION.fullmatch(tag):
                components.setdefault(_DATED.sub("", match["of"]), []).append(Release(tag, *self._root(tags[tag])))
        active = [releases for releases in components.values() if not self._list_after_tags(root, releases, {})]
        if not active:
            self.untagged = True
            return self._on_branch(root)
        earlier = [[release for release in releases if release.time < self.since] for releases in active]
        if not all(earlier):
            raise Unreadable(COMPONENT_TAGS, TAG_HINT)
        self.of_components = True
        return min((max(releases, key=_TIME) for releases in earlier), key=_TIME)

    def _list_after_tags(self, root: Path, final: list[Release], tags: dict[str, str]) -> list[Release]:
        """Return the default branch before the audit period, if its development went on for years without a version.
        If its merges are possibly deployed, months are enough."""
        last = max(map(_TIME, final))
        if self._tag_filters or not 0 < last < self.since - MAX_TAG_LAG:
            return []
        try:
            lag = MAX_TAG_LAG if self._is_deployed(find_default_branch(root)[0]) is None else ABANDONED_TAG_LAG
            branch = self._on_branch(root)
            last = max([last, *(self._root(tags[tag])[1] for tag in tags if _is_prerelease(tag))])
        except Unreadable:
            return []
        return [branch] if not branch.first and last < branch.time - lag else []

    def _list_merges(self, root: Path, tags: Collection[str]) -> list[Release]:
        """Return the commits of the branch whose merges are deployed, oldest first. `tags`: object IDs."""
        try:
            default = find_default_branch(root)[0]
            names = sorted((default, *_RELEASE_BRANCHES), key=names_other_environment)
            declared = [] if self._declared_branch is None else [self._declared_branch or default]
            branches = chain(declared, filter(self._is_deployed, names))
            branch, identity = next(((name, tip) for name in branches if (tip := find_branch(root, name))), ("", ""))
        except Unreadable:
            return []
        if not branch:
            return []
        self.deployed_branch = branch
        tagged = {self._peel(tag)[0] for tag in tags}
        merges, older, next_time = list[Release](), 0, 0
        while identity and older < self._older:
            tree, time, parent = self._commit(identity)
            is_first = not parent and time >= self.since and identity not in tagged
            if abs(next_time - time) > _SAME_MERGE or identity in tagged or is_first:
                merges.append(Release(f"{branch} at {identity[:7]}", tree, time, first=is_first))
            older = older + 1 if time < self.since else 0
            identity, next_time = parent, time
        return merges[::-1]

    def _list_deployed_tags(self, root: Path, tags: dict[str, str], commits: Collection[str]) -> list[Release]:
        """Return the tags that start a deployment to production, in the order of their commits.

        Pre-releases, tags for tests and the tags in `commits`, which name a commit, do not count. They often have no
        release on GitHub, or a condition skips them.
        """
        by_commit = {
            self._peel(tags[tag])[0]: tag
            for tag in sorted(tags, key=_number)
            if any(selects_tag(patterns, tag) for patterns in self._tag_filters)
            and not (tag in commits or names_test_environment(tag) or _is_prerelease(tag))
        }
        try:
            on_branch = self._list_deployments(root, {tag: tags[tag] for tag in by_commit.values()})
        except Unreadable:  # a checkout of a tag has no default branch
            on_branch = []
        listed = {release.tag for release in on_branch}
        others = [Release(tag, *self._root(tags[tag])) for tag in by_commit.values() if tag not in listed]
        return list(heapq.merge(on_branch, sorted(others, key=_TIME), key=_TIME))

    def find_outdated_tag(self) -> Release | None:
        """Return the last release if no pipeline is known to deploy it, and the default branch is far ahead of it."""
        try:
            last = self.tags[-1]
            if (
                self.root is None
                or self.untagged
                or self.of_components
                or self.deployed_branch
                or self._is_tag_deployed
            ):
                return None
            time = self._commit(find_default_branch(self.root)[1])[1]
        except Unreadable:
            return None
        return last if 0 < last.time < time - MAX_TAG_LAG else None

    def _list_deployments(self, root: Path, tags: dict[str, str]) -> list[Release]:
        """Return deployments in the order of their commits on the default branch, or by time if that branch has none."""
        by_commit = {self._peel(identity)[0]: tag for tag, identity in sorted(tags.items())}
        deployed: list[Release] = []
        identity = find_default_branch(root)[1] if tags else ""
        for _ in range(MAX_COMMITS):
            if not identity or len(deployed) == len(by_commit):
                break
            tree, time, parent = self._commit(identity)
            if identity in by_commit:
                deployed.append(Release(by_commit[identity], tree, time))
            identity = parent
        releases = [Release(tag, *self._root(tags[tag])) for tag in by_commit.values()] if not deployed else []
        return deployed[::-1] or sorted(releases, key=lambda release: release.time)

    def _peel(self, identity: str) -> tuple[str, int, bytes]:
        """Return the ID, kind and content of the object that a tag refers to, directly or through other tags."""
        for _ in range(8):
            kind, data = self._object(identity)
            target = re.search(rb"\Aobject ([0-9a-f]{40})\n", data) if kind == _TAG else None
            if target is None:
                break
            identity = target[1].decode()
        return identity, kind, data

    def _on_branch(self, root: Path) -> Release:
        """Return the state of the default branch at the start of the audit period, or the first commit of a younger
        history.

        Raises Unreadable.
        """
        branch, identity = find_default_branch(root)
        release, older = Release("", "", 0), 0
        while identity and older < OLDER:
            tree, time, parent = self._commit(identity)
            if time >= self.since or not older:  # clocks differ: a few older ones in a row have to say so
                date = datetime.fromtimestamp(time, UTC).date()
                release = Release(f"{branch} on {date}", tree, time, first=time >= self.since)
            older = older + 1 if time < self.since else 0
            identity = parent
        return release

    def _established_prereleases(self, tags: dict[str, str], final: list[Release]) -> list[Release]:
        """Return the pre-releases that count as releases, because no final release followed for `MIN_PRERELEASE_AGE`
        seconds.

        Returns an empty list if any version, even an older one, had a final release in that time.
        """
        last = _version(final[-1].tag) if final else ()
        if max((release.time for release in final), default=0) >= self.now - MIN_PRERELEASE_AGE:
            return []
        early = [
            Release(tag, *self._root(tags[tag]))
            for tag in sorted(tags, key=_number)
            if is_release(tag, self.names, _EARLY) and _version(tag) > last
        ]
        return early if early and 0 < min(release.time for release in early) < self.now - MIN_PRERELEASE_AGE else []

    def folder(self, tree: str, path: str) -> str:
        """Return the object ID of a folder in a release, or an empty string if the release does not contain it.

        `path` is relative to the repository. Raises Unreadable.
        """
        if (tree, path) not in self._folders:
            identity = tree
            for name in PurePosixPath(self.prefix + path).parts:
                entry = self._tree(identity).get(name)
                identity = entry[0] if entry is not None and entry[1] else ""
                if not identity:
                    break
            self._folders[tree, path] = identity
        return self._folders[tree, path]

    def diff_trees(self, old: str, new: str, depth: int = 64, prefix: str = "") -> Iterator[tuple[str, str]]:
        """Yield the path and object ID of each file that differs between two folders. The ID of a deleted file is
        empty.

        An empty `old` or `new` stands for an empty folder. Identical subfolders are not read. `depth` limits the
        levels of subfolders. Raises Unreadable.
        """
        old_entries, new_entries = (self._tree(identity) if identity else {} for identity in (old, new))
        removed = dict(old_entries.items() - new_entries.items())
        added = dict(new_entries.items() - old_entries.items())
        for name in sorted(removed.keys() | added.keys()):
            before, after = removed.get(name, ("", False)), added.get(name, ("", False))
            if depth and (before[1] or after[1]):
                folders = before[0] if before[1] else "", after[0] if after[1] else ""
                yield from self.diff_trees(*folders, depth - 1, f"{prefix}{name}/")
            if (before[0] and not before[1]) or (after[0] and not after[1]):
                yield f"{prefix}{name}", "" if after[1] else after[0]

    def walk_tree(self, tree: str, prefix: str = "") -> Iterator[tuple[str, str]]:
        """Yield the path and object ID of each file in a folder and its subfolders. Raises Unreadable."""
        for name, (below, folder) in self._tree(tree).items():
            if folder:
                yield from self.walk_tree(below, f"{prefix}{name}/")
            else:
                yield f"{prefix}{name}", below

    def content(self, blob: str) -> bytes:
        """Return the content of a file. Raises Unreadable."""
        return self._object(blob, _BLOB)[1]

    def _tree(self, identity: str) -> dict[str, tuple[str, bool]]:
        """Return the object ID of each entry in a folder by name, and whether the entry is a folder.

        Entries that are neither files nor folders are left out. Raises Unreadable.
        """
        return self._trees.evaluate(identity, {}, lambda _: self._read_tree(identity))

    def _read_tree(self, identity: str) -> tuple[dict[str, tuple[str, bool]], int]:
        from dulwich.objects import parse_tree

        data = self._object(identity, _TREE)[1]
        try:
            entries = list(parse_tree(data, 20))
        except Exception as error:  # dulwich raises various errors for a damaged repository
            raise Unreadable(f"the object {identity[:12]} cannot be read: {type(error).__name__}") from None
        children = {
            name.decode("utf-8", "replace"): (sha.decode(), mode & 0o170000 == 0o040000)
            for name, mode, sha in entries
            if mode & 0o170000 in {0o040000, 0o100000}
        }
        return children, 300 * len(children)  # approximate bytes

    def _root(self, tag: str) -> tuple[str, int]:
        """Return the tree that a tag refers to, and its commit time. Raises Unreadable."""
        identity, kind, data = self._peel(tag)
        if kind not in {_TREE, _COMMIT}:
            raise Unreadable("a tag does not refer to a commit")
        return self._commit(identity, data)[:2] if kind == _COMMIT else (identity, 0)

    def _commit(self, identity: str, data: bytes = b"") -> tuple[str, int, str]:
        """Return the tree of a commit, its time and its first parent, which is empty for the first commit. Raises
        Unreadable."""
        head = (data or self._object(identity, _COMMIT)[1]).partition(b"\n\n")[0]
        match = _HEAD.match(head)
        if match is None:
            raise Unreadable(f"the object {identity[:12]} is not a valid commit")
        time = re.search(rb"^committer .*> (\d{1,11}) [+-]\d+$", head, re.MULTILINE)
        return match["tree"].decode(), int(time[1]) if time is not None else 0, (match["parent"] or b"").decode()

    def _open(self, objects: Path) -> Any:
        from dulwich.object_store import DiskObjectStore

        return DiskObjectStore(objects, loose_object_size_limit=MAX_OBJECT, pack_delta_cache_size=_CACHE_BYTES)

    def _object(self, identity: str, kind: int = 0) -> tuple[int, bytes]:
        """Return the kind and content of an object. Raises Unreadable, also if the object is not of the expected
        `kind`."""
        self._reads += 1
        if self._reads > MAX_READS:
            raise Unreadable("it has too many objects")
        if self._reads % _MAPPED == 0:
            self._give_back()
        try:
            entry: tuple[int, bytes] = self._read_from_pack(bytes.fromhex(identity)) or self._store.get_raw(
                identity.encode()
            )
        except Unreadable:
            raise
        except KeyError:
            raise Unreadable(f"the object {identity[:12]} is missing, as in a partial clone") from None
        except Exception as error:  # dulwich raises various errors for a damaged repository
            if isinstance(error, zlib.error) and "maximum size" in str(error):
                raise TooLarge(f"the object {identity[:12]} is larger than {MAX_OBJECT // 1024} KiB") from None
            raise Unreadable(f"the object {identity[:12]} cannot be read: {type(error).__name__}") from None
        if kind and entry[0] != kind:
            raise Unreadable(f"the object {identity[:12]} is not a {_KINDS[kind]}")
        return entry

    def _read_from_pack(self, sha: bytes) -> Any:
        """Return an object from a pack, or None if no pack contains it. Raises TooLarge before it unpacks a large
        object."""
        if self._packs is None:
            stores = [self._store, *self._store.alternates]
            self._packs = [(pack, Path(pack.data.path).open("rb")) for store in stores for pack in store.packs]  # noqa: SIM115
        for number, (pack, file) in enumerate(self._packs):
            try:
                offset = pack.index.object_offset(sha)
            except KeyError:
                continue
            file.seek(offset)
            if _size(file.read(10)) > MAX_OBJECT:
                raise TooLarge(f"the object {sha.hex()[:12]} is larger than {MAX_OBJECT // 1024} KiB")
            if number:
                self._packs.insert(0, self._packs.pop(number))
            return pack.get_raw(sha)
        return None

    def _give_back(self) -> None:
        """Release the memory pages of packs, which otherwise count as memory of this process while the packs are
        mapped."""
        for pack, _ in self._packs or ():
            pages = getattr(pack.data, "_contents", None)
            if isinstance(pages, mmap.mmap) and hasattr(mmap, "MADV_DONTNEED"):
                pages.madvise(mmap.MADV_DONTNEED)

    def close(self) -> None:
        for _, file in self._packs or ():
            file.close()
        if self._store is not None:
            self._store.close()
        self._packs = None


def _size(head: bytes) -> int:
    """Return the size of a packed object, which its first bytes encode."""
    size, shift = head[0] & 15, 4
    for index, byte in enumerate(head[:-1]):
        if not byte & 128:
            break
        size |= (head[index + 1] & 127) << shift
        shift += 7
    return size
