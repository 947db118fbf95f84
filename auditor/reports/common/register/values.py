"""The values of a change as text, each with how it is known or why it is unknown."""

from collections.abc import Iterable
from typing import Literal, NamedTuple

from auditor.model.readings import CheckResult, Contributor, Review
from auditor.model.register import Origin, Row, RowDeployment, TestName
from auditor.reports.common.register.wording import TESTS, result_of
from auditor.reports.common.words import format_time

NONE = "none"
_CHECK_STATES = {"passed": "passed", "failed": "failed", "skipped": "skipped", "pending": "no result at the merge"}


class Value(NamedTuple):
    """The content of a cell."""

    lines: list[str]
    """Empty if the value is unknown."""
    origin: Origin | None = None
    unknown: str = ""
    """Why the value is unknown."""
    page: str = ""

    @property
    def text(self) -> str:
        return "\n".join(self.lines) if self.lines else f"unknown: {self.unknown}"


class Values(NamedTuple):
    """The values of a change."""

    title: Value
    ticket: Value
    authors: Value
    approvers: Value
    merger: Value
    checks: Value
    rule: Value
    release: Value
    digest: Value
    deployment: Value
    deployment_approvers: Value


def values_of(row: Row) -> Values:
    """Return the values of a change. None of them is empty."""
    if row.is_deployment:
        return Values(*[Value([NONE])] * len(Values._fields))._replace(
            title=Value([row.title or ""], row.origin),
            merger=Value(["not merged"]),
            digest=Value([row.digest or "not recorded"]),
            deployment=_deployment(row),
            deployment_approvers=_deployment_approvers(row),
        )
    release = _release(row)
    return Values(
        title=_tested_value(row, "requested", None if row.title is None else [row.title or "(no title)"], row.origin),
        ticket=_ticket(row),
        authors=_tested_value(
            row, "approved", None if row.contributors is None else map(_contributor, row.contributors), row.origin
        ),
        approvers=_tested_value(
            row,
            "approved",
            None if row.reviews is None else (_review(review, row) for review in row.reviews),
            row.origin,
        ),
        merger=Value([row.merged_by] if row.merged_by else [], row.origin, "GitHub does not name the account."),
        checks=_tested_value(row, "tested", None if row.checks is None else map(_check, row.checks)),
        rule=_tested_value(row, "under_rule", None if row.rule is None else [row.rule or NONE]),
        release=release,
        digest=_digest(row, release),
        deployment=_deployment(row),
        deployment_approvers=_deployment_approvers(row),
    )


def values_by_origin(row: Row, values: Values) -> dict[Origin, list[str]]:
    """Return the names of the values and the letters of the tests for each origin."""
    named: list[tuple[str, Origin | None]] = [
        ("merge", row.origin),
        ("title", values.title.origin),
        ("ticket", values.ticket.origin),
        ("authors", values.authors.origin),
        ("approvers", values.approvers.origin),
        ("checks", values.checks.origin),
        ("rule", values.rule.origin),
        ("release", values.release.origin),
        *(("deployment", deployment.origin) for deployment in row.deployments),
        ("deployment approvers", values.deployment_approvers.origin),
        *((test.letter, result_of(row, name).origin) for name, test in TESTS.items()),
    ]
    groups: dict[Origin, list[str]] = {}
    for name, origin in dict.fromkeys(named):
        if origin is not None:
            groups.setdefault(origin, []).append(name)
    return groups


def minute(time: str) -> str:
    """Return a time as `2026-11-24 14:30`. The register states once that times are in UTC."""
    return format_time(time).removesuffix(" UTC")


def _tested_value(row: Row, test: TestName, lines: Iterable[str] | None, origin: Origin | None = None) -> Value:
    """Return a value that a test uses. `origin` applies if the test has none."""
    result = result_of(row, test)
    if lines is None:
        return Value([], unknown=result.detail)
    return Value(list(lines) or [NONE], result.origin or origin)


def _ticket(row: Row) -> Value:
    if not row.tickets and result_of(row, "requested").status == "not_applicable":
        return Value(["not evaluated"])
    return _tested_value(row, "requested", row.tickets, row.origin)


def _contributor(contributor: Contributor) -> str:
    roles = [] if "author" in contributor.roles else contributor.roles
    notes = [*roles, *([] if contributor.has_account else ["no GitHub account"])]
    return _with_notes(contributor.name, notes)


def _review(review: Review, row: Row) -> str:
    conditions = {
        "after the merge": review.when > row.merged_at,
        "machine account": review.machine,
        "contributor": review.contributor,
        "earlier version": not review.current,
        "no write access": review.authorized is False,
        "write access unknown": review.authorized is None,
    }
    return _with_notes(f"{review.by} {minute(review.when)}", [note for note, applies in conditions.items() if applies])


def _with_notes(text: str, notes: list[str]) -> str:
    return f"{text} ({', '.join(notes)})" if notes else text


def _check(check: CheckResult) -> str:
    return f"{check.name}: {_CHECK_STATES[check.state]}"


def _release(row: Row) -> Value:
    if row.release is not None:
        return Value([row.release.tag], row.release.origin, page=row.release.page)
    if "release" in row.unknown:
        return Value([], unknown=row.unknown["release"])
    may_be_deployed = row.deployments or row.unrecorded_system or "deployment" in row.unknown
    return Value(["no release" if may_be_deployed else "not released yet"])


def _digest(row: Row, release: Value) -> Value:
    if row.digest:
        return Value([row.digest], release.origin or next((entry.origin for entry in row.deployments), None))
    if row.release is None and not row.deployments:
        return release
    return Value(["not recorded"])


def classify_deployment(row: Row) -> Literal["deployed", "not deployed", "unknown"]:
    """Return whether a change reached production. If nothing records the deployments of its repository, this is
    unknown."""
    if row.deployments:
        return "deployed"
    is_unrecorded = result_of(row, "deployed_with_approval").status == "not_applicable"
    return "unknown" if "deployment" in row.unknown or is_unrecorded else "not deployed"


def _deployment(row: Row) -> Value:
    if row.deployments:
        first = row.deployments[0]
        lines = [f"{deployment.environment} {minute(deployment.when)}" for deployment in row.deployments]
        return Value(lines, first.origin, page=first.page)
    if "deployment" in row.unknown:
        return Value([], unknown=row.unknown["deployment"])
    if row.unrecorded_system:
        return Value([f"not recorded by {row.unrecorded_system}"])
    never = row.is_deployment or result_of(row, "deployed_with_approval").status == "not_applicable"
    return Value([NONE if never else "not deployed yet"])


def _deployment_approvers(row: Row) -> Value:
    if not row.deployments:
        return _deployment(row)._replace(page="")
    result = result_of(row, "deployed_with_approval")
    known = [deployment for deployment in row.deployments if deployment.approvers is not None or deployment.system]
    if not known:
        return Value([], unknown=result.detail)

    def describe(deployment: RowDeployment) -> str:
        names = "unknown" if deployment.approvers is None else ", ".join(deployment.approvers) or "no one"
        if deployment.system:
            names = f"not recorded by {deployment.system}"
        elif row.process and deployment.approvers == []:
            names = "no separate approval"
        return f"{deployment.environment}: {names}" if len(row.deployments) > 1 else names

    return Value([describe(deployment) for deployment in row.deployments], result.origin or known[0].origin)
