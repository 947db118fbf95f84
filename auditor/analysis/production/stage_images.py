"""Mark the images that pipelines publish only for another environment, so that they do not count as releases."""

from __future__ import annotations

from collections.abc import Collection, Sequence

from msgspec.structs import replace

from auditor.analysis.production.names import PRODUCTION_WORDS, names_stage
from auditor.analysis.production.other_stages import are_side_branches
from auditor.analysis.production.purposes import stages_of_name
from auditor.analysis.production.signs import JobSigns
from auditor.analysis.steps.tags import tag_kind
from auditor.model.facts.actions import Publish, Touch
from auditor.readers.text.images import split
from auditor.readers.text.regex import compile_lazily

_STAGE_VARIABLE = compile_lazily(r"(?i)\{\{ vars\.(?!\w*(?:ORG|OWNER|USER))")
"""A variable in the name of an image. Environments usually share the account of a public registry."""


def _mark_branch_tags(job: JobSigns) -> None:
    """Treat the ref of a manual run as a branch, and not as a version, if the job is named after another environment."""
    actions = job.context.actions
    for index, publish in enumerate(actions.publishes):
        is_ref = "ref_name" in publish.tag.lower()
        if is_ref and set(job.causes) == {"manual"} and job.named_stages == {"other"}:
            actions.publishes[index] = replace(publish, for_stage=True)


def _mark_unknown_push(job: JobSigns) -> None:
    """Treat an unknown push as an upload, which the controls for releases do not read, unless a version starts it."""
    unknown = job.context.actions.unknown_lists
    if "publishes" in unknown and {"tag", "release"}.isdisjoint(job.causes):
        unknown.setdefault("uploads", unknown.pop("publishes"))


def _mark_repeated_pushes(jobs: Sequence[JobSigns], own: Sequence[JobSigns], production: Collection[str]) -> None:
    """Mark the unknown pushes for other environments, if a production job, one of `own`, has the same unknown push."""
    reasons = {push.message for job in own if (push := job.context.actions.unknown_lists.get("publishes"))}
    for job in jobs if reasons else ():
        push = job.context.actions.unknown_lists.get("publishes")
        if push and push.message in reasons and job.pipeline not in production and job.is_elsewhere(push.at):
            _mark_unknown_push(job)


def _is_named_elsewhere(job: JobSigns) -> bool:
    return (stages_of_name(job.context.environment) or job.named_stages) == {"other"}


def _mark_side_branches(jobs: Sequence[JobSigns], own: Sequence[JobSigns]) -> None:
    """Mark the images of the jobs that run only for side branches, except those with the tag of a release and those that
    the production pipelines deploy without publishing them. `own`: the jobs of these pipelines."""
    branches = {name for job in own for name in job.branches}
    touches = (touch for job in own for touch in job.context.actions.touches)
    needed = {split(image.trace.text)[0] for touch in touches for image in touch.images}
    needed -= {each.image for job in own for each in job.context.actions.publishes}
    for job in jobs:
        is_side = are_side_branches(job.branches) and branches.isdisjoint(job.branches)
        if is_side and {"manual", "pull_request", "push"} >= set(job.causes):
            job.context.actions.publishes = [
                each if _may_be_release(each) or each.image in needed else replace(each, for_stage=True)
                for each in job.context.actions.publishes
            ]


def _may_be_release(publish: Publish) -> bool:
    return publish.tag_kind == "release" or bool(publish.unresolved) or publish.tag in {"", "latest", *PRODUCTION_WORDS}


def _mark_own_builds(jobs: Sequence[JobSigns]) -> None:
    """Mark the images of the other stages in production pipelines, if each deployment job builds its own image, and
    production deploys it by its commit."""
    deploying = [job for job in jobs if any(touch.images for touch in job.context.actions.touches)]
    if not all(job.context.actions.builds for job in deploying):
        return
    others = {job.identity: job for job in deploying if _is_named_elsewhere(job)}
    kinds = {
        tag_kind(image.trace.text.rpartition(":")[2], job.context)
        for job in deploying
        if job.identity not in others
        for touch in job.context.actions.touches
        for image in touch.images
    }
    if kinds == {"commit"}:
        for actions in (job.context.actions for job in others.values()):
            actions.publishes = [
                each if each.tag_kind == "release" else replace(each, for_stage=True) for each in actions.publishes
            ]


def _mark_repeated_builds(jobs: Sequence[JobSigns]) -> None:
    """Mark the images of a manual run for another environment, if the same steps build and check them in production,
    where they have the same results. The name must contain a variable, which each environment can set."""

    def list_steps(job: JobSigns) -> list[object]:
        actions = job.context.actions
        checks = (actions.builds, actions.scans, actions.signs, actions.attests)
        return [job.pipeline, [(each.at, each.tag) for each in actions.publishes], *checks]

    builders = [job for job in jobs if job.context.actions.builds and set(job.causes) == {"manual"}]
    own = [list_steps(job) for job in builders if stages_of_name(job.context.environment) == {"production"}]
    for job in builders:
        if stages_of_name(job.context.environment) == {"other"} and list_steps(job) in own:
            job.context.actions.publishes = [
                replace(each, for_stage=True) if _STAGE_VARIABLE.search(each.image) else each
                for each in job.context.actions.publishes
            ]


def mark_stage_images(jobs: Sequence[JobSigns], production: Collection[str]) -> None:
    """Mark the images of jobs and pipelines that deploy only to other environments, if each production pipeline that
    deploys an image publishes its own. A promotion can copy the image of staging, a job can overwrite a tag that
    production also publishes, and a version is a release unless its job is named after another environment.
    `production`: the pipelines that change production or may do so."""
    for job in jobs:
        _mark_branch_tags(job)
    own = [job for job in jobs if job.pipeline in production]
    _mark_repeated_pushes(jobs, own, production)
    _mark_own_builds(own)
    _mark_repeated_builds(jobs)
    publishing = {job.pipeline for job in own if job.context.actions.publishes}
    deploying = {job.pipeline for job in own if any(touch.images for touch in job.context.actions.touches)}
    if not publishing or deploying - publishing:
        return
    is_promoted = not any(job.context.actions.builds for job in own)
    if not is_promoted:
        _mark_side_branches([job for job in jobs if job.pipeline not in production], own)
    shared = {(publish.image, publish.tag) for job in own for publish in job.context.actions.publishes}
    targets: dict[str, list[tuple[JobSigns, Touch]]] = {}
    for job in jobs:
        for touch in job.context.actions.touches:
            if touch.verb == "deploy" and (touch.images or touch.platform != "source"):
                targets.setdefault(job.pipeline, []).append((job, touch))
    deploy_elsewhere = {
        pipeline
        for pipeline, deployments in targets.items()
        if not is_promoted and all(job.is_elsewhere(touch.at, touch.namespace or "") for job, touch in deployments)
    }
    for job in jobs:
        actions, environment = job.context.actions, job.context.environment
        is_elsewhere = _is_named_elsewhere(job)
        is_source = is_promoted and any(map(names_stage, [environment, *job.names, *job.pipeline_names]))
        if (is_elsewhere or job.pipeline in deploy_elsewhere) and not is_source and job.pipeline not in production:
            _mark_unknown_push(job)
            actions.publishes = [
                publish
                if (publish.image, publish.tag) in shared or (publish.tag_kind == "release" and not is_elsewhere)
                else replace(publish, for_stage=True)
                for publish in actions.publishes
            ]
