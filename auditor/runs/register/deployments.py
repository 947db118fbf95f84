"""The test "deployed with approval", or "deployed as reviewed" under the process `reviewed`. An approval that the
controls reject does not count here either."""

from collections.abc import Iterator, Sequence
from typing import NamedTuple

from msgspec.structs import replace

from auditor.model.accounts import AccountIndex
from auditor.model.readings import ChangeRecord, DeploymentApprover, DeploymentRecord
from auditor.model.register import RowDeployment, TestResult, TestStatus
from auditor.runs.register.ancestry import AncestryTest
from auditor.runs.register.facts import Deployment, Repository
from auditor.runs.register.processes import Declarations
from auditor.runs.register.shipping import MAX_UNCERTAIN, Listing, Route
from auditor.runs.register.waivers import Waivers
from auditor.runs.register.words import explain, join_names, name_deployment, unknown
from auditor.words import plural

_WORST_FIRST: tuple[TestStatus, ...] = ("fail", "unknown", "waived", "not_applicable", "pass")
_HARMLESS = ("not_applicable", "pass")
_APPROVED = "duties.deployments_approved"
_AUTHOR_EXCLUDED = "duties.author_exclusion_in_force"
_CONTRIBUTED, _WROTE = "contributed to the change", "wrote a deployed commit"
_NO_DEPLOYMENTS = (
    "No source lists a deployment of this repository to production. Check `scope.production.environments`, or add the "
    "system that deploys it to `sources`."
)
_NO_JOB_DEPLOYMENTS = (
    "No source lists a deployment of this repository to production. GitHub records only jobs with an `environment`. "
    "Set one that `scope.production.environments` lists."
)


class Deployed(NamedTuple):
    """Where a change was deployed, and the result of the test."""

    result: TestResult
    deployments: list[RowDeployment]
    unknown: str = ""
    """Why it is unknown whether the change was deployed."""
    unrecorded_system: str = ""


type _Objections = list[tuple[DeploymentApprover, str]]
"""Each approver, and why their approval does not count; "" if no reason is known."""


