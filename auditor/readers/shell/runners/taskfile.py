"""Find the commands that `task NAME` runs, including those of its dependencies and of the tasks that it calls."""

import posixpath
import re
from collections.abc import Mapping, Sequence
from fnmatch import fnmatchcase

from msgspec import Struct

from auditor.readers.shell.runners.task import (
    MAX_TASKS,
    Call,
    Task,
    excerpt,
    join,
    list_settings,
    quote,
    split_all_options,
    values_of,
)
from auditor.readers.shell.state import MAX_VALUE, Script
from auditor.readers.text.yaml import Node, TextError, parse

NAMES = tuple(
    f"{name}{kind}.{end}" for kind in ("", ".dist") for end in ("yml", "yaml") for name in ("Taskfile", "taskfile")
)
MAX_DEPTH = 10
_OPTIONS = frozenset({"-d", "--dir", "-t", "--taskfile", "-o", "--output", "-C", "--concurrency"})
_RUNS_NOTHING = frozenset({"-n", "--dry", "-l", "--list", "-a", "--list-all", "--status", "--summary", "--version"})
_TEMPLATE = re.compile(r"(?<!\$)\{\{-?(.{0,400}?)-?\}\}")
_VARIABLE = re.compile(
    r"""(?:default\s+(?P<before>"[^"]*"|\.\w+)\s+)?\.(?P<name>\w+)"""
    r"""(?:\s*\|\s*default\s+(?P<after>"[^"]*"|\.\w+))?(?:\s*\|\s*(?:q|quote|shellQuote|trim))?"""
)


class _Taskfile(Struct, frozen=True):
    file: Script
    root: Node
    location: str
    """The folder of the file."""
    folder: str
    """The folder in which its tasks run."""
    parent: _Taskfile | None = None


def read_tasks(call: Call) -> list[Task] | None:
    """Return the commands that `task` runs with these arguments, None if they are unknown."""
    options, words, arguments = split_all_options(call.arguments, _OPTIONS)
    folder = join(call.folder, "".join(values_of(options, "-d", "--dir")[-1:]))
    if path := "".join(values_of(options, "-t", "--taskfile")[-1:]):
        taskfile = _read_file(call, join(folder, path))
    else:
        found = next(call.find_upward(folder, NAMES), None)
        taskfile = _read_file(call, found[0]) if found is not None else None
    if taskfile is None or not _RUNS_NOTHING.isdisjoint(options):
        return None
    given = {name: value for name, equals, value in (word.partition("=") for word in words) if equals}
    run = _Run(call, given | {"CLI_ARGS": quote(arguments)})
    names = [word for word in words if "=" not in word] or ["default"]
    return run.tasks if all(run.add_task(taskfile, name, {}, 0) for name in names) else None


def _read_file(call: Call, path: str, parent: _Taskfile | None = None, folder: str | None = None) -> _Taskfile | None:
    """Return the Taskfile at a path or in a folder, None if it cannot be read."""
    is_file = path.endswith((".yml", ".yaml"))
    location = posixpath.dirname(path) if is_file else path
    file = call.read(location, [posixpath.basename(path)] if is_file else NAMES)
    try:
        documents = parse(file.text, documents=1) if file is not None else []
    except TextError:
        return None
    if file is None or not documents:
        return None
    return _Taskfile(file, documents[0], location, location if folder is None else folder, parent)


