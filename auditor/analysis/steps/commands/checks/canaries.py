"""Recognize the kubectl commands that wait for Flagger. Each way needs two commands after the deployment."""

from typing import Any

from auditor.analysis.steps.commands.checks.waiting import parse_condition, parse_resource
from auditor.analysis.steps.context import JobContext
from auditor.analysis.steps.options import Options
from auditor.readers.shell.state import Command

_CANARIES = frozenset({"canary", "canaries"})
_DEPLOYMENTS = frozenset({"deploy", "deployment", "deployments"})
_STALE = "the Canary still shows the promotion of the last release when this command starts"


def read_wait(command: Command, arguments: Options, context: JobContext) -> dict[str, Any]:
    """Return the fields of the touch if a command waits for a Canary, otherwise {}. Notes the first command of a pair."""
    verb, operands = arguments.verb, arguments.positional[1:]
    is_status = [verb, *operands[:1]] == ["rollout", "status"] and arguments.last("--watch", "-w") != "false"
    kind, name = parse_resource(operands[is_status:])
    is_primary = kind in _DEPLOYMENTS and name.endswith("-primary")
    if not is_primary and kind not in _CANARIES:
        return {}
    written = arguments.last("--for")
    condition, phase = parse_condition(written)
    # The first command counts only until the next deployment.
    deployments = str(sum(touch.verb == "deploy" for touch in context.actions.touches))
    current, key = context.actions.current, f"first wait for {name}"
    is_second = current.get(key) == deployments
    if is_primary:
        if verb == "wait" and condition.partition(".image}")[2].strip("=") and not command.weakness:
            current[key] = deployments
        return {"waits": "rollout", "name": name.removesuffix("-primary")} if is_status and is_second else {}
    if phase == "progressing" or condition == "condition=promoted=unknown" or (verb == "get" and command.is_polled):
        current[key] = deployments
    if verb != "wait":
        return {}
    is_promoted = condition.removesuffix("=true") == "condition=promoted" or phase == "succeeded"
    why = f"`--for={written}` does not wait for the promotion" if not is_promoted else "" if is_second else _STALE
    return {"waits": "rollout", "name": name, "why": why, "cause": "canary_status" if why else ""}
