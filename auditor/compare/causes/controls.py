"""Changes of parameters, and of the settings that select which controls and results count."""

from collections.abc import Iterator, Mapping
from typing import Any

from auditor.analysis.extents import accepted_by, exceeds, has_bounds
from auditor.analysis.parameter_direction import is_stricter
from auditor.compare.causes.context import (
    Audits,
    RuleChange,
    compare_lists,
    describe_entries,
    format_names,
    format_value,
    value_of,
)
from auditor.compare.facts import rename_id
from auditor.config import baseline
from auditor.model.cause import Cause
from auditor.model.control import SCHEDULE_CONTROL, SEVERITIES, Key
from auditor.model.ids import resource_id
from auditor.model.report import AskedControl, Report
from auditor.policy.selection import matches_any
from auditor.readers.text.durations import parse_duration
from auditor.words import plural

_EFFECTS = {
    "select": "no longer evaluated",
    "ignore": "no longer evaluated",
    "advise": "no longer enforced",
    "require": "no longer required",
    "allow_unknown": "allowed to have unknown results",
}
"""List of controls -> what happens to a control if a change of the list weakens the rules."""


def changed_parameters(old: AskedControl, new: AskedControl) -> Iterator[tuple[str, Any, Any]]:
    """Yield the name and both values of each changed parameter."""
    return ((key, value, new.values.get(key)) for key, value in old.values.items() if new.values.get(key) != value)


def parameter_changes(audits: Audits) -> Iterator[RuleChange]:
    """Yield a change for each parameter."""
    for name, new in audits.new.controls.items():
        old = audits.old.controls.get(name, new)
        for key, before, after in changed_parameters(old, new):
            if key not in new.values:
                continue  # the policy changed
            text = f"`{name.partition('.')[2]}.{key}` changed from {format_value(before)} to {format_value(after)}"
            if isinstance(before, list) and isinstance(after, list):
                text = describe_entries(f"{name.partition('.')[2]}.{key}", *compare_lists(before, after))
            is_default = all(
                key in control.parameters and control.parameters[key].default == control.values[key]
                for control in (old, new)
            )
            text += ", as its default" if is_default else ""
            weakens = not is_stricter(name, old.values, key, after)
            setting = ("controls", "parameters", name, key)
            cause = audits.setting_cause("parameter", text, setting, weakens=weakens, controls=[name])
            if is_default and not weakens and audits.policies is not None:
                continue  # the change of the policy includes it
            collects = key in {"paths", "older"} and not (is_default and audits.is_upgrade)
            yield RuleChange(cause, evaluates=[] if is_default else [name], collects=collects)


def selection_changes(audits: Audits) -> Iterator[RuleChange]:
    """Yield a change for each list of controls, for `fail_on` and for the baseline."""
    old, new = audits.old, audits.new
    names = sorted(old.controls.keys() & new.controls.keys())
    for key, effect in _EFFECTS.items():
        patterns = _patterns(audits, key)
        before, after = (
            ({name for name in names if matches_any(name, side)} for side in patterns)
            if patterns is not None
            else (_listed(report, key).intersection(names) for report in (old, new))
        )
        entries = compare_lists(*patterns) if patterns is not None else ([], [])
        if before == after and not any(entries):
            continue
        weakened = before - after if key in {"select", "require"} else after - before
        setting = (key,) if key == "allow_unknown" else ("controls", key)
        text = describe_entries(".".join(setting), *entries)
        if weakened:
            text = f"{plural(len(weakened), 'control is', 'controls are')} {effect}, because {text}"
        cause = audits.setting_cause("selection", text, setting, weakens=bool(weakened), controls=before ^ after)
        yield RuleChange(cause, selects=before ^ after if key in {"select", "ignore", "require"} else ())
    if old.only != new.only:
        text = describe_entries("--control", *compare_lists(old.only, new.only))
        cause = Cause(kind="selection", text=text, weakens=bool(new.only), setting="--control")
        yield RuleChange(cause, selects=old.controls.keys() ^ new.controls.keys())
    if old.fail_on != new.fail_on:
        text = f"`fail_on` changed from {old.fail_on} to {new.fail_on}"
        yield RuleChange(audits.setting_cause("selection", text, ["fail_on"], weakens=raises_fail_on(old, new)))
    if old.fail_for != new.fail_for:
        text = f"`fail_for` changed from {old.fail_for or 'problems'} to {new.fail_for or 'problems'}"
        yield RuleChange(audits.setting_cause("selection", text, ["fail_for"], weakens=bool(new.fail_for)))
    yield from _baseline_changes(audits)
    yield from _schedule_changes(audits)


