"""Describe the rollouts that a script on a server starts with Docker Swarm, Helm or kubectl."""

from typing import Any

from auditor.analysis.steps import options
from auditor.analysis.steps.commands.checks import polls
from auditor.analysis.steps.commands.checks.waiting import list_workloads
from auditor.analysis.steps.context import JobContext
from auditor.analysis.steps.effects.deployments import assigned_images, referenced_images
from auditor.analysis.tools.hooks.docker import compose
from auditor.analysis.tools.hooks.kubectl.cluster_options import ALIASES, HELM
from auditor.analysis.tools.hooks.ssh import server_images
from auditor.model.facts.actions import ImageSetting
from auditor.readers.shell.state import Command

_OPTIONS = HELM | {"--compose-file", "--file", "--image", "--resolve-image", "-c", "-f"}


def describe_rollout(commands: list[Command], earlier: dict[str, Any], context: JobContext) -> dict[str, Any]:
    """Return the arguments of `record_touch` after the last command, which starts a rollout. `earlier`: those before
    it. They stay the same for a restart and for unread manifests, which may contain no application."""
    command, images = commands[-1], list[ImageSetting]()
    arguments = options.parse(command.words[1:], _OPTIONS, aliases=ALIASES)
    may_wait = len(arguments.positional) > 3  # a variable can contain options
    match command.name, arguments.verb:
        case "helm", "install" | "upgrade":
            waits = "unknown" if may_wait or arguments.has("--atomic", "--rollback-on-failure", "--wait") else ""
        case "kubectl", "set":
            assignments = [word for word in arguments.positional[2:] if "=" in word]
            images, waits = assigned_images(command, assignments, context, any_key=True), ""
        case "docker", "service" if arguments.has("--image"):
            images = referenced_images(command, arguments.all("--image"), context)
            waits = "" if arguments.is_on("--detach", "-d") else earlier.get("waits", "deployment")
            updates = [each for each in commands[:-1] if each.words[:3] == command.words[:3]]
            if waits and not all(each.fails or "--rollback" in each.words for each in updates):
                waits = "unknown"
        case "docker", "rollout" | "stack":
            files = [f"--file={name}" for name in arguments.all("--compose-file", "--file", "-c", "-f")]
            up = options.parse([*files, "up", "--no-build"], compose.OPTIONS)
            images = server_images.find_images(up, commands, context, is_built=False)
            may_wait |= arguments.verb == "rollout" or any(
                word.startswith(("--detach=", "-d=")) for word in command.words
            )
            waits = "unknown" if may_wait else ""
        case _:
            return earlier
    images = [*earlier.get("images", ()), *images]
    return {
        "command": "rollout",
        "images": images,
        "platform": "containers" if images else "other",
        "waits": waits,
        "workloads": [*earlier.get("workloads", ()), *list_workloads(arguments)],
    }


def waits_for_rollout(command: Command) -> bool:
    """Return whether the job fails unless a Deployment in Kubernetes or a service in Swarm is rolled out."""
    if command.words[:3] == ["docker", "service", "inspect"]:
        return ".UpdateStatus" in " ".join(command.words) and polls.requires_state(command)
    if command.name != "kubectl" or command.weakness:
        return False
    arguments = options.parse(command.words[1:], HELM, aliases=ALIASES)
    return arguments.positional[:2] == ["rollout", "status"] and arguments.last("--watch", "-w") != "false"


def list_awaited(commands: list[Command]) -> list[str]:
    """Return the workloads that commands wait for, [] if a name is not literal."""
    names = [
        list_workloads(options.parse(each.words[1:], HELM, aliases=ALIASES))
        for each in commands
        if waits_for_rollout(each)
    ]
    return [name for each in names for name in each] if all(names) else []


def awaits_workloads(rollout: dict[str, Any], commands: list[Command]) -> bool:
    """Return False if commands wait for workloads, but not for all that a rollout changes."""
    return not (names := set(list_awaited(commands))) or names.issuperset(rollout.get("workloads", ()))
