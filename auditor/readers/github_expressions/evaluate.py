"""Evaluate an expression for all values that its contexts can have."""

import math
from collections.abc import Callable, Iterable, Sequence
from itertools import product

from msgspec import Struct

from auditor.readers.github_expressions.conversions import (
    COMPARISONS,
    fold_case,
    get_known_text,
    get_options,
    overlap,
    to_number,
)
from auditor.readers.github_expressions.functions import CONVERSIONS, TESTS, has_text
from auditor.readers.github_expressions.parse import (
    STATUS_FUNCTIONS,
    Access,
    Call,
    Comparison,
    Expression,
    Literal,
    Logical,
)
from auditor.readers.github_expressions.values import (
    ANYTHING,
    EITHER,
    FALSE,
    MAX_OPTIONS,
    TRUE,
    Anything,
    Member,
    Prefix,
    Truth,
    Value,
    Values,
    combine,
    get_truth,
    known,
    to_text,
)
from auditor.words import find_common_prefix

type ReadContext = Callable[[tuple[str, ...]], Values]
"""Returns the possible values of a context or its member, such as `("github", "event_name")`. Names are as written.

For `needs.*.result`, it is called with `("needs",)`. The result should be a dictionary in which `Values` contain the
possible results of each job: `known({"build": {"result": known("success", "skipped")}})`.
"""
Path = tuple[str, ...]

MAX_WORK = 20_000
"""Maximum number of operations for evaluating combinations of context values separately."""
_FALSY: tuple[Value, ...] = (None, False, 0.0, float("nan"), "")


class Status(Struct, frozen=True):
    """The possible results of the status functions. `always()` is true."""

    success: Values = known(True, False)
    failure: Values = known(True, False)
    cancelled: Values = known(True, False)


ANY_STATUS = Status()


class Result(Struct, frozen=True):
    """The possible values of an expression."""

    options: tuple[Value, ...]
    truth: Truth
    """Whether it can be truthy and falsy. `x || true` is always truthy, although its value is unknown."""


ANY_RESULT = Result((ANYTHING,), EITHER)
_BOOLEANS = {truth: Result(tuple(sorted(truth, reverse=True)), truth) for truth in (TRUE, FALSE, EITHER, Truth())}


def evaluate(expression: Expression, read_context: ReadContext, status: Status = ANY_STATUS) -> Values:
    """Return all values that the expression can have."""
    if isinstance(expression, Access) and expression.path:  # most expressions only read a value
        return known(*read_context(expression.path).options)
    return combine(get_result(expression, read_context, status).options)


def get_result(expression: Expression, read_context: ReadContext, status: Status) -> Result:
    """Evaluate the expression.

    A context value that is read several times has the same value each time. If there are few combinations of such
    values, each one is evaluated separately: `x == 'a' && 'A' || x == 'b' && 'B'` is `A` or `B` if `x` is `a` or `b`.
    """
    evaluation = _Evaluation(
        read_context,
        {("success()",): status.success, ("failure()",): status.failure, ("cancelled()",): status.cancelled},
    )
    result = evaluation.evaluate(expression)
    if max(evaluation.reads.values(), default=0) < 2:
        return result
    repeated = {path: evaluation.found[path].options for path, count in evaluation.reads.items() if count > 1}
    varying = {path: options for path, options in repeated.items() if len(options) > 1}
    count = math.prod(len(options) for options in varying.values())
    if (
        not varying
        or len(result.options) == 1 == len(result.truth)
        or count > MAX_OPTIONS
        or count * evaluation.steps > MAX_WORK
    ):
        return result
    results = []
    for options in product(*varying.values()):
        assigned = {path: Values((option,)) for path, option in zip(varying, options, strict=True)}
        results.append(_Evaluation(read_context, {**evaluation.found, **assigned}).evaluate(expression))
    return _unite(results)


def _unite(results: Iterable[Result]) -> Result:
    results = list(results)
    options = combine(option for result in results for option in result.options).options
    return Result(options, frozenset().union(*(result.truth for result in results)))


def _to_result(values: Iterable[Value]) -> Result:
    if len(options := tuple(values)) == 1:
        return Result(options, get_truth(options[0]))
    options = combine(options).options
    return Result(options, frozenset().union(*map(get_truth, options)))


