"""Parse an expression into a tree, with GitHub's grammar and limits."""

import math
import re
from collections.abc import Iterable, Iterator
from functools import cached_property
from typing import Literal as OneOf
from typing import cast

from msgspec import Struct

from auditor.readers.github_expressions.conversions import to_number
from auditor.readers.github_expressions.values import to_text
from auditor.readers.text.text_cache import cache_syntax_trees

MAX_LENGTH = 21_000
MAX_DEPTH = 50
"""Maximum height of the tree. Parentheses do not count, and a sequence of `&&` or `||` counts once."""


class ExpressionError(Exception):
    """The expression is invalid or exceeds a limit. `offset` is the position of the character, counted from 0."""

    def __init__(self, message: str, offset: int) -> None:
        super().__init__(message)
        self.message, self.offset = message, offset


class Literal(Struct, frozen=True):
    """A constant."""

    value: bool | float | str | None


class Access(Struct, frozen=True, dict=True):
    """A context such as `github`, or a member of a context or of another value."""

    root: str | Expression
    """The name of the context, or the expression whose member is read."""
    keys: tuple[str | Expression | None, ...] = ()
    """The name or index of each member. None for the filter `.*`."""

    @cached_property
    def path(self) -> tuple[str, ...]:
        """The names of the context and its members, () if a part is computed or a filter."""
        names = tuple(part for part in (self.root, *self.keys) if isinstance(part, str))
        return names if len(names) > len(self.keys) else ()


class Not(Struct, frozen=True):
    """`!operand`"""

    operand: Expression


class Comparison(Struct, frozen=True):
    """`left operator right`"""

    operator: OneOf["==", "!=", "<", "<=", ">", ">="]
    left: Expression
    right: Expression


class Logical(Struct, frozen=True):
    """Operands that are joined with `&&` or `||`."""

    operator: OneOf["&&", "||"]
    operands: tuple[Expression, ...]


class Call(Struct, frozen=True):
    """A function call."""

    name: str
    """In lowercase."""
    arguments: tuple[Expression, ...] = ()


Expression = Literal | Access | Not | Comparison | Logical | Call

_OPEN = {"(", "["}
_SEQUENCES = {"&&", "||"}
"""Operators with any number of operands."""
STATUS_FUNCTIONS = frozenset({"success", "failure", "cancelled", "always"})
_CONSTANTS = {"true": True, "false": False, "null": None, "NaN": float("nan"), "Infinity": float("inf")}
_LEVELS = {"||": 1, "&&": 2, "==": 3, "!=": 3, "<": 4, "<=": 4, ">": 4, ">=": 4, "!": 5}
"""Operator -> precedence. Open brackets have none."""
FUNCTIONS = {
    "always": range(1),
    "cancelled": range(1),
    "case": range(3, MAX_LENGTH, 2),
    "contains": range(2, 3),
    "endswith": range(2, 3),
    "failure": range(MAX_LENGTH),
    "format": range(1, 256),
    "fromjson": range(1, 2),
    "hashfiles": range(1, 256),
    "join": range(1, 3),
    "startswith": range(2, 3),
    "success": range(MAX_LENGTH),
    "tojson": range(1, 2),
}
"""Function -> the numbers of arguments that it accepts."""

_NAME = "[A-Za-z_][A-Za-z0-9_-]*+"
_OPERAND = re.compile(
    rf"""\s*+(?:
    '(?P<text>(?>[^']++|'')*+)'
    | (?P<number>[-+.0-9][^][()!<>=&|,\s]*+)
    | (?P<function>{_NAME})\s*+\(
    | (?P<name>{_NAME})
    | (?P<open>[(!])
    | (?P<close>\))
    )""",
    re.VERBOSE,
)
"""What may stand at the beginning and after an operator. `)` closes a call without arguments."""
_OPERATOR = re.compile(
    rf"""\s*+(?:
    \.\s*+(?:(?P<key>{_NAME})|(?P<filter>\*))
    | (?P<filtered>\[\s*+\*\s*+\])
    | (?P<operator>&&|\|\||[=!<>]=|[<>])
    | (?P<bracket>[][),])
    )""",
    re.VERBOSE,
)
"""What may stand after an operand."""


