"""The nodes of an HCL tree. Lines and columns begin at 1."""

from typing import Any

from msgspec import Struct


class Expr(Struct):
    """An expression. The other fields depend on `kind`:

    - `literal`: `value` is a text, a number, True, False or None
    - `template`: `items` are its parts
    - `list`: `items`
    - `object`: `pairs`
    - `name`: `value` is the name, such as `var`
    - `attr`: `items` is [base], `value` the name of the attribute
    - `index`: `items` is [base, key]
    - `call`: `value` is the function, `items` are its arguments
    - `if`: `items` is [condition, then, else]
    - `operator`: `value` is the operator, `items` are its operands
    - `for`: `value` are the names, `items` is [collection] or [collection, condition], `pairs` is [(null, element)]
    - `map`: `for` in braces, with the key in `pairs`
    - `group`: `map` with `...`
    - `other`: a splat expression or template directive, which is not evaluated
    """

    kind: str
    line: int
    column: int
    value: Any = None
    items: list[Expr] = []
    pairs: list[tuple[Expr, Expr]] = []


class Body(Struct):
    """The content of a file or block: attributes by name, and blocks in their order."""

    line: int
    column: int
    attributes: dict[str, Expr] = {}
    blocks: list[Block] = []


class Block(Struct):
    type: str
    labels: list[str]
    body: Body