class _Run(Struct):
    """One run of `task`."""

    call: Call
    given: Mapping[str, str]
    """The variables of the command line."""
    tasks: list[Task] = []
    _count: int = 0

    def add_task(self, taskfile: _Taskfile, name: str, passed: Mapping[str, str], depth: int) -> bool:
        """Add the commands of a task. `passed`: the variables of its caller. Return whether all commands are known."""
        self._count += 1
        if depth > MAX_DEPTH or self._count > MAX_TASKS or "$" in name:
            return False
        if name.startswith(":") and taskfile.parent is not None:
            return self.add_task(taskfile.parent, name[1:], passed, depth + 1)
        values = self._list_global_values(taskfile) | dict(passed) | {"TASK": name}
        tasks = dict(taskfile.root.pairs("tasks"))
        key = name if name in tasks else next((key for key in tasks if _has_name(key, tasks[key], name)), None)
        if key is None:
            return self._add_included(taskfile, name, values, passed, depth)
        task = tasks[key]
        if key.count("*") == 1:
            start, _, end = key.partition("*")
            values["index .MATCH 0"] = name.removeprefix(start).removesuffix(end)
        values = _add_values(task.get("vars"), values)
        steps = [task] if task.kind == "scalar" or task.get("cmd") else task.items or list(task.children("cmds"))
        used = str(task.plain())
        outputs = (node for name, node in task.pairs("vars") if node.get("sh") and f".{name}" not in used)
        needs = ((need, item) for need in task.children("deps") for item in _list_items(need, values))
        return all(self._add_call(taskfile, need, item, depth) for need, item in needs) and all(
            self._add_step(taskfile, task, step, values, depth)
            for step in (*outputs, *task.children("preconditions"), *steps)
        )

    def _list_global_values(self, taskfile: _Taskfile) -> dict[str, str]:
        outer = self._list_global_values(taskfile.parent) if taskfile.parent is not None else self.given
        return _add_values(taskfile.root.get("vars"), outer, fixed=self.given)

    def _add_included(
        self, taskfile: _Taskfile, name: str, values: Mapping[str, str], passed: Mapping[str, str], depth: int
    ) -> bool:
        namespace, _, inner = name.partition(":")
        includes = taskfile.root.pairs("includes")
        include = next((node for key, node in includes if _has_name(key, node, namespace)), None)
        if include is None:
            return False
        path = join(taskfile.location, _fill(include.text or include.text_at("taskfile"), values))
        folder = join(taskfile.location, include.text_at("dir")) if include.get("dir") else taskfile.folder
        included = _read_file(self.call, path, taskfile, folder)
        own = _select_values(include.get("vars"), values)
        return included is not None and self.add_task(included, inner or "default", own | dict(passed), depth + 1)

    def _add_call(self, taskfile: _Taskfile, node: Node, values: Mapping[str, str], depth: int) -> bool:
        name = _fill(node.text or node.text_at("task"), values)
        return self.add_task(taskfile, name, _select_values(node.get("vars"), values), depth + 1)

    def _add_step(self, taskfile: _Taskfile, task: Node, step: Node, values: Mapping[str, str], depth: int) -> bool:
        step = step.get("defer") or step
        for item in _list_items(step, values):
            if step.get("task") is not None:
                if not self._add_call(taskfile, step, item, depth):
                    return False
                continue
            command = step.get("cmd") or step.get("sh") or step
            is_block = "\n" in command.text and not command.quoted
            script = excerpt(taskfile.file, _fill(command.text, item), command.line - (not is_block))
            self.tasks.append(
                Task(
                    script,
                    join(taskfile.folder, _fill(task.text_at("dir"), item)),
                    self._list_environment(taskfile, task, item),
                    errexit=True,
                    pipefail=any("pipefail" in node.texts_at("set") for node in (taskfile.root, task, step)),
                    ignores_failure=any(node.boolean_at("ignore_error") for node in (task, step)),
                    is_optional=_is_optional(task) or _is_optional(step),
                )
            )
        return len(self.tasks) <= MAX_TASKS

    def _list_environment(self, taskfile: _Taskfile, task: Node, values: Mapping[str, str]) -> dict[str, str]:
        """Return the variables in `dotenv` and `env`. They do not replace those that the job sets."""
        variables: dict[str, str] = {}
        for node in (taskfile.root, task):
            for path in node.texts_at("dotenv")[:MAX_DEPTH]:
                variables |= list_settings(self.call.read(taskfile.folder, [_fill(path, values)]))
            variables |= _select_values(node.get("env"), values)
        return {name: value for name, value in variables.items() if self.call.find_variable(name) is None}


def _is_optional(node: Node) -> bool:
    """Return whether a task or command has a condition, or is for another system than Linux."""
    is_for_linux = "linux" in " ".join(node.texts_at("platforms") or ["linux"])
    return node.get("status") is not None or node.get("if") is not None or not is_for_linux


def _has_name(key: str, node: Node, name: str) -> bool:
    return fnmatchcase(name, key) or name in node.texts_at("aliases")


def _list_items(step: Node, values: Mapping[str, str]) -> Sequence[Mapping[str, str]]:
    """Return the variables for each round of `for`."""
    text = values.get(step.text_at("for", "var"), "")
    items = step.texts_at("for") or (["${ITEM}"] if "$" in text else text.split(step.text_at("for", "split") or None))
    name = step.text_at("for", "as") or "ITEM"
    return [{**values, name: item} for item in items if item] or [values]


def _add_values(node: Node | None, outer: Mapping[str, str], fixed: Mapping[str, str] | None = None) -> dict[str, str]:
    """Return the variables after those of a mapping are set in order. `fixed`: variables that keep their value."""
    values = dict(outer)
    for name, value in node.pairs() if node is not None else ():
        if name not in (fixed or {}):
            text = f"$({value.text_at('sh').strip()})" if value.get("sh") is not None else value.text
            values[name] = _fill(text, values)[:MAX_VALUE] if text or value.kind == "scalar" else "${template}"
    return values


def _select_values(node: Node | None, outer: Mapping[str, str]) -> dict[str, str]:
    """Return only the variables of a mapping."""
    values = _add_values(node, outer)
    return {name: values[name] for name, _ in node.pairs()} if node is not None else {}


def _fill(text: str, values: Mapping[str, str]) -> str:
    """Replace the templates in a text. Other variables than `values` come from the environment."""

    def evaluate(template: str) -> str:
        match = _VARIABLE.fullmatch(template)
        if match is None:
            return values.get(template, "${template}")
        name, default = match["name"], match["before"] or match["after"] or ""
        default = evaluate(default) if default.startswith(".") else default.strip('"')
        if name in values:
            return values[name] or default
        return f"${{{name}:-{default}}}" if default else f"${{{name}}}"

    return _TEMPLATE.sub(lambda match: evaluate(match[1].strip()), text)
