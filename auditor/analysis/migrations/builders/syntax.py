"""Convert the syntax trees of several languages to the same expressions."""

import re
from importlib import import_module
from itertools import pairwise
from typing import TYPE_CHECKING

from msgspec import Struct
from msgspec.structs import replace

from auditor.analysis.migrations.actions import shorten
from auditor.analysis.migrations.builders.frameworks import TABLE
from auditor.analysis.migrations.syntax_trees import line_of, parse, source_of

if TYPE_CHECKING:
    from tree_sitter import Node

_GRAMMARS = {"cs": ("c_sharp", "language"), "exs": ("elixir", "language"), "php": ("php", "language_php")}
_KINDS = {node: kind for kind, nodes in TABLE.nodes.items() for node in nodes.split()}
_SETUP = (
    r"""["'](?:@babel|core-js|dotenv|module-alias|reflect-metadata|source-map-support|ts-node|tsconfig-paths)["'/]"""
)
"""Packages that are imported for their side effects, and use no database."""
_HIDDEN_CODE = {
    "base_clause": re.compile(r"\Aextends\s+(?![\w\\]*\b(?:Abstract)?Migration\Z)\S"),
    "export_clause": re.compile(r"\bas\s+(?:up|default)\b"),
    "expression_statement": re.compile(rf"\Arequire\((?!{_SETUP})"),
    "import_statement": re.compile(rf"""\Aimport\s*(?:\{{\s*\}}\s*from\s*)?(?!{_SETUP})["']"""),
}
"""Nodes that can replace or extend the forward function: a base class in PHP, an alias, and another script."""
_ESCAPES = {"n": "\n", "r": "\r", "t": "\t", "\n": ""}


class Expression(Struct, frozen=True):
    """An expression or statement. `nodes` in `frameworks.yaml` describes the `parts` of each `kind`."""

    kind: str
    line: int
    text: str = ""
    parts: list[Expression] = []


def parse_file(path: str, text: str) -> Expression:
    """Return the code of a file. Raises ValueError or RecursionError if it is invalid or exceeds a limit."""
    package, function = _GRAMMARS.get(path.rpartition(".")[2], ("typescript", "language_typescript"))
    return _convert(parse(text, getattr(import_module(f"tree_sitter_{package}"), function)()))


def _children(node: Node | None) -> list[Node]:
    return [child for child in node.named_children if not _is_ignored(child)] if node else []


def _is_ignored(node: Node) -> bool:
    return _KINDS.get(node.type) == "ignored" and not _hides_code(node)


def _hides_code(node: Node) -> bool:
    return node.type in _HIDDEN_CODE and _HIDDEN_CODE[node.type].search(source_of(node)) is not None


def _field(node: Node, *names: str) -> Node | None:
    return next(filter(None, map(node.child_by_field_name, names)), None)


def _convert(node: Node) -> Expression:
    kind, line = _KINDS.get(node.type, "unknown"), line_of(node)
    kind = "unknown" if _hides_code(node) else kind
    if kind in {"name", "constant", "text", "atom", "escape", "unknown"}:
        return _leaf(kind, line, source_of(node))
    if kind == "function":
        return _function(node)
    types = [_field(node, "type"), _field(node, "name") if kind == "sequence" else None]
    children = [child for child in _children(node) if child not in types]
    parts = [_convert(child) for child in (children[:1] if kind == "first" else children)]
    if node.type in {"heredoc_body", "nowdoc_body"}:  # line breaks are between the nodes
        breaks = [after.start_point.row - before.end_point.row for before, after in pairwise(children)]
        parts = [
            item
            for count, part in zip([0, *breaks], parts, strict=False)
            for item in (Expression("text", line, "\n" * count), part)
        ]
    if kind in {"first", "pair"} and len(parts) == 1:
        return parts[0]
    return _combine(node, kind, [_in_context(node, part) for part in parts])


def _leaf(kind: str, line: int, text: str) -> Expression:
    if kind == "escape" and (text[1:] in _ESCAPES or not text[1:2].isalnum()):
        return Expression("text", line, _ESCAPES.get(text[1:], text[1:]))
    if kind == "atom":
        return Expression("text", line, text.strip().strip(":"))
    return Expression(kind, line, shorten(text) if kind == "unknown" else text.lstrip("\\") if kind == "name" else text)


