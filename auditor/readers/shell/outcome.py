"""Determine which commands run after a failure: in `||` chains, branches, loops and traps. The result is
`Command.on_failure`."""

import re
from collections.abc import Iterable, Iterator, Sequence

from msgspec import Struct

from auditor.readers.shell.expand import has_certain_count
from auditor.readers.shell.state import Command, State
from auditor.readers.shell.tree import Case, Function, Group, If, Item, Loop, SimpleCommand, Word

TESTS = frozenset({"[", "[[", "test"})
_ASSERTIONS = TESTS | {"((", "false", "grep", "jq"}
_COMPARISON = re.compile(r"(?:\[\[?|test|\(\() +(\w+|\(date \+%s\)) ?(-(?:eq|ge|gt|le|lt|ne)|[<>=]=?) ?(\w+)[ \])]*")
_OPERATORS = {"=": "-eq", "==": "-eq", "<": "-lt", "<=": "-le", ">": "-gt", ">=": "-ge"}
_VARIABLE = re.compile(r"\$\{?([A-Za-z_][A-Za-z0-9_]*)")


def find_variables(texts: Iterable[str]) -> frozenset[str]:
    """Return the variables in the source text of words."""
    return frozenset(name for text in texts for name in _VARIABLE.findall(text))


def read_comparison(words: Iterable[Word]) -> str:
    """Return a test of two variables or values in a form such as `i -eq 30`, "" for other commands."""
    match = _COMPARISON.fullmatch(" ".join(word.raw.strip("\"'${}") for word in words))
    return f"{match[1].replace(' ', '')} {_OPERATORS.get(match[2], match[2])} {match[3]}" if match else ""


def find_tested_commands(words: list[str], state: State) -> list[Command]:
    """Return the commands whose result a test checks: by a saved exit code or by their output."""
    tested: list[Command] = []
    for word in words:
        name = word.strip("${}")
        tested += state.saved_statuses.get(name, []) if name != "?" else state.last_commands
    tested += [
        command for word in state.written_words for command in state.pipe_statuses.get(word.raw.strip('"${}'), ())
    ]
    text, variables = "\0".join(words), find_variables(word.raw for word in state.written_words)
    for output in filter(text.__contains__, state.captured):
        tested += state.captured[output]
    for name in variables:
        tested += state.flags.get(name, ())
    return tested


def add_failure_handlers(failing: Iterable[Command], handlers: Sequence[Command]) -> None:
    """Add commands that run if one of the `failing` commands fails. If that command is a test, they also run if a
    tested command fails."""
    for command in failing:
        command.on_failure.update(handlers)
        if command.words[:1] and command.words[0] in TESTS:
            for tested in command.tested_commands:
                tested.on_failure.update(handlers)


def mark_chain(item: Item, ranges: list[list[Command]]) -> None:
    """Mark in `a && b || c` that `c` runs only if `a` or `b` fails."""
    for index, commands in enumerate(ranges):
        after = item.operators[index:]
        if "||" in after or (after and item.pipes[index].negated):
            first = index + 1 + (after.index("||") if "||" in after else 0)
            add_failure_handlers(commands, [command for later_commands in ranges[first:] for command in later_commands])
        if after[:1] == ("&&",):
            following = (Item((item.pipes[index + 1],)),)
            exits, returns = exits_with_success(following), exits_with_success(following, "return")
            breaks = calls_any(following, {"break"})
            for command in commands:
                command.ends_script |= exits
                command.ends_function |= returns
                command.ends_loop |= breaks
                command.on_success = tuple(ranges[index + 1]) if command.stops else command.on_success


class Branch(Struct, frozen=True):
    """An evaluated branch of an `if`."""

    conditions: list[Command]
    body: list[Command]
    negated: bool
    """Whether the condition starts with `!`."""
    flags: set[str]
    """The variables that the body sets."""
    ends_script: bool
    """Whether the body ends the script with success."""
    ends_function: bool
    ends_loop: bool


def mark_branch(branch: Branch, other_commands: Sequence[Command], other_flags: set[str], state: State) -> None:
    """Mark the commands of an `if` that run only for one result of the condition. `other_commands` and `other_flags`:
    the commands of later branches, and the variables that `else` sets."""
    state.add_flags(branch.flags | other_flags, branch.conditions)
    for condition in branch.conditions:
        condition.ends_script |= branch.ends_script and not branch.negated
        condition.ends_function |= branch.ends_function and not branch.negated
        condition.ends_loop |= branch.ends_loop and not branch.negated
        if condition.stops and not branch.negated and condition.name in TESTS:
            condition.on_success = tuple(branch.body)
            condition.on_failure.update(other_commands)
            continue
        add_failure_handlers([condition], branch.body if branch.negated else other_commands)
        if condition.name in TESTS and not (condition.fails or branch.ends_loop or branch.ends_script):
            for tested in condition.tested_commands:
                tested.on_failure.update(branch.body, other_commands)


