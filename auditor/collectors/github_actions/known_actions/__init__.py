"""Record the effects of known actions, based on their inputs and defaults.

Each module covers a purpose and has a table `ACTIONS`: name of the action in lower case -> function. `OWNER/NAME/*`
stands for all actions in the folders of a repository, and `OWNER/*` for all actions of an owner. `quiet.yaml` lists
actions without an effect, and `notifications.py` those that send messages. `inputs.yaml` lists inputs that disable an
action or ignore its failures.
"""

from __future__ import annotations

from collections.abc import Callable

from auditor.analysis.tools.loading import Tool, find_action
from auditor.collectors.github_actions.known_actions import (
    artifacts,
    attesting,
    building,
    delegating,
    deploying,
    image_tags,
    logging_in,
    notifications,
    releasing,
    remote_access,
    running,
    scanning,
    websites,
)
from auditor.collectors.github_actions.known_actions.described import match_step, record_call
from auditor.collectors.github_actions.known_actions.inputs import run_with_inputs
from auditor.collectors.github_actions.known_actions.step import ActionStep
from auditor.readers.text.regex import compile_lazily
from auditor.readers.text.word_lists import WordLists

_ACTIONS: dict[str, Callable[[ActionStep], None]] = {
    **artifacts.ACTIONS,
    **building.ACTIONS,
    **image_tags.ACTIONS,
    **logging_in.ACTIONS,
    **scanning.ACTIONS,
    **attesting.ACTIONS,
    **deploying.ACTIONS,
    **remote_access.ACTIONS,
    **websites.ACTIONS,
    **running.ACTIONS,
    **releasing.ACTIONS,
    **delegating.ACTIONS,
}
_RULES_FOR_NAMES = (
    releasing.publish_to_named_store,
    remote_access.run_named_access,
    running.run_named_client,
    running.call_deploy_hook,
    websites.publish_named_pages,
)
"""Each function records an unknown action whose name and inputs show its effect, and returns whether it did."""
_QUIET = WordLists(__file__, "quiet.yaml").words("quiet_actions")
_INSTALLS = compile_lazily(
    r"[^/]+/(?:(?:action-|actions/)?setup-[^/]+|[^/]+-(?:setup|installer)(?:-action)?|install-[^/]*cli-action)"
)
_QUIET_PREFIXES = tuple(name[:-1] for name in _QUIET if name.endswith("*"))


def has_handler(name: str) -> bool:
    """Return whether the effects of an action or workflow are known. `name`: `OWNER/NAME[/PATH]` in lower case."""
    return _find_handler(name) is not None


def _find_handler(name: str) -> Callable[[ActionStep], None] | None:
    if (found := _find_description(name)) is not None:
        return lambda step: record_call(match_step(*found, step), step)
    return _ACTIONS.get(find_key(name))


def _find_description(name: str) -> tuple[Tool, str] | None:
    found = find_action(name)
    return found if found and any(rule.hook or rule.is_described for rule in found[0].actions[found[1]]) else None


def find_key(name: str) -> str:
    """Return the most specific key of the tables that matches an action, "" if there is none."""
    if (found := _find_description(name)) is not None:
        return found[1]
    parts = name.split("/")
    return next(filter(_ACTIONS.__contains__, (name, "/".join([*parts[:2], "*"]), f"{parts[0]}/*")), "")


def is_known(name: str) -> bool:
    """Return whether an action has known effects, or none."""
    return (
        has_handler(name)
        or name in _QUIET
        or name.startswith(_QUIET_PREFIXES)
        or _INSTALLS.fullmatch(name) is not None
        or notifications.is_notifying_action(name)
    )


def run_action(step: ActionStep) -> bool:
    """Record the effects of an action in `step.context.actions`, and its outputs in `step`. Return False if the action
    is unknown."""
    is_unknown = not is_known(step.name)
    step.context.actions.storage.has_unknown_artifacts |= is_unknown
    runs_commands = _INSTALLS.fullmatch(step.name) and any(map(step.value, ("command", "commands", "run", "script")))
    if is_unknown or (runs_commands and not has_handler(step.name)):
        if any(rule(step) for rule in _RULES_FOR_NAMES):
            return True
        running.run_possible_commands(step)
        scanning.record_named_check(step)
        return False
    if (handler := _find_handler(step.name)) is not None:
        run_with_inputs(step, handler)
    return True
