"""Record in each job the images in production that it pushes, and remove the doubts that this settles."""

from collections.abc import Collection, Mapping
from typing import Any

from msgspec import UNSET
from msgspec.structs import replace

from auditor.analysis.production.questions import PULLED_TAG
from auditor.collect.resolve.releases.pushes import find_production_images
from auditor.collect.resolve.releases.running import RunningImages, normalize_name, select_possible
from auditor.evidence.compressed import with_entries
from auditor.model.configuration import Scope
from auditor.model.evidence import PRODUCTION_JOB, Assumed
from auditor.model.facts.actions import PULLED_IMAGE, Touch
from auditor.model.facts.pipelines import Job
from auditor.model.gap import Gap


def connect_releases(facts: Mapping[str, Any], scope: Scope) -> dict[str, Job]:
    """Return the jobs that change."""
    running = RunningImages(facts, scope)
    jobs: dict[str, Job] = dict(with_entries(facts["job"], "builds", "publishes"))
    found, unbuilt = find_production_images(jobs, running, facts, scope), running.list_unbuilt(jobs.values())
    connected = {
        identity: _correct_job(replace(job, production_images=found.get(identity, UNSET)), running, unbuilt)
        for identity, job in jobs.items()
    }
    return {identity: job for identity, job in connected.items() if job != jobs[identity]}


def is_pinned(job: Job, image: str) -> bool:
    """Return whether manifests select the version of an image that a job pushes, so that the push changes nothing."""
    return {each.selected_by for each in job.production_images or () if each.image == image} == {"manifests"}


def is_settled(doubt: Gap | Assumed, jobs: Mapping[str, Job]) -> bool:
    """Return whether a gap or an assumption is about a deployment that these results of `connect_releases` refute."""
    if isinstance(doubt, Assumed):
        job = jobs.get(doubt.subject) if doubt.code == PRODUCTION_JOB else None
        return job is not None and _changes_nothing(job)
    if (job := jobs.get(doubt.path)) is None:
        return False
    if doubt.kind == "job.touches.production" and doubt.reason == PULLED_TAG:
        return all(is_pinned(job, each.image) for each in job.publishes or () if each.tag_kind == "moving")
    if doubt.kind == "job.authentication":  # `_correct_job` sets it, also if the job still starts a workflow
        return job.authentication is not None
    return doubt.kind == "deployment" and _changes_nothing(job)


def _changes_nothing(job: Job) -> bool:
    return job.touches is not None and not job.dispatches and all(touch.verb == "observe" for touch in job.touches)


def _correct_job(job: Job, running: RunningImages, unbuilt: Collection[str]) -> Job:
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
