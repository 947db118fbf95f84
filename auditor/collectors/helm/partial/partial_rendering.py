"""Render the templates of a chart without Helm, as far as their values are known.

An unknown value becomes UNKNOWN. If a condition is unknown, all of its branches are written, and their lines are marked.
"""

import json
import re
import sys
from collections.abc import Callable, Iterable, Mapping
from typing import Any

from auditor.analysis.kubernetes import template_functions as functions
from auditor.analysis.kubernetes.template_functions import MAX_TEXT, UNKNOWN, PartialMapping, Variables, is_unknown
from auditor.analysis.kubernetes.template_syntax import Action, Text, parse_template, split_action
from auditor.readers.text.yaml import TextError

POSSIBLE = f"{UNKNOWN}\1"
"""Marks a line that an unknown condition can omit."""
INDENTED = f"{UNKNOWN}\2"
"""Marks unknown text whose lines are all indented, so that it cannot start another object."""
MAX_STEPS = 300_000
MAX_DEPTH = 40
_SETS_METADATA = re.compile(r"^\s*set \$?\.Values(?:\.\w+){1,9}\.(?:annotations|labels) ")
"""A change that selects neither objects nor images. The Ingress of `helm create` has one."""
_CHANGES_MAPPING = re.compile(
    r"(?<![\w.$\"-])(?:set|unset|merge|mergeOverwrite|mustMerge\w*)\s(?!\s*(?:\(?dict\b|\((?:deepCopy|mustDeepCopy)\b))"
)
_CHECKSUM = re.compile(r"\|\s*sha256sum\b")
type Items = list[Text | Action]


def _exact(function: Callable[..., Any]) -> Callable[..., Any]:
    return lambda *arguments: UNKNOWN if any(map(is_unknown, arguments)) else function(*arguments)


def _indent(width: int, text: str) -> str:
    mark = INDENTED if width else ""
    return "\n".join(" " * min(width, 200) + line + (mark if is_unknown(line) else "") for line in text.split("\n"))


def _quote(value: Any) -> str:
    text = functions.to_text(value)
    return json.dumps(UNKNOWN if POSSIBLE in text else text)


_FUNCTIONS: Mapping[str, Callable[..., Any]] = {
    "fail": lambda _message: "",
    "indent": _indent,
    "nindent": lambda width, text: "\n" + _indent(width, text),
    "quote": _quote,
    "replace": _exact(lambda old, new, text: text.replace(old, new) if len(text) * len(new) < MAX_TEXT else UNKNOWN),
    "tpl": lambda text, _data: text if isinstance(text, str) and "{{" not in text else UNKNOWN,
    "trim": str.strip,
    "trimPrefix": _exact(lambda prefix, text: text.removeprefix(prefix)),
    "trimSuffix": _exact(lambda suffix, text: text.removesuffix(suffix)),
    "trunc": _exact(lambda length, text: text[:length] if length >= 0 else text[length:]),
}


class _Output:
    """A text, and for each of its lines the line of the template."""

    def __init__(self) -> None:
        self.lines = [""]
        self.origins = [1]
        self.certain_lines = sys.maxsize
        """The number of lines before the current branch, if its condition is unknown."""

    def write(self, text: str, line: int, step: int = 0) -> None:
        for number, part in enumerate(text.split("\n")):
            if number:
                self.lines.append("")
                self.origins.append(line)
            is_first = bool(part.strip()) and not self.lines[-1].strip()
            self.lines[-1] += part
            if is_first:
                self.origins[-1] = line + number * step
            if len(self.lines) > self.certain_lines and part.strip():
                self.lines[-1] += POSSIBLE


