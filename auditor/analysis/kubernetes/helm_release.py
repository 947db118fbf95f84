"""Reads `helm_release` resources of Terraform. Expressions are not evaluated: their values are OPEN."""

from collections.abc import Iterator

from auditor.analysis.kubernetes.installation import HELM_RELEASE
from auditor.analysis.kubernetes.objects import Object
from auditor.analysis.kubernetes.releases import FILE
from auditor.analysis.kubernetes.values import OPEN
from auditor.readers.text import scalars
from auditor.readers.text.document import Document
from auditor.readers.text.hcl.tree import Body, Expr
from auditor.readers.text.yaml import Node, TextError

_READING = frozenset({"file", "templatefile"})
_WRAPPING = frozenset(
    {"yamlencode", "jsonencode", "sensitive", "nonsensitive", "tostring", "tobool", "tolist", "toset", "tomap"}
)


def objects(document: Document) -> Iterator[Object]:
    """Return the releases in a Terraform file, except those with `count = 0`. Raises TextError."""
    from auditor.readers.text.hcl.cursor import HclError
    from auditor.readers.text.hcl.json_form import parse_json
    from auditor.readers.text.hcl.parse import parse

    try:
        body = parse_json(document.data) if document.uri.endswith(".json") else parse(document.data)
    except HclError as error:
        raise TextError(error.message, error.line) from None
    for block in body.blocks:
        if block.type == "resource" and block.labels[:1] == [HELM_RELEASE]:
            node = _mapping(block.body)
            if node.raw_text_at("count") != "0":
                yield Object("", "", HELM_RELEASE, "", block.labels[-1], node, document)


def _mapping(body: Body) -> Node:
    """Return a block as a mapping. Nested blocks are lists, and the result of a `dynamic` block is OPEN."""
    entries = {name: _value(value) for name, value in body.attributes.items()}
    if (values := body.attributes.get("values")) is not None and values.kind == "list":
        entries["values"] = _node(values, "seq", items=[_file(item) or _value(item) for item in values.items])
    for block in body.blocks:
        if block.type == "dynamic" and block.labels:
            entries[block.labels[0]] = _node(block.body, "str", OPEN)
        elif (blocks := entries.setdefault(block.type, _node(block.body, "seq", items=[]))).items is not None:
            blocks.items.append(_mapping(block.body))
    return _node(body, "map", entries={name: value for name, value in entries.items() if not value.is_null})


def _file(expr: Expr) -> Node | None:
    """Return a reference to a file of values. Templates are read without evaluation."""
    return _node(expr, FILE, _value(expr.items[0]).text) if expr.value in _READING and expr.items else None


def _value(expr: Expr) -> Node:
    if expr.kind == "literal":
        return _constant(expr, expr.value)
    if expr.kind == "template" and all(part.value != "directive" for part in expr.items):
        return _constant(expr, "".join(_value(part).text or OPEN for part in expr.items))
    if expr.kind == "list":
        return _node(expr, "seq", items=[_value(item) for item in expr.items])
    if expr.kind == "object" and all(key.kind == "literal" for key, _ in expr.pairs):
        return _node(expr, "map", entries={str(key.value): _value(value) for key, value in expr.pairs})
    if expr.kind == "call" and expr.value in _WRAPPING and len(expr.items) == 1:
        return _value(expr.items[0])
    if expr.kind == "attr" and expr.value == "module" and expr.items[0].value == "path":
        return _constant(expr, ".")  # the folder of the file
    return _node(expr, "str", OPEN)


def _constant(expr: Expr, value: object) -> Node:
    if not isinstance(value, str):
        text = "null" if value is None else str(value).lower()
        return _node(expr, scalars.resolve_tag(text), text)
    # The location of a heredoc is its first line, that of a YAML block is the line before.
    line = expr.line - 1 if expr.column == 1 and "\n" in value else expr.line
    return Node(line, expr.column, "", "str", value, quoted=True)


def _node(
    at: Expr | Body,
    tag: str,
    text: str = "",
    *,
    entries: dict[str, Node] | None = None,
    items: list[Node] | None = None,
) -> Node:
    return Node(at.line, at.column, "", tag, text, entries=entries, items=items)
