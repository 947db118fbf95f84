"""Determine how long a command can wait for an Argo Rollout."""

from math import ceil

from auditor.analysis.steps.context import Actions
from auditor.analysis.steps.options import Options
from auditor.model.facts.actions import TimeLimit
from auditor.readers.shell.state import Command

_DELAYED = "delayed"
"""Key in `Actions.current`: the number of touches at the last command that can take any time."""


def count_work(actions: Actions) -> int:
    """Return the number of tests, builds and unknown commands, which can take any time."""
    return len(actions.checks) + len(actions.probes) + len(actions.builds) + len(actions.unknown_effects)


def note_delay(command: Command, actions: Actions, earlier_work: int) -> None:
    """Record a pause, or other work such as a test, during which a rollout advances."""
    if command.name == "sleep" or count_work(actions) > earlier_work:
        actions.current[_DELAYED] = str(len(actions.touches))


def is_delayed(actions: Actions) -> bool:
    """Return whether any time can have passed since the last deployment, or since the start of a job without one."""
    last = max((number for number, touch in enumerate(actions.touches) if touch.verb == "deploy"), default=-1)
    return int(actions.current.get(_DELAYED, -1)) > last


def read_timeout(command: Command, arguments: Options, actions: Actions) -> list[TimeLimit]:
    """Return the `--timeout` of a command, unless it is unknown or the command starts late or is repeated."""
    from auditor.analysis.rollouts.values import parse_duration

    seconds = parse_duration(arguments.last("--timeout", "-t") or ("30s" if arguments.verb == "wait" else ""))
    is_repeated = command.is_polled or command.ends_loop or command.ends_script or command.ends_function
    if seconds is None or seconds <= 0 or is_repeated or is_delayed(actions):
        return []
    return [TimeLimit(of="command", seconds=ceil(seconds), at=command.at)]
