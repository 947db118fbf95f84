"""Find the deployments of images that a run pushes, if no command names them."""

from __future__ import annotations

from collections.abc import Sequence

from msgspec.structs import replace

from auditor.analysis.production.names import PRODUCTION_WORDS
from auditor.analysis.production.purposes import names_deployment, names_publication
from auditor.analysis.production.signs import JobSigns
from auditor.analysis.steps.deployments import record_touch
from auditor.analysis.steps.passed_tags import find_requested_tag
from auditor.model.configuration import Scope
from auditor.model.facts.actions import ImageSetting, Touch, Trace
from auditor.readers.text.files import Unreadable
from auditor.readers.text.regex import compile_lazily

_SELECTED = compile_lazily(r"(?:&&|\|\|) *'(\w+)'")
_COMPOSE_IMAGE = compile_lazily(r"(?m)^ {1,20}image: \S{0,200}/([\w.-]+)")
PULLED_IMAGE = "an image that a platform pulls"


def list_jobs_without_handover(jobs: Sequence[JobSigns]) -> list[JobSigns]:
    """Return the jobs that have an environment, or after which no job starts a deployment in another repository."""
    followed = {name for job in jobs if job.hands_over for name in job.context.earlier_jobs}
    return [job for job in jobs if job.context.environment or job.identity not in followed]


def record_pushed_image(job: JobSigns, scope: Scope) -> range:
    """Record the deployment of a job that has an environment, is named after production or pushes for Watchtower, in a
    repository without other deployments. Return the positions of the new changes."""
    context = job.context
    touches, first = context.actions.touches, len(context.actions.touches)
    images = context.actions.publishes
    named = [image for image in images if _can_be_production(image.tag)]
    is_named = any(map(names_deployment, [*job.names, *job.pipeline_names]))
    is_aimed = is_named and job.named_stages == {"production"}  # a controller can select the newest tag
    moving = [image for image in images if image.tag_kind == "moving"]
    image = next(iter(named or moving or (images if is_aimed else ())), None)
    if image is None or not job.is_releasing or job.declaration(scope) or job.is_elsewhere(image.at):
        return range(0)
    is_for_registry = names_publication(context.environment) or "docker" in context.environment.lower()
    is_production = job.named_stages == {"production"} or (is_named and job.find_stage(image.at) == "production")
    if named or is_production or (job.has_gate and not is_for_registry) or _is_watched(image.image, job):
        trace = Trace(kind="tag", text=image.tag)
        setting = ImageSetting(key=image.image or "image", form="tag", trace=trace, at=image.at)
        credentials = context.login_credentials() or [login.secret for login in context.actions.logins][-1:]
        record_touch(
            context, image.at, "deploy", PULLED_IMAGE, credentials=credentials, images=[setting], platform="containers"
        )
    return range(first, len(touches))


def _is_watched(image: str, job: JobSigns) -> bool:
    """Return whether a Compose file runs the image beside Watchtower, which deploys each new version of a tag."""
    workspace, name = job.context.workspace, image.rpartition("/")[2].lower()
    for path in workspace.list_compose_files():
        try:
            images = _COMPOSE_IMAGE.findall((workspace.text(path, {}) or "").lower())
        except Unreadable:
            continue
        if "watchtower" in images and (name in images or "$" in name):
            return True
    return False


def _can_be_production(tag: str) -> bool:
    """Return whether a tag is `production`, or an expression that selects this value."""
    return not PRODUCTION_WORDS.isdisjoint([tag.lower(), *_SELECTED.findall(tag.lower())])


def add_requested_images(jobs: Sequence[JobSigns]) -> None:
    """Add the image to each deployment request that passes a tag which any pipeline publishes."""
    tags = {publish.tag for job in jobs for publish in job.context.actions.publishes}
    for job in jobs:
        touches = job.context.actions.touches
        for index, touch in enumerate(touches):
            is_request = touch.verb == "deploy" and touch.tool == "curl" and not touch.images
            if is_request and (passed := find_requested_tag(job.clues(touch.at).arguments, tags)):
                image = ImageSetting(key=passed[0], form="tag", trace=Trace(kind="tag", text=passed[1]), at=touch.at)
                touches[index] = replace(touch, images=[image])


def add_swapped_images(jobs: Sequence[JobSigns]) -> None:
    """Add the images that other pipelines deploy to an Azure App Service app to each swap of its slots."""
    deployments = [(job, touch) for job in jobs for touch in job.context.actions.touches if touch.tool == "az"]
    sources = [(job, touch) for job, touch in deployments if touch.platform == "source" and job.is_releasing]
    with_images = [touch for _, touch in sources if touch.images]
    complete = {job.pipeline for job, touch in sources if "swap" not in job.clues(touch.at).arguments}
    for job, touch in (pair for pair in sources if pair[0].pipeline not in complete):
        words = job.clues(touch.at).arguments
        images = [
            image
            for each in with_images
            if each.name in words or "$" in each.name or not each.name
            for image in each.images
        ]
        if touch.verb == "deploy" and images:
            is_tag = all(image.trace.kind == "tag" for image in images)
            trace = Trace(kind="tag" if is_tag else "unknown", text=images[0].trace.text)
            touches = job.context.actions.touches
            touches[touches.index(touch)] = replace(touch, images=[replace(images[0], trace=trace)])


def add_committed_image(touch: Touch, job: JobSigns) -> Touch:
    """Return a commit without a known image as the deployment of an unknown reference, if the run has pushed an image."""
    if touch.verb != "change" or not touch.commits:
        return touch
    if touch.commits[0].files and not job.context.actions.unknown_effects:  # all edits are known
        return touch
    if not (job.context.actions.publishes or any(each.possible_pushes for each in job.context.earlier_jobs.values())):
        return touch
    image = ImageSetting(key="image", form="reference", trace=Trace(kind="unknown", text="git"), at=touch.at)
    return replace(touch, verb="deploy", images=[image])
