"""Record what Ansible changes on servers."""

import re
from typing import Any

from msgspec.structs import replace

from auditor.analysis.steps import options
from auditor.analysis.steps.commands import nested
from auditor.analysis.steps.commands.checks.smoke_tests import STEP_NAME, record_probe
from auditor.analysis.steps.context import JobContext
from auditor.analysis.steps.effects.deployments import record_touch
from auditor.analysis.steps.files.workspace import join_path
from auditor.analysis.tools.hooks.ansible.playbooks import IGNORES_FAILURE, UNREAD_TASKS, Playbook
from auditor.analysis.tools.hooks.ssh import servers
from auditor.analysis.vocabulary.purposes import names_deployment
from auditor.analysis.vocabulary.secrets import is_ssh_key
from auditor.model.facts.actions import ImageSetting, Trace
from auditor.readers.shell.state import Command
from auditor.readers.text.files import Unreadable

_SELECTIONS = ("--skip-tags", "--start-at-task", "--tags", "-t")
_OPTIONS = frozenset({*_SELECTIONS, "--extra-vars", "--inventory", "--inventory-file", "-e", "-i"})
_NAMES_IMAGE = re.compile(r"(?i)compose\b|container|digest|docker|helm|image|k8s|kube|podman")
_ROLES_PATH = re.compile(r"(?m)^roles_path *= *(\S+)")
_ONLY_READS = ("--check", "--list-hosts", "--list-tasks", "--syntax-check", "--version", "-C")


def record_command(command: Command, context: JobContext) -> None:
    """Record `ansible` or `ansible-playbook`. It deploys if a task starts a new version, or a name says so."""
    arguments, credentials = options.parse(command.words[1:], _OPTIONS), context.secrets_like(is_ssh_key)
    if arguments.has(*_ONLY_READS):
        record_touch(context, command.at, "observe", "ansible", credentials=credentials)
        return
    paths = [word for word in arguments.positional if word.endswith((".yml", ".yaml"))]
    names = [path.rpartition("/")[2] for path in (*paths, context.identity)]
    is_named = any(map(names_deployment, [*names, context.actions.current.get(STEP_NAME, "")]))
    commands = _list_commands([] if arguments.has("--start-at-task") else paths, arguments, command, context)

    def record(verb: str = "", **details: Any) -> None:
        if is_named and not details:
            details = {"platform": "other", "waits": servers.find_waiting(commands, serves_files=False)}
            if any(each.name == nested.UNREAD for each in commands) and _may_run_image([command, *commands], context):
                trace = Trace(kind="unknown", text="ansible")
                details["images"] = [ImageSetting(key="image", form="reference", trace=trace, at=command.at)]
        if details.get("images"):
            details["images"] = [_mark_unread_variable(image) for image in details["images"]]
        verb = verb or ("deploy" if details else "change")
        record_touch(context, command.at, verb, "ansible", credentials=credentials, **details)

    servers.record_commands(commands, command.at, context, record)
    if paths and names_deployment(name := paths[-1].rpartition("/")[2]) and _is_missing(paths[-1], context):
        record_probe(command, context, str(name), can_wait=False, is_possible=True)
        context.actions.probes[-1] = replace(context.actions.probes[-1], rolls_back=True)


def _is_missing(path: str, context: JobContext) -> bool:
    """Return whether the repository does not show a playbook, which may therefore test and roll back."""
    try:
        return not context.workspace.text(context.resolve_path(path), {})
    except Unreadable:
        return True


def _may_run_image(commands: list[Command], context: JobContext) -> bool:
    """Return whether the commands, the run or the files of the repository show any use of images."""
    words = [*context.variables, *(word for command in commands for word in command.words)]
    return (
        any(job.builds or job.publishes for job in context.jobs)
        or any(map(_NAMES_IMAGE.search, words))
        or context.workspace.has_dockerfile()
        or bool(context.workspace.list_compose_files())
    )


def _mark_unread_variable(image: ImageSetting) -> ImageSetting:
    """Return an image with an unknown origin if it is a variable, which an inventory or a role can set to a digest."""
    return replace(image, trace=replace(image.trace, kind="unknown")) if image.trace.kind == "input" else image


def _list_commands(paths: list[str], arguments: options.Options, client: Command, context: JobContext) -> list[Command]:
    """Return the commands that playbooks run on a server."""
    script = ""
    try:
        configuration = context.resolve_path(client.variable("ANSIBLE_CONFIG") or "ansible.cfg")
        folders = ":".join(_ROLES_PATH.findall(context.workspace.text(configuration, {}) or "")).split(":")[:10]
        roles = [join_path(configuration, f"../{folder}") for folder in folders if folder[:1] not in "/~"]
        playbooks = (Playbook(context.resolve_path(path), context.workspace, arguments, roles) for path in paths)
        script = "\n".join(playbook.to_script() for playbook in playbooks)
    except Unreadable as error:
        context.mark_unknown(("touches",), error.reason, client.at, "Correct the file, or make it readable.")
    commands = nested.evaluate_script(client, script or UNREAD_TASKS, context, errexit=True)
    for command in commands:
        if IGNORES_FAILURE in command.why:
            command.why = "`ignore_errors`, `failed_when` or `rescue` in the playbook can hide the failure"
    return commands