class _Operator(Struct):
    """An operator or open bracket whose operands are not complete."""

    symbol: str
    offset: int
    function: str = ""
    """For the bracket of a call: the name of the function."""
    first_argument: int = 0
    """For the bracket of a call: the number of operands before it."""


@cache_syntax_trees  # conditions are evaluated for each event
def parse(text: str) -> Expression:
    """Parse the text between `${{` and `}}`. Raises ExpressionError."""
    if len(text) > MAX_LENGTH:
        raise ExpressionError(f"The expression is longer than {MAX_LENGTH:,} characters", MAX_LENGTH)
    return _Parser().parse(text)


class _Parser:
    """An operator-precedence parser. It does not recurse, so any number of brackets can be nested."""

    def __init__(self) -> None:
        self.operands: list[tuple[Expression, int]] = []
        """Each complete operand with its height."""
        self.operators: list[_Operator] = []

    def parse(self, text: str) -> Expression:
        end = len(text.rstrip())
        offset = 0
        expects_operand = True
        while expects_operand or offset < end:
            match = (_OPERAND if expects_operand else _OPERATOR).match(text, offset)
            if not match:
                raise _describe_error(text, offset)
            offset = match.end()
            expects_operand = self._read_operand(match) if expects_operand else self._read_operator(match)
        while self.operators:
            if self.operators[-1].symbol in _OPEN:
                raise ExpressionError("The bracket is not closed", self.operators[-1].offset)
            self._reduce()
        return self.operands[0][0]

    def _read_operand(self, match: re.Match[str]) -> bool:
        """Read a constant, a name or the beginning of an operand. Return whether an operand must follow."""
        offset = match.end() - 1
        if symbol := match["open"]:
            self.operators.append(_Operator(symbol, offset))
        elif function := match["function"]:
            self.operators.append(_Operator("(", offset, function.lower(), len(self.operands)))
        elif match["close"]:
            bracket = self.operators[-1] if self.operators else None
            if not bracket or not bracket.function or len(self.operands) > bracket.first_argument:
                raise ExpressionError("Unexpected `)`", offset)
            self._close(")", offset)
            return False
        else:
            self._push(_read_value(match))
            return False
        return True

    def _read_operator(self, match: re.Match[str]) -> bool:
        """Read an operator, a member or a closing bracket. Return whether an operand must follow."""
        offset = match.end() - 1
        if operator := match["operator"]:
            while self.operators and _LEVELS.get(self.operators[-1].symbol, 0) >= _LEVELS[operator]:
                if operator in _SEQUENCES and self.operators[-1].symbol == operator:
                    break
                self._reduce()
            self.operators.append(_Operator(operator, offset))
            return True
        if bracket := match["bracket"]:
            if bracket == "[":
                self.operators.append(_Operator(bracket, offset))
                return True
            self._close(bracket, offset)
            return bracket == ","
        self._access(match["key"], 1)
        return False

    def _close(self, symbol: str, offset: int) -> None:
        """Complete the operands since the last open bracket. A comma keeps the bracket open."""
        while self.operators and self.operators[-1].symbol not in _OPEN:
            self._reduce()
        bracket = self.operators[-1] if self.operators else None
        if not bracket or (bracket.symbol == "[") != (symbol == "]") or (symbol == "," and not bracket.function):
            raise ExpressionError(f"Unexpected `{symbol}`", offset)
        if symbol == ",":
            return
        self.operators.pop()
        if symbol == "]":
            key, height = self.operands.pop()
            if isinstance(key, Literal) and isinstance(key.value, (str, float)):
                self._access(str(to_text(key.value)), height)
            else:
                self._access(key, height)
        elif bracket.function:
            arguments = self.operands[bracket.first_argument :]
            del self.operands[bracket.first_argument :]
            _check_arguments(bracket, len(arguments))
            self._push(Call(bracket.function, tuple(node for node, _ in arguments)), arguments)

    def _access(self, key: str | Expression | None, height: int) -> None:
        """Replace the last operand by one of its members."""
        root, root_height = self.operands.pop()
        access = Access(root.root, (*root.keys, key)) if isinstance(root, Access) else Access(root, (key,))
        self._push(access, [(access, max(root_height, height))])

    def _reduce(self) -> None:
        """Apply the last operator, or the last sequence of `&&` or `||`, to its operands."""
        operator = self.operators.pop().symbol
        count = 1 if operator == "!" else 2
        while operator in _SEQUENCES and self.operators and self.operators[-1].symbol == operator:
            self.operators.pop()
            count += 1
        operands = self.operands[-count:]
        del self.operands[-count:]
        if operator == "!":
            self._push(Not(operands[0][0]), operands)
        elif operator in _SEQUENCES:
            parts: list[tuple[Expression, int]] = []
            for node, height in operands:
                if isinstance(node, Logical) and node.operator == operator:
                    parts += [(part, height - 1) for part in node.operands]
                else:
                    parts.append((node, height))
            self._push(Logical(cast("OneOf['&&', '||']", operator), tuple(node for node, _ in parts)), parts)
        else:
            self._push(Comparison(cast("OneOf['==']", operator), operands[0][0], operands[1][0]), operands)

    def _push(self, node: Expression, parts: Iterable[tuple[Expression, int]] = ()) -> None:
        height = 1 + max((height for _, height in parts), default=0)
        if height > MAX_DEPTH:
            raise ExpressionError(f"The expression has more than {MAX_DEPTH} levels", 0)
        self.operands.append((node, height))


