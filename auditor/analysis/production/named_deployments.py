"""Find the deployment of a job that only copies files or runs commands on a server, from the names around them."""

from __future__ import annotations

from msgspec.structs import replace

from auditor.analysis.production.purposes import (
    names_deployment,
    names_maintenance,
    names_other_work,
    names_start_of_deployment,
)
from auditor.analysis.production.signs import JobSigns
from auditor.analysis.steps.commands import servers
from auditor.analysis.steps.commands.smoke_tests import mark_later_probes
from auditor.model.facts.actions import Platform, Touch
from auditor.readers.text.regex import compile_lazily

_STORAGE = frozenset({"gsutil", "s3", "storage"})
_FOLDER_COPIES = frozenset({"--recursive", "-r", "rsync", "sync", "upload-batch"})
_CLEARS_CACHE = compile_lazily(r"(?i)invalidat|purge")


def mark_named_deployment(job: JobSigns) -> None:
    """Mark the last such change as a deployment, if the job is named like one and has no other deployment."""
    actions = job.context.actions
    if any(touch.verb == "deploy" for touch in actions.touches):
        return
    changes = [touch for touch in actions.touches if _may_deploy(touch, job) and _is_named(touch, job)]
    changes = changes or [touch for touch in actions.touches if _is_named_request(touch, job)]
    if not changes:
        return
    at, remote = changes[-1].at, {touch.at: job.clues(touch.at) for touch in changes if touch.tool == "ssh"}
    commands = [command for clues in remote.values() for command in clues.server_commands]
    waits = servers.find_waiting(commands) if remote else "deployment" if _is_served(changes[-1], job) else "unknown"
    platform: Platform = "source" if waits == "deployment" else "other"
    for index, touch in enumerate(actions.touches):
        if touch.at == at and touch in changes:
            actions.touches[index] = replace(touch, verb="deploy", platform=platform, waits=waits)
    mark_later_probes(at, actions)


def _may_deploy(touch: Touch, job: JobSigns) -> bool:
    is_remote = touch.tool == "ssh" or _copies_files(touch, job)
    return touch.verb == "change" and is_remote and not job.clues(touch.at).handles_failure


def _is_named_request(touch: Touch, job: JobSigns) -> bool:
    """Return whether a request is the only change of a job, in a step that is named like a deployment."""
    clues = job.clues(touch.at)
    is_alone = all(other.at == touch.at for other in job.context.actions.touches if other.verb != "observe")
    is_request = touch.tool == "curl" and touch.verb == "change" and not clues.handles_failure
    return is_request and is_alone and any(map(names_start_of_deployment, clues.titles[:1])) and _is_named(touch, job)


def _copies_files(touch: Touch, job: JobSigns) -> bool:
    words = {touch.tool, *job.clues(touch.at).arguments}
    is_upload = bool(words & _STORAGE and words & {"cp", "rsync", "sync", "upload-batch"})
    return touch.tool in {"rsync", "scp", "sftp"} or (is_upload and touch.tool != "ssh")


def _is_served(copy: Touch, job: JobSigns) -> bool:
    """Return whether a copy takes effect by itself: it copies a folder, and later changes only clear a cache."""
    touches = job.context.actions.touches
    later = [job.clues(touch.at).arguments for touch in touches[touches.index(copy) + 1 :] if touch.verb != "observe"]
    is_folder = not _FOLDER_COPIES.isdisjoint([copy.tool, *job.clues(copy.at).arguments])
    return copy.tool != "curl" and is_folder and all(any(map(_CLEARS_CACHE.search, arguments)) for arguments in later)


def _is_named(touch: Touch, job: JobSigns) -> bool:
    """Return whether the nearest name that shows a purpose names a deployment, and the pipeline is not for maintenance."""
    if any(map(names_maintenance, job.pipeline_names[:1])):
        return False
    for name in (*job.clues(touch.at).titles, *job.telling_names, *job.pipeline_names):
        if names_other_work(name) or names_maintenance(name):
            return False
        if names_deployment(name):
            return True
    return False
