"""Select the jobs of gocdnext that do not change production, but whose OIDC token a production role accepts."""

import re
from collections.abc import Mapping
from fnmatch import fnmatchcase

from auditor.collect.resolve.services.audit import Audit, ask, doubt
from auditor.collect.resolve.services.production_jobs import SelectedJob
from auditor.model.facts.federation import FederationTrust
from auditor.model.facts.pipelines import Job
from auditor.model.ids import local_name

_PIPELINE = re.compile(r":pipeline:([^:]+)")
_HINT = "In the trust policy, compare `sub` with an exact value."


def select_token_holders(
    repository: str, selected: list[SelectedJob], jobs: Mapping[str, Job], audit: Audit
) -> list[SelectedJob]:
    """Return the other jobs with a token for the same audience as a deployment, if a trust policy may accept it."""
    deployments = [item.job for item in selected if item.changes and item.job.product == "gocdnext"]
    audiences = {audience for job in deployments for audience in _list_audiences(job)}
    if not audiences:
        return []
    trusts = list_trusts(repository, audit)
    known = {item.identity for item in selected if not item.unread}
    holders = []
    for identity, job in jobs.items():
        if identity in known or job.product != "gocdnext" or audiences.isdisjoint(_list_audiences(job)):
            continue
        if any(_waits_for_same_gates(job, deployment) for deployment in deployments):
            continue
        possible = [trust for trust in trusts if _may_accept(trust, local_name(job.pipeline))]
        if proven := [trust for trust in possible if _accepts_all_runs(trust, repository.rpartition("/")[2])]:
            holders.append(SelectedJob(identity, job, trust=proven[0]))
        elif possible:
            trust = possible[0]
            reason = f"It is unknown whether `{trust.resource}` gives job `{job.name}` access to production."
            topic = ask("role", trust.resource, "job", local_name(identity), hidden=True)
            unread = doubt(reason, _HINT, trust.at, topic=topic)
            holders.append(SelectedJob(identity, job, unread=unread, trust=trust))
    return holders


def list_trusts(repository: str, audit: Audit) -> list[FederationTrust]:
    """Return the trust policies in a repository that may give jobs of gocdnext access to production."""
    trusts = [trust for _, trust in audit.select("federation_trust", f"{repository}/")]
    return [trust for trust in trusts if trust.product == "gocdnext" and trust.serves != "another"]


def _list_audiences(job: Job) -> set[str]:
    return {audience for token in job.id_tokens for audience in token.audiences}


def _waits_for_same_gates(job: Job, deployment: Job) -> bool:
    """Return whether a job needs all actions that a deployment needs, so that it is no path of its own."""
    if job.pipeline != deployment.pipeline or job.gates is None or deployment.gates is None:
        return False
    return set(job.gates) >= set(deployment.gates)


def _may_accept(trust: FederationTrust, pipeline: str) -> bool:
    """Return whether a trust policy is not limited to other pipelines."""
    for pin in (trust.pins or ()) if trust.any_branch == [] else ():
        if pin.claim == "sub" and pin.values:
            names = [match[1] if (match := _PIPELINE.search(value)) else "*" for value in pin.values]
        elif pin.of == "pipeline" and pin.how in {"equals", "one of"}:
            names = pin.values
        else:
            continue
        if not any(fnmatchcase(pipeline, name) for name in names):
            return False
    return True


def _accepts_all_runs(trust: FederationTrust, project: str) -> bool:
    """Return whether a production role accepts every pipeline and reference of a project."""
    if trust.serves != "production" or trust.pins is None:
        return False
    patterns = {"*", "project:*", f"project:{project}:*", f"project:{project}:pipeline:*"}
    return all(
        pin.real and pin.claim == "sub" and pin.how == "pattern" and not patterns.isdisjoint(pin.values)
        for pin in trust.pins
        if pin.of != "audience" and not (pin.of == "project" and pin.real and project in pin.values)
    )
