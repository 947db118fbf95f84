"""Connect the jobs of GitHub Actions with the approval gates of their environments.

A workflow only names an environment. Whether it requires reviewers is a setting on GitHub.
"""

from collections.abc import Collection, Iterator, Mapping

import msgspec
from msgspec.structs import replace

from auditor.analysis.scope.declared import on_production
from auditor.collect.resolve.hosting import ENVIRONMENTS, PULL_REQUEST, Hosting
from auditor.model.configuration import Scope
from auditor.model.facts.hosting import Environment
from auditor.model.facts.pipelines import Gate, Job
from auditor.model.gap import Gap
from auditor.model.place import At


def resolve_environment_gates(
    jobs: Mapping[str, Job],
    environments: Mapping[str, Environment],
    gaps: Collection[Gap],
    hosting: Hosting,
    scope: Scope,
) -> Iterator[tuple[str, Job | Gate] | Gap]:
    """Yield the approval gates that jobs wait for, and the jobs without the environments that require no approval.

    For a job that does not change production, the gates of unread environments are left out. Controls about releases and
    pull requests only need to know that someone may approve the job.
    """
    read = {name.lower() for name in hosting.hosted}
    by_name = {identity.lower(): (identity, environment) for identity, environment in environments.items()}
    unread = {gap.path.lower(): gap for gap in gaps if gap.kind == "environment"}
    gates: dict[str, Gate] = {}
    for identity in list(jobs):
        job = jobs[identity]
        if job.product != "GitHub Actions" or not job.gates or identity + PULL_REQUEST in job.gates:
            continue
        protecting_gates, unknown = list[str](), list[str]()
        for gate in job.gates:
            repository = gate.partition(ENVIRONMENTS)[0]
            name, environment = by_name.get(gate.lower(), (gate, None))
            if environment is not None:
                if environment.reviews:
                    gates[name] = _build_gate(environment)
                    protecting_gates.append(name)
            elif repository.lower() not in read or gate.lower() in unread or repository.lower() in unread:
                unknown.append(gate)
        if unknown and not _changes_production(job, scope):
            if not protecting_gates:
                yield _unknown_gap("job.approved", identity, job, unknown[0], hosting, unread)
            job = msgspec.structs.replace(job, gates=protecting_gates, approved=False if protecting_gates else None)
            yield identity, job
            continue
        if unknown and not protecting_gates:
            yield _unknown_gap("job.gates", identity, job, unknown[0], hosting, unread)
        for gate in [gate for gate in unknown if protecting_gates and gate not in gates]:
            gates[gate] = _unread_gate(gate.partition(ENVIRONMENTS)[2], job.at)
            for field in ("required", "author_excluded"):
                yield _unknown_gap(f"gate.{field}", gate, job, gate, hosting, unread)
        all_gates = [*protecting_gates, *unknown] if protecting_gates or not unknown else None
        yield identity, msgspec.structs.replace(job, gates=all_gates)
    yield from gates.items()


def _changes_production(job: Job, scope: Scope) -> bool:
    return job.touches is None or any(on_production(touch, scope) for touch in job.touches)


def _build_gate(environment: Environment) -> Gate:
    """Return the approval gate of an environment. GitHub requires one approval, however many reviewers there are."""
    reviewers = [reviewer for review in environment.reviews for reviewer in review.reviewers]
    return msgspec.structs.replace(
        _unread_gate(environment.name, environment.reviews[0].at),
        required=1,
        approvers=[name.removeprefix("user ") for name in reviewers if name.startswith("user ")],
        groups=[name.removeprefix("team ") for name in reviewers if name.startswith("team ")],
        author_excluded=not any(review.self_review for review in environment.reviews),
    )


def _unread_gate(name: str, at: At) -> Gate:
    return Gate(
        at=at,
        product="GitHub Actions",
        pipeline="",
        name=name,
        required=None,
        approvers=[],
        groups=[],
        author_excluded=None,
        author_exclusion="",
        timeout="",
    )


def _unknown_gap(kind: str, path: str, job: Job, gate: str, hosting: Hosting, unread: Mapping[str, Gap]) -> Gap:
    """Return the gap for a job or gate that depends on the unread environment `gate`."""
    repository, _, name = gate.partition(ENVIRONMENTS)
    gap = hosting.explain_unread(repository, name, unread)
    reason = gap.reason
    if kind == "job.gates" and gap.unconfigured:
        secrets = ", and that no deployment secret is left in the repository (`gh secret list`)"
        gap = replace(gap, derived=True)
        reason += f" Also not verified: that only production branches can use it{secrets if job.secrets else ''}."
    return replace(gap, kind=kind, path=path, reason=reason, source=job.at.source, line=job.at.line)
