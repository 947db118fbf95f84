"""Convert the CEL conditions of Google Cloud providers into formulas over the claims of a token.

Only the names of the claims are known. A text is represented as a sequence of constants and claims
(`assertion.project_slug + '/' + assertion.ref`), so that a comparison determines the value of each claim in it. Texts
that depend on a condition have several cases. Everything else is a requirement without a certain value.
"""

import re
from collections.abc import Callable, Iterator
from itertools import islice
from typing import Any

from auditor.collectors.terraform.formulas import (
    FALSE,
    OPEN,
    TRUE,
    Formula,
    all_of,
    any_of,
    negate,
    term,
    wildcard_term,
)
from auditor.collectors.terraform.values import Unknown, has_placeholder
from auditor.model.place import At
from auditor.readers.text.cel import CelError, Term, parse
from auditor.words import clip

Mapping = dict[str, Term]
type Locate = Callable[[int], At]
Text = tuple[tuple[str, bool], ...]
"""(constant, False) or (claim, True) for each part of a text."""
MAX_CASES, MAX_STEPS = 32, 5000
_NO_VALUE = Term("list")
_TESTS = {"startsWith": str.startswith, "endsWith": str.endswith, "contains": str.__contains__}
_GLOBS = {"startsWith": "{}*", "endsWith": "*{}", "contains": "*{}*"}
_LITERAL = re.compile(r"(?:[^\\.^$*+?{}\[\]|()]|\\[^A-Za-z0-9])*")


def parse_mapping(attributes: dict[str, Any]) -> Mapping | Unknown:
    """Parse an attribute mapping. Return attribute -> expression."""
    mapping: Mapping = {}
    for name, expression in attributes.items():
        if isinstance(expression, Unknown):
            return expression
        try:
            mapping[name] = parse(expression) if isinstance(expression, str) else _NO_VALUE
        except CelError:
            mapping[name] = _NO_VALUE
    return mapping


def convert_condition(node: Term, mapping: Mapping | Unknown, locate: Locate) -> Formula | Unknown:
    """Convert a condition into a formula over claims."""
    if isinstance(mapping, Unknown):
        if any(part.kind == "name" and part.value in {"attribute", "google"} for part in node.walk()):
            return mapping
        mapping = {}
    try:
        return _Converter(mapping, locate).convert(node)
    except _UnknownTextError as error:
        return Unknown(f"{clip(str(error))} is known only when Terraform runs")


class _UnknownTextError(Exception):
    """The result depends on a text that is known only when Terraform runs."""


