"""Mark the effects of a step as unable to fail the job."""

from collections.abc import Callable, Mapping
from operator import attrgetter

import msgspec

from auditor.analysis.steps.context import Actions
from auditor.analysis.steps.job_fields import ACTIONS
from auditor.model.facts.actions import Touch

_COUNTED = (*ACTIONS, "probes", "audits")
_get_counted = attrgetter(*_COUNTED)


def count_actions(actions: Actions) -> dict[str, int]:
    """Return the number of actions of each kind."""
    return dict(zip(_COUNTED, map(len, _get_counted(actions)), strict=True))


def weaken(actions: Actions, counts: Mapping[str, int], why: str) -> None:
    """Mark everything that was added after `counts` as unable to fail the job."""
    for name, count in counts.items():
        items = getattr(actions, name)
        for index in range(count, len(items)):
            fields = set(items[index].__struct_fields__)
            changes = {"fails": False} if "fails" in fields else {"blocks": False} if "blocks" in fields else {}
            if changes:
                reason = {key: value for key, value in (("why", why), ("cause", msgspec.UNSET)) if key in fields}
                items[index] = msgspec.structs.replace(items[index], **changes, **reason)


def ignore_tests(actions: Actions, counts: Mapping[str, int]) -> None:
    """Ignore the tests and waiting commands that were added after `counts`, because they run only after a failure."""
    del actions.probes[counts["probes"] :]
    for index, touch in enumerate(actions.touches[counts["touches"] :], counts["touches"]):
        if touch.verb == "observe" and touch.waits:
            actions.touches[index] = msgspec.structs.replace(touch, waits="")


def mark_tested_outputs(actions: Actions, first: int, is_tested: Callable[[Touch], bool]) -> None:
    """Mark the deployments and waiting commands from the position `first` whose exit code is ignored, but whose output
    can fail the job."""
    for index, touch in enumerate(actions.touches[first:], first):
        if touch.fails is False and touch.verb in {"deploy", "observe"} and is_tested(touch):
            actions.touches[index] = msgspec.structs.replace(touch, cause="output_tested")
