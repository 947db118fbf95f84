"""Evaluates the expressions of Go templates as far as their data is known. Other results are UNKNOWN."""

import json
import re
from collections.abc import Callable, Iterator, Mapping
from typing import Any

from auditor.analysis.kubernetes.values import OPEN

UNKNOWN = OPEN
MAX_TEXT = 1024 * 1024
"""Maximum length of a value, and of the output of a template."""
MAX_DEPTH = 30
_TOKEN = re.compile(r'"(?>[^"\\\n]|\\.)*+"|`[^`]*+`|\)(?:\.\w+)*|[(|]|[^\s()|"`]+')
_CONSTANTS = {"true": True, "false": False, "nil": None}
_ENVIRONMENT_VARIABLES = ("ENV", "ENVIRONMENT")
"""Variables that usually contain the name of the environment."""
Variables = dict[str, list[Any]]
"""Name -> a list with its value, which inner blocks share. `$` is the data of the template, `.` the current value.
Other names without `$` are additional functions."""


class PartialMapping(dict[str, Any]):
    """A mapping that can have more keys than are known."""


class CompleteMapping(dict[str, Any]):
    """A mapping in which a missing key is nil, as in the values of Helm."""


def is_unknown(value: Any) -> bool:
    """Return whether a value, or a part of a text, is unknown."""
    return isinstance(value, str) and UNKNOWN in value


def truth(value: Any) -> bool | None:
    """Return whether a condition is met, None if this is unknown."""
    return None if is_unknown(value) or (isinstance(value, PartialMapping) and not value) else bool(value)


def to_text(value: Any) -> str:
    """Return a value as a template prints it."""
    if isinstance(value, bool):
        return json.dumps(value)
    return str(value) if isinstance(value, str | int | float) else UNKNOWN


def lookup(value: Any, keys: list[Any], default: Any = UNKNOWN) -> Any:
    """Return the value at a path of keys, `default` if there is certainly none."""
    for key in keys:
        if not isinstance(value, dict) or not isinstance(key, str) or is_unknown(key):
            return UNKNOWN
        if key not in value:
            if isinstance(value, CompleteMapping) and default is UNKNOWN:
                return None
            return UNKNOWN if isinstance(value, PartialMapping) else default
        value = value[key]
    return value


def evaluate(expression: str, variables: Variables) -> Any:
    """Return the value of a pipeline."""
    return _pipeline(iter(_TOKEN.findall(expression)), variables, 0)


def _pipeline(tokens: Iterator[str], variables: Variables, depth: int) -> Any:
    """Return the value of the tokens up to the closing parenthesis."""
    piped: list[Any] = []
    function, arguments, fields = "", list[Any](), list[str]()
    for token in tokens if depth < MAX_DEPTH else ():
        if token.startswith(")"):
            fields = token.split(".")[1:]
            break
        if token == "|":  # noqa: S105 - not a password
            piped, function, arguments = [_call(function, [*arguments, *piped], variables)], "", []
        elif token == "(":  # noqa: S105 - not a password
            arguments.append(_pipeline(tokens, variables, depth + 1))
        elif token.isidentifier() and token not in _CONSTANTS and not (function or arguments):
            function = token
        else:
            arguments.append(_operand(token, variables))
    return lookup(_call(function, [*arguments, *piped], variables), fields)


def _operand(token: str, variables: Variables) -> Any:
    if token[0] in ".$":
        name, _, path = token.partition(".")
        return lookup(variables.get(name or ".", [UNKNOWN])[0], path.split(".") if path else [])
    if token[0] == "`":
        return token[1:-1]
    try:
        return _CONSTANTS[token] if token in _CONSTANTS else json.loads(token)
    except ValueError, RecursionError:
        return UNKNOWN


def _call(function: str, arguments: list[Any], variables: Variables) -> Any:
    if not function:
        return arguments[0] if len(arguments) == 1 else UNKNOWN
    if function in {"env", "requiredEnv"} and arguments[:1] and arguments[0] in _ENVIRONMENT_VARIABLES:
        return lookup(variables["$"][0], ["Environment", "Name"])
    partial = variables[function][0] if function in variables else _PARTIAL.get(function)
    if partial is None and (function not in _EXACT or any(map(_has_unknown, arguments))):
        return UNKNOWN
    try:
        result = (partial or _EXACT[function])(*arguments)
    except TypeError, ValueError, AttributeError, IndexError:  # arguments of the wrong type or number
        return UNKNOWN
    return UNKNOWN if isinstance(result, str) and len(result) > MAX_TEXT else result


