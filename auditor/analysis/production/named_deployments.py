"""Find the deployment of a job that only copies files or runs commands on a server, from the names around them."""

import re
from collections.abc import Sequence
from itertools import pairwise
from typing import Literal

from msgspec.structs import replace

from auditor.analysis.production.changes import OUTPUTS
from auditor.analysis.production.signs import JobSigns
from auditor.analysis.steps.commands.checks.smoke_tests import mark_later_probes
from auditor.analysis.steps.commands.nested import UNREAD
from auditor.analysis.steps.images.implied_images import mark_restarts
from auditor.analysis.tools.hooks.kubectl.progressive_delivery import may_have_rollouts
from auditor.analysis.tools.hooks.ssh import inspections, server_effects, server_images, servers
from auditor.analysis.vocabulary.purposes import (
    names_backup,
    names_deployment,
    names_maintenance,
    names_other_work,
    names_publication,
    names_start_of_deployment,
    stages_of_name,
)
from auditor.model.facts.actions import Platform, Smoke, Touch
from auditor.readers.shell.state import Command

_STORAGE = frozenset({"gsutil", "s3", "storage"})
_FOLDER_COPIES = frozenset({"--recursive", "-r", "rsync", "sync", "upload-batch"})
_SERVED_FILE = re.compile(r"\.(?:css|html?|pdf|php|png|svg|wasm)$|(?:dist|html|public|site|www)/\*$")
_KEEPS_FILES = re.compile(r"(?i)invalidat|purge|^put-(?:bucket|object)-")
_PIPELINE = re.compile(
    r"\b(?:builds triggers run|pipelines (?:release create|run)|ssm send-command|start-pipeline-execution)\b"
)
"""Commands that start a pipeline or a script through the API of a cloud."""
_PIPELINE_URL = re.compile(
    r"(?i:bamboo|buildkite|circleci|jenkins|rundeck|teamcity)|/buildWithParameters|/rest/api/\w+/queue/|/trigger/pipeline"
)
_DETAIL = re.compile(r"(?i)\([^()]*\)|\brestart\b")
_OUTPUT_FOLDER = re.compile(rf"(?:^|/){OUTPUTS}[/*]*$")
_BUCKET = re.compile(r"(?:gs|s3)://[^/]+")
_PACKAGE = re.compile(r"\.(?:ear|jar|tar|tar\.gz|tgz|war|zip)$")


def mark_named_deployment(job: JobSigns) -> None:
    """Mark the last such change as a deployment, if the job is named like one and has no other deployment."""
    actions = job.actions
    if not actions.touches or any(touch.verb == "deploy" for touch in actions.touches):
        return
    changes = [touch for touch in actions.touches if _may_deploy(touch, job) and _is_named(touch, job)]
    changes = changes or [touch for touch in actions.touches if _is_named_request(touch, job)]
    changes = changes or [touch for touch in actions.touches if _promotes_files(touch, job)]
    changes = changes or [
        touch for touch in actions.touches if _may_deploy(touch, job) and _is_named(touch, job, is_lenient=True)
    ]
    changes = changes or [touch for touch in actions.touches if _replaces_site(touch, job)]
    if not changes:
        return
    at, remote = changes[-1].at, {touch.at: job.clues(touch.at) for touch in changes if touch.tool == "ssh"}
    commands = [command for clues in remote.values() for command in clues.server_commands]
    if all(inspections.only_configures(job.clues(touch.at).server_commands) for touch in changes):
        return
    if "aws ssm" in {changes[-1].tool, changes[-1].program}:  # the command that receives its result waits
        waits = changes[-1].waits
    else:
        serves_files = not servers.restarts_on_pull(commands, job.context)
        waits = servers.find_waiting(commands, serves_files=serves_files) if remote else _find_waiting(changes[-1], job)
    is_forced = all(_starts_forced_command(touch, job) for touch in actions.touches)
    is_started = any(each.name.endswith(".sh") or each.words[-1].endswith(".sh") for each in commands)
    images = server_images.prefer_pulled([], commands, job.context) if is_started else []
    is_rollout = any(map(server_effects.starts_rollout, commands))
    if is_forced or (is_rollout and waits and may_have_rollouts(job.context.workspace)):
        waits = "unknown"
    platform: Platform = "source" if waits == "deployment" and not (images or is_rollout) else "other"
    for index, touch in enumerate(actions.touches):
        if touch.at == at and touch in changes:
            actions.touches[index] = replace(
                touch,
                verb="deploy",
                platform=platform,
                waits=waits,
                images=images or touch.images,
                command="rollout" if is_rollout else touch.command,
            )
    mark_later_probes(at, actions)
    if is_forced or _starts_unread_pipeline(changes[-1], job):
        actions.probes.append(
            Smoke(tool=changes[-1].tool, fails=True, rolls_back=True, follows=["deploy"], possible=True, at=at)
        )


