"""The effects of a statement on a schema, in the same form for every migration language."""

import re
from typing import Literal

from msgspec import Struct, structs

from auditor.words import OMITTED

Verb = Literal[
    "create",
    "drop",
    "rename",
    "add column",
    "drop column",
    "rename column",
    "column",
    "type",
    "required",
    "optional",
    "default",
    "no default",
    "unwritable",
    "add value",
    "drop value",
    "rename value",
    "empty",
    "overwrite",
    "fill",
    "copy",
    "constraint",
    "call",
]
"""`column`: replace the complete definition of a column; `unwritable`: only the database can write the column from now
on; `empty`: delete all rows; `overwrite`: write the same value to a column in all rows; `fill`: copy values from other
columns to a column; `copy`: copy rows from `to` to `name`; `constraint`: a key, a check or an index, which is only
recorded; `call`: run a stored program, from a query if `kind` is `function`, or with a separate statement if it is
`procedure`."""

TAKES = frozenset(
    {"drop", "rename", "drop column", "rename column", "empty", "overwrite", "drop value", "rename value"}
)
"""Actions that make calls of a stored program destructive."""

MADE_UP = "_made_up_"
"""Placeholder in SQL for text that is only known at run time."""

GENERATED = "generated"
"""`what` of a new table with columns that are only known at run time, or of `no default` if the new default may be
NULL."""

_QUOTES = re.compile(r'"([^"]*)"|`([^`]*)`|\[([^\]]*)\]')


class Opaque(Exception):
    """The effect of a statement is unknown. The message contains the reason."""


class UnknownChange(Opaque):
    """An operation changes the schema or rows in an unknown way, but runs no unread code or SQL."""


class _PartlyCompared(Struct, frozen=True):
    """A record with fields that do not affect comparisons."""

    def _compared(self) -> tuple[object, ...]:
        raise NotImplementedError

    def __eq__(self, other: object) -> bool:
        return isinstance(other, _PartlyCompared) and self._compared() == other._compared()

    def __ne__(self, other: object) -> bool:
        return not self == other

    def __hash__(self) -> int:
        return hash(self._compared())


class Type(_PartlyCompared, frozen=True):
    """A column type. `name`: its name in `datatypes.py`, "" if unknown; `sizes`: the length, or precision and scale;
    `values`: the values of an inline enum; `is_class`: `name` is an unread class, which can stand for any type."""

    name: str = ""
    sizes: tuple[int, ...] = ()
    values: tuple[str, ...] = ()
    is_class: bool = False
    storage: str = ""
    """`json` or `jsonb`, which are the same type for code. "" for other types."""

    def _compared(self) -> tuple[object, ...]:
        return self.name, self.sizes, self.values, self.is_class


class Column(_PartlyCompared, frozen=True):
    """A column of a table or view."""

    name: str
    type: Type = Type()
    required: bool = False
    """Whether the column is NOT NULL."""
    has_default: bool = False
    """Whether the column gets a value if an insert omits it."""
    writable: bool = True
    """Whether statements can set the column."""
    computed: bool = False
    """Whether the values are calculated from other columns of the row."""
    reads: frozenset[str] = frozenset()
    """The functions and sequences that the default or the calculation uses, as in `Action.reads`."""
    unread_default: bool = False
    """Whether the default comes from unread code, and may therefore be NULL. `has_default` is then false."""

    @property
    def may_have_default(self) -> bool:
        return self.has_default or self.unread_default

    def _compared(self) -> tuple[object, ...]:
        return structs.astuple(structs.replace(self, reads=frozenset()))


