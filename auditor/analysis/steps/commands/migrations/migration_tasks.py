"""Find the command that a task of Amazon ECS, Cloud Run or Azure Container Apps runs to migrate a database."""

import json
import re
import shlex
from collections.abc import Iterator

from auditor.analysis.steps.commands.checks.smoke_tests import STEP_NAME
from auditor.analysis.steps.commands.migrations import migration_sources
from auditor.analysis.steps.commands.migrations.migration_names import mentions_migration
from auditor.analysis.steps.context import JobContext
from auditor.analysis.steps.files.workspace import Workspace
from auditor.analysis.steps.options import Options
from auditor.analysis.tools.hooks.terraform.terraform_modules import BLOCK_START
from auditor.readers.shell.state import Command
from auditor.readers.text.files import Unreadable
from auditor.readers.text.yaml import Node, TextError, parse

_MAX_FILES = 400
_DEFINITION_FILE = re.compile(r"(?i)\.tf$|(?:migrat|task)[^/]*\.(?:json|ya?ml)$")
_CONTAINERS = frozenset({"ContainerDefinitions", "containerDefinitions"})
_TASK_RESOURCE = re.compile(
    r'resource +"(?:aws_ecs_task_definition|azurerm_container_app_job|google_cloud_run_v2_job)" +"([\w-]+)"'
)
_ARGUMENTS = re.compile(r'\b(entryPoint|command|args)"?[ \t]*[=:][ \t]*(\[[^][]*\]|.*)')
_INLINE_CONTAINER = re.compile(r'\bimage"?[ \t]*[=:]')
_OVERRIDES = ("--args", "--cli-input-json", "--cli-input-yaml", "--command", "--overrides", "--yaml")
_LITERAL_NAME = re.compile(r"[\w:-]+")
_LAST_COMMA = re.compile(r",\s*\]$")


def find_direction(name: str, settings: Options, command: Command, context: JobContext) -> str | None:
    """Return the subcommands of the migration tools that a task runs, None if they are unknown. `settings`: the options
    with which the job has defined or started the task."""
    if settings.has(*_OVERRIDES):
        words = ",".join([settings.last("--command"), *settings.all("--args")[-1:]]).split(",")
        is_complete = command.name == "gcloud" and settings.has("--command")
        return migration_sources.find_text_direction(shlex.join(words), command, context) if is_complete else None
    title = context.actions.current.get(STEP_NAME, "")
    if command.name == "cf" or migration_sources.REVERTS.search(f"{name} {title}"):
        return None
    if any(job.sets_task_command for job in context.jobs):
        return None
    if _LITERAL_NAME.fullmatch(name) and not mentions_migration(name):  # the definitions belong to other tasks
        return migration_sources.find_image_direction(settings.last("--image"), command, context)
    try:
        texts = set(_list_commands(context.workspace))
    except Unreadable, TextError, ValueError, TypeError, RecursionError:
        return None
    if len(texts) > 1:
        return None
    if text := "".join(texts):
        return migration_sources.find_text_direction(text, command, context)
    return migration_sources.find_image_direction(settings.last("--image") or _find_image(context), command, context)


def _find_image(context: JobContext) -> str:
    """Return an image for migrations that the run pushes, "" if there is none."""
    images = (image for job in context.jobs for image in (*job.pushed_images, *(each.image for each in job.publishes)))
    return next((image for image in images if mentions_migration(image.rpartition("/")[2])), "")


def _is_migration(name: str) -> bool:
    """Return whether a task is named after migrations. Raises ValueError if it reverts them."""
    if mentions_migration(name) and migration_sources.REVERTS.search(name):
        raise ValueError(name)
    return mentions_migration(name)


def _list_commands(workspace: Workspace) -> Iterator[str]:
    """Yield the command of each task for migrations in the repository, "" for that of its image. Raises Unreadable,
    TextError, ValueError and TypeError."""
    paths = list(filter(_DEFINITION_FILE.search, workspace.all_files()))
    if len(paths) > _MAX_FILES:
        raise ValueError(len(paths))
    for path in paths:
        text = workspace.text(path, {}) or ""
        if "migrat" not in text.lower():
            continue
        if path.endswith(".tf"):
            tasks = (
                each
                for each in BLOCK_START.split(text)
                if (head := _TASK_RESOURCE.match(each)) and _is_migration(head[1])
            )
            yield from map(_read_resource, tasks)
        elif any(key in text for key in _CONTAINERS):
            yield from (each for document in parse(text) for each in _read_containers(document))


def _read_resource(block: str) -> str:
    """Return the command in a resource of Terraform. Raises ValueError or TypeError if it is not a literal list."""
    found = _ARGUMENTS.findall(block)
    lists = {key: json.loads(_LAST_COMMA.sub("]", value)) for key, value in found}
    is_elsewhere = "file(" in block or (not found and ("merge(" in block or not _INLINE_CONTAINER.search(block)))
    if len(lists) != len(found) or is_elsewhere or list(lists) == ["args"]:
        raise ValueError(block)
    return shlex.join(word for key in ("entryPoint", "command", "args") for word in lists.get(key, ()))


def _read_containers(node: Node) -> Iterator[str]:
    """Yield the commands of the containers for migrations in a task definition or a template of CloudFormation."""
    family = node.text_at("family") or node.text_at("Family")
    for key, child in node.pairs():
        if key not in _CONTAINERS:
            yield from _read_containers(child)
            continue
        containers = [{name.lower(): value.plain() for name, value in each.pairs()} for each in child.children()]
        for container in containers:
            name = f"{family if len(containers) == 1 else ''} {container.get('name')}"
            if _is_migration(name):
                yield shlex.join([*container.get("entrypoint", []), *container.get("command", [])])