class Renderer:
    """Renders the templates of one chart and its subcharts."""

    def __init__(self, templates: Iterable[str], *, trusts_mappings: bool = True) -> None:
        """`templates`: the texts with definitions, of which later ones win. `trusts_mappings`: whether `dict` has a
        known result."""
        self.changes_mappings = False
        """Whether a template used a function such as `set`, whose effect on the values was ignored."""
        self._steps = self._depth = 0
        self._definitions: dict[str, Items] = {}
        for text in templates:
            for item in parse_template(text) if "define" in text else ():
                if isinstance(item, Action) and split_action(item)[0] == "define":
                    self._definitions[split_action(item)[3].strip('"` ')] = item.body
        self._functions: dict[str, Callable[..., Any]] = dict(_FUNCTIONS, include=self._include, template=self._include)
        if trusts_mappings:
            self._functions["dict"] = lambda *parts: PartialMapping(zip(parts[::2], parts[1::2], strict=True))

    def render(self, text: str, data: Mapping[str, Any]) -> list[tuple[str, int]]:
        """Return the lines of the output, each with its line in the template. Raises TextError beyond the limits."""
        output = self._render(parse_template(text), data)
        return list(zip(output.lines, output.origins, strict=True))

    def _render(self, items: Items, data: Any) -> _Output:
        output = _Output()
        variables: Variables = {name: [function] for name, function in self._functions.items()}
        self._write_all(items, variables | {"$": [data], ".": [data]}, output)
        return output

    def _include(self, name: str, data: Any = None) -> str:
        if name not in self._definitions or self._depth > MAX_DEPTH // 2:
            return UNKNOWN
        return "\n".join(self._render(self._definitions[name], data).lines)

    def _write_all(self, items: Items, variables: Variables, output: _Output) -> None:
        self._depth += 1
        self._steps += 1
        try:
            for item in items:
                if self._steps > MAX_STEPS or self._depth > MAX_DEPTH:
                    raise TextError("the template is too large to evaluate", item.line)
                if isinstance(item, Text):
                    self._write(item.text, item.line, output, 1)
                elif not item.text.startswith("/*"):
                    self._write_action(item, variables, output)
        finally:
            self._depth -= 1

    def _write(self, text: str, line: int, output: _Output, step: int = 0) -> None:
        self._steps += 1 + len(text) // 100
        output.write(text, line, step)

    def _write_action(self, action: Action, variables: Variables, output: _Output) -> None:
        keyword, names, operator, expression = split_action(action)
        if keyword == "define":
            return
        self._steps += 1
        self.changes_mappings |= _CHANGES_MAPPING.search(_SETS_METADATA.sub("", expression)) is not None
        is_opaque = keyword == "block" or _CHECKSUM.search(expression)
        value = UNKNOWN if is_opaque else functions.evaluate(expression, variables)
        self._steps += len(value) // 100 if isinstance(value, str) else 0
        if keyword in {"if", "with", "range"}:
            self._write_block(action, value, variables, output)
        elif operator == ":=":
            variables[names[0]] = [value]
        elif operator:
            variables.setdefault(names[0], [UNKNOWN])[0] = value
        else:
            text = functions.to_text(value)
            if not action.is_alone and is_unknown(text) and "\n" in text and INDENTED not in text:
                text = UNKNOWN  # the branches of a definition for one value
            may_start_line = action.is_alone and text == UNKNOWN and bool(output.lines[-1].strip())
            self._write(action.before + text if may_start_line else text, action.line, output)

    def _write_block(self, action: Action, value: Any, variables: Variables, output: _Output) -> None:
        keyword, names, operator, _ = split_action(action)
        is_met = functions.truth(value)
        iterations: list[tuple[Any, Any]] = [(UNKNOWN, value)]
        if keyword == "range" and is_met is not False:
            if isinstance(value, PartialMapping) or not isinstance(value, list | dict):
                is_met, iterations = None, [(UNKNOWN, UNKNOWN)]
            else:
                iterations = list(enumerate(value)) if isinstance(value, list) else [*value.items()]
        certain_lines, separator = output.certain_lines, ""
        if is_met is None:
            indentation = "" if output.lines[-1].strip() else output.lines[-1]
            separator = f"\n{POSSIBLE}\n{indentation}" if action.is_alone else UNKNOWN
            output.certain_lines = min(certain_lines, len(output.lines))
            output.write(separator, action.line)
        for name in names if operator == "=" else ():
            variables.setdefault(name, [UNKNOWN])[0] = UNKNOWN
        for key, item in iterations if is_met is not False else ():
            inner = variables | {name: [part] for name, part in zip(reversed(names), (item, key), strict=False)}
            self._write_branch(action.body, inner if keyword == "if" else inner | {".": [item]}, output, is_met)
        if not is_met:
            output.write(separator, action.line)
            self._write_branch(action.otherwise, dict(variables), output, is_met)
        output.write(separator.rstrip(" \t"), action.line)
        output.certain_lines = certain_lines

    def _write_branch(self, items: Items, variables: Variables, output: _Output, is_met: bool | None) -> None:
        """Write a branch. Outer variables that it changes become unknown if its condition is unknown."""
        before = [(cell, cell[0]) for cell in variables.values()] if is_met is None else []
        self._write_all(items, variables, output)
        for cell, value in before:
            if cell[0] is not value:
                cell[0] = UNKNOWN
