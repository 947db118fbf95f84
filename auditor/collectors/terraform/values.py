"""Evaluate expressions as far as the files determine them: constants, local values, variables and references to
resources.

A value is a text, number, Boolean, None, list or dict; `Ref` for a reference to a resource; or `Unknown` with the
reason.
"""

import contextlib
import json
import operator
import re
from collections.abc import Callable, Iterable
from dataclasses import dataclass, replace
from typing import Any

from auditor.collectors.terraform.functions import UnsupportedArguments, call_collection_function
from auditor.collectors.terraform.modules import Folder, Resource
from auditor.collectors.terraform.variable_types import apply_type
from auditor.model.place import At
from auditor.readers.text.hcl.cursor import HclError
from auditor.readers.text.hcl.parse import parse_expression
from auditor.readers.text.hcl.strings import parse_template
from auditor.readers.text.hcl.tree import Body, Expr
from auditor.words import clip

MAX_DEPTH = 60
MAX_STEPS = 20_000
MAX_TEXT = 1024 * 1024
LOOPS = frozenset({"for", "map", "group"})
_PLACEHOLDER = re.compile(r"\$\{(?:[A-Za-z_][^{}:]*|\.\.\.)\}")
"""The placeholder for a part that is known only when Terraform runs.

Variables of cloud policies (`${aws:username}`) contain a colon.
"""
_INDEX = re.compile(r"-?[0-9]{1,9}")
_TRANSPARENT_FUNCTIONS = frozenset(
    ["jsonencode", "yamlencode", "sensitive", "nonsensitive", "tostring", "toset", "tolist", "tomap", "tonumber"]
)
"""Functions that do not change the content of their argument."""

_TEXT_FUNCTIONS: dict[tuple[str, int], Callable[..., str]] = {
    ("chomp", 1): lambda text: text.rstrip("\r\n"),
    ("join", 2): lambda _, text: text,
    ("lower", 1): str.lower,
    ("trimprefix", 2): str.removeprefix,
    ("trimspace", 1): str.strip,
    ("trimsuffix", 2): str.removesuffix,
    ("upper", 1): str.upper,
}
"""(name, number of arguments) -> the function for texts."""
_REGEX = re.compile(r"(?s)/.*/")
_UNKNOWN_CONDITION = "it depends on a condition that is known only when Terraform runs"
_COMPARISONS = {"<": operator.lt, "<=": operator.le, ">": operator.gt, ">=": operator.ge}
_EDITING_FUNCTIONS = frozenset({"replace", "trimprefix", "trimsuffix", "trimspace", "lower"})
"""Functions that return a part of their first argument, so that a reference remains recognizable."""


@dataclass(frozen=True, slots=True)
class Unknown:
    """A value that the files do not determine."""

    reason: str
    known: str = ""
    """The text with `${...}` for each unknown part. "" if all of it is unknown."""
    at: At | None = None
    """The location of the argument in a module call that determines the value, or None."""
    each: tuple[Any, ...] = ()
    """The possible elements of a list, each of which can occur any number of times. Empty if they are unknown."""
    is_absent: bool = False
    """Whether the expression reads a key that a known value lacks, which `try` handles."""


@dataclass(frozen=True, slots=True)
class Ref:
    """A reference to a resource or data source. `attribute` is "" for the whole resource."""

    address: str
    attribute: str = ""

    def __str__(self) -> str:
        return f"${{{self.address}{'.' + self.attribute if self.attribute else ''}}}"


