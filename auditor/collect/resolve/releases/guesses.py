"""Replace the guess that a platform pulls a pushed image by what the manifests show."""

from collections.abc import Collection

from msgspec import UNSET
from msgspec.structs import replace

from auditor.collect.resolve.releases.running import RunningImages, normalize_name, select_possible
from auditor.model.facts.actions import PULLED_IMAGE, Touch
from auditor.model.facts.pipelines import Job


def correct_job(job: Job, running: RunningImages, unbuilt: Collection[str]) -> Job:
    """Return a job that has its `production_images`, without the deployments that the manifests refute. `unbuilt`: the
    images that a job may push under a hidden name."""
    if not any(touch.tool == PULLED_IMAGE for touch in job.touches or ()):
        return job
    corrected = (
        _correct(each, job, running, unbuilt) if each.tool == PULLED_IMAGE else each for each in job.touches or ()
    )
    touches = [touch for touch in corrected if touch is not None]
    has_changes = any(touch.verb != "observe" for touch in touches)
    return replace(job, touches=touches, authentication=job.authentication if has_changes else "none")


def _correct(touch: Touch, job: Job, running: RunningImages, unbuilt: Collection[str]) -> Touch | None:
    """Return what a push does to production, None if it does nothing."""
    if touch.verb != "deploy":
        return touch
    image = next((each.image for each in job.publishes or () if each.at == touch.at and _names(touch, each.image)), "")
    found = [each for each in job.production_images or () if each.image == image]
    if touch.production_reason and touch.production_reason.rule == "listed-job":  # the entry names no image
        found = list(job.production_images or ())
    selectors = {each.selected_by for each in found}
    if selectors == {"manifests"}:
        return None
    if moved := next((each for each in found if each.selected_by == "tag"), None):
        namespace = next(each.namespace for each in running.versions[moved.name] if each.at == moved.at)
        return replace(touch, namespace=namespace, platform=UNSET) if namespace else touch
    may_run = not (found or normalize_name(image)) and select_possible(image, unbuilt)
    if "updater" in selectors or may_run:
        return replace(touch, verb="change", images=[], platform=UNSET)  # the workloads show how the image runs
    return touch


def _names(touch: Touch, image: str) -> bool:
    return any(setting.key == (image or "image") for setting in touch.images)
