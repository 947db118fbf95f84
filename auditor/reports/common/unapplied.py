"""The waivers and confirmations that have no effect, or soon lose it. Reports name them even if `audit.waivers_sound`
is not evaluated."""

from collections.abc import Iterator, Sequence
from datetime import date, timedelta

from auditor.analysis.questions.commands import CONFIRM, PEOPLE
from auditor.analysis.questions.hidden_settings import is_about_hidden_settings
from auditor.analysis.saved_commands import format_confirm, format_download
from auditor.model.approvals import PEOPLE_FAULTS
from auditor.model.facts.organization import CONFIRMATIONS
from auditor.model.report import ConfirmationLine, Report, WaiverLine
from auditor.reports.common.words import one_line
from auditor.words import inflect, plural

TITLE = "Not applied"
NOTICE = timedelta(days=14)
"""How long before its expiry a waiver or confirmation is announced."""
_INVALID_WAIVERS = frozenset(
    {"approved by its requester", "expired", "incomplete", "matches nothing", "too long", *PEOPLE_FAULTS}
)
_REASONS = {
    "approved by its requester": "was approved by the person who requested it",
    "contradicted": "is contradicted by the evidence",
    "duplicate": "is replaced by a later entry for the same question",
    "expired": "has expired",
    "incomplete": "is incomplete, or has a placeholder",
    "lapsed": "has lapsed. If you have upgraded `auditor`, run `auditor upgrade`. Otherwise, its subject has changed",
    "matches nothing": "matches no question",
    "names a leaver": "names a requester or approver who has left",
    "names an unknown person": "names a requester or approver who is not in the organization",
    "not confirmable": "names a question that cannot be confirmed",
    "too long": "expires too late",
}
"""State -> why a confirmation is not applied. One that is `not judged` can be meant for runs with another token."""


def is_expiring(line: WaiverLine | ConfirmationLine, as_of: str, within: timedelta = NOTICE) -> bool:
    """Return whether an entry that this or another token needs expires within this time after `as_of`."""
    if not (line.is_valid or line.state == "not judged"):
        return False
    return timedelta(0) <= date.fromisoformat(line.expires) - date.fromisoformat(as_of[:10]) <= within


def announce_expiry(report: Report, announced: str = "") -> Iterator[tuple[str, str]]:
    """Yield what expires soon, such as `2 waivers expire on 2027-03-01`, with the instruction to renew it. `announced`:
    the time of an earlier announcement, after which a further entry must have become due."""
    kinds: dict[str, tuple[Sequence[WaiverLine | ConfirmationLine], str]] = {
        "confirmation": (report.confirmations, _describe_renewal(report)),
        "waiver": (report.waivers, f"run `auditor waive --renew {PEOPLE}`"),
    }
    for noun, (lines, action) in kinds.items():
        due = [each for each in lines if is_expiring(each, report.as_of)]
        if any(not (announced and is_expiring(each, announced)) for each in due):
            first, *later = sorted({each.expires for each in due})
            when = f"between {first} and {later[-1]}" if later else f"on {first}"
            text = f"{plural(len(due), noun)} {inflect(len(due), 'expires', 'expire')} {when}"
            yield text, f"To renew {inflect(len(due), 'it', 'them')}, {action}."


def _describe_renewal(report: Report) -> str:
    """Return how to renew the confirmations that expire soon. A saved audit renews those that its token needs."""
    saved, due = report.saved_as, (each for each in report.confirmations if is_expiring(each, report.as_of))
    if not saved or not all(each.is_valid and not is_about_hidden_settings(each.question) for each in due):
        return f"run `{CONFIRM}` with an owner's token"
    commands = filter(None, [format_download(saved), format_confirm(saved)])
    return "run " + ", then ".join(f"`{one_line(each)}`" for each in commands)


def count_invalid_waivers(report: Report) -> int:
    """Return the number of waivers without effect."""
    return sum(each.state in _INVALID_WAIVERS for each in report.waivers)


def list_unapplied(report: Report) -> list[ConfirmationLine]:
    """Return the confirmations without effect."""
    return [each for each in report.confirmations if each.state in _REASONS]


def list_unreported(report: Report) -> list[ConfirmationLine]:
    """Return the confirmations without effect that no finding reports."""
    unapplied = list_unapplied(report)
    reported = {each.subject for each in report.results if each.status == "fail"} if unapplied else set()
    return [each for each in unapplied if CONFIRMATIONS + each.question not in reported]


def describe(line: ConfirmationLine) -> str:
    """Return why a confirmation is not applied, as a sentence."""
    return f"The confirmation of `{one_line(line.question)}` {_REASONS[line.state]}."


def describe_unreported(report: Report) -> list[str]:
    """Return a sentence for each confirmation without effect that no finding reports."""
    return [describe(line) for line in list_unreported(report)]
