"""Load the descriptions in `catalog/`, and find the tool of a program or action."""

import functools
import os
from collections.abc import Callable, Iterator, Mapping
from importlib import import_module
from pathlib import Path
from typing import Any

import msgspec
from msgspec.structs import asdict, replace

from auditor.analysis.tools.schema import INPUT_FIELDS, Description, Rows, Rule, Trait
from auditor.analysis.tools.templates import list_names
from auditor.readers.text.word_lists import parse_table

FOLDER = Path(__file__).with_name("catalog")
_EXAMPLES = (b"\nexamples:", b"\naction_examples:")
"""The last keys of a file. Only tests read them."""
_TRAITS_OF_DEPLOYERS: tuple[Trait, ...] = ("changes_services", "deploying_options", "package_program", "rolls_back")
"""The traits that a description without a hook has if one of its commands deploys."""
_EMPTY = Rule()


class Tool:
    """A description whose rows are complete. `name`: the name of its file."""

    def __init__(self, name: str, description: Description) -> None:
        self.name, self.description = name, description
        self.values = {key: names.split() for key, names in description.values.items()}
        self.options = frozenset(each for names in self.values.values() for each in names if each.startswith("-"))
        """The options that take a value."""
        commands = [(key.split(), rules) for key, rules in _list_rules(description.commands, description.defaults)]
        self.commands = sorted(commands, key=lambda each: (each[0] == ["*"], -len(each[0]), each[0].count("*")))
        """The words and rows of each subcommand, in the order of precedence."""
        self.actions = {key.lower(): rules for key, rules in _list_rules(description.actions, _EMPTY)}
        self.plugins = dict(_list_rules(description.plugins, _EMPTY))
        self.unlisted = replace(description.defaults, effect="unknown", runs="")
        """The row for other subcommands."""
        self.is_evaluated = bool(description.hook) or any(rule.is_described for _, rules in commands for rule in rules)
        """Whether the effects of its programs are described, and not only properties of unknown commands."""
        deploys = any(rule.effect == "deploy" for _, rules in commands for rule in rules)
        self._traits = {*description.traits, *(_TRAITS_OF_DEPLOYERS if deploys and not description.hook else ())}
        self.may_deploy = deploys or self.has("verbs") or "subcommands" in description.lists
        self.has_dockerfiles = any(rule.build_context for _, rules in commands for rule in rules)

    @functools.cached_property
    def input_options(self) -> frozenset[str]:
        """The options in the templates for inputs, and others that can precede their operands. They take a value."""
        rules = (self.unlisted, *(rule for _, rows in self.commands for rule in rows))
        texts = {getattr(rule, name) for rule in rules for name in INPUT_FIELDS}
        names = (name for text in texts for name in list_names(text) if name.startswith("-"))
        return frozenset({*names, *self.words("options of inputs")})

    def has(self, trait: Trait) -> bool:
        return trait in self._traits

    def words(self, name: str) -> list[str]:
        """Return an entry of `lists`, [] if it is missing."""
        return self.description.lists.get(name, "").split()


def split_key(key: str) -> list[str]:
    """Return the subcommands or actions in a key."""
    return [name.strip() for name in key.split(",")]


def _list_rules(entries: Mapping[str, Rows], defaults: Rule) -> Iterator[tuple[str, list[Rule]]]:
    for key, entry in entries.items():
        rows = [Rule(effect=entry)] if isinstance(entry, str) else [entry] if isinstance(entry, Rule) else entry
        rules = rows if defaults is _EMPTY else [_complete(row, defaults) for row in rows]
        for name in split_key(key):
            yield name, rules


def _complete(row: Rule, defaults: Rule) -> Rule:
    """Add the defaults to a row. A command that only reads does not wait unless its own row says so."""
    own = {name: value for name, value in asdict(row).items() if value or (name, row.effect) == ("waits", "observe")}
    return replace(defaults, **own)


class _Catalog:
    """The built-in descriptions, and the name of the file for each program, action and key."""

    def __init__(self, documents: Mapping[str, dict[str, Any]]) -> None:
        self.documents = documents
        self.programs = {program: name for name, each in documents.items() for program in each.get("programs", ())}
        self.actions = {
            action: name
            for name, each in documents.items()
            for key in each.get("actions", ())
            for action in split_key(key)
        }
        self.keys = {variable: name for name, each in documents.items() for variable in each.get("keys", ())}
        self.key_ids = {variable for each in documents.values() for variable in each.get("key_ids", ())}


