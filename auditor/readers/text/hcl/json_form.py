"""Parse the JSON syntax of Terraform into the same tree as the native syntax."""

from auditor.readers.text import scalars
from auditor.readers.text.hcl.parse import parse_expression
from auditor.readers.text.hcl.strings import parse_template
from auditor.readers.text.hcl.tree import Block, Body, Expr
from auditor.readers.text.yaml import Node, TextError, decode_utf8, parse

_LABELS = {
    "resource": 2,
    "data": 2,
    "module": 1,
    "variable": 1,
    "output": 1,
    "provider": 1,
    "locals": 0,
    "terraform": 0,
}
"""Block type -> number of its labels."""
MAX_BYTES = 1024 * 1024


def parse_json(data: bytes) -> Body:
    """Parse a `.tf.json` or `.tfvars.json` file. Raises TextError, HclError."""
    if len(data) > MAX_BYTES:
        raise TextError(f"larger than {MAX_BYTES // 1024} KiB")
    documents = parse(decode_utf8(data))
    if len(documents) != 1 or documents[0].entries is None:
        raise TextError("not a single JSON object", 1)
    body = Body(1, 1)
    for key, value in documents[0].pairs():
        if key in _LABELS:
            _add_blocks(body, key, value, [], _LABELS[key])
        elif key != "//":
            body.attributes[key] = convert_value(value)
    return body


def _add_blocks(body: Body, kind: str, node: Node, labels: list[str], label_count: int) -> None:
    for item in node.items if node.items is not None else [node]:
        if label_count:
            for key, value in item.pairs():
                _add_blocks(body, kind, value, [*labels, key], label_count - 1)
        elif item.entries is not None:
            inner = Body(
                item.line, item.column, {key: convert_value(value) for key, value in item.pairs() if key != "//"}
            )
            body.blocks.append(Block(kind, labels, inner))


def convert_value(node: Node) -> Expr:
    """Convert a JSON value to an expression. Texts are templates."""
    if node.entries is not None:
        pairs = [(Expr("literal", value.line, value.column, key), convert_value(value)) for key, value in node.pairs()]
        return Expr("object", node.line, node.column, pairs=pairs)
    if node.items is not None:
        return Expr("list", node.line, node.column, items=[convert_value(item) for item in node.items])
    if node.quoted or node.tag == "str":
        return parse_template(node.text, parse_expression, node.line, node.column)
    return Expr("literal", node.line, node.column, scalars.parse_scalar(node.tag, node.text))
