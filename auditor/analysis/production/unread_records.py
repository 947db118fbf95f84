"""Record unknown commands and actions as changes of their job, or as its open question."""

import re
from functools import partial
from typing import Any

from auditor.analysis.production.named_deployments import mark_named_deployment
from auditor.analysis.production.signs import TYPED_COMMAND, JobSigns, Question
from auditor.analysis.production.unread_purposes import (
    ACTION,
    is_maintenance,
    is_named_deployment,
    is_task,
    is_typed_command,
    list_names,
)
from auditor.analysis.production.unread_ratings import UnreadStep
from auditor.analysis.steps.commands.checks.smoke_tests import mark_later_probes
from auditor.analysis.steps.context import Actions, Clues
from auditor.analysis.steps.effects.clues import MAX_ARGUMENTS
from auditor.analysis.steps.effects.deployments import record_touch
from auditor.analysis.steps.outlines import BRANCH_PUSH
from auditor.analysis.tools.hooks.ssh import dokku
from auditor.analysis.tools.hooks.ssh.servers import find_waiting
from auditor.analysis.tools.suggestions import note_command_hint
from auditor.analysis.tools.unread import builds_image, find_action_target, find_target
from auditor.analysis.vocabulary.purposes import (
    find_program,
    names_database,
)
from auditor.model.facts.actions import ImageSetting, PossibleChange, Touch, Trace, UnknownCommand
from auditor.model.place import At

_APPLIES_TERRAFORM = re.compile(r"(?:terraform|tofu)[-/]apply(?:-action)?/?$")
_FOR_KUBERNETES = re.compile(r"(?:gke|k8s|kube)[\w-]*$")
_MAX_CREDENTIALS = 3
_IDENTITY = "an OIDC token"


def record_unread_steps(steps: list[UnreadStep], job: JobSigns) -> Question | None:
    """Record the deployments of unknown commands. Return the question about a command that may deploy."""
    for step in steps:
        if not step.effect.command.startswith(BRANCH_PUSH):  # Git needs no description
            note_command_hint(step.effect, job.context)
    if not any(step.deploys for step in steps):
        mark_named_deployment(job)
    for step in steps:
        if not step.deploys:
            return _ask_about(step, steps, job)
        _record_change(step.effect, step.credentials, job)
    return None


def _ask_about(step: UnreadStep, steps: list[UnreadStep], job: JobSigns) -> Question | None:
    """Return the question about a step that may deploy. A job has one question, which stands for all its `steps`."""
    effect, actions = step.effect, job.context.actions
    names = [name for each in steps for name in (*list_names(each.effect, job), *each.credentials)]
    limit_question(actions, names, may_deploy=not all(_only_maintains(each, job) for each in steps))
    if effect.command.startswith(BRANCH_PUSH):
        if len(steps) == 1 and not actions.unknown_lists:
            job.pushed_branch = effect.command.removeprefix(BRANCH_PUSH)
    elif all(each.effect.runs != "deployment" for each in steps):
        job.doubted = [each.effect.at for each in steps]
    reason = f"{effect.message}, and the job receives {step.credentials[0] or _IDENTITY}"
    return job.ask(reason, effect.at, job.clues(effect.at).hint)


def _only_maintains(step: UnreadStep, job: JobSigns) -> bool:
    """Return whether a step is maintenance or a scheduled task, which can change production but deploys no version."""
    if step.effect.runs in {"hidden", "deployment"}:
        return False
    is_scheduled = "schedule" in job.causes
    return is_maintenance(step.effect, job) or (is_scheduled and is_task(step.effect, step.credentials, job))


def _record_change(effect: UnknownCommand, credentials: list[str], job: JobSigns) -> None:
    """Record a command that certainly changes production: as a deployment, unless it is another kind of change."""
    context, is_typed = job.context, is_typed_command(effect)
    tool = TYPED_COMMAND if is_typed else find_program(effect.command)
    record = partial(record_touch, context, effect.at, credentials=credentials[:_MAX_CREDENTIALS], unread=True)
    if is_maintenance(effect, job) or is_typed or is_task(effect, credentials, job):
        record("change", tool)
        return
    details = _describe_platform(tool, effect, job) | _describe_images(tool, effect, job)
    count = len(context.actions.touches)
    record("deploy", tool, **details)
    mark_later_probes(effect.at, context.actions)
    if is_named_deployment(effect, job):  # it is recorded after the known commands, but can run before them
        _restore_order(context.actions.touches, count, effect.at)


