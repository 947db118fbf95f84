"""Record an action or called workflow with the row of its description."""

from msgspec import Struct
from msgspec.structs import replace

from auditor.analysis.steps.inputs.pulled_files import note_pulled_files
from auditor.analysis.tools import templates
from auditor.analysis.tools.effects import record_effect
from auditor.analysis.tools.hooks.docker.build_inputs import record_described_build
from auditor.analysis.tools.loading import load_hook
from auditor.analysis.tools.matching import Call
from auditor.collectors.github_actions.known_actions.running import record_command, record_scripts
from auditor.collectors.github_actions.known_actions.step import ActionStep
from auditor.collectors.github_actions.steps.weakening import count_actions, weaken

HOOKS = "auditor.collectors.github_actions.known_actions"


class Switch(Struct, frozen=True):
    """An input or variable that can have one of the listed values."""

    name: str
    is_certain: bool


def record_call(call: Call, step: ActionStep) -> None:
    """Record the scripts, the command and the effect of a row."""
    rule, actions = call.rule, step.context.actions
    renamed = {name: step.inputs[other] for other, name in rule.renamed.items() if step.value(other)}
    step.inputs = {**step.inputs, **{name: text for name, text in renamed.items() if not step.value(name)}}
    step.rule = rule
    counts, outer_folder = count_actions(actions), actions.current.get("folder")
    if folder := step.read(rule.folder):
        actions.current["folder"] = folder
    if ignoring := _find_switch(step, rule.ignores_failures):
        step.at = step.input_location(ignoring.name)
    record_scripts(step, *rule.script.lower().split())
    _record_unless_disabled(call, step, _find_switch(step, rule.disabled_by))
    record_scripts(step, *rule.script_after.lower().split())
    if ignoring:
        weaken(actions, counts, f"with this value of `{ignoring.name}`, the step succeeds after findings or errors")
    if outer_folder is None:
        actions.current.pop("folder", None)
    else:
        actions.current["folder"] = outer_folder


def _record_unless_disabled(call: Call, step: ActionStep, switch: Switch | None) -> None:
    """Record the effect of an action. If it may be disabled, its changes count, but not the protection that it gives."""
    if switch is None:
        _record_row(call, step)
    elif not switch.is_certain:
        actions = step.context.actions
        counts = {"checks": len(actions.checks), "scans": len(actions.scans)}
        had_own_cluster = actions.has_own_cluster
        _record_row(call, step)
        weaken(actions, counts, f"`{switch.name}` can skip the check")
        actions.has_own_cluster = had_own_cluster


def _record_row(call: Call, step: ActionStep) -> None:
    """Record the command and the effect of a row, unless its hook records the step."""
    rule = call.rule
    record_described_build(call, step.at, step.context)
    for reference in call.fill_words(rule.pulls):
        note_pulled_files(reference, call.fill(rule.pulls_to), step.command([]), step.context)
    if rule.hook and load_hook(rule.hook, HOOKS)(step) is not False:
        return
    if rule.runs:
        record_command(step, rule.runs, **rule.env)
    if not rule.credentials:
        names = [*step.inputs, *(f"${name}" for name in step.env)]
        call = replace(call, rule=replace(rule, credentials=" ".join(f"{{{name}}}" for name in names)))
    images_at = step.input_location(*templates.list_names(rule.images.lower()))
    record_effect(call, step.command([]), step.context, step.name, images_at)


def _find_switch(step: ActionStep, tests: str) -> Switch | None:
    """Return the input or variable for which one of the tests holds, otherwise one for which it can hold."""
    switches: dict[str, list[str]] = {}
    for key, _, value in (test.partition("=") for test in tests.split()):
        switches.setdefault(key, []).append(value.lower())
    possible = None
    for key, values in switches.items():
        is_variable = key.startswith("$")
        name = key[1:] if is_variable else key.lower()
        texts = step.context.variables.get(name, ("",)) if is_variable else [step.value(name)]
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
