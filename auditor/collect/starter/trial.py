"""Try the edits of a step in memory, so that one that would damage a file becomes an instruction."""

import re
from collections.abc import Iterator, Sequence

from msgspec.structs import replace

from auditor.collect.starter.files import TextFile, count_indent
from auditor.collect.starter.step import Edit, Step
from auditor.collect.starter.team import Team
from auditor.model.record import group_by
from auditor.readers.text import yaml
from auditor.readers.text.yaml import Node

_ANCHOR = r"(?:^ *|[:-] +)&([\w.-]+)(?: |$)"


def try_edits(step: Step, team: Team) -> None:
    """Remove the edits that are already made, and turn those into instructions that would damage a file."""
    step.edits = [
        each
        for each in step.edits
        if each.action != "replace" or list(each.lines) != team.read(each.path).lines[each.first - 1 : each.last]
    ]
    edits, step.edits = step.list_edits(), []
    for path, same_file in group_by(edits, lambda edit: edit.path).items():
        placed: list[Edit] = []
        for edit in same_file:
            if edit.action == "describe":
                step.edits.append(edit)
            elif reason := _find_damage(team.read(path), placed, edit):
                text = f"{edit.text} {reason} Adapt this text by hand:"
                step.edits.append(replace(edit, action="describe", text=text))
            else:
                placed.append(edit)
        step.edits += placed


def _find_damage(file: TextFile, earlier: Sequence[Edit], edit: Edit) -> str:
    """Return why an edit cannot be pasted after the earlier ones, "" if it can."""
    if earlier and edit.action == "replace" and edit.first <= earlier[-1].last:
        return "Another edit also changes this line."
    is_template = any(each.name == "templates" and each.with_name("Chart.yaml").is_file() for each in file.path.parents)
    if is_template or not file.documents:  # with quotes around its expressions, a template can look like YAML
        return ""
    for first, line in enumerate(file.lines[: edit.last], 1):
        anchor = re.search(_ANCHOR, line)
        if anchor and f"*{anchor[1]}" in file.text and edit.first <= file.find_end(first, count_indent(line)):
            return f"An edit of `&{anchor[1]}` can also change each `*{anchor[1]}`."
    if _count_mistakes(_apply(file, [*earlier, edit])) > _count_mistakes(file.text):
        return "If you paste this edit, the file is invalid YAML."
    return ""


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