def _starts_forced_command(touch: Touch, job: JobSigns) -> bool:
    """Return whether a login sends no command with an effect, so that the server selects the script."""
    commands = job.clues(touch.at).server_commands
    return touch.tool == "ssh" and not job.actions.forwarded and all(each.name in {":", "true"} for each in commands)


def _may_deploy(touch: Touch, job: JobSigns) -> bool:
    is_remote = touch.tool == "ssh" or _copies_files(touch, job) or _starts_pipeline(touch, job)
    return touch.verb == "change" and is_remote and not job.clues(touch.at).handles_failure


def _starts_pipeline(touch: Touch, job: JobSigns) -> bool:
    return _PIPELINE.search(" ".join(job.clues(touch.at).arguments)) is not None


def _starts_unread_pipeline(touch: Touch, job: JobSigns) -> bool:
    """Return whether another CI product continues the deployment, so that it can also test it and roll it back."""
    words = job.clues(touch.at).arguments
    return "ssm" not in words and (_starts_pipeline(touch, job) or any(map(_PIPELINE_URL.search, words)))


def _is_named_request(touch: Touch, job: JobSigns) -> bool:
    """Return whether the step of a request is named like a deployment, and its job has only requests and migrations.
    Without unknown commands, the name of the job is enough."""
    clues = job.clues(touch.at)
    is_alone = all(other.tool == "curl" or other.verb in {"migrate", "observe"} for other in job.actions.touches)
    is_request = touch.tool == "curl" and touch.verb == "change" and not clues.handles_failure
    is_described = job.actions.unknown_effects or any(map(names_deployment, clues.titles[:1]))
    names = clues.titles[:1] if is_described else job.names[:1]
    return is_request and is_alone and any(map(names_start_of_deployment, names)) and _is_named(touch, job)


def _promotes_files(touch: Touch, job: JobSigns) -> bool:
    """Return whether a job for releases copies files within a production bucket, and no name shows another purpose."""
    clues = job.clues(touch.at)
    if not (_may_deploy(touch, job) and _is_within_bucket(clues.arguments) and job.is_releasing):
        return False
    target = [word for word in clues.arguments if _BUCKET.match(word)][-1]
    names = [*clues.titles, *job.telling_names, *job.pipeline_names]
    is_other = any(names_other_work(name) or names_maintenance(name) for name in names)
    is_site = not _FOLDER_COPIES.isdisjoint(clues.arguments) or target.endswith((".html", ".js", "/"))
    return is_site and not (is_other or names_backup(target)) and job.find_stage(touch.at) == "production"


def _replaces_site(touch: Touch, job: JobSigns) -> bool:
    """Return whether an output folder becomes the content of a whole production bucket, whatever the job is named."""
    words = job.clues(touch.at).arguments
    fills_bucket = any(
        _OUTPUT_FOLDER.search(source)
        and not _BUCKET.match(source)
        and _BUCKET.fullmatch(target.rstrip("/"))
        and not names_backup(target)
        for source, target in pairwise(words)
    )
    is_site = fills_bucket and not _FOLDER_COPIES.isdisjoint(words) and not job.is_for_documentation
    return is_site and _may_deploy(touch, job) and job.find_stage(touch.at) == "production"


def _is_within_bucket(words: list[str]) -> bool:
    buckets = [match[0] for word in words if (match := _BUCKET.match(word))]
    return len(buckets) == 2 and buckets[0] == buckets[1]


def _copies_files(touch: Touch, job: JobSigns) -> bool:
    words = {touch.tool, *job.clues(touch.at).arguments}
    is_upload = bool(words & _STORAGE and words & {"cp", "rsync", "sync", "upload-batch"})
    return touch.tool in {"rclone", "rsync", "scp", "sftp"} or (is_upload and touch.tool != "ssh")


