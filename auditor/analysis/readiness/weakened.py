"""Find the settings in auditor.yaml that weaken a prerequisite, and therefore prevent its ✓."""

import json
from collections.abc import Iterator, Mapping
from typing import NamedTuple

from auditor.analysis.parameter_direction import is_stricter
from auditor.model.control import Part, is_built_in
from auditor.model.report import AskedControl


class WeakeningSetting(NamedTuple):
    """A setting that turns off or relaxes a control on which a prerequisite depends."""

    prerequisite: int
    parts: list[Part]
    """The essential parts that the control would prove."""
    reason: str
    next_step: str


def list_weakening_settings(controls: Mapping[str, AskedControl]) -> Iterator[WeakeningSetting]:
    """Yield the settings for the critical and high controls of the prerequisites. Safeguards do not count, and neither
    does a control that a custom one replaces."""
    for name, control in controls.items():
        if control.prerequisite is None or control.replaced_by or not _is_decisive(control, controls):
            continue
        for reason, next_step in _describe_settings(name, control):
            yield WeakeningSetting(control.prerequisite, list(control.essential or ()), reason, next_step)


def _is_decisive(control: AskedControl, controls: Mapping[str, AskedControl]) -> bool:
    """Return whether a finding of this control, or of one that it replaces, gives a ✕."""
    represented = [control, *(controls[name] for name in control.replaces or ())]
    return any(each.severity in ("critical", "high") and not each.safeguard for each in represented)


def _describe_settings(name: str, control: AskedControl) -> Iterator[tuple[str, str]]:
    """Yield the reason and the next step for each setting that weakens a control."""
    if control.excluded_by == "ignore":
        yield f"`controls.ignore` turns off `{name}`.", f"Remove `{name}` from `controls.ignore` in auditor.yaml."
    elif control.excluded_by == "select":
        yield f"`controls.select` omits `{name}`.", f"Add `{name}` to `controls.select` in auditor.yaml."
    elif is_built_in(name):  # only its author knows which value relaxes a custom control
        defaults = {key: parameter.default for key, parameter in control.parameters.items()}
        for key, default in defaults.items():
            value = control.values.get(key, default)
            if value != default and not is_stricter(name, defaults, key, value):
                reason = f"`controls.parameters` relaxes `{name}` with `{key}: {json.dumps(value)}`."
                yield reason, f"Remove `{key}` from the parameters of `{name}` in auditor.yaml."
