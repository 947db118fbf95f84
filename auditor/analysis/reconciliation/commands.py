"""Find the commands in a container or an entry point that are not known to leave the schema to the migrations."""

import posixpath
import re
from collections.abc import Callable, Iterator, Mapping
from typing import Literal

from msgspec import Struct
from msgspec.structs import replace

from auditor.analysis.reconciliation.shapes import migrations as shapes
from auditor.analysis.reconciliation.shapes.cluster_changes import only_manages_objects
from auditor.analysis.steps.commands import launchers
from auditor.analysis.steps.commands.declared_matches import find_match
from auditor.analysis.steps.commands.migrations import migrations
from auditor.analysis.steps.commands.migrations.migration_sources import goes_forward
from auditor.analysis.steps.context import JobContext, remove_marks
from auditor.analysis.steps.files.workspace import Workspace
from auditor.analysis.steps.outlines import outline_command
from auditor.analysis.tools.declared import skip_interpreter
from auditor.model.place import At
from auditor.readers.shell.run import run
from auditor.readers.shell.simple import unwrap
from auditor.readers.shell.state import Command, Repository, Script, State
from auditor.readers.shell.tree import ShellError
from auditor.readers.text.files import Unreadable

type Effect = Literal["forward", "migration", "unknown"]
"""`forward`: it only applies new migrations; `migration`: it is another known subcommand of a migration tool."""

_DEFAULT = re.compile(r"\$\{([A-Za-z_]\w*):?[-=][^{}]*\}")
"""A variable with a default. A ConfigMap or Secret can give it any other value."""


class Step(Struct, frozen=True):
    """A command that is not known to be harmless."""

    effect: Effect
    text: str
    at: At
    is_unparsed: bool = False

    @property
    def outline(self) -> str:
        """What a fact can contain of the command."""
        return outline_command(self.text)


class Start(Struct, frozen=True):
    """A script with which a container starts, and what it can read."""

    script: Script
    find_script: Callable[[str], Script | None]
    is_application: bool
    """Whether it ends by starting the application, unlike a hook."""
    folder: str = ""
    """The folder of the repository with its `package.json` or Makefile."""
    mounts: tuple[str, ...] = ()
    """The paths at which ConfigMaps and Secrets are mounted."""
    files: Mapping[str, str] = {}
    """Name -> text of each file in these ConfigMaps."""


def list_steps(start: Start, workspace: Workspace) -> Iterator[Step]:
    """Yield the migrations of a script, and the commands that are neither listed nor described under `tools`."""
    context = JobContext(identity="", variables={}, workspace=workspace, secrets=frozenset({"DATABASE_PASSWORD"}))
    texts = [start.script.text]

    def find_script(path: str) -> Script | None:
        script = None if posixpath.basename(path) in workspace.tools.names else start.find_script(path)
        texts.append(script.text if script else "")
        return script and replace(script, text=_DEFAULT.sub(r"${\1}", script.text))

    def find_launched(words: list[str]) -> list[str]:
        is_on_path = "/" not in words[0] and start.find_script(words[0]) is not None
        return [f"./{words[0]}", *words[1:]] if is_on_path else _list_started(words)

    state = State(start.script.locate, find_script, str, errexit=False, folder=start.folder)
    state.repository = Repository(read_file=workspace.task_file, find_launched=find_launched)
    try:
        run(_DEFAULT.sub(r"${\1}", start.script.text), state)
    except (ShellError, Unreadable) as error:
        yield Step("unknown", start.script.text, start.script.locate(0), is_unparsed=isinstance(error, ShellError))
        return
    unread = [Command(words=text.split() or ["sh"], at=at) for _, at, text, _ in state.unread]
    scripts = (path for path in state.sourced_files if path.endswith(".sh"))  # other files have only variables
    unread += [Command(words=[path], at=start.script.locate(0)) for path in scripts]
    yield from (_to_step(effect, each) for each in unread if (effect := _find_effect(each, start, context)))
    commands = [_unwrap(each) for each in state.commands if each.words and not each.is_expanded]
    effects = [(each, effect) for each in commands if (effect := _find_effect(each, start, context))]
    last = next((each for each in reversed(commands) if not (each.nested or shapes.is_harmless(each.words))), None)
    for command, effect in effects:
        is_final = command is last or f"exec {' '.join(command.words[:2])}" in "\n".join(texts)
        if not (effect == "unknown" and start.is_application and _is_application(command, start, is_final=is_final)):
            yield _to_step(effect, command)


def _to_step(effect: Effect, command: Command) -> Step:
    return Step(effect, remove_marks(" ".join(command.words)), command.at)


def _list_started(words: list[str]) -> list[str]:
    """Return the command that a launcher or a wrapper such as `gosu` starts, [] for other commands."""
    if posixpath.basename(words[0]) in shapes.USER_SWITCHERS:
        return unwrap(words[2:], {})[0]
    if "--" in words and shapes.is_harmless(words[:1]):  # as in `wait-for-it HOST -- COMMAND`
        return words[words.index("--") + 1 :] if words[0].rpartition("/")[2].startswith("wait") else []
    return launchers.list_started_words(words)


def _unwrap(command: Command) -> Command:
    while started := _list_started(command.words):
        command = launchers.started_program(command) or replace(command, words=started)
    return command


def _find_effect(command: Command, start: Start, context: JobContext) -> Effect | None:
    """Return the effect of a command on the schema, None if it has none."""
    touches = context.actions.touches
    touches.clear()
    match = find_match(command, context)
    if command.name in migrations.CLIENTS and match is None:
        names = [posixpath.basename(word) for word in command.words if any(path in word for path in start.mounts)]
        sql = [*migrations.list_statements(command), *(start.files.get(name, name) for name in names)]
        if names or (sql and all(map(shapes.is_harmless_sql, sql))):
            return None if all(map(shapes.is_harmless_sql, sql)) else "unknown"
    migrations.record_migration(command, context)
    if match is None and any(each.unlisted_option for each in touches):
        return "unknown"
    if touches and None not in (verbs := [each.command for each in touches]):
        is_forward = goes_forward(" ".join(map(str, verbs))) and not any(each.wipe for each in touches)
        return "forward" if is_forward and command.name not in migrations.CLIENTS else "migration"
    if match is not None:
        if match.call.rule.effect != "migrate":
            return None
        return "forward" if match.call.holds(match.call.rule.forward) else "unknown"
    return None if shapes.is_harmless(command.words) or only_manages_objects(command.words) else "unknown"


def _is_application(command: Command, start: Start, *, is_final: bool) -> bool:
    """Return whether a command starts the code of the image, which is not audited. `is_final`: nothing follows it."""
    program = (skip_interpreter(command.words) or command.words)[0]
    is_tool = migrations.is_tool(command.name) and migrations.only_migrates(command.name) and command.name != "dotnet"
    if is_tool or "$" in command.name or program.endswith(".sh") or program.startswith(start.mounts):
        return False
    is_named = any(shapes.list_schema_commands(" ".join(command.words)))
    return not is_named and (is_final or shapes.is_server(command.words))
