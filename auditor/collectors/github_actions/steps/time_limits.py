"""Apply `timeout-minutes` to the commands that wait for an Argo Rollout."""

from typing import Literal

from msgspec import UNSET
from msgspec.structs import replace

from auditor.analysis.steps.commands.checks.time_limits import is_delayed
from auditor.analysis.steps.context import Actions
from auditor.collectors.github_actions.parsing.workflow import Job, Step
from auditor.collectors.github_actions.values.lookup import Lookup
from auditor.model.facts.actions import TimeLimit


def limit_step(actions: Actions, first: int, step: Step, lookup: Lookup) -> None:
    """Add the limit of a step to the touches from position `first`. A later step or a remote action can repeat a
    command, so that its own limits do not apply."""
    is_remote = step.uses is not None and not step.uses.text.startswith("./")
    may_continue = step.continue_on_error is not None
    for index, touch in enumerate(actions.touches[first:], first):
        if touch.time_limits and (is_remote or may_continue):
            actions.touches[index] = replace(touch, time_limits=UNSET)
    if step.timeout is not None and not may_continue and not is_delayed(actions):
        add_limit(actions, first, step, lookup)


def add_limit(actions: Actions, first: int, owner: Job | Step, lookup: Lookup) -> None:
    """Add the `timeout-minutes` of a job or step to the touches from position `first`, if its value is known."""
    watches = [index for index, touch in enumerate(actions.touches[first:], first) if touch.waits == "rollout"]
    if owner.timeout is None or not watches:
        return
    minutes = lookup.fill_input(owner.timeout)
    if minutes.isdecimal() and len(minutes) < 9 and int(minutes):
        of: Literal["job", "step"] = "job" if isinstance(owner, Job) else "step"
        limit = TimeLimit(of=of, seconds=60 * int(minutes), at=owner.timeout.at)
        for index in watches:
            touch = actions.touches[index]
            actions.touches[index] = replace(touch, time_limits=[*(touch.time_limits or ()), limit])
