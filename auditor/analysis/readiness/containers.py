"""List the containers that run in production, and give each service the findings about what it runs."""

from collections import defaultdict
from collections.abc import Mapping

from msgspec import UNSET
from msgspec.structs import replace

from auditor.analysis.readiness.cells import Cells
from auditor.analysis.readiness.footprint import Footprint, name_image
from auditor.model.evidence import Evidence
from auditor.model.facts.containers import ACCOUNTED, CONTAINER_STATES, RUNNING_CONTAINERS, RunningContainer
from auditor.model.facts.hosting import Change
from auditor.model.facts.images import RUNNING_COMMIT, RunningCommit
from auditor.model.ids import branch_id, container_of
from auditor.model.readiness import ContainerRow, Mark, ReadinessCell, ReadinessRow, RunningFinding
from auditor.model.record import group_by
from auditor.model.report import Report

_ABOUT_RUNNING = frozenset({RUNNING_COMMIT, RUNNING_CONTAINERS, "delivery_sync", "applied"})
_ABOUT_IMAGES = ("signatures", "digests", "attestations")


class Containers:
    """What runs in the production clusters that were read."""

    def __init__(self, evidence: Evidence, report: Report) -> None:
        self._evidence, self._report, live = evidence, report, evidence.live
        changes = evidence.change.values() if live.running_containers or evidence.running_commit else ()
        self._changes = {(each.branch, each.commit): each for each in changes}
        self._builds = group_by(evidence.running_commit.items(), lambda item: name_image(item[1].reference))
        self._results: dict[str, list[int]] = defaultdict(list)
        """ID of an image or workload, the latter also without its cluster -> the results about it that did not pass."""
        for index, result in enumerate(report.results):
            if result.aspect != "implementation" or result.status in {"pass", "not_applicable"}:
                continue
            kinds = (name.partition(".")[0] for name in report.controls[result.control].reads.get("population", ()))
            if not _ABOUT_RUNNING.isdisjoint(kinds):
                delivery = live.applied.get(result.subject) or live.delivery_sync.get(result.subject)
                for name in {result.subject, *((delivery.workloads or ()) if delivery else ())}:
                    for key in {name, "/".join(name.split("/")[-3:])}:
                        self._results[key].append(index)

    def list_rows(self, services: Mapping[str, Footprint]) -> list[ContainerRow]:
        """Return the inventory, the worst state first."""
        pairs = ((each.id, name) for name, it in services.items() if it.kind == "service" for each in it.workloads)
        owners = group_by(pairs, lambda pair: pair[0])
        rows = (
            self._describe(identity, each, sorted({name for _, name in owners.get(identity, ())}))
            for identity, fact in sorted(self._evidence.live.running_containers.items())
            for each in fact.containers
        )
        return sorted(rows, key=lambda row: CONTAINER_STATES.index(row.state))

    def _describe(self, identity: str, container: RunningContainer, services: list[str]) -> ContainerRow:
        namespace, kind, name = identity.split("/")[-3:]
        at, source = container.git_at, container.commit
        row = ContainerRow(
            cluster=container_of(identity, self._evidence.containers),
            namespace=namespace,
            workload=f"{kind}/{name}",
            container=container.name,
            role=container.role,
            pods=container.pods,
            image=container.image,
            digest=container.digest,
            state=container.state,
            reason=container.reason,
            services=services,
            location=f"{self._evidence.sources[at.source].uri}:{at.line}" if at else "",
        )
        if not source:
            return row
        row = replace(row, repository=source.repository, commit=source.commit)
        change = self._changes.get((branch_id(source.repository, source.branch or ""), source.commit))
        if change is None:
            return row
        approvals = () if change.entered_with else change.approvals or ()  # an approval applies to the last commit
        approvers = sorted({each.by for each in approvals if each.independent and each.current})
        return replace(row, pull_request=change.number, approvers=approvers)

    def complete(self, row: ReadinessRow, service: Footprint, cells: Cells) -> ReadinessRow:
        """Return a row with the commits that it runs, the findings about what it runs, and their effect on its marks."""
        builds = (item for name in service.own_images for item in self._builds.get(name, ()))
        sentences = {identity: self._describe_build(each) for identity, each in builds}
        # A workload of a chart has no cluster, and it is the only trace of a workload that was deleted.
        keys = [each.id if each.cluster else f"{each.namespace}/{each.kind}/{each.name}" for each in service.workloads]
        indexes = sorted({index for key in (*sentences, *keys) for index in self._results.get(key, ())})
        findings = [
            RunningFinding(control=each.control, subject=each.subject, sentence=sentences.get(each.subject, ""))
            for each in (self._report.results[index] for index in indexes)
            if each.findings
        ]
        row = replace(row, running=sorted(set(sentences.values())) or UNSET, running_findings=findings or UNSET)
        for index in (each for each in indexes if self._report.results[each].control == ACCOUNTED):
            row = self._remove_passes(row, index, cells)
        return row

    def _remove_passes(self, row: ReadinessRow, index: int, cells: Cells) -> ReadinessRow:
        """Return a row without the marks that assume that its Pods run the images of their templates."""
        result = self._report.results[index]
        fact = self._evidence.live.running_containers.get(result.subject)
        differs = bool(result.findings and fact and any(each.state == "differs" for each in fact.containers))
        if result.status == "waived" and not differs:  # the waiver explains the container
            return row
        causes = {self._report.gaps[each.gap].kind for each in result.reasons if each.gap is not None}
        if not result.findings and causes == {f"{RUNNING_CONTAINERS}.containers.state"}:  # it is only not traced
            return row
        mark: Mark = "partial" if cells.is_accepted(result) else "unknown"
        reason = result.findings[0].message if result.findings else "It is unknown which containers its Pods run."
        doubted = {
            name: ReadinessCell(
                mark=mark, reason=reason, next_step=cell.next_step, note=cell.note, parts=cell.parts, results=[index]
            )
            for name, cell in row.prerequisites.items()
            if name in _ABOUT_IMAGES and cell.mark == "pass"
        }
        if differs and row.counted not in self._report.services:  # otherwise the count has a path for it
            row = replace(row, people="partial" if mark == "partial" else "fail")
        return replace(row, prerequisites=row.prerequisites | doubted, ready=False)

    def _describe_build(self, built: RunningCommit) -> str:
        name = f"Runs commit {built.commit[:7]}"
        if built.branch is None:
            return f"{name} of an unknown branch."
        if not built.branch:
            branch = f"`{built.default_branch}`" if built.default_branch else "a production branch"
            return f"{name}, which is not on {branch}."
        change = self._changes.get((branch_id(built.repository, built.branch), built.commit))
        return f"{name} of `{built.branch}`, {_describe_approval(change)}."


def _describe_approval(change: Change | None) -> str:
    if change is None or change.entered is None:
        return "approval unknown"
    if change.entered != "pull request":
        return "pushed without a pull request"
    if change.entered_with:
        return f"an intermediate commit of #{change.number}" if change.number else "approval unknown"
    if change.is_approved is None:
        return f"merged in #{change.number}, approval unknown"
    if change.is_approved:
        return f"approved in #{change.number}"
    return f"merged in #{change.number} without an independent approval"
