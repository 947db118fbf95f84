"""Find migrations in the `command` and `args` of a Kubernetes container."""

import os
import re
import shlex
from collections.abc import Callable
from pathlib import Path
from typing import TYPE_CHECKING

from msgspec.structs import replace

from auditor.evidence.context import CollectContext
from auditor.model.configuration import Scope
from auditor.model.facts.migrations import MigrationCommand
from auditor.model.place import At
from auditor.readers.text.images import split
from auditor.readers.text.text_cache import cache_by_text
from auditor.readers.text.yaml import Node

if TYPE_CHECKING:
    from auditor.analysis.steps.context import JobContext
    from auditor.readers.shell.state import Command

_WORD = re.compile(r"\w[\w.-]*")
_VARIABLE = re.compile(r"\$\(([A-Z_][A-Z0-9_]*)\)")
_SCRIPT_NAME = re.compile(r"(?i)migrat|\b(?:db|schema)[:_-]")
_COMMON_WORDS = frozenset({"ace", "payload"})
"""Names of tools that also occur in other texts. `_SCRIPT_NAME` matches each of their migration commands."""
_UNKNOWN_STATUS = "it is unknown whether the program that starts it returns its exit code"
_NOWHERE = At(source="", line=0)


def mentions_migration(text: str, *, with_scripts: bool = True, with_clients: bool = False) -> bool:
    """Return whether a text names a migration tool, a script for migrations or a database client. This check is much
    faster than the evaluation of a script."""
    if not text or (with_scripts and _SCRIPT_NAME.search(text)):
        return bool(text)
    from auditor.analysis.steps.commands.migrations.migrations import CLIENTS, is_tool

    words = set(_WORD.findall(text)) - (set() if _SCRIPT_NAME.search(text) else _COMMON_WORDS)
    return any(is_tool(word) and (with_clients or word not in CLIENTS) for word in words)


def find_command(container: Node) -> Node:
    """Return the node to change for another command: `args`, `command`, or else the container."""
    return next((node for key in ("args", "command") if (node := container.get(key)) and node.items), container)


def read_script(container: Node, is_program: Callable[[str], bool] | None = None) -> str:
    """Return the command of a container as a shell script, with the variables that it uses. Without `command`, the
    image of a tool starts this tool. `is_program` recognizes the tools, by default those for migrations."""
    is_program = is_program or _is_tool
    words = [node.text for key in ("command", "args") for node in container.children(key)]
    if words and not container.text_at("command", 0):
        program = split(container.text_at("image"))[0].rpartition("/")[2]
        if program != words[0] and words[0] not in {"sh", "bash", "/bin/sh", "/bin/bash"} and is_program(program):
            words.insert(0, program)
    if not words or words[0].startswith("-"):
        return ""
    values = {each.text_at("name"): each.text_at("value") for each in container.children("env")}
    words = [_VARIABLE.sub(lambda match: values.get(match[1]) or f"${{{match[1]}}}", word) for word in words]
    used = set(re.findall(r"\$\{?([A-Za-z_]\w*)", " ".join(words), re.ASCII))
    exports = [f"export {name}={shlex.quote(value)}\n" for name, value in values.items() if value and name in used]
    return "".join(exports) + shlex.join(words)


def _is_tool(program: str) -> bool:
    return _WORD.fullmatch(program) is not None and mentions_migration(program, with_scripts=False)


def _is_application(program: str) -> bool:
    """Return whether a program is neither a migration tool nor one that only prints its arguments."""
    return program not in {"echo", "printf"} and not _is_tool(program)


def find_migrations(container: Node, titles: list[str], *, is_own: bool, is_job: bool) -> list[MigrationCommand]:
    """Return the migrations of a container, without their location. `titles`: names that can show a migration whose
    command is unknown. In third-party software, only tools that are not known to go forward count."""
    script, with_clients = read_script(container), is_own and is_job
    is_mentioned = mentions_migration(script, with_scripts=is_own, with_clients=with_clients)
    titles = [title for title in titles if is_own and "migrat" in title.lower()]
    if not is_mentioned and not titles:
        return []
    from auditor.analysis.steps.commands.migrations.migration_names import names_migration
    from auditor.analysis.steps.commands.migrations.migration_sources import goes_forward
    from auditor.analysis.steps.commands.migrations.migrations import CLIENTS

    commands, is_understood = _evaluate(script) if is_mentioned else ((), False)
    found = [replace(each, container=container.text_at("name")) for each in commands]
    found = [each for each in found if with_clients or each.tool not in CLIENTS]
    if not is_own:
        return [each for each in found if each.wipe or not goes_forward(each.command)]
    if not found and not is_understood and any(map(names_migration, titles)):
        return [MigrationCommand(container=container.text_at("name"), tool="", unread=True, at=_NOWHERE)]
    return found


def find_unsafe_migration(container: Node) -> str:
    """Return the tool and subcommand of a migration that is not known to go forward, "" if there is none."""
    found = find_migrations(container, [], is_own=False, is_job=False)
    return f"{found[0].tool} {found[0].wipe or found[0].command}" if found else ""


def evaluate_in_image(script: str) -> tuple[list[Command], JobContext]:
    """Return the commands of a container's script, and a job that runs only this script."""
    from auditor.analysis.steps.files.workspace import Workspace
    from auditor.analysis.tools.summary import evaluate_script

    root = Path(os.devnull)  # the files of the image are not read
    workspace = Workspace((root,), CollectContext(root, "", Scope()))
    return evaluate_script(script, workspace, "DATABASE_PASSWORD")  # its database is never a temporary one


@cache_by_text
def _evaluate(script: str) -> tuple[tuple[MigrationCommand, ...], bool]:
    """Return the migrations of a script, and whether it runs only known migration tools."""
    from auditor.analysis.steps.commands.migrations.migration_sources import REVERTS
    from auditor.analysis.steps.commands.migrations.migrations import CLIENTS, is_tool, only_migrates

    commands, context = evaluate_in_image(script)
    may_remove = REVERTS.search(script) is not None
    found = [
        MigrationCommand(
            container="",
            tool=touch.tool,
            command=touch.command or "",
            unread=touch.command is None or (touch.tool in CLIENTS and touch.command == "run" and may_remove),
            wipe=touch.wipe or "",
            on_failure="unknown" if touch.fails is None else "fails" if touch.fails else "succeeds",
            why=touch.why or _UNKNOWN_STATUS * (touch.fails is None),
            at=_NOWHERE,
        )
        for touch in context.actions.touches
        if touch.verb == "migrate"
    ]
    tools = [each for each in commands if is_tool(each.name) and only_migrates(each.name) and each.name not in CLIENTS]
    unknown = [each for each in tools if each.words[-1].startswith("$")]
    unknown += [each for each in commands if each.words[1:2] == ["migrate"] and _is_application(each.name)]
    if not found and unknown:
        found = [MigrationCommand(container="", tool=unknown[0].name, unread=True, at=_NOWHERE)]
    return tuple(found), len(tools) == len(commands) > 0 and all(each.words[1:] for each in tools)
