"""Find the fact types and settings that a control reads, directly or through library rules."""

import re
from collections import defaultdict
from collections.abc import Iterable, Iterator, Mapping
from functools import cache

from auditor.model.evidence import KINDS

_PACKAGE = re.compile(r"\npackage\s+(\S+)")
_RULE = re.compile(r"\n(?=[a-z_])")  # searching for a line break is much faster than searching for `^`
_HEAD = re.compile(r"(?:default\s+)?([a-z_][a-z0-9_]*)")
_COMMENT = re.compile(r"\n\s*#.*")
_KIND = re.compile(r'\binput(?:\.|\[\s*["`])([a-z_]+)')
_PRODUCTION = re.compile(r"\binput\.scope\.production\.([a-z_]+)")
_FULL = re.compile(r"\bdata\.([a-z0-9_.]+)")
_WORD = re.compile(r"(?<![.\w])[a-z_][a-z0-9_]*")


class Rules:
    """The source text of all rules, by their full name. `modules` maps paths to source text. Each rule must start at
    the left margin."""

    def __init__(self, modules: Mapping[str, str]) -> None:
        self._sources: dict[str, list[str]] = {}
        self._rules: dict[str, dict[str, str]] = {}
        self._references = cache(lambda rule: set(self._referenced_rules(rule)))
        for source in modules.values():
            if package := _PACKAGE.search(f"\n{source}"):
                self._sources.setdefault(package[1], []).append(source)

    def kinds(self, control: str) -> set[str]:
        """Return the fact types that `subjects` and `failures` of a control read, including those that other rules read
        for them."""
        return {kind for text in self._texts_of(control) for kind in _KIND.findall(text) if kind in KINDS}

    def production_settings(self, control: str) -> set[str]:
        """Return the settings of `scope.production` that a control reads in the same way, such as `namespaces`."""
        return {name for text in self._texts_of(control) for name in _PRODUCTION.findall(text)}

    def is_used(self, source: str, control: str) -> bool:
        """Return whether a control uses the package of a module, directly or through other rules."""
        package = _PACKAGE.search(f"\n{source}")
        return package is not None and any(name.rpartition(".")[0] == package[1] for name in self._names_of(control))

    def texts_at(self, paths: Iterable[str]) -> list[str]:
        """Return the source text of the rules at, below or around paths such as `lib.ci`, and of all rules to which
        they refer. "" stands for all rules."""
        below = tuple({f"{path}." if path else "" for path in paths})
        around = {path[:end] for path in below for end, letter in enumerate(path) if letter == "."}
        packages = (package for package in self._sources if package in around or package.startswith(below))
        names = (f"{package}.{rule}" for package in packages for rule in self._rules_of(package))
        reached = self._names_from([name for name in names if name in around or name.startswith(below)])
        return [text for name in reached if (text := self._text(name))]

    def _rules_of(self, package: str) -> dict[str, str]:
        """Return the source text of the rules in a package, by their name. A package is split on first use."""
        if package not in self._rules:
            texts: dict[str, str] = defaultdict(str)
            for source in self._sources.get(package, ()):
                for text in _RULE.split(_COMMENT.sub("\n", f"\n{source}").removesuffix("\n")):
                    head = _HEAD.match(text)
                    if head and head[1] not in {"package", "import"}:
                        texts[head[1]] += f"{text}\n"
            self._rules[package] = texts
        return self._rules[package]

    def _text(self, rule: str) -> str:
        """Return the source text of a rule, or "" if there is no such rule."""
        package, _, name = rule.rpartition(".")
        return self._rules_of(package).get(name, "")

    def _texts_of(self, control: str) -> list[str]:
        """Return the source text of `subjects` and `failures` of a control, and of all rules to which they refer."""
        return [text for name in self._names_of(control) if (text := self._text(name))]

    def _names_of(self, control: str) -> list[str]:
        return self._names_from([f"controls.{control}.subjects", f"controls.{control}.failures"])

    def _names_from(self, pending: list[str]) -> list[str]:
        visited = set[str]()
        while pending:
            name = pending.pop()
            if name not in visited:
                visited.add(name)
                pending += self._references(name)
        return sorted(visited)

    def _referenced_rules(self, rule: str) -> Iterator[str]:
        """Yield the rules to which a rule refers, by full path or by name in the same package."""
        text = self._text(rule)
        package = rule.rpartition(".")[0]
        neighbors = self._rules_of(package)
        for word in _WORD.findall(text):
            # The name of a function can also be a word in a text.
            if word in neighbors and (f"{word}(" in text or not neighbors[word].startswith(f"{word}(")):
                yield f"{package}.{word}"
        for path in _FULL.findall(text):
            parts = path.split(".")
            yield from (name for end in range(len(parts), 0, -1) if self._text(name := ".".join(parts[:end])))
