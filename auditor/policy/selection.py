"""Determine which controls and aspects are evaluated, and which of them affect the exit code."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Mapping
from fnmatch import fnmatchcase

from auditor import collectors
from auditor.errors import ConfigurationError
from auditor.model.configuration import Selection
from auditor.model.control import Aspect, Control
from auditor.readers.text.decode import did_you_mean


def matches_any(identity: str, patterns: Iterable[str]) -> bool:
    """Return whether a control ID matches one of the patterns."""
    return any(fnmatchcase(identity, pattern) for pattern in patterns)


def check(selection: Selection, controls: Mapping[str, Control]) -> None:
    """Raise ConfigurationError for a glob that matches no control."""
    for key in ("select", "ignore", "advise", "require"):
        for pattern in getattr(selection, key):
            check_pattern(pattern, controls, f"controls.{key}")


def check_pattern(pattern: str, controls: Mapping[str, Control], where: str) -> None:
    """Raise ConfigurationError if a glob matches no control."""
    if pattern != "*" and not any(fnmatchcase(identity, pattern) for identity in controls):
        raise ConfigurationError(
            f"{where}: there is no control `{pattern}`",
            did_you_mean(pattern, controls) or "To list the controls, run `auditor controls`.",
        )


def skip_reason(
    control: Control,
    aspect: Aspect,
    selection: Selection,
    assessable: Mapping[str, list[str]],
    readable: Collection[str] | None = None,
) -> str:
    """Return why an aspect is not evaluated, or "" if it is. `readable`: the fact types that the sources read, None for
    all that they support."""
    if not matches_any(control.id, selection.select):
        return "not selected (controls.select)"
    if matches_any(control.id, selection.ignore):
        return "ignored (controls.ignore)"
    if not control.sources:
        return ""
    aspects = list(assessable) if control.sees_all() and aspect != "implementation" else [aspect]
    collector_names = collectors.names()
    configured = [source for source in control.sources if any(source in assessable.get(name, []) for name in aspects)]
    if configured:
        unread = _missing_option(control, [source for source in configured if source in collector_names], readable)
        return f"requires {unread}" if unread else ""
    missing = [
        collectors.load_once(source).ELSEWHERE.get(aspect, f"sources.{source}")
        if source in collector_names
        else f"sources.{source}"
        for source in _without_other_pipelines(control.sources, assessable)
    ]
    alternatives = sorted(dict.fromkeys(filter(None, missing)), key=lambda name: name.endswith("not supported"))
    return f"requires {' or '.join(alternatives) or 'an unsupported source'}"


def unread_ci_reason(control: Control, aspect: Aspect, assessable: Mapping[str, list[str]]) -> str:
    """Return why the activity of a configured CI system is not evaluated, or "". A control without resources is then not
    evaluated: "not applicable" would claim that nothing happened."""
    if aspect != "operation":
        return ""
    for source in control.sources:
        if source in assessable["design"] and source not in assessable[aspect]:
            collector = collectors.load_once(source)
            if collector.PIPELINES:
                return f"requires {collector.ELSEWHERE.get(aspect, f'sources.{source}')}"
    return ""


def _without_other_pipelines(sources: list[str], assessable: Mapping[str, list[str]]) -> list[str]:
    """Return the sources without the CI systems that are not configured, if one of them is."""
    known = collectors.names()
    systems = {source for source in sources if source in known and collectors.load_once(source).PIPELINES}
    configured = {name for names in assessable.values() for name in names} & systems
    return [source for source in sources if source not in systems - configured] if configured else sources


def _missing_option(control: Control, sources: list[str], readable: Collection[str] | None) -> str:
    """Return the option that makes a configured source read the population of the control, or ""."""
    kinds = {kind.partition(".")[0] for kind in control.subjects}
    if readable is None or not kinds.isdisjoint(readable):
        return ""
    for source in map(collectors.load_once, sources):
        for kind in sorted(kinds.intersection(source.KINDS)):
            return source.ELSEWHERE.get(kind, f"sources.{source.name}")
    return "evidence from a newer version: run `auditor collect` again" if kinds == {"service"} and sources else ""


def is_required(identity: str, reasons: Iterable[str], selection: Selection) -> bool:
    """Return whether `controls.require` requires a control that was not evaluated for these reasons. Only its ID, and no
    glob, requires a control that only lacks the gocdnext server, because most users of such a glob have none."""
    lacks_server = all(reason == "requires sources.gocdnext.url" for reason in reasons)
    return identity in selection.require if lacks_server else matches_any(identity, selection.require)


def is_enforced(control: Control, selection: Selection, as_of: str) -> bool:
    """Return whether a finding affects the exit code."""
    return not matches_any(control.id, selection.advise) and not (
        control.effective_on and as_of[:10] < control.effective_on
    )
