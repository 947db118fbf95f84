"""Record the images of Amazon ECS, Lightsail and AWS CodeBuild."""

import re

from auditor.analysis.steps import options
from auditor.analysis.steps.context import JobContext
from auditor.analysis.steps.files import manifests
from auditor.analysis.steps.images.images import (
    UNNAMED_IMAGE,
    record_build,
    record_push,
)
from auditor.analysis.tools.effects import Deployment
from auditor.analysis.tools.hooks.clouds import client, task_definitions
from auditor.readers.shell.state import Command
from auditor.readers.text.files import Unreadable
from auditor.readers.text.images import split

_PUSHED_IMAGE = re.compile(r'(?m)^[ \t-]*docker push "?([^\s"]+)"?[ \t]*$')
_MAY_CHECK_IMAGE = re.compile(r"attest|cosign|notation|provenance|sbom|\bmake |\.sh\b")
_CHECK_PROJECT = re.compile(r"(?i:(?<![a-z])(?:check(?!out)|e2e|lint|migrat|scan|test|unit))|Lint|Migrat|Test")
_REGISTERED_TASK = "registered task"
"""Key in `Actions.current` after the job has registered a task definition."""
_OPTIONS = frozenset({"--cli-input-json", "--container-definitions", "--image", "--task-definition"})


def record_lightsail_push(command: Command, context: JobContext) -> bool:
    record_push(command, options.parse(command.words, _OPTIONS).last("--image") or UNNAMED_IMAGE, context)
    return False


def note_task_definition(command: Command, context: JobContext) -> bool:
    """Note the images of a task definition, which a later deployment runs."""
    arguments = options.parse(command.words, _OPTIONS)
    definition = arguments.last("--container-definitions") or arguments.last("--cli-input-json")
    context.actions.task_images = task_definitions.find_registered_images(definition, command, context)
    context.actions.current[_REGISTERED_TASK] = command.name
    return False


def note_started_task(command: Command, context: JobContext) -> bool:
    """Note that a task runs the images of the last task definition."""
    images = context.actions.task_images
    task_definitions.note_task(images, images[0].at if images else command.at, context)
    return False


def note_scheduled_task(command: Command, context: JobContext) -> bool:
    return _REGISTERED_TASK in context.actions.current and note_started_task(command, context)


def add_task_images(deployment: Deployment, command: Command, context: JobContext) -> None:
    """Add the images of the task definition that a service gets. `aws ecs deploy` reads it from a file."""
    definition = options.parse(command.words, _OPTIONS).last("--task-definition", "--cli-input-json")
    if definition and not deployment.images:
        is_file = client.list_operands(command)[1:2] == ["deploy"]
        images = task_definitions.find_images(definition, command, context) if is_file else context.actions.task_images
        deployment.images = images or [manifests.unknown_setting(definition, command)]


def record_codebuild(command: Command, context: JobContext) -> bool:
    """Record the images that the build specification of AWS CodeBuild pushes. They are unknown if it may check them."""
    arguments = options.parse(command.words, frozenset({"--buildspec-override", "--project-name"}))
    name = arguments.last("--buildspec-override")
    try:
        text = context.workspace.text(name or "buildspec.yml", {}) or ""
        is_used = bool(name) or _uses_default_specification(arguments.last("--project-name"), context)
    except Unreadable as error:
        context.mark_unknown(("publishes",), error.reason, command.at)
        return False
    images = dict.fromkeys(split(reference)[0] for reference in _PUSHED_IMAGE.findall(text))
    if images and is_used and not _MAY_CHECK_IMAGE.search(text):
        for image in images:  # the variables in their tags are not evaluated
            record_build(context, image, [], command.at, pushes=True)
    elif "docker push" in text or "--push" in text:
        reason = "AWS CodeBuild can push an image, and its commands are not evaluated"
        context.mark_unknown(("publishes",), reason, command.at, "Build the image in the pipeline.")
    return False


def _uses_default_specification(project: str, context: JobContext) -> bool:
    """Return whether nothing suggests that a project of AWS CodeBuild has its own specification. Raises Unreadable."""
    root = context.workspace.folder(".")
    return root is not None and len(list(root.glob("*buildspec*"))) == 1 and not _CHECK_PROJECT.search(project)
