"""State why something that seems to deploy has no row in the table of services."""

from collections.abc import Iterator

from auditor.analysis.readiness.services import Services
from auditor.evidence.compressed import with_entries
from auditor.model.evidence import Evidence
from auditor.model.ids import container_of
from auditor.model.readiness import Unlisted
from auditor.words import sentence


def list_unlisted(services: Services, evidence: Evidence) -> Iterator[Unlisted]:
    """Yield the first reason for each repository without a service, each delivery whose source was not read, and each
    namespace that `auditor.yaml` omits."""
    scope = evidence.scope
    for name in scope.running.unlisted if scope.running else ():
        reason = "This namespace runs a first-party image, but is not in `scope.production.namespaces`."
        yield Unlisted(name=name, reason=reason, at=scope.places.get("production.namespaces"))
    explained = {name for name, each in services.footprints.items() if each.kind == "service"}
    explained.update(name for name, own in services.of_repository.items() if own)
    for repository, unlisted in _list_files(evidence):
        if repository not in explained:
            explained.add(repository)
            yield unlisted
    for delivery in {each.name: each for found in services.synced.unread.values() for each in found}.values():
        reason = f"This {delivery.kind} deploys `{delivery.path}` from `{delivery.source}`, which was not read."
        yield Unlisted(name=delivery.name, reason=reason, at=delivery.at)


def _list_files(evidence: Evidence) -> Iterator[tuple[str, Unlisted]]:
    """Yield the deployments that never run, and the pipeline files that their CI system rejects."""
    for identity, file in with_entries(evidence.pipeline_file, "skipped_deployments", "refused"):
        name = container_of(identity, evidence.containers)
        for remark in file.skipped_deployments or ():
            yield name, Unlisted(name=name, reason=remark.message, at=remark.at)
        for remark in file.refused or ():
            reason = sentence(f"{file.product} rejects `{identity.rpartition('/')[2]}`: {remark.message}")
            yield name, Unlisted(name=name, reason=reason, at=remark.at)
