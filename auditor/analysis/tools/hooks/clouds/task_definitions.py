"""Return the images in a task definition of Amazon ECS."""

import re

from auditor.analysis.steps.context import JobContext, Services
from auditor.analysis.steps.effects.deployments import reference_setting
from auditor.analysis.steps.files import file_text
from auditor.analysis.steps.files.manifests import unknown_setting
from auditor.model.facts.actions import ImageSetting
from auditor.model.place import At
from auditor.readers.shell.state import Command
from auditor.readers.text.files import Unreadable
from auditor.readers.text.references import split_words
from auditor.readers.text.yaml import TextError, parse

# The assignment of an image in a program of jq, such as `.containerDefinitions[0].image = $image`.
_ASSIGNMENT = re.compile(r"\.image\s*\|?=\s*(?:\$([A-Za-z_]\w*)(?!\w)|\"?([^\s\"|)]+))")
_IMAGE_NAME = re.compile(r"(?i)image(?:_?(?:ref|ur[il]))?$|digest")
_BUILD_IMAGE = re.compile(r"(?i)(?<![a-z])(?:base|builder|cache|ci|runner|test|tools?)(?:_|image)")
_OFFICIAL_IMAGE = re.compile(r"(?!sha256:)(?:[\w./]{1,80}/library/|docker\.io/)?[\w.-]+(?::[^/@]*)?")
_WITHOUT_TAG = re.compile(r"[a-z\d-]+\.[a-z\d.-]+/[a-z\d_./-]+")
_VARIABLE = re.compile(r"\.image\s*\|?=\s*(?:env\.|\$ENV\.|env\[\")([A-Za-z_]\w*)")


def find_images(path: str, command: Command, context: JobContext) -> list[ImageSetting]:
    """Return the images in a task definition: as an earlier command writes them with jq, otherwise those in the file.
    Returns an empty list if they are unknown."""
    written = next((command.files[name] for name in (path, f"./{path}") if name in command.files), "")
    references = _find_written_images(written, command) if written.startswith("$(") else []
    if not references:
        try:
            references = _read_images(file_text.read_file(path, command, context) or "")
        except Unreadable:
            return []
    return _keep_placeholders(_list_complete(command, references, context), references, command)


def note_task(images: list[ImageSetting], at: At, context: JobContext) -> None:
    """Note the images that the change at this location runs as a task. The list is empty if they are unknown."""
    traces = {image.trace.text: image.trace for image in images}
    context.actions.services[at] = Services([("image", text) for text in traces], traces, is_task=True)


def _list_complete(command: Command, references: list[str], context: JobContext) -> list[ImageSetting]:
    """Return the images with a tag or digest. Other names can be placeholders."""
    return list(filter(None, (reference_setting(command, each, "image", each, context) for each in references)))


def _keep_placeholders(images: list[ImageSetting], references: list[str], command: Command) -> list[ImageSetting]:
    """Add an unknown image if only some references are images, so that a sidecar does not stand for the whole task."""
    return [*images, unknown_setting("task definition", command)] if 0 < len(images) < len(references) else images


def find_registered_images(argument: str, command: Command, context: JobContext) -> list[ImageSetting]:
    """Return the images in a file or text for `register-task-definition`. If it is unknown, return the images in the
    variables of the script, provided that all of them have a tag."""
    if argument.startswith("file://"):
        images = find_images(argument.removeprefix("file://"), command, context)
    else:
        references = _find_written_images(argument, command) if argument.startswith("$(") else _read_images(argument)
        images = _keep_placeholders(_list_complete(command, references, context), references, command)
    if images:
        return images
    names = [name for name in command.variables if _IMAGE_NAME.search(name) and not _BUILD_IMAGE.search(name)]
    values = [value for name in names for value in command.variables[name] if not _OFFICIAL_IMAGE.fullmatch(value)]
    images = _list_complete(command, values, context)
    return images if all(image.trace.kind == "tag" for image in images) else []


def _find_written_images(text: str, command: Command) -> list[str]:
    """Return the images that jq assigns in a command whose output is the file."""
    words = split_words(text[2:].removesuffix(")"))
    arguments = {words[index + 1]: words[index + 2] for index, word in enumerate(words[:-2]) if word == "--arg"}
    if environment := _VARIABLE.findall(text):
        return [command.variable(name) or f"${{{name}}}" for name in environment]
    return [arguments.get(name, f"${{{name}}}") if name else value for name, value in _ASSIGNMENT.findall(text)]


def _read_images(text: str) -> list[str]:
    """Return the images of a task definition in JSON, or in the format of `aws ecs describe-task-definition`."""
    try:
        document = next(iter(parse(str(text), documents=1)), None)
    except TextError:
        return []
    if document is None:
        return []
    definitions = document.get("containerDefinitions") or document.get("taskDefinition", "containerDefinitions")
    images = [container.get("image") for container in (definitions or document).children()]
    texts = [image.text for image in images if image is not None and image.kind == "scalar"]
    return [f"{text}:latest" if _WITHOUT_TAG.fullmatch(text) else text for text in texts]
