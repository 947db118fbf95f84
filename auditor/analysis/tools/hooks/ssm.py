"""Record the scripts of `aws ssm send-command`. If the job requires their success, they count like scripts over SSH."""

import json
import re
from typing import Any

from msgspec.structs import replace

from auditor.analysis.steps import options
from auditor.analysis.steps.commands import nested
from auditor.analysis.steps.commands.migrations.indirect_migrations import SENT, mark_sent_migrations
from auditor.analysis.steps.context import JobContext
from auditor.analysis.steps.effects.deployments import record_touch
from auditor.analysis.tools.effects import find_credentials
from auditor.analysis.tools.hooks.clouds.client import list_operands
from auditor.analysis.tools.hooks.ssh import server_files, servers
from auditor.readers.shell import jq
from auditor.readers.shell.state import Command
from auditor.readers.text.files import Unreadable
from auditor.readers.text.references import mask_references

TOOL = "aws ssm"
_WAITS, _FIRST_TOUCH, _FIRST_PROBE = "ssm waits", "ssm touch", "ssm probe"
"""Keys in `Actions.current` that describe the last script."""
_SCRIPT = "ssm script "
"""Followed by the output of `send-command`, the key for the position of the first touch of its script."""
_COMMANDS = re.compile(r"""\bcommands"?\s*[=:]\s*""")
_ITEM = re.compile(r"""(?s)\s*("(?:[^"\\]|\\.)*"|'(?:[^'\\]|\\.)*'|[^,\]"'\s][^,\]]*)\s*(,|\]|$)""")
_FILE = re.compile(r"\$\(cat ([^\s()|]+)\)")
_ACCEPTS_OTHER_STATE = re.compile(r"Success\\?\||\|Success")


def record_command(command: Command, context: JobContext) -> bool:
    """Record a command of `aws ssm`. Return whether it has no other effect."""
    words, credentials = list_operands(command), find_credentials(command, context)
    if words[1:2] == ["send-command"]:
        return _record_script(command, credentials, context)
    is_waiter = words[1:3] == ["wait", "command-executed"]
    if _WAITS not in context.actions.current or not (is_waiter or "-command" in "".join(words[1:2])):
        return False
    is_tested = command.is_output_tested and not command.is_test_conditional and "Success" in command.expected_output
    is_tested &= not _ACCEPTS_OTHER_STATE.search(command.expected_output)
    is_required = (not command.weakness if is_waiter else is_tested) and _reads_last_script(command, context)
    may_decide = command.precedes_failure and (is_waiter or command.output_use or command.is_polled)
    if is_required or may_decide or (is_waiter and command.fails) or command.output_use == "decisive":
        _record_result(command, credentials, context, is_required=is_required)
    else:
        record_touch(context, command.at, "observe", "aws", credentials=credentials)
    return True


def _reads_last_script(command: Command, context: JobContext) -> bool:
    """Return whether a command selects one script, which is not known to be an earlier one."""
    current, given = context.actions.current, options.parse(command.words, frozenset({"--command-id"}))
    is_single = given.has("--command-id") or not any(word.startswith("list-") for word in given.positional)
    return is_single and current.get(_SCRIPT + given.last("--command-id")) in {None, current[_FIRST_TOUCH]}


