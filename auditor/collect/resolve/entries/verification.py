"""Check that the repositories and jobs in `services` exist."""

from collections.abc import Callable, Collection, Iterable, Iterator, Mapping
from difflib import get_close_matches
from functools import partial
from pathlib import Path
from typing import Any

from msgspec import Struct

from auditor.analysis.scope.declared import lists_job, matches_any, remove_variants
from auditor.analysis.scope.services import (
    MISSING_FOLDER,
    MISSING_HOME,
    DeclaredService,
    find_service,
    is_glob,
    list_named_services,
)
from auditor.analysis.vocabulary.stages import ends_with_other_environment
from auditor.model.configuration import Scope
from auditor.model.evidence import Assumed
from auditor.model.gap import Gap, gap_at
from auditor.model.ids import is_within, local_name, prefixes, repository_of, split_job_pattern
from auditor.model.place import At
from auditor.model.record import ORGANIZATION, group_by
from auditor.readers.text.decode import did_you_mean
from auditor.words import clip, shorten_list

UNUSED_ENTRIES = "entries of `services` without an audited repository"
_SIMILARITY = 0.65
_READ_PIPELINES = "Set `files: true` in `sources.github`, or add its pipelines to `sources`."


class Audited(Struct, frozen=True):
    """What an audit has read."""

    repositories: Collection[str]
    with_pipelines: Collection[str]
    """The repositories whose pipeline files were searched."""
    jobs: Iterable[str]
    """The IDs of all jobs."""
    is_selection: bool
    """Whether repositories can be missing for a known reason: options select the sources, or a name is unreadable."""
    is_fixed: bool
    """Whether `auditor.yaml` determines the repositories, and not the folders that happen to be checked out."""
    rejected: Collection[str] = ()
    """The IDs of the pipeline files that their CI system rejects."""
    get_title: Callable[[str], str] = lambda _: ""
    """Return the name that a job has in the checks on GitHub."""
    checkouts: Mapping[str, Path] = {}
    """Repository -> its folder."""


def verify_entries(scope: Scope, audited: Audited, gaps: Collection[Gap]) -> Iterator[Gap | Assumed]:
    """Yield a gap for each listed job and repository that does not exist, and an assumption for unused entries."""
    found = {name: service for name in audited.repositories if (service := find_service(scope, name)) is not None}
    jobs = group_by(audited.jobs, repository_of)
    unread = {path for gap in gaps if gap.kind in {"job", "pipeline"} for path in prefixes(gap.path)}
    hidden = {gap.path for gap in gaps if gap.kind in {"job", "pipeline"}}
    for repository, folders in group_by(sorted(found), lambda name: _find_top(name, found)).items():
        is_unread = repository in unread or not hidden.isdisjoint([*prefixes(repository), ORGANIZATION])
        if any(_is_evaluated(name, scope) for name in folders) and not is_unread:  # such a gap has its own effect
            own = [identity for name in folders for identity in jobs.get(name, ())]
            is_read = any(name in audited.with_pipelines for name in folders)
            is_folder = repository.lower().startswith(f"{found[repository].name.lower()}/")
            is_read = is_read and not is_folder  # the pipelines can be outside of the audited folder
            yield from _verify_jobs(repository, found[repository], own, scope, audited, is_read=is_read)
    for name, root in audited.checkouts.items():
        yield from _verify_folders(scope, name, root)
    if not audited.is_selection:
        yield from _verify_repositories(scope, audited, found)
        yield from _verify_named_services(scope, audited)


def _find_top(name: str, found: dict[str, DeclaredService]) -> str:
    """Return the outermost audited folder of a repository that has the same entry."""
    return [path for path in prefixes(name) if path in found and found[path].name == found[name].name][-1]


def _is_evaluated(repository: str, scope: Scope) -> bool:
    selected = scope.production.repositories
    return not selected or matches_any(map(str.lower, selected), repository.lower())


def _verify_jobs(
    repository: str,
    service: DeclaredService,
    jobs: list[str],
    scope: Scope,
    audited: Audited,
    *,
    is_read: bool,
) -> Iterator[Gap]:
    """Yield a gap for each pattern of an entry that matches no job. A glob can include repositories without jobs."""
    if is_glob(service.name) and is_read and not jobs:
        return
    explain_unread = partial(_build_gap, repository, unconfigured=True, hint_type="source")
    if service.entry.production is False and not (is_read or jobs):
        reason = f"`services` declares `production: false` for {repository}, but its pipelines were not read."
        yield explain_unread(service.at, reason, _READ_PIPELINES, "entry.unread-pipelines")
    for pattern in service.entry.jobs:
        if any(lists_job(pattern, identity) for identity in jobs):
            continue
        at = scope.places.get(f"services.{service.name}#{pattern}") or service.at
        if not (is_read or jobs):
            reason = f"`services` lists jobs of {service.name}, but its pipelines were not read."
            yield explain_unread(at, reason, _READ_PIPELINES, "entry.unread-jobs", values=(service.name,))
            return
        name = remove_variants(split_job_pattern(pattern).name.partition("/")[0])
        files = (file for file in audited.rejected if is_within(file, repository))
        if file := min((file for file in files if matches_any([name], file.rpartition("/")[2])), default=""):
            reason = f"`services` lists the job `{clip(pattern)}`, but {file} is invalid."
            hint = "Correct this file first (pipelines.honoured_keys)."
            yield _build_gap(repository, at, reason, hint, "entry.invalid-file", values=(pattern, file))
            continue
        reason = f"`services` lists the job `{clip(pattern)}`, which does not exist in {repository}."
        hint = _suggest_job(pattern, jobs, audited.get_title)
        hint += f" If {repository} has other jobs, give it its own entry." if is_glob(service.name) else ""
        hint_type = "edit" if jobs else "source"
        yield _build_gap(repository, at, reason, hint, "entry.missing-job", values=(pattern,), hint_type=hint_type)


