"""Determine the jobs that a matrix creates."""

import itertools
import math
from collections.abc import Callable, Iterator

from auditor.collectors.github_actions.parsing.diagnostics import Diagnostics, describe_path
from auditor.collectors.github_actions.parsing.scalars import Type, resolve
from auditor.collectors.github_actions.parsing.validate import is_expression
from auditor.collectors.github_actions.parsing.workflow import Matrix
from auditor.readers.text.located import Text
from auditor.readers.text.yaml import Node
from auditor.words import clip

MAX_LEGS = 256
"""How many jobs GitHub creates at most."""
MAX_COMPARISONS = 200_000
"""How many combinations are compared with `include` and `exclude`. Larger matrices count as computed."""
type Leg = dict[str, Node]
"""Key of the matrix in lower case -> value."""
type _Scalar = tuple[Type, str]


class _ComputedMatrix(Exception):
    """The jobs depend on an expression."""


def build_matrix(matrix: Node, read_text: Callable[[Node], Text | None], diagnostics: Diagnostics) -> Matrix:
    """Return the matrix of a job, and add the errors for which GitHub rejects it."""
    at = diagnostics.document.at(matrix)
    try:
        deferred = _list_deferred(matrix)
        legs = _combine(matrix, None if _has_expression(matrix) else diagnostics, applies_exclude=not deferred)
        if deferred and len(legs) > MAX_LEGS:
            raise _ComputedMatrix
    except _ComputedMatrix:
        computed = {key.lower(): read_text(node) for key, node in matrix.pairs() if is_expression(node.text)}
        computed |= {
            f"{key.lower()}:{number}": read_text(inner)
            for key, node in [*matrix.pairs()] or [("", matrix)]
            for number, inner in enumerate(_list_expressions(node))
        }
        return Matrix((), at, {key: text for key, text in computed.items() if text is not None})
    if len(legs) > MAX_LEGS:
        diagnostics.refuse(
            f"{describe_path(matrix.pointer)} creates {len(legs)} jobs, and GitHub allows {MAX_LEGS}", matrix
        )
        return Matrix((), at)
    names = {key.lower(): key for item in _members(matrix, "include") for key in item.entries or ()}
    names |= {key.lower(): key for key in matrix.entries or ()}
    flat_legs = []
    for leg in legs:
        texts = {path: read_text(node) for key, value in leg.items() for path, node in _flatten(names[key], value)}
        flat_legs.append({path: text for path, text in texts.items() if text is not None})
    entries = ({names[key.lower()]: read_text(node) for key, node in entry.pairs()} for entry in deferred)
    exclusions = [{key: text for key, text in each.items() if text} for each in entries if None not in each.values()]
    return Matrix(tuple(flat_legs), at, exclusions=tuple(exclusions))


def _list_deferred(matrix: Node) -> list[Node]:
    """Return the entries of `exclude` if they compare expressions, so that each run has to apply them. Return none
    for nested values, and with `include`, which can add an excluded job again."""
    vectors = {key.lower(): node for key, node in matrix.pairs()}
    entries = _members(matrix, "exclude") if "include" not in vectors else []
    pairs = [(key.lower(), node) for entry in entries for key, node in entry.pairs()]
    if (
        len(pairs) > MAX_LEGS
        or not all(entry.entries for entry in entries)
        or any(key not in vectors for key, _ in pairs)
    ):
        return []
    values = [node for _, node in pairs] + [item for key in dict(pairs) for item in vectors[key].items or ()]
    is_flat = all(node.items is None and node.entries is None for node in values)
    return entries if is_flat and any(is_expression(node.text) for node in values) else []


