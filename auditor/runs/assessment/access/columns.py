"""The tables about access and their columns. A bundle contains them if one of its runs recorded access."""

from collections.abc import Sequence
from typing import NamedTuple

from auditor.runs.assessment.column import Column


class AccessTable(NamedTuple):
    """A sheet of the workbook, which is also a CSV file and a table on both pages."""

    path: str
    description: str
    columns: Sequence[Column]
    main: Sequence[str]
    """Names of the columns that a page shows."""

    @property
    def headings(self) -> list[str]:
        """Return the names of all columns."""
        return [column.name for column in self.columns]


ACCESS, CHANGES, REVIEWS = "Access", "Access changes", "Access reviews"
DECISIONS, LEAVERS = "Review decisions", "Leavers"
UNKNOWN_NAME = "(unknown)"
"""Name in a row that stands for accounts that can be missing."""

_NAME = Column("Name", 20, "Name of the person, or of the account.")
_TYPE = Column("Type", 14, "`person`, `machine account`, `App`, `deploy key`, `group` or `outsider`.")
_ACCOUNTS = Column("Accounts", 28, "IDs of the accounts, separated by commas.")
_REVIEW = Column("Review", 32, "Path of the file, relative to `auditor.yaml`.")
_REVIEWED_ON = Column("Reviewed on", 12, "Date in the file. Empty for a draft.", "date")
_REMOVAL = (
    Column(
        "Removal",
        16,
        "Whether the access is gone in `Last run`. `secrets not changed`: a leaver could read secrets that are still in use.",
        ("proven", "still has access", "secrets not changed", "unknown"),
    ),
    Column("Proven on", 12, "Day of the first run that proves the removal.", "date"),
    Column("Proven in run", 9, "Number of this run. Empty if the bundle lacks its record.", "number"),
)
_LAST_RUN = Column("Last run", 9, "Number of the last run in the period that contains this row.", "number")