def _describe_images(tool: str, effect: UnknownCommand, job: JobSigns) -> dict[str, Any]:
    """Return the images that a tool deploys, and whether it builds them itself, as arguments of `record_touch`."""
    clues, actions = job.clues(effect.at), job.context.actions
    if clues.images:
        return {"images": clues.images, "builds_image": False}
    is_cut = len(clues.variants) > 1 and len(clues.arguments) >= MAX_ARGUMENTS
    words = [word for each in _list_own_calls(effect, clues) for word in each]
    words = words or (effect.command.split() if is_cut else clues.arguments)
    is_built = clues.has_dockerfile or builds_image(tool, words, effect.at, job.context)
    if effect.at in actions.building_scripts:  # the deployment explains the build, so it is no separate push
        is_built = True
        actions.possible_pushes = [at for at in actions.possible_pushes if at != effect.at]
    # A tool for Kubernetes deploys images, even if the command names none.
    unknown = ImageSetting(key="image", form="reference", trace=Trace(kind="unknown", text=tool), at=effect.at)
    return {"images": [unknown] if _FOR_KUBERNETES.match(tool) else [], "builds_image": is_built}


def _restore_order(touches: list[Touch], first: int, at: At) -> None:
    """Move the changes from the position `first` before the migrations and waiting commands that follow `at` in its file."""
    for index, touch in enumerate(touches[:first]):
        if touch.verb in {"migrate", "observe"} and _has_known_order(touch.at, at) and touch.at.line > at.line:
            touches[index:] = [*touches[first:], *touches[index:first]]
            return


def _has_known_order(one: At, other: At) -> bool:
    """Return whether two locations are different lines in the definition of one job."""
    is_in_job = one.pointer.split("/")[:3] == other.pointer.split("/")[:3] != [""]
    return is_in_job and one.source == other.source and one.line != other.line


def _list_own_calls(effect: UnknownCommand, clues: Clues) -> list[list[str]]:
    """Return the commands that start like an unknown one. All calls of a shell function have the same location."""
    return [each for each in clues.variants if each[:2] == effect.command.split()[:2]]


def _describe_platform(tool: str, effect: UnknownCommand, job: JobSigns) -> dict[str, Any]:
    """Return what a tool deploys and waits for, as arguments of `record_touch`. Return none if this is unknown."""
    clues = job.clues(effect.at)
    words = clues.arguments or effect.command.split()
    if ACTION.fullmatch(effect.command):
        target = find_action_target(tool)
        if _APPLIES_TERRAFORM.search(tool):
            from auditor.analysis.tools.hooks.terraform.terraform_modules import read_module

            if read_module("${folder}", job.context.workspace).find_waiting() == "deployment":
                return {"waits": "deployment", "why": clues.why}
    else:
        own = _list_own_calls(effect, clues)
        words = [word for each in own for word in each] or words
        target = find_target(tool, words[words.index(tool) + 1 :] if tool in words else effect.command.split()[1:])
        if not own and (named := find_target(tool, effect.command.split()[1:])).waits == "never":
            target = named  # the clues have a limit, and the shortened command suffices without options
        deployments = (each[each.index(tool) + 1 :] for each in clues.variants if tool in each and "deploy" in each)
        if target.waits == "always" and not all(find_target(tool, each).waits for each in deployments):
            return {}
    if clues.waits is None and not target.waits:
        return {}
    waits = target.waiting(words) if clues.waits is None else clues.waits
    waiters = (each.at for each in job.actions.touches if (each.verb, each.waits) == ("observe", "deployment"))
    if not waits and not all(_has_known_order(at, effect.at) for at in waiters):
        waits = "unknown"
    if waits == "deployment" and "dokku" in tool:
        waits = dokku.find_waiting(job.context)
    scripts = [touch.at for touch in job.actions.touches if touch.verb == "change" and touch.tool == "ssh"]
    later = [at for at in scripts if at.source != effect.at.source or at.line >= effect.at.line]
    if waits == "deployment" and later:  # a script on a server may start the uploaded version
        waits = find_waiting([command for at in later for command in job.clues(at).server_commands])
    return {"platform": target.platform, "waits": waits, "why": clues.why if waits == "deployment" else ""}


def limit_question(
    actions: Actions, names: list[str], *, may_deploy: bool, is_call: bool = False, has_all_secrets: bool = False
) -> None:
    """Record what a job can do if it changes production, so that other controls do not become unknown. `is_call`: it
    calls a workflow that was not read."""
    if actions.touches or "touches" in actions.unknown_lists:
        return
    is_possible: dict[PossibleChange, bool] = {
        "change": True,
        "deploy": may_deploy,
        "images": may_deploy and is_call,
        "unread": is_call,
        "migrate": (may_deploy and has_all_secrets) or any(map(names_database, names)),
    }
    actions.possible_changes = [change for change in is_possible if is_possible[change]]
