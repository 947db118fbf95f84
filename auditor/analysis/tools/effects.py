"""Record the effect that the row of a description gives to a command or action."""

from msgspec import UNSET, Struct, UnsetType
from msgspec.structs import replace

from auditor.analysis.steps.commands.checks import exit_codes
from auditor.analysis.steps.context import JobContext, UnknownValue, remove_marks
from auditor.analysis.steps.effects.deployments import record_touch, referenced_images
from auditor.analysis.steps.effects.scanning import NO_EXIT, parse_severities, record_command_scan
from auditor.analysis.steps.effects.uploading import record_upload
from auditor.analysis.steps.images.digest_origin import NOTHING, image_origin
from auditor.analysis.steps.images.images import record_builds, record_copy
from auditor.analysis.tools.matching import Call
from auditor.analysis.vocabulary.secrets import is_for_cloud
from auditor.analysis.vocabulary.stages import names_other_environment, resembles_production
from auditor.model.facts.actions import ImageSetting, Platform
from auditor.model.place import At
from auditor.readers.shell.state import Command

_DRY_RUN = "with --dry-run --dryrun --what-if --no-execute-changeset"
_SUBJECTS = {"vulnerabilities": "filesystem", "secrets": "repository", "misconfigurations": "configuration"}


class Deployment(Struct):
    """What a deployment runs. The `deployment_hook` of its row can complete it."""

    images: list[ImageSetting]
    platform: Platform | UnsetType


def record_effect(
    call: Call, command: Command, context: JobContext, action: str = "", images_at: At | None = None
) -> None:
    """Record the effect of a row. For an action, `action` is its name, `command` has no words, and `images_at` is the
    location of the input with the images that it deploys."""
    rule = call.rule
    tool = rule.tool or (action.split("/")[1] if "/" in action else action) or call.name_program(command)
    if rule.effect in {"check", "scan"} and not (command.words and exit_codes.idle_argument(command)):
        _record_check(call, tool, command, context)
    elif rule.effect == "build":
        record_builds(command, _list_images(call), context, pushes=call.holds(rule.pushes) is not False)
    elif rule.effect == "copy":
        for target in _list_images(call):
            record_copy(command, call.fill(rule.source), target, context)
    elif rule.effect in {"change", "deploy", "migrate", "observe", "rollback"}:
        _record_change(call, tool, command, context, action, images_at or command.at)
    elif rule.effect in {"upload", "upload_chart"} and not call.holds(_DRY_RUN):
        record_upload(
            context, "package" if rule.effect == "upload" else "chart", tool, call.fill(rule.name), command.at
        )


def _list_images(call: Call) -> list[str]:
    words = call.fill_words(call.rule.images)
    return [
        image for word in words for image in (word.split(",") if "," in word and "$" not in word else [word]) if image
    ]


def _record_check(call: Call, tool: str, command: Command, context: JobContext) -> None:
    rule, blocks = call.rule, call.holds(call.rule.blocks, "always")
    why = "" if blocks else rule.why or NO_EXIT
    if blocks is None:
        lists = ("scans", "checks") if rule.effect == "scan" else ("checks",)
        context.mark_unreadable(lists, UnknownValue(f"the exit code of {tool}"), command.at)
    elif rule.effect == "check":
        weakness = command.why if rule.check == "build" else command.weakness  # as in `record_builds`
        context.add_check(rule.check or "tests", why or weakness, command.at)
    else:
        finds = rule.finds or "vulnerabilities"
        subject, severities = "image" if rule.images else _SUBJECTS[finds], parse_severities(call.fill(rule.severities))
        target = image_origin(call.fill(rule.images), context, command.files) if rule.images else NOTHING
        cause = "exit_code" if why else UNSET
        record_command_scan(
            command, context, tool, subject, finds, why, severities=severities, target=target, cause=cause
        )


def _record_change(call: Call, tool: str, command: Command, context: JobContext, action: str, images_at: At) -> None:
    rule, verb = call.rule, adjust_verb(call.rule.effect, call, command, context)
    deploys = verb == "deploy"
    keys = [call.read(f"${variable}") for variable in call.tool.description.keys if not action]
    credentials = context.secrets_in(" ".join([call.fill(rule.credentials), *keys]))
    waits = call.waiting() if deploys or rule.effect == "observe" else ""
    record_touch(
        context,
        command.at,
        verb,
        tool,
        namespace=call.fill(rule.namespace),
        cluster=call.fill(rule.cluster),
        environment=known_environment(call.fill(rule.environment)),
        name=call.fill(rule.name),
        credentials=credentials or (context.login_credentials() if action else find_credentials(command, context)),
        images=referenced_images(replace(command, at=images_at), _list_images(call), context) if deploys else [],
        platform=rule.platform if deploys and rule.platform else UNSET,
        builds_image=deploys and call.holds(rule.builds) is not False,
        waits=waits,
        command=("up" if call.holds(rule.forward) else None) if verb == "migrate" else "",
        why=command.weakness if waits and not deploys else "" if command.fails else command.why,
        program=action,
    )


def adjust_verb(verb: str, call: Call, command: Command, context: JobContext) -> str:
    """Return `observe` for a dry run, and `rollback` for a deployment that a failed smoke test starts. If a row runs another
    command, the options can belong to that command."""
    if verb and not call.rule.runs and call.holds(_DRY_RUN):
        return "observe"
    return "rollback" if verb == "deploy" and command in context.actions.rollback_commands else verb


def known_environment(name: str) -> str:
    """Return the name of an environment, "" if it is an expression that can be any environment."""
    is_telling = resembles_production(name) or names_other_environment(name)
    return remove_marks(name) if is_telling or not name.startswith("$") else ""


def find_credentials(command: Command, context: JobContext) -> list[str]:
    """Return the secrets with which the client of a platform may authenticate."""
    return (
        list_passed_secrets(command, context)
        or context.secrets_in(context.actions.current.get("credential", ""))
        or context.login_credentials()
        or context.secrets_like(is_for_cloud)
    )


def list_passed_secrets(command: Command, context: JobContext) -> list[str]:
    """Return the secrets in the variables of a command, and in the files that its arguments name."""
    files = [
        text
        for name, text in command.files.items()
        if any(word.endswith(name) and word[: -len(name)][-1:] in {"", "=", "/"} for word in command.words)
    ]
    return context.secrets_in(" ".join([*command.prefix.values(), *files]))
