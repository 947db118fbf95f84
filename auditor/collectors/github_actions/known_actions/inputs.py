"""Apply the inputs in `inputs.yaml` to a known action: other names, switches, the folder and additional scripts."""

from __future__ import annotations

import functools
from collections.abc import Callable
from pathlib import Path

import msgspec
from msgspec import Struct

from auditor.collectors.github_actions.known_actions.running import run_commands
from auditor.collectors.github_actions.known_actions.step import ActionStep
from auditor.collectors.github_actions.steps.weakening import count_actions, weaken
from auditor.readers.text.word_lists import load_table


class Inputs(Struct, frozen=True, forbid_unknown_fields=True):
    """The entry of an action. `inputs.yaml` describes the fields."""

    renamed: dict[str, str] = {}
    disabled_by: dict[str, list[str]] = {}
    ignores_failures: dict[str, list[str]] = {}
    folder: str = ""
    before: tuple[str, ...] = ()
    after: tuple[str, ...] = ()


class Switch(Struct, frozen=True):
    """An input or variable that can have one of the listed values."""

    name: str
    is_certain: bool


@functools.cache
def load_inputs() -> dict[str, Inputs]:
    """Return the entry of each action."""
    return msgspec.convert(load_table(Path(__file__).with_name("inputs.yaml")), dict[str, Inputs])


def run_with_inputs(step: ActionStep, handler: Callable[[ActionStep], None]) -> None:
    """Record the effects of an action with the function `handler`."""
    inputs, actions = load_inputs().get(step.name, Inputs()), step.context.actions
    renamed = {name: step.inputs[other] for other, name in inputs.renamed.items() if step.value(other)}
    step.inputs = {**step.inputs, **{name: text for name, text in renamed.items() if not step.value(name)}}
    counts, outer_folder = count_actions(actions), actions.current.get("folder")
    if inputs.folder and (folder := step.value(inputs.folder)):
        actions.current["folder"] = folder
    if ignoring := _find_switch(step, inputs.ignores_failures):
        step.at = step.input_location(ignoring.name)
    run_commands(*inputs.before)(step)
    _run_unless_disabled(step, handler, _find_switch(step, inputs.disabled_by))
    run_commands(*inputs.after)(step)
    if ignoring:
        weaken(actions, counts, f"with this value of `{ignoring.name}`, the step succeeds after findings or errors")
    if outer_folder is None:
        actions.current.pop("folder", None)
    else:
        actions.current["folder"] = outer_folder


def _run_unless_disabled(step: ActionStep, handler: Callable[[ActionStep], None], switch: Switch | None) -> None:
    """Record the effect of an action. If it may be disabled, its changes count, but not the protection that it gives."""
    if switch is None:
        handler(step)
    elif not switch.is_certain:
        actions = step.context.actions
        counts = {"checks": len(actions.checks), "scans": len(actions.scans)}
        had_own_cluster = actions.has_own_cluster
        handler(step)
        weaken(actions, counts, f"`{switch.name}` can skip the check")
        actions.has_own_cluster = had_own_cluster


def _find_switch(step: ActionStep, switches: dict[str, list[str]]) -> Switch | None:
    """Return the input or variable that has one of its listed values, otherwise one that can have it."""
    possible = None
    for key, values in switches.items():
        name = key.removeprefix("env.")
        texts = [step.value(name)] if name == key else step.context.variables.get(name, ("",))
        matches = {_match(text, values) for text in texts}
        if matches == {True}:
            return Switch(name, is_certain=True)
        if matches - {False}:
            possible = possible or Switch(name, is_certain=False)
    return possible


def _match(text: str, values: list[str]) -> bool | None:
    """Return whether a text contains one of the values, None if an expression decides. An expression in a list of
    arguments is not taken for an option."""
    if "$" in text and not values[0].startswith("-"):
        return None
    return bool(text) if values == ["*"] else not set(values).isdisjoint(text.lower().split())
