"""Record an action or called workflow with the row of its description."""

from __future__ import annotations

from msgspec.structs import replace

from auditor.analysis.tools.effects import record_effect
from auditor.analysis.tools.loading import Tool, load_hook
from auditor.analysis.tools.matching import Call, match_action
from auditor.collectors.github_actions.known_actions.running import record_command, record_scripts
from auditor.collectors.github_actions.known_actions.step import ActionStep

HOOKS = "auditor.collectors.github_actions.known_actions"


def match_step(tool: Tool, key: str, step: ActionStep) -> Call:
    """Return the row for the inputs of a step. `key`: the entry of `actions` that matches the step."""
    return match_action(tool, key, {name: step.value(name) for name in step.inputs}, step.command([]).variable)


def record_call(call: Call, step: ActionStep) -> None:
    """Record the scripts, the command and the effect of a row, unless its hook records the step."""
    rule = call.rule
    if rule.hook and load_hook(rule.hook, HOOKS)(step) is not False:
        return
    record_scripts(step, *rule.script.lower().split())
    if rule.runs:
        record_command(step, rule.runs, **rule.env)
    if not rule.credentials:
        names = [*step.inputs, *(f"${name}" for name in step.env)]
        call = replace(call, rule=replace(rule, credentials=" ".join(f"{{{name}}}" for name in names)))
    record_effect(call, step.command([]), step.context, action=step.name)
