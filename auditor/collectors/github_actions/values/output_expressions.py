"""Rewrite expressions that select outputs of jobs and steps, so that the analysis can follow them.

The result consists of text, of outputs such as `${{ jobs.build.outputs.images.api }}` (a path in a JSON document can
follow the name), and of alternatives such as `${{ jobs.a.outputs.digest || jobs.b.outputs.digest }}`.
"""

import itertools
import re
from collections.abc import Mapping
from typing import Protocol

from auditor.collectors.github_actions.calls.expand import JobNode
from auditor.readers.github_expressions import Expression, ExpressionError, Values, evaluate, parse
from auditor.readers.github_expressions.parse import Access, Call, Logical
from auditor.readers.text.located import Text

MAX_ALTERNATIVES = 16
MAX_LENGTH = 1000
LEVELS = 4
"""How many of the levels of `Lookup` a rewritten expression uses. This limits expressions that contain each other."""
_MAY_USE_OUTPUTS = re.compile(r"\b(?:outputs|env|inputs|matrix)\b", re.IGNORECASE)
_PLAIN = re.compile(r"(?!matrix\.)[\w./ -]+", re.IGNORECASE)
_REFERENCE = re.compile(r"\$\{\{ ([\w./* -]+) \}\}")
_KEY = re.compile(r"[\w./-]+")
_PLACEHOLDER = re.compile(r"\{\{|\}\}|\{(\d{1,3})\}")


class Contexts(Protocol):
    """The members of `Lookup` that are needed to rewrite an expression."""

    @property
    def node(self) -> JobNode: ...

    @property
    def leg(self) -> Mapping[str, Text]: ...

    def __call__(self, path: tuple[str, ...], /) -> Values: ...

    def fill(self, text: str) -> str: ...

    def list_legs(self) -> tuple[dict[str, Text], ...]: ...

    def descend(self, levels: int) -> Contexts: ...


class _UnsupportedExpression(Exception):
    """The expression cannot be rewritten."""


def rewrite_outputs(body: str, lookup: Contexts) -> str | None:
    """Return the text that replaces an expression, None if it uses no outputs or cannot be rewritten."""
    if len(body) > MAX_LENGTH or _PLAIN.fullmatch(body) or not _MAY_USE_OUTPUTS.search(body) or "secrets" in body:
        return None
    try:
        texts = list(dict.fromkeys(_list_texts(parse(body), lookup.descend(LEVELS))))
    except ExpressionError, _UnsupportedExpression:
        return None
    texts = [text for text in texts if text]
    if not any(".outputs." in text for text in texts) or any("\n" in text for text in texts):
        return None
    if len(texts) == 1:
        return texts[0]
    operands = [match[1] if (match := _REFERENCE.fullmatch(text)) else f"'{text}'" for text in texts]
    return None if any("{" in item or "}" in item for item in operands) else f"${{{{ {' || '.join(operands)} }}}}"


def _list_texts(expression: Expression, lookup: Contexts) -> list[str]:
    """Return the texts that an expression can have. Raises _UnsupportedExpression."""
    if (texts := evaluate(expression, lookup).texts) is not None:
        candidates = list(texts)
    elif isinstance(expression, Access):
        candidates = _list_members(expression, lookup)
    elif isinstance(expression, Logical):
        candidates = _list_operands(expression, lookup)
    elif isinstance(expression, Call) and expression.name in {"fromjson", "tojson"}:
        candidates = _list_texts(expression.arguments[0], lookup)
    elif isinstance(expression, Call) and expression.name == "format":
        arguments = _combine([_list_texts(argument, lookup) for argument in expression.arguments])
        candidates = [_format(template, values) for template, *values in arguments]
    else:
        raise _UnsupportedExpression
    if len(candidates) > MAX_ALTERNATIVES:
        raise _UnsupportedExpression
    return candidates


def _combine(choices: list[list[str]]) -> list[tuple[str, ...]]:
    combinations = list(itertools.islice(itertools.product(*choices), MAX_ALTERNATIVES + 1))
    if len(combinations) > MAX_ALTERNATIVES:
        raise _UnsupportedExpression
    return combinations


def _format(template: str, values: list[str]) -> str:
    return _PLACEHOLDER.sub(lambda match: "".join(values[int(match[1]) :][:1]) if match[1] else match[0][0], template)


def _list_operands(expression: Logical, lookup: Contexts) -> list[str]:
    """Return the texts of `A || B` and `CONDITION && A`, without those that are false."""
    if expression.operator == "&&":
        is_possible = all(evaluate(operand, lookup).can_be(True) for operand in expression.operands)
        return _list_texts(expression.operands[-1], lookup) if is_possible else []
    texts = list[str]()
    for operand in expression.operands:
        values = evaluate(operand, lookup)
        texts += _list_texts(operand, lookup) if values.can_be(True) else []
        if not values.can_be(False):
            break
    return texts


def _list_members(expression: Access, lookup: Contexts) -> list[str]:
    """Return the references to the members of a context or of a JSON document."""
    paths = [".".join(keys) for keys in _combine([_list_keys(key, lookup) for key in expression.keys])]
    if not isinstance(expression.root, str):
        return [_append(text, path) for text in _list_texts(expression.root, lookup) for path in paths]
    if expression.root.lower() == "matrix":
        return [text for path in paths for text in _list_matrix_values(path, lookup)]
    texts = []
    for path in paths:
        name, star, rest = path.partition(".outputs.*")  # `Lookup` resolves only names
        text = lookup.fill(f"${{{{ {expression.root}.{name}{'.outputs._' if star else ''}{rest} }}}}")
        texts.append(text.replace(".outputs._", ".outputs.*") if star else text)
    return texts


def _list_keys(key: str | Expression | None, lookup: Contexts) -> list[str]:
    """Return the names that a key can have, `*` if they are unknown."""
    names = None if key is None else [key] if isinstance(key, str) else evaluate(key, lookup).texts
    return list(names) if names and all(map(_KEY.fullmatch, names)) else ["*"]


def _append(reference: str, path: str) -> str:
    """Return a reference to a value in the JSON document that an output contains."""
    match = _REFERENCE.fullmatch(reference)
    if match is None or ".outputs." not in reference:
        raise _UnsupportedExpression
    return f"${{{{ {match[1]}.{path} }}}}"


def _list_matrix_values(path: str, lookup: Contexts) -> list[str]:
    """Return the texts of a value of the matrix. Of a computed matrix, only digests are followed to their output,
    because other values must remain recognizable as values of the matrix."""
    matrix = lookup.node.job.matrix
    legs = [lookup.leg] if lookup.leg else lookup.list_legs()
    if values := [leg[path].text for leg in legs if path in leg]:
        return [lookup.fill(value) for value in values] if any("${{" in value for value in values) else values
    key, dot, rest = path.partition(".")
    if matrix is None or "digest" not in path.lower():
        return [f"${{{{ matrix.{path} }}}}"]
    if key.lower() in matrix.computed:
        return [_append(lookup.fill(matrix.computed[key.lower()].text.strip()), f"*{dot}{rest}")]
    if "include" in matrix.computed:
        return [_append(lookup.fill(matrix.computed["include"].text.strip()), f"*.{path}")]
    raise _UnsupportedExpression