def _check_arguments(call: _Operator, count: int) -> None:
    """Raise ExpressionError if a known function does not accept the number of arguments."""
    accepted = FUNCTIONS.get(call.function)
    if accepted is not None and count not in accepted:
        problem = "too few" if count < accepted.start else "too many" if count >= accepted.stop else "an even number of"
        raise ExpressionError(f"`{call.function}` has {problem} arguments", call.offset)


def _describe_error(text: str, offset: int) -> ExpressionError:
    """Return the error for the first character after `offset` that is no blank."""
    rest = text[offset:].lstrip()
    if rest:
        return ExpressionError(f"Unexpected `{rest[0]}`", len(text) - len(rest))
    return ExpressionError("The expression is incomplete" if text.strip() else "The expression is empty", len(text))


def _read_value(match: re.Match[str]) -> Expression:
    """Return the string, number, constant or context at a match."""
    if (text := match["text"]) is not None:
        return Literal(text.replace("''", "'"))
    if name := match["name"]:
        return Literal(_CONSTANTS[name]) if name in _CONSTANTS else Access(name)
    number = to_number(match["number"])
    if math.isnan(number):
        raise ExpressionError(f"`{match['number']}` is not a number", match.start("number"))
    return Literal(number)


def walk(expression: Expression) -> Iterator[Expression]:
    """Yield the expression and each expression in it."""
    yield expression
    if isinstance(expression, Access):
        parts: Iterable[object] = (expression.root, *expression.keys)
    elif isinstance(expression, Not):
        parts = (expression.operand,)
    elif isinstance(expression, Comparison):
        parts = (expression.left, expression.right)
    elif isinstance(expression, Logical):
        parts = expression.operands
    else:
        parts = expression.arguments if isinstance(expression, Call) else ()
    for part in parts:
        if isinstance(part, Struct):
            yield from walk(cast("Expression", part))


def references(expression: Expression) -> list[tuple[str, ...]]:
    """Return the path of each context value that the expression reads, such as `("needs", "*", "result")`.

    `*` stands for a filter and for an index that is not constant.
    """
    paths = [
        (node.root, *(key if isinstance(key, str) else "*" for key in node.keys))
        for node in walk(expression)
        if isinstance(node, Access) and isinstance(node.root, str)
    ]
    return list(dict.fromkeys(paths))


def list_paths(text: str) -> list[tuple[str, ...]]:
    """Return the `references` of the text between `${{` and `}}`, [] if it is invalid."""
    try:
        return references(parse(text))
    except ExpressionError:
        return []


def uses_status(expression: Expression) -> bool:
    """Return whether the expression calls `success()`, `failure()`, `cancelled()` or `always()`."""
    return any(isinstance(node, Call) and node.name in STATUS_FUNCTIONS for node in walk(expression))
