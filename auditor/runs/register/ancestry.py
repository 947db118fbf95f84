"""Whether a deployed commit is on a production branch, and the rows for changes outside the known paths."""

from collections.abc import Iterator
from typing import get_args

from msgspec import UNSET

from auditor.model.readings import DeploymentRecord, Unread
from auditor.model.register import Row, RowStatus, TestName, TestResult
from auditor.runs.register.facts import Deployment, Repository
from auditor.runs.register.intervals import Interval
from auditor.runs.register.processes import Declarations
from auditor.runs.register.waivers import Waivers
from auditor.runs.register.words import explain, name_deployment, unknown

WAIVED_BY = ("duties.no_gate_bypass",)
"""Controls whose waivers cover a change outside the known paths."""
_NO_CHANGE = TestResult(status="not_applicable", detail="The commit is not a change to a production branch.")


class AncestryTest:
    """Tests the deployed commits of a repository."""

    def __init__(self, repository: Repository, declarations: Declarations, waivers: Waivers) -> None:
        self._repository, self._declarations, self._waivers = repository, declarations, waivers

    def evaluate(self, deployment: Deployment, *, is_reviewed: bool) -> TestResult | None:
        """Return the result of a deployment whose commit is not known to be on a production branch. None for others,
        and for known jobs under `gated`, where the approval decides."""
        record = deployment.record
        is_known_job = record.creator is UNSET and not record.unknown_workflow
        is_ignored = record.outcome != "succeeded" if record.creator else is_known_job and not is_reviewed
        if is_ignored or self._is_on_branch(record) or (record.ancestry == "tag" and not is_reviewed):
            return None
        name, commit = name_deployment(record), f"commit {record.commit[:7]}" if record.commit else "an unknown commit"
        if record.ancestry == "tag":
            hint = "To test its review, add the branch that contains it to `scope.production.branches`."
            return unknown(f"{name} has {commit}, which has a release tag, but is on no production branch. {hint}")
        if record.ancestry != "none":
            reason = explain(record.ancestry if isinstance(record.ancestry, Unread) else None, "")
            return unknown(f"{name} has {commit}, which is not known to be on a production branch. {reason}".strip())
        found = f"{name} has {commit}, which was on no production branch and has no protected release tag."
        if record.creator is None and not is_reviewed:
            return None if record.approvers else unknown(f"{found} It is unknown whether a job made the deployment.")
        if record.creator:
            found += f" It was recorded by {record.creator}."
        elif record.unknown_workflow:
            found += f" Its workflow `{record.unknown_workflow}` is not on the default branch."
        result = TestResult(
            status="fail",
            detail=found,
            origin=deployment.seen.origin(record.when, deployment.source),
            cause="outside",
        )
        return self._waivers.apply(result, WAIVED_BY, record.id, record.when)

    def _is_on_branch(self, record: DeploymentRecord) -> bool:
        """Return whether a production branch contains the commit. The register has a row for a commit that a force
        push removed, so such a commit counts too. A commit that was merged only after it was found outside does not."""
        for branch in self._repository.branches.values():
            if (change := branch.changes.get(branch.owners.get(record.commit, ""))) is not None:
                return record.ancestry != "none" or change.record.merged_at <= record.when
        is_base = bool(record.commit) and any(base.commit == record.commit for base in record.bases.values())
        return record.ancestry == "branch" or (is_base and record.ancestry != "none")

    def list_rows(self, period: Interval) -> Iterator[Row]:
        """Yield a row for each deployment of a period whose commit is, or may be, outside the known paths."""
        for deployment in self._repository.deployments.values():
            record = deployment.record
            if period[0] <= record.when < period[1] and (record.ancestry or record.bases):
                is_reviewed = self._declarations.is_reviewed(record, self._declarations.find_process(record.when))
                if (result := self.evaluate(deployment, is_reviewed=is_reviewed)) is not None:
                    yield self._build_row(deployment, result)

    def _build_row(self, deployment: Deployment, result: TestResult) -> Row:
        record = deployment.record
        system = self._declarations.find_system(record)
        tests: dict[TestName, TestResult] = dict.fromkeys(get_args(TestName), _NO_CHANGE)
        tests = self._waivers.apply_to_row(record.id, record.when, tests | {"deployed_with_approval": result})
        return Row(
            id=record.id,
            repository=self._repository.name,
            branch="",
            number=0,
            commit=record.commit,
            title=f"Deployment to {record.environment}",
            page=record.page,
            tickets=[],
            contributors=[],
            reviews=[],
            merged_by=record.creator or "",
            merged_at=record.when,
            checks=[],
            rule="",
            release=None,
            digest=record.digest,
            deployments=[deployment.to_row(system)] if record.outcome == "succeeded" else [],
            tests=tests,
            status=next(status for status in get_args(RowStatus) if status == tests["deployed_with_approval"].status),
            origin=deployment.seen.origin(record.when, deployment.source),
            process="reviewed" if self._declarations.find_process(record.when).name == "reviewed" else UNSET,
            is_deployment=True,
        )