class _Evaluation:
    """One evaluation. Each context value is looked up once."""

    def __init__(self, read_context: ReadContext, context_values: dict[Path, Values]) -> None:
        self.read_context, self.found = read_context, context_values
        self.reads: dict[Path, int] = {}
        self.steps = 0

    def evaluate(self, expression: Expression) -> Result:
        """Return the possible values of an expression."""
        self.steps += 1
        if isinstance(expression, Access):
            return _to_result(self._find(expression.path).options) if expression.path else self._access(expression)
        if isinstance(expression, Literal):
            return Result((expression.value,), get_truth(expression.value))
        if isinstance(expression, Logical):
            return self._join(expression)
        if isinstance(expression, Call):
            return self._call(expression)
        if isinstance(expression, Comparison):
            left, right = self._list_options(expression.left), self._list_options(expression.right)
            return _BOOLEANS[apply_test(expression.operator, left, right)]
        return _BOOLEANS[frozenset(not truth for truth in self.evaluate(expression.operand).truth)]

    def _list_options(self, expression: Expression) -> tuple[Value, ...]:
        """Return the possible values of an operand whose truth does not matter."""
        if isinstance(expression, Literal):
            self.steps += 1
            return (expression.value,)
        if isinstance(expression, Access) and expression.path:
            self.steps += 1
            return self._find(expression.path).options
        return self.evaluate(expression).options

    def _find(self, path: Path) -> Values:
        """Return the possible values of a context member."""
        key = tuple(map(str.lower, path))
        if key not in self.found:
            self.found[key] = known(*self.read_context(path).options)
        self.reads[key] = self.reads.get(key, 0) + 1
        return self.found[key]

    def _join(self, expression: Logical) -> Result:
        """Evaluate `&&` or `||`. The result is the first operand that decides, or the last operand."""
        continues = expression.operator == "&&"
        options: list[Value] = []
        truth: Truth = frozenset()
        for operand in expression.operands[:-1]:
            result = self.evaluate(operand)
            if not truth and result is _BOOLEANS[FALSE if continues else TRUE]:
                return result
            if (not continues) in result.truth:
                truth |= {not continues}
                options += [value for option in result.options for value in _select(option, not continues)]
            if continues not in result.truth:
                return Result(combine(options).options, truth)
        last = self.evaluate(expression.operands[-1])
        return Result(combine([*options, *last.options]).options, truth | last.truth) if truth else last

    def _access(self, expression: Access) -> Result:
        """Read members of a context or of another value."""
        keys = list(expression.keys)
        if isinstance(expression.root, str):
            paths: list[Path] = [(expression.root,)]
            while keys and (names := self._read_names(keys[0])) and len(paths) * len(names) <= MAX_OPTIONS:
                paths = [(*path, name) for path in paths for name in names]
                del keys[0]
            options = [option for path in paths for option in self._find(path).options]
            if keys:  # a text that is not known may stand for a list or an object
                options = [ANYTHING if isinstance(option, Prefix) else option for option in options]
            result = _to_result(options)
        else:
            result = self.evaluate(expression.root)
        if not keys:
            return result
        selectors = [
            key if key is None else Values((key,) if isinstance(key, str) else self.evaluate(key).options)
            for key in keys
        ]
        result = _to_result(value for option in result.options for value in read_members(option, selectors))
        return Result(result.options, TRUE) if None in keys else result

    def _read_names(self, key: str | Expression | None) -> tuple[str, ...]:
        """Return the names that a key can have. Empty for a filter, and if the key is not fully known."""
        if isinstance(key, str):
            return (key,)
        options = () if key is None else self.evaluate(key).options
        names = [str(to_text(option)) for option in options if isinstance(option, (str, float))]
        return tuple(names) if len(names) == len(options) else ()

    def _call(self, expression: Call) -> Result:
        name = expression.name
        if name == "always":
            return _BOOLEANS[TRUE]
        if name in STATUS_FUNCTIONS:
            return _to_result(self._find((f"{name}()",)).options)
        if name == "case":
            return self._choose(expression.arguments)
        arguments = list(map(self._list_options, expression.arguments))
        if name in TESTS:
            return _BOOLEANS[apply_test(name, arguments[0], arguments[1])]
        if name not in CONVERSIONS:
            return ANY_RESULT
        if name == "format":
            arguments = _limit_combinations(arguments)
        if math.prod(map(len, arguments)) > MAX_OPTIONS:
            return ANY_RESULT
        result = _to_result(CONVERSIONS[name](*values) for values in product(*arguments))
        is_never_empty = name == "tojson" or (name == "format" and all(map(has_text, arguments[0])))
        return Result(result.options, TRUE) if is_never_empty else result

    def _choose(self, arguments: tuple[Expression, ...]) -> Result:
        """Evaluate `case(condition, value, …, default)`. The step fails if a condition is not a boolean."""
        results = []
        for condition, value in zip(arguments[:-1:2], arguments[1::2], strict=False):
            result = self.evaluate(condition)
            if not all(isinstance(option, (bool, Anything)) for option in result.options):
                return ANY_RESULT
            if True in result.truth:
                results.append(self.evaluate(value))
            if False not in result.truth:
                return _unite(results)
        return _unite([*results, self.evaluate(arguments[-1])])


