"""Names and symbols that all formats of the register share."""

from collections.abc import Iterator
from typing import NamedTuple

from msgspec import UNSET

from auditor.model.register import Origin, Register, Row, TestName, TestResult, TestStatus
from auditor.reports.common.words import ORIGIN_SIGNS, SIGNS, sentences

TITLE = "Register of changes to production"


class Criterion(NamedTuple):
    """One of the six tests of a change."""

    letter: str
    title: str
    condition: str
    """When the test passes."""
    failure: str
    """Name of the changes that fail it."""

    @property
    def heading(self) -> str:
        return f"{self.letter} {self.title}"

    @property
    def question(self) -> str:
        """Return the name of the changes for which the result is unknown."""
        return f"Unknown whether {self.title.lower()} ({self.letter})"


TESTS: dict[TestName, Criterion] = {
    "requested": Criterion("A", "Requested", "The change names a ticket, or it is a standard change.", "Not requested"),
    "approved": Criterion(
        "B",
        "Approved by another person",
        "A person with write access who did not contribute to the change approved it before the merge.",
        "Not approved by another person",
    ),
    "approved_as_merged": Criterion(
        "C", "Approved as merged", "The approval is for the version that was merged.", "Not approved as merged"
    ),
    "tested": Criterion(
        "D",
        "Tested",
        "The required checks had passed at the merge. If none is required, all reported checks count.",
        "Not tested",
    ),
    "under_rule": Criterion(
        "E",
        "Under the branch rule",
        "A branch rule that requires a pull request was active at the merge, even if the change bypassed it. Tests B "
        "and D show what a bypass skipped.",
        "Not under the branch rule",
    ),
    "deployed_with_approval": Criterion(
        "F",
        "Deployed with approval",
        "A person who did not contribute to the change approved its deployment to production.",
        "Deployed without a valid approval",
    ),
}
_DEPLOYED = TESTS["deployed_with_approval"]
_AS_REVIEWED = Criterion(
    "F",
    "Deployed as reviewed",
    "The deployed commit is on a production branch, and the change passed tests B and C.",
    "Not deployed as reviewed",
)
_EITHER = Criterion(
    "F",
    "Deployed as approved or reviewed",
    f"Process `gated`: {_DEPLOYED.condition} Process `reviewed`: {_AS_REVIEWED.condition}",
    "Not deployed as approved or reviewed",
)
STATUS_NAMES: dict[TestStatus, str] = {
    "pass": "passed",
    "fail": "deviation",
    "waived": "waived deviation",
    "unknown": "unknown",
    "pending": "not deployed yet",
    "not_applicable": "not applicable",
}
STATUS_SIGNS: dict[TestStatus, str] = {
    "pass": SIGNS["pass"],
    "fail": SIGNS["fail"],
    "waived": SIGNS["waived"],
    "unknown": SIGNS["unknown"],
    "pending": "…",
    "not_applicable": SIGNS["not_applicable"],
}
DEVIATIONS = ("fail", "waived")
ORIGIN_MEANINGS = {
    "observed": "read within 7 days of the event, after the register was started",
    "reconstructed": "read later, from what the source still had",
}
ASSESSOR_COLUMNS = ("Conclusion", "Reference", "Initials, date")
"""Columns that are left empty for the assessor."""
NO_RESULT = TestResult(status="unknown", detail="The register contains no result for this test.")


def result_of(row: Row, test: TestName) -> TestResult:
    """Return the result of a test. A missing result is unknown."""
    return row.tests.get(test, NO_RESULT)


def tests_of(register: Register) -> dict[TestName, Criterion]:
    """Return the tests with the names and conditions for the processes of a register."""
    processes = {row.process or "gated" for row in register.rows}
    processes = processes or {
        each.process or "gated" for each in register.services or () if each.omitted_changes is UNSET
    }
    if "reviewed" not in processes:
        return TESTS
    return TESTS | {"deployed_with_approval": _EITHER if "gated" in processes else _AS_REVIEWED}


def list_results(row: Row) -> Iterator[tuple[TestName, Criterion, TestResult]]:
    """Yield the tests of a change with their results, except for a result that only repeats that of the review."""
    for name, test in TESTS.items():
        result = result_of(row, name)
        criterion = _AS_REVIEWED if test is _DEPLOYED and row.process else test
        if result.cause == "outside":
            criterion = criterion._replace(failure="Deployed outside the known paths")
        if result.cause != "review":
            yield name, criterion, result


def explain_result(result: TestResult) -> str:
    """Return what a test found, with its waiver."""
    return sentences([result.detail, f"Waiver: {result.waiver}" if result.waiver else ""])


def describe_origin(origin: Origin) -> str:
    """Return how a value is known, after its symbol."""
    return f"{ORIGIN_SIGNS[origin.how]} {origin}"


def short_name(row: Row) -> str:
    """Return the name of a change within its repository: `#12`, or the beginning of the commit of a push."""
    return f"#{row.number}" if row.number else row.commit[:12]


def heading(register: Register) -> str:
    """Return the title of the register with its organization and period."""
    return f"{register.organization}: register of changes, {register.start} to {register.end}"


def contradictions_by_row(register: Register) -> dict[str, list[str]]:
    """Return the messages of the contradictions for the ID of each change."""
    messages: dict[str, list[str]] = {}
    for contradiction in register.contradictions:
        messages.setdefault(contradiction.row, []).append(contradiction.message)
    return messages
