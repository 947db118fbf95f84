"""Read typed values of rollout objects like the API server and the controllers, and collect the values that they
reject."""

import re
from collections.abc import Iterable

from msgspec import UNSET, Struct

from auditor.analysis.rollouts import Item, find_node
from auditor.model.record import Remark, RemarkCause
from auditor.readers.text.validation_rules import ValidationRule, describe_value, find_violations
from auditor.readers.text.yaml import Node
from auditor.words import sentence

MAX_NUMBER = 2**31
SERVED = {"argoproj.io": "argoproj.io/v1alpha1", "flagger.app": "flagger.app/v1beta1"}
"""The only version in which each API group was ever served."""
_DURATION_PART = re.compile(r"([0-9]{1,9}(?:\.[0-9]{0,9})?|\.[0-9]{1,9})(ns|us|µs|ms|s|m|h)")
_SECONDS = {"ns": 1e-9, "us": 1e-6, "µs": 1e-6, "ms": 1e-3, "s": 1.0, "m": 60.0, "h": 3600.0}


class Defects(Struct):
    """Problems for which the controller or the API server rejects an object."""

    item: Item
    remarks: list[Remark] = []

    def add(self, message: str, node: Node, cause: RemarkCause = UNSET) -> None:
        self.remarks.append(Remark(message=message, cause=cause, at=self.item.at(node)))

    def check_rules(self, table: Iterable[ValidationRule[Node]], spec: Node | None) -> None:
        """Add the problems that a table of rules finds."""
        for message, node in find_violations(table, spec, spec) if spec is not None else ():
            self.add(message, node)

    def read_integer(self, node: Node | None, name: str, default: int = 0) -> int:
        """Return an integer. Other values are a defect and count as missing."""
        if node is None or node.is_null:
            return default
        value = node.plain() if node.kind == "scalar" and node.tag == "int" else None
        if not isinstance(value, int) or abs(value) > MAX_NUMBER:
            actual = f"{'the string ' if node.tag == 'str' else ''}`{describe_value(node)}`"
            self.add(sentence(f"{name} is {actual}, not an integer"), node)
            return default
        return value


def mappings(node: Node | None, *path: str) -> list[Node]:
    """Return the mappings in the list at a path."""
    return [item for item in node.children(*path) if item.kind == "map"] if node is not None else []


def find_version_errors(item: Item) -> list[Remark]:
    """Return a remark if the object has an API version that no cluster serves, because then it is not applied."""
    api_version, served_version = find_node(item.node, "apiVersion"), SERVED.get(item.group)
    if api_version is None or served_version is None or api_version.text == served_version:
        return []
    return [
        Remark(
            message=(
                f"{item.kind} `{item.name}` is not applied, because clusters serve {served_version}, not "
                f"{describe_value(api_version)}."
            ),
            at=item.at(api_version),
        )
    ]


def parse_duration(text: str) -> float | None:
    """Parse a Go duration (`30s`, `1h30m`) and return the seconds, or None if it is invalid."""
    parts, sign = (text[1:], -1.0) if text[:1] == "-" else (text.removeprefix("+"), 1.0)
    if parts == "0":
        return 0.0
    total, position = 0.0, 0
    while position < len(parts):
        match = _DURATION_PART.match(parts, position)
        if match is None or len(parts) > 60:
            return None
        total += float(match[1]) * _SECONDS[match[2]]
        position = match.end()
    return sign * total if parts else None


def parse_pause(node: Node) -> float | None:
    """Return the seconds of a pause, which can be a number, digits or a duration."""
    if node.kind != "scalar" or node.tag in {"float", "bool", "null"}:
        return None
    if node.text[-1:].isascii() and node.text[-1:].isdigit():
        try:
            return float(int(node.text)) if len(node.text) < 12 else None
        except ValueError:
            return None
    return parse_duration(node.text)
