"""Find the resources of a replaced control that its replacement does not cover. They get an unknown result, because a
replacement without results would otherwise hide their findings."""

from collections.abc import Collection, Iterable, Iterator, Mapping
from functools import cached_property

from auditor.analysis.custom_proofs import list_covering
from auditor.analysis.readiness.inventory import Inventory
from auditor.analysis.readiness.owners import ServiceOwners
from auditor.analysis.readiness.services import Services
from auditor.model.control import Control
from auditor.model.evidence import KINDS, Evidence
from auditor.model.ids import resource_id
from auditor.model.place import At
from auditor.model.report import Result
from auditor.policy.fold import Failure, SubjectResult


class Coverage:
    """A result covers its own resource and everything in it. That of a repository also covers what belongs to its
    services in clusters and registries."""

    def __init__(self, evidence: Evidence, controls: Mapping[str, Control]) -> None:
        self._evidence, self._controls = evidence, controls

    def find_uncovered(
        self, own: Collection[SubjectResult], replaced: Iterable[tuple[Control, SubjectResult]]
    ) -> list[SubjectResult]:
        """Return an unknown result for each result of the replaced controls that no result in `own` covers."""
        subjects = {resource_id(each.subject) for each in own if each.status != "not_applicable"}
        has_repositories = any(self._evidence.containers.get(each) == "repository" for each in subjects)
        found: dict[str, SubjectResult] = {}
        for control, result in replaced:
            subject = resource_id(result.subject)
            if subject in found or result.status == "not_applicable" or not subjects.isdisjoint(list_covering(subject)):
                continue
            if not (has_repositories and self._covers_services(subjects, control, subject, result.container)):
                found[subject] = self._doubt(control, subject, result)
        return list(found.values())

    def _covers_services(self, subjects: set[str], control: Control, subject: str, container: str) -> bool:
        result = Result(control=control.id, aspect="design", subject=subject, container=container, status="pass")
        rows = [self._services.footprints[name] for name in self._owners.find(result)]
        services = [each for each in rows if each.kind == "service" and each.is_proven]
        if not services:  # such as a namespace in which no service runs
            return self._evidence.containers.get(container) != "repository"
        return all(not subjects.isdisjoint({each.home, *each.repositories}) for each in services)

    def _doubt(self, control: Control, subject: str, result: SubjectResult) -> SubjectResult:
        own = control.replaced_by
        failure = Failure(
            subject=subject,
            message=f"Your control `{own}` replaces `{control.id}`, but has no result for `{subject}`.",
            at=next((each.at for each in result.failures), None) or next(self._locate(result.subject), At(source="")),
            fix=f"Add this resource, or its namespace, repository or cluster, to the `subjects` of `{own}`.",
        )
        return SubjectResult(subject, result.container, "unknown", uncertain=(failure,), gaps=result.gaps)

    def _locate(self, subject: str) -> Iterator[At]:
        sides = (self._evidence, self._evidence.live)
        facts = (getattr(side, kind).get(subject) for side in sides for kind in KINDS)
        return (fact.at for fact in facts if fact is not None)

    @cached_property
    def _services(self) -> Services:
        return Services(Inventory(self._evidence, self._evidence.sources), self._evidence)

    @cached_property
    def _owners(self) -> ServiceOwners:
        return ServiceOwners(self._services, self._evidence, self._controls)
