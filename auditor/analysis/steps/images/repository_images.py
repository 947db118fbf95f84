"""Connect deployments with the images of jobs that they do not depend on, such as those of another workflow."""

import re
from collections.abc import Collection, Iterable

from msgspec import Struct
from msgspec.structs import replace

from auditor.analysis.steps.context import Actions
from auditor.analysis.steps.images.digest_access import may_look_up_digest, run_has_digest
from auditor.analysis.steps.images.implied_images import add_only_tag, add_option_images, add_passed_tags, with_tag
from auditor.model.facts.actions import Publish
from auditor.model.ids import local_name, remove_label

_WORD = re.compile(r"[a-z]+")
_INFRASTRUCTURE = re.compile(
    r"(?i)(?<![a-z])(?:caddy|database|db|grafana|infra|infrastructure|ingress|logging|monitoring|nginx|observability"
    r"|postgres|prometheus|proxy|redis|runners?|traefik)(?![a-z])"
)
"""Names of deployments that usually have only images of other publishers."""


class PushedImages(Struct, frozen=True):
    """The images that the pipelines of a repository push."""

    publishes: list[Publish]
    has_digest: bool
    """Whether one of these pipelines can obtain a digest, or may push further images."""
    by_file: dict[str, Publish]
    """Name of a workflow file -> its last image."""
    may_be_for_tasks: bool
    """Whether a pipeline may push an image, and no service at AWS explains its purpose."""


def find_pushed_images(pipelines: Iterable[tuple[str, Collection[Actions]]]) -> PushedImages:
    """Return the images of all pipelines, except those for other environments. Each pipeline is its ID and its jobs."""
    pipelines = list(pipelines)
    touches = (touch for _, jobs in pipelines for job in jobs for touch in job.touches)
    has_service = any((touch.verb, touch.tool, touch.platform) == ("deploy", "aws", "containers") for touch in touches)
    pushing = [(name, each) for name, each in pipelines if any(job.publishes or _may_push(job) for job in each)]
    found = [(name, each) for name, jobs in pushing for job in jobs for each in job.publishes if not each.for_stage]
    publishes = {(each.image, each.tag): each for _, each in found}
    has_digest = any(_may_push(job) or run_has_digest(job, ()) for _, jobs in pushing for job in jobs)
    by_file = {remove_label(local_name(name)): each for name, each in found}
    return PushedImages(list(publishes.values()), has_digest, by_file, bool(pushing) and not has_service)


def _may_push(job: Actions) -> bool:
    return "publishes" in job.unknown_lists or bool(job.possible_pushes and not job.publishes)


def add_repository_images(jobs: Collection[Actions], pushed: PushedImages, name: str, earlier: Collection[str]) -> None:
    """Add a tag to the deployments of the pipeline `name` that receive a pushed tag, and to those with an unread reference
    that no digest can reach. An unread tool may build its own image, unless the pipeline pushes one or
    passes it as an option. `earlier`: the files of the pipelines after which this one starts."""
    if not pushed.publishes or all(job.follows_push or not job.touches for job in jobs):
        return
    own = [publish for job in jobs for publish in job.publishes]
    has_digest = pushed.has_digest or any(run_has_digest(job, ()) or may_look_up_digest(job) for job in jobs)
    upstream = [replace(pushed.by_file[file], tag="") for file in earlier if file in pushed.by_file]
    for job in (job for job in jobs if not job.follows_push):
        add_passed_tags(job, own or pushed.publishes, has_digest=has_digest or not own)
        add_option_images(job, has_image=True)
        for index, touch in enumerate(() if has_digest else job.touches):
            is_unread = {(image.form, image.trace.kind) for image in touch.images} == {("reference", "unknown")}
            names = ["" if own else name, touch.name, *(image.trace.text for image in touch.images)]
            may_build = touch.unread and not (own or any(each.key.startswith("--") for each in touch.images))
            is_other = touch.builds_image or may_build or any(map(_INFRASTRUCTURE.search, names))
            if touch.verb == "deploy" and is_unread and not is_other:
                image = _select_image(own or pushed.publishes, f"{name} {touch.name}")
                # Expressions of another pipeline have no meaning here.
                job.touches[index] = with_tag(touch, image if own else replace(image, tag=""))
        if upstream and not (own or _INFRASTRUCTURE.search(name) or any(touch.images for touch in job.touches)):
            add_only_tag(job, upstream, has_digest=has_digest)


def _select_image(images: list[Publish], deployment: str) -> Publish:
    """Return the last of the images whose names differ in the fewest words from the name of a deployment."""
    words = set(_WORD.findall(deployment.lower()))
    return min(reversed(images), key=lambda each: len(words ^ set(_WORD.findall(each.image.lower().split("/")[-1]))))