def _combine(node: Node, kind: str, parts: list[Expression]) -> Expression:
    line = line_of(node)
    match kind, parts:
        case "operator", _:
            return _operator(source_of(_field(node, "operator")), line, parts)
        case "macro", [target, *rest]:
            return _macro(target, [item for part in rest for item in (part.parts if part.kind == "list" else [part])])
        case "call", [*target, arguments]:
            callee = target[0] if len(target) == 1 else Expression("member", target[1].line, "", target)
            if arguments.kind == "join" and "${" in source_of(_field(node, "arguments")):  # the tag binds the values
                arguments = Expression("computed", line, "", arguments.parts)
            values = arguments.parts if arguments.kind == "list" else [arguments]
            return Expression("call", callee.line, "", [callee, *values])
        case "member", [Expression("member", _, "class constant access expression"), Expression("name", _, "value")]:
            kind = "computed"  # the value of an enum in PHP, which is never null
        case "member", [_, name]:
            line = name.line
        case "new", _ if name_node := _field(node, "type"):
            parts = [Expression("name", line, source_of(name_node)), *parts]
        case "record", _ if sum(child.type == "=" for child in node.children) * 2 == len(parts):
            keys = [Expression("text", line, key.text) for key in parts[::2]]
            kind, parts = (
                "list",
                [Expression("pair", line, "", [*pair]) for pair in zip(keys, parts[1::2], strict=True)],
            )
        case "list", [items] if _field(node, "type"):  # C#: `new string[] { ... }`
            return items
        case "assign", _ if source_of(_field(node, "operator")) not in {"", "="}:
            kind = "modify"
        case "loop", [items, variable, body] if node.type == "foreach_statement" and not _field(node, "left"):
            parts = [variable, items, body]
        case "loop", _ if source_of(_field(node, "operator")) == "in":
            parts[1] = Expression("computed", line, "", [parts[1]])
        case "pair", [key, value] if (
            key.kind == "name" and node.type != "array_element_initializer" and key.text[:1] != "$"
        ):
            parts = [Expression("text", line, key.text), value]
        case "shorthand", _:
            kind, parts = "pair", [Expression(item, line, source_of(node)) for item in ("text", "name")]
        case "join", _ if node.type == "sigil" and source_of(node)[1] not in "sS":
            kind = "computed"
    return Expression(kind, line, node.type.replace("_", " "), parts)


def _in_context(parent: Node, code: Expression) -> Expression:
    """Convert code whose meaning depends on the node around it."""
    match parent.type, code.kind, code.parts:
        case "class_body", "define" | "declare", [name, *rest]:  # a variable can have the same name as a property
            return replace(code, parts=[replace(name, text=f".{name.text}"), *rest])
        case "variable_declaration", "declare", [Expression("name"), _] if parent.children[0].type == "var":
            return replace(code, kind="assign")  # in JavaScript, it can overwrite a variable outside of its block
        case "do_block" | "else_block", "name", _:  # a call in Elixir needs no parentheses
            return Expression("call", code.line, "", [code])
    return code


def _operator(operator: str, line: int, parts: list[Expression]) -> Expression:
    match operator, parts:
        case "|>", [value, Expression("call", _, _, [callee, *arguments])]:
            return _macro(callee, [value, *arguments])
        case "@", [Expression("call", _, _, [name, value])]:
            return Expression("declare", line, "", [Expression("name", line, f"@{name.text}"), value])
        case "@", [name]:
            return Expression("name", line, f"@{name.text}")
        case "+" | "." | "<>", [_, _]:
            return Expression("join", line, operator, parts)
    kind = {"=": "declare", "|>": "unknown", "&": "unknown", "delete": "unknown"}.get(operator, "computed")
    return Expression("branch" if operator in {"&&", "||", "??", "and", "or"} else kind, line, operator, parts)


def _function(node: Node) -> Expression:
    line, declared, body = line_of(node), _field(node, "parameters", "parameter"), _field(node, "body")
    parameters = _children(declared) if declared and declared.child_count else [declared] if declared else []
    # A default value can contain a call. The whole parameter is then an unknown expression.
    names = [
        None if "(" in source_of(_field(item, "value")) else _field(item, "pattern", "name") for item in parameters
    ]
    parts = [_convert(name or item) for name, item in zip(names, parameters, strict=True)]
    code = _convert(body) if body else Expression("unknown", line, "abstract")
    parts.append(code if code.kind == "block" else Expression("return", line, "", [code]))
    function, name = Expression("function", line, "", parts), source_of(_field(node, "name"))
    if not name or node.type == "function_expression":
        return function
    return Expression("define", line, "", [Expression("text", line, name), function])


def _macro(target: Expression, arguments: list[Expression]) -> Expression:
    """Convert a call in Elixir, in which definitions and conditions are calls too."""
    line = target.line
    match target.text, arguments:
        case ("use", [Expression("name", _, "Ecto.Migration")]) | ("import" | "alias" | "require", _):
            return Expression("sequence", line)
        case "defmodule", [_, body]:
            return Expression("sequence", line, "", body.parts)
        case "def" | "defp", [head, body]:
            name, *parameters = head.parts if head.kind == "call" else [head]
            function = Expression("function", line, "", [*parameters, body])
            return Expression("define", line, "", [Expression("text", line, name.text), function])
        case "for", [Expression("computed", _, "<-", [variable, items]), body]:
            return Expression("loop", line, "", [variable, items, body])
        case "execute", [forward, _]:  # the second argument runs only in a rollback
            arguments = [forward]
        case "if" | "unless", _:
            return Expression("branch", line, "", arguments)
        case "create" | "create_if_not_exists" | "alter" | "drop" | "drop_if_exists" | "rename", [
            Expression("call", _, _, [name, first, *options]),
            *rest,
        ]:
            kind = "column" if target.text == "rename" and len(rest) > 1 else name.text
            target = Expression("name", line, f"{target.text.partition('_')[0]}_{kind}")
            arguments = [first, *(options or [Expression("list", line)]), *rest]
    arguments = [Expression("function", line, "", [item]) if item.kind == "block" else item for item in arguments]
    return Expression("call", line, "", [target, *arguments])
