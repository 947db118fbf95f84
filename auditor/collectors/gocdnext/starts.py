"""Determine how a pipeline can start: from `when` or from `materials`."""

import re
from collections.abc import Collection

from msgspec.structs import replace

from auditor.collectors.gocdnext.build import non_null, read_texts
from auditor.collectors.gocdnext.pipeline import Cause, Material, Pipeline, Start
from auditor.model.place import At
from auditor.readers.text.located import Diagnostic, key_position, position_of
from auditor.readers.text.yaml import Node
from auditor.words import clip

CAUSES: dict[str, Cause] = {
    "push": "push",
    "pull_request": "pull_request",
    "tag": "tag",
    "manual": "manual",
    "cron": "schedule",
    "upstream": "upstream",
}
_BRANCH_CAUSES = {"push", "pull_request", "poll"}
_NOT_IN_BRANCH_NAMES = re.compile(r"[\s~^:?*\[\\]|\.\.|@\{")
"""Characters that a branch name cannot contain."""


# upstream: klinux/gocdnext server/pkg/domain/pipeline.go, up to 0.93
def normalize_url(url: str) -> str:
    """Return a git URL as HOST/PATH in lowercase, without scheme, credentials and `.git`, to compare it as gocdnext does.

    For gocdnext, another port or an alias of the host is another material. `remote_name` identifies the repository.
    """
    rest = url.strip().split("://", 1)[-1]
    head, slash, tail = rest.partition("/")
    head = head.rsplit("@", 1)[-1]
    if "://" not in url and ":" in head and not head.rsplit(":", 1)[1].isdigit():
        head = head.replace(":", "/", 1)  # git@host:path
    return (head + slash + tail).split("?", 1)[0].rstrip("/").removesuffix(".git").rstrip("/").lower()


def add_starts(pipeline: Pipeline, when: Node | None, repositories: Collection[str]) -> list[Diagnostic]:
    """Set `starts` and `starts_known` of the pipeline, and return the parts of `when` that have no effect.

    `repositories`: the normalized URLs of this repository; empty if they are unknown. If a git material has one of
    these URLs, gocdnext ignores `when.event`, `when.branch` and `when.paths`.
    """
    git_materials = [material for material in pipeline.materials if material.kind == "git"]
    has_own_material = any(normalize_url(material.value("url")) in repositories for material in git_materials)
    ignored: list[Diagnostic] = []
    if has_own_material:
        for key in ("event", "branch", "paths"):
            if when is not None and non_null(when.get(key)) is not None:
                message = f"`when.{key}` is ignored: `materials` contains this repository, and its `on` applies instead"
                ignored.append(Diagnostic("when-overridden", message, key_position(when, key)))
    else:
        pipeline.starts += _starts_from_when(pipeline, when)
        pipeline.starts_known = not git_materials or bool(repositories)
    for material in pipeline.materials:
        pipeline.starts += _starts_from_material(material)
    branches = read_texts(when.get("branch")) if when is not None and not has_own_material else []
    branches += [material.fields["branch"] for material in git_materials if "branch" in material.fields]
    # upstream: klinux/gocdnext server/internal/configsync/implicit_material.go, up to 0.93
    for branch in branches:
        if _NOT_IN_BRANCH_NAMES.search(branch.text):
            message = f"`{clip(branch.text)}` matches no branch, because gocdnext does not support patterns here"
            ignored.append(Diagnostic("branch-pattern", message, branch.at))
    pipeline.starts = [start for start in map(_drop_impossible_branches, pipeline.starts) if start is not None]
    return ignored


def _drop_impossible_branches(start: Start) -> Start | None:
    """Remove branches that cannot exist. Return None if no branch remains."""
    if not start.branches:
        return start
    possible = tuple(branch for branch in start.branches if not _NOT_IN_BRANCH_NAMES.search(branch))
    return replace(start, branches=possible) if possible else None


def _starts_from_when(pipeline: Pipeline, when: Node | None) -> list[Start]:
    events = read_texts(when.get("event")) if when is not None else []
    branches = tuple(branch.text for branch in read_texts(when.get("branch"))) if when is not None else ()
    paths = tuple(path.text for path in read_texts(when.get("paths"))) if when is not None else ()
    if not events:
        at = position_of(when) if when is not None else pipeline.at
        return [Start(cause="push", at=at, branches=branches, paths=paths, declared_in="default")]
    return [_build_start(CAUSES[event.text], event.at, branches, paths) for event in events if event.text in CAUSES]


def _build_start(cause: Cause, at: At, branches: tuple[str, ...], paths: tuple[str, ...]) -> Start:
    if cause in _BRANCH_CAUSES:
        return Start(cause=cause, at=at, branches=branches, paths=paths)
    return Start(cause=cause, at=at)


def _starts_from_material(material: Material) -> list[Start]:
    fields, at = material.fields, material.at
    if material.kind in {"manual", "cron"}:
        return [Start(cause=CAUSES[material.kind], at=at, declared_in="material")]
    if material.kind == "upstream":
        upstream = f"{material.value('pipeline')}/{material.value('stage')}"
        return [Start(cause="upstream", at=at, declared_in="material", upstream=upstream)]
    branch = material.value("branch") or "main"
    starts = []
    for event in material.on:
        cause = CAUSES.get(event.text)
        if cause is not None:
            branches = (branch,) if cause in _BRANCH_CAUSES else None
            starts.append(Start(cause=cause, at=event.at, branches=branches, declared_in="material"))
    if not material.on:
        starts.append(Start(cause="push", at=at, branches=(branch,), declared_in="material"))
    if material.value("poll_interval").strip():
        starts.append(Start(cause="poll", at=fields["poll_interval"].at, branches=(branch,), declared_in="material"))
    return starts
