"""Evaluate conditions: `test`, `[`, `[[`, the patterns of `case`, and functions that consist of them."""

import operator
import re
from collections.abc import Callable, Iterable, Sequence
from fnmatch import fnmatchcase
from functools import reduce
from glob import escape
from typing import NamedTuple

from auditor.readers.shell import constants
from auditor.readers.shell.constants import ANY, is_known, known_parts
from auditor.readers.shell.expand import expand_arguments, expand_word
from auditor.readers.shell.outcome import TESTS
from auditor.readers.shell.positional import local_arguments
from auditor.readers.shell.state import Options, State
from auditor.readers.shell.tree import Case, If, Item, Pipe, SimpleCommand, Word
from auditor.readers.shell.unread_output import decides_for_pull_request

MAX_DEPTH = 4
_BOTH = frozenset({True, False})
_NUMERIC = {name: getattr(operator, name[1:]) for name in ("-eq", "-ne", "-lt", "-le", "-gt", "-ge")}
_ARITHMETIC = re.compile(r'\(\( *+"?\$?(#|[A-Za-z_]\w*+)"? *+(?:([<>]=?|[=!]=) *(0|[1-9]\d{0,8}) *)?\)\)')
_SIGNS = {"==": "-eq", "!=": "-ne", "<": "-lt", "<=": "-le", ">": "-gt", ">=": "-ge"}
# The name of an environment, an event or a ref.
SELECTING = re.compile(
    r"(?i)(?<![a-z])(?:prod|production|prd|live|stage|staging|stg|dev|development|test|qa|uat|preview|sandbox"
    r"|main|master|refs|tag|release|push|pull_request|workflow_dispatch|schedule)(?![a-z])"
)
_SETTING = re.compile(r"\$\{\{ (?:vars|secrets)\.")
_SIMPLE_REGEX = re.compile(r"(?:[^*+{\\\[]|\\[^a-zA-Z0-9]|\[[^][]+\])(?:(?<![)*+?])[*+])?")


class Truth(NamedTuple):
    """The results of a condition."""

    possible: frozenset[bool]
    """The results that cannot be excluded."""
    occurring: frozenset[bool]
    """The results that some run has. An ordinary check, such as whether a file exists, has both. A comparison of an
    unknown setting with `production` has none."""

    @property
    def result(self) -> bool | None:
        """The only possible result, None if there are two."""
        return True in self.possible if len(self.possible) == 1 else None

    def negate(self) -> Truth:
        return Truth(*(frozenset(not result for result in results) for results in self))

    def both(self, other: Truth) -> Truth:
        """Return the results of `self && other`."""
        pairs = zip(self, other, strict=True)
        return Truth(*((first & second & {True}) | ((first | second) & {False}) for first, second in pairs))

    def either(self, other: Truth) -> Truth:
        """Return the results of `self || other`."""
        return self.negate().both(other.negate()).negate()


EITHER = Truth(_BOTH, _BOTH)
UNDECIDED = Truth(_BOTH, frozenset())
TRUE = Truth(frozenset({True}), frozenset({True}))
FALSE = TRUE.negate()


def evaluate_item(item: Item, state: State, depth: int = 0) -> Truth:
    """Return whether a chain such as `a && b` succeeds."""
    truth = evaluate_pipe(item.pipes[0], state, depth)
    for connector, pipe in zip(item.operators, item.pipes[1:], strict=True):
        other = evaluate_pipe(pipe, state, depth)
        truth = truth.both(other) if connector == "&&" else truth.either(other)
    return truth


def evaluate_pipe(pipe: Pipe, state: State, depth: int = 0) -> Truth:
    """Return whether a pipe succeeds. Only a pipe without effects has a single result."""
    nodes = [part.node for part in pipe.parts if isinstance(part.node, SimpleCommand) and part.node.words]
    if len(nodes) != len(pipe.parts) or any(node.assigns for node in nodes):
        return EITHER
    truth = _evaluate_command(nodes[0].words, state, depth) if len(nodes) == 1 else _evaluate_search(nodes, state)
    return truth.negate() if pipe.negated else truth


def _evaluate_command(words: Sequence[Word], state: State, depth: int) -> Truth:
    name = words[0].raw
    if name in state.functions:
        if depth >= MAX_DEPTH:
            return EITHER
        vectors = expand_arguments(tuple(words[1:]), state, lambda _: "$()")
        with local_arguments(vectors[0] if len(vectors) == 1 else ["${1}"], state):
            return (_evaluate_body(state.functions[name], state, depth + 1) or (EITHER, True))[0]
    if name in TESTS:
        operands = words[1:-1] if name == "[" else words[1:]
        return _evaluate_test(operands, state, has_patterns=name == "[[") if len(operands) < 50 else EITHER
    if match := _ARITHMETIC.fullmatch(name):
        number = constants.single(constants.evaluate_variable(match[1], state)) or ""
        if number.isdecimal() and len(number) < 10:
            return TRUE if _NUMERIC[_SIGNS[match[2] or "!="]](int(number), int(match[3] or 0)) else FALSE
    if len(words) == 1 and (words[0].pieces[0].kind == "variable" or name in {"true", "false"}):  # `if $IS_RELEASE`
        return {"true": TRUE, "false": FALSE}.get(
            constants.single(constants.evaluate_word(words[0], state)) or "", EITHER
        )
    return EITHER


