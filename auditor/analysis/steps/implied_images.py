"""Find the images of deployments that do not set one with a known option."""

from __future__ import annotations

from collections.abc import Collection, Mapping
from typing import Literal

from msgspec.structs import replace

from auditor.analysis.steps.commands.smoke_tests import mark_later_probes
from auditor.analysis.steps.context import Actions, Clues, JobContext
from auditor.analysis.steps.deployments import assigned_images, image_setting
from auditor.analysis.steps.origins import SOUND
from auditor.analysis.steps.passed_tags import find_passed_tag
from auditor.model.facts.actions import ImageSetting, Touch, Trace
from auditor.readers.shell.state import Command
from auditor.readers.text.located import Text
from auditor.readers.text.regex import compile_lazily

_TAG_INPUT = compile_lazily(r"(?:docker|container|image|(?:docker|container)image)tag|imageversion")
_IMAGE_INPUT = compile_lazily(r"(?:app|container|deploy|docker|ecr|new)?image(?:name|path|ref|reference|uri|url)?")
_IMAGE_VALUE = compile_lazily(r"(?<![\w.])[\w.]{0,80}image\.(?:digest|tag)=(?:\$\{\{.{0,200}?\}\}|[^\s,])+")
NAMES_IMAGE_PUSH = compile_lazily(
    r"(?i)build.*push|(?:build|push|publish).*(?:container|docker|\becr|image)"
    r"|(?:container|docker|\becr|image).*(?:build|push|publish)"
    r"|^(?:docker-?hub|docker|ghcr)\.ya?ml$"
)
_NAMES_BUILD = compile_lazily(r"(?i)[^/]*/\S*/[^/]*(?:build|package)[^/]*@.*|[^/]*/[^/]*build[^/]*@.*")
"""An action or called workflow whose own name indicates a build."""
_REGISTRY_INPUT = compile_lazily(r"ecr|passw|push|registry|role|token")
_MAY_SEND_DIGEST = compile_lazily(r"(?i)digest|sha256|outputs\.|@[\w./$-]+\.json|\$\((?:cat|jq) ")
_REMOVALS = frozenset({"-destroy", "-refresh-only", "delete", "destroy", "import", "refresh", "state"})
MAX_INPUT = 8192
_SEPARATOR = compile_lazily(r"[-_.]")


def find_input_images(command: Command, inputs: Mapping[str, Text], context: JobContext) -> list[ImageSetting]:
    """Return the images in the inputs of an unknown action. It is unknown whether the action uses a digest."""
    names = {name: _SEPARATOR.sub("", name) for name, value in inputs.items() if "://" not in value.text}
    has_image = any(map(_IMAGE_INPUT.fullmatch, names.values()))
    keys = {name: "image" for name, word in names.items() if _IMAGE_INPUT.fullmatch(word)}
    keys |= {name: "tag" for name, word in names.items() if _TAG_INPUT.fullmatch(word) or (has_image and word == "tag")}
    keys |= {
        name: "digest" for name, word in names.items() if word == "imagedigest" or (has_image and word == "digest")
    }
    settings = [
        replace(setting, key=name, at=inputs[name].at)
        for name, key in keys.items()
        if inputs[name].text.strip() and (setting := image_setting(command, "", key, inputs[name].text, context))
    ]
    for name, value in inputs.items():  # values of a chart, such as `image.tag=1.0`
        for setting in assigned_images(command, _IMAGE_VALUE.findall(value.text[:MAX_INPUT]), context):
            settings += [replace(setting, at=value.at)] if name not in keys else []
    digests = [setting for setting in settings if setting.trace.kind in {*SOUND, "artifact"}]
    unknown = [replace(setting, trace=Trace(kind="unknown", text=setting.trace.text)) for setting in digests]
    return unknown or [setting for setting in settings if setting.form == "tag"] or settings


def may_push_image(action: str, inputs: Mapping[str, Text], context: JobContext) -> bool:
    """Return whether an unknown action is named after building an image, and can have access to a registry."""
    name = action.partition("/")[2]
    if not NAMES_IMAGE_PUSH.search(name) or ("push" in inputs and inputs["push"].text.strip().lower() == "false"):
        return False
    has_login = any(login.target == "registry" for login in context.actions.logins)
    return has_login or "push" in name or "publish" in name or any(map(_REGISTRY_INPUT.search, inputs))


def note_unread_pushes(actions: Actions, earlier_jobs: Collection[Actions]) -> None:
    """Record the pushes that a deployment implies. An unknown command pushes the local image that it receives. If no job
    pushes the image that a command deploys, an unread build may do so."""
    deployments = [touch for touch in actions.touches if touch.verb == "deploy"]
    jobs = (*earlier_jobs, actions)
    if not deployments or any(job.publishes for job in jobs):
        return
    unread = [touch for touch in deployments if touch.unread and touch.platform != "source"]
    values = {value for touch in unread for value in _list_values(actions.clues.get(touch.at, Clues()))}
    for index, build in enumerate(actions.builds):
        if build.image and not values.isdisjoint([build.image, *(f"{build.image}:{tag}" for tag in build.tags)]):
            actions.builds[index] = replace(build, pushes=True)
    if any(image.trace.kind != "unknown" for touch in deployments for image in touch.images):
        for job in jobs:
            job.possible_pushes += [each.at for each in job.unknown_effects if _NAMES_BUILD.fullmatch(each.command)]


