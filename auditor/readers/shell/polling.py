"""Determine whether a loop that repeats an attempt fails its script if no attempt succeeds."""

import re
from collections.abc import Iterator, Sequence
from itertools import takewhile

from auditor.readers.shell import outcome
from auditor.readers.shell.state import Command, State
from auditor.readers.shell.tree import If, Item, Loop, Pipe, SimpleCommand

_NAME_OR_NUMBER = re.compile(r"\w+")
_HAS_STEP = re.compile(r"seq(?: [^ )]+){3}|\.\.\w+\.\.")
_ADDS_SEVERAL = re.compile(r"\b(\w+)\}? ?[-+]=? ?(?!1\b)[\w$]")
_OPPOSITES = {"-lt": "-ge", "-le": "-gt", "-gt": "-le", "-ge": "-lt", "-eq": "-ne", "-ne": "-eq"}


def _read_comparison(pipe: Pipe) -> str:
    node = pipe.parts[0].node
    return outcome.read_comparison(node.words) if isinstance(node, SimpleCommand) and not pipe.negated else ""


def list_limits(node: Loop, *, is_inside: bool = False) -> list[str]:
    """Return the comparisons that hold after the last round of a loop, such as `i -eq 30`. `is_inside`: also those
    that hold in this round."""
    if node.variable:
        written = " ".join(word.raw for word in node.words)
        last = [] if _HAS_STEP.search(written) else _NAME_OR_NUMBER.findall(written)[-1:]
        return [f"{node.variable} {operator} {limit}" for limit in last for operator in ("-eq", "-ge")]
    limits, inexact = [], {"SECONDS", "(date+%s)", *_list_skipping_counters(node.body)}
    for comparison in filter(None, (_read_comparison(pipe) for item in node.condition for pipe in item.pipes)):
        name, operator, limit = comparison.split()
        operator = operator if node.until else _OPPOSITES[operator]
        others = {"-ge": ["-eq"], "-le": ["-eq"], "-gt": ["-ge", "-eq"] if is_inside else ["-ge"], "-eq": ["-ge"]}
        implied = [each for each in others.get(operator, ()) if each != "-eq" or name not in inexact]
        limits += [f"{name} {each} {limit}" for each in (operator, *implied)]
    return limits


def list_counters(node: Loop, changed: set[str], state: State) -> list[str]:
    """Return the numbers that a loop changes and compares with its limit."""
    names = (limit.split()[0] for limit in list_limits(node))
    return [name for name in names if name in changed and "".join(state.variables.get(name, ())).isdigit()]


def _list_skipping_counters(items: tuple[Item, ...]) -> Iterator[str]:
    """Yield the variables that can change by more than 1, so that they may never equal their limit."""
    for node in (pipe.parts[0].node for item in items for pipe in item.pipes):
        if isinstance(node, SimpleCommand):
            words = [*node.words, *(value for _, value in node.assigns)]
            yield from _ADDS_SEVERAL.findall(" ".join(word.raw for word in words))
        else:
            for body in outcome.find_bodies(node):
                yield from _list_skipping_counters(body)


def has_first_round(node: Loop) -> bool:
    """Return whether a loop polls until a counter or a clock reaches its limit, so that it runs at least once."""
    pipes = [pipe for item in node.condition for pipe in item.pipes]
    return all(map(_read_comparison, pipes)) and outcome.calls_any(node.body, {"sleep"})


def list_last_rounds(node: Loop) -> Iterator[tuple[Item, ...]]:
    """Yield the branches that run in the last round unless its only attempt has succeeded, as after
    `if [ "$i" -eq 30 ]`."""
    if outcome.count_exits(node.body) == 1:
        yield from _list_branches(node.body, list_limits(node, is_inside=True), is_counted=bool(node.variable))


def _list_branches(items: tuple[Item, ...], limits: list[str], *, is_counted: bool) -> Iterator[tuple[Item, ...]]:
    """Yield the branches for a limit. `is_counted`: the counter already includes the current round."""
    for item in takewhile(lambda item: not outcome.calls_any((item,), {"continue"}), items):
        inner = item.pipes[0].parts[0].node
        if isinstance(inner, SimpleCommand):
            names = [name for name, _ in inner.assigns]
            if outcome.calls_any((item,), {"((", "let"}):
                names += [name for word in inner.words for name in _NAME_OR_NUMBER.findall(word.raw)]
            is_counted |= any(limit.split()[0] in names for limit in limits)
        branches = list(inner.branches) if isinstance(inner, If) and len(item.pipes) == 1 else []
        branches += [((Item(item.pipes[:1]),), (Item(item.pipes[1:]),))] if set(item.operators) == {"&&"} else []
        for condition, body in branches:
            is_reached = is_counted or any(" -gt " in limit for limit in limits)
            comparisons = [_read_comparison(pipe) for each in condition for pipe in each.pipes]
            if is_reached and [each in limits for each in comparisons] == [True]:
                yield body
            is_opposite = [
                " ".join(_OPPOSITES.get(word, word) for word in each.split()) in limits for each in comparisons
            ]
            if is_reached and is_opposite == [True] and isinstance(inner, If) and len(branches) == 1:
                yield inner.otherwise
            if not outcome.count_exits(body):  # this branch can run instead of the later ones
                break
        else:
            if branches and isinstance(inner, If):
                yield from _list_branches(inner.otherwise, limits, is_counted=is_counted)


def list_attempts(commands: Sequence[Command]) -> list[Command]:
    """Return the commands whose success leaves a loop."""
    return [command for command in commands if command.ends_loop or command.ends_script or command.ends_function]


def mark_attempts(attempts: Sequence[Command], body: Sequence[Command]) -> None:
    """Mark the attempts of a loop that never succeeds without them. The rest of its body follows their failure."""
    for command in attempts:
        command.fails, command.why = True, ""
    outcome.add_failure_handlers(attempts, [handler for test in body if test.stops for handler in test.on_success])