def _evaluate_body(items: Sequence[Item], state: State, depth: int) -> tuple[Truth, bool] | None:
    """Return the result of a part of a function, and whether it returns. Return None if the commands have effects, or if
    it is unknown which of them run."""
    truth = TRUE
    for item in items:
        state.steps += 1
        for connector, pipe in zip(("", *item.operators), item.pipes, strict=True):
            if connector and truth.result is (connector == "||"):
                continue
            outcome = _evaluate_statement(pipe, truth, state, depth)
            if outcome is None or (connector and truth.result is None and outcome[1]):
                return None
            if outcome[1]:
                return outcome
            truth = (
                truth.both(outcome[0]) if connector == "&&" else truth.either(outcome[0]) if connector else outcome[0]
            )
    return truth, False


def _evaluate_statement(pipe: Pipe, last: Truth, state: State, depth: int) -> tuple[Truth, bool] | None:
    node = pipe.parts[0].node
    if isinstance(node, Case):
        truths = evaluate_patterns(node, state)
        return _evaluate_selected(zip(truths, node.arms, strict=True), (), state, depth)
    if isinstance(node, If):
        arms = [
            (evaluate_item(test[0], state, depth) if len(test) == 1 else EITHER, body) for test, body in node.branches
        ]
        return _evaluate_selected(arms, node.otherwise, state, depth)
    if not isinstance(node, SimpleCommand) or not node.words:
        return None
    raw = [word.raw for word in node.words]
    if raw[0] == "return":
        return ({"": last, "0": TRUE, "1": FALSE}.get("".join(raw[1:]), EITHER), True)
    if raw in (["true"], ["false"]):
        return TRUE if raw == ["true"] else FALSE, False
    truth = evaluate_pipe(pipe, state, depth)
    return (truth, False) if raw[0] in TESTS or truth.result is not None else None


def _evaluate_selected(
    arms: Iterable[tuple[Truth, tuple[Item, ...]]], otherwise: tuple[Item, ...], state: State, depth: int
) -> tuple[Truth, bool] | None:
    truth, body = next(((truth, body) for truth, body in arms if truth.result is not False), (TRUE, otherwise))
    return _evaluate_body(body, state, depth) if truth.result else None


def _evaluate_search(nodes: Sequence[SimpleCommand], state: State) -> Truth:
    """Return the result of `echo WORD | grep -q PATTERN`."""
    first, second = ([word.raw for word in node.words] for node in nodes[:2])
    if len(nodes) > 2 or first[:-1] != ["echo"] or second[0] != "grep" or len(second) < 2:
        return EITHER
    flags = set("".join(second[1:-1]))
    if not flags <= set("-qE") or ("E" not in flags and set(second[-1]) & set("+?|(){}")):
        return EITHER
    return _compare(nodes[0].words[1], nodes[1].words[-1], _search, state, None)


def _evaluate_test(words: Sequence[Word], state: State, *, has_patterns: bool) -> Truth:
    raw = [word.raw for word in words]
    levels = [raw[:index].count("(") - raw[:index].count(")") for index in range(len(raw))]
    for connectors, combine in (({"||", "-o"}, Truth.either), ({"&&", "-a"}, Truth.both)):
        index = next((index for index in range(1, len(raw)) if raw[index] in connectors and not levels[index]), 0)
        if index:
            sides = (words[:index], words[index + 1 :])
            return combine(*(_evaluate_test(side, state, has_patterns=has_patterns) for side in sides))
    if raw[:1] == ["!"]:
        return _evaluate_test(words[1:], state, has_patterns=has_patterns).negate()
    if raw[:1] == ["("] and raw[-1] == ")":
        return _evaluate_test(words[1:-1], state, has_patterns=has_patterns)
    if len(raw) == 1 or (len(raw) == 2 and raw[0] in {"-n", "-z"}):
        values = constants.evaluate_word(words[-1], state)
        filled = _collect(True if any(known_parts(value)) else None if value else False for value in values)
        truth = Truth(filled, filled) if has_patterns or len(raw) == 1 or raw[1][0] in "\"'" else EITHER
        truth = truth.negate() if raw[0] == "-z" else truth
    else:
        truth = _evaluate_comparison(words, state, has_patterns=has_patterns) if len(raw) == 3 else EITHER
    return _doubt_unread_output(truth, words, state)


def _doubt_unread_output(truth: Truth, words: Sequence[Word], state: State) -> Truth:
    return UNDECIDED if truth.result is None and decides_for_pull_request(words, state) else truth


