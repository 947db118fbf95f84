"""Renders Go templates of YAML as far as their data is known, and keeps the line of each value.

An unknown value becomes OPEN. If a condition is unknown, all of its branches are kept.
"""

import re
from collections.abc import Iterator, Mapping
from typing import Any

from msgspec import Struct
from msgspec.structs import replace

from auditor.analysis.kubernetes import template_functions as functions
from auditor.analysis.kubernetes.template_functions import MAX_DEPTH, MAX_TEXT, UNKNOWN, PartialMapping, Variables
from auditor.analysis.kubernetes.template_syntax import Action, Text, parse_template, split_action
from auditor.analysis.kubernetes.values import OPEN
from auditor.readers.text.node_builder import with_lines
from auditor.readers.text.yaml import Node, TextError, parse

MAX_STEPS = 100_000
_RELEASE = re.compile(r"(?<![\w)])\.Release\.")


class Rendered(Struct, frozen=True):
    """The output of a template."""

    documents: list[Node]
    is_certain: bool
    """Whether unknown expressions only insert values, and cannot add or remove lines."""
    insertions: list[int]
    """Lines in which unknown expressions can add lines."""


def render(text: str, data: Mapping[str, Any], first_line: int = 1) -> Rendered:
    """Return the YAML documents of a template. Raises TextError."""
    output = _Output(keeps_release="Release" not in data)
    output.write_all(parse_template(text, first_line), {"$": [data], ".": [data]}, 0)
    lines = [line for line, _ in output.origins]
    try:
        documents = parse("".join(output.parts))
    except TextError as error:
        raise TextError(error.message, lines[min(max(error.line, 1), len(lines)) - 1]) from None
    if not output.is_certain:
        branches = [branch for _, branch in output.origins]
        documents = [_open_conditional_values(document, document, branches) for document in documents]
    if lines != list(range(1, len(lines) + 1)):
        for document in documents:
            document.plain()  # raises TextError if aliases make it too large to copy
        documents = [with_lines(document, lines) for document in documents]
    return Rendered(documents, output.is_certain, output.insertions)


def render_text(text: str, data: Mapping[str, Any]) -> str:
    """Return the output of a template for a single value."""
    output = _Output(keeps_release=False)
    output.write_all(parse_template(text, 1), {"$": [data], ".": [data]}, 0)
    return "".join(output.parts) if output.is_certain else OPEN


def _open_conditional_values(node: Node, holder: Node, branches: list[int]) -> Node:
    """Return a tree with OPEN for each scalar that an unknown condition adds to its mapping or list, the `holder`."""
    if node.entries:
        return replace(
            node, entries={key: _open_conditional_values(value, node, branches) for key, value in node.pairs()}
        )
    if node.items:
        return replace(node, items=[_open_conditional_values(item, node, branches) for item in node.items])
    own, outer = (branches[min(each.line, len(branches)) - 1] for each in (node, holder))
    is_conditional = node.kind == "scalar" and not node.is_null and own not in {0, outer}
    return replace(node, tag="str", text=OPEN) if is_conditional else node


class _Output:
    """The text that a template has produced."""

    def __init__(self, *, keeps_release: bool) -> None:
        """`keeps_release`: leave expressions with `.Release` for a later pass."""
        self.parts: list[str] = []
        self.origins = [(1, 0)]
        """For each line: its line in the template, and the number of the uncertain branch that contains it, or 0."""
        self.is_certain = True
        self.insertions: list[int] = []
        self._keeps_release = keeps_release
        self._is_blank = True
        self._branch = self._steps = self._size = 0

    def write_all(self, items: list[Text | Action], variables: Variables, depth: int) -> None:
        """Write texts and actions. Raises TextError beyond the limits."""
        for item in items:
            self._steps += 1
            if self._steps > MAX_STEPS or self._size > 4 * MAX_TEXT or depth > 3 * MAX_DEPTH:
                raise TextError("the template is too large to evaluate", item.line)
            if isinstance(item, Text):
                self._write(item.text, item.line, 1)
            elif not item.text.startswith("/*"):
                self._write_action(item, variables, depth)

    def _write(self, text: str, line: int, step: int = 0) -> None:
        self.parts.append(text)
        self._size += len(text)
        for number, part in enumerate(text.split("\n")):
            if number:
                self.origins.append((0, 0))
                self._is_blank = True
            if self._is_blank:
                self.origins[-1] = (line + number * step, self._branch)
                self._is_blank = not part.strip()

    def _write_action(self, action: Action, variables: Variables, depth: int) -> None:
        keyword, names, operator, expression = split_action(action)
        value = functions.evaluate(expression, variables)
        if keyword in {"define", "block"}:
            return
        if keyword:
            self._write_block(action, value, variables, depth + 1)
        elif operator == ":=":
            variables[names[0]] = [value]
        elif operator:
            variables.setdefault(names[0], [UNKNOWN])[0] = UNKNOWN if self._branch else value
        elif self._keeps_release and _RELEASE.search(expression) and "`" not in expression and not action.is_alone:
            self._write(f"{{{{ {expression} }}}}", action.line)
        elif not functions.is_unknown(text := functions.to_text(value)):
            self._write(text, action.line)
        else:
            if action.is_alone:
                self.is_certain = False
                self.insertions.append(action.line)
            self._write(action.before + ("" if action.is_alone else text) + action.after, action.line)

    def _write_block(self, action: Action, value: Any, variables: Variables, depth: int) -> None:
        keyword, names, _, _ = split_action(action)
        is_met = functions.truth(value)
        if keyword == "range" and value and (isinstance(value, PartialMapping) or not isinstance(value, list | dict)):
            is_met = None
        if is_met is False:
            self.write_all(action.otherwise, dict(variables), depth)
            return
        outer = self._branch
        if is_met is None:
            self.is_certain = self.is_certain and not action.is_alone
            self._write("" if action.is_alone else OPEN, action.line)
            self._branch = self._steps
        for key, item in _iterations(value) if keyword == "range" else [(UNKNOWN, value)]:
            inner = variables | {name: [part] for name, part in zip(reversed(names), (item, key), strict=False)}
            self.write_all(action.body, inner if keyword == "if" else inner | {".": [item]}, depth)
        if is_met is None:
            self._branch = -self._steps
            self.write_all(action.otherwise, dict(variables), depth)
        self._branch = outer


def _iterations(value: Any) -> Iterator[tuple[Any, Any]]:
    """Yield the keys and values of `range`, or one unknown pair."""
    if isinstance(value, list):
        yield from enumerate(value)
    elif isinstance(value, dict) and value:
        yield from sorted(value.items(), key=lambda pair: str(pair[0]))
    else:
        yield UNKNOWN, UNKNOWN
