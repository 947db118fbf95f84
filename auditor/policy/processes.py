"""Apply `processes` in METADATA: a control is not applicable to the resources of services with another process."""

from collections.abc import Collection
from functools import cache, partial

from auditor.analysis.scope.services import get_process
from auditor.model.control import Control, Process
from auditor.model.evidence import Evidence
from auditor.model.record import ORGANIZATION
from auditor.policy.fold import SubjectResult
from auditor.words import join_quoted


class ServiceProcesses:
    """The process of each repository in the evidence."""

    def __init__(self, evidence: Evidence) -> None:
        self._containers = evidence.containers
        self._of = cache(partial(get_process, evidence.scope))
        self._default: Process = evidence.scope.process or "gated"
        repositories = (name for name, kind in evidence.containers.items() if kind == "repository")
        self._used = sorted(set(map(self._of, repositories))) or [self._default]

    def find_exclusion(self, control: Control) -> SubjectResult | None:
        """Return the result of a control that applies to no repository, None if it applies to one."""
        if any(process in control.processes for process in self._used):
            return None
        return SubjectResult("*", ORGANIZATION, "not_applicable", process=self._used[0])

    def apply(
        self, control: Control, results: list[SubjectResult], subjects: Collection[str]
    ) -> tuple[list[SubjectResult], int]:
        """Return the results of a control, and the number of `subjects` that it applies to."""
        if not control.is_limited:
            return results, len(subjects)
        results = [self._apply_to(control, result) for result in results]
        return results, len(subjects) - sum(result.subject in subjects for result in results if result.process)

    def _apply_to(self, control: Control, result: SubjectResult) -> SubjectResult:
        if self._containers.get(result.container) == "repository":
            processes = [self._of(result.container)]
        elif result.status == "unknown" and result.container == ORGANIZATION:  # it can be another repository
            processes = [*self._used, self._of(result.subject)]
        else:
            processes = self._used
        if any(process in control.processes for process in processes):
            return result
        return SubjectResult(result.subject, result.container, "not_applicable", process=processes[0])


def describe_exclusion(control: Control, process: Process) -> str:
    """Return why a control is not applicable to a service."""
    return f"The process is `{process}`, and this control applies only to {join_quoted(control.processes)}."