def _evaluate_comparison(words: Sequence[Word], state: State, *, has_patterns: bool) -> Truth:
    left, right, name = words[0], words[2], words[1].raw
    sides = {word.raw_text() for word in (left, right)}
    if sides == {"BASH_SOURCE", "0"} and name in {"=", "==", "!="} and not state.is_sourced:
        return FALSE if name == "!=" else TRUE
    if name in _NUMERIC:
        numbers = [constants.single(constants.evaluate_word(word, state)) or "" for word in (left, right)]
        if not all(number.isdecimal() and len(number) < 10 for number in numbers):
            return EITHER
        return TRUE if _NUMERIC[name](*map(int, numbers)) else FALSE
    if name == "=~":
        return _compare(left, right, _search, state, re.escape)
    if name not in {"=", "==", "!="}:
        return EITHER
    truth = _compare(left, right, _match, state, escape) if has_patterns else _compare(left, right, _equal, state, None)
    return truth.negate() if name == "!=" else truth


def evaluate_patterns(node: Case, state: State) -> list[Truth]:
    """Return for each arm of a `case` whether one of its patterns matches."""
    if node.falls_through:
        return [EITHER] * len(node.arms)
    truths = [
        reduce(Truth.either, (_compare(node.word, pattern, _match, state, escape) for pattern in patterns), FALSE)
        for patterns in node.patterns
    ]
    return [_doubt_unread_output(truth, [node.word], state) for truth in truths]


def _compare(
    left: Word, right: Word, test: Callable[[str, str], bool | None], state: State, quote: Callable[[str], str] | None
) -> Truth:
    """Compare two words. `quote` converts the quoted parts of `right` to a pattern for the same text."""
    patterns: Options = ("",)
    for piece in right.pieces:
        parts = constants.evaluate_piece(piece, state)
        parts = tuple(map(quote, parts)) if quote is not None and piece.quoted else parts
        patterns = constants.unite(start + part for start in patterns for part in parts)
    values = constants.evaluate_word(left, state)
    if not all(piece.quoted for piece in left.pieces):  # `[` receives the value without surrounding spaces
        values = constants.unite((*values, *(value.strip() for value in values if value.strip() != str(value))))
    results = [(test(value, pattern), ANY in value + pattern) for value in values for pattern in patterns]
    possible = _collect(result for result, _ in results)
    occurring = _collect(result for result, is_hidden in results if result is not None or not is_hidden)
    if occurring == possible:
        return Truth(possible, possible)
    texts, others = (expand_word(word, state, lambda _: "$()") for word in (left, right))
    if not any(_SETTING.search(text) or ("$" not in text and SELECTING.search(text)) for text in texts + others):
        return Truth(possible, possible)
    likely = (test(text, other) for text in texts for other in others if "$" not in text + other.removesuffix("$"))
    return Truth(possible, occurring | (_collect(likely) & possible))


def _collect(results: Iterable[bool | None]) -> frozenset[bool]:
    return frozenset(truth for result in results for truth in (_BOTH if result is None else (result,)))


def _equal(first: str, second: str) -> bool | None:
    return _match(first, escape(second))


def _match(value: str, pattern: str) -> bool | None:
    """Return whether a value matches a glob, None if this depends on unknown parts."""
    if not is_known(pattern):
        return _match(pattern, escape(value)) if is_known(value) and not set(pattern) & set("*?[(") else None
    if "(" in pattern or "[:" in pattern or "[^" in pattern or pattern.count("*") > 6:
        return None
    if is_known(value):
        return fnmatchcase(value, pattern)
    if pattern.lower() in constants.list_excluded(value) and not set(pattern) & set("*?["):
        return False
    if not set(pattern) & set("?[") and fnmatchcase(value, pattern):
        return True
    start, *_, end = known_parts(value)
    first, last = re.split(r"[*?[]", pattern)[0], re.split(r"[*?\]]", pattern)[-1]
    fits = start.startswith(first) or first.startswith(start), end.endswith(last) or last.endswith(end)
    return None if all(fits) else False


def _search(value: str, pattern: str) -> bool | None:
    """Return whether a value contains a match of a regular expression, None if this is unknown."""
    if not is_known(pattern) or len(value) > 60 or len(pattern) > 100 or sum(map(pattern.count, "*+?|")) > 4:
        return None
    if _SIMPLE_REGEX.sub("", pattern):  # other syntax differs between tools, or can take very long
        return None
    if not is_known(value):
        literal = re.split(r"[^\w/-]", pattern.replace("\\/", "/").removeprefix("^"))[0]
        if not pattern.startswith("^") or "|" in pattern:
            return True if literal == pattern and literal in value else None
        return _match(value, f"{literal}*") if f"^{literal}" == pattern else _match(value, f"{literal[:-1]}*") and None
    try:
        return re.search(pattern, value) is not None
    except re.error:
        return None
