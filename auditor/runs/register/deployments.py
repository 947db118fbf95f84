"""The test "deployed with approval". An approval that the controls reject does not count here either."""

from __future__ import annotations

from collections.abc import Iterator
from typing import NamedTuple

from auditor.model.readings import ChangeRecord, DeploymentApprover, DeploymentRecord
from auditor.model.register import RowDeployment, TestResult, TestStatus
from auditor.reports.common.words import format_time
from auditor.runs.register.facts import Deployment
from auditor.runs.register.people import People
from auditor.runs.register.shipping import MAX_UNCERTAIN, Listing, Route
from auditor.runs.register.waivers import Waivers
from auditor.runs.register.words import explain, join_names, unknown
from auditor.words import plural

_WORST_FIRST: tuple[TestStatus, ...] = ("fail", "unknown", "waived", "pass")
_APPROVED = "duties.deployments_approved"
_AUTHOR_EXCLUDED = "duties.author_exclusion_in_force"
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


_Objections = list[tuple[DeploymentApprover, str]]
"""Each approver, and why their approval does not count; "" if no reason is known."""


class DeploymentTest:
    """Tests the deployments of a repository."""

    def __init__(self, listing: Listing, people: People, waivers: Waivers, *, has_deployments: bool) -> None:
        self._listing, self._people, self._waivers = listing, people, waivers
        self._has_deployments = has_deployments or listing.has_earlier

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
        origin = deployment.approvals_seen.origin(record.when, deployment.source)
        objections = [(approver, self._objection(approver, record, change)) for approver in record.approvers or ()]
        deviations = [
            self._waivers.apply(
                TestResult(status="fail", detail=f"{_name(record)} {predicate}", origin=origin),
                [control],
                record.id,
                record.when,
            )
            for control, predicate in self._list_deviations(record, objections)
        ]
        if deviations:
            return min(deviations, key=lambda result: _WORST_FIRST.index(result.status))
        if doubt := _describe_doubt(record, objections):
            return unknown(f"{_name(record)} {doubt}")
        return TestResult(
            status="pass", detail=f"{_name(record)} {_describe_approval(record, objections)}", origin=origin
        )

    def _list_deviations(self, record: DeploymentRecord, objections: _Objections) -> Iterator[tuple[str, str]]:
        """Yield each control that a deployment fails, with the rest of a sentence about the deployment."""
        if record.bypass:
            yield "duties.no_gate_bypass", f"{record.bypass.removesuffix('.')}."
        elif record.approvers == []:
            yield _APPROVED, "had no approval." + ("" if record.required else " The environment required none.")
        if not objections:
            return
        if record.product == "gocdnext":  # authors count for a gate, but fail a control of their own
            authors = [(approver, why) for approver, why in objections if why in {_CONTRIBUTED, _WROTE}]
            if authors:
                yield _AUTHOR_EXCLUDED, f"was approved by {_name_excluded(authors)}."
            objections = [(approver, "" if (approver, why) in authors else why) for approver, why in objections]
        for gate, required in (record.gates or {"": record.required}).items():
            of_gate = [(approver, why) for approver, why in objections if not gate or approver.gate == gate]
            people = len({self._people.person(approver.by) for approver, why in of_gate if not why})
            count, place = min(people, 1) if record.one_of else people, f", at gate `{gate}`" if gate else ""
            if of_gate and not count:
                yield _APPROVED, f"was approved only by {_name_excluded(of_gate)}{place}."
            elif count < required:
                approvals = plural(count, "independent approval")
                yield _APPROVED, f"had {approvals}, not {required}{place}.{_mention_excluded(of_gate)}"

    def _objection(self, approver: DeploymentApprover, record: DeploymentRecord, change: ChangeRecord) -> str:
        """Return why an approval does not count for a change, or "" if no reason is known."""
        if approver.machine or self._people.is_machine(approver.by):
            return "is a bot"
        contributors = change.approvals.contributors if change.approvals is not None else []
        is_pusher = not change.number and self._people.person(change.merged_by) == self._people.person(approver.by)
        if is_pusher or self._people.find_contributor(approver.by, contributors) is not None:
            return _CONTRIBUTED
        if approver.started and record.product != "gocdnext":
            return "started the run"
        return _WROTE if approver.author else ""


def _describe_doubt(record: DeploymentRecord, objections: _Objections) -> str:
    """Return why a deployment without a deviation does not pass, as the rest of a sentence. "" if it passes."""
    if record.approvers is None:
        return f"has unknown approvers. {explain(record.unread)}"
    if record.one_of and (excluded := _name_excluded(objections, "or")):
        return f"may have been approved by {excluded}."
    if unclear := join_names(approver.by for approver in record.approvers if approver.author is None):
        reason = "Not all authors of the deployed commits are known."
        if record.product == "gocdnext":
            reason = "Add the accounts of approvers and authors to `scope.people`."
        return f"was approved by {unclear}, who may have written a deployed commit. {explain(record.unread, reason)}"
    if record.unread is not None:
        names = _name_valid(record, objections)
        return f"was approved by {names}, but a bypass is not ruled out. {explain(record.unread)}"
    return ""


def _describe_approval(record: DeploymentRecord, objections: _Objections) -> str:
    started = join_names(approver.by for approver, why in objections if approver.started and not why)
    text = f"was approved by {_name_valid(record, objections)}.{_mention_excluded(objections)}"
    return f"{text} The run was started by {started}." if started else text


def _name_valid(record: DeploymentRecord, objections: _Objections) -> str:
    names = [approver.by for approver, why in objections if not why]
    return ("one of " if record.one_of and len(names) > 1 else "") + join_names(names)


def _name_excluded(objections: _Objections, conjunction: str = "and") -> str:
    return f", {conjunction} by ".join(
        dict.fromkeys(f"{approver.by}, who {why}" for approver, why in objections if why)
    )


def _mention_excluded(objections: _Objections) -> str:
    excluded = _name_excluded(objections)
    return f" It was also approved by {excluded}." if excluded else ""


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
