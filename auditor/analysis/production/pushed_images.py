"""Find the deployments of images that a run pushes, if no command names them."""

import re
from collections.abc import Iterator, Sequence
from itertools import islice

from msgspec.structs import replace

from auditor.analysis.production.changes import PAGES_TOOLS, Change, is_deployment
from auditor.analysis.production.comparison import Repository
from auditor.analysis.production.other_stages import are_side_branches, publishes_documentation
from auditor.analysis.production.signs import JobSigns
from auditor.analysis.production.unread_steps import has_unread_deployment
from auditor.analysis.steps.effects.deployments import record_touch
from auditor.analysis.steps.images.passed_tags import find_requested_tag
from auditor.analysis.vocabulary.purposes import names_deployment, names_publication
from auditor.analysis.vocabulary.stages import (
    PRODUCTION_WORDS,
    names_build_image,
    names_other_environment,
    names_production,
)
from auditor.model.configuration import Scope
from auditor.model.facts.actions import PULLED_IMAGE, ImageSetting, Publish, Touch, Trace
from auditor.readers.text.files import Unreadable
from auditor.readers.text.text_cache import cache_by_arguments

_SELECTED = re.compile(r"(?:&&|\|\|) *'(\w+)'")
_COMPOSE_IMAGE = re.compile(r"(?m)^ {1,20}image: \S{0,200}/([\w.-]+)")
_CLOUD_REGISTRY = re.compile(
    r"(?i)^(?!.*public).*(?:(?<![a-z])ecr(?![a-z])|\.azurecr\.io/|gcr\.io/|-docker\.pkg\.dev/|registry\.digitalocean\.com/)"
)
"""The registry of a cloud account. Most products can also serve public images."""
_PRIVATE_REGISTRY = re.compile(r"(?i)\.dkr\.ecr\.|registry\.digitalocean\.com/")
"""The registries that never allow anonymous access."""
_MAX_FILES = 50


def list_jobs_without_handover(jobs: Sequence[JobSigns]) -> list[JobSigns]:
    """Return the jobs that have an environment, or after which no job starts a deployment in another repository."""
    followed = {name for job in jobs if job.hands_over for name in job.context.earlier_jobs}
    return [job for job in jobs if job.context.environment or job.identity not in followed]


def list_pulled_images(repository: Repository, scope: Scope) -> list[Change]:
    """Record and return the deployments of pushed images, if the repository deploys nothing else. The answer to the
    question about another job keeps them."""
    changes = (each for each in repository.changes if each.touch.tool not in PAGES_TOOLS)
    deployments = (each for each in changes if each.touch.verb == "deploy" or repository.is_open(each))
    if any(_may_use_image(each) or not _is_answer(each) for each in deployments):
        return []
    doubted = (job.actions for job in repository.jobs if "touches" in job.actions.unknown_lists)
    if any(effect.runs == "deployment" for actions in doubted for effect in actions.unknown_effects):
        return []
    jobs = (job for job in list_jobs_without_handover(repository.jobs) if _is_release(job, scope))
    return [change for job in jobs for change in _record_pushed_image(job, scope)]


def _is_answer(change: Change) -> bool:
    """Return whether a change is production only because `scope.production.jobs` lists its job. A deployment that
    `auditor` finds without this entry ends the assumption in both cases."""
    touch, job = change.touch, change.job
    if change.declaration != "production" or change.is_in_scope:
        return False
    if touch.commits:
        return job.named_stages != {"production"}
    if touch.unread:
        is_named_call = job.is_unread_deployment and any(map(names_deployment, job.all_names))
        return not (is_named_call or has_unread_deployment(job))
    return not is_deployment(touch, job)


def _may_use_image(change: Change) -> bool:
    """Return whether a change may deploy a pushed image, so that the push itself is no deployment."""
    touch, job = change.touch, change.job
    is_pushed = job.actions.publishes or any(each.pushed_images for each in job.context.earlier_jobs.values())
    return bool(touch.commits or touch.images or is_pushed) or any(map(names_deployment, job.names))