def list_files() -> list[str]:
    """Return the paths of the built-in descriptions."""
    return sorted(
        f"{folder}/{name}" for folder, _, names in os.walk(FOLDER) for name in names if name.endswith(".yaml")
    )


@functools.cache
def _load_catalog() -> _Catalog:
    texts = {}
    for path in list_files():
        with open(path, "rb", buffering=0) as file:  # noqa: PTH123 - each audit reads all files
            text = file.read()
        for key in _EXAMPLES:
            text = text.partition(key)[0]
        texts[path.rpartition("/")[2].removesuffix(".yaml")] = text
    documents: Any = {name: parse_table(text) for name, text in texts.items()}
    return _Catalog(documents)


@functools.cache
def load_tool(name: str) -> Tool:
    """Return a built-in tool by the name of its file. Its description is decoded when it is first used."""
    return Tool(name, msgspec.convert(_load_catalog().documents[name], Description))


def find_program(program: str) -> Tool | None:
    """Return the built-in tool that lists a program."""
    return load_tool(name) if (name := _load_catalog().programs.get(program)) else None


def require_program(program: str) -> Tool:
    """Return the built-in tool of a program that a hook names."""
    tool = find_program(program)
    assert tool is not None, program
    return tool


def is_key_id(variable: str) -> bool:
    """Return whether a built-in tool reads the ID of its key from a variable."""
    return variable in _load_catalog().key_ids


def find_key(variable: str) -> Tool | None:
    """Return the built-in tool that reads its key from a variable."""
    return load_tool(name) if (name := _load_catalog().keys.get(variable)) else None


def find_action(name: str) -> tuple[Tool, str] | None:
    """Return the built-in tool for an action or workflow in lowercase, and the most specific key that matches it."""
    files, parts = _load_catalog().actions, name.split("/")
    keys = [name, *("/".join([*parts[:length], "*"]) for length in range(len(parts), 0, -1))]
    return next(((load_tool(files[key]), key) for key in keys if key in files), None)


def find_action_row(name: str) -> Rule:
    """Return the last row of a built-in action, which has its properties. For other actions, the row is empty."""
    return found[0].actions[found[1]][-1] if (found := find_action(name)) is not None else _EMPTY


def is_evaluated(program: str) -> bool:
    """Return whether a built-in description states the effects of a program."""
    return (tool := find_program(program)) is not None and tool.is_evaluated


def has_trait(program: str, trait: Trait) -> bool:
    """Return whether the built-in tool of a program has a trait."""
    return (tool := find_program(program)) is not None and tool.has(trait)


def list_programs(trait: Trait) -> frozenset[str]:
    """Return the programs whose files list a trait."""
    documents = _load_catalog().documents.values()
    return frozenset(name for each in documents if trait in each.get("traits", ()) for name in each["programs"])


def list_subcommands() -> Iterator[str]:
    """Yield the subcommands of all built-in tools, and their lists of words."""
    for document in _load_catalog().documents.values():
        yield from (*document.get("commands", ()), *document.get("wiping", ()), *document.get("lists", {}).values())


def is_deployment_tool(program: str) -> bool:
    """Return whether the main purpose of a program is to deploy."""
    tool = find_program(program)
    return tool is not None and tool.may_deploy and not tool.has("general_client")


def list_words(program: str, name: str) -> list[str]:
    """Return an entry of `lists` for a program, [] if it has none."""
    return tool.words(name) if (tool := find_program(program)) is not None else []


def find_options(program: str, subcommand: str = "") -> frozenset[str]:
    """Return the options with a value that `lists` has for the hook of a program, or of one subcommand."""
    return frozenset(list_words(program, f"options of {subcommand}" if subcommand else "options"))


@functools.cache
def load_hook(name: str, package: str = "auditor.analysis.tools.hooks") -> Callable[..., Any]:
    """Return the function `MODULE.FUNCTION` of a package. Its module is imported only for audits that use the tool."""
    module, _, function = name.rpartition(".")
    hook: Callable[..., Any] = getattr(import_module(f"{package}.{module}"), function)
    return hook
