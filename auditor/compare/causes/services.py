"""Changes of `services` and `process`."""

from collections.abc import Iterator
from functools import partial
from typing import Any

from msgspec.structs import replace

from auditor.analysis.scope.declared import is_listed
from auditor.analysis.scope.services import find_service, get_process
from auditor.compare import declarations
from auditor.compare.causes.context import Audits, RuleChange, compare_lists, describe_entries, format_value
from auditor.compare.declarations import ChangedEntry
from auditor.compare.facts import rename_id
from auditor.model.configuration import Scope, ServiceEntry
from auditor.model.control import APPROVAL_CONTROL
from auditor.model.facts.readiness import KIND
from auditor.model.record import group_by
from auditor.model.renames import find_new_name


def service_changes(audits: Audits) -> Iterator[RuleChange]:
    """Yield a change for each process and for each entry."""
    if audits.has_same_settings:
        return  # in `auditor check`, each side has only the listed jobs that exist there
    old, new = _with_current_names(audits), audits.new.scope
    repositories = declarations.list_repositories(audits.old, audits.new)
    yield from _process_changes(audits, old, repositories)
    yield from _single_service_changes(audits, old, repositories)
    changed = declarations.find_changed_entries(old, new, repositories)
    unlinked = {cell.service for cell in declarations.find_unlinked_cells(audits.old, audits.new)}
    by_name = group_by(changed, partial(_find_edited_name, old, new))
    exempt = declarations.find_new_non_production(old, new, repositories)
    unread = (name for name in exempt if (old.services or {}).get(name) != (new.services or {}).get(name))
    for name, entries in ({name: list[ChangedEntry]() for name in unread} | by_name).items():
        affected = [entry for entry in entries if _may_change_results(audits, entry)]
        narrowed = {entry.repository for entry in affected if not _only_adds_jobs(audits, entry)}
        cause = audits.setting_cause(
            "scope",
            _describe_entry(name, *((scope.services or {}).get(name) for scope in (old, new))),
            ["services", name],
            weakens=any(_hides_question(audits, repository) for repository in narrowed)
            or any(entry.repository in unlinked or _ends_production(entry) for entry in entries)
            or name in exempt,
            line=_find_line(new, f"services.{name}"),
        )
        yield RuleChange(
            replace(cause, declaration=f"services.{name}"),
            collects=True,
            finds_files=True,
            repositories={entry.repository for entry in affected},
            may_hide=bool(narrowed),
        )


def _single_service_changes(audits: Audits, old: Scope, repositories: list[str]) -> Iterator[RuleChange]:
    new = audits.new.scope
    for key, was, now in declarations.find_changed_services(old, new):
        cause = audits.setting_cause(
            "scope",
            _describe_entry(key, was, now),
            ["services"],  # the file can spell the key in another case
            weakens=bool(declarations.describe_weaker_service(was, now)),
            line=_find_line(new, f"services.{key}"),
        )
        affected = {name for name in repositories if name.lower() == key.partition(":")[0]}
        cause = replace(cause, setting=f"services.{key}", declaration=f"services.{key}")
        yield RuleChange(cause, collects=True, repositories=affected, evaluates=_list_table_controls(audits))


def _list_table_controls(audits: Audits) -> set[str]:
    return {result.control for result in (*audits.old.results, *audits.new.results) if f"#{KIND}/" in result.subject}


def _ends_production(changed: ChangedEntry) -> bool:
    """Return whether `production: false` newly applies, also if a removed entry uncovers a glob."""
    was, now = (service is not None and service.entry.production is False for service in (changed.was, changed.now))
    return now and not was


def _with_current_names(audits: Audits) -> Scope:
    """Return the older scope with the new name of each renamed repository."""
    scope = audits.old.scope
    named = {
        find_new_name(name, audits.renamed).lower() or name: own for name, own in (scope.named_services or {}).items()
    }
    scope = replace(scope, named_services=named)
    return replace(scope, services={rename_id(name, audits.renamed): e for name, e in (scope.services or {}).items()})