def _list_values(clues: Clues) -> set[str]:
    """Return the arguments of a command, and the values of those in the form `KEY=VALUE`."""
    return {part for word in clues.arguments for part in (word, word.partition("=")[2])}


def add_pushed_images(actions: Actions, earlier_jobs: Collection[Actions]) -> None:
    """Complete the changes that deploy an image of the run: a restart of Pods after the run has pushed a mutable tag, an
    unknown command with the pushed reference in its arguments, and a request or a script for a server without a digest."""
    _add_passed_tags(actions, earlier_jobs)
    if not any(
        touch.unread or touch.tool in {"curl", "ssh"} or touch.at in actions.fetched.restarts
        for touch in actions.touches
    ):
        return
    publishes = [publish for job in (*earlier_jobs, actions) for publish in job.publishes]
    references = {f"{publish.image}:{publish.tag}" if publish.tag else publish.image for publish in publishes} - {""}
    has_mutable_tag = any(publish.tag_kind in {"moving", "other"} for publish in publishes)
    deployments = [touch for job in (*earlier_jobs, actions) for touch in job.touches if touch.verb == "deploy"]
    for index, touch in enumerate(actions.touches):
        if touch.verb == "change" and touch.tool == "kubectl" and touch.at in actions.fetched.restarts:
            if has_mutable_tag and not any(_has_same_target(touch, other) for other in deployments):
                actions.touches[index] = replace(touch, verb="deploy", command="restart")
                mark_later_probes(touch.at, actions)
        elif touch.verb == "deploy" and publishes and _pulls_unnamed_image(touch, has_mutable_tag=has_mutable_tag):
            clues = actions.clues.get(touch.at, Clues())
            text = " ".join([*clues.arguments, *(word for each in clues.server_commands for word in each.words)])
            if not _MAY_SEND_DIGEST.search(text):
                trace = Trace(kind="tag", text=publishes[-1].tag)
                image = ImageSetting(key=publishes[-1].image or "image", form="tag", trace=trace, at=touch.at)
                actions.touches[index] = replace(touch, images=[image])
        elif touch.verb == "deploy" and touch.unread and not touch.images and touch.at in actions.clues:
            values = _list_values(actions.clues[touch.at])
            traces = [Trace(kind="tag", text=text[:300]) for text in sorted(references & values)]
            images = [ImageSetting(key="image", form="reference", trace=trace, at=touch.at) for trace in traces]
            actions.touches[index] = replace(touch, images=images)


def _add_passed_tags(actions: Actions, earlier_jobs: Collection[Actions]) -> None:
    """Add the tag that a template or an unknown tool receives. With it, a change of infrastructure is a deployment."""
    for index, touch in enumerate(actions.touches):
        clues = actions.clues.get(touch.at)
        if clues is None or touch.images:
            continue
        is_opaque = touch.verb == "deploy" and (touch.platform == "other" or (touch.unread and not touch.platform))
        passed = find_passed_tag(clues.arguments, actions, earlier_jobs) if is_opaque else None
        if passed is None and _applies_template(touch, clues):
            assignments = clues.assignments if touch.tool != "terraform" else []  # it reads only `TF_VAR_NAME`
            passed = find_passed_tag([*clues.arguments, *assignments], actions, earlier_jobs, is_deployment=False)
        if passed is None:
            continue
        image = ImageSetting(key=passed[0], form="tag", trace=Trace(kind="tag", text=passed[1]), at=touch.at)
        actions.touches[index] = replace(touch, images=[image])
        if touch.verb == "change":
            waits: Literal["deployment", "unknown"] = "deployment" if touch.tool == "az" else "unknown"
            actions.touches[index] = replace(touch, verb="deploy", platform="other", waits=waits, images=[image])
            mark_later_probes(touch.at, actions)


def _applies_template(touch: Touch, clues: Clues) -> bool:
    """Return whether a tool for infrastructure creates or updates resources."""
    if touch.verb == "deploy":
        return touch.platform == "other" and touch.tool in {"aws", "az", "cdk", "sam"}
    is_tool = touch.tool in {"pulumi", "terraform"} or touch.program in {"azure/arm-deploy", "azure/bicep-deploy"}
    is_removal = _REMOVALS.intersection(clues.arguments) or str(touch.program).endswith("destroy")
    return touch.verb == "change" and is_tool and not is_removal


def _pulls_unnamed_image(touch: Touch, *, has_mutable_tag: bool) -> bool:
    """Return whether a request names no image, or a server starts containers from a file that only it has."""
    if touch.tool == "ssh":
        return has_mutable_tag and [image.trace.kind for image in touch.images] == ["unknown"]
    return touch.tool == "curl" and not touch.images


def _has_same_target(touch: Touch, other: Touch) -> bool:
    """Return whether no name shows that two changes have different targets."""
    names = ((touch.namespace, other.namespace), (touch.environment, other.environment), (touch.cluster, other.cluster))
    return touch.production == other.production and all(one == two or not (one and two) for one, two in names)
