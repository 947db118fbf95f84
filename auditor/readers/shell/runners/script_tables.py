"""Find the tasks of the runners in `script_tables.yaml`, such as pixi, mise and Composer."""

import functools
import json
import re
from collections.abc import Iterator
from pathlib import Path
from typing import Any, Literal

import msgspec

from auditor.readers.shell.runners.task import MAX_TASKS, Call, Task, join, quote, sort_tasks, split_options, values_of
from auditor.readers.shell.state import Script
from auditor.readers.text.text_cache import cache_syntax_trees
from auditor.readers.text.word_lists import load_table

_FOLDER_OPTIONS = ("--cd", "--cwd", "--directory", "--project", "--root", "--working-dir", "-C", "-d", "-p")
_OPTIONS = (*_FOLDER_OPTIONS, "--env", "--environment", "--jobs", "-E", "-e", "-j")
_OTHER_TASKS = frozenset({"--config", "--dry-run", "--filter", "--manifest-path", "--recursive", "-n"})
"""Options with which a runner reads other files, or does not run all commands."""
_NEEDS = ("dependencies", "depends", "depends-on", "depends_on", "deps", "sequence", "ref")
_COMMANDS = ("chain", "cmd", "command", "composite", "run", "shell")
_SETTINGS = frozenset({"cwd", "dir", "env", "ignore_fail", "working_dir"})
_WITHOUT_EFFECT = frozenset(
    {"alias", "args", "default-environment", "description", "env-file", "env_file", "envfile", "help", "hide", "inputs"}
    | {"keep_going", "outputs", "quiet", "silent", "site_packages", "sources", "tools", "usage"}
)
_KEYS = frozenset({*_NEEDS, *_COMMANDS, *_SETTINGS, *_WITHOUT_EFFECT})
_ARGUMENTS = re.compile(r"\{args(?::([^{}]*))?\}")
_TEMPLATE = re.compile(r"(?<!\$)\{\{(?! ?(?:\.|json ))[^{}]*\}\}")
_STRING = r'("(?>[^"\\]|\\.)*+"?)'
_COMMENT = re.compile(rf"(?s){_STRING}|//[^\n]*|/\*.*?(?:\*/|\Z)")
_TRAILING_COMMA = re.compile(rf"(?s){_STRING}|,(?=\s*[}}\]])")


class _Runner(msgspec.Struct, frozen=True):
    """A row of `script_tables.yaml`."""

    verbs: tuple[str, ...]
    tables: dict[str, tuple[str, ...]]
    builtins: tuple[str, ...] = ()
    items: Literal["commands", "tasks", "words"] = msgspec.field(default="commands", name="list")
    nests: bool = False
    hooks: tuple[str, ...] = ()
    errexit: bool = False


class _Table(msgspec.Struct, frozen=True):
    """The tasks that a call can start."""

    runner: _Runner
    start: str
    """The command that starts the task whose name follows it."""
    folder: str
    tasks: dict[str, tuple[Script, Any]]
    """Name -> its file and definition. The definition is None if there are several."""


@functools.cache
def _runners() -> dict[str, _Runner]:
    return msgspec.convert(load_table(Path(__file__).with_suffix(".yaml")), dict[str, _Runner], strict=False)


def read_tasks(call: Call) -> list[Task] | None:
    """Return the commands of a task, None if the command starts none or they are unknown."""
    runner = _runners()[call.program]
    options, words = split_options(call.arguments, _OPTIONS)
    if words and words[0] in runner.verbs:
        more, words = split_options(words[1:], _OPTIONS)
        options |= more
    elif "" not in runner.verbs or "".join(words[:1]) in runner.builtins:
        return None
    has_other_files = call.program == "mise" and not {"--env", "-E"}.isdisjoint(options)
    if not words or ":::" in words or has_other_files or not _OTHER_TASKS.isdisjoint(options):
        return None
    environment, colon, name = words[0].rpartition(":") if call.program == "hatch" else ("", "", words[0])
    folder = join(call.folder, "".join(values_of(options, *_FOLDER_OPTIONS)[-1:]))
    environment = environment or "".join(values_of(options, "--env", "-e")[-1:]) or "default"
    start = f"{call.program} {runner.verbs[0]} {environment + colon if colon else ''}"
    table = _Table(runner, start, folder, _read_definitions(call, runner, folder, environment))
    if name not in table.tasks:
        return None
    if "--skip-deps" in options:
        _replace_needs(table, name, [])
    elif call.program in {"mise", "pixi"}:
        _remove_repeated_needs(table, name)
    before, after = (prefix + name for prefix in runner.hooks) if runner.hooks else ("", "")
    tasks = []
    for key in filter(table.tasks.__contains__, (before, name, after)):
        arguments = quote(word for word in words[1:] if word != "--") if key == name else ""
        if (found := _list_tasks(table, key, arguments)) is None:
            return None
        tasks += found
    return tasks if len(tasks) <= MAX_TASKS else None


def _remove_repeated_needs(table: _Table, name: str) -> None:
    """Let a task start all its indirect dependencies if one is repeated, because the runner starts each only once."""
    unknown = set[str]()

    def list_needs(key: str) -> list[str]:
        definition = table.tasks[key][1] if key in table.tasks else None
        needs = [definition[each] for each in _NEEDS if each in definition] if isinstance(definition, dict) else []
        lines = _list_lines(table, needs, "tasks")
        if lines is None:
            unknown.add(key)
        return [line.removeprefix(table.start) for line in lines or ()]

    order = sort_tasks([name], list_needs)
    needed = [need for key in order for need in list_needs(key)]
    is_repeated = len(set(needed)) < len(needed)
    if is_repeated and not unknown:
        groups = {
            key for key in order if list_needs(key) and table.tasks[key][1].keys().isdisjoint({*_COMMANDS, "file"})
        }
        needs = [f"--skip-deps {key}" if list_needs(key) else key for key in order[:-1] if key not in groups]
        _replace_needs(table, name, needs)