def _record_script(command: Command, credentials: list[str], context: JobContext) -> bool:
    """Record a script whose result the job has not yet received. Return False if its text is unknown."""
    actions = context.actions
    actions.current.pop(_WAITS, None)
    try:
        script = _read_script(command, context)
    except RecursionError, Unreadable, ValueError:
        return False
    files = server_files.ServerFiles("", context, written=command.files)
    commands = nested.evaluate_script(
        replace(command, fails=True, why="", nested=False, on_failure=set()), script, context, files.find_script
    )
    server_files.record_clones("", commands, context)

    def record(verb: str = "", waits: str = "", why: str = "", **details: Any) -> None:
        verb = verb or ("deploy" if details else "change")
        actions.current[_WAITS] = servers.find_waiting(commands) if verb == "change" else "" if why else waits
        record_touch(context, command.at, verb, TOOL, credentials=credentials, **details)

    touches, probes = len(actions.touches), len(actions.probes)
    actions.current |= {_FIRST_TOUCH: str(touches), _FIRST_PROBE: str(probes), _SCRIPT + command.output: str(touches)}
    servers.record_commands(commands, command.at, context, record)
    mark_sent_migrations(touches, context)
    actions.probes[probes:] = [replace(each, fails=False, why=each.why or SENT) for each in actions.probes[probes:]]
    return True


def _record_result(command: Command, credentials: list[str], context: JobContext, *, is_required: bool) -> None:
    """Record that the job can fail with the last script. `is_required`: it always does. The waiting and the tests are
    recorded again, so that the conditions of the current step apply to them."""
    actions, waits = context.actions, context.actions.current[_WAITS]
    doubt = "unknown" if waits == "unknown" or (waits and not is_required) else ""
    for index in range(int(actions.current[_FIRST_TOUCH]), len(actions.touches)):
        if TOOL in {(touch := actions.touches[index]).tool, touch.program} and touch.verb != "observe":
            actions.touches[index] = replace(touch, tool="ssh", program=TOOL, waits=doubt)
    sent = [probe for probe in actions.probes[int(actions.current[_FIRST_PROBE]) :] if probe.why == SENT]
    actions.probes += [
        replace(each, fails=True, why="", possible=each.possible if is_required else True) for each in sent
    ]
    if is_required:
        del actions.current[_WAITS]
    waits = "" if doubt else waits
    record_touch(context, command.at, "observe", "ssh", credentials=credentials, waits=waits, program=TOOL)


def _read_script(command: Command, context: JobContext) -> str:
    """Return the script in the parameters, which are JSON or the shorthand of the AWS CLI. Raises ValueError."""
    names = ("--cli-input-json", "--parameters")
    text = options.parse(command.words, frozenset(names)).last(*names)
    text = f"$(cat {text.removeprefix('file://')})" if text.startswith("file://") else text
    text = _Documents(context).resolve(text, command)
    start = _COMMANDS.search(text)
    if start is None or any("PowerShell" in word for word in command.words):
        raise ValueError("no shell script")
    is_list = text.startswith("[", start.end())
    position, lines, masked = start.end() + is_list, [], mask_references(text)
    while item := _ITEM.match(masked, position):
        lines.append(_unquote(text[item.start(1) : item.end(1)]))
        position = item.end()
        if item[2] != ",":
            return "\n".join(lines)
    raise ValueError("incomplete list")


def _unquote(item: str) -> str:
    if item.startswith("$("):
        raise ValueError("unknown commands")
    try:
        return str(json.loads(item, strict=False)) if item[0] == '"' else item[1:-1] if item[0] == "'" else item
    except ValueError:  # the shorthand keeps other backslashes
        return item[1:-1].replace('\\"', '"')


class _Documents:
    """Replaces references to files and to the output of `jq`."""

    def __init__(self, context: JobContext) -> None:
        self._context, self._remaining = context, 200

    def resolve(self, text: str, reader: Command) -> str:
        """Return the text that a command receives. Raises ValueError and Unreadable."""
        if file := _FILE.fullmatch(text):
            text = self._context.read_text(file[1], reader.files) or text
        self._remaining -= 1
        if self._remaining < 0 or len(text) > 4 * nested.MAX_TEXT:
            raise ValueError("the parameters are too large")
        for source in reader.jq_commands:
            text = text.replace(source.output, self._evaluate(source), 1) if source.output in text else text
        return text

    def _evaluate(self, command: Command) -> str:
        try:
            return jq.evaluate(command, lambda text: self.resolve(text, command))
        except ValueError:
            return command.output
