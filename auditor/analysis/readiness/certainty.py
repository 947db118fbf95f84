"""Keep only the marks that are the same for each answer to the open questions about production.

A service without proof of production loses its ✓. A ? becomes a ✕ if no answer could provide the prerequisite. A missing
admission policy is never such a case, because policies can be in any other repository.
"""

from msgspec.structs import replace

from auditor.analysis.readiness.candidates import is_auxiliary_folder
from auditor.analysis.readiness.cells import Cells
from auditor.analysis.readiness.footprint import Footprint
from auditor.analysis.vocabulary.words import split_words
from auditor.model.evidence import Evidence
from auditor.model.ids import local_name, repository_of
from auditor.model.readiness import ReadinessCell, ReadinessRow
from auditor.model.record import group_by
from auditor.model.report import Report

_FIXES = {
    "signatures": "Sign the image. For the steps, run `auditor explain signatures`.",
    "attestations": "Attest the SBOM and the provenance. For the steps, run `auditor explain SBOM`.",
    "digests": "Deploy the image by digest. For the steps, run `auditor explain digests`.",
    "rollouts": "Release the service in steps. For the steps, run `auditor explain rollouts`.",
}
_TAGS = "Each manifest of the service has a tag, and no file sets a digest."
_ELSEWHERE = "A job deploys to an unknown target, which may be production."
_UNPROVEN = "But nothing that was read shows that this is what production runs."


