"""Record the changes that ssh, scp, sftp and rsync make on other machines."""

import re
from typing import Any

from msgspec.structs import replace

from auditor.analysis.steps import options
from auditor.analysis.steps.commands.nested import SSH_OPTIONS, ssh_commands
from auditor.analysis.steps.context import JobContext
from auditor.analysis.steps.effects.deployments import record_touch
from auditor.analysis.tools.hooks.ssh import dokku, server_files, servers
from auditor.analysis.vocabulary.secrets import is_ssh_key
from auditor.readers.shell.state import Command
from auditor.readers.text.references import is_reference, mask_references

_HOST = re.compile(r"[^/:\s]+@[^/:\s]+:|[A-Za-z0-9._${}-]+:(?!//)|(?:scp|rsync)://")
_STORED = re.compile(r"\$\{\{ *(?:secrets|vars)\.")
_LOCAL_FOLDER = re.compile(r"(?i)te?mp(?!l)|workspace|\$\{?(?:HOME|PWD)\b|cache")


def ssh(
    command: Command, context: JobContext, logins: list[str] | None = None, cluster: str = "", program: str = ""
) -> None:
    """Record `ssh` or a copy. `logins`, `cluster`, `program`: the credentials, the project and the name of a cloud client
    that runs it."""
    arguments = options.parse(command.words[1:], SSH_OPTIONS)
    if command.name in {"scp", "rsync"} and not _copies_to_host(arguments.positional, command, context):
        return
    context.actions.forwarded |= {
        each.removeprefix("localhost:").removeprefix("127.0.0.1:").partition(":")[0] for each in arguments.all("-L")
    } - {""}
    key = arguments.last("-i")
    secrets = logins or context.secrets_in(key + command.files.get(key, ""))

    def record(verb: str = "", **details: Any) -> None:
        if command in context.actions.rollback_commands:
            verb, details = "rollback", {}
        elif not verb and command in context.actions.failure_handlers and command.precedes_failure:
            details = {}  # an attempt to repair the deployment is no further one
        verb, credentials = verb or ("deploy" if details else "change"), secrets or context.secrets_like(is_ssh_key)
        details |= {"program": program} if program else {}
        record_touch(context, command.at, verb, command.name, cluster=cluster, credentials=credentials, **details)

    if command.name in {"scp", "rsync"}:
        server_files.record_copy_command(command, context)
    files = server_files.ServerFiles(arguments.verb, context, sent=command.stdin, written=command.files)
    commands = ssh_commands(command, context, files.find_script) if command.name == "ssh" else []
    server_files.record_clones(arguments.verb, commands, context)
    if dokku.is_login(arguments):
        commands = [
            replace(each, words=["dokku", *each.words]) if dokku.is_verb(each.name) else each for each in commands
        ]
    servers.record_commands(commands, command.at, context, record, arguments.verb)


def _copies_to_host(paths: list[str], command: Command, context: JobContext) -> bool:
    """Return whether a path is on another machine. A secret or variable can contain the whole target."""
    if any(_HOST.match(mask_references(path)) for path in paths):
        return True
    target = "".join(paths[-1:])
    is_unknown = bool(is_reference(target) or _STORED.match(target)) and not _LOCAL_FOLDER.search(target.split("/")[0])
    return is_unknown and (command.name == "scp" or bool(context.secrets_like(is_ssh_key)))
