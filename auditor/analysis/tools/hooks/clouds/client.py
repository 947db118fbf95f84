"""Record a command of a client for a cloud or hosting platform: its login, its effect and its target."""

import re
from typing import Any

from msgspec.structs import replace

from auditor.analysis.steps import options
from auditor.analysis.steps.commands.checks import polls, smoke_tests
from auditor.analysis.steps.commands.checks.smoke_tests import STEP_NAME
from auditor.analysis.steps.commands.migrations import indirect_migrations
from auditor.analysis.steps.context import Clues, JobContext
from auditor.analysis.steps.effects import messages
from auditor.analysis.steps.effects.deployments import record_touch, referenced_images
from auditor.analysis.steps.files import manifests
from auditor.analysis.tools import effects, unread
from auditor.analysis.tools.effects import Deployment, find_credentials
from auditor.analysis.tools.hooks.clouds import verbs
from auditor.analysis.tools.hooks.docker import cloud_registries
from auditor.analysis.tools.loading import Tool, load_hook
from auditor.analysis.tools.matching import RELEASE_TRACKS, Call, match_command, require_tool
from auditor.readers.shell.state import Command
from auditor.readers.text.word_lists import WordLists

_LISTS = WordLists(__file__, "client.yaml")
_IMAGE_OPTIONS, _LOCAL = sorted(_LISTS.words("image_options")), _LISTS.words("local_commands")
_OPTIONS = _LISTS.words("options").union(_IMAGE_OPTIONS, ["-i"])
_OUTSIDE_JOB = re.compile(r"(?i)\$(?![{ ]*(?:github.workspace|runner.temp))|~|/(?!(?:tmp|workspace)\b)")
"""On a self-hosted runner, such a folder can be served."""
_BUCKET = re.compile(r"(?:gs|s3)://")
_MAY_PROMOTE = re.compile(r" (?:-p|--prod\S*|--target\S*|promote|alias|redeploy)(?: |$)| \$")
_OPTION_VALUE = re.compile(r"(?:--(?:alias|auth|dir|message|scope|site|token)|-[adst])[ =](?:\$\{\{.*?\}\}|\S)+")


def record_command(command: Command, context: JobContext) -> None:
    """Record the effect of the row for a command. With the trait `verbs`, the verb decides if the row states none."""
    tool = require_tool(command)
    command = _normalize(command, tool)
    call = match_command(tool, command, context, _OPTIONS)
    arguments = options.parse(command.words[1:], _OPTIONS | tool.options)
    rule, words = call.rule, arguments.positional
    if _note_login(command, arguments, context):
        return
    if arguments.has("--help") or _sends_notification(command, context):
        return
    indirect_migrations.mark_awaited_migrations(words, context)
    if rule.hook and load_hook(rule.hook)(command, context):
        return
    if rule.effect == "check":
        effects.record_effect(call, command, context)
        return
    is_waiter = rule.effect == "observe" and bool(call.waiting())
    if is_poll := polls.awaits_cloud_deployment(command, context):  # its output decides, and not its exit code
        command, is_waiter = replace(command, fails=True, conditional=False), True
    verb = "observe" if is_waiter else _find_verb(call, command, words, context)
    if verb == "observe" and command.is_polled and not is_waiter:
        polls.note_polling(command, context)
    references = arguments.all(*_IMAGE_OPTIONS, *tool.values.get("image", ()))
    references += [word.partition("=")[2] for word in words if word.startswith("registry-image=")]
    service = "".join(list_operands(command)[:1])
    if references and verb != "observe" and service in tool.words("image_services"):
        verb = "deploy"
    verb = effects.adjust_verb("observe" if verb == "change" and _is_download(words) else verb, call, command, context)
    if not verb:
        return
    environment = "production" if arguments.is_on("--prod", "--production") else ""
    may_preview = verb == "deploy" and tool.has("previews")
    if may_preview and not _MAY_PROMOTE.search(_OPTION_VALUE.sub("-", " ".join(command.words))):
        environment = "preview"  # neither `--prod` nor a variable that can contain it
    stage, verb = call.fill(rule.environment), _note_service(command, verb, words, context)
    cluster = arguments.last("--cluster", "--project", "--resource-group", "-g")
    details: dict[str, Any] = {"tool": command.name}
    if verb == "deploy":
        details = _describe_deployment(call, command, references, service, context)
    elif is_waiter:
        details |= {"waits": "deployment", "why": command.weakness, "command": "poll" if is_poll else ""}
    record_touch(
        context,
        command.at,
        verb,
        environment=environment or ("" if "$" in stage else stage),
        cluster=cluster or context.actions.current.get("cluster", ""),
        credentials=find_credentials(command, context),
        **details,
    )


def list_operands(command: Command) -> list[str]:
    """Return the positional arguments of a client, without a release track such as `beta`."""
    return [word for word in options.parse(command.words[1:], _OPTIONS).positional if word not in RELEASE_TRACKS]


