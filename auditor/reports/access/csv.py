"""The list as CSV, with one row for each entry. The first four columns are those that tools for access reviews import."""

from collections.abc import Iterator

from auditor.model.access import AccessChange, AccessList
from auditor.model.record import group_by
from auditor.reports.access import wording
from auditor.reports.access.members import Settings
from auditor.reports.common.words import encode_text
from auditor.reports.csv import table
from auditor.words import shorten_list

COLUMNS = (
    "Account name", "Account owner", "Role", "Status", "Type", "Alone", "With others", "Can change the rules",
    "Two-factor", "Granted by", "Changes", "As of", "Limits",
)  # fmt: skip


def render(access: AccessList) -> bytes:
    """Return the table with a header row, in UTF-8. Each row states the limits, because rows are imported alone."""
    limits = shorten_list([f"{label}: {text[:-1]}" for label, text in wording.limits(access)], 3, "; ")
    assumptions = shorten_list(wording.describe_assumptions(access), 10, " ")
    end = (access.as_of, " ".join(filter(None, [*wording.describe_coverage(access), assumptions, limits])))
    return encode_text(
        table([COLUMNS, *([cell.replace("\n", "; ") for cell in (*row, *end)] for row in _rows(access))])
    )


def _rows(access: AccessList) -> Iterator[tuple[str, ...]]:
    """Yield the entries, and the accounts that only the changes contain."""
    settings, changes = Settings(access), group_by(access.changes, lambda change: change.account)
    for entry in access.entries:
        yield (
            ", ".join(entry.accounts) or entry.name,
            entry.name if entry.type == "person" else shorten_list(entry.holders, 20),
            ", ".join(entry.permissions),
            wording.status(entry),
            wording.TYPES[entry.type],
            *wording.reach(entry),
            entry.two_factor,
            settings.describe(entry),
            _describe([change for account in entry.accounts for change in changes.get(account, ())]),
        )
    listed = {account for entry in access.entries for account in entry.accounts}
    for account, own in changes.items():
        if account not in listed:
            is_gone = all(change.change in {"lost", "temporary"} for change in own)
            yield account, own[0].name, "", "removed" if is_gone else "unknown", *[""] * 6, _describe(own)


def _describe(changes: list[AccessChange]) -> str:
    return "\n".join(map(wording.describe_change, changes))
