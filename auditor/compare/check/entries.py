"""Count the jobs that `services` lists on either side of a change.

The entries of the target branch apply. A job that the change adds to an entry is production on both sides, so its
existing findings are no regressions. A job that the change removes from an entry is still production, also under a new
name. Each side gets only the jobs that exist there, unless its own entry lists one that does not. An unlisted
deployment that the change adds to `excluded_jobs` is excluded at once, which is a weakened rule.
"""

from collections.abc import Iterable, Mapping, Sequence
from typing import NamedTuple

from msgspec import UNSET
from msgspec.structs import replace

from auditor.analysis.scope.declared import is_excluded, is_listed, lists_job, remove_variants
from auditor.analysis.scope.entry_lines import escape_name
from auditor.analysis.scope.services import (
    MISSING_FOLDER,
    DeclaredService,
    find_service,
    is_glob,
    list_invalid_entries,
    list_named_services,
)
from auditor.compare.declarations import ChangedEntry, find_changed_entries, has_same_system
from auditor.compare.facts import Changes
from auditor.config import Configuration
from auditor.evidence.compressed import with_entries
from auditor.model.configuration import Scope, ServiceEntry
from auditor.model.evidence import Evidence
from auditor.model.facts.actions import SAME_COMMAND, UNLISTED_JOB
from auditor.model.facts.pipelines import Job
from auditor.model.ids import id_prefix, join_id, split_id
from auditor.model.place import At, Source


class Entries(NamedTuple):
    """The entries that replace those of one side."""

    services: Mapping[str, ServiceEntry] = {}
    places: Mapping[str, At] = {}
    source: tuple[str, Source] | None = None
    """The newer `auditor.yaml`, for a side that has none."""
    excluded: Sequence[str] = ()
    """The IDs of further jobs for `excluded_jobs`."""
    named_services: dict[str, dict[str, ServiceEntry]] | None = None
    """All entries of single services. None if they stay."""

    def apply(self, configuration: Configuration) -> Configuration:
        """Return the configuration with these entries."""
        if self.excluded:
            configuration = replace(configuration, scope=_exclude(configuration.scope, self.excluded))
        if self.named_services is not None:
            configuration = replace(
                configuration, scope=replace(configuration.scope, named_services=self.named_services)
            )
        if not self.services:
            return configuration
        scope, replaced = configuration.scope, {name.lower() for name in self.services}
        kept = {name: entry for name, entry in (scope.services or {}).items() if name.lower() not in replaced}
        scope = replace(scope, services={**kept, **self.services}, places={**scope.places, **self.places})
        return replace(configuration, scope=scope, source=configuration.source or self.source)


def _exclude(scope: Scope, jobs: Iterable[str]) -> Scope:
    job_parts = [split_id(job) for job in jobs]
    patterns = [join_id(escape_name(repository), escape_name(name)) for repository, name in job_parts]
    excluded = [*(scope.production.excluded_jobs or ()), *patterns]
    return replace(scope, production=replace(scope.production, excluded_jobs=excluded))


Variant = tuple[Entries, Entries]
"""The entries for the older and for the newer side."""
UNCHANGED: Variant = (Entries(), Entries())


def list_variants(changes: Changes, own: Scope, source: tuple[str, Source] | None) -> tuple[Variant | None, ...]:
    """Return two variants. The first has the previous entries with the jobs of both sides, and is None if these are the
    previous entries. The second also has the entries and systems that the change declares, and is None without them.

    A first entry ends the guessing, so it cannot replace the first variant. `changes`: both sides with the previous
    entries. `own` and `source`: the scope and the file after the change.
    """
    scope = changes.old.scope
    repositories = [name for name, kind in changes.new.containers.items() if kind == "repository"]
    changed = {entry.repository: entry for entry in find_changed_entries(scope, own, repositories)}
    for gap in list_invalid_entries(changes.new.gaps, scope):
        if gap.path in repositories and gap.code != MISSING_FOLDER:
            changed.setdefault(gap.path, ChangedEntry(gap.path, *(find_service(s, gap.path) for s in (scope, own))))
    jobs = {name: _merge_jobs(entry, changes) for name, entry in changed.items()}
    excluded, moved = _list_excluded(changes.new, own), _follow_folders(changes.new, own)

    def create(bases: Mapping[str, DeclaredService]) -> Variant:
        older, newer = (
            Entries(
                {
                    name: replace(base.entry, jobs=jobs[name][side], process=was.entry.process if was else UNSET)
                    for name, base in bases.items()
                    for was in [changed[name].was]
                },
                {key: at for name in bases for key, at in _locate(changed[name], scope, own, is_newer=bool(side))},
                source,
                excluded,
                moved if side else None,
            )
            for side in (0, 1)
        )
        return older, newer

    previous = {name: was for name, (_, was, _) in changed.items() if was}
    declared = {
        name: now
        for name, (_, was, now) in changed.items()
        if now and not (was and has_same_system(was.entry, now.entry))
    }
    has_other_jobs = any({*side} != {*was.entry.jobs} for name, was in previous.items() for side in jobs[name])
    is_different = has_other_jobs or excluded or moved is not None
    return create(previous) if is_different else None, create(previous | declared) if declared else None


