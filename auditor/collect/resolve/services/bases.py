"""Determine the basis of each production job: whether it is declared, observed, named or assumed."""

from collections.abc import Container, Iterable, Iterator, Mapping, Sequence
from typing import get_args

from msgspec import UNSET
from msgspec.structs import replace

from auditor.analysis.production.changes import has_declared_targets
from auditor.analysis.production.rules import RULES
from auditor.analysis.scope.declared import find_job_declaration, list_targets, matches_any, on_production
from auditor.analysis.vocabulary.stages import names_production
from auditor.collect.resolve.services import packages
from auditor.collect.resolve.services.production_jobs import SelectedJob
from auditor.evidence.compressed import candidates
from auditor.model.configuration import Scope
from auditor.model.facts.actions import Touch
from auditor.model.facts.pipelines import Basis, Job
from auditor.model.facts.services import Service
from auditor.model.gap import Gap
from auditor.model.ids import join_id
from auditor.model.record import Fact

type _Item = tuple[str, Fact] | Gap


def find_basis(item: SelectedJob, changes: Sequence[Touch], scope: Scope, confirmed: Container[str]) -> Basis:
    """Return why a job counts as production. `changes`: its own, or those of the jobs that it starts. `confirmed`: the
    jobs that deployment records show."""
    if find_job_declaration(item.identity, scope) == "production":
        return "declared"
    if item.job.environment and item.identity in confirmed:
        return "observed"
    has_environment = packages.is_declared(item.job, scope) and _is_certain([item.job.environment], scope)
    return "named" if has_environment or any(_is_named(change, scope) for change in changes) else "assumed"


def _is_certain(targets: Iterable[str], scope: Scope) -> bool:
    """Return whether targets in the scope are known to be production. `auditor` also infers targets with other names."""
    return has_declared_targets(scope) or any(map(names_production, targets))


def _is_named(change: Touch, scope: Scope) -> bool:
    """Return whether a change is known to reach production. A word near an unknown step does not show that it deploys."""
    if change.production == "declared" or matches_any(scope.production.secrets, change.credential):
        return True
    if on_production(replace(change, production=UNSET), scope) and _is_certain(list_targets(change), scope):
        return True
    if change.unread:
        return False
    if change.production:
        return change.production == "named"
    rule = RULES.get(change.production_reason.rule) if change.production_reason else None
    return rule is not None and rule.name != "production-files" and rule.result in {"declared", "named"}


def remove_bases(jobs: Mapping[str, Job]) -> Iterator[tuple[str, Job]]:
    """Yield the jobs of an earlier audit without their basis."""
    for identity, job in candidates(jobs, "basis", *get_args(Basis)):
        yield identity, replace(job, basis=UNSET)


def with_jobs(items: Iterable[_Item], jobs: Mapping[str, Job]) -> Iterator[_Item]:
    """Yield the items, and then the production jobs of their services with their basis. No other job is decoded."""
    bases: dict[str, Basis] = {}
    for item in items:
        if not isinstance(item, Gap) and isinstance(item[1], Service):
            bases.update((join_id(item[0], name), basis) for name, basis in (item[1].bases or {}).items())
        yield item
    for identity in sorted(filter(jobs.__contains__, bases)):  # the name of a folder can contain `#`
        yield identity, replace(jobs[identity], basis=bases[identity])
