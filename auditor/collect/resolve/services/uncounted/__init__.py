"""Add a question about a job that was not counted. Only the counts of all services show which jobs these are."""

from msgspec.structs import replace

from auditor.collect.resolve.services.audit import Audit
from auditor.model.facts.services import Service
from auditor.model.gap import Gap


def add_question(audit: Audit, repository: str, doubt: Gap) -> list[tuple[str, Service] | Gap]:
    """Return the gap for a doubt, and the service for which one person may now be enough. The kinds of gaps are those
    of `counting`."""
    if not audit.is_in_scope(repository):
        return []
    service: Service | None = audit.facts["service"].get(repository)
    lacks_github = any(each.unconfigured for each in audit.explain_unhosted(repository))
    gap = replace(doubt, path=repository, unconfigured=lacks_github)
    if service is None:
        return [gap]
    if bypass := service.declared_bypass:
        service = replace(service, declared_bypass=replace(bypass, least=1))
    if service.most == 1 or lacks_github:  # the result stays, but a check must see a new question
        return [(repository, service), replace(gap, kind="service.assumptions", unconfigured=True)]
    return [(repository, replace(service, least=1, exact=None)), replace(gap, kind="service.exact")]