def _has_unknown(value: Any) -> bool:
    if isinstance(value, dict):
        return isinstance(value, PartialMapping) or any(map(_has_unknown, value.values()))
    return any(map(_has_unknown, value)) if isinstance(value, list) else is_unknown(value)


def _first_that_is(wanted: bool, values: tuple[Any, ...]) -> Any:
    """Return the result of `or` (True) or `and` (False)."""
    if any(truth(value) is None for value in values):
        is_decided = any(value is wanted for value in values)
        return wanted if is_decided else UNKNOWN
    return next((value for value in values if truth(value) is wanted), values[-1])


def _choose(condition: Any, if_met: Any, otherwise: Any) -> Any:
    return UNKNOWN if truth(condition) is None else if_met if condition else otherwise


def _get(path: str, *arguments: Any) -> Any:
    return lookup(arguments[-1], list(path.split(".")), arguments[0] if len(arguments) > 1 else UNKNOWN)


def _has_key(mapping: Any, key: str) -> Any:
    missing = object()
    value = lookup(mapping, [key], missing)
    return UNKNOWN if is_unknown(value) else value is not missing


def _printf(pattern: str, *arguments: Any) -> str:
    parts = re.split(r"%[svd]", pattern)
    if any("%" in part for part in parts):
        return UNKNOWN
    return "".join(part + value for part, value in zip(parts, [*map(to_text, arguments), ""], strict=True))


def _to_yaml(value: Any) -> str:
    if isinstance(value, dict) and value:
        return "\n".join(f"{json.dumps(key)}: {json.dumps(item)}" for key, item in value.items())
    if isinstance(value, list) and value:
        return "\n".join(f"- {json.dumps(item)}" for item in value)
    return json.dumps(value)


def _indent(width: int, text: str) -> str:
    return "\n".join(" " * min(width, 200) + line for line in text.split("\n"))


def _list(*values: Any) -> Any:
    return UNKNOWN if any(isinstance(value, list | dict) for value in values) else list(values)


# upstream: helmfile/helmfile pkg/tmpl/context_funcs.go, since 0.150
_PARTIAL: Mapping[str, Any] = {  # with `Callable[..., Any]`, mypy 2.5 rejects the lambdas
    "and": lambda *values: _first_that_is(False, values),
    "or": lambda *values: _first_that_is(True, values),
    "not": lambda value: _choose(value, False, True),
    "empty": lambda value: _choose(value, False, True),
    "default": lambda fallback, value: _choose(value, value, fallback),
    "ternary": lambda if_met, otherwise, condition: _choose(condition, if_met, otherwise),
    "required": lambda _message, value: value,
    "get": _get,
    "getOrNil": lambda path, mapping: _get(path, None, mapping),
    "dig": lambda *arguments: lookup(arguments[-1], list(arguments[:-2]), arguments[-2]),
    "index": lambda mapping, *keys: lookup(mapping, list(keys), None),
    "hasKey": _has_key,
    "list": _list,
    "quote": lambda value: json.dumps(to_text(value)),
    "squote": lambda value: f"'{to_text(value)}'",
    "toString": to_text,
    "printf": _printf,
}
"""Functions that can have a result although an argument is unknown."""
_EXACT: Mapping[str, Callable[..., Any]] = {
    "eq": lambda value, *others: value in others,
    "ne": lambda value, other: value != other,
    "has": lambda value, values: value in values,
    "contains": lambda part, text: part in text,
    "hasPrefix": lambda prefix, text: text.startswith(prefix),
    "hasSuffix": lambda suffix, text: text.endswith(suffix),
    "lower": str.lower,
    "upper": str.upper,
    "trim": str.strip,
    "toYaml": _to_yaml,
    "toJson": json.dumps,
    "indent": _indent,
    "nindent": lambda width, text: "\n" + _indent(width, text),
}