def _replace_needs(table: _Table, name: str, needs: list[str]) -> None:
    file, definition = table.tasks[name]
    if isinstance(definition, dict):
        table.tasks[name] = file, {key: definition[key] for key in definition if key not in _NEEDS} | {"depends": needs}


def _read_definitions(call: Call, runner: _Runner, folder: str, environment: str) -> dict[str, tuple[Script, Any]]:
    tasks: dict[str, tuple[Script, Any]] = {}
    for name, paths in runner.tables.items():
        if (file := call.read(folder, [name])) is None:
            continue
        settings = parse_settings(name, file.text)
        for path in paths:
            for table in _select(settings, [environment if key == "ENV" else key for key in path.split(".")]):
                tasks |= {key: (file, None if key in tasks else task) for key, task in table.items()}
    return tasks


def parse_settings(name: str, text: str) -> object:
    """Return the content of a file, None if it is invalid."""
    return _parse_json(text) if ".json" in name else _parse_toml(text)


@cache_syntax_trees
def _parse_json(text: str) -> object:
    try:
        return json.loads(_TRAILING_COMMA.sub(r"\1", _COMMENT.sub(r"\1 ", text)))
    except ValueError, RecursionError:
        return None


@cache_syntax_trees
def _parse_toml(text: str) -> object:
    import tomllib

    try:
        return tomllib.loads(text)
    except ValueError, RecursionError:
        return None


def _select(value: object, path: list[str]) -> Iterator[dict[str, Any]]:
    """Yield the tables at a path."""
    if isinstance(value, dict) and not path:
        yield value
    elif isinstance(value, dict):
        for inner in value.values() if path[0] == "*" else [value.get(path[0])]:
            yield from _select(inner, path[1:])


def _list_tasks(table: _Table, name: str, arguments: str) -> list[Task] | None:
    """Return the commands of one task, each with the location of its name."""
    file, definition = table.tasks[name]
    lines = _list_lines(table, definition, table.runner.items)
    settings = definition if isinstance(definition, dict) else {}
    variables = settings.get("env", {})
    if not lines or not isinstance(variables, dict):  # without commands, a file of the same name has them
        return None
    key = re.search(rf"""(?:^|[\s."']){re.escape(name)}["']?[ \t]*(?:[=\].]|(?<=["']):)""", file.text, re.MULTILINE)
    number = file.text.count("\n", 0, key.end() if key is not None else 0)
    folder = join(
        table.folder, str(next((settings[key] for key in ("cwd", "dir", "working_dir") if key in settings), ""))
    )
    needed = set(lines[:-1]) if not settings.keys().isdisjoint(_NEEDS) else set()  # they receive no arguments
    return [
        Task(
            Script(_fill(line.removeprefix("- "), "" if line in needed else arguments), lambda _: file.locate(number)),
            table.folder if line.startswith(table.start) or "{" in folder else folder,
            {key: _TEMPLATE.sub("${argument}", value) for key, value in variables.items() if isinstance(value, str)},
            errexit=table.runner.errexit,
            ignores_failure=line.startswith("- ") or settings.get("ignore_fail") in (True, "return_zero"),
        )
        for line in lines
        if line
    ]


def _list_lines(table: _Table, definition: object, items: str, depth: int = 0) -> list[str] | None:
    """Return the shell commands of a definition, None if it has another form. `items`: what a list contains."""
    if isinstance(definition, str):
        is_task = (items == "tasks" and depth > 0) or (items == "any" and definition.partition(" ")[0] in table.tasks)
        is_nested = table.runner.nests and definition.partition(" ")[0] in table.tasks and depth > 0
        return [table.start + definition if is_task or is_nested else _as_command(definition)]
    if isinstance(definition, list) and items == "words":
        return [" ".join(definition)] if all(isinstance(word, str) for word in definition) else None
    if isinstance(definition, list):
        parts = [(each, items) for each in definition]
    elif isinstance(definition, dict) and isinstance(definition.get("task"), str):
        return [table.start + definition["task"]]
    elif isinstance(definition, dict) and _KEYS.issuperset(definition):
        kinds = dict.fromkeys(_NEEDS, "tasks") | {"cmd": "words", "chain": "any", "composite": "any"}
        parts = [(definition[key], kinds.get(key, "commands")) for key in (*_NEEDS, *_COMMANDS) if key in definition]
    else:
        return None
    lines = [_list_lines(table, part, kind, depth + 1) if depth < 6 else None for part, kind in parts]
    return None if None in lines else [line for each in lines for line in each or ()]


def _fill(line: str, arguments: str) -> str:
    """Return a command with the arguments of the call. Other placeholders become an unknown value."""
    line = _TEMPLATE.sub("${argument}", line)
    filled, count = _ARGUMENTS.subn(lambda match: arguments or match[1] or "", line)
    return filled if count else f"{line.rstrip()} {arguments}".rstrip()


def _as_command(line: str) -> str:
    """Return the shell command for a line of Composer, such as `@php artisan test` or `@lint`."""
    if line.startswith("Composer\\"):
        return "true"
    if line.startswith("@putenv "):
        return f"export {line.partition(' ')[2]}"
    if line.startswith(("@php ", "@composer ")):
        return line[1:]
    return f"composer run {line[1:]}" if line.startswith("@") else line
