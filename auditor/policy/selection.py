"""Determine which controls and aspects are evaluated, and which of them affect the exit code."""

from collections.abc import Collection, Iterable, Mapping
from fnmatch import fnmatchcase
from typing import Any, Literal

from msgspec import Struct

from auditor import sources
from auditor.errors import SettingError
from auditor.model.configuration import Selection
from auditor.model.control import READINESS_CONTROL, Aspect, Control
from auditor.model.facts.services import DERIVED_KINDS
from auditor.readers.text.decode import did_you_mean


class Skip(Struct, frozen=True):
    """Why an aspect of a control is not evaluated."""

    reason: str
    missing: tuple[str, ...] = ()
    """The sources or options of which one is required, such as `sources.kubernetes`."""
    excluded_by: Literal["select", "ignore", "replaces"] | None = None
    """The key that excludes the control: one under `controls`, or `replaces` in the METADATA of another control."""

    def without(self, names: Collection[str]) -> Skip | None:
        """Return it without the alternatives that are one of these sources or its `url`; None if no other remains. An
        unsupported alternative remains only if it is the last one."""
        if not self.missing:
            return self
        remaining = [name for name in self.missing if name.removesuffix(".url") not in names]
        remaining = [name for name in remaining if not isinstance(name, sources.Unsupported)] or remaining
        return _requires(*remaining) if remaining else None


def _requires(*missing: str) -> Skip:
    missing = missing or (sources.Unsupported("an unsupported source"),)
    return Skip(f"requires {' or '.join(missing)}", missing)


def matches_any(identity: str, patterns: Iterable[str]) -> bool:
    """Return whether a control ID matches one of the patterns."""
    return any(fnmatchcase(identity, pattern) for pattern in patterns)


def needs_table(control: Control, parameters: Mapping[str, Mapping[str, Any]]) -> bool:
    """Return whether a control can have results for the table of services. The built-in one has none without `services`."""
    return (
        bool(parameters.get(control.id, {}).get("services")) if control.id == READINESS_CONTROL else control.reads_table
    )


def _is_selected(control: Control, patterns: Collection[str]) -> bool:
    return any(matches_any(name, patterns) for name in (control.id, *(control.replaces or ())))


def add_needed(
    patterns: list[str], controls: Mapping[str, Control], parameters: Mapping[str, Mapping[str, Any]]
) -> list[str]:
    """Return the globs of `--control`, and the controls of the prerequisites if a selected control reads their marks."""
    if not any(needs_table(each, parameters) and _is_selected(each, patterns) for each in controls.values()):
        return patterns
    return [*patterns, *(each.id for each in controls.values() if each.prerequisite)]


def check(selection: Selection, controls: Mapping[str, Control]) -> None:
    """Raise SettingError for a glob that matches no control."""
    for key in ("select", "ignore", "advise", "require"):
        for number, pattern in enumerate(getattr(selection, key)):
            check_pattern(pattern, controls, f"controls.{key}", number)


def check_pattern(pattern: str, controls: Mapping[str, Control], where: str, number: int = 0) -> None:
    """Raise SettingError if a glob matches no control. It is the entry `number` of the list `where`."""
    if pattern != "*" and not any(fnmatchcase(identity, pattern) for identity in controls):
        is_family = any(identity.startswith(f"{pattern}.") for identity in controls)
        raise SettingError(
            f"{where}: there is no control `{pattern}`",
            did_you_mean(pattern, [f"{pattern}.*"] if is_family else controls)
            or "To list the controls, run `auditor controls`.",
            (*where.split("."), number),
        )


def find_skip(
    control: Control,
    aspect: Aspect,
    selection: Selection,
    assessable: Mapping[str, list[str]],
    readable: Collection[str] | None = None,
) -> Skip | None:
    """Return why an aspect is not evaluated, or None if it is. `readable`: the fact types that the sources read, None
    for all that they support."""
    if control.replaced_by:
        return Skip(f"your control `{control.replaced_by}` replaces it", excluded_by="replaces")
    if not _is_selected(control, selection.select):
        return Skip("not selected (controls.select)", excluded_by="select")
    if matches_any(control.id, selection.ignore):
        return Skip("ignored (controls.ignore)", excluded_by="ignore")
    if not control.sources:
        return None
    aspects = list(assessable) if control.sees_all() and aspect != "implementation" else [aspect]
    configured = [source for source in control.sources if any(source in assessable.get(name, []) for name in aspects)]
    if configured:
        option = _missing_option(control, [source for source in configured if source in sources.names()], readable)
        return _requires(option) if option else None
    if {kind.partition(".")[0] for kind in control.subjects} == {"service"} and "service" in (readable or ()):
        return None  # another system deploys it, so no pipeline is needed
    lacks_files = assessable.get("implementation", []) if aspect == "design" else []
    missing = (
        _provider(source, "files" if source in lacks_files else aspect)
        for source in _without_other_pipelines(control.sources, assessable)
    )
    return _requires(
        *sorted(dict.fromkeys(filter(None, missing)), key=lambda name: isinstance(name, sources.Unsupported))
    )


def find_unread_ci(control: Control, aspect: Aspect, assessable: Mapping[str, list[str]]) -> Skip | None:
    """Return why the activity of a configured CI system is not evaluated, or None. A control without resources is then
    not evaluated: "not applicable" would claim that nothing happened."""
    for source in control.sources if aspect == "operation" else ():
        if source in assessable["design"] and source not in assessable[aspect] and _reads_pipelines(source):
            return _requires(_provider(source, aspect))
    return None


def _provider(source: str, aspect_or_kind: str) -> str:
    """Return what must be configured for an aspect or a fact type of a source; "" if nothing provides it. `files` stands
    for the aspect `design` of a source whose live system is read."""
    known = sources.describe().get(source)
    return (known.elsewhere if known else {}).get(aspect_or_kind, f"sources.{source}")


def _reads_pipelines(source: str) -> bool:
    known = sources.describe().get(source)
    return bool(known and known.pipelines)


def _without_other_pipelines(names: list[str], assessable: Mapping[str, list[str]]) -> list[str]:
    """Return the sources without the CI systems that are not configured, if one of them is."""
    systems = set(filter(_reads_pipelines, names))
    configured = {name for some in assessable.values() for name in some} & systems
    return [source for source in names if source not in systems - configured] if configured else names


def _missing_option(control: Control, names: list[str], readable: Collection[str] | None) -> str:
    """Return the option that makes a configured source read the population of the control, or ""."""
    kinds = {kind.partition(".")[0] for kind in control.subjects}
    if readable is None or not kinds.isdisjoint(readable):
        return ""
    for source in names:
        for kind in sorted(kinds.intersection(sources.describe()[source].kinds)):
            return _provider(source, kind)
    if "two_factor_coverage" in kinds:
        return "the pipelines, and the settings of the organization on GitHub"
    return sources.NEWER_EVIDENCE if kinds and kinds <= DERIVED_KINDS and names else ""


def is_required(identity: str, skips: Iterable[Skip], selection: Selection) -> bool:
    """Return whether `controls.require` requires a control that was not evaluated. Only its ID, and no glob, requires a
    control that only lacks the gocdnext server, because most users of such a glob have none."""
    lacks_server = all(skip.missing == ("sources.gocdnext.url",) for skip in skips)
    return identity in selection.require if lacks_server else matches_any(identity, selection.require)


def is_enforced(control: Control, selection: Selection, as_of: str) -> bool:
    """Return whether a finding affects the exit code."""
    return not matches_any(control.id, selection.advise) and not (
        control.effective_on and as_of[:10] < control.effective_on
    )