class _Converter:
    def __init__(self, mapping: Mapping, locate: Locate) -> None:
        self.mapping, self.locate = mapping, locate

    def convert(self, node: Term) -> Formula:
        """Convert a Boolean expression into a formula."""
        kind, parts = node.kind, node.parts
        if kind == "&&":
            return all_of(*(self.convert(part) for part in parts))
        if kind == "||":
            return any_of(*(self.convert(part) for part in parts), at=self.locate(node.line))
        if kind == "!":
            return negate(self.convert(parts[0]))
        if _is_boolean(node):
            return TRUE if node.value else FALSE
        if kind == "choice":
            condition, then, otherwise = (self.convert(part) for part in parts)
            return any_of(all_of(condition, then), all_of(negate(condition), otherwise), at=self.locate(node.line))
        if kind in {"==", "!="}:
            equality = self._convert_equality(parts[0], parts[1], node)
            return equality if kind == "==" else negate(equality)
        if kind == "in" and parts[1].kind == "list":
            return any_of(
                *(self._convert_equality(parts[0], item, node) for item in parts[1].parts), at=self.locate(node.line)
            )
        if kind == "call" and node.value == "has" and parts:
            claims = dict.fromkeys(self._list_claims(parts[0]))
            return all_of(*(term(claim, "present", (), self.locate(node.line)) for claim in claims))
        if kind == "method" and len(parts) == 2 and parts[1].kind == "literal" and isinstance(parts[1].value, str):
            return self._convert_method(node, parts[0], parts[1].value)
        mapped = self.mapping.get(_attribute_path(node))
        if mapped is None:
            return self._require_claims(node)
        return _Converter({}, lambda _: self.locate(node.line)).convert(mapped)

    def _convert_method(self, node: Term, base: Term, constant: str) -> Formula:
        """Convert a method call with a constant text."""
        name = str(node.value)
        texts = _list_alternatives(constant) if name == "matches" else []
        if texts:
            equalities = (self._convert_equality(base, Term("literal", (), text), node) for text in texts)
            return any_of(*equalities, at=self.locate(node.line))
        cases = self._find_cases(base)
        if has_placeholder(constant) and not (
            name == "startsWith" and cases is not None and [len(text) for _, text in cases] == [1]
        ):
            raise _UnknownTextError(constant)
        if name in _TESTS and cases is not None and all(not claim for _, text in cases for _, claim in text):
            results = ((guard, _TESTS[name]("".join(part for part, _ in text), constant)) for guard, text in cases)
            return any_of(*(all_of(guard, TRUE if result else FALSE) for guard, result in results))
        if name in _TESTS and cases is not None and len(cases) == 1 and len(cases[0][1]) == 1:
            guard, ((claim, _),) = cases[0]
            at, starts = self.locate(node.line), (constant,) if name == "startsWith" else ()
            if "*" in constant or "?" in constant:  # they are not wildcards here
                return all_of(guard, term(claim, "pattern", (constant,), at, starts))
            return all_of(guard, wildcard_term(claim, (constant,), at, starts, _GLOBS[name]))
        return self._require_claims(node, (constant,) if name in _TESTS else ())

    def _convert_equality(self, first: Term, second: Term, comparison: Term) -> Formula:
        for side, truth in ((first, second), (second, first)):
            if _is_boolean(side) and truth.kind != "literal":  # EXPRESSION == true
                return self.convert(truth) if side.value else negate(self.convert(truth))
        left, right = self._find_cases(first), self._find_cases(second)
        if left is None or right is None or len(left) * len(right) > MAX_CASES:
            return self._require_claims(comparison)
        alternatives = [
            all_of(first, second, self._compare_texts(text, again, comparison))
            for first, text in left
            for second, again in right
        ]
        return alternatives[0] if len(alternatives) == 1 else any_of(*alternatives, at=self.locate(comparison.line))

    def _compare_texts(self, first: Text, second: Text, comparison: Term) -> Formula:
        if first == second:
            return TRUE
        if any(claim for _, claim in first) and any(claim for _, claim in second):
            return self._require_claims(comparison)
        unsettled = next((part for part, claim in first + second if not claim and has_placeholder(part)), None)
        if unsettled is not None and not any(len(text) == 1 and text[0][1] for text in (first, second)):
            raise _UnknownTextError(unsettled)
        open_text, constant = (first, second) if any(claim for _, claim in first) else (second, first)
        steps = [MAX_STEPS]
        assignments = list(
            islice(_solve_claims(open_text, "".join(part for part, _ in constant), {}, steps), MAX_CASES + 1)
        )
        if len(assignments) > MAX_CASES or steps[0] <= 0:
            return self._require_claims(comparison)
        at = self.locate(comparison.line)
        alternatives = [
            all_of(*(term(claim, "equals", (value,), at) for claim, value in values.items())) for values in assignments
        ]
        return alternatives[0] if len(alternatives) == 1 else any_of(*alternatives, at=at)

    def _find_cases(self, node: Term) -> list[tuple[Formula, Text]] | None:
        """Return (condition, text) for each possible value of an expression, or None if it cannot be represented as a
        text."""
        kind, parts = node.kind, node.parts
        if kind == "literal":
            return [(TRUE, ((str(node.value), False),) if node.value != "" else ())]
        if kind == "call" and node.value == "string" and len(parts) == 1:
            return self._find_cases(parts[0])
        if kind == "+":
            cases = [(TRUE, Text())]
            for part in parts:
                more = self._find_cases(part)
                if more is None or len(cases) * len(more) > MAX_CASES:
                    return None
                cases = [
                    (all_of(guard, added_guard), _join_texts(text, added))
                    for guard, text in cases
                    for added_guard, added in more
                ]
            return cases
        if kind == "choice":
            left, right = self._find_cases(parts[1]), self._find_cases(parts[2])
            if left is None or right is None or len(left) * len(right) > MAX_CASES:
                return None
            condition = self.convert(parts[0])
            return [(all_of(condition, guard), text) for guard, text in left] + [
                (all_of(negate(condition), guard), text) for guard, text in right
            ]
        name = _attribute_path(node)
        if name in self.mapping:
            return _Converter({}, self.locate)._find_cases(self.mapping[name])  # noqa: SLF001 - the same class
        return [(TRUE, ((name.removeprefix("assertion."), True),))] if name else None

    def _list_claims(self, node: Term) -> Iterator[str]:
        name = _attribute_path(node)
        if name in self.mapping:
            yield from _Converter({}, self.locate)._list_claims(self.mapping[name])  # noqa: SLF001 - the same class
        elif name:
            yield name.removeprefix("assertion.")
        else:
            for part in node.parts:
                yield from self._list_claims(part)

    def _require_claims(self, node: Term, values: tuple[str, ...] = ()) -> Formula:
        """Return a formula that requires the claims in an expression, but no certain value."""
        claims = [
            term(claim, "pattern", values, self.locate(node.line)) for claim in dict.fromkeys(self._list_claims(node))
        ]
        return all_of(*claims) if claims else OPEN


