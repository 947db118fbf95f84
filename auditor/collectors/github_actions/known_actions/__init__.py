"""Record the effects of known actions, based on their inputs and defaults.

The key `actions` of the files in `auditor/analysis/tools/catalog` describes them, and `described.py` applies its rows.
The other modules contain the hooks of these rows: one function for each action that reads other files, sets outputs or
keeps state. A hook receives the `ActionStep`. If it returns False, the command and the effect of its row also apply.
"""

import re

from auditor.analysis.steps.commands.checks.checks import find_action_checks
from auditor.analysis.tools.hooks.docker.build_inputs import record_described_build
from auditor.analysis.tools.loading import find_action, find_action_row, load_hook
from auditor.analysis.tools.matching import select_row
from auditor.analysis.tools.schema import Rule
from auditor.collectors.github_actions.known_actions.described import HOOKS, record_call
from auditor.collectors.github_actions.known_actions.running import run_possible_commands
from auditor.collectors.github_actions.known_actions.step import ActionStep

_RULES_FOR_NAMES = (
    "releasing.publish_to_named_store",
    "remote_access.run_named_access",
    "running.run_named_client",
    "running.call_deploy_hook",
    "websites.publish_named_pages",
)
"""Each function records an unknown action whose name and inputs show its effect, and returns whether it did."""
_INSTALLS = re.compile(
    r"[^/]+/(?:(?:action-|actions/)?setup-[^/]+|[^/]+-(?:setup|installer)(?:-action)?|install-[^/]*cli-action)"
)


def has_handler(name: str) -> bool:
    """Return whether an action or workflow has known effects. `name`: `OWNER/NAME[/PATH]` in lower case."""
    return bool(find_key(name))


def find_key(name: str) -> str:
    """Return the key of the catalog that describes the effects of an action, "" if it has none or they are unknown."""
    if (found := find_action(name)) is None:
        return ""
    tool, key = found
    return key if any(map(_has_effect, tool.actions[key])) else ""


def _has_effect(rule: Rule) -> bool:
    return bool(rule.hook or rule.runs or rule.script) or (rule.is_described and rule.effect != "none")


def is_known(name: str) -> bool:
    """Return whether an action has known effects, or none."""
    return has_handler(name) or find_action_row(name).effect == "none" or _INSTALLS.fullmatch(name) is not None


def run_action(step: ActionStep) -> bool:
    """Record the effects of an action in `step.context.actions`, and its outputs in `step`. Return False if the action
    is unknown."""
    if (found := find_action(step.name)) is not None:
        tool, key = found
        call = select_row(tool, key, tool.actions[key], [], step.read)
        if has_handler(step.name):
            if call is not None:
                record_call(call, step)
            return True
        if call is not None:
            record_described_build(call, step.at, step.context)
    is_unknown = not is_known(step.name)
    step.context.actions.storage.has_unknown_artifacts |= is_unknown
    runs_commands = _INSTALLS.fullmatch(step.name) and any(map(step.value, ("command", "commands", "run", "script")))
    if not (is_unknown or runs_commands) or any(load_hook(name, HOOKS)(step) for name in _RULES_FOR_NAMES):
        return True
    run_possible_commands(step)
    for kind in find_action_checks(step.name):
        step.record_check(kind)
    return False
