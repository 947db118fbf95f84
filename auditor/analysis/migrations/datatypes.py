"""Column types with the same names for all databases, and their compatibility with existing code."""

import re

from auditor.analysis.migrations.actions import Column, Type
from auditor.readers.text.word_lists import WordLists

_LISTS = WordLists(__file__, "datatypes.yaml")

_WHOLE = {"tinyint": 1, "smallint": 2, "mediumint": 3, "int": 4, "bigint": 8}
_UNSIGNED = " unsigned"
_REAL = {"real": 4, "double": 8}
_EXACT = {"real": _WHOLE["mediumint"], "double": _WHOLE["int"]}
"""The largest type of whole numbers whose values a floating-point type stores exactly."""
_DIGITS = {"tinyint": 3, "smallint": 5, "mediumint": 7, "int": 10, "bigint": 19}
_ENDLESS = 2**32 - 1
_TEXTS = {
    "tinytext": 255,
    "smalltext": 2**16 - 1,
    "text": _ENDLESS,
    "mediumtext": 2**24 - 1,
    "longtext": _ENDLESS,
    "citext": _ENDLESS,
}
_BYTES = {"tinyblob": 255, "smallblob": 2**16 - 1, "blob": _ENDLESS, "mediumblob": 2**24 - 1, "longblob": _ENDLESS}
_NAMES = _LISTS.mapping("synonyms")
_STANDARD = frozenset({*_NAMES.values(), *_WHOLE, *_TEXTS, *_BYTES, "array", "date", "enum", "interval", "time"})
_WRITTEN = re.compile(r"\s*([A-Za-z_][\w ]*?)\s*(?:\(([^)]*)\))?\s*(unsigned)?\s*(\[\s*\d*\s*\])?\s*\Z", re.IGNORECASE)


def type_by_name(name: str, sizes: tuple[int, ...] = (), values: tuple[str, ...] = (), *, many: bool = False) -> Type:
    """Return the type for the name that a database uses. `many`: return an array of this type."""
    low = name.lower()
    low = _NAMES.get(low, low)
    if low in _WHOLE or low in _REAL or low in {"timestamp", "timestamptz", "time", "timetz"}:
        sizes = ()  # how it is shown, or fractions of a second
    return Type(low + "[]" * many, sizes, values, storage=name.lower() if low == "json" else "")


def type_by_class(name: str, sizes: tuple[int, ...] = ()) -> Type:
    """Return the type for the name of a class, which a project or library can define."""
    kind = type_by_name(name, sizes)
    return Type(kind.name, kind.sizes, is_class=kind.name not in _STANDARD, storage=kind.storage)


def parse_type(text: str) -> Type:
    """Parse a type in a changelog, such as `varchar(9)` or `java.sql.Types.VARCHAR(9)`."""
    match = _WRITTEN.match(text.replace("java.sql.Types.", ""))
    if match is None:
        return Type()
    sizes = tuple(int(size) for size in re.findall(r"\d+", match[2] or ""))
    return type_by_name(f"{match[1]} unsigned" if match[3] else match[1], sizes, many=match[4] is not None)


_SIZED = {"tiny", "medium", "long"}
"""Size prefixes of MySQL's text and blob types. In comparisons with these types, `text` and `blob` hold 64 KiB."""


def fits(old: Type, new: Type) -> bool | None:
    """Return whether code that reads and writes a column of type `old` also works with type `new`. Returns None if
    either type is unknown."""
    for plain in ("text", "blob"):
        sized_names = {f"{size}{plain}" for size in _SIZED}
        if {old.name, new.name} & sized_names:
            old, new = (
                Type(f"small{plain}") if column_type.name == plain else column_type for column_type in (old, new)
            )
    if old == new:
        return True
    if not old.name or not new.name or (old.name != new.name and (old.is_class or new.is_class)):
        return None
    if old.name.endswith("[]") and new.name.endswith("[]"):
        return fits(Type(old.name[:-2], old.sizes), Type(new.name[:-2], new.sizes))
    if old.name in _REAL and new.name in _REAL:
        return _REAL[new.name] >= _REAL[old.name]
    before, after = (column_type.name.removesuffix(_UNSIGNED) for column_type in (old, new))
    if before in _WHOLE and after in _WHOLE:
        larger = _WHOLE[after] - _WHOLE[before]
        if old.name.endswith(_UNSIGNED) == new.name.endswith(_UNSIGNED):
            return larger >= 0
        return larger > 0 and old.name.endswith(_UNSIGNED)
    if before in _WHOLE and new.name in _REAL:
        return _WHOLE[before] <= _EXACT[new.name]
    if before in _WHOLE and new.name == "numeric" and not any(new.sizes[1:]):  # a scale would add decimals
        return _numbers((_DIGITS[before] + old.name.endswith(_UNSIGNED),), new.sizes)
    if old.name == new.name == "numeric":
        return _numbers(old.sizes, new.sizes)
    if new.name == "enum":
        return old.name == "enum" and set(old.values) <= set(new.values)
    if (length := _length(old)) is not None and (room := _length(new)) is not None:
        return new.name != "char" or old.name == "char" if room >= length else False
    if old.name in {"varbinary", *_BYTES} and new.name in {"varbinary", *_BYTES}:
        return _BYTES.get(new.name, _first_size(new)) >= _BYTES.get(old.name, _first_size(old))
    if old.name == new.name:
        return not new.sizes or (bool(old.sizes) and len(old.sizes) == len(new.sizes) and new.sizes >= old.sizes)
    if {old.name, new.name} == {"boolean", "tinyint"}:  # MySQL has one for the other
        return True
    # the values of an enum are written and read as texts, so a text takes its place
    return old.name == "enum" and new.name != "char" and (_length(new) or -1) >= max(map(len, old.values), default=0)


def _numbers(old: tuple[int, ...], new: tuple[int, ...]) -> bool:
    if not new:
        return True
    if not old:
        return False
    before, after = (*old, 0)[:2], (*new, 0)[:2]
    return after[1] >= before[1] and after[0] - after[1] >= before[0] - before[1]


def _length(column_type: Type) -> int | None:
    """Return the maximum number of characters in a text type, None for other types."""
    if column_type.name in _TEXTS:
        return _TEXTS[column_type.name]
    return _first_size(column_type) if column_type.name in {"varchar", "char"} else None


def _first_size(column_type: Type) -> int:
    return column_type.sizes[0] if column_type.sizes else 1 if column_type.name == "char" else _ENDLESS


_CASTS = (
    ("smallint", "int", "bigint", "numeric", "real", "double"),
    ("date", "timestamp", "timestamptz"),
    ("char", "varchar", "text", "varchar", "char"),
)
"""In the call of a routine, PostgreSQL converts each type to the types after it."""


def takes_calls(old: tuple[Column, ...] | None, new: tuple[Column, ...] | None) -> bool:
    """Return whether a call with the arguments `old` also works for a routine with the arguments `new`. Returns True
    if either is unknown."""
    if old is None or new is None:
        return True
    if len(new) < len(old) or any(not argument.has_default for argument in new[len(old) :]):
        return False
    return all(
        _casts(old_argument.type.name, new_argument.type.name)
        for old_argument, new_argument in zip(old, new, strict=False)
    )


# upstream: postgres/postgres src/include/catalog/pg_cast.dat, since 14
def _casts(old: str, new: str) -> bool:
    return old == new or new.startswith("any") or any(old in row and new in row[row.index(old) :] for row in _CASTS)