TABLES = {
    ACCESS: AccessTable(
        "tables/access.csv",
        "Each row shows what a person or an account could change from `First seen` to `Last seen`. `Alone` means "
        "without another person. An account that can change the rules can remove them, and can then act alone. "
        "`confirmed:` marks what rests on statements of management, which were not tested. The "
        f"state between two runs is unknown. Rows with the name {UNKNOWN_NAME} show when accounts can be missing.",
        (
            _NAME,
            _TYPE,
            Column("Status", 12, "`possible` depends on unread evidence. The last three mean that accounts can be missing.", ("active", "possible", "invited", "incomplete", "not recorded", "no run")),
            Column("First seen", 12, "Day of the first run with these permissions, in UTC.", "date"),
            Column("Last seen", 12, "Day of the last run with these permissions, in UTC.", "date"),
            Column("Alone", 26, "Services for which no other person is needed."),
            Column("With others", 26, "Further services with a permission."),
            Column("Can change the rules", 26, "Services whose rules the account administers, after their system."),
            Column("Afterwards", 14, "`unknown`: the account is no longer listed, but no run proves its removal.", ("continues", "changed", "removed", "unknown")),
            Column("Possibly from", 12, "Day of the run before `First run`, or the first day of the period.", "date"),
            Column("Possibly until", 12, "Day of the run that shows a change or proves the removal, or the last day of the period.", "date"),
            Column("First run", 9, "Number of the first run with these permissions.", "number"),
            _LAST_RUN,
            _REMOVAL[2],
            Column("Two-factor", 11, "Whether the accounts on GitHub have a second factor.", ("on", "off", "unknown")),
            Column("Permissions", 28, "Permissions for at least one service, separated by commas."),
            _ACCOUNTS,
            Column("Can also use", 24, "Machine accounts, Apps and deploy keys that the person holds."),
            Column("Held by", 20, "People who can use the machine account, App or deploy key."),
            Column("Details", 120, "The first settings that grant the permissions in `First run`, or what was not read."),
        ),
        ("Name", "Status", "First seen", "Last seen", "Alone", "With others", "Can change the rules", "Afterwards"),
    ),
    CHANGES: AccessTable(
        "tables/access-changes.csv",
        "Permissions that appeared or disappeared between the runs of the period. A person can keep access through a "
        "deploy key, App or machine account, which has its own row. A list that could not be read proves no removal.",
        (
            _NAME,
            Column("Account", 28, "ID of the account."),
            Column("Change", 16, "`may still have`: the list can no longer be read.", ("gained", "lost", "gained and lost", "may still have")),
            Column("Permissions", 30, "Permissions, separated by commas."),
            Column("Services", 40, "The first 100 repositories, separated by commas."),
            Column("First seen", 12, "Day of the first run with the permissions. Empty if they existed from the start.", "date"),
            Column("Last seen", 12, "Day of the last run with the permissions. Empty if they still exist.", "date"),
            *_REMOVAL[1:],
            Column("Still holds", 28, "Machine accounts, Apps and deploy keys that the person holds in the last run."),
        ),
        ("Name", "Change", "Permissions", "Services", "First seen", "Last seen", "Proven on"),
    ),
    REVIEWS: AccessTable(
        "tables/access-reviews.csv",
        "Each review that a run of the period contains. The date and the reviewers are those that its file states.",
        (
            _REVIEW,
            _REVIEWED_ON,
            Column("Result", 14, "State of the review in `Last run`.", ("complete", "incomplete", "not accepted", "unknown")),
            Column("Reviewers", 24, "People who decided, separated by commas. `(no known account)`: neither in the reviewed list nor in `scope.people`."),
            Column("Keep", 8, "Number of decisions to keep access.", "number"),
            Column("Remove", 9, "Number of decisions to remove access.", "number"),
            Column("Problems", 60, "Why the review is not complete, one reason in each line."),
            Column("Seen complete on", 12, "Day of the first run in the period since which the review is complete.", "date"),
            _LAST_RUN,
            Column("Reviewed run", 10, "Number of the reviewed run in the organization's run store.", "number"),
            Column("Reviewed list", 66, "SHA-256 of the reviewed list, according to the file."),
        ),
        ("Review", "Reviewed on", "Result", "Reviewers", "Keep", "Remove", "Problems", "Seen complete on"),
    ),
    DECISIONS: AccessTable(
        "tables/review-decisions.csv",
        "The decisions of the reviews, with the first run that proves each ordered removal.",
        (
            _NAME,
            Column("Decision", 11, "What the reviewer decided.", ("keep", "remove", "undecided")),
            Column("Decided by", 16, "Name of the reviewer."),
            _REVIEWED_ON,
            *_REMOVAL,
            Column("Services", 30, "Repositories to which a removal is limited. Empty for all."),
            Column("Reason", 40, "Reason that the reviewer gave."),
            Column("Details", 60, "Permissions that still exist, one in each line, and whether the decision was withdrawn."),
            _REVIEW,
            _LAST_RUN,
        ),
        ("Name", "Decision", "Decided by", "Reviewed on", "Removal", "Proven on", "Proven in run", "Details"),
    ),
    LEAVERS: AccessTable(
        "tables/leavers.csv",
        "People who have left according to the organization. If the removal is proven, they lost their access between "
        "`Last seen` and `Proven on`.",
        (
            _NAME,
            Column("Left on", 12, "Last day of the person, according to the organization.", "date"),
            Column("Last seen", 12, "Day of the last run in which the person had a permission.", "date"),
            *_REMOVAL,
            Column("Details", 70, "Permissions that still exist, and secrets that were not changed, one in each line."),
            _ACCOUNTS,
            _LAST_RUN,
        ),
        ("Name", "Left on", "Last seen", "Removal", "Proven on", "Proven in run", "Details"),
    ),
}  # fmt: skip
"""Name of the sheet -> table."""