def _follow_folders(after: Evidence, own: Scope) -> dict[str, dict[str, ServiceEntry]] | None:
    """Return the previous entries of single services. One whose folder the change removes is replaced by the change's
    own entry. None if all folders exist."""
    missing = [(gap.path.lower(), gap.values[0]) for gap in after.gaps if gap.code == MISSING_FOLDER]
    entries = {repository: dict(named) for repository, named in (after.scope.named_services or {}).items()}
    for repository, name in missing:
        del entries[repository][name]
        if entry := list_named_services(own, repository).get(name):
            entries[repository][name] = entry
    return entries if missing else None


def describe_exclusions(after: Evidence, own: Scope) -> list[str]:
    """Return how the new entries of `excluded_jobs` relax the audit."""
    jobs = _list_excluded(after, own)
    return [f"the evaluation of {job} as a production job, because `excluded_jobs` now lists it" for job in jobs]


def _list_excluded(after: Evidence, own: Scope) -> list[str]:
    """Return the unlisted jobs that may deploy, and that the change adds to `excluded_jobs`."""
    is_possible = own.production.excluded_jobs and after.scope.services
    jobs = with_entries(after.job, "touches", single="unlisted") if is_possible else ()
    names = dict.fromkeys(remove_variants(identity) for identity, job in jobs if _may_deploy(job))
    return [name for name in names if is_excluded(name, own) and not is_excluded(name, after.scope)]


def _may_deploy(job: Job) -> bool:
    """Return whether an unlisted job may deploy, and `excluded_jobs` can state that its target is not production."""
    if job.unlisted:
        return not job.basis and bool(job.unlisted.may_deploy or job.unlisted.rule != UNLISTED_JOB)
    return any(each.production_reason and each.production_reason.rule == SAME_COMMAND for each in job.touches or ())


def _merge_jobs(changed: ChangedEntry, changes: Changes) -> tuple[list[str], list[str]]:
    """Return the jobs to list on the older and on the newer side. A glob can include a repository without jobs."""
    was, now = (service.entry.jobs if service else [] for service in (changed.was, changed.now))
    prefix = id_prefix(changed.repository)
    old, new = ([job for job in side.job if job.startswith(prefix)] for side in (changes.old, changes.new))
    patterns = list(dict.fromkeys([*was, *now]))
    before = [one for one in patterns if (one in was and one in now) or any(lists_job(one, job) for job in old)]
    after = [one for one in patterns if one in now or any(lists_job(one, job) for job in new)]
    for former in old:
        current = changes.successor_id(former)
        if current in new and is_listed(before, former) != is_listed(after, current):
            side, job = (after, current) if is_listed(before, former) else (before, former)
            side.append(escape_name(job.removeprefix(prefix)))
    sides = ((before, old, changed.was), (after, new, changed.now))
    before, after = (listed if jobs or not (own and is_glob(own.name)) else [] for listed, jobs, own in sides)
    return before, after


def _locate(changed: ChangedEntry, old: Scope, new: Scope, *, is_newer: bool) -> Iterable[tuple[str, At]]:
    """Yield the locations of an entry and its jobs, under the name of the repository."""
    sides = [(service, scope) for service, scope in ((changed.was, old), (changed.now, new)) if service]
    for service, scope in sides if is_newer else reversed(sides):
        start = f"services.{service.name}"
        for suffix in ("", *(f"#{job}" for job in service.entry.jobs)):
            if at := scope.places.get(start + suffix):
                yield f"services.{changed.repository}{suffix}", at
