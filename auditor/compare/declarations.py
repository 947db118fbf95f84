"""What a change of `services` or `process` in `auditor.yaml` means for the repositories of an audit."""

from collections.abc import Iterable, Iterator, Sequence
from functools import cached_property
from typing import NamedTuple

from msgspec import UNSET
from msgspec.structs import replace

from auditor.analysis.scope.declared import is_listed
from auditor.analysis.scope.services import (
    DeclaredService,
    find_service,
    get_entry,
    get_process,
    is_non_production,
    list_invalid_entries,
)
from auditor.compare.marks import ChangedCell, find_changed_cells
from auditor.model.configuration import Scope, ServiceEntry
from auditor.model.control import Process
from auditor.model.evidence import UNLISTED_JOBS, Assumed
from auditor.model.gap import Gap
from auditor.model.record import group_by
from auditor.model.report import Report, Result
from auditor.policy.status_changes import UNDETERMINED


class ChangedEntry(NamedTuple):
    """The entries that apply to a repository before and after a change. None if there is no entry."""

    repository: str
    was: DeclaredService | None
    now: DeclaredService | None


def list_repositories(*reports: Report) -> list[str]:
    """Return the repositories of these reports."""
    return sorted({name for report in reports for name, kind in report.containers.items() if kind == "repository"})


def find_changed_entries(old: Scope, new: Scope, repositories: Iterable[str]) -> Iterator[ChangedEntry]:
    """Yield the repositories for which `services` states other jobs, images or namespaces, or another system."""
    for name in repositories if old.services != new.services else ():
        was, now = find_service(old, name), find_service(new, name)
        if (was and _normalize(was.entry)) != (now and _normalize(now.entry)):
            yield ChangedEntry(name, was, now)


def has_same_system(first: ServiceEntry, second: ServiceEntry) -> bool:
    """Return whether two entries differ only in their jobs, process, images and namespaces."""
    was, now = (_normalize(replace(entry, jobs=[], images=UNSET, namespaces=UNSET)) for entry in (first, second))
    return was == now


def find_unlinked_cells(old: Report, new: Report) -> Iterator[ChangedCell]:
    """Yield the changed cells of the services whose entry drops an image or a namespace, or newly has `images: []`.
    These keys change no result, but only which results a service needs."""
    for cell in find_changed_cells(old, new, {}) if old.scope.services != new.scope.services else ():
        was, now = get_entry(old.scope, cell.service), get_entry(new.scope, cell.service)
        pairs = ((was.images, now.images), (was.namespaces, now.namespaces))
        if any({*(before or ())} - {*(after or ())} for before, after in pairs) or now.images == [] != was.images:
            yield cell


def find_lost_migrations(old: Report, new: Report) -> Iterator[ChangedCell]:
    """Yield the cells of the services whose migrations an entry gives to another service."""
    for cell in find_changed_cells(old, new, {}) if old.scope.named_services != new.scope.named_services else ():
        if cell.prerequisite == "migrations" and cell.now.mark == "not_applicable" and cell.was.results:
            yield cell


def _normalize(entry: ServiceEntry) -> ServiceEntry:
    jobs, production = sorted(set(entry.jobs)), False if entry.production is False else UNSET
    return replace(entry, jobs=jobs, tags=sorted(entry.tag_patterns), process=UNSET, production=production)


def find_new_errors(old: Report, new: Report) -> dict[str, Gap]:
    """Return the first gap of each repository whose entry names something that does not exist, such as a job or a
    branch, unless the older report has this gap too."""
    errors = list_invalid_entries(new.gaps, new.scope)
    known = {(gap.path, gap.reason) for gap in old.gaps} if errors else set()
    return {gap.path: gap for gap in reversed(errors) if (gap.path, gap.reason) not in known}


def find_new_assumptions(old: Report, new: Report) -> list[Assumed]:
    """Return the new and changed assumptions that unlisted jobs do not change production."""
    known = {(one.code, one.subject, one.values) for one in old.assumed}
    found = (one for one in new.assumed if one.code == UNLISTED_JOBS)
    return [one for one in found if (one.code, one.subject, one.values) not in known]