def _is_release(job: JobSigns, scope: Scope) -> bool:
    """Return whether a job runs for the default branch, a release branch, a tag, a release or a manual start."""
    is_other = are_side_branches(job.branches) or job.is_for_feature_branches or job.named_stages == {"other"}
    return job.is_releasing and not (is_other or job.declaration(scope) or publishes_documentation(job))


def _record_pushed_image(job: JobSigns, scope: Scope) -> list[Change]:
    """Record and return the deployment of an image that a job pushes for its own organization."""
    context = job.context
    touches, first = context.actions.touches, len(context.actions.touches)
    images = [image for image in context.actions.publishes if not names_other_environment(image.tag)]
    images.sort(key=lambda image: (not _can_be_production(image.tag), image.tag_kind != "moving"))
    for image in islice((each for each in images if not job.is_elsewhere(each.at) and _is_pulled(each, job)), 1):
        record_pulled_image(job, image)
    return [Change(job, number, touches[number], scope) for number in range(first, len(touches))]


def record_pulled_image(job: JobSigns, image: Publish) -> None:
    """Record the push of an image as its deployment."""
    trace = Trace(kind="tag", text=image.tag)
    setting = ImageSetting(key=image.image or "image", form="tag", trace=trace, at=image.at)
    credentials = _list_push_credentials(job)
    record_touch(
        job.context, image.at, "deploy", PULLED_IMAGE, credentials=credentials, images=[setting], platform="containers"
    )


def record_moved_tags(jobs: Sequence[JobSigns], production: Sequence[Change], scope: Scope) -> Iterator[Change]:
    """Record a change of production for each job that only copies an image of an earlier run to a mutable tag which
    production runs. Yield these changes."""
    for job in jobs:
        context, actions = job.context, job.actions
        copies = [each for each in actions.publishes if each.tag_kind == "moving" and each.source.kind == "tag"]
        if not copies or actions.touches or job.declaration(scope):
            continue
        if actions.builds or any(each.pushed_images for each in context.earlier_jobs.values()):
            continue
        moved = (each for each in copies if any(_pulls(change, each, job) for change in production))
        for image in islice(moved, 1):
            record_touch(context, image.at, "change", PULLED_IMAGE, credentials=_list_push_credentials(job))
            yield from (Change(job, number, touch, scope) for number, touch in enumerate(actions.touches))


def _pulls(change: Change, image: Publish, publisher: JobSigns) -> bool:
    """Return whether a change names a tag, or starts unnamed containers after the push of `latest` or `production`."""
    known = [each for each in change.touch.images if each.trace.kind != "unknown"]
    if known or change.touch.platform != "containers":
        return any(f"{image.image}:{image.tag}" in {each.trace.text, f"{each.key}:{each.trace.text}"} for each in known)
    is_later = publisher.identity in change.job.context.earlier_jobs and not publisher.is_elsewhere(image.at)
    return is_later and (image.tag == "latest" or _can_be_production(image.tag))


def _list_push_credentials(job: JobSigns) -> list[str]:
    return job.context.login_credentials() or [login.secret for login in job.actions.logins][-1:]


def _is_pulled(image: Publish, job: JobSigns) -> bool:
    """Return whether the organization runs an image itself, and does not only publish it as a package."""
    environment, names = job.context.environment, job.all_names
    is_named, is_moving = any(map(names_deployment, names)), image.tag_kind == "moving"
    is_production = job.named_stages == {"production"} or (is_named and job.find_stage(image.at) == "production")
    has_gate = job.has_gate and not (names_publication(environment) or "docker" in environment.lower())
    if _can_be_production(image.tag) or (is_production and (is_named or is_moving)) or (has_gate and is_moving):
        return True
    if names_other_environment(image.image.partition("/")[2]) or any(
        map(names_build_image, [image.image.rpartition("/")[2], *names])
    ):
        return False
    return _is_internal(image, job, is_named=is_named) or _is_watched(image, job)