def _suggest_job(pattern: str, jobs: list[str], get_title: Callable[[str], str]) -> str:
    """Return the next step for a job that does not exist. Neither a shared file name nor a job for another stage is
    similar, because listing an unrelated job would hide the right one."""
    ids = {local_name(remove_variants(identity)): identity for identity in sorted(jobs, reverse=True)}
    if not ids:
        return "Remove it, or add its pipeline to `sources`."
    written = split_job_pattern(pattern).name
    last = written.rpartition("/")[2].lower()
    by_last = group_by(sorted(ids), lambda name: name.rpartition("/")[2].lower())
    similar = by_last.get(last) or [name for name in ids if get_title(ids[name]).lower() == last]
    same_stage = [each for each in by_last if ends_with_other_environment(each) == ends_with_other_environment(last)]
    similar = similar or [name for close in get_close_matches(last, same_stage, cutoff=0.5) for name in by_last[close]]
    if close := get_close_matches(written, similar, n=1, cutoff=0):
        return f"Did you mean `{close[0]}`?"
    names = sorted([name for name in ids if name.partition("/")[0] in written.split("/")] or ids)
    return f"List the jobs that change production, from {shorten_list([f'`{name}`' for name in names])}."


def _verify_repositories(scope: Scope, audited: Audited, found: dict[str, DeclaredService]) -> Iterator[Gap | Assumed]:
    """Yield a gap for each entry that probably has a wrong name. A file for a whole organization can also be used with
    only some checkouts, so the other entries without a repository are an assumption."""
    used, entries = {service.name for service in found.values()}, scope.services or {}
    candidates = sorted(set(audited.repositories).difference(found))
    whole = {name.lower(): name for name in audited.with_pipelines if "/" in name}
    unused = []
    for name in entries:
        if name in used:
            continue
        if is_glob(name) and any(matches_any([name.lower()], other.lower()) for other in found):
            continue  # other entries outrank it
        if not (is_glob(name) or _is_evaluated(name, scope)):
            continue
        outer = next((whole[path] for path in prefixes(name.lower()) if path in whole), "")
        if outer and not is_glob(name):
            reason = f"`services` has an entry for `{clip(name)}`, which is a folder of a repository."
            hint = f"Write one entry for `{outer}` with everything that deploys it."
            yield _build_gap(outer, scope.places.get(f"services.{name}"), reason, hint, "entry.folder", values=(name,))
            continue
        similar = _find_repository(name, candidates, _SIMILARITY)
        if len(entries) > 1 and (is_glob(name) or not (similar or audited.is_fixed)):
            unused.append(name)
            continue
        close = similar or _find_repository(name, candidates or list(found), 0)
        reason = f"`services` has an entry for `{clip(name)}`, but no audited repository has this name."
        hint = f"Did you mean `{close}`? Otherwise, add" if close else "Add"
        hint += " the repository to `sources`, or remove the entry."
        hint += " A folder gets its full name from the Git remote `origin`." if close and "/" not in close else ""
        yield _build_gap(
            name, scope.places.get(f"services.{name}"), reason, hint, "entry.missing-repository", hint_type="source"
        )
    if unused:
        line = "to audit these repositories, add them to `sources`"
        value = shorten_list(unused)
        values = tuple(unused)
        yield Assumed(what=UNUSED_ENTRIES, value=value, line=line, code="entry.unused", values=values, line_type="edit")


def _verify_folders(scope: Scope, repository: str, root: Path) -> Iterator[Gap]:
    """Yield a gap for each `path` that is no folder of a repository."""
    for name, entry in list_named_services(scope, repository).items():
        if entry.path and not (folder := root / entry.path).is_dir():
            reason = (
                f"`services` has the path `{clip(entry.path)}` for `{name}`, but `{repository}` has no such folder."
            )
            beside = (each.relative_to(root).as_posix() for each in folder.parent.glob("*/"))
            hint = did_you_mean(entry.path, sorted(beside)) or "Write the path from the root of the repository."
            at = scope.places.get(f"services.{repository.lower()}:{name}")
            yield _build_gap(repository, at, reason, hint, MISSING_FOLDER, values=(name,))


def _verify_named_services(scope: Scope, audited: Audited) -> Iterator[Gap]:
    """Yield a gap for each single service whose repository probably has a wrong name."""
    known = {name.lower() for name in audited.repositories}
    for repository, entries in (scope.named_services or {}).items():
        if repository in known or not _is_evaluated(repository, scope):
            continue
        close = _find_repository(repository, sorted(audited.repositories), _SIMILARITY)
        if close or audited.is_fixed:
            reason = f"`services` has a service of `{clip(repository)}`, but no audited repository has this name."
            hint = f"Did you mean `{close}`?" if close else "Add the repository to `sources`, or remove the entry."
            at = scope.places.get(f"services.{repository}:{min(entries)}")
            yield _build_gap(repository, at, reason, hint, MISSING_HOME, hint_type="source")


def _find_repository(name: str, repositories: list[str], similarity: float) -> str:
    """Return the repository with the closest name, "" if there is none. All names of an organization share its owner."""
    by_name = {each.rpartition("/")[2].lower(): each for each in repositories}
    close = get_close_matches(name.rpartition("/")[2].lower(), by_name, n=1, cutoff=similarity)
    return by_name[close[0]] if close else ""


def _build_gap(path: str, at: At | None, reason: str, hint: str, code: str, **fields: Any) -> Gap:
    return gap_at(at or At(source="", line=0), "service", path, reason, code, hint=hint, **fields)
