"""Parse bodies and expressions. Each function moves the cursor forward, so parsing takes linear time."""

from auditor.readers.text.hcl.cursor import Cursor, HclError
from auditor.readers.text.hcl.strings import parse_heredoc, parse_string
from auditor.readers.text.hcl.tree import Block, Body, Expr
from auditor.readers.text.yaml import TextError, decode_utf8

MAX_BYTES = 1024 * 1024
MAX_OPERATORS = 200
_LEVELS = {"||": 1, "&&": 2, "==": 3, "!=": 3, "<": 4, ">": 4, "<=": 4, ">=": 4, "+": 5, "-": 5, "*": 6, "/": 6, "%": 6}
_CONSTANTS = {"true": True, "false": False, "null": None}


def parse(data: bytes) -> Body:
    """Parse a file. Raises HclError with the line."""
    if len(data) > MAX_BYTES:
        raise HclError(f"larger than {MAX_BYTES // 1024} KiB", 0)
    try:
        c = Cursor(decode_utf8(data))
    except TextError as error:
        raise HclError(error.message, error.line) from None
    if "\r" in c.text and "\n" not in c.text:
        raise HclError(
            "unsupported line breaks (carriage returns only); save the file with Unix or Windows line breaks", 1
        )
    body = _parse_body(c, "")
    if c.pos < len(c.text):
        raise c.fail("unexpected `}`")
    return body


def _parse_body(c: Cursor, close: str) -> Body:
    body = Body(*c.place())
    c.enter()
    while True:
        c.space(lines=True)
        if c.pos >= len(c.text) or c.peek() == "}":
            break
        name = c.name()
        if not name:
            raise c.fail("expected an argument or a block")
        c.space()
        if c.peek() == "=" and c.peek(2) != "==":
            c.pos += 1
            if name in body.attributes:
                raise c.fail(f"duplicate argument `{name[:60]}`")
            body.attributes[name] = parse_expression(c, lines=False)
        else:
            body.blocks.append(_parse_block(c, name))
        c.space()
        if not (c.pos >= len(c.text) or c.peek() in "\n}"):
            raise c.fail("unexpected text after an argument")
    c.leave()
    if close and c.peek() != close:
        raise c.fail("unclosed block")
    return body


def _parse_block(c: Cursor, kind: str) -> Block:
    labels = []
    while not c.skip("{"):
        if c.peek() == '"':
            parts = parse_string(c, parse_expression)
            if parts.kind != "literal":
                raise c.fail("a block label must be a plain string")
            labels.append(str(parts.value))
        elif name := c.name():
            labels.append(name)
        else:
            raise c.fail("missing `{` after the block type and labels")
        c.space()
        if len(labels) > 8:
            raise c.fail("more than 8 labels in a block")
    body = _parse_body(c, "}")
    c.pos += 1
    return Block(kind, labels, body)


def parse_expression(c: Cursor, *, lines: bool) -> Expr:
    """Parse an expression. With `lines`, it can continue after a line break, as it can inside brackets.

    The whitespace after it is skipped too.
    """
    c.enter()
    first = _parse_binary(c, 1, lines)
    if c.skip("?"):
        then = parse_expression(c, lines=lines)
        c.expect(":")
        first = Expr("if", first.line, first.column, items=[first, then, parse_expression(c, lines=lines)])
    c.leave()
    return first


def _parse_binary(c: Cursor, level: int, lines: bool) -> Expr:
    left = _parse_unary(c, lines)
    count = 0
    while True:
        c.space(lines=lines)
        operator = next((o for o in (c.peek(2), c.peek(1)) if o in _LEVELS), "")
        if not operator or _LEVELS[operator] < level:
            return left
        count += 1
        if count > MAX_OPERATORS:
            raise c.fail(f"more than {MAX_OPERATORS} operators in an expression")
        c.pos += len(operator)
        left = Expr(
            "operator", left.line, left.column, operator, [left, _parse_binary(c, _LEVELS[operator] + 1, lines)]
        )


def _parse_unary(c: Cursor, lines: bool) -> Expr:
    c.space(lines=lines)
    line, column = c.place()
    if c.peek() in {"!", "-"}:
        operator = c.peek()
        c.pos += 1
        c.enter()
        inner = _parse_unary(c, lines)
        c.leave()
        return Expr("operator", line, column, operator, [inner])
    return _parse_steps(c, _parse_primary(c))