def _select(option: Value, truth: bool) -> tuple[Value, ...]:
    """Return the part of the possible values that is truthy, or the part that is falsy."""
    if truth not in get_truth(option):
        return ()
    if truth or not isinstance(option, (Anything, Prefix)):
        return (option,)
    return ("",) if isinstance(option, Prefix) else _FALSY


def apply_test(name: str, left: tuple[Value, ...], right: tuple[Value, ...]) -> Truth:
    """Return the possible results of an operator or function for all combinations of values. Many combinations are not
    tested."""
    if len(left) * len(right) > MAX_OPTIONS:
        return EITHER
    test = COMPARISONS.get(name) or TESTS[name]
    results: Truth = frozenset()
    for first, second in product(left, right):
        truth = test(first, second)
        results |= _find_known_result(name, first, second) if truth == EITHER else truth
        if results == EITHER:
            break
    return results


def _find_known_result(name: str, first: Value, second: Value) -> Truth:
    """Return the result of a test that `Prefix.tests` contains."""
    if name in {"==", "!="} and isinstance(second, Prefix):
        first, second = second, first
    if isinstance(first, Prefix) and isinstance(second, str):
        for test, text, result in first.tests:
            if test == name.replace("!", "=") and text == second.lower():
                return frozenset({result != (name == "!=")})
    return EITHER


def _limit_combinations(arguments: list[tuple[Value, ...]]) -> list[tuple[Value, ...]]:
    """Replace arguments with many values by their common beginning until there are few combinations."""
    arguments = list(arguments)
    while math.prod(map(len, arguments)) > MAX_OPTIONS:
        largest = max(range(len(arguments)), key=lambda index: len(arguments[index]))
        texts = [get_known_text(to_text(option)) for option in arguments[largest]]
        arguments[largest] = (Prefix(find_common_prefix(texts)),)
    return arguments


def read_members(value: Value, keys: Sequence[Values | None]) -> list[Value]:
    """Return the possible values of a member. None among the keys stands for the filter `.*`."""
    values = [value]
    for index, key in enumerate(keys):
        if key is None:
            return [_filter(value, keys[index:]) for value in values]
        values = [
            option
            for value in values
            for name in key.options
            for member in _find_members(value, name) or [None]
            for option in get_options(member)
        ]
    return values


def _find_members(value: Value, key: Value) -> list[Member]:
    """Return the members that a key can select. None is one of them if the key may select nothing."""
    if isinstance(value, Anything):
        return [ANYTHING]
    if isinstance(key, (Prefix, Anything)):
        if isinstance(value, dict):
            return [*(member for name, member in value.items() if overlap(to_text(key), name)), None]
        return [*value, None] if isinstance(value, list) else []
    if isinstance(value, dict) and not isinstance(key, (list, dict)):
        name = fold_case(str(to_text(key)))
        return [member for other, member in value.items() if fold_case(other) == name][-1:]
    index = to_number(key)
    return [value[math.floor(index)]] if isinstance(value, list) and 0 <= index < len(value) else []


def _filter(value: Value, keys: Sequence[Values | None]) -> Value:
    """Return the list that a filter selects. The keys after the filter apply to each element."""
    members: list[Member] = [value]
    for key in keys:
        selected: list[Member] = []
        for member in members:
            options = get_options(member)
            if len(options) != 1:
                if any(isinstance(option, (list, dict, Anything)) for option in options):
                    return ANYTHING
                continue
            if isinstance(options[0], Anything) or (key and len(key.options) != 1):
                return ANYTHING
            if key is None:
                selected += _list_members(options[0])
            elif isinstance(key.options[0], (Prefix, Anything)):
                return ANYTHING
            else:
                selected += _find_members(options[0], key.options[0])
        members = selected
    return members


def _list_members(value: Value) -> list[Member]:
    if isinstance(value, dict):
        return list(value.values())
    return value if isinstance(value, list) else []