def _is_internal(image: Publish, job: JobSigns, *, is_named: bool) -> bool:
    """Return whether a job builds only for registries of a cloud account, and publishes nothing for users. If the registry
    can be public, the job must be named like a deployment, or tag the image with its commit and no version."""
    actions = job.actions
    is_internal = all(_CLOUD_REGISTRY.search(each.image) for each in actions.publishes) and not actions.uploads
    if not is_internal or not (image.by == "build" or any(map(names_deployment, job.names))):  # a copy can be a mirror
        return False
    kinds = {each.tag_kind for each in actions.publishes}
    is_continuous = "commit" in kinds and "release" not in kinds and "push" in job.causes
    return is_named or is_continuous or _PRIVATE_REGISTRY.search(image.image) is not None


def _is_watched(image: Publish, job: JobSigns) -> bool:
    """Return whether the repository configures Watchtower or Flux to deploy each new version of an image."""
    workspace, name = job.context.workspace, image.image.rpartition("/")[2].lower()
    compose_files = workspace.list_compose_files() if image.tag_kind == "moving" else ()
    for path in [*compose_files, *_select_overlays(tuple(workspace.all_files()))]:
        try:
            text = (workspace.text(path, {}) or "").lower()
        except Unreadable:
            continue
        images = _COMPOSE_IMAGE.findall(text)
        if ("watchtower" in images and (name in images or "$" in name)) or (
            "$imagepolicy" in text and (name in text or "$" in name)
        ):
            return True
    return False


@cache_by_arguments
def _select_overlays(paths: tuple[str, ...]) -> list[str]:
    """Return the first YAML files whose path names production. Each job that pushes an image needs them."""
    return [path for path in paths if path.endswith((".yaml", ".yml")) and names_production(path)][:_MAX_FILES]


def _can_be_production(tag: str) -> bool:
    """Return whether a tag is `production`, or an expression that selects this value."""
    return not PRODUCTION_WORDS.isdisjoint([tag.lower(), *_SELECTED.findall(tag.lower())])


def add_requested_images(jobs: Sequence[JobSigns]) -> None:
    """Add the image to each deployment request that passes a tag which any pipeline publishes."""
    tags = {publish.tag for job in jobs for publish in job.actions.publishes}
    for job in jobs:
        touches = job.actions.touches
        for index, touch in enumerate(touches):
            is_request = touch.verb == "deploy" and touch.tool == "curl" and not touch.images
            if is_request and (passed := find_requested_tag(job.clues(touch.at).arguments, tags)):
                image = ImageSetting(key=passed[0], form="tag", trace=Trace(kind="tag", text=passed[1]), at=touch.at)
                touches[index] = replace(touch, images=[image])


def add_swapped_images(jobs: Sequence[JobSigns]) -> None:
    """Add the images that other pipelines deploy to an Azure App Service app to each swap of its slots."""
    deployments = [(job, touch) for job in jobs for touch in job.actions.touches if touch.tool == "az"]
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
            touches = job.actions.touches
            touches[touches.index(touch)] = replace(touch, images=[replace(images[0], trace=trace)])


def add_committed_image(touch: Touch, job: JobSigns) -> Touch:
    """Return a commit without a known image as the deployment of an unknown reference, if the run has pushed an image."""
    if touch.verb != "change" or not touch.commits:
        return touch
    if touch.commits[0].files and not job.actions.unknown_effects:  # all edits are known
        return touch
    if not (job.actions.publishes or any(each.possible_pushes for each in job.context.earlier_jobs.values())):
        return touch
    image = ImageSetting(key="image", form="reference", trace=Trace(kind="unknown", text="git"), at=touch.at)
    return replace(touch, verb="deploy", images=[image])
