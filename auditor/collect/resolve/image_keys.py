"""Find the secrets and roles with which jobs publish the images that production can run."""

from collections.abc import Iterator, Mapping
from typing import Literal

from auditor.analysis.production.mentions import stages_of_job
from auditor.analysis.scope.declared import on_production
from auditor.analysis.vocabulary.secrets import platform_of_tool
from auditor.analysis.vocabulary.stages import PRODUCTION_WORDS, names_other_environment
from auditor.collect.resolve.production_roles import list_push_roles
from auditor.model.configuration import Scope
from auditor.model.facts.actions import HOSTS, Publish, Touch
from auditor.model.facts.pipelines import Job
from auditor.readers.text.images import split

type _Key = tuple[str, Literal["secret", "role"], str]
"""The job that publishes an image, and the type and name of its credential."""


def list_image_keys(jobs: Mapping[str, Job], scope: Scope) -> Iterator[_Key]:
    """Yield each job of a repository that publishes a release, or an image before a production deployment, with the
    password or role for the registry. Jobs before a deployment are first. Yield nothing if production runs no image."""
    deploying = [
        identity
        for identity, job in jobs.items()
        if any(_may_run_image(touch) and on_production(touch, scope) for touch in job.touches or ())
    ]
    return _list_keys(deploying, _list_deployed_names(jobs, scope), jobs, scope)


def list_possible_image_keys(identity: str, jobs: Mapping[str, Job], scope: Scope) -> Iterator[_Key]:
    """Yield the keys that `list_image_keys` may add if a job with an open question changes production."""
    job = jobs[identity]
    changes = [touch for touch in job.touches or () if touch.verb != "observe"]
    may_run = any(_may_run_image(touch) or touch.tool == "curl" for touch in changes)
    if may_run or (not changes and "deploy" in (job.possible_changes or ["deploy"])):
        yield from _list_keys([identity], None, jobs, scope)


def _list_keys(
    deploying: list[str], deployed: set[str] | None, jobs: Mapping[str, Job], scope: Scope
) -> Iterator[_Key]:
    """Yield the keys for the images that some jobs deploy. `deployed`: as from `_list_deployed_names`."""
    before_production = {earlier for identity in deploying for earlier in (identity, *(jobs[identity].after or ()))}
    publishers = [name for name in before_production & jobs.keys() if jobs[name].publishes]
    own = {image.credential for name in publishers for image in jobs[name].publishes or () if image.by == "build"}
    tools = {touch.tool for job in jobs.values() for touch in job.touches or () if on_production(touch, scope)}
    builders = {
        image.trace.job
        for job in jobs.values()
        for touch in job.touches or ()
        for image in touch.images
        if image.trace.kind == "build" and _may_run_image(touch) and on_production(touch, scope)
    }
    ordered = sorted(
        (item for item in jobs.items() if item[1].publishes), key=lambda item: item[0] not in before_production
    )
    for identity, job in ordered if before_production else ():
        is_preview = job.runs_request_code is not False and identity not in before_production
        if is_preview or (names_other_environment(job.environment) and identity not in builders):
            continue
        is_promoted = not publishers and any(touch.images and touch.tool in tools for touch in job.touches or ())
        images = [
            image
            for image in job.publishes or ()
            if not image.for_stage
            if identity in before_production or _may_be_deployed(image, deployed, is_promoted=is_promoted)
        ]
        names = dict.fromkeys(image.credential for image in images)
        if names and identity not in before_production and _works_for_other_stage(identity, jobs):
            names = {name: None for name in names if name not in own}  # production builds its own image
        for name in names:
            if isinstance(name, str) and not names_other_environment(name):
                yield identity, "secret", name
        is_only_build = publishers == [identity] and not job.touches  # all stages then share its registry
        roles = (role for image in images if not image.credential for role in list_push_roles(job, image))
        for role in dict.fromkeys(roles):
            if identity in before_production and (is_only_build or not names_other_environment(role)):
                yield identity, "role", role


def _works_for_other_stage(identity: str, jobs: Mapping[str, Job]) -> bool:
    """Return whether a job is named after another stage, or it or a later job changes such a stage."""
    users = (job for name, job in jobs.items() if identity in (name, *(job.after or ())))
    targets = (touch.environment for job in users for touch in job.touches or ())
    return stages_of_job(jobs[identity]) == {"other"} or any(map(names_other_environment, targets))


def _may_run_image(touch: Touch) -> bool:
    """Return whether a change can start an image that it does not build itself."""
    names = {touch.tool, platform_of_tool(touch.tool)} - {"heroku", "sam"}  # these hosts also run images
    is_source = touch.platform == "source" or "cloudflare" in names or not HOSTS.isdisjoint(names)
    return touch.verb == "deploy" and not touch.builds_image and (bool(touch.images) or not is_source)


def _list_deployed_names(jobs: Mapping[str, Job], scope: Scope) -> set[str] | None:
    """Return the last part of the name of each image that production runs, None if one is unknown."""
    touches = [touch for job in jobs.values() for touch in job.touches or () if _may_run_image(touch)]
    images = [touch.images for touch in touches if on_production(touch, scope)]
    names = {split(image.trace.text)[0] for each in images for image in each}
    is_known = all(images) and all("/" in name and "$" not in name for name in names)
    return {name.rpartition("/")[2] for name in names} if is_known else None


def _may_be_deployed(image: Publish, deployed: set[str] | None, *, is_promoted: bool) -> bool:
    """Return whether production can run an image. `is_promoted`: its job deploys like production, which builds none."""
    if deployed is not None and "$" not in image.image and image.image.rpartition("/")[2] not in deployed:
        return False
    if is_promoted and image.tag_kind == "commit":
        return True
    return image.tag_kind == "release" or image.released or image.tag.lower() in {"latest", *PRODUCTION_WORDS}
