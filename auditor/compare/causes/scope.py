"""Changes of what is audited and trusted: `scope` and `sources`."""

import posixpath
from collections import Counter
from collections.abc import Iterator
from typing import Any

import msgspec

from auditor.compare.causes.context import Audits, RuleChange, compare_lists, describe_entries, value_of
from auditor.compare.facts import rename_id
from auditor.config.paths import PATH_KEYS
from auditor.model.cause import Cause
from auditor.model.configuration import Scope
from auditor.model.evidence import list_assumed_keys
from auditor.model.gap import contains_kind
from auditor.model.report import Report
from auditor.policy.selection import matches_any

_TRUSTED = frozenset(
    {
        "signers",
        "releasers",
        "bypass_actors",
        "builders",
        "hotfix_labels",
        "deployers",
        "standard_authors",
        "trusted_owners",
    }
)
"""Lists in which an additional entry weakens the rules."""
_CHECKED = frozenset(
    {
        "machine_accounts",
        "people",
        "builder_rules",
        *(
            f"production.{key}"
            for key in ("namespaces", "environments", "clusters", "repositories", "branches", "secrets")
        ),
    }
)
"""Lists in which a removed entry weakens the rules. For lists in neither set, any change may do so."""
_FINDS_FILES = frozenset({"organization", "production.repositories", "production.branches", "production.images"})
"""Settings that determine which files, branches and images are read."""
_DETECTED_IF_EMPTY = frozenset({"deployers", "production.repositories"})
_LISTS = frozenset({"charts", "images", "repositories", *PATH_KEYS}) - {"values", "rendered"}
"""Options of sources in which an additional entry only adds something to read."""


def scope_settings(scope: dict[str, Any], path: str = "") -> Iterator[tuple[str, Any]]:
    """Yield the dotted name and value of each setting in the plain data of a scope, without locations."""
    for key, value in scope.items():
        if key in {"services", "process"}:  # see `service_changes`
            continue
        if key == "running":  # what the clusters show is evidence
            continue
        if key == "people":
            yield key, [f"{name}: {account}" for name, accounts in value.items() for account in accounts]
        elif key == "credentials":  # each change can weaken the rules: a wrong account replaces an unknown result
            yield key, [f"{secret}: {account}" for secret, account in value.items()]
        elif key == "organization":
            yield key, value.lower()
        elif key == "tools":
            yield key, [f"{file} ({digest[:12]})" for file, digest in value.items()]
        elif not isinstance(value, dict):
            yield path + key, value
        elif key != "places":
            yield from scope_settings(value, f"{path}{key}.")


def scope_changes(audits: Audits) -> Iterator[RuleChange]:
    """Yield a change for each setting of `scope`, for each replaced key of a signer, and for each source."""
    before, after = _lists(audits.old.scope), _lists(audits.new.scope)
    defaults = _lists(Scope(organization=""))
    before = {name: [] for name in after} | before  # optional settings are missing if they are not set
    if after["production.images"] and not before["production.images"]:  # `auditor init` writes what the cluster showed
        before["production.images"] = audits.old.scope.running_images
    for name in after | before:
        new = after.get(name, [])
        added, removed = compare_lists(before[name], new)
        if (not added and not removed) or name == "has_leavers":  # see `leaver_changes`
            continue
        if name == "builder_rules" and before["builders"] != after["builders"] and not removed:
            continue
        if name == "production.namespaces" and _follows_clusters(audits.old.scope, audits.new.scope):
            continue
        setting = ["scope", *("builders" if name == "builder_rules" else name).split(".")]
        if before[name] == defaults.get(name) and all(_is_assumed(side, setting) for side in (audits.old, audits.new)):
            continue  # the files now show the names, and no rule changed
        setting = {"standard_authors": ["changes", "standard"], "tools": ["tools"]}.get(name, setting)
        names = ([_entry_name(entry) for entry in entries] for entries in (added, removed))
        text = describe_entries(".".join(setting), *names)
        renamed = [rename_id(entry, audits.renamed) if isinstance(entry, str) else entry for entry in before[name]]
        weakens = _weakens(name, before[name], new) and _weakens(name, renamed, new)
        cause = audits.setting_cause("scope", text, setting, weakens=weakens)
        if not removed:
            cause = msgspec.structs.replace(cause, edit="addition")
        if name == "tools":
            cause = msgspec.structs.replace(cause, weakens=_loses_results(audits), declaration=name)
        readers = _readers(audits.new, ".".join(setting))
        is_detected = audits.is_unchanged(setting) and not {"signers", "tools"} & {name}  # these refer to files
        detected = frozenset(_entry_name(entry).lower() for entry in (*added, *removed)) if is_detected else None
        yield RuleChange(cause, evaluates=readers, collects=True, finds_files=name in _FINDS_FILES, detected=detected)
    yield from _removed_contexts(audits)
    yield from _replaced_keys(audits)
    yield from _source_changes(audits)


def _loses_results(audits: Audits) -> bool:
    """Return whether a resource is no longer evaluated, or a finding or an open question no longer exists."""
    current = {result.key: result for result in audits.new.results}
    return any(
        (now := current.get((was.control, was.aspect, rename_id(was.subject, audits.renamed)))) is None
        or audits.hidden.is_hidden(was, now)
        for was in audits.old.results
        if was.status != "not_applicable" and was.aspect != "operation"
    )


def _follows_clusters(*scopes: Scope) -> bool:
    """Return whether running clusters determine the production namespaces. During an outage, the usual names apply."""
    return any(each.running for each in scopes) and not any("production.namespaces" in each.places for each in scopes)


