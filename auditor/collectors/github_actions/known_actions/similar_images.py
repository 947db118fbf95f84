"""Evaluate unknown actions whose names and inputs show that they build, push, tag or copy an image."""

import re

from auditor.analysis.steps.images.digest_origin import UNNAMED_PUSH
from auditor.analysis.steps.images.images import (
    PUSHING_ACTION,
    UNNAMED_IMAGE,
    record_builds,
    record_copy,
    record_push,
    record_unnamed_push,
)
from auditor.analysis.tools.loading import find_action_row
from auditor.collectors.github_actions.known_actions.step import ActionStep, mask_expressions
from auditor.readers.text.images import split
from auditor.readers.text.references import is_reference, mask_references

_SEPARATOR = re.compile(r"[-_/]")
_SUBJECTS = frozenset(
    {"acr", "buildkit", "container", "docker", "ecr", "gcr", "ghcr", "image", "kaniko", "oci", "registry"}
)
_COPIES = frozenset({"copy", "mirror", "promote", "retag", "tag"})
_OTHER_WORK = re.compile(r"attest|sbom|scan|sign|dry.?run|(?:no|skip).?push|build.?only")
_OTHER_PURPOSE = re.compile(r"bump|chart|check|clean|delete|deploy|exist|gitops|helm|readme|remove|update")
_PLATFORM = re.compile(
    r"cluster|k8s|kube|(?<![a-z])(?:aks|ecs|eks|gke|lambda)(?![a-z])|^(?:deployment|service)(?:.?name)?$"
)
_LOGIN_INPUT = re.compile(r"password|secret.?access")
_IMAGE_INPUTS = ("image", "imagename", "repository", "repo", "name")
_BUILD_INPUTS = ("buildargs", "buildfile", "context", "dockerfile", "file", "platforms")
_SOURCE_INPUTS = ("source", "src", "from", "sourceimage", "sourcetag", "oldtag")
_TARGET_INPUTS = ("destination", "dest", "dst", "to", "destinationimage", "targetimage", "targettag")
_TAG_INPUTS = ("newtags", "newtag", "tags", "tag", "imagetags", "imagetag")


def record_similar_copy(step: ActionStep) -> bool:
    """Record an unknown action that only tags or copies an image. Return whether it does."""
    words = set(_SEPARATOR.split(step.name.partition("/")[2]))
    if not (words & _COPIES and words & {*_SUBJECTS, "push"}) or "build" in words or _does_more(step):
        return False
    target = _find_input(step, *_TARGET_INPUTS, *_TAG_INPUTS, "target")
    source = _find_input(step, *_SOURCE_INPUTS, "target", "tag")
    sources, targets = _list_references(step, source), _list_references(step, target)
    if source == target or len(sources) != 1 or _find_input(step, *_BUILD_INPUTS):
        return False
    if not words & _SUBJECTS and not split(step.value(source))[1]:  # it can be a tag of Git
        return False
    for reference in targets:
        record_copy(step.command([], at=step.input_location(target)), sources[0], reference, step.context)
    return bool(targets)


def record_similar_build(step: ActionStep) -> bool:
    """Record an unknown action that pushes an image, and usually builds it. Return whether it does. Its outputs remain
    unknown."""
    words = set(_SEPARATOR.split(step.name.partition("/")[2]))
    pushes_by_default = "pushes_image" in find_action_row(step.name).traits
    is_named = bool(words & _SUBJECTS and words & {"publish", "push"}) or pushes_by_default
    is_named = is_named or ("kaniko" in words and words.isdisjoint({"install", "setup"}))  # it pushes by default
    is_named = is_named or ({"build", "push"} <= words and bool(_find_input(step, "image", "imagename", "dockerfile")))
    has_login = any(map(_LOGIN_INPUT.search, step.inputs))
    is_named = is_named or bool(
        words & _SUBJECTS and has_login and _find_input(step, "dockerfile", "buildfile", "context")
    )
    builds = bool(_find_input(step, *_BUILD_INPUTS)) or (is_named and "build" in words)
    switch = _find_input(step, "push", "pushimage", "pushimageandstages")
    switch = switch or (_find_input(step, "publish", "publishimage") if words & _SUBJECTS else "")
    pushes = step.is_enabled(switch, default=is_named)
    if words & _SUBJECTS == {"registry"} and not _find_input(step, "image", "imagename", "dockerfile", "context"):
        return False  # registries also store modules and packages
    if not (pushes and (builds or is_named)) or _does_more(step):
        return False
    tags = _find_input(step, *_TAG_INPUTS)
    may_be_list = tags.endswith("s") and is_reference(step.value(tags))  # it can contain whole references
    references = _list_references(step, tags, UNNAMED_IMAGE if is_named and builds and not may_be_list else "")
    command = step.command([], at=step.input_location(tags))
    if references and step.is_enabled(_find_input(step, "tagwithlatest", "addlatest", "taglatest", "latest")):
        references = list(dict.fromkeys([*references, f"{split(references[0])[0]}:latest"]))
    has_target = has_login or bool(tags or _find_input(step, "registry", "image", "imagename"))
    if not references and is_named and has_target and (builds or _find_input(step, *_IMAGE_INPUTS)):
        record_unnamed_push(command, step.context)
        step.context.actions.current[f"{PUSHING_ACTION}{command.at}"] = step.name
        return True
    if references and (builds or not step.context.actions.builds):
        record_builds(command, references, step.context, pushes=True)
        if references[0].startswith(UNNAMED_IMAGE):
            step.context.actions.current[UNNAMED_PUSH] = step.name
        return True
    for reference in references:
        step.context.actions.local_images.setdefault(reference, "(built)")
        record_push(command, reference, step.context)
    return bool(references)


def _does_more(step: ActionStep) -> bool:
    if any(map(_PLATFORM.search, (step.name.partition("/")[2], *step.inputs))):
        return True
    names = (step.name, *step.inputs)
    return any(map(_OTHER_WORK.search, names)) or _OTHER_PURPOSE.search(step.name.partition("/")[2]) is not None


def _find_input(step: ActionStep, *names: str) -> str:
    """Return the first of these inputs that is set, with any separators in its name. "" if there is none."""
    written = {_SEPARATOR.sub("", name): name for name in step.inputs}
    return next((written[name] for name in names if name in written), "")


def _list_references(step: ActionStep, name: str, default_image: str = "") -> list[str]:
    """Return the references for an input with tags, digests or references. Empty if the name of an image is missing."""
    image = step.value(_find_input(step, *_IMAGE_INPUTS))
    registry, references = step.value("registry").rstrip("/"), []
    image = f"{registry}/{image}" if image and not image.startswith(registry) else image or default_image
    for item in step.items(name):
        if ":" in mask_expressions(item).removeprefix("sha256:") or "@" in item:
            references.append(item)
        elif image and "/" not in mask_references(item):
            references.append(f"{image}{'@' if item.startswith('sha256:') or 'digest' in item else ':'}{item}")
        else:
            return []
    return references
