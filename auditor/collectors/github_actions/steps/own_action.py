"""Recognize the action of `auditor`. Each organization has its own copy, so the catalog cannot name its owner."""

from auditor.collectors.github_actions.known_actions.step import ActionStep
from auditor.collectors.github_actions.parsing.workflow import Step

NAME = "auditor"
INPUTS = frozenset({"base", "cache", "command", "comment", "extras", "fail-on", "path", "token"})
"""The inputs in `action.yml`."""


def is_own_action(step: Step) -> bool:
    """Return whether a step uses a copy or the image of `auditor`. A copy with another name needs the `id` and an
    input that `auditor init` writes."""
    uses = step.uses.text.lower().partition("@")[0] if step.uses is not None else ""
    if NAME not in uses and step.id != NAME:
        return False
    has_name, inputs = uses.rpartition("/")[2].partition(":")[0] == NAME, {name.lower() for name in step.inputs}
    if uses.startswith("docker://"):
        return has_name
    return has_name or (bool(uses) and step.id == NAME and inputs <= INPUTS and bool(inputs & {"command", "comment"}))


def record_own_action(action: ActionStep) -> None:
    """Record the command that the action or image runs."""
    from auditor.analysis.steps.commands.checks.own_audits import record_audit

    if action.name.startswith("docker://"):
        words = [*action.value("entrypoint").split(), *action.value("args").split()]
        if words[:1] == [NAME]:
            record_audit(action.command(words), action.context)
        return
    given = [f"--{name}={action.value(name)}" for name in ("base", "fail-on") if action.value(name)]
    words = [NAME, action.value("command", "check"), *given, action.value("path", ".")]
    # The action replaces the variables for these options with its inputs.
    command = action.command(words, prefix={"AUDITOR_BASE": "", "AUDITOR_FAIL_ON": ""})
    record_audit(command, action.context, action.name)
