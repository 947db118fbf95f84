"""Record what Ansible changes on servers."""

from __future__ import annotations

from typing import Any

from auditor.analysis.production.purposes import names_deployment
from auditor.analysis.steps import options
from auditor.analysis.steps.commands import nested, servers
from auditor.analysis.steps.commands.playbooks import UNREAD_TASKS, Playbook
from auditor.analysis.steps.commands.remote import SSH_KEY
from auditor.analysis.steps.commands.smoke_tests import STEP_NAME
from auditor.analysis.steps.context import JobContext
from auditor.analysis.steps.deployments import record_touch
from auditor.readers.shell.state import Command

_SELECTIONS = ("--skip-tags", "--start-at-task", "--tags", "-t")
_OPTIONS = frozenset({*_SELECTIONS, "--extra-vars", "--inventory", "--inventory-file", "-e", "-i"})
_ONLY_READS = ("--check", "--list-hosts", "--list-tasks", "--syntax-check", "--version", "-C")


def ansible(command: Command, context: JobContext) -> None:
    """Record `ansible` or `ansible-playbook`. It deploys if a task starts a new version, or a name says so."""
    arguments, credentials = options.parse(command.words[1:], _OPTIONS), context.secrets_like(SSH_KEY)
    if arguments.has(*_ONLY_READS):
        record_touch(context, command.at, "observe", "ansible", credentials=credentials)
        return
    paths = [word for word in arguments.positional if word.endswith((".yml", ".yaml"))]
    names = [path.rpartition("/")[2] for path in (*paths, context.identity)]
    is_named = any(map(names_deployment, [*names, context.actions.current.get(STEP_NAME, "")]))
    read = [] if arguments.has(*_SELECTIONS) else paths
    script = "\n".join(Playbook(context.resolve_path(path), context.workspace).to_script() for path in read)
    commands = nested.evaluate_script(command, script or UNREAD_TASKS, context, errexit=True)

    def record(verb: str = "", **details: Any) -> None:
        if is_named and not details:
            details = {"platform": "other", "waits": servers.find_waiting(commands, serves_files=False)}
        verb = verb or ("deploy" if details else "change")
        record_touch(context, command.at, verb, "ansible", credentials=credentials, **details)

    servers.record_commands(commands, command.at, context, record)
