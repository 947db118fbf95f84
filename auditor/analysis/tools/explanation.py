"""Determine which rows apply to a command, for `auditor explain --command` and for the examples of users."""

import shlex
from collections.abc import Iterable, Iterator, Sequence
from pathlib import Path

from msgspec import Struct

from auditor.analysis.steps.commands.declared_matches import find_match
from auditor.analysis.steps.commands.interpreting import started_tool
from auditor.analysis.steps.context import Clues, JobContext, remove_marks
from auditor.analysis.steps.files.workspace import Workspace
from auditor.analysis.tools import loading
from auditor.analysis.tools.declared import Use
from auditor.analysis.tools.matching import Call, find_tool, match_command
from auditor.analysis.tools.schema import INPUT_FIELDS
from auditor.analysis.tools.suggestions import note_command_hint
from auditor.analysis.tools.summary import Fields, evaluate_script, list_effects
from auditor.analysis.tools.validation import decode_tools
from auditor.config.tools import ToolFile
from auditor.evidence.context import CollectContext
from auditor.model.configuration import DeclaredTool, Scope
from auditor.readers.shell.state import Command
from auditor.readers.text.yaml import parse

_OUTCOMES = {
    "recorded": "",
    "assumed": "Reports list this row as an assumption.",
    "ignored": "This row is ignored, because `auditor` determines the effects itself.",
}


class Row(Struct, frozen=True):
    """A description that applies to a command."""

    command: str
    location: str
    """`FILE:LINE`."""
    key: str
    """The subcommand of the row, "" if no row matches."""
    is_built_in: bool
    fields: Fields
    """The values of `runs`, `installs` and `stores`, and the hook."""
    note: str = ""


class Explanation(Struct, frozen=True):
    rows: list[Row]
    effects: list[Fields]
    hints: list[str]
    """How to describe the unknown commands."""


def explain_command(script: str, root: Path, tools: Sequence[DeclaredTool]) -> Explanation:
    """Return how a step with this script is evaluated in the folder `root`. The script does not run."""
    commands, context = evaluate_script(script, Workspace((root,), CollectContext(root, "", Scope(), tools=tools)))
    actions = context.actions
    effects = list_effects(actions)
    for effect in actions.unknown_effects:
        note_command_hint(effect, context)
    hints = dict.fromkeys(actions.clues.get(effect.at, Clues()).hint for effect in actions.unknown_effects)
    actions.current["folder"], rows = "", list[Row]()
    for row in (row for command in commands for row in _list_rows(command, context)):
        rows += [] if row in rows else [row]
    return Explanation(rows, effects, [hint for hint in hints if hint])


def _list_rows(command: Command, context: JobContext) -> Iterator[Row]:
    text = remove_marks(" ".join(command.words))
    if (match := find_match(command, context)) is not None:
        uses: list[Use] = [use for use in context.actions.declared_uses if use.name == match.name]
        note = _OUTCOMES[uses[0].outcome] if uses else ""
        yield Row(text, match.location, match.call.key, False, _list_fields(match.call), note)
    while (started := started_tool(command)) is not None and started.words != command.words:
        command = started
    if command.words and (tool := find_tool(command.words)) is not None:
        call = match_command(tool, command, context)
        hook = tool.description.hook or call.rule.hook or call.rule.deployment_hook
        fields = _list_fields(call) | ({"hook": hook} if hook else {})
        yield Row(text, _locate_built_in(call), call.key, True, fields)


def _list_fields(call: Call) -> Fields:
    rule = call.rule
    fields = {name: getattr(rule, name) for name in ("runs", *INPUT_FIELDS)}
    words = {name: list(map(remove_marks, call.fill_words(template))) for name, template in fields.items()}
    return {name: each[0] if len(each) == 1 else shlex.join(each) for name, each in words.items() if each}


def _locate_built_in(call: Call) -> str:
    path = next(Path(each) for each in loading.list_files() if each.endswith(f"/{call.tool.name}.yaml"))
    commands = parse(path.read_bytes())[0].get("commands")
    lines = [
        line for key, (line, _) in (commands.keys if commands else {}).items() if call.key in loading.split_key(key)
    ]
    return ":".join([path.relative_to(loading.FOLDER.parents[3]).as_posix(), *map(str, lines[:1])])


def check_examples(files: Iterable[ToolFile], root: Path) -> tuple[int, list[str]]:
    """Return the number of examples, and a message for each one that its command does not meet. Raises
    ConfigurationError."""
    decoded = list(decode_tools(files))
    count, messages = 0, list[str]()
    for tool, description, node in decoded:
        for command, expected in description.examples.items():
            count += 1
            effects = explain_command(command, root, [each for each, _, _ in decoded]).effects
            for fields in expected if isinstance(expected, list) else [expected]:
                if not any(fields.items() <= effect.items() for effect in effects):
                    location = f"{tool.file}:{(node.get('examples') or node).keys[command][0]}"
                    actual = " and ".join(map(format_fields, effects))
                    messages.append(f"{location}: the example has the effect {actual}, not {format_fields(fields)}.")
    return count, messages


def format_fields(fields: Fields) -> str:
    """Return the fields of an effect as a mapping in YAML."""
    return "{" + ", ".join(f"{name}: {_quote(value)}" for name, value in fields.items()) + "}"


def _quote(value: str) -> str:
    is_plain = all(character.isalnum() or character in "-_./" for character in value)
    return value if is_plain else '"' + value.replace("\\", "\\\\").replace('"', '\\"').replace("\n", "\\n") + '"'