def _process_changes(audits: Audits, old: Scope, repositories: list[str]) -> Iterator[RuleChange]:
    new = audits.new.scope
    changed = {
        name: _list_entry_names(name, old, new)
        for name in repositories
        if get_process(old, name) != get_process(new, name)
    }
    controls = {name for name, control in audits.new.controls.items() if control.processes or name == APPROVAL_CONTROL}
    for name, process in declarations.find_changed_processes(old, new, repositories):
        cause = audits.setting_cause(
            "scope",
            declarations.describe_process(name, process, "changed"),
            ["services", name] if name else ["process"],
            weakens=process == "reviewed",
            line=_find_line(new, f"services.{name}" if name else "process"),
            select=_select_process,
        )
        affected = {one for one, names in changed.items() if not name or name in names}
        declaration = f"services.{name}.process" if name else "process"
        yield RuleChange(replace(cause, declaration=declaration), evaluates=controls, repositories=affected)


def _find_line(scope: Scope, setting: str) -> int:
    return scope.places[setting].line if setting in scope.places else 0


def _select_process(value: Any) -> object:
    return [value.get("process")] if isinstance(value, dict) else value


def _list_entry_names(repository: str, *scopes: Scope) -> list[str]:
    return [service.name for scope in scopes if (service := find_service(scope, repository))]


def _find_edited_name(old: Scope, new: Scope, changed: ChangedEntry) -> str:
    """Return the entry whose edit affects a repository. A removed entry can uncover a glob that did not change."""
    names = [service.name for service in (changed.now, changed.was) if service is not None]
    return next(name for name in names if (old.services or {}).get(name) != (new.services or {}).get(name))


def _describe_entry(name: str, was: ServiceEntry | None, now: ServiceEntry | None) -> str:
    if now is not None and now.production is False:
        return f"`services.{name}.production` was set to `false`"
    if was is None or now is None:
        return describe_entries("services", [name] * (was is None), [name] * (now is None))
    added, removed = compare_lists(was.jobs, now.jobs)
    texts = [describe_entries(f"services.{name}.jobs", added, removed)] if added or removed else []
    texts += [f"`services.{name}.production` was removed"] if was.production is False else []
    for key in ("path", "deployed_by", "branch", "tags", "environment", "images", "namespaces"):
        before, after = (
            f"`{format_value(value)}`" if value or (key, value) == ("images", []) else ""
            for value in (getattr(was, key), getattr(now, key))
        )
        if before != after:
            change = f"changed from {before} to {after}" if before and after else f"was set to {after}"
            texts.append(f"`services.{name}.{key}` {change if after else 'was removed'}")
    return ", and ".join(texts)


def _compare_listed_jobs(audits: Audits, changed: ChangedEntry) -> set[tuple[bool, bool]] | None:
    """Return whether the older and the newer entry list a job, for all jobs that both audits have. None if the jobs are
    not available, or if more than `jobs` changed."""
    repository, was, now = changed
    if audits.changes is None or was is None or now is None or not declarations.has_same_system(was.entry, now.entry):
        return None
    pairs = audits.shared_jobs.get(repository, ())
    return {(is_listed(was.entry.jobs, before), is_listed(now.entry.jobs, after)) for before, after in pairs}


def _may_change_results(audits: Audits, changed: ChangedEntry) -> bool:
    """Return False if the entry only follows jobs that were added, renamed or deleted."""
    listed = _compare_listed_jobs(audits, changed)
    return listed is None or any(before != after for before, after in listed)


def _only_adds_jobs(audits: Audits, changed: ChangedEntry) -> bool:
    if (listed := _compare_listed_jobs(audits, changed)) is not None:
        return (True, False) not in listed
    _, was, now = changed
    if was is None or now is None:
        return False
    return declarations.has_same_system(was.entry, now.entry) and set(was.entry.jobs) <= set(now.entry.jobs)


def _hides_question(audits: Audits, repository: str) -> bool:
    """Return whether the number of people is still unknown, but has fewer open questions. This is no difference."""
    was, now = (side.get(repository) for side in audits.numbers)
    if was is None or now is None or not was.status == now.status == "unknown":
        return False
    return audits.hidden.is_hidden(was, now)
