"""What the cover states about the people who have left. It reads the tables, so that it cannot contradict them."""

from collections.abc import Iterator, Mapping, Sequence
from datetime import date

from auditor.model.assessment import AccessRow
from auditor.reports.common.words import one_line
from auditor.runs.assessment.access.columns import ACCESS, LEAVERS, TABLES
from auditor.words import plural

_MAX_NAMED = 2
"""Maximum number of leavers that the cover names."""
type _Cells = Mapping[str, str | int | date]
"""Heading -> cell of a row."""


def describe_leavers(tables: Mapping[str, Sequence[AccessRow]]) -> Iterator[str]:
    """Yield sentences about the leavers. Those who kept their access longest are named."""
    leavers, access = _read_table(tables, LEAVERS), _read_table(tables, ACCESS)
    if not leavers:
        yield "The runs name no person who has left"
    late = sorted(filter(_count_days_kept, leavers), key=_count_days_kept, reverse=True)
    for leaver in late[:_MAX_NAMED]:
        days = plural(_count_days_kept(leaver), "day")
        yield one_line(f"{leaver['Name']} left on {leaver['Left on']}, and kept access for at least {days}")
        yield _describe_removal(leaver, access)
    if late[_MAX_NAMED:]:
        yield f"{plural(len(late) - _MAX_NAMED, 'more leaver')} kept access after their last day"
    noun = "other leaver" if late else "leaver"
    others = [leaver["Removal"] for leaver in leavers if not _count_days_kept(leaver)]
    if proven := others.count("proven"):
        yield f"The access of {plural(proven, noun)} is removed"
    if with_secrets := others.count("secrets not changed"):
        yield f"{plural(with_secrets, noun)} could read secrets that were not changed"
    if unproven := len(others) - proven - with_secrets:
        yield f"For {plural(unproven, noun)}, no run shows that all access is removed"


def _read_table(tables: Mapping[str, Sequence[AccessRow]], name: str) -> list[_Cells]:
    return [dict(zip(TABLES[name].headings, row, strict=True)) for row in tables.get(name, ())]


def _count_days_kept(leaver: _Cells) -> int:
    """Return the days from the last day of a person to the last run in which they had access, at least 0."""
    left, seen = leaver["Left on"], leaver["Last seen"]
    return max((seen - left).days, 0) if isinstance(left, date) and isinstance(seen, date) else 0


def _describe_removal(leaver: _Cells, access: Sequence[_Cells]) -> str:
    if leaver["Removal"] == "proven":
        return f"It was removed by {leaver['Proven on']}"
    day = leaver["Proven on"] or _find_removal_of_accounts(leaver, access)
    if not day:
        return "No run shows its removal"
    if leaver["Removal"] == "secrets not changed":
        return f"It was removed by {day}, but secrets that the person could read were not changed"
    return f"The known access was removed by {day}, but no run rules out other access"


def _find_removal_of_accounts(leaver: _Cells, access: Sequence[_Cells]) -> str:
    """Return the day by which the access list shows all accounts of a leaver as removed. Empty if it does not."""
    days = []
    for account in str(leaver["Accounts"]).split(", "):
        rows = [row for row in access if account in str(row["Accounts"]).split(", ")]
        last = max(rows, key=lambda row: str(row["Last seen"]), default=None)
        if last is None or last["Afterwards"] != "removed":
            return ""
        days.append(str(last["Possibly until"]))
    return max(days)
