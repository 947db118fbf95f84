"""Define the call of a task runner, and the tasks that it starts."""

import posixpath
import re
import shlex
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping, Sequence

from msgspec import Struct

from auditor.readers.shell.state import Repository, Script

MAX_TASKS = 200
_SETTING = re.compile(r"(?m)^(?:export )?(\w+) *[:?]?=")


class Task(Struct, frozen=True):
    """Commands that a task runner passes to one shell."""

    script: Script
    folder: str
    variables: Mapping[str, str] = {}
    """Additional environment variables. Their values can contain references."""
    arguments: Sequence[str] = ()
    errexit: bool = False
    pipefail: bool = False
    ignores_failure: bool = False
    is_optional: bool = False
    """Whether the runner can skip the commands."""
    inserted: frozenset[str] = frozenset()
    """As in `TaskShell`."""


class Call(Struct, frozen=True):
    """A command that starts a task runner."""

    program: str
    arguments: list[str]
    folder: str
    """The current folder, "" for the root of the repository."""
    find_variable: Callable[[str], tuple[str, ...] | None]
    """Returns the possible values of a variable, None if it is not set."""
    repository: Repository
    read_file: Callable[[str], Script | None]

    def read(self, folder: str, names: Iterable[str]) -> Script | None:
        """Return the first of these files in a folder, None if there is none. Raises Unreadable."""
        files = (self.read_file(join(folder, name)) for name in names if "$" not in folder + name)
        return next((file for file in files if file is not None), None)

    def find_upward(self, folder: str, names: Sequence[str]) -> Iterator[tuple[str, Script]]:
        """Yield the files with these names in a folder and its parents, each with its folder. A folder that the job
        creates can contain other files, so nothing is found for it."""
        while True:
            if (file := self.read(folder, names)) is not None:
                yield folder, file
            if not folder or self.repository.list_folders(folder) is None:
                return
            folder = posixpath.dirname(folder)


def join(folder: str, path: str) -> str:
    """Return a path from a folder, "" for the root of the repository."""
    joined = posixpath.normpath(posixpath.join(folder, path))
    return "" if joined == "." else joined


def sort_tasks(names: Sequence[str], list_needs: Callable[[str], list[str]]) -> list[str]:
    """Return tasks after those that they need, each once. Return [] if there is a cycle, or there are too many."""
    started, finished = set[str](), dict[str, None]()
    pending = [(name, False) for name in reversed(names)]
    while pending:
        name, is_ready = pending.pop()
        if is_ready or name in finished:
            finished[name] = None
        elif name in started or len(started) > MAX_TASKS * 25:
            return []
        else:
            started.add(name)
            pending += [(name, True), *((need, False) for need in reversed(list_needs(name)))]
    return list(finished)


def excerpt(file: Script, text: str, first_line: int) -> Script:
    """Return commands that start in a line of a file, counted from 0."""
    return Script(text, lambda line: file.locate(first_line + line))


def list_settings(file: Script | None) -> dict[str, str]:
    """Return the variables of a file such as `.env`. Their values are references, because they can be secrets."""
    return {name: f"${{{name}}}" for name in _SETTING.findall(file.text)[:MAX_TASKS]} if file is not None else {}


def quote(words: Iterable[str]) -> str:
    """Return arguments as text for a shell. References keep their meaning."""
    return " ".join(f'"{word}"' if "$" in word else shlex.quote(word) for word in words)


def split_options(words: Sequence[str], valued: Collection[str]) -> tuple[dict[str, list[str]], list[str]]:
    """Return the options at the beginning with their values, and the remaining words."""
    options: dict[str, list[str]] = {}
    index = 0
    while index < len(words) and words[index].startswith("-") and words[index] != "--":
        name, equals, value = words[index].partition("=")
        index += 1
        if name in valued and not equals and index < len(words):
            value, index = words[index], index + 1
        options.setdefault(name, []).append(value)
    return options, list(words[index:])


def split_all_options(
    words: Sequence[str], valued: Collection[str]
) -> tuple[dict[str, list[str]], list[str], list[str]]:
    """Return the options before `--` with their values, the other words before it, and the words after it."""
    options: dict[str, list[str]] = {}
    operands, remaining = list[str](), list(words)
    while True:
        found, remaining = split_options(remaining, valued)
        for name, values in found.items():
            options.setdefault(name, []).extend(values)
        if not remaining or remaining[0] == "--":
            return options, operands, remaining[1:]
        operands.append(remaining.pop(0))


def values_of(options: Mapping[str, list[str]], *names: str) -> list[str]:
    """Return the values of an option that has several names."""
    return [value for name in names for value in options.get(name, ())]
