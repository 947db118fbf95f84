"""Find the sources that could not be read, unlike single settings or files that are only unknown."""

import posixpath
from collections.abc import Iterator

from msgspec import Struct

from auditor.collect.plan import without_inherited
from auditor.collect.runner import Task, create_tasks
from auditor.config import Configuration
from auditor.installation import stored_hint
from auditor.model.evidence import Evidence
from auditor.model.gap import Gap
from auditor.model.record import ORGANIZATION, group_by
from auditor.readers.text import globs

_WHOLE_KINDS = frozenset({"hosted_repository", "cluster"})
"""Fact types that stand for a whole repository or cluster on a server."""


class UnreadSource(Struct, frozen=True):
    """A source that could not be read, or not for one of its repositories, clusters or images."""

    name: str
    """Key under `sources`."""
    place: str
    """The repository, cluster or image. Empty for the whole source."""
    reason: str
    hint: str
    is_server: bool


def list_unread_sources(configuration: Configuration, evidence: Evidence) -> Iterator[UnreadSource]:
    """Yield the sources of which the evidence lacks a configured path, a repository or a cluster, or a response that
    a later run can get. A permission for single settings that the token never had does not count."""
    for task in without_inherited(create_tasks(configuration), configuration.root):
        for path in task.collector.paths(task.options):
            if configuration.path is not None and not globs.find(path, configuration.root, recursive=True):
                hint = f"Correct the path in {configuration.path}, or remove it."
                reason = f"There is no file or folder {posixpath.normpath(path)}."
                yield UnreadSource(task.name, "", reason, hint, is_server=False)
        gaps = [gap for gap in evidence.gaps if gap.kind.partition(".")[0] in task.kinds and not gap.unconfigured]
        if task.reads_server:
            unread = _select_for_server([gap for gap in gaps if gap.origin != "file"], evidence)
        else:
            unread = _select_for_files([gap for gap in gaps if gap.origin == "file"], task)
        for gap in unread:
            place = "" if gap.path == ORGANIZATION else gap.path
            yield UnreadSource(task.name, place, gap.reason, gap.hint, task.reads_server)
    # Such as a file of another repository, or a request that only the count of people needs.
    for gap in (gap for gap in evidence.gaps if gap.transient):
        yield UnreadSource("github", "" if gap.path == ORGANIZATION else gap.path, gap.reason, gap.hint, is_server=True)


def _select_for_server(gaps: list[Gap], evidence: Evidence) -> Iterator[Gap]:
    """Yield the gaps of whole repositories and clusters, the transient ones, and those of a server that returned none
    of its projects or images."""
    yield from (gap for gap in gaps if gap.kind in _WHOLE_KINDS)
    yield from (gap for gap in gaps if gap.transient)
    if not evidence.server_project:
        yield from (gap for gap in gaps if gap.kind == "server_project")
    images = {gap.path: gap for gap in gaps if gap.kind == "image_signature"}
    if evidence.image and all(identity in images for identity in evidence.image):
        yield from images.values()


def _select_for_files(gaps: list[Gap], task: Task) -> Iterator[Gap]:
    """Yield the gaps of a missing program, and those of a collector that failed as a whole."""
    yield from (gap for gap in gaps if gap.hint == stored_hint(task.name))
    for same in group_by((gap for gap in gaps if gap.path == ORGANIZATION), lambda gap: gap.reason).values():
        if {gap.kind for gap in same}.issuperset(task.kinds):
            yield same[0]
