"""Record what a container runs: a known tool, or else a command whose effect is unknown."""

import re
from collections.abc import Callable
from typing import NamedTuple

from msgspec.structs import replace

from auditor.analysis.steps.commands.nested import skip_options
from auditor.analysis.steps.context import JobContext
from auditor.analysis.steps.effects.deployments import record_touch, referenced_images
from auditor.analysis.vocabulary.purposes import names_deployment
from auditor.readers.shell.simple import SHELLS, unwrap
from auditor.readers.shell.state import Command
from auditor.readers.text.images import split
from auditor.words import clip

RESTART_POLICY = re.compile(r"--restart[ =](?:always|unless-stopped)")
type RunTool = Callable[[Command, str, JobContext], bool]
"""Records a command in a container, given the name of the image or service whose entrypoint receives it. The name is ""
if no entrypoint does. Returns False for an unknown tool."""


class Start(NamedTuple):
    """The arguments of `run` or `exec`."""

    target: str
    """The image, service or container."""
    words: list[str]
    has_entrypoint: bool
    """Whether the entrypoint of the image receives the words."""


def parse_start(verb: str, words: list[str]) -> Start | None:
    """Parse the words after `run` or `exec`. Return None if they name no container."""
    operands = skip_options(words)
    if not operands:
        return None
    flags = [part for word in words[: -len(operands)] for part in word.split("=", 1)]
    if "--entrypoint" in flags[:-1]:
        return Start(operands[0], [*flags[flags.index("--entrypoint") + 1].split(), *operands[1:]], False)
    return Start(operands[0], operands[1:], verb == "run")


def record_service(command: Command, words: list[str], context: JobContext) -> bool:
    """Record `run` as a deployment if it leaves an image of this run on a self-hosted runner. Return whether it does."""
    operands = skip_options(words)
    flags = words[: -len(operands)]
    is_lasting = {"-d", "--detach"} & set(flags) and RESTART_POLICY.search(" ".join(flags))
    if not is_lasting or context.actions.has_temporary_machine:
        return False
    if not (context.environment or names_deployment(context.identity.rpartition("/")[2])):
        return False  # tests also run on machines of other providers
    pushed = {image for job in context.earlier_jobs.values() for image in job.pushed_images}
    pushed |= {publish.image for publish in context.actions.publishes}
    if split(context.fill(operands[0]))[0] not in pushed:
        return False
    images = referenced_images(command, operands[:1], context)
    record_touch(
        context, command.at, "deploy", "docker", credentials=[""], images=images, platform="containers", waits="unknown"
    )
    return True


def record_container(command: Command, start: Start, context: JobContext, run_tool: RunTool | None) -> None:
    """Record the effects of a container, such as `docker compose run terraform apply`."""
    name = split(start.target)[0].rsplit("/", 1)[-1] if start.has_entrypoint else ""
    inner = replace(command, words=unwrap(start.words, {})[0] or start.words)
    if run_tool is None or not run_tool(inner, name, context):
        text = " ".join(start.words)
        if names_deployment(text) and " " in text:
            text = clip(text)
        elif start.words and inner.name in SHELLS:  # the shell is the program, but the target can show its purpose
            text = clip(" ".join([f"{inner.name}@{start.target}", *inner.words[1:]]))
        else:
            text = clip(f"{start.target} {text}".strip())
        context.add_unknown_effect(f"the effect of the container {start.target} is unknown", command.at, text)