def _schedule_changes(audits: Audits) -> Iterator[RuleChange]:
    """Yield a change of `store.every`. With a longer interval, fewer missing runs are reported."""
    before, after = (str(value_of(settings, ["store", "every"]) or "") for settings in audits.settings)
    old, new = parse_duration(before), parse_duration(after)
    if old and old != new:
        text = f"`store.every` changed from {before} to {after}" if new else "`store.every` was removed"
        weakens = not new or new > old
        cause = audits.setting_cause(
            "parameter", text, ["store", "every"], weakens=weakens, controls=[SCHEDULE_CONTROL]
        )
        yield RuleChange(cause, selects=() if new else [SCHEDULE_CONTROL])


def raises_fail_on(old: Report, new: Report) -> bool:
    """Return whether fewer severities fail the newer audit."""
    return SEVERITIES.index(new.fail_on) > SEVERITIES.index(old.fail_on)


def _patterns(audits: Audits, key: str) -> tuple[list[str], list[str]] | None:
    """Return the older and the newer entries of a list of controls. None if only the reports are available."""
    if key == "allow_unknown":
        return audits.old.allow_unknown, audits.new.allow_unknown
    if audits.changes is None:
        return None
    old, new = audits.changes.old.configuration.controls, audits.changes.new.configuration.controls
    return getattr(old, key), getattr(new, key)


def _listed(report: Report, key: str) -> set[str]:
    """Return the controls that a list contains, as far as a report shows it."""
    if key == "advise":
        return {
            name
            for name, control in report.controls.items()
            if not control.enforced and control.effective_on <= report.as_of[:10]
        }
    skipped = {name for name, control in report.controls.items() if control.excluded_by == key}
    return report.controls.keys() - skipped if key == "select" else skipped


def _known_messages(report: Report, renamed: Mapping[str, str]) -> dict[Key, set[str]]:
    """Return the messages in the baseline for each result, including those of all variants of its resource."""
    messages: dict[Key, set[str]] = {}
    for known in report.baseline_entries:
        key = (known.control, known.aspect, resource_id(rename_id(known.subject, renamed)))
        messages.setdefault(key, set()).update(known.findings)
    return messages


def _baseline_changes(audits: Audits) -> Iterator[RuleChange]:
    before = _known_messages(audits.old, audits.renamed)
    after = _known_messages(audits.new, {})
    unrenamed = _known_messages(audits.old, {})
    earlier = {
        (one.control, one.aspect, rename_id(one.subject, audits.renamed)): one for one in audits.old.baseline_entries
    }
    added = [
        known
        for known in audits.new.baseline_entries
        for key in [(known.control, known.aspect, resource_id(known.subject))]
        if (
            exceeds(accepted_by(known), accepted_by(earlier[key]))
            if key in earlier and (has_bounds(known) or has_bounds(earlier[key]))
            else not after[key] <= before.get(key, unrenamed.get(key, set()))
        )
    ]
    removed = len(before) - sum(key in before or key in unrenamed for key in after)
    if not added and removed <= 0:
        return
    controls = sorted({known.control for known in added})
    text = (
        f"{plural(len(added), 'finding')} of {format_names(controls)} {'were' if added[1:] else 'was'} added to the baseline"
        if added
        else f"{plural(removed, 'finding was', 'findings were')} removed from the baseline"
    )
    file = str(value_of(audits.settings[1], ["baseline"]) or baseline.NAME)
    commit = audits.checkouts.find(file, lambda data: data.count(b" subject:"), len(before), len(after))
    cause = Cause(kind="selection", text=text, weakens=bool(added), controls=controls)
    yield RuleChange(audits.checkouts.locate(cause, file, added[0].line if added else 0, commit))
