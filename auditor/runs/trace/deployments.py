"""Create the statements about the deployments of an image's commit that GitHub recorded."""

from collections.abc import Collection, Iterator
from typing import Literal

from auditor.analysis.scope.services import describe_assumption, get_entry
from auditor.model.evidence import Evidence
from auditor.model.facts.deployments import Deployment
from auditor.model.ids import is_within
from auditor.policy.texts import deployment_text
from auditor.runs.trace.images import PROVENANCE_HINT
from auditor.runs.trace.page import Statement, unknown

_DECISIVE = ("deployment.approvals", "deployment.bypass", "deployment.started_by")
"""The fields on which the result of a deployment depends."""


def describe_deployments(
    evidence: Evidence, commits: Collection[str], runs: Collection[str], repositories: Collection[str]
) -> Iterator[Statement]:
    """Yield the deployments of an image, oldest first.

    - `commits`: the commits that it was built from.
    - `runs`: the URLs of the workflow runs that built or signed it.
    - `repositories`: OWNER/NAME of the repositories of these runs, in lower case.
    """
    if "deployment" not in evidence.readable or "hosted_repository" not in evidence.readable:
        yield unknown(
            "Its deployments are unknown", "Add a `github` source to auditor.yaml, and collect the evidence again."
        )
        return
    deployments = sorted(
        (item for item in evidence.deployment.items() if item[1].product != "gocdnext"), key=lambda item: item[1].when
    )
    own = [
        (identity, deployment)
        for identity, deployment in deployments
        if deployment.commit in commits or (deployment.run and any(is_within(run, deployment.run) for run in runs))
    ]
    for identity, deployment in own:
        yield _describe(evidence, identity, deployment)
    later = [] if own else [item for item in deployments if not set(commits).isdisjoint(item[1].commits or ())]
    if later:
        yield Statement(text="Its commit reached production with a later commit, which may have another image")
        yield from (_describe(evidence, identity, deployment) for identity, deployment in later)
    gaps = [
        gap
        for gap in evidence.gaps
        if gap.kind == "deployment" and any(is_within(gap.path.lower(), name) for name in repositories)
    ]
    for gap in gaps:
        yield unknown(f"Deployments may be missing: {gap.reason}", gap.hint)
    if not (own or later or gaps):
        yield _describe_absence(evidence, repositories, has_commit=bool(commits))


def describe_other_systems(evidence: Evidence, repositories: Collection[str]) -> Iterator[Statement]:
    """Yield the systems that deploy these repositories without a pipeline. Their names are in lower case."""
    for name, service in evidence.service.items():
        for system in service.deployed_by or () if name.lower() in repositories else ():
            assumption = f". Assumed: {describe_assumption(system)}" if system.basis == "declared" else ""
            yield Statement(text=f"{system.name} deploys {name}{assumption}".removesuffix("."))


def _describe(evidence: Evidence, identity: str, deployment: Deployment) -> Statement:
    text, fix, state = deployment_text.describe_deployment(deployment), "", _state(deployment)
    record = evidence.deployment_record.get(identity)
    if record is not None and record.outside:
        text, state = f"{text}. Its commit was on no production branch and has no protected release tag", "fail"
    elif deployment.required == 0 and record is not None and record.maker == "other":
        text += ". No job made this deployment, so the reviewers of an environment do not apply"
    elif deployment.required == 0:
        text += ". The environment has no required reviewers"
    elif state == "unknown":
        gaps = [gap for gap in evidence.gaps if gap.path == identity and gap.kind.startswith(_DECISIVE)]
        text += f". {gaps[0].reason if gaps else 'GitHub does not record which approval is for this job'}"
        fix = gaps[0].hint if gaps else ""
    return Statement(text=text.removesuffix("."), state=state, fix=fix, place=deployment.page, page=deployment.page)


def _state(deployment: Deployment) -> Literal["", "pass", "fail", "unknown"]:
    """Return the combined result of the controls for deployments. Without a gate, they do not apply."""
    if deployment.required == 0:
        return ""
    approvals = deployment.approvals or []
    possible = [approval for approval in approvals if not deployment_text.objection(deployment, approval)]
    if deployment.bypass or (approvals and len(possible) < deployment.required):
        return "fail"
    is_certain = (
        deployment.bypass is not None
        and deployment.started_by is not None
        and all(approval.author is not None for approval in approvals)
        and not (deployment.one_of and possible != approvals)
    )
    return "pass" if possible and is_certain else "unknown"


def _describe_absence(evidence: Evidence, repositories: Collection[str], *, has_commit: bool) -> Statement:
    if not has_commit:
        return unknown("Its deployments are unknown, because its commit is unknown", PROVENANCE_HINT)
    read = {name.lower() for name in evidence.hosted_repository}
    if missing := sorted(set(repositories) - read):
        return unknown(
            f"The deployments of {', '.join(missing)} are unknown",
            "Add the repository to `sources.github.repositories` in auditor.yaml.",
        )
    entries = (get_entry(evidence.scope, name) for name in sorted(repositories))
    if system := next((entry.deployed_by for entry in entries if entry.deployed_by), ""):
        return unknown(f"GitHub has no record of a deployment of its commit by {system}", f"Look it up in {system}.")
    period = evidence.period
    dates = f" ({period.start[:10]} to {period.end[:10]})" if period is not None else ""
    return unknown(
        f"GitHub has no record of a production deployment of its commit in the audit period{dates}",
        "To include earlier deployments, change `since` of the `github` source in auditor.yaml.",
    )