def _parse_steps(c: Cursor, term: Expr) -> Expr:
    """Parse `.name`, `[key]`, `.*` and `[*]` after a term."""
    for _ in range(MAX_OPERATORS):
        c.space()
        if c.peek(3) == "...":
            return term
        if c.skip("."):
            name = c.name() or c.digits()
            if not name and c.skip("*"):
                term = Expr("other", term.line, term.column, "splat", [term])
                continue
            if not name:
                raise c.fail("missing name after `.`")
            term = Expr("attr", term.line, term.column, name, [term])
        elif c.skip("["):
            c.space(lines=True)
            if c.skip("*"):
                c.space(lines=True)
                term = Expr("other", term.line, term.column, "splat", [term])
            else:
                term = Expr("index", term.line, term.column, items=[term, parse_expression(c, lines=True)])
            c.expect("]")
        else:
            return term
    raise c.fail(f"more than {MAX_OPERATORS} steps in a reference")


def _parse_primary(c: Cursor) -> Expr:
    line, column = c.place()
    char = c.peek()
    if char == '"':
        return parse_string(c, parse_expression)
    if c.peek(2) == "<<":
        return parse_heredoc(c, parse_expression)
    if c.skip("("):
        inner = parse_expression(c, lines=True)
        c.expect(")")
        return inner
    if c.skip("["):
        return _parse_list(c, line, column)
    if c.skip("{"):
        return _parse_object(c, line, column)
    if char.isdigit():
        return Expr("literal", line, column, c.number())
    name = c.name()
    if not name:
        raise c.fail("missing value")
    if name in _CONSTANTS:
        return Expr("literal", line, column, _CONSTANTS[name])
    while c.skip("::"):
        name += "::" + c.name()
    c.space()
    if c.skip("("):
        return Expr("call", line, column, name, _parse_items(c, ")"))
    return Expr("name", line, column, name)


def _parse_items(c: Cursor, close: str) -> list[Expr]:
    items: list[Expr] = []
    while True:
        c.space(lines=True)
        if c.skip(close):
            return items
        item = parse_expression(c, lines=True)
        if c.skip("..."):
            item = Expr("other", item.line, item.column, "expansion", [item])
            c.space(lines=True)
        items.append(item)
        if not c.skip(",") and c.peek() != close:
            raise c.fail(f"expected `,` or `{close}`")


def _parse_list(c: Cursor, line: int, column: int) -> Expr:
    if _is_for(c):
        return _parse_for(c, "]", line, column)
    return Expr("list", line, column, items=_parse_items(c, "]"))


def _parse_object(c: Cursor, line: int, column: int) -> Expr:
    if _is_for(c):
        return _parse_for(c, "}", line, column)
    pairs: list[tuple[Expr, Expr]] = []
    while True:
        c.space(lines=True)
        if c.skip("}"):
            return Expr("object", line, column, pairs=pairs)
        is_plain_key = c.peek() != "("
        key = parse_expression(c, lines=False)
        if is_plain_key and key.kind == "name":
            key = Expr("literal", key.line, key.column, key.value)
        if c.peek() not in {"=", ":"}:
            raise c.fail("missing value after a key")
        c.pos += 1
        pairs.append((key, parse_expression(c, lines=False)))
        if c.pos >= len(c.text):
            raise c.fail("unclosed `{`")
        if not c.skip(",") and c.peek() not in "\n}":
            raise c.fail("expected a line break or `}`")


def _is_for(c: Cursor) -> bool:
    c.space(lines=True)
    return c.peek(3) == "for" and c.peek(4)[3:] in {" ", "\t", "\n", "\r"}


def _parse_for(c: Cursor, close: str, line: int, column: int) -> Expr:
    """Parse `for NAME, NAME in EXPRESSION : VALUE if CONDITION`.

    In braces, it has `KEY => VALUE`, and can have `...` at the end to group values by key.
    """
    c.pos += 3
    names: list[str] = []
    for _ in range(2):
        c.space(lines=True)
        names.append(c.name())
        if not names[-1]:
            raise c.fail("missing name after `for`")
        c.space(lines=True)
        if not c.skip(","):
            break
    c.expect("in")
    items = [parse_expression(c, lines=True)]
    c.expect(":")
    element = parse_expression(c, lines=True)
    key = Expr("literal", element.line, element.column)
    if close == "}":
        c.expect("=>")
        key, element = element, parse_expression(c, lines=True)
    is_grouped = close == "}" and c.skip("...")
    c.space(lines=True)
    if c.skip("if"):
        items.append(parse_expression(c, lines=True))
    c.expect(close)
    return Expr(
        "group" if is_grouped else "map" if close == "}" else "for", line, column, tuple(names), items, [(key, element)]
    )
