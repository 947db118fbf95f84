"""Create the statements about the deployments of an image by gocdnext: the run, its release, and each approval."""

from collections.abc import Collection, Iterator
from typing import Literal

from auditor.model.evidence import Evidence
from auditor.model.facts.deployments import Deployment, DeploymentApproval
from auditor.model.facts.images import Image
from auditor.model.ids import is_within, repository_of
from auditor.policy.texts import deployment_text
from auditor.runs.trace.page import Page, Section, Statement, unknown


def describe_gocdnext_deployments(
    evidence: Evidence, image: Image, commits: Collection[str], repositories: Collection[str]
) -> Iterator[Statement]:
    """Yield the deployments of an image, oldest first. Yield nothing if no server was read for it.

    `commits`: the commits that it was built from. `repositories`: those with a pipeline that publishes it.
    """
    deployments = _deployments(evidence)
    own = [item for item in deployments if _deploys(*item, image, commits, repositories)]
    later = [] if own else [item for item in deployments if not set(commits).isdisjoint(item[1].commits or ())]
    if later:
        yield Statement(text="Its commit reached production with another version, which may have another image")
    for identity, deployment in own or later:
        yield from _describe(evidence, identity, deployment)
    if "server_project" not in evidence.readable:
        return
    projects = [*evidence.server_project, *(gap.path for gap in evidence.gaps if gap.kind == "server_project")]
    read = {repository_of(name) for name in projects}.intersection(repositories)
    read |= {repository_of(identity) for identity, _ in own}
    gaps = _missing_deployments(evidence, read)
    yield from gaps
    if read and not (own or later or gaps):
        yield unknown(
            "gocdnext has no record of a production deployment of its digest, tag or commit in the audit period",
            "To include earlier deployments, change `since` of the `gocdnext` source in auditor.yaml.",
        )


def find_versions(evidence: Evidence) -> list[str]:
    """Return the versions that gocdnext deployed to production, such as digests or tags."""
    return list(dict.fromkeys(deployment.version for _, deployment in _deployments(evidence) if deployment.version))


def match_versions(versions: Collection[str], wanted: str) -> list[str]:
    """Return the version with this name, or those with this digest. Reports show only the start of a digest, so that is
    enough. A tag does not match an image name that ends with it, because other images use the same tags."""
    if wanted in versions:
        return [wanted]
    digest = wanted.rpartition("@")[2]
    if not digest.startswith("sha256:"):
        return []
    return [version for version in versions if version.rpartition("@")[2].startswith(digest)]


def trace_version(evidence: Evidence, version: str) -> Page:
    """Return the trace of a deployed version whose image is not in the evidence."""
    own = [item for item in _deployments(evidence) if item[1].version == version]
    image = unknown(
        "The image of this version and its signatures are unknown",
        "Add the image to `sources.registry.images` in auditor.yaml.",
    )
    deployed = [statement for item in own for statement in _describe(evidence, *item)]
    deployed += _missing_deployments(evidence, {repository_of(identity) for identity, _ in own})
    return Page(name=version, as_of=evidence.as_of, sections=[Section("Image", [image]), Section("Deployed", deployed)])


def _deployments(evidence: Evidence) -> list[tuple[str, Deployment]]:
    """Return the deployments by gocdnext with their IDs, oldest first."""
    return sorted(
        (item for item in evidence.deployment.items() if item[1].product == "gocdnext"), key=lambda item: item[1].when
    )


def _missing_deployments(evidence: Evidence, repositories: Collection[str]) -> list[Statement]:
    """Return why the lists of deployments of these repositories may be incomplete."""
    return [
        unknown(f"Deployments may be missing: {gap.reason}", gap.hint)
        for gap in evidence.gaps
        if gap.kind == "deployment" and repository_of(gap.path) in repositories
    ]


def _deploys(
    identity: str, deployment: Deployment, image: Image, commits: Collection[str], repositories: Collection[str]
) -> bool:
    """Return whether a deployment is one of the image. A recorded digest decides. A tag counts only in a repository
    that publishes the image, because others use the same tags."""
    version = deployment.version
    if "sha256:" in version and image.digest:
        return version.endswith(image.digest)
    if image.tag and version == f"{image.repository}:{image.tag}":
        return True
    if image.tag and version == image.tag and any(is_within(identity, name) for name in repositories):
        return True
    return (deployment.release_commit or deployment.commit) in commits


def _describe(evidence: Evidence, identity: str, deployment: Deployment) -> Iterator[Statement]:
    starters = f", started by {' and '.join(deployment.started_by)}" if deployment.started_by else ""
    gaps = {gap.reason: gap for gap in evidence.gaps if gap.path == identity and gap.kind.startswith("deployment.")}
    problems = list(_problems(deployment))
    yield Statement(
        text=f"{deployment_text.title(deployment)} on {_moment(deployment.when)}{starters}",
        state="fail" if problems or _has_author_approval(deployment) else "" if gaps else "pass",
        place=deployment.page,
        page=deployment.page,
    )
    if deployment.release_run:
        commit = f" from commit {deployment.release_commit[:7]}" if deployment.release_commit else ""
        text = f"This version was released to staging{commit}"
        yield Statement(text=text, place=deployment.release_run, page=deployment.release_run)
    for approval in deployment.approvals or ():
        yield _describe_approval(deployment, approval)
    yield from (Statement(text=text, state="fail") for text in problems)
    for gap in gaps.values():
        text = f"A part of this deployment is unknown: {gap.reason.removesuffix('.')}"
        yield unknown(text, gap.hint)


def _describe_approval(deployment: Deployment, approval: DeploymentApproval) -> Statement:
    reason = deployment_text.objection(deployment, approval)
    state: Literal["", "pass", "fail"] = "fail" if approval.author else "pass"
    if not approval.author and (reason or approval.author is None):
        state = ""
    text = f"{approval.by} approved {approval.gate} on {_moment(approval.when)}"
    return Statement(text=f"{text} ({reason})" if reason else text, state=state)


def _has_author_approval(deployment: Deployment) -> bool:
    return any(approval.author for approval in deployment.approvals or ())


def _problems(deployment: Deployment) -> Iterator[str]:
    """Yield what the controls for deployments report, except approvals of authors."""
    for gate in (deployment.gates or ()) if deployment.approvals is not None else ():
        people = {entry.by for entry in deployment.approvals or () if entry.gate == gate.name and not entry.machine}
        if len(people) < gate.required:
            label = f"; the pull request did not have label {gate.label}" if gate.label_set is False else ""
            yield f"{gate.name} has {len(people)} of {gate.required} required approvals from different people{label}"
    details = [remark.message for remark in deployment.bypass_details]
    if deployment.bypass:
        yield from (f"The deployment {detail}" for detail in details or ["bypassed its approval gate"])
    yield from (f"The deployment {remark.message}" for remark in deployment.freezes or ())
    yield from (remark.message for remark in deployment.early_approvals or ())


def _moment(time: str) -> str:
    """Return `2026-12-13 18:00:08 UTC` for a time in UTC."""
    return f"{time[:10]} {time[11:19]} UTC"
