"""Find the assignments that fail a script later, as in `lint || status=1; exit $status`."""

import re
from collections.abc import Iterator, Mapping

from auditor.readers.shell.outcome import find_blocks
from auditor.readers.shell.tree import Function, Group, Item, SimpleCommand

_EXIT = re.compile(r'exit "?\$\{?([A-Za-z_]\w*)\}?"?')
_FAILURE = re.compile(r"[1-9]\d?|1\d\d|255")
_NAME = re.compile(r"(?<![\w$])(?<!\$\{)\w+")
_ESCAPES = frozenset({".", "eval", "exec", "exit", "return", "source"})


def find_failing_assignments(items: tuple[Item, ...], functions: Mapping[str, tuple[Item, ...]]) -> set[int]:
    """Return the `id` of each assignment after which the `exit` at the end of a block always reports a failure."""
    name = _find_exit_variable(items[-1]) if len(items) > 1 else ""
    if not name:
        return set()
    defined = tuple(item for item in items if isinstance(item.pipes[0].parts[0].node, Function))
    if any(None in _list_changes(body, name, in_function=True) for body in (defined, *functions.values())):
        return set()
    found = set[int]()
    for item in reversed(items[:-1]):
        changes = list(_list_changes((item,), name))
        if None in changes:
            break
        found.update(map(id, changes))
    return found


def _find_exit_variable(item: Item) -> str:
    node = item.pipes[0].parts[0].node
    if not isinstance(node, SimpleCommand) or len(node.words) != 2 or item.background or item.pipes[0].parts[1:]:
        return ""
    match = _EXIT.fullmatch(" ".join(word.raw for word in node.words))
    return match[1] if match else ""


def _list_changes(items: tuple[Item, ...], name: str, *, in_function: bool = False) -> Iterator[SimpleCommand | None]:
    """Yield the commands that set a variable to a failure, and None for those that may reset it or skip the `exit`.
    `in_function`: `return` does not skip it."""
    for item in items:
        for operator, pipe in zip(("", *item.operators), item.pipes, strict=False):
            node = pipe.parts[0].node
            if item.background or pipe.parts[1:] or (isinstance(node, Group) and node.subshell):
                continue
            if isinstance(node, SimpleCommand):
                if not (in_function and node.words and node.words[0].raw == "return"):
                    yield from _list_own_changes(node, name, follows_failure=operator == "||")
                continue
            for body in find_blocks(node):  # a function may be called in a subshell
                changes = _list_changes(body, name, in_function=in_function)
                yield from (None if isinstance(node, Function) else each for each in changes)


def _list_own_changes(node: SimpleCommand, name: str, *, follows_failure: bool) -> Iterator[SimpleCommand | None]:
    program, *words = [word.raw for word in node.words] or [""]
    if not program:
        for value in (word.raw.strip('"') for variable, word in node.assigns if variable == name):
            yield node if _FAILURE.fullmatch(value) or (follows_failure and value == "$?") else None
    elif program in _ESCAPES:
        if program != "exit" or not _FAILURE.fullmatch("".join(words)):
            yield None
    elif program != "echo" and name in _NAME.findall(" ".join([program, *words])):
        yield None
