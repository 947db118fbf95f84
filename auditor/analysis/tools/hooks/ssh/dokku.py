"""Recognize the commands of Dokku that release a new version. They return after its health checks."""

from typing import Any, Literal

from auditor.analysis.steps import options
from auditor.analysis.steps.context import JobContext
from auditor.analysis.steps.effects.deployments import referenced_images
from auditor.readers.shell.state import Command

_OPTIONS = frozenset({"--archive-type", "--build-dir", "--parallel"})
_WITHOUT_CHECKS = frozenset({"checks:disable", "checks:skip"})
_SETTINGS = ("apps:create", "cleanup", "config:", "domains:", "letsencrypt:", "logs", "ports:", "ps:report", "ps:scale")
_FROM_SOURCE = frozenset({"git:from-archive", "ps:rebuild"})


def is_login(arguments: options.Options) -> bool:
    """Return whether `ssh` logs in as the user whose commands Dokku runs."""
    return arguments.verb.removeprefix("ssh://").startswith("dokku@") or arguments.last("-l") == "dokku"


def is_verb(word: str) -> bool:
    """Return whether the first word of a remote command is a command of Dokku."""
    return ":" in word or word in {"cleanup", "logs"}


def keeps_checks(command: Command) -> bool:
    """Return whether a command changes the settings of an application. Dokku checks each restart that this causes."""
    verb = options.parse(command.words[1:], _OPTIONS).verb
    return command.name == "dokku" and verb.startswith(_SETTINGS)


def builds_image(context: JobContext) -> bool:
    """Return whether Dokku builds the pushed commit with a Dockerfile."""
    return context.workspace.path("Dockerfile") is not None and context.workspace.path(".buildpacks") is None


def find_waiting(context: JobContext) -> Literal["deployment", "unknown"]:
    """Return what a release waits for. This is unknown if the job or an earlier one turns off the health checks."""
    commands = (each for job in context.jobs for clues in job.clues.values() for each in clues.server_commands)
    return "deployment" if all(_WITHOUT_CHECKS.isdisjoint(each.words[:4]) for each in commands) else "unknown"


def describe_deployment(command: Command, context: JobContext) -> dict[str, Any]:
    """Return the arguments of `record_touch` for a command that deploys. Return none for other commands."""
    if command.name != "dokku":
        return {}
    arguments = options.parse(command.words[1:], _OPTIONS)
    verb = arguments.verb
    waits = find_waiting(context) if verb.startswith("git:") or verb in _FROM_SOURCE else ""
    if verb == "git:from-image":
        images = referenced_images(command, arguments.positional[2:3], context)
        return {"images": images, "platform": "containers" if images else "other", "waits": waits}
    if verb == "git:load-image":  # the image is in the input
        return {"platform": "other", "waits": waits}
    is_built = verb in _FROM_SOURCE or (verb == "git:sync" and arguments.has("--build", "--build-if-changes"))
    return {"platform": "source", "waits": waits, "builds_image": builds_image(context)} if is_built else {}