class Values:
    """Evaluates the expressions of one folder."""

    def __init__(
        self, folder: Folder, depth: int = 0, steps: list[int] | None = None, names: dict[str, Any] | None = None
    ) -> None:
        self.folder, self.depth = folder, depth
        self.names = names  # variables of a template file, None outside of one
        self.bound: dict[str, Any] = {}  # variables of the current `for`
        self.steps = steps if steps is not None else [MAX_STEPS]
        self.root_defaults: set[str] = set()  # variables of a root folder whose defaults were used

    def attribute(self, body: Body, name: str) -> Any:
        """Return the value of an argument, or None if it is not set."""
        argument = body.attributes.get(name)
        return None if argument is None else self.evaluate(argument)

    def evaluate(self, expr: Expr) -> Any:
        """Evaluate an expression."""
        self.steps[0] -= 1
        if self.depth > MAX_DEPTH or self.steps[0] < 0:
            return Unknown("its calculation is too long or circular")
        self.depth += 1
        try:
            return self._evaluate(expr)
        finally:
            self.depth -= 1

    def _evaluate(self, expr: Expr) -> Any:
        if expr.kind == "literal":
            return expr.value
        if expr.kind == "template":
            return _join_texts(self.evaluate(item) for item in expr.items)
        if expr.kind == "list":
            return [self.evaluate(item) for item in expr.items]
        if expr.kind == "object":
            return self._evaluate_object(expr)
        if expr.kind in {"name", "attr", "index"}:
            return self._resolve_reference(expr)
        if expr.kind == "call":
            return self._call_function(expr)
        if expr.kind == "if":
            condition = self.evaluate(expr.items[0])
            if isinstance(condition, bool):
                return self.evaluate(expr.items[1] if condition else expr.items[2])
            return Unknown(_UNKNOWN_CONDITION)
        if expr.kind in LOOPS:
            return self._evaluate_loop(expr)
        if expr.kind == "operator" and expr.value in {"==", "!=", "!", "&&", "||", *_COMPARISONS}:
            return self._evaluate_operator(expr)
        return Unknown(f"it is calculated with `{expr.value}`")

    def _evaluate_loop(self, expr: Expr) -> Any:
        """Evaluate a `for` expression. For an unknown collection or condition, return the possible elements of a
        list."""
        collection, outer = self.evaluate(expr.items[0]), self.bound
        if isinstance(collection, dict):
            pairs = sorted(collection.items())
        elif isinstance(collection, list):
            pairs = list(enumerate(collection))
        else:
            unknown = Unknown(f"the content of {clip(to_text(collection))} is known only when Terraform runs")
            unknown = collection if isinstance(collection, Unknown) else unknown
            names = [replace(unknown, known=f"${{{name}}}", each=()) for name in expr.value]
            pairs = [(names[0], element) for element in unknown.each or names[-1:]]
        uncertainty = None if isinstance(collection, (dict, list)) else unknown
        results: list[tuple[Any, Any]] = []
        try:
            for key, value in pairs:
                self.bound = outer | dict(zip(expr.value, (key, value)[-len(expr.value) :], strict=True))
                is_included = self.evaluate(expr.items[1]) if len(expr.items) > 1 else True
                if not isinstance(is_included, bool):
                    uncertainty = uncertainty or Unknown(_UNKNOWN_CONDITION)
                if is_included is not False:
                    results.append((self.evaluate(expr.pairs[0][0]), self.evaluate(expr.pairs[0][1])))
        finally:
            self.bound = outer
        if expr.kind == "for":
            elements = [value for _, value in results]
            return elements if uncertainty is None else replace(uncertainty, known="", each=tuple(elements))
        uncertainty = uncertainty or next((key for key, _ in results if isinstance(key, Unknown)), None)
        if uncertainty is not None:
            return replace(uncertainty, known="", each=())
        grouped: dict[str, list[Any]] = {}
        for key, value in results:
            grouped.setdefault(to_text(key), []).append(value)
        if expr.kind == "group":
            return grouped
        if len(grouped) < len(results):
            return Unknown("it contains a duplicate key, which Terraform rejects")
        return {key: values[0] for key, values in grouped.items()}

    def _evaluate_operator(self, expr: Expr) -> Any:
        values = [self.evaluate(item) for item in expr.items]
        if any(isinstance(value, (Unknown, Ref)) for value in values) or _may_be_equal(values):
            return Unknown(_UNKNOWN_CONDITION)
        if expr.value in {"==", "!="}:
            return (values[0] == values[1]) == (expr.value == "==")
        if expr.value in _COMPARISONS:
            if all(type(value) in {int, float} for value in values):
                return _COMPARISONS[expr.value](*values)
            return Unknown(f"it is calculated with `{expr.value}`")
        if expr.value == "!":
            return not values[0]
        return (values[0] and values[1]) if expr.value == "&&" else (values[0] or values[1])

    def _evaluate_object(self, expr: Expr) -> Any:
        result: dict[str, Any] = {}
        for key, value in expr.pairs:
            name = self.evaluate(key)
            key_text = to_outline(name)
            if isinstance(name, Unknown) and (not remove_placeholders(name.known) or key_text in result):
                return name
            result[key_text] = self.evaluate(value)
        return result

    def _resolve_reference(self, expr: Expr) -> Any:
        steps: list[Any] = []
        base = expr
        while base.kind in {"attr", "index"}:
            steps.append(base.value if base.kind == "attr" else self.evaluate(base.items[1]))
            base = base.items[0]
        if base.kind != "name":
            return _follow_path(self.evaluate(base), steps[::-1])
        path = [str(base.value), *steps[::-1]]
        root = path[0]
        if root in self.bound:
            value = _follow_path(self.bound[root], path[1:])
            self.steps[0] -= _measure(value, self.steps[0])
            return value if self.steps[0] >= 0 else Unknown("its calculation is too long")
        if self.names is not None and root in self.names:
            return _follow_path(self.names[root], path[1:])
        if path == ["path", "module"]:
            return str(self.folder.path)
        if root == "local" and len(path) > 1:
            value = self.folder.locals.get(str(path[1]))
            if value is None:
                return Unknown(f"local.{path[1]} is not defined in these files")
            return _follow_path(self._evaluate_outside_loop(value), path[2:])
        if root == "var" and len(path) > 1:
            return _follow_path(self._resolve_variable(str(path[1])), path[2:])
        if root == "module" and len(path) > 2:
            return self._resolve_output(path)
        if root in {"each", "count", "self", "path", "terraform", "module"}:
            return Unknown(f"`{root}` is known only when Terraform runs")
        start = 3 if root == "data" else 2
        if len(path) >= start and all(isinstance(step, str) for step in path[:start]):
            rest = [step for step in path[start:] if isinstance(step, str)]
            return Ref(".".join(path[:start]) + self.folder.suffix, rest[0] if rest else "")
        return Unknown(f"`{root}` is unknown")

    def _resolve_output(self, path: list[Any]) -> Any:
        """Return the value of `module.NAME.OUTPUT` or `module.NAME[KEY].OUTPUT`."""
        outputs, name = self.folder.outputs.get(str(path[1]), {}), to_text(path[2])
        if name in outputs:
            return _follow_path(outputs[name], path[3:])
        call = next((call for call in self.folder.calls if call.name == path[1]), None)
        instances = self.folder.open_call(self.folder, call) if call and self.folder.open_call else {}
        module, steps = (instances.get(name), path[3:]) if call and call.repeated else (instances.get(""), path[2:])
        if module is None or not steps or (expr := module.output_values.get(to_text(steps[0]))) is None:
            return Unknown("`module` is known only when Terraform runs", _placeholder(path))
        values = Values(module, self.depth + 1, self.steps)
        value = values.evaluate(expr)
        self.root_defaults |= values.root_defaults
        return _follow_path(value, steps[1:])

    def _evaluate_outside_loop(self, expr: Expr) -> Any:
        """Evaluate an expression that is outside of the current `for`, and so does not have access to its variables."""
        bound, self.bound = self.bound, {}
        try:
            return self.evaluate(expr)
        finally:
            self.bound = bound

    def _resolve_variable(self, name: str) -> Any:
        placeholder = f"${{var.{name}}}"
        if self.folder.unread:
            return Unknown(f"var.{name} may be set in a file that could not be read", placeholder)
        candidates = [
            self._evaluate_argument(caller, call, name)
            for caller, call in self.folder.callers
            if name in call.body.attributes
        ]
        declared = self.folder.variables.get(name)
        default = declared.body.attributes.get("default") if declared is not None else None
        if not self.folder.callers and name in self.folder.variable_values:
            candidates = [self.evaluate(self.folder.variable_values[name])]
        elif len(candidates) < max(1, len(self.folder.callers)) and default is not None:
            candidates.append(self.evaluate(default))
            self.root_defaults |= set() if self.folder.callers else {name}
        if not self.folder.callers:
            candidates += [self.evaluate(value) for value in self.folder.optional_values.get(name, ())]
        if not candidates:
            return Unknown(f"var.{name} has no default and is set elsewhere", placeholder)
        if any(value != candidates[0] for value in candidates[1:]):
            return Unknown(f"var.{name} is set to several values", placeholder)
        constraint = declared.body.attributes.get("type") if declared is not None else None
        return candidates[0] if constraint is None else apply_type(candidates[0], constraint, self.evaluate)

    def _evaluate_argument(self, caller: Folder, call: Resource, name: str) -> Any:
        """Return the value of a variable in a call of the module."""
        argument = call.body.attributes[name]
        values = Values(caller, self.depth + 1, self.steps)
        value = values.evaluate(argument)
        self.root_defaults |= values.root_defaults
        if isinstance(value, Unknown) and value.at is None:
            return replace(value, at=call.at(argument.line, argument.column))
        return value

    def _call_function(self, expr: Expr) -> Any:
        name, arguments = str(expr.value), self._list_arguments(expr)
        if isinstance(arguments, Unknown):
            return arguments
        if name == "try" and arguments:
            return next(
                (item for item in arguments if not (isinstance(item, Unknown) and item.is_absent)), arguments[0]
            )
        if name in _TRANSPARENT_FUNCTIONS and len(arguments) == 1:
            return arguments[0]
        if name == "join" and len(arguments) == 2 and isinstance(arguments[1], list):
            return _join_texts([part for argument in arguments[1] for part in (arguments[0], argument)][1:])
        if name == "format" and arguments and isinstance(arguments[0], str):
            pieces = arguments[0].split("%s")
            if arguments[0].count("%") == len(pieces) - 1 == len(arguments) - 1:
                return _join_texts(
                    [pieces[0], *(part for pair in zip(arguments[1:], pieces[1:], strict=True) for part in pair)]
                )
        unknown = next((argument for argument in arguments if isinstance(argument, Unknown)), None)
        if name == "concat" and arguments:
            return _join_lists(arguments)
        if name == "flatten" and len(arguments) == 1:
            return _flatten(arguments[0])
        if unknown is not None:
            is_reference = name in _EDITING_FUNCTIONS and _PLACEHOLDER.fullmatch(unknown.known) is not None
            return replace(unknown, known=unknown.known if is_reference else "", each=())
        if name == "length" and len(arguments) == 1 and isinstance(arguments[0], (str, list, dict)):
            return len(arguments[0])
        if name in {"file", "templatefile"}:
            return self._read_file(arguments)
        if name == "jsondecode" and len(arguments) == 1 and isinstance(arguments[0], str):
            return parse_json(arguments[0])
        with contextlib.suppress(UnsupportedArguments):
            result = call_collection_function(name, arguments)
            self.steps[0] -= _measure(result, self.steps[0])
            return result if self.steps[0] >= 0 else Unknown("its calculation is too long")
        if arguments and all(isinstance(argument, str) for argument in arguments):
            return _call_text_function(name, arguments)
        if name == "merge" and all(isinstance(argument, dict) for argument in arguments):
            return {key: value for argument in arguments for key, value in argument.items()}
        if name == "replace" and len(arguments) == 3 and isinstance(arguments[0], Ref):
            return arguments[0]
        return Unknown(f"the function `{name}` is not supported")

    def _list_arguments(self, call: Expr) -> list[Any] | Unknown:
        """Return the arguments of a function, with the elements of a list that `...` expands."""
        if not call.items or (call.items[-1].kind, call.items[-1].value) != ("other", "expansion"):
            return [self.evaluate(item) for item in call.items]
        *arguments, last = (self.evaluate(item) for item in (*call.items[:-1], call.items[-1].items[0]))
        return [*arguments, *last] if isinstance(last, list) else Unknown("a list is known only when Terraform runs")

    def _read_file(self, arguments: list[Any]) -> Any:
        """Return the text of a file, or evaluate a template file with its variables."""
        data = self.folder.text(str(arguments[0])) if isinstance(arguments[0], str) and self.names is None else None
        if data is None:
            return Unknown(f"the file {clip(to_text(arguments[0]))} cannot be read")
        self.steps[0] -= len(data) // 100
        if len(arguments) == 1 or self.steps[0] < 0:
            return data
        try:
            parsed = parse_template(data, parse_expression, 1, 1)
        except HclError as error:
            return Unknown(f"the file {clip(to_text(arguments[0]))} is not a valid template: {error.message}")
        variables = arguments[1] if isinstance(arguments[1], dict) else {}
        return Values(self.folder, self.depth, self.steps, variables).evaluate(parsed)