def count_exits(items: tuple[Item, ...], *, with_break: bool = True) -> int:
    """Return the number of commands that leave a loop with success."""
    starts = [[word.raw for word in command.words[:2]] for command in list_commands(items)]
    breaks = sum(with_break and words[:1] == ["break"] for words in starts)
    return breaks + sum(words in (["exit"], ["exit", "0"], ["return"], ["return", "0"]) for words in starts)


def leaves_outer_loop(items: tuple[Item, ...]) -> bool:
    """Return whether commands contain `break N` or `continue N`."""
    return any(len(each.words) > 1 and each.words[0].raw in {"break", "continue"} for each in list_commands(items))


def mark_polling(commands: Sequence[Command], body: tuple[Item, ...]) -> None:
    """Mark the commands of a loop if it sleeps between its rounds."""
    if any(command.name == "sleep" for command in commands):
        has_several_exits = count_exits(body, with_break=False) > 1
        for command in commands:
            command.is_polled, command.has_several_exits = True, has_several_exits


def mark_script_end(state: State) -> None:
    """Mark the commands that run at the end: traps after a failure."""
    for wait in state.commands if state.background else ():
        if wait.name == "wait" and wait.fails and has_certain_count(wait.words[-1]):  # it returns the last exit code
            for command in state.background.get(wait.words[-1], ()):
                command.fails, command.why, command.conditional = True, "", command.conditional or wait.conditional
    can_fail = False
    for index, command in reversed(list(enumerate(state.commands))):
        can_fail |= index < state.last_failure or command.stops or (command.fails and command.name in _ASSERTIONS)
        command.precedes_failure = can_fail
        if command.fails:
            add_failure_handlers([command], state.trap_commands)
        if command.tested_commands and (command.fails or command.stops):
            add_failure_handlers(
                command.tested_commands, command.on_success if command.stops else [*command.on_failure]
            )


def mark_early_successes(state: State, first: int) -> None:
    """Mark the commands from position `first` whose success avoids the failure with which the script ends."""
    ends_with_failure = state.ended == "exit" and state.status not in {"0", ""}
    for index, command in enumerate(state.commands[first:], start=first) if ends_with_failure else ():
        if command.ends_script:
            command.fails, command.why, command.conditional = True, "", False
            add_failure_handlers([command], state.commands[max(index + 1, command.exit_position) :])


def mark_early_returns(commands: Sequence[Command], body: tuple[Item, ...], exits: int, *, fails_job: bool) -> None:
    """Mark the commands of a function whose success is its only way to succeed. `fails_job`: the function otherwise
    ends with a failure that fails the job. `exits`: `State.early_exits` at its end."""
    is_decisive = fails_job and count_exits(body) == 1
    for command in commands:
        if command.ends_function and is_decisive:
            command.fails, command.why = True, ""
            later = commands[commands.index(command) + 1 :]
            add_failure_handlers(
                [command], [each for each in later if set(each.guards) - set(command.guards) <= {exits}]
            )
        command.ends_function = False


def exits_with_success(items: tuple[Item, ...], name: str = "exit") -> bool:
    """Return whether these commands contain `exit 0`, or `return 0` for this `name`."""
    return any([word.raw for word in command.words[:2]] == [name, "0"] for command in list_commands(items))


def calls_any(items: tuple[Item, ...], names: set[str]) -> bool:
    """Return whether these commands contain one with such a name, also in branches."""
    return any(command.words and command.words[0].raw in names for command in list_commands(items))


def list_commands(items: tuple[Item, ...]) -> Iterator[SimpleCommand]:
    """Yield the simple commands, including those in the bodies of compound commands, but not in their conditions."""
    for node in (part.node for item in items for pipe in item.pipes for part in pipe.parts):
        if isinstance(node, SimpleCommand):
            yield node
        else:
            for body in find_bodies(node):
                yield from list_commands(body)


def list_names(items: tuple[Item, ...], state: State, seen: set[str] | None = None) -> set[str]:
    """Return the words of commands and the variables that they set, also in the functions that they call. Of
    `NAME=VALUE`, only the name counts."""
    names = set() if seen is None else seen
    for node in (part.node for item in items for pipe in item.pipes for part in pipe.parts):
        if isinstance(node, SimpleCommand):
            program = node.words[0].raw if node.words else ""
            is_new = program not in names
            names.update(name for name, _ in node.assigns)
            names.update(word.raw.strip("\"'").partition("=")[0].rstrip("+") for word in node.words)
            if is_new and program in state.functions:
                list_names(state.functions[program], state, names)
            continue
        if isinstance(node, Loop):
            names.add(node.variable)
        for inner in find_blocks(node):
            list_names(inner, state, names)
    return names


def find_bodies(node: If | Loop | Case | Group | Function) -> list[tuple[Item, ...]]:
    """Return the bodies of a compound command."""
    if isinstance(node, If):
        return [*(body for _, body in node.branches), node.otherwise]
    return list(node.arms) if isinstance(node, Case) else [node.body]


def find_blocks(node: If | Loop | Case | Group | Function) -> list[tuple[Item, ...]]:
    """Return the conditions and the bodies of a compound command."""
    if isinstance(node, If):
        return [*(test for test, _ in node.branches), *find_bodies(node)]
    return [node.condition, node.body] if isinstance(node, Loop) else find_bodies(node)