class Certainty:
    """Corrects the rows of services."""

    def __init__(self, evidence: Evidence, report: Report, cells: Cells) -> None:
        self._evidence, self._results, self._postponed = evidence, report.results, cells.list_postponed()
        self._confirmed = {index for index in cells.not_passed if report.results[index].confirmed_by}
        self._jobs = group_by(evidence.job, repository_of)
        self._unread = {repository_of(gap.path) for gap in evidence.gaps if gap.kind in ("job", "pipeline")}
        has_rollouts = evidence.rollout or evidence.live.rollout
        self._may_have_rollouts = bool(has_rollouts) or not all(
            self._lacks(it, "rollouts") for it in evidence.repository
        )

    def correct(self, row: ReadinessRow, service: Footprint) -> ReadinessRow:
        """Return a row with the marks that are certain."""
        cells = {family: self._correct_cell(cell, family, service) for family, cell in row.prerequisites.items()}
        digests = cells["digests"]
        if elsewhere := [index for index in digests.results if self._may_deploy_elsewhere(index)][:1]:
            is_cause = digests.mark == "unknown" and elsewhere == digests.results[:1]
            reason, step = (digests.reason, digests.next_step) if is_cause else (_ELSEWHERE, "")
            doubt = ReadinessCell(mark="unknown", reason=reason, next_step=step, results=elsewhere)
            for family in (each for each in _FIXES if cells[each].mark == "pass"):
                cells[family] = replace(doubt, parts=cells[family].parts)
        row = replace(row, prerequisites=cells)
        if service.is_proven:
            return row
        return replace(row, ready=False, people="unknown" if row.people in ("pass", "not_evaluated") else row.people)

    def _correct_cell(self, cell: ReadinessCell, family: str, service: Footprint) -> ReadinessCell:
        if cell.mark == "pass" and not service.is_proven and (family != "migrations" or self._may_migrate(service)):
            step = f"Add the manifests or the cluster of `{service.name}` to `sources` in auditor.yaml."
            reason = f"{cell.reason} {_UNPROVEN}"
            return ReadinessCell(mark="unknown", reason=reason, next_step=step, parts=cell.parts, results=cell.results)
        is_open = cell.mark == "unknown" and "excluded" not in cell.parts.values() and family not in self._postponed
        if is_open and self._confirmed.isdisjoint(cell.results) and (reason := self._explain_absence(family, service)):
            return replace(cell, mark="fail", reason=reason, next_step=_FIXES[family])
        return cell

    def _may_deploy_elsewhere(self, index: int) -> bool:
        """Return whether a result is unknown for a job that deploys to an unknown target, where the known policies and
        rollouts may not apply."""
        result = self._results[index]
        job = self._evidence.job.get(result.subject) if result.status == "unknown" and not result.confirmed_by else None
        reasons = (each.production_reason for each in (job and job.touches) or () if each.verb == "deploy")
        return any(reason and reason.rule == "unknown-target" for reason in reasons)

    def _may_migrate(self, service: Footprint) -> bool:
        """Return whether its migrations may be those of another service, or run by a command that was not evaluated."""
        others = (job for job in self._list_jobs(service) if job not in service.migrating_jobs)
        touches = (touch for job in others for touch in self._evidence.job[job].touches or ())
        return (
            (service.is_assumed and service.shares_migrations)
            or any(each.migrates_for is not None or each.unsafe_migrations for each in service.possible_workloads)
            or any(touch.verb == "migrate" for touch in touches)
        )

    def _list_jobs(self, service: Footprint) -> list[str]:
        return [job for name in service.repositories or [service.name] for job in self._jobs.get(name, ())]

    def _lacks(self, repository: str, family: str) -> bool:
        """Return whether a repository was searched, and none of its files names a tool for a prerequisite."""
        fact = self._evidence.repository.get(repository)
        return fact is not None and family in (fact.without_tools or ())

    def _explain_absence(self, family: str, service: Footprint) -> str:
        """Return why a service certainly lacks a prerequisite, "" if it may have it."""
        if not all(self._lacks(name, family) for name in service.repositories or [service.name]):
            return ""
        if family == "rollouts":
            name = "" if self._may_have_rollouts else self._find_deployment(service)
            return f"`{name}` is a plain Deployment, and no file has a Rollout or Canary." if name else ""
        if family == "digests":
            return _TAGS if self._runs_tags(service) else ""
        return self._explain_missing_proof(family, service)

    def _find_deployment(self, service: Footprint) -> str:
        """Return a Deployment of a service, or the file with its template."""
        if workloads := service.workloads or service.possible_workloads:
            return next((each.name for each in workloads if each.kind == "Deployment"), "")
        if service.other_platforms or service.image_platforms or service.home not in self._evidence.repository:
            return ""
        words = set(split_words(service.name.partition(":")[2]))  # none for the only service of a repository
        for path in self._evidence.repository[service.home].deployment_files or ():
            is_own = words.issubset(split_words(path.lower()))
            if is_own and not is_auxiliary_folder(path.rpartition("/")[0], service.home):
                return path
        return ""

    def _runs_tags(self, service: Footprint) -> bool:
        """Return whether each workload has a tag, and the delivery or the jobs that apply it were read."""
        workloads = service.workloads or service.possible_workloads
        if not (workloads and all(each.has_tag for each in workloads)):
            return False
        jobs = [self._evidence.job[job] for job in self._list_jobs(service)]
        deployments = [touch for job in jobs for touch in job.touches or () if touch.verb == "deploy"]
        return service.is_only_synced or (bool(deployments) and not any(each.unread for each in deployments))

    def _explain_missing_proof(self, family: str, service: Footprint) -> str:
        """Return which job pushes the image, if each job of its repositories was read, and none signs or attests."""
        pushing = sorted(job for jobs in service.builders.values() for job in jobs if job in self._evidence.job)
        repositories = [self._evidence.repository[name] for name in service.repositories or [service.name]]
        if not pushing or any(each.other_pipelines is None for each in repositories):
            return ""
        pipelines = {self._evidence.job[job].pipeline for job in pushing}
        for job in map(self._evidence.job.__getitem__, self._list_jobs(service)):
            proofs = job.signs if family == "signatures" else job.attests
            if proofs or job.possible_release or (proofs is None and job.pipeline in pipelines):
                return ""
        if not self._unread.isdisjoint(map(repository_of, pushing)):
            return ""
        verb = "signs" if family == "signatures" else "attests"
        return f"`{local_name(pushing[0])}` pushes the image, and no job or script {verb} it."