def find_changed_processes(old: Scope, new: Scope, repositories: Sequence[str]) -> Iterator[tuple[str, Process]]:
    """Yield each changed process with the name of its entry, or with "" for the top level. The entries of repositories
    that the audit does not read also count."""
    before, after = old.process or "gated", new.process or "gated"
    if before != after:
        yield "", after
    if (old.services, before) == (new.services, after):
        return
    changed: dict[tuple[str, Process], None] = {}
    for name in (*(old.services or ()), *(new.services or ()), *repositories):
        was, now = get_process(old, name), get_process(new, name)
        if (
            was != now
            and (was, now) != (before, after)
            and (entry := find_service(new, name) or find_service(old, name))
        ):
            changed[entry.name, now] = None
    yield from changed


def find_new_non_production(old: Scope, new: Scope, repositories: Iterable[str]) -> list[str]:
    """Return the entries whose `production: false` newly applies to a repository or glob. The entries of repositories
    that the audit does not read also count."""
    names = (*(old.services or ()), *(new.services or ()), *repositories) if old.services != new.services else ()
    found = (find_service(new, name) for name in names if not is_non_production(old, name))
    return list(dict.fromkeys(each.name for each in found if each and each.entry.production is False))


def find_changed_services(old: Scope, new: Scope) -> Iterator[tuple[str, ServiceEntry | None, ServiceEntry | None]]:
    """Yield the key of each single service whose entry differs, with the entry before and after a change."""
    before, after = (
        {
            f"{repository}:{name}": entry
            for repository, own in (scope.named_services or {}).items()
            for name, entry in own.items()
        }
        for scope in (old, new)
    )
    for key in sorted({*before, *after}):
        if before.get(key) != after.get(key):
            yield key, before.get(key), after.get(key)


def describe_weaker_service(was: ServiceEntry | None, now: ServiceEntry | None) -> str:
    """Return why an edit of the entry of a single service relaxes the audit, "" if it does not."""
    if now is not None and now.production is False:
        return "it has `production: false`"
    if was is None or was.production is False:
        return "it has `images: []`" if now is not None and now.images == [] else ""
    if now is None:
        return "its entry is removed"
    if was.path != now.path:
        return "it has another `path`"
    drops_images = not set(was.images or ()).issubset(now.images or ())
    return "it has fewer `images`" if drops_images or (now.images == [] and was.images != []) else ""


def describe_process(name: str, process: Process, verb: str) -> str:
    """Return "`process` changed from gated to reviewed". `name`: the entry, or "" for the top level."""
    former = "gated" if process == "reviewed" else "reviewed"
    return f"`process`{f' of `{name}`' * bool(name)} {verb} from `{former}` to `{process}`"


class HiddenResults:
    """Finds the findings and open questions of an older report that a newer one no longer has."""

    def __init__(self, old: Report, new: Report) -> None:
        self._old, self._new = old, new

    def is_hidden(self, was: Result, now: Result | None) -> bool:
        """Return whether a finding or an open question of a result no longer exists. A question about a job that the
        new entry lists is answered and not hidden, because the job is now evaluated as production."""
        if was.status in {"fail", "waived"}:
            return now is None or now.status not in {"fail", "waived"} or len(now.findings) < len(was.findings)
        if was.status not in UNDETERMINED or (now is not None and now.status == "fail"):
            return False
        gaps = [self._old.gaps[reason.gap] for reason in was.reasons if reason.gap is not None]
        questions = [gap for gap in gaps if not self._is_answered(gap)]
        if now is None or now.status not in UNDETERMINED:
            return bool(questions) or not gaps
        return any(not gap.unconfigured and (gap.kind, gap.path) not in self._remaining for gap in questions)

    def _is_answered(self, gap: Gap) -> bool:
        """Return whether a gap belongs to a job that an entry lists, or repeats such a gap for the service."""
        patterns = get_entry(self._new.scope, gap.path).jobs
        same = self._by_line[gap.source, gap.line] if patterns and gap.line else [gap]
        return any(is_listed(patterns, other.path) for other in same if "#" in other.path)

    @cached_property
    def _by_line(self) -> dict[tuple[str, int], list[Gap]]:
        return group_by(self._old.gaps, lambda gap: (gap.source, gap.line))

    @cached_property
    def _remaining(self) -> set[tuple[str, str]]:
        return {(gap.kind, gap.path) for gap in self._new.gaps}
