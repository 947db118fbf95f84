"""Try the edits of a step in memory, so that none is printed that would damage a file."""

import itertools
import os
import re
from collections.abc import Iterator, Sequence

from auditor.collect.starter.files import TextFile, count_indent
from auditor.collect.starter.step import Edit, Step, Unsupported
from auditor.collect.starter.team import Team
from auditor.model.record import group_by
from auditor.readers.text import yaml
from auditor.readers.text.yaml import Node

_ANCHOR = r"(?:^ *|[:-] +)&([\w.-]+)(?: |$)"


def try_edits(step: Step, team: Team) -> None:
    """Remove the edits that are already made. Raises Unsupported if the others would damage a file."""
    step.edits = [
        each
        for each in step.edits
        if each.action != "replace" or list(each.lines) != team.read(each.path).lines[each.first - 1 : each.last]
    ]
    exact = (each for each in step.list_edits() if each.action != "describe")
    for path, edits in group_by(exact, lambda edit: edit.path).items():
        file, name = team.read(path), os.path.relpath(path)
        for earlier, later in itertools.pairwise(edits):
            if later.action == "replace" and later.first <= earlier.last:
                hint = "Give each image its own job."
                raise Unsupported(f"{name}:{later.first}: two edits of the starter would change this line.", hint)
        if file.documents:
            _check_anchors(file, edits, name)
            if _count_mistakes(_apply(file, edits)) > _count_mistakes(file.text):
                hint = "Write the file in block style, with each command under `|`."
                raise Unsupported(f"{name}: the file would be invalid YAML after the edits of the starter.", hint)


def _check_anchors(file: TextFile, edits: Sequence[Edit], name: str) -> None:
    """Raise Unsupported if an edit changes a value that an alias repeats elsewhere."""
    for first, line in enumerate(file.lines, 1):
        anchor = re.search(_ANCHOR, line)
        if anchor is None or f"*{anchor[1]}" not in file.text:
            continue
        indent = count_indent(line)
        last = file.find_end(first, indent)
        for edit in (each for each in edits if each.first <= last and each.last >= first):
            if edit.action == "replace" or edit.last < last or _is_nested(edit.lines[0], line):
                reason = f"{name}:{first}: an edit of `&{anchor[1]}` would also change each `*{anchor[1]}`."
                raise Unsupported(reason, "Replace these aliases with their values.")


def _is_nested(line: str, parent: str) -> bool:
    """Return whether a line continues the value of another one. A list can have the indentation of its key."""
    is_item = line.lstrip().startswith("- ") and not parent.lstrip().startswith("- ")
    return count_indent(line) + is_item > count_indent(parent)


def _apply(file: TextFile, edits: Sequence[Edit]) -> str:
    lines = list(file.lines)
    for edit in reversed(edits):
        lines[edit.first - (edit.action == "replace") : edit.last] = edit.lines
    return "\n".join(lines) + "\n"


def _count_mistakes(text: str) -> float:
    """Return the number of repeated keys, or infinity for invalid YAML."""
    try:
        return sum(len(node.duplicates) for document in yaml.parse(text) for node in _walk(document))
    except yaml.TextError:
        return float("inf")


def _walk(node: Node) -> Iterator[Node]:
    yield node
    for child in node.items or (node.entries or {}).values():
        yield from _walk(child)