def _placeholder(path: list[Any]) -> str:
    """Return the placeholder for a value that other files determine, "" if the path contains special characters."""
    text = f"${{{'.'.join(map(to_text, path))}}}"
    return text if _PLACEHOLDER.fullmatch(text) else ""


def _call_text_function(name: str, arguments: list[str]) -> Any:
    match name, arguments:
        case "replace", [text, old, new] if not _REGEX.fullmatch(old) and text.count(old) * len(new) <= MAX_TEXT:
            return text.replace(old, new)
        case _ if function := _TEXT_FUNCTIONS.get((name, len(arguments))):
            return function(*arguments)
    return Unknown(f"the function `{name}` is not supported")


def _measure(value: Any, limit: int) -> int:
    """Return the size of a value in evaluation steps, counted up to `limit`.

    Without this limit, a value that is used twice at each level of nested `for` expressions would grow exponentially.
    """
    pending, weight = [value], 0
    while pending and weight <= limit:
        item = pending.pop()
        weight += 1 + (len(item) // 100 if isinstance(item, str) else 0)
        if isinstance(item, list):
            pending += item
        elif isinstance(item, dict):
            pending += item.values()
        elif isinstance(item, Unknown):
            pending += item.each
    return weight


def _join_lists(lists: list[Any]) -> Any:
    """Concatenate lists."""
    elements: list[Any] = []
    uncertainty = None
    for item in lists:
        if isinstance(item, Unknown) and item.each:
            uncertainty = uncertainty or item
            elements += item.each
        elif isinstance(item, list):
            elements += item
        elif isinstance(item, Unknown):
            return replace(item, known="")
        else:
            return Unknown("a list is known only when Terraform runs")
    return elements if uncertainty is None else replace(uncertainty, known="", each=tuple(elements))


def _flatten(value: Any, depth: int = 0) -> Any:
    """Flatten nested lists into one."""
    if depth > MAX_DEPTH:
        return Unknown("it contains too many lists")
    inner = value if isinstance(value, list) else list(value.each) if isinstance(value, Unknown) else []
    if not inner:
        return value
    elements = _join_lists(
        [_flatten(item, depth + 1) if isinstance(item, (list, Unknown)) else [item] for item in inner]
    )
    if isinstance(value, Unknown) and isinstance(elements, list):
        return replace(value, known="", each=tuple(elements))
    return elements


def parse_json(value: str) -> Any:
    """Parse a JSON text."""
    try:
        return json.loads(value)
    except ValueError, RecursionError:
        return Unknown("it is not JSON")


def to_text(value: Any) -> str:
    """Convert a value to text."""
    if isinstance(value, bool):
        return "true" if value else "false"
    return "" if value is None else str(value)


def to_outline(value: Any) -> str:
    """Return the known parts of a text, with `${...}` for each unknown part."""
    return value.known or "${...}" if isinstance(value, Unknown) else to_text(value)


def as_unknown(value: Any, name: str = "") -> Unknown:
    """Return why a value is unknown. `name` stands for an empty value in the reason."""
    if isinstance(value, Unknown):
        return value
    return Unknown(f"{clip(to_text(value)) or name} is known only when Terraform runs")


def has_placeholder(value: str) -> bool:
    """Return whether a part of the text is known only when Terraform runs."""
    return _PLACEHOLDER.search(value) is not None


def remove_placeholders(value: str) -> str:
    """Remove the placeholders for unknown parts from a text."""
    return _PLACEHOLDER.sub("", value)


def _may_be_equal(values: list[Any]) -> bool:
    """Return whether two different texts can become equal when Terraform runs. An unknown part is not empty."""
    texts = {value for value in values if isinstance(value, str) and value}
    return len(texts) == 2 and any(map(has_placeholder, texts))


def _join_texts(parts: Iterable[Any]) -> Any:
    """Concatenate texts. Unknown if one of them is."""
    texts = list(parts)
    unknown = next((part for part in texts if isinstance(part, Unknown)), None)
    joined = "".join(map(to_outline, texts))
    return joined if unknown is None else replace(unknown, known=joined, each=())


def _follow_path(value: Any, steps: list[Any]) -> Any:
    """Return the value at a path of keys and indexes."""
    for step in steps:
        if isinstance(value, Unknown):
            return replace(value, each=())
        key = to_outline(step)
        if isinstance(value, dict) and to_text(step) in value:
            value = value[to_text(step)]
        elif isinstance(value, list) and _INDEX.fullmatch(key) and -len(value) <= int(key) < len(value):
            value = value[int(key)]
        else:
            keys = "".join((*value, key)) if isinstance(value, dict) else key
            is_known = not (isinstance(value, Ref) or isinstance(step, float) or "${" in keys)
            return Unknown(f"there is no `{key[:60]}` in the value", is_absent=is_known)
    return value


def nested_bodies(body: Body, name: str) -> list[Body]:
    """Return the nested blocks of a type, or the objects that represent them in JSON."""
    nested = [block.body for block in body.blocks if block.type == name]
    if (argument := body.attributes.get(name)) is None:
        return nested
    for item in argument.items if argument.kind == "list" else [argument]:
        if item.kind == "object":
            attributes = {str(key.value): value for key, value in item.pairs if key.kind == "literal"}
            nested.append(Body(item.line, item.column, attributes))
    return nested


def is_dynamic(body: Body, name: str) -> bool:
    """Return whether blocks of this type are generated by a `dynamic` block."""
    return any(block.type == "dynamic" and block.labels == [name] for block in body.blocks)
