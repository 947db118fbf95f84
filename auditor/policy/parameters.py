"""Determine the parameters of controls: defaults from METADATA, and values from auditor.yaml that match their
schema."""

from collections.abc import Mapping
from typing import Any

import msgspec

from auditor.errors import SettingError
from auditor.model.control import Control
from auditor.policy.engine.schema import mismatch
from auditor.readers.text.decode import did_you_mean
from auditor.readers.text.scalars import unquote

TEXTS = ("title", "risk", "summary", "description", "remediation")
"""The texts of a control that can contain `{parameter}`."""


def resolve(controls: Mapping[str, Control], overrides: Mapping[str, Mapping[str, Any]]) -> dict[str, dict[str, Any]]:
    """Return the value of each parameter by control ID and name. Raises SettingError for unknown controls and
    parameters, and for invalid values."""
    values = {
        identity: {name: parameter.default for name, parameter in control.parameters.items()}
        for identity, control in controls.items()
    }
    for identity, configured in overrides.items():
        keys = ("controls", "parameters", identity)
        if identity not in controls:
            raise SettingError(
                f"controls.parameters: there is no control `{identity}`",
                did_you_mean(identity, controls) or "To list the controls, run `auditor controls`.",
                keys,
            )
        for name, value in configured.items():
            parameter = controls[identity].parameters.get(name)
            if parameter is None:
                names = ", ".join(controls[identity].parameters)
                raise SettingError(
                    f"controls.parameters: {identity} has no parameter `{name}`",
                    f"Its parameters are: {names}." if names else "Remove the entry. The control has no parameters.",
                    (*keys, name),
                )
            problem = mismatch(value, parameter.schema)
            is_quoted = bool(problem) and unquote(value) != value
            if is_quoted:
                problem = mismatch(unquote(value), parameter.schema)
            if problem:
                raise SettingError(
                    f"controls.parameters: invalid value for {identity}.{name}: {problem}",
                    f"To see the valid values, run `auditor explain {identity}`.",
                    (*keys, name),
                )
            values[identity][name] = unquote(value) if is_quoted else value
    return values


def insert(text: str, values: Mapping[str, Any]) -> str:
    """Return the text of a control with the value of each parameter in place of `{parameter}`."""
    for name, value in values.items():
        text = text.replace(f"{{{name}}}", ", ".join(map(str, value)) if isinstance(value, list) else str(value))
    return text


def with_defaults(control: Control) -> Control:
    """Return a control whose texts contain the default values of its parameters."""
    values = {name: parameter.default for name, parameter in control.parameters.items()}
    texts = {name: insert(getattr(control, name), values) for name in TEXTS}
    examples = {name: insert(text, values) for name, text in control.remediation_examples.items()}
    return msgspec.structs.replace(control, **texts, remediation_examples=examples)
