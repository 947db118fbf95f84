"""Link the rules of built-in controls into one module, which the embedded engine loads and evaluates faster.

For each reference such as `data.lib.jobs.production[id]`, regorus compares the path with the package of every module.
In one module, the same rule has a plain name. Linking renames rules, omits unused ones, and writes conditions as
comparisons. docs/contributing/engine.md describes the tests that prove that it changes nothing else.
"""

import functools
import re
from collections.abc import Collection, Iterable, Mapping, Sequence
from graphlib import CycleError, TopologicalSorter
from itertools import product

PACKAGE = "l"
"""The package of linked modules. Its name is short, because regorus copies it at each call."""
ANSWERS = f"data.{PACKAGE}.answers"
"""The rule of a linked module that has the same value as `queries.control_query`."""
KEPT_MODULES = 64

_OUTPUTS = ("subjects", "failures")
_IMPORT = "import future.keywords.not"  # only for OPA; in regorus, an import slows down every call
_STRING = r'"[^"\\\n]*(?:\\.[^"\\\n]*)*"|`[^`]*`'
_PACKAGE = re.compile(r"(?:\s|#[^\r\n\0]*\r?\n)*package[ \t]+([\w.]+)[ \t]*(?:#|\r?\n)", re.ASCII)
_STATEMENT = re.compile(rf"(?:[^\"`#\n]+|{_STRING}|#.*|\n(?![A-Za-z_])|\n(?=else\b))+")
_HEAD = re.compile(r"(?:default\s+)?([A-Za-z_]\w*)", re.ASCII)
_TOKEN = re.compile(rf"({_STRING}|#.*|\.\w+|data(?:\.\w+)+|\w+)", re.ASCII)
_PLAIN = rf'[^()"`\n]++|{_STRING}'
_CONTINUED = r"(?:[-,(\[:=+*/%&<>]| in)[ \t\r]*+\n\s*+"
"""A line break inside an expression. A call after it is a value."""
_CONDITION = re.compile(
    rf"{_STRING}|{_CONTINUED}|(?P<before>\n\t+(?:not )?|; (?:not )?| if )"
    rf"(?P<function>[\w.]++)\((?P<arguments>(?>{_PLAIN}|\((?>{_PLAIN})*+\))*+)\)(?=[\n;\]}}])",
    re.ASCII,
)
_REFERENCE = re.compile(r"[\w.]+", re.ASCII)
_TYPE_RANGES = {"is_string": ('""', "[]"), "is_array": ("[]", "set()")}
"""The lowest value of a type and that of the next type, in the order of regorus."""

Rule = tuple[str, str]
"""Package and name."""
type _Renamed = tuple[str, list[str]]
"""The text of a rule in linked modules, and the names of the rules to which it refers there."""


class NotLinkable(Exception):
    """A rule contains something that renaming would change."""


