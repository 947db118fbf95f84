"""What a remediation says to paste, laid over a file as a reader would: maps are merged, lists of named things by name,
everything else is replaced."""

import re
from collections.abc import Mapping
from pathlib import Path

import yaml

NAMES = ("name", "type", "from_job")
"""By which of its keys an entry of a list is known."""


def paste(block: str, file: Path, at: list[str | int] | str | None = None) -> None:
    """Lay `block` over `file`.

    `at` leads to a place of a YAML or JSON file: keys, and the number or name of a list's entry; a file of several
    documents is a list of them. In any file it may be a regular expression instead: the block stands for what it
    matches, indented like it. Without `at` a YAML block is merged at the root, any other text is put at the end; a file
    that is not there is made."""
    if not file.exists():
        file.parent.mkdir(parents=True, exist_ok=True)
        file.write_text(block + "\n")
    elif isinstance(at, str):
        file.write_text(_replaced(file.read_text(), at, block))
    elif file.suffix in {".yaml", ".yml", ".json"}:
        documents = list(yaml.compose_all(file.read_text(), yaml.SafeLoader))
        if len(documents) > 1:
            documents = yaml.SequenceNode("tag:yaml.org,2002:seq", documents)
            documents = _merged_at(documents, at or [], yaml.compose(block, yaml.SafeLoader)).value
        else:
            documents = [_merged_at(documents[0], at or [], yaml.compose(block, yaml.SafeLoader))]
        file.write_text(yaml.serialize_all(documents, Dumper=yaml.SafeDumper))
    else:
        file.write_text(file.read_text().rstrip("\n") + "\n" + block + "\n")


def _replaced(text: str, pattern: str, block: str) -> str:
    match = re.search(pattern, text, re.MULTILINE)
    assert match, f"{pattern} is not in the file"
    before = text[: match.start()] + match[0][: len(match[0]) - len(match[0].lstrip())]
    margin = before.rpartition("\n")[2]
    return before + block.replace("\n", "\n" + " " * len(margin)) + text[match.end() :]


def _merged_at(node: yaml.Node, at: list[str | int], patch: yaml.Node) -> yaml.Node:
    if not at:
        return merged(node, patch)
    place = _place(node, at[0])
    if isinstance(node, yaml.MappingNode):
        key, value = node.value[place]
        node.value[place] = key, _merged_at(value, at[1:], patch)
    else:
        node.value[place] = _merged_at(node.value[place], at[1:], patch)
    return node


def _place(node: yaml.Node, step: str | int) -> int:
    if isinstance(node, yaml.SequenceNode) and isinstance(step, int):
        return step
    known = (
        [key.value for key, _ in node.value]
        if isinstance(node, yaml.MappingNode)
        else [_name(item) for item in node.value]
    )
    assert str(step) in known, f"{step} is not among {known}"
    return known.index(str(step))


def merged(node: yaml.Node, patch: yaml.Node) -> yaml.Node:
    """A node of a document with a patch laid over it. Nodes and no values: `on` stays a word, and "1" a text."""
    if isinstance(node, yaml.MappingNode) and isinstance(patch, yaml.MappingNode):
        new = {key.value: (key, value) for key, value in patch.value}
        kept = [(key, merged(value, new.pop(key.value)[1]) if key.value in new else value) for key, value in node.value]
        return yaml.MappingNode(node.tag, [*kept, *new.values()])
    if isinstance(node, yaml.SequenceNode) and isinstance(patch, yaml.SequenceNode) and patch.value:
        if all(map(_name, patch.value)):
            return yaml.SequenceNode(node.tag, _merged_by_name(node.value, patch.value))
        if len(node.value) == len(patch.value) == 1:
            return yaml.SequenceNode(node.tag, [merged(node.value[0], patch.value[0])])
    return patch


def _merged_by_name(items: list[yaml.Node], patches: list[yaml.Node]) -> list[yaml.Node]:
    new = {_name(patch): patch for patch in patches}
    kept = [merged(item, new.pop(_name(item))) if _name(item) in new else item for item in items]
    return [*kept, *new.values()]


def _name(node: yaml.Node) -> str:
    known = {key.value: value.value for key, value in node.value} if isinstance(node, yaml.MappingNode) else {}
    return next((known[name] for name in NAMES if isinstance(known.get(name), str)), "")


def fill_in(block: str, values: Mapping[str, str]) -> str:
    """Return a block with values in place of `FILL_IN_NAME`. A value of several lines is indented like its placeholder."""

    def replace(match: re.Match[str]) -> str:
        return match[1] + values[match[2]].strip().replace("\n", "\n" + match[1]) if match[2] in values else match[0]

    return re.sub(r"( *)FILL_IN_([A-Z_]+)", replace, block)
