"""Record in each job the images in production that it pushes, and remove the doubts that this settles."""

from collections.abc import Mapping
from typing import Any

from msgspec import UNSET
from msgspec.structs import replace

from auditor.analysis.production.questions import PULLED_TAG
from auditor.collect.resolve.releases.guesses import correct_job
from auditor.collect.resolve.releases.pushes import find_production_images
from auditor.collect.resolve.releases.running import RunningImages
from auditor.evidence.compressed import with_entries
from auditor.model.configuration import Scope
from auditor.model.evidence import PRODUCTION_JOB, Assumed
from auditor.model.facts.pipelines import Job
from auditor.model.gap import Gap


def connect_releases(facts: Mapping[str, Any], scope: Scope) -> dict[str, Job]:
    """Return the jobs that change."""
    running = RunningImages(facts, scope)
    jobs: dict[str, Job] = dict(with_entries(facts["job"], "builds", "publishes"))
    found, unbuilt = find_production_images(jobs, running, facts, scope), running.list_unbuilt(jobs.values())
    connected = {
        identity: correct_job(replace(job, production_images=found.get(identity, UNSET)), running, unbuilt)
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
    if doubt.kind == "job.authentication":  # `correct_job` sets it, also if the job still starts a workflow
        return job.authentication is not None
    return doubt.kind == "deployment" and _changes_nothing(job)


def _changes_nothing(job: Job) -> bool:
    return job.touches is not None and not job.dispatches and all(touch.verb == "observe" for touch in job.touches)
