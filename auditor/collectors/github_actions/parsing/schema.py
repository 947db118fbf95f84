"""Load the schema of workflow files from `schema.yaml`.

A type is either a mapping of keys, or a text with alternatives: `word or list of word @job`.

- `text`, `word` (not empty), `boolean`, `number`, `null`, `any`, `=CONSTANT`
- the name of another type
- `list of TYPE` and `map of TYPE` (any keys), at the end: `list of job or call` is a list with both
- `@NAME` lists the contexts and functions that an expression in the value can use
- In a mapping, `KEY!` is required, and `*` stands for any other key.
"""

import functools
import re
from pathlib import Path

import msgspec
from msgspec import Struct

from auditor.readers.text.word_lists import load_table

_CONTAINER = re.compile(r"(?:^| or )(list|map) of (.+)")
SCALARS = frozenset({"text", "word", "boolean", "number", "null", "any"})


class Shape(Struct, eq=False):
    """The type of a value. Alternatives for scalars, lists and mappings are separate."""

    scalars: frozenset[str] = frozenset()
    """Members of SCALARS."""
    constants: frozenset[str] = frozenset()
    """Allowed words, if there is a fixed set."""
    item: Shape | None = None
    """The items of a list. None if a list is not allowed."""
    mappings: tuple[Keys, ...] = ()
    """The alternatives for a mapping. Their required keys distinguish them."""
    contexts: frozenset[str] = frozenset()
    """What expressions can use, in addition to the contexts of the value that contains this one."""


class Keys(Struct, eq=False):
    """The keys of a mapping."""

    name: str = ""
    """The name of the type, such as `job`. Empty for a mapping with any keys."""
    keys: dict[str, Shape] = {}
    required: frozenset[str] = frozenset()
    other: Shape | None = None
    """The values of all other keys. None if there are none."""


class Schema(Struct):
    """The content of `schema.yaml`."""

    workflow: Shape
    workflow_call: Shape
    """The settings of the event `workflow_call`."""
    events: dict[str, frozenset[str]]
    """Event -> the keys that it reads."""


class _Source(Struct):
    contexts: dict[str, str]
    types: dict[str, str | dict[str, str]]
    events: dict[str, str]


@functools.cache
def load_schema() -> Schema:
    """Return the schema."""
    source = msgspec.convert(load_table(Path(__file__).with_name("schema.yaml")), _Source)
    parser = _Parser(source)
    events = {name: frozenset(keys.split()) for name, keys in source.events.items()}
    return Schema(parser.resolve_type("workflow"), parser.resolve_type("workflow-call"), events)


class _Parser:
    def __init__(self, source: _Source) -> None:
        self.source = source
        self.shapes: dict[str, Shape] = {}

    def resolve_type(self, name: str) -> Shape:
        """Return a type by its name. Types can contain themselves."""
        if name in self.shapes:
            return self.shapes[name]
        shape = self.shapes[name] = Shape()
        definition = self.source.types[name]
        if isinstance(definition, str):
            parsed = self.parse(definition)
            for field in shape.__struct_fields__:
                setattr(shape, field, getattr(parsed, field))
            return shape
        keys = Keys(name, required=frozenset(key[:-1] for key in definition if key.endswith("!")))
        shape.mappings = (keys,)
        keys.keys = {key.removesuffix("!"): self.parse(text) for key, text in definition.items() if key != "*"}
        keys.other = self.parse(definition["*"]) if "*" in definition else None
        return shape

    def parse(self, text: str) -> Shape:
        """Return the type that a text describes."""
        kinds, _, contexts = text.partition(" @")
        shape = Shape(contexts=frozenset(self.source.contexts[contexts].lower().split()) if contexts else frozenset())
        container = _CONTAINER.search(kinds)
        if container is not None:
            value = self.parse(container[2])
            if container[1] == "list":
                shape.item = value
            else:
                shape.mappings = (Keys(other=value),)
            kinds = kinds[: container.start()]
        for kind in kinds.split(" or ") if kinds else ():
            if kind.startswith("="):
                shape.constants |= {kind[1:]}
            elif kind in SCALARS:
                shape.scalars |= {kind}
            else:
                other = self.resolve_type(kind)
                shape.scalars |= other.scalars
                shape.constants |= other.constants
                shape.contexts |= other.contexts
                shape.item = shape.item or other.item
                shape.mappings += other.mappings
        return shape
