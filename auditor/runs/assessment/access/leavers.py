"""What the cover states about the people who have left."""

from collections.abc import Iterator, Sequence

from auditor.model.assessment import LeaverState
from auditor.reports.common.words import one_line
from auditor.words import plural

_MAX_NAMED = 2
"""Maximum number of leavers that the cover names."""


def describe_leavers(leavers: Sequence[LeaverState]) -> Iterator[str]:
    """Yield sentences about the leavers. Those who kept their access longest are named."""
    if not leavers:
        yield "The runs name no person who has left"
    late = sorted((each for each in leavers if each.days_kept), key=lambda each: -each.days_kept)
    for leaver in late[:_MAX_NAMED]:
        days = plural(leaver.days_kept, "day")
        yield one_line(f"{leaver.name} left on {leaver.left_on}, and kept access for at least {days}")
        yield _describe_removal(leaver)
    if late[_MAX_NAMED:]:
        yield f"{plural(len(late) - _MAX_NAMED, 'more leaver')} kept access after their last day"
    noun = "other leaver" if late else "leaver"
    others = [leaver.removal for leaver in leavers if not leaver.days_kept]
    if proven := others.count("proven"):
        yield f"The access of {plural(proven, noun)} is removed"
    if with_secrets := others.count("secrets not changed"):
        yield f"{plural(with_secrets, noun)} could read secrets that were not changed"
    if unproven := len(others) - proven - with_secrets:
        yield f"For {plural(unproven, noun)}, no run shows that all access is removed"


def _describe_removal(leaver: LeaverState) -> str:
    if not leaver.removed_by:
        return "No run shows its removal"
    if leaver.removal == "proven":
        return f"It was removed by {leaver.removed_by}"
    if leaver.removal == "secrets not changed":
        return f"It was removed by {leaver.removed_by}, but secrets that the person could read were not changed"
    return f"The known access was removed by {leaver.removed_by}, but no run rules out other access"