class Action(_PartlyCompared, frozen=True):
    """A change to an object in the schema."""

    verb: Verb
    kind: str
    """The type of the object, such as table, view, enum, routine or trigger."""
    name: str
    """The name of the object in lower case, without quotes and default schemas."""
    column: str = ""
    to: str = ""
    """The new name, or the source of copied rows."""
    columns: tuple[Column, ...] = ()
    """The columns of the object, or the arguments of a routine."""
    type: Type = Type()
    lenient: bool = False
    """Whether the statement has IF EXISTS or IF NOT EXISTS, or depends on a condition, such as whether the object
    exists."""
    cascade: bool = False
    replace: bool = False
    open: bool = False
    """Whether the object can have more columns than `columns`. For a routine, whether the arguments are unknown."""
    reads: frozenset[str] = frozenset()
    """The names in the query of a view or in a default. A function is `NAME()`, and also has the number of its
    arguments in the parentheses. A type or a sequence is `::NAME`."""
    of: str = ""
    """The only table in the query of a view, if its rows can be written through the view."""
    values: tuple[str, ...] = ()
    """The values of an enum, or the constants in a check or in the bounds of a partition."""
    what: str = ""
    """A detail, such as `CHECK` or `DETACH PARTITION`."""
    slow: str = ""
    does: tuple[Action, ...] = ()
    """The actions of a stored program, if its whole body can be read."""
    some: bool = False
    """Whether a condition on the values of rows can exclude rows from the copy."""
    of_model: str = ""
    """The Django model and field that the object belongs to, such as `user.mail`."""

    def _compared(self) -> tuple[object, ...]:
        return structs.astuple(structs.replace(self, does=(), of_model=""))

    @property
    def object(self) -> str:
        """Return the name of the changed object, such as `users`, or `users.mail` for a column."""
        return f"{self.name}.{self.column}" if self.column else self.name


_ADDS = frozenset({"create", "add value", "constraint", "optional", "default", "fill", "copy"})


def is_made_up(action: Action) -> bool:
    """Return whether an action changes or removes an object with a name that is only known at run time."""
    return action.verb not in _ADDS and any(MADE_UP in name for name in (action.name, action.column, action.to))


def normalize_name(name: str) -> str:
    """Return a name in lower case, without quotes, blanks and the default schema."""
    bare = _QUOTES.sub(lambda match: match[1] or match[2] or match[3] or "", re.sub(r"\s*\.\s*", ".", name.strip()))
    return join_qualified_name(bare.split("."))


def join_qualified_name(parts: list[str]) -> str:
    """Join the parts of a name in lower case, without the default schema."""
    lower = [name.lower() for name in parts if name]
    return ".".join(lower[1:] if len(lower) > 1 and lower[0] in {"public", "dbo", "main"} else lower)


MAX_QUOTED, _MAX_SCANNED = 60, 2000
_DATA = re.compile(
    r"(?P<name>(?:\b(?i:add|column|constraint|drop|exists|from|index|into|on|table|type|update|view"
    r"""|rename(?: +\S+){0,2} +to) +|\.)["`]\w+["`])"""
    r"|(?i:(?<=\bvalues\s)|(?<=\bvalues)\(|(?<=\bidentified by\s)).+"
    r"""|(?P<quote>['"`])(?:\\.|(?P=quote){2}|(?!(?P=quote)).)*+(?P=quote)?"""
    r"|(?P<tag>\$\w*\$).*?(?:(?P=tag)|\Z)|(?:--|# |//)[^\n]*|/\*.*?(?:\*/|\Z)|\b(?:\d[\d.-]{3,}|0x)\w*",
    re.DOTALL,
)
"""Rows, passwords, strings, comments and long numbers. A quoted name after a keyword is none of them."""


def remove_data(text: str) -> str:
    """Return a statement in one line, with `…` for its data, which can be secret or personal."""
    return " ".join(_DATA.sub(lambda match: match["name"] or OMITTED, text[:_MAX_SCANNED]).split())


def shorten(code: str) -> str:
    """Return the beginning of parsed code for messages. Its unquoted words are names."""
    return remove_data(code)[:MAX_QUOTED]


def set_default(table: str, column: Column) -> Action:
    """Return the action that gives a column the default of its definition."""
    if column.unread_default:
        return Action("no default", "table", table, column.name, what=GENERATED)
    return Action("default" if column.has_default else "no default", "table", table, column.name)