def _is_boolean(node: Term) -> bool:
    """Return whether a term is `true` or `false`."""
    return node.kind == "literal" and isinstance(node.value, bool)


def _attribute_path(node: Term) -> str:
    """Return the path of an attribute, such as `assertion.sub`, `attribute.project` or `google.subject`. Return "" for
    other terms."""
    return node.path if node.kind == "member" and node.parts[0].path in {"assertion", "attribute", "google"} else ""


def _join_texts(first: Text, second: Text) -> Text:
    if first and second and not first[-1][1] and not second[0][1]:
        return (*first[:-1], (first[-1][0] + second[0][0], False), *second[1:])
    return first + second


def _solve_claims(text: Text, expected: str, assignment: dict[str, str], steps: list[int]) -> Iterator[dict[str, str]]:
    """Yield each assignment of values to claims with which `text` is equal to `expected`. Stops early when `steps` is
    used up."""
    steps[0] -= 1
    if not text:
        if not expected:
            yield assignment
        return
    part, is_claim = text[0]
    if not is_claim:
        if expected.startswith(part):
            yield from _solve_claims(text[1:], expected[len(part) :], assignment, steps)
        return
    for end in range(1, len(expected) + 1) if len(text) > 1 else [len(expected)]:
        if steps[0] > 0 and expected[:end] and assignment.get(part, expected[:end]) == expected[:end]:
            yield from _solve_claims(text[1:], expected[end:], assignment | {part: expected[:end]}, steps)


def _list_alternatives(expression: str) -> list[str]:
    """Return the texts that a regular expression matches, if it is an alternative of constants: `^a$`, `^(a|b)$`."""
    if not expression.startswith("^") or not expression.endswith("$"):
        return []
    inner = expression[1:-1]
    grouped = re.fullmatch(r"\((?:\?:)?(.*)\)", inner, re.DOTALL)
    parts = grouped[1].split("|") if grouped is not None else [inner]
    return [re.sub(r"\\(.)", r"\1", part) for part in parts] if all(_LITERAL.fullmatch(part) for part in parts) else []