def _is_assumed(report: Report, setting: list[str]) -> bool:
    return ".".join(setting) in list_assumed_keys(report.assumed)


def _lists(scope: Scope) -> dict[str, list[Any]]:
    settings = scope_settings(msgspec.to_builtins(scope))
    return {name: value if isinstance(value, list) else [value] for name, value in settings}


def _entry_name(entry: Any) -> str:
    """Return a name or glob, or the values of a signer or builder."""
    if not isinstance(entry, dict):
        return str(entry)
    return " ".join(" ".join(value) if isinstance(value, list) else value for value in entry.values() if value)


def _readers(report: Report, setting: str) -> set[str]:
    """Return the controls whose METADATA names a setting."""
    return {
        name
        for name, control in report.controls.items()
        if any(contains_kind([kind for kind in kinds if kind != "scope"], setting) for kinds in control.reads.values())
    }


def _weakens(name: str, old: list[Any], new: list[Any]) -> bool:
    if name == "signers":  # `_replaced_keys` compares the keys
        old, new = ([{**signer, "public_key": bool(signer["public_key"])} for signer in side] for side in (old, new))
    added, removed = compare_lists(old, new)
    if name == "production.clusters" and not (old and new):  # an empty list stands for all
        return bool(new)
    if name in _DETECTED_IF_EMPTY and not (old and new):
        return True
    if name == "trusted_owners" and not new:  # the default applies
        return True
    if name in _TRUSTED:
        return bool(added)
    if name in _CHECKED:
        globs = [glob for glob in new if name.startswith("production.") and not set(glob) & {"?", "["}]
        return any(not globs or not matches_any(entry, globs) for entry in removed)
    return bool(added or removed) and name != "organization"


def _removed_contexts(audits: Audits) -> Iterator[RuleChange]:
    """Yield a change if a `--context` was left out. Its cluster remains after an outage, or if auditor.yaml names it."""
    before, after = (each.scope.running.contexts if each.scope.running else [] for each in (audits.old, audits.new))
    clusters = {name for name, kind in audits.old.containers.items() if kind == "cluster"}
    if (removed := compare_lists(before, after)[1]) and clusters.difference(audits.new.containers):
        cause = Cause(kind="scope", text=describe_entries("--context", [], removed), weakens=True)
        yield RuleChange(cause, collects=True)


def _replaced_keys(audits: Audits) -> Iterator[RuleChange]:
    """Compare the fingerprints of keys. If no source determines them, compare the files."""
    documents = (audits.changes.old, audits.changes.new) if audits.changes is not None else ()
    fingerprints = [{fact.name: fact.fingerprint for fact in document.signer.values()} for document in documents]
    for signer in audits.new.scope.signers:
        file = posixpath.normpath(signer.public_key)
        before, after = (hashes.get(file, "") for hashes in audits.file_hashes)
        known = [fingerprint for side in fingerprints if (fingerprint := side.get(signer.name))]
        old, new = known if known[1:] else (before, after)
        if old and new and old != new:
            _, commit = audits.checkouts.find_edit(file, before, after)
            cause = Cause(kind="scope", text=f"The trusted signer `{signer.name}` has another key", weakens=True)
            yield RuleChange(audits.checkouts.locate(cause, file, 0, commit), collects=True)


def _source_changes(audits: Audits) -> Iterator[RuleChange]:
    if not any(audits.settings):
        return
    before, after = (value_of(node, ["sources"]) or {} for node in audits.settings)
    read = [
        Counter(source.collector for source in report.sources.values() if source.sha256)
        for report in (audits.old, audits.new)
    ]
    for name in sorted({*before, *after}):
        setting = f"sources.{name}"
        old, new = ([*_options(side[name])] if name in side else [] for side in (before, after))
        added, removed = compare_lists(old, new)
        reads_less = read[1][name] < read[0][name]
        if name not in before or name not in after:
            text, weakens = f"`{setting}` was {'added' if name in after else 'removed'}", reads_less
        elif added or removed:
            text = describe_entries(setting, *([": ".join(pair) for pair in pairs] for pairs in (added, removed)))
            renamed = {(key, rename_id(value, audits.renamed)) for key, value in removed}
            only_paths = all(key.rpartition(".")[2] in PATH_KEYS for key, _ in [*added, *removed])
            is_moved = (only_paths and len(added) >= len(removed) > 0 and not reads_less) or renamed == set(added)
            weakens = not is_moved and not _only_adds(before[name], after[name])
        else:
            continue
        cause = audits.setting_cause("scope", text, ["sources", name], weakens=weakens)
        yield RuleChange(cause, collects=True, finds_files=True, source=name)


def _options(value: Any, path: str = "") -> Iterator[tuple[str, str]]:
    """Yield the dotted name and the value of each option."""
    if isinstance(value, dict):
        for key, item in value.items():
            yield from _options(item, f"{path}.{key}" if path else str(key))
    elif isinstance(value, list):
        for item in value:
            yield from _options(item, path)
    elif value is not None:
        yield path, str(value)


def _only_adds(old: Any, new: Any, key: str = "path") -> bool:
    """Return whether the options of a source differ only in additional things to read."""
    if isinstance(old, dict) and isinstance(new, dict):
        return old.keys() == new.keys() and all(_only_adds(old[name], new[name], name) for name in old)
    if key in _LISTS and isinstance(new, list):
        return not compare_lists(old if isinstance(old, list) else [old], new)[1]
    return bool(old == new)