def _normalize(command: Command, tool: Tool) -> Command:
    """Remove a version from the name of a program. A command fails the job if its failure only leads to a retry that does."""
    if command.name not in tool.description.programs:
        return replace(command, words=[tool.description.programs[0], *command.words[1:]])
    handlers = [each for each in command.on_failure if each.name not in {"echo", "printf", "sleep"}]
    is_retried = len(handlers) == 1 and handlers[0].words == command.words and handlers[0].fails
    return replace(command, fails=True, why="") if is_retried else command


def _note_login(command: Command, arguments: options.Options, context: JobContext) -> bool:
    """Note the cluster and the credential that later commands use. Return whether the command has no other effect."""
    words = arguments.positional
    if {"get-credentials", "update-kubeconfig"} & set(words):
        cluster = arguments.last("--name", "-n") or words[-1]
        context.actions.current["cluster"] = cluster if cluster not in _LOCAL else ""
    if "activate-service-account" in words or arguments.verb == "login":
        secrets = effects.list_passed_secrets(command, context)
        secrets = secrets or context.secrets_in(" ".join([*command.words, command.stdin]))
        context.actions.current["credential"] = " ".join(f"${name}" for name in secrets)
    return not _LOCAL.isdisjoint(words) or arguments.verb in {"auth", "config", "configure", "login", "sts"}


def _find_verb(call: Call, command: Command, words: list[str], context: JobContext) -> str:
    """Return the effect of a command. If it has none, record whether it is unknown."""
    if call.rule.is_described:
        return call.rule.effect.removeprefix("none")
    has_verbs = call.tool.has("verbs")
    operands = list_operands(command)[len(call.key.split()) :] if call.rule.effect == "group" else words
    verb = verbs.find_effect(call.tool, command, operands) if has_verbs else ""
    verb = verb or verbs.record_variable_command(command, words, context)
    if has_verbs and not verb:
        verbs.record_unknown_verb(command, words, context)
    return verb


def _describe_deployment(
    call: Call, command: Command, references: list[str], service: str, context: JobContext
) -> dict[str, Any]:
    """Return the arguments of `record_touch` for a deployment. `references`: the images in its options."""
    deployment = Deployment(referenced_images(command, references, context), call.rule.platform or "other")
    if call.rule.deployment_hook:
        load_hook(call.rule.deployment_hook)(deployment, command, context)
    if not deployment.images and deployment.platform == "other":
        deployment.images = load_hook("clouds.cloudformation.find_images")(command, context)
    is_source = service in call.tool.words("source_services") and not any(
        each.startswith("--image") for each in command.words
    )
    builds = call.holds(call.rule.builds) is not False
    return {
        "tool": f"{command.name} {service}" if is_source else command.name,
        "name": indirect_migrations.find_cloud_job(command),
        "images": deployment.images,
        "platform": deployment.platform,
        "builds_image": builds or unread.builds_image(command.name, command.words, command.at, context),
        "waits": call.waiting(),
        "why": "" if command.fails else command.why,
    }


def add_file_images(deployment: Deployment, command: Command, context: JobContext) -> None:
    """Add the images in the file that follows the subcommand, or in that of `--file`."""
    file = "".join(list_operands(command)[3:4]) or "--file"
    deployment.images = deployment.images or manifests.find_images(file, command, context)


def _sends_notification(command: Command, context: JobContext) -> bool:
    """Return whether a message is named like a notification. Other messages can start a deployment."""
    names = f"{context.identity.rpartition('/')[2]} {context.actions.current.get(STEP_NAME, '')}"
    return messages.is_message(command.words) and "notif" in names.lower()


def _note_service(command: Command, verb: str, words: list[str], context: JobContext) -> str:
    """Record how a change affects the images and other deployments of its job, and return its verb. Like a push, a tag
    for the commit changes no service. `words`: its positional arguments."""
    count = len(context.actions.publishes)
    smoke_tests.note_traffic(command, words, context)
    if words and verb in {"change", "deploy"}:
        cloud_registries.record_promotion(command, context)
        context.actions.changed_services.add(f"{command.name} {words[0]}")
        _note_swap(command, words, context)
    return "observe" if {each.tag_kind for each in context.actions.publishes[count:]} == {"commit"} else verb


def _note_swap(command: Command, words: list[str], context: JobContext) -> None:
    """Record that a swap in Azure App Service waits for the earlier deployment to its slot. It fails unless all instances
    respond."""
    if words[2:4] != ["slot", "swap"] or command.weakness:
        return
    slot = options.parse(command.words, frozenset({"--slot", "-s"})).last("--slot", "-s")
    touches = context.actions.touches
    for index, touch in enumerate(touches):
        has_slot = slot in context.actions.clues.get(touch.at, Clues()).arguments
        if has_slot and (touch.verb, touch.tool, touch.waits) == ("deploy", "az", ""):
            touches[index] = replace(touch, waits="deployment")


def _is_download(words: list[str]) -> bool:
    """Return whether a command copies files from a bucket to a folder of the job."""
    is_copy = len(words) > 2 and words[-3] in {"cp", "rsync", "sync"} and _BUCKET.match(words[-2]) is not None
    return is_copy and "://" not in words[-1] and not _OUTSIDE_JOB.match(words[-1])