class DeploymentTest:
    """Tests the deployments of a repository."""

    def __init__(
        self, repository: Repository, declarations: Declarations, people: AccountIndex, waivers: Waivers
    ) -> None:
        self._declarations, self._people, self._waivers = declarations, people, waivers
        self._listing = Listing(repository, "deployments")
        self._ancestry = AncestryTest(repository, declarations, waivers)
        self._has_deployments = bool(repository.deployments) or self._listing.has_earlier

    def evaluate(self, change: ChangeRecord, routes: list[Route[Deployment]], review: Sequence[TestResult]) -> Deployed:
        """Return whether each deployment that took a change to production followed the process. `review`: the results
        of the tests B and C."""
        firsts = [route.first for route in routes if route.first is not None]
        attempts = [self._judge(attempt, change) for route in routes for attempt in route.attempts]
        results = [self._judge(first, change) for first in firsts]
        results += [result for result in attempts if result.status not in _HARMLESS]
        last = max((first.record.when for first in firsts), default="")
        doubts = [self._listing.find_gap(change.merged_at, last), *(self._doubt(route, change) for route in routes)]
        doubt = next(filter(None, doubts), "" if self._has_deployments else self._explain_absence())
        results += [unknown(doubt)] if doubt else []
        process = self._declarations.find_process(change.merged_at)
        if any(self._declarations.is_reviewed(first.record, process) for first in firsts):
            results += _repeat_review(review)
        rows = [first.to_row(self._declarations.find_system(first.record)) for first in firsts]
        if not results:
            return self._describe_undeployed()
        status = min((result.status for result in results), key=_WORST_FIRST.index)
        worst = [result for result in results if result.status == status]
        worst = [result for result in worst if result.cause != "review"] or worst[:1]
        result = TestResult(
            status=status,
            detail=" ".join(list(dict.fromkeys(result.detail for result in worst))[:3]),
            origin=worst[0].origin,
            waiver=" ".join(dict.fromkeys(result.waiver for result in worst if result.waiver)),
            cause=worst[0].cause,
        )
        return Deployed(result, rows, "" if rows else doubt)

    def _explain_absence(self) -> str:
        """Return why it is an open question that the repository has no deployment. "" if its entry explains it."""
        entry = self._declarations.entry
        if entry is None:
            return _NO_DEPLOYMENTS
        if entry.environment:
            hint = f"Correct `environment` in `services`, or remove it if {entry.deployed_by} records no deployments."
            return f"GitHub has no record of a deployment to `{entry.environment}`. {hint}"
        return _NO_JOB_DEPLOYMENTS if entry.jobs and not entry.deployed_by else ""

    def _describe_undeployed(self) -> Deployed:
        """Return the result of a change that no recorded deployment contains."""
        system = self._declarations.system
        if system and not self._declarations.has_system_records:
            detail = f"GitHub has no records of the deployments by {system}."
            return Deployed(TestResult(status="not_applicable", detail=detail), [], unrecorded_system=system)
        if not self._has_deployments:
            detail = "No deployment is recorded, and `services` lists no job or other system for this repository."
            return Deployed(TestResult(status="not_applicable", detail=detail), [])
        return Deployed(TestResult(status="pending", detail="The change is not deployed yet."), [])

    def _doubt(self, route: Route[Deployment], change: ChangeRecord) -> str:
        """Return why a deployment of another commit leaves the result open. It does not if it was approved, and the
        change is known to be deployed."""
        is_open = route.first is None or len(route.uncertain) >= MAX_UNCERTAIN
        for deployment in route.uncertain:
            record = deployment.record
            if (is_open and record.outcome == "succeeded") or self._judge(deployment, change).status not in _HARMLESS:
                commit = f"Its commit {record.commit[:7]} is not among the commits that were read from this branch."
                reason = commit if record.commit else "Its commit is unknown."
                return f"{name_deployment(record)} may contain the change. {reason}"
        return ""

    def _judge(self, deployment: Deployment, change: ChangeRecord) -> TestResult:
        """Return the result of one deployment, without the review of the change."""
        record = deployment.record
        is_reviewed = self._declarations.is_reviewed(record, self._declarations.find_process(change.merged_at))
        system = self._declarations.find_system(record)
        outside = self._ancestry.evaluate(deployment, is_reviewed=is_reviewed)
        if not is_reviewed and not system:
            results = filter(None, [outside, self._evaluate_approvals(deployment, change)])
            return min(results, key=lambda result: _WORST_FIRST.index(result.status))
        if outside is not None:
            return outside
        origin = deployment.seen.origin(record.when, deployment.source)
        if is_reviewed:
            detail = f"{name_deployment(record)} has commit {record.commit[:7]}, which is on a production branch."
            return TestResult(status="pass", detail=detail, origin=origin)
        detail = f"{name_deployment(record)} was made by {system}. Approval gates on GitHub do not apply to it."
        return TestResult(status="not_applicable", detail=detail, origin=origin)

    def _evaluate_approvals(self, deployment: Deployment, change: ChangeRecord) -> TestResult:
        record = deployment.record
        origin = deployment.approvals_seen.origin(record.when, deployment.source)
        objections = [(approver, self._objection(approver, record, change)) for approver in record.approvers or ()]
        deviations = [
            self._waivers.apply(
                TestResult(status="fail", detail=f"{name_deployment(record)} {predicate}", origin=origin),
                [control],
                record.id,
                record.when,
            )
            for control, predicate in self._list_deviations(record, objections)
        ]
        if deviations:
            return min(deviations, key=lambda result: _WORST_FIRST.index(result.status))
        if doubt := _describe_doubt(record, objections):
            return unknown(f"{name_deployment(record)} {doubt}")
        return TestResult(
            status="pass", detail=f"{name_deployment(record)} {_describe_approval(record, objections)}", origin=origin
        )

    def _list_deviations(self, record: DeploymentRecord, objections: _Objections) -> Iterator[tuple[str, str]]:
        """Yield each control that a deployment fails, with the rest of a sentence about the deployment."""
        if record.bypass:
            yield "duties.no_gate_bypass", f"{record.bypass.removesuffix('.')}."
        elif record.approvers == []:
            reason = "" if record.required else " The environment required none."
            if record.creator:
                reason = (
                    f" It was recorded by {record.creator}. If another system deploys, set `deployed_by` in `services`."
                )
            yield _APPROVED, f"had no approval.{reason}"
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


def _repeat_review(review: Sequence[TestResult]) -> list[TestResult]:
    """Return the results of the review that keep a deployed change from passing."""
    return [
        replace(result, detail=f"The change was deployed, but did not pass test {letter}.", cause="review")
        for letter, result in zip("BC", review, strict=True)
        if result.status not in _HARMLESS
    ]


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