def _combine(matrix: Node, diagnostics: Diagnostics | None, *, applies_exclude: bool) -> list[Leg]:
    """Return the combinations of all values, with `exclude` and `include` applied in the order of GitHub.

    An entry of `include` adds its new keys to each combination that has its other values. If there is none, it is an
    additional job. `diagnostics`: None if the matrix contains an expression, because GitHub then checks it later.
    """
    if matrix.entries is None or any(map(is_expression, matrix.entries)):
        raise _ComputedMatrix
    vectors = {key.lower(): node for key, node in matrix.pairs() if key not in {"include", "exclude"}}
    if any(node.items is None for node in vectors.values()):
        raise _ComputedMatrix
    includes, excludes = _members(matrix, "include"), _members(matrix, "exclude")
    if diagnostics is not None:
        _check(matrix, vectors, excludes, diagnostics)
    size = math.prod(len(node.items or ()) for node in vectors.values()) if vectors else 0
    if size * (1 + len(includes) + len(excludes)) > MAX_COMPARISONS:
        raise _ComputedMatrix
    matched: set[int] = set()
    legs: list[Leg] = []
    for values in itertools.product(*(node.items or () for node in vectors.values())) if vectors else ():
        leg = dict(zip(vectors, values, strict=True))
        if applies_exclude and any(_matches(exclude, leg) for exclude in excludes):
            continue
        extra: Leg = {}
        for index, include in enumerate(includes):
            if _matches(include, leg):
                matched.add(index)
                extra |= {key.lower(): node for key, node in include.pairs() if key.lower() not in vectors}
        legs.append(leg | extra)
    additional = [include for index, include in enumerate(includes) if index not in matched]
    return legs + [{key.lower(): node for key, node in include.pairs()} for include in additional]


def _check(matrix: Node, vectors: dict[str, Node], excludes: list[Node], diagnostics: Diagnostics) -> None:
    for node in vectors.values():
        if not node.items:
            diagnostics.refuse(f"{describe_path(node.pointer)} is an empty list", node)
    for exclude in excludes:
        for key in exclude.entries or ():
            if key.lower() not in vectors:
                message = f"{describe_path(exclude.pointer)}: the matrix has no key `{clip(key)}`"
                diagnostics.refuse(message, diagnostics.key_location(exclude, key))
    if not vectors and not _members(matrix, "include"):
        diagnostics.refuse(f"{describe_path(matrix.pointer)} is empty", matrix)


def _members(matrix: Node, key: str) -> list[Node]:
    """Return the entries of `include` or `exclude`."""
    node = matrix.get(key)
    if node is None:
        return []
    if node.items is None or any(item.entries is None for item in node.items):
        raise _ComputedMatrix
    return node.items


def _matches(entry: Node, leg: Leg) -> bool:
    """Return whether a combination has all values of an entry that are keys of the matrix."""
    for key, expected in entry.pairs():
        if key.lower() not in leg:
            continue
        actual = {path.lower(): resolve(node) for path, node in _flatten("", leg[key.lower()])}
        for path, node in _flatten("", expected):
            value = actual.get(path.lower(), ("null", ""))
            if any(is_expression(text) for kind, text in (value, resolve(node)) if kind == "text"):
                raise _ComputedMatrix
            if not _is_equal(value, resolve(node)) or any(other.startswith(f"{path.lower()}.") for other in actual):
                return False
    return True


def _is_equal(left: _Scalar, right: _Scalar) -> bool:
    """Compare two scalars as `==` does in an expression: without case, and as numbers if their types differ."""
    if left[0] == right[0]:
        return left[1].lower() == right[1].lower()
    return _to_number(left) == _to_number(right)


def _to_number(scalar: _Scalar) -> float:
    kind, text = scalar
    if kind == "boolean":
        return float(text == "true")
    try:
        return float(text or 0)
    except ValueError:
        return math.nan


def _flatten(path: str, node: Node) -> Iterator[tuple[str, Node]]:
    """Yield the scalars in a value with their paths, such as `target.env` and `tags.0`."""
    if node.kind == "scalar":
        yield path, node
    for key, value in [*node.pairs(), *((str(index), item) for index, item in enumerate(node.children()))]:
        yield from _flatten(f"{path}.{key}" if path else key, value)


def _list_expressions(node: Node) -> list[Node]:
    inner = [*node.children(), *(value for _, value in node.pairs())]
    return [node] if "${{" in node.text else [found for child in inner for found in _list_expressions(child)]


def _has_expression(node: Node) -> bool:
    return any(is_expression(value.text) for _, value in _flatten("", node))
