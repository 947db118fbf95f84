"""Load `frameworks.yaml`, and detect the framework and the database of migrations."""

import re
from functools import cache
from pathlib import Path

from msgspec import Struct, convert

from auditor.readers.text.word_lists import load_table


class Framework(Struct, frozen=True):
    """A migration framework. `frameworks.yaml` describes the fields."""

    suffixes: list[str]
    marker: str
    forward: list[str]
    arguments: list[str] = []
    this: str = ""
    names: str = "javascript"
    dialect: str = ""


class Rule(Struct, frozen=True):
    """The effect of a method. `frameworks.yaml` describes the fields."""

    verb: str
    parameters: list[str]
    fields: dict[str, object]
    returns: str


class _Table(Struct, frozen=True):
    frameworks: dict[str, Framework]
    dialects: dict[str, str]
    drivers: dict[str, str]
    nodes: dict[str, str]
    options: dict[str, str]
    types: dict[str, str]
    receivers: dict[str, dict[str, str]]


TABLE = convert(load_table(Path(__file__).with_name("frameworks.yaml")), _Table)
CONSTANTS = {"true": True, "false": False, "null": None, "nil": None, "undefined": None}


@cache
def rules_of(receiver: str) -> dict[str, Rule]:
    """Return the rules of a receiver by the names of its methods, in lower case."""
    rules: dict[str, Rule] = {}
    for text, methods in TABLE.receivers.get(receiver, {}).items():
        if text == "include":
            rules |= rules_of(methods)
            continue
        effect, _, returns = text.partition(" > ")
        verb, *words = effect.split()
        pairs = [word.split("=") for word in words if "=" in word]
        fields: dict[str, object] = {key: CONSTANTS.get(value, value) for key, value in pairs}
        rule = Rule(verb, [word for word in words if "=" not in word], fields, returns)
        rules |= dict.fromkeys(methods.lower().split(), rule)
    return rules


def find_framework(path: str, text: str) -> Framework | None:
    """Return the framework that a file uses, None if it is not supported."""
    candidates = (item for item in TABLE.frameworks.values() if path.rpartition(".")[2] in item.suffixes)
    return next((item for item in candidates if re.search(item.marker, text)), None)


def defines_migration(path: str, text: str) -> bool:
    """Return whether a file seems to have a forward function. An index only lists the functions of other files."""
    pattern = r"(?:exports\.|(?<![\w.>$]))[uU]p ?[(:=]|(?:[{,]|\bas)\s*up\s*[,}]|\bdef (?:up|change)\b"
    return not path.rpartition("/")[2].startswith("index.") and re.search(pattern, text) is not None


def detect_dialect(texts: dict[str, str], drivers: frozenset[str]) -> str:
    """Return the dialect of migrations, "" if it is unknown. `drivers`: the dialects that their project names."""
    counts = {
        name: sum(bool(re.search(words, text)) for text in texts.values()) for name, words in TABLE.dialects.items()
    }
    if any(counts.values()):
        dialect = max(counts, key=counts.__getitem__)
        return "" if drivers and (dialect == "postgres") != ("postgres" in drivers) else dialect
    if candidates := drivers - {"sqlite"} or drivers:  # beside another database, SQLite is usually for tests
        return min(candidates) if len(candidates) == 1 else ""
    return next((found.dialect for path, text in texts.items() if (found := find_framework(path, text))), "")