def _find_waiting(copy: Touch, job: JobSigns) -> Literal["", "deployment", "unknown"]:
    """Return what a copy or request waits for. A folder, which actions copy by default, is served at once if later
    changes start nothing. Otherwise, only a later command that is not understood can wait."""
    actions = job.actions
    later = [touch for touch in actions.touches[actions.touches.index(copy) + 1 :] if touch.verb != "observe"]
    words = [copy.tool, *job.clues(copy.at).arguments]
    has_package = any(map(_PACKAGE.search, words))
    is_folder = (
        not _FOLDER_COPIES.isdisjoint(words) or (bool(copy.program or copy.tool == "rclone") and not has_package)
    ) and copy.tool != "curl"
    paths = [
        word for word in words[1:-1] if "/" in word and not word.startswith(("-", "~/.ssh/")) and "://" not in word
    ]
    has_pages = copy.tool != "curl" and any(map(_SERVED_FILE.search, words)) and all(map(_SERVED_FILE.search, paths))
    is_served = is_folder or ((has_pages or _is_within_bucket(words)) and not has_package)
    if is_served and all(_keeps_served_files(touch, job, in_bucket=not _STORAGE.isdisjoint(words)) for touch in later):
        return "deployment"
    unread = [effect.at for effect in actions.unknown_effects]
    is_followed = any(at.source != copy.at.source or at.line > copy.at.line for at in unread)
    scripts = [command for touch in later for command in job.clues(touch.at).server_commands]
    if scripts and copy.tool != "curl" and not is_followed and all(touch.tool == "ssh" for touch in later):
        return servers.find_waiting(scripts, serves_files=is_served)
    is_started = copy.tool == "curl" or has_package  # other files may be served at once
    return "" if is_started and not (later or is_followed) else "unknown"


def _keeps_served_files(touch: Touch, job: JobSigns, *, in_bucket: bool) -> bool:
    """Return whether a change after an upload starts no process. After an upload to a bucket, this includes changes of
    other files."""
    words = job.clues(touch.at).arguments
    return any(map(_KEEPS_FILES.search, words)) or (in_bucket and not {*_STORAGE, "s3api"}.isdisjoint(words[:2]))


def _starts_version(command: Command) -> bool:
    return server_effects.starts_application(command) or _runs_deployment_script(command)


def _runs_deployment_script(command: Command) -> bool:
    is_script = command.name.endswith(".sh") or command.name == UNREAD
    return is_script and names_deployment(" ".join(word.rpartition("/")[2] for word in command.words[:2]))


def _is_named(touch: Touch, job: JobSigns, *, is_lenient: bool = False) -> bool:
    """Return whether the nearest name that shows a purpose names a deployment, and the pipeline is not for maintenance.
    `is_lenient`: ignore the details in the titles of a job for deployments, and `build` as the name of a job."""
    if any(map(names_maintenance, job.pipeline_names[:1])):
        return False
    titles, names = job.clues(touch.at).titles, list(job.telling_names)
    if is_lenient and any(map(names_start_of_deployment, names)):
        titles = [_DETAIL.sub("", title) for title in titles]
    if is_lenient and any(map(_starts_version, job.clues(touch.at).server_commands)):
        names = [name for name in names if not name.lower().startswith("build")]
    if is_lenient and _uploads_release(touch, job):
        return True
    scripts = filter(_runs_deployment_script, job.clues(touch.at).server_commands) if is_lenient else ()
    if any(not names_other_work(" ".join(each.words[1:] if each.name == UNREAD else each.words)) for each in scripts):
        return True  # the command counts more than the names around it
    programs = [each.name for each in job.clues(touch.at).server_commands if names_deployment(each.name)]
    for name in (*titles, *names, *job.pipeline_names, *programs):
        if names_other_work(name) or names_maintenance(name.partition(" and ")[0]):
            return False
        if names_deployment(name):
            return True
    return False


def _uploads_release(touch: Touch, job: JobSigns) -> bool:
    """Return whether a job in a pipeline for production releases copies its output folder, such as `dist`. A job in a
    production environment also counts if it clears the cache of a CDN."""
    names = job.unexplained_pipeline_names
    is_release = job.named_stages == {"production"} and any(
        names_deployment(name) or names_publication(name) for name in names
    )
    is_release |= stages_of_name(job.context.environment) == {"production"} and any(
        "create-invalidation" in job.clues(each.at).arguments for each in job.actions.touches
    )
    return is_release and _copies_files(touch, job) and any(map(_OUTPUT_FOLDER.search, job.clues(touch.at).arguments))


def mark_deploying_restarts(jobs: Sequence[JobSigns]) -> None:
    """Record restarts of Pods as deployments if any pipeline moves a tag. The repository has no other deployment."""
    if any(publish.tag_kind == "moving" for job in jobs for publish in job.actions.publishes):
        for job in jobs:
            if any(map(names_start_of_deployment, job.all_names)):
                mark_restarts(job.actions, ())
