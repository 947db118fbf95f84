"""The test "deployed with approval". An approval that the controls reject does not count here either."""

from __future__ import annotations

from typing import NamedTuple

from auditor.model.readings import ChangeRecord, DeploymentApprover, DeploymentRecord
from auditor.model.register import RowDeployment, TestResult, TestStatus
from auditor.reports.words import format_time, plural
from auditor.runs.register.facts import Deployment
from auditor.runs.register.people import People
from auditor.runs.register.shipping import MAX_UNCERTAIN, Listing, Route
from auditor.runs.register.waivers import Waivers
from auditor.runs.register.words import explain, join_names, unknown

_WORST_FIRST: tuple[TestStatus, ...] = ("fail", "unknown", "waived", "pass")
_APPROVED = "duties.deployments_approved"
_CONTRIBUTED, _WROTE = "contributed to the change", "wrote a deployed commit"
_NO_DEPLOYMENTS = (
    "No source lists a deployment of this repository to production. Check `scope.production.environments`, or add the "
    "system that deploys it to `sources`."
)


class Deployed(NamedTuple):
    """Where a change was deployed, and the result of the test."""

    result: TestResult
    deployments: list[RowDeployment]
    unknown: str = ""
    """Why it is unknown whether the change was deployed."""


class DeploymentTest:
    """Tests the deployments of a repository."""

    def __init__(self, listing: Listing, people: People, waivers: Waivers, *, has_deployments: bool) -> None:
        self._listing, self._people, self._waivers = listing, people, waivers
        self._has_deployments = has_deployments

    def evaluate(self, change: ChangeRecord, routes: list[Route[Deployment]]) -> Deployed:
        """Return whether each deployment that took a change to production was approved."""
        firsts = [route.first for route in routes if route.first is not None]
        attempts = [self._judge(attempt, change) for route in routes for attempt in route.attempts]
        results = [self._judge(first, change) for first in firsts]
        results += [result for result in attempts if result.status != "pass"]
        last = max((first.record.when for first in firsts), default="")
        doubts = [self._listing.find_gap(change.merged_at, last), *(self._doubt(route, change) for route in routes)]
        doubt = next(filter(None, doubts), "" if self._has_deployments else _NO_DEPLOYMENTS)
        results += [unknown(doubt)] if doubt else []
        rows = [_row(first) for first in firsts]
        if not results:
            return Deployed(TestResult(status="pending", detail="The change is not deployed yet."), rows)
        status = min((result.status for result in results), key=_WORST_FIRST.index)
        worst = [result for result in results if result.status == status]
        result = TestResult(
            status=status,
            detail=" ".join(list(dict.fromkeys(result.detail for result in worst))[:3]),
            origin=worst[0].origin,
            waiver=" ".join(dict.fromkeys(result.waiver for result in worst if result.waiver)),
        )
        return Deployed(result, rows, "" if rows else doubt)

    def _doubt(self, route: Route[Deployment], change: ChangeRecord) -> str:
        """Return why a deployment of another commit leaves the result open. It does not if it was approved, and the
        change is known to be deployed."""
        is_open = route.first is None or len(route.uncertain) >= MAX_UNCERTAIN
        for deployment in route.uncertain:
            record = deployment.record
            if (is_open and record.outcome == "succeeded") or self._judge(deployment, change).status != "pass":
                commit = f"Its commit {record.commit[:7]} is not among the commits that were read from this branch."
                reason = commit if record.commit else "Its commit is unknown."
                return f"{_name(record)} may contain the change. {reason}"
        return ""

    def _judge(self, deployment: Deployment, change: ChangeRecord) -> TestResult:
        record = deployment.record
        status, predicate, controls = self._find_status(record, change)
        detail = f"{_name(record)} {predicate}"
        if status == "unknown":
            return unknown(detail)
        origin = deployment.approvals_seen.origin(record.when, deployment.source)
        result = TestResult(status=status, detail=detail, origin=origin)
        return self._waivers.apply(result, controls, record.id, record.when)

    def _find_status(self, record: DeploymentRecord, change: ChangeRecord) -> tuple[TestStatus, str, list[str]]:
        """Return the status of a deployment, the rest of a sentence about it, and the controls that can waive it."""
        if record.bypass:
            return "fail", f"{record.bypass.removesuffix('.')}.", ["duties.no_gate_bypass"]
        if record.approvers is None:
            return "unknown", f"has unknown approvers. {explain(record.unread)}", []
        if not record.approvers:
            gate = "" if record.required else " The environment required none."
            return "fail", f"had no approval.{gate}", [_APPROVED]
        needed = max(record.required, 1)
        objections = [(approver, self._objection(approver, record, change)) for approver in record.approvers]
        valid = [approver for approver, objection in objections if objection == ""]
        possible = {self._people.person(approver.by) for approver, objection in objections if not objection}
        excluded = list(dict.fromkeys(f"{approver.by}, who {why}" for approver, why in objections if why))
        others = f" It was also approved by {', and by '.join(excluded)}." if excluded else ""
        if min(len(possible), 1 if record.one_of else needed) < needed:
            has_author = record.product == "gocdnext" and any(why in {_CONTRIBUTED, _WROTE} for _, why in objections)
            controls = ["duties.author_exclusion_in_force" if has_author else _APPROVED]
            if not possible:
                return "fail", f"was approved only by {', and by '.join(excluded)}.", controls
            count = plural(1 if record.one_of else len(possible), "independent approval")
            return "fail", f"had {count}, not {needed}.{others}", controls
        if record.one_of and excluded:
            return "unknown", f"may have been approved by {', or by '.join(excluded)}.", []
        unclear = join_names(approver.by for approver, objection in objections if objection is None)
        if len({self._people.person(approver.by) for approver in valid}) < needed or (record.one_of and unclear):
            hint = " Add their accounts to `scope.people`." if record.product == "gocdnext" else ""
            return "unknown", f"was approved by {unclear}, who may have contributed to the change.{hint}", []
        names = ("one of " if record.one_of and len(valid) > 1 else "") + join_names(approver.by for approver in valid)
        if record.unread is not None:
            return "unknown", f"was approved by {names}, but a bypass is not ruled out. {explain(record.unread)}", []
        started = join_names(approver.by for approver in valid if approver.started)
        return (
            "pass",
            f"was approved by {names}.{others}" + (f" The run was started by {started}." if started else ""),
            [],
        )

    def _objection(self, approver: DeploymentApprover, record: DeploymentRecord, change: ChangeRecord) -> str | None:
        """Return why an approval does not count for a change. "" if it counts, and None if that is unknown."""
        if approver.machine or self._people.is_machine(approver.by):
            return "is a bot"
        contributors = change.approvals.contributors if change.approvals is not None else []
        is_pusher = not change.number and self._people.person(change.merged_by) == self._people.person(approver.by)
        if is_pusher or self._people.find_contributor(approver.by, contributors) is not None:
            return _CONTRIBUTED
        if approver.started and record.product != "gocdnext":
            return "started the run"
        if approver.author:
            return _WROTE
        has_login = record.product != "gocdnext" or self._people.has_login(approver.by)
        is_comparable = has_login and bool(contributors) and all(person.has_account for person in contributors)
        return "" if approver.author is False or is_comparable else None


def _name(record: DeploymentRecord) -> str:
    kind = {"succeeded": "deployment", "failed": "failed deployment", "running": "running deployment"}[record.outcome]
    return f"The {kind} to `{record.environment}` on {format_time(record.when)}"


def _row(deployment: Deployment) -> RowDeployment:
    record = deployment.record
    return RowDeployment(
        environment=record.environment,
        when=record.when,
        approvers=None if record.approvers is None else list(dict.fromkeys(entry.by for entry in record.approvers)),
        page=record.page,
        origin=deployment.seen.origin(record.when, deployment.source),
    )