class Linker:
    """Links the modules whose paths are in `built_in`. `modules` maps all paths to source text."""

    def __init__(self, modules: Mapping[str, str], built_in: Collection[str]) -> None:
        self._sources: dict[str, list[str]] = {}
        others = set()
        for path, source in modules.items():
            package = _find_package(source)
            if path in built_in:
                self._sources.setdefault(package, []).append(source)
            else:
                others.add(package)
        if any(_overlaps(other, package) for other in others for package in self._sources):
            self._sources.clear()  # another module could add to a built-in rule
        self._numbers = {package: number for number, package in enumerate(self._sources)}
        self._statements = functools.cache(self._split)
        self._rules = dict[str, Rule]()
        """The rule behind each name that `name` has returned."""
        self._renamed = functools.cache(self._rename)
        self._resolved = functools.cache(self._resolve)
        self._linked = functools.lru_cache(KEPT_MODULES)(self._link)

    def contains(self, control: str) -> bool:
        """Return whether a control is built in, and no other module can change its rules."""
        return f"controls.{control}" in self._sources

    def link(self, controls: Sequence[str]) -> str | None:
        """Return the module that contains `ANSWERS` for these controls, None if they cannot be linked."""
        try:
            return self._linked(tuple(controls)) if all(map(self.contains, controls)) else None
        except NotLinkable:
            return None

    def name(self, package: str, rule: str) -> str:
        """Return the name of a rule in linked modules. Most are numbers, because regorus copies and compares a name at
        each use."""
        short = rule if rule in _OUTPUTS else f"r{list(self._statements(package)).index(rule)}"
        name = f"{short}__{self._numbers[package]}"
        self._rules[name] = package, rule
        return name

    def module(self, rules: Iterable[Rule]) -> str:
        """Return a module with these rules and all that they use. Raises NotLinkable."""
        texts = self._find_used(rules)
        # regorus searches the module from its start for each rule that it evaluates, but not for functions.
        ordered = sorted(texts.values(), key=_is_function)
        # regorus rejects a module with more than 20,000 lines, so the rules have no empty lines between them.
        return "\n".join([f"package {PACKAGE}", *(text.strip("\n") for text in ordered), ""])

    def name_indexes(self) -> dict[str, str]:
        """Return a reference to each built-in rule `name[key]`, by its name in linked modules."""
        try:
            return {
                self.name(package, rule): f"data.{package}.{rule}"
                for package in self._sources
                for rule, text in self._statements(package).items()
                if text.startswith(f"{rule}[")
            }
        except NotLinkable:
            return {}

    def list_indexes(self, controls: Iterable[str]) -> list[str]:
        """Return a reference to each rule `name[key]` that the built-in controls use, after those that it uses itself."""
        try:
            texts = self._find_used(product([f"controls.{each}" for each in controls if self.contains(each)], _OUTPUTS))
            references = self.name_indexes()
            order = TopologicalSorter(
                {name: [each for each in self._renamed(name)[1] if each != name] for name in texts}
            )
            return [references[name] for name in order.static_order() if name in references]
        except NotLinkable, CycleError:  # a variable with the name of a rule can look like a cycle
            return []

    def _find_used(self, rules: Iterable[Rule]) -> dict[str, str]:
        """Return the text of these rules and all that they use, by their new names. Raises NotLinkable."""
        pending = [self.name(*rule) for rule in rules]
        texts: dict[str, str] = {}
        while pending:
            name = pending.pop()
            if name in texts:
                continue
            texts[name], used = self._renamed(name)
            pending += used
        return texts

    def _link(self, controls: tuple[str, ...]) -> str:
        answers = ",\n".join(
            f'"{control}": {{"subjects": {self.name(f"controls.{control}", "subjects")}, '
            f'"failures": {self.name(f"controls.{control}", "failures")}}}'
            for control in controls
        )
        module = self.module((f"controls.{control}", name) for control in controls for name in _OUTPUTS)
        return f"{module}answers := {{{answers}}}\n"

    def _split(self, package: str) -> dict[str, str]:
        """Return the text of all definitions of each rule in a package. Each must start at the left margin."""
        rules: dict[str, str] = {}
        for source in self._sources[package]:
            for statement in _STATEMENT.findall(source):
                head = _HEAD.match(statement)
                if head is None or head[1] == "package":
                    continue
                if head[1] != "import":
                    rules[head[1]] = f"{rules.get(head[1], '')}{statement}\n"
                elif statement.splitlines()[0] != _IMPORT:
                    raise NotLinkable
        return rules

    def _rename(self, linked_name: str) -> _Renamed:
        """Return the text of a rule without comments and with new names, and the rules to which it refers. A variable
        with the name of a rule is also renamed, so that it still hides this rule."""
        package, name = self._rules[linked_name]
        rules = self._statements(package)
        if name not in rules:
            raise NotLinkable
        parts = _TOKEN.split(rules[name])
        replacements = {}
        for token in dict.fromkeys(parts[1::2]):
            if token in rules:
                replacements[token] = self.name(package, token)
            elif token[0] == "#":
                replacements[token] = ""
            elif token[:5] in {"data", "data."} and not f"{token}.".startswith("data.parameters."):
                replacements[token] = self._resolved(token)
        used = [reference.partition(".")[0] for reference in replacements.values() if reference]
        return write_comparisons("".join(map(replacements.get, parts, parts))), used

    def _resolve(self, reference: str) -> str:
        """Return a reference that starts with `data` as it is written in linked modules."""
        path = reference.split(".")[1:]
        for end in range(1, len(path)):
            package = ".".join(path[:end])
            if package in self._sources and path[end] in self._statements(package):
                return ".".join([self.name(package, path[end]), *path[end + 1 :]])
        raise NotLinkable


def write_comparisons(rule: str) -> str:
    """Replace the conditions that consist of a call with comparisons. The rule must not contain comments.

    For such a condition, regorus also looks up whether the last argument receives the result.
    """
    return _CONDITION.sub(_comparison, rule)


def _comparison(match: re.Match[str]) -> str:
    before, function, arguments = match.group("before", "function", "arguments")
    if function in {None, "walk"}:  # a string, a line break, or a call with an argument for the result
        return match[0]
    if function in _TYPE_RANGES and before.strip() in {"", ";"} and _REFERENCE.fullmatch(arguments):
        lowest, limit = _TYPE_RANGES[function]
        return f"{before}{arguments} >= {lowest}; {arguments} < {limit}"
    return f"{match[0]} != false"


def _is_function(text: str) -> bool:
    return text.partition("(")[0].isidentifier()


def find_overriding(modules: Mapping[str, str], built_in: Collection[str]) -> list[str]:
    """Return the other modules that can add to built-in rules, to their parameters or to a family of built-in controls.
    `modules` maps all paths to source text."""
    packages = {".".join(_find_package(modules[path]).split(".")[:2]) for path in built_in} | {PACKAGE, "parameters"}
    others = {path: _find_package(source) for path, source in modules.items() if path not in built_in}
    return [path for path, other in others.items() if any(_overlaps(other, package) for package in packages)]


def _find_package(source: str) -> str:
    return match[1] if (match := _PACKAGE.match(source)) else ""


def _overlaps(one: str, other: str) -> bool:
    """Return whether a package is or contains the other one. "" stands for a package that was not recognized."""
    return not one or f"{one}.".startswith(f"{other}.") or f"{other}.".startswith(f"{one}.")
