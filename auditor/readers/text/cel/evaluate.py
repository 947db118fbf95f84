"""Evaluate a term for which only some variables are known."""

from collections.abc import Callable
from typing import Any

from auditor.readers.text.cel.parse import Term


class _Varies:
    """The type of VARIES: a value that is unknown or differs between objects."""


VARIES = _Varies()
Known = Callable[[Term], Any]
_TEXT: dict[str, Callable[[str, str], bool]] = {
    "startsWith": str.startswith,
    "endsWith": str.endswith,
    "contains": str.__contains__,
}


def evaluate(term: Term, evaluate_known: Known) -> Any:
    """Return the value of a term, or VARIES.

    `evaluate_known` returns the values of names, members, calls and comparisons. It returns VARIES for those that it
    does not know.
    """
    if term.kind == "literal":
        return term.value
    if (known_value := evaluate_known(term)) is not VARIES:
        return known_value
    if term.kind in {"&&", "||"}:
        decides = term.kind == "||"
        parts = [evaluate(part, evaluate_known) for part in term.parts]
        return decides if decides in parts else not decides if all(part is (not decides) for part in parts) else VARIES
    parts = [evaluate(part, evaluate_known) for part in term.parts]
    if term.kind == "choice":
        return parts[1] if parts[0] is True or parts[1] == parts[2] else parts[2] if parts[0] is False else VARIES
    if term.kind == "in" and isinstance(parts[1], list):
        return (not _contains_varies(parts[0]) and parts[0] in parts[1]) or (
            VARIES if parts[1] and _contains_varies(parts) else False
        )
    if term.kind == "list":
        return parts
    return VARIES if _contains_varies(parts) else _apply_operator(term, parts)


def _contains_varies(result: Any) -> bool:
    """Return whether a value, or any value in a list, is VARIES."""
    return any(_contains_varies(part) for part in result) if isinstance(result, list) else result is VARIES


def _apply_operator(term: Term, parts: list[Any]) -> Any:
    if term.kind == "!" and isinstance(parts[0], bool):
        return not parts[0]
    if term.kind in {"==", "!="}:
        return (parts[0] == parts[1]) is (term.kind == "==")
    if (
        term.kind == "method"
        and term.value in _TEXT
        and len(parts) == 2
        and all(isinstance(part, str) for part in parts)
    ):
        return _TEXT[term.value](parts[0], parts[1])
    return VARIES
