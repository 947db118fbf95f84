"""Registers of changes for the tests of their formats."""

from datetime import date, timedelta
from typing import Any

from msgspec.structs import replace

from auditor.model.assessment import Sample
from auditor.model.readings import CheckResult, Contributor, Review
from auditor.model.register import (
    Completeness,
    Origin,
    Register,
    Row,
    RowDeployment,
    RowRelease,
    SourceReach,
)
from auditor.model.register import TestResult as Outcome

REPOSITORY = "my-org/pay"
PAGE = f"https://github.com/{REPOSITORY}"
OBSERVED = Origin(how="observed", on="2026-12-02", source="GitHub's pull requests")


def reconstructed(source: str) -> Origin:
    return Origin(how="reconstructed", on="2026-11-26", source=f"GitHub's {source}")


def row(number: int, results: dict[str, Outcome] | None = None, **changes: Any) -> Row:
    """Return a change that passes every test, except for `results`."""
    day = date(2026, 7, 1) + timedelta(days=number % 140)
    requests, deployments = reconstructed("pull requests"), reconstructed("deployments")
    tests: Any = {
        "requested": Outcome(status="pass", detail=f"The title names PAY-{number}.", origin=requests),
        "approved": Outcome(status="pass", detail="ben approved it.", origin=requests),
        "approved_as_merged": Outcome(status="pass", detail="The approved commit was merged.", origin=requests),
        "tested": Outcome(status="pass", detail="`test` passed.", origin=reconstructed("check runs")),
        "under_rule": Outcome(status="pass", detail="`main` was in force.", origin=reconstructed("ruleset history")),
        "deployed_with_approval": Outcome(status="pass", detail="noor approved it.", origin=deployments),
    } | (results or {})
    statuses = {result.status for result in tests.values()}
    made = Row(
        id=f"{REPOSITORY}#{number}",
        repository=REPOSITORY,
        branch="main",
        number=number,
        commit=f"{number:040x}",
        title=f"Pay out on day {number}",
        page=f"{PAGE}/pull/{number}",
        tickets=[f"PAY-{number}"],
        contributors=[Contributor(name="dana", roles=["author"]), Contributor(name="kofi", roles=["pusher"])],
        reviews=[Review(by="ben", when=f"{day}T10:05:00Z")],
        merged_by="dana",
        merged_at=f"{day}T11:00:00Z",
        checks=[CheckResult(name="test", state="passed")],
        rule="`main`: 1 approval, check `test`",
        release=RowRelease(tag="v3.8.0", page=f"{PAGE}/releases/v3.8.0", origin=reconstructed("releases")),
        digest="sha256:" + "ab" * 32,
        deployments=[
            RowDeployment(
                environment="production", when=f"{day}T15:00:00Z", approvers=["noor"], page=PAGE, origin=deployments
            )
        ],
        tests=tests,
        status=next((status for status in ("fail", "waived", "unknown") if status in statuses), "pass"),  # type: ignore[arg-type]
        origin=requests,
    )
    return replace(made, **changes)


def deleted_checks(number: int, day: str) -> Row:
    reason = f"GitHub deleted the checks on {day}, after 90 days."
    return row(number, {"tested": Outcome(status="unknown", detail=reason)}, checks=None)


def branch(count: int, **changes: Any) -> Completeness:
    counts = {"changes": count, "in_commits": count, "in_activity": count, "in_pull_requests": count, "pushes": 0}
    return Completeness(repository=REPOSITORY, branch="main", **(counts | changes))


def register(rows: list[Row], **changes: Any) -> Register:
    made = Register(
        organization="my-org",
        start="2026-07-01",
        end="2026-12-24",
        first_read_on="2026-11-26",
        last_read_on="2026-12-24",
        ticket_pattern=r"PAY-\d+",
        rows=rows,
        completeness=[branch(len(rows))],
        sources=[SourceReach(repository=REPOSITORY, topic="checks", source="GitHub's check runs", start="2026-08-28")],
    )
    return replace(made, **changes)


def mixed() -> Register:
    """Return a register with deleted checks, a deviation, a waived one, an observed change and a sample."""
    failed = Outcome(status="fail", detail="`test` failed before the merge.", origin=reconstructed("check runs"))
    waived = Outcome(status="waived", detail="Nobody approved it.", origin=OBSERVED, waiver="Incident PAY-580")
    rows = [
        deleted_checks(1, "2026-09-30"),
        deleted_checks(2, "2026-10-01"),
        row(12, {"tested": failed}, checks=[CheckResult(name="test", state="failed")], sampled=True),
        row(13, {"approved": waived}, reviews=[], origin=OBSERVED),
        row(14, sampled=True),
    ]
    return register(rows, sample=Sample(size=2, seed=4))
