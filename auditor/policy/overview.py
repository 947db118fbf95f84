"""The parts of a report that depend only on the evidence."""

from msgspec import Struct

from auditor.analysis.scope.declared import matches_any
from auditor.evidence import hashes
from auditor.evidence.compressed import candidates
from auditor.model.evidence import Evidence
from auditor.model.place import Source


class Overview(Struct, frozen=True):
    """The hashes of the evidence, and the fields of `Report` with the same names."""

    hashes: tuple[str, str]
    sources: dict[str, Source]
    other_namespaces: list[str]
    namespaces_by_secret: list[str]


def overview_of(evidence: Evidence) -> Overview:
    """Return the overview of the evidence."""
    sources = {identity: evidence.sources[identity] for identity in sorted(evidence.sources)}
    return Overview(hashes(evidence), sources, *_namespaces(evidence))


def _namespaces(evidence: Evidence) -> tuple[list[str], list[str]]:
    """Return the namespaces that are not production namespaces but have workloads or deployments. The second list
    contains those that jobs access with a production secret."""
    jobs, workloads, production = evidence.job, evidence.workload, evidence.scope.production
    plain: set[str | None] = {workloads[name].namespace for name in workloads}
    secret: set[str | None] = set()
    for _, job in candidates(jobs, "verb", "deploy"):
        for touch in job.touches or ():
            if touch.verb == "deploy":
                (secret if matches_any(production.secrets, touch.credential) else plain).add(touch.namespace)
    called = {name for name in {*plain, *secret} if name and matches_any(production.namespaces, name)} | {None, ""}
    return sorted(name for name in plain - secret - called if name), sorted(name for name in secret - called if name)
