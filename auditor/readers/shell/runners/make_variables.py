"""Keep the variables of a Makefile, and replace references and functions by their values.

The result is text for a shell, in which `$` marks an unknown part: `${NAME}` or `$(command)`.
"""

import re
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import contextmanager

from msgspec import Struct

from auditor.readers.shell.runners.make_functions import FUNCTIONS, MAX_WORDS
from auditor.readers.shell.state import MAX_VALUES
from auditor.readers.text.references import split_words

MAX_LENGTH = 64 * 1024
MAX_DEPTH = 40
UNKNOWN = "${make}"
ASSIGNMENT = re.compile(r"(?s)((?:(?:export|override|private)\s+){0,3})([\w.-]{1,100})\s*([?+!]|:{1,3}|)=\s*(.*)")
_UNKNOWN_FUNCTIONS = frozenset({"and", "file", "flavor", "join", "let", "origin", "suffix", "value", "wildcard"})
_FUNCTION = re.compile(r"([a-z-]+)[ \t]+")
_BRACKETS = re.compile(r"[(){},]")
_WITHOUT_INNER = re.compile(r"\([^()]*+\)|\{[^{}]*+\}")
_REFERENCE = re.compile(r"\$\{(\w+)\}")
_OWN_FOLDER = re.compile(r"(?:\$\{(?:CURDIR|PWD)\}|\$\(pwd\))/")


class TooComplexError(Exception):
    """A Makefile exceeds a limit, for example because a macro calls itself."""


class Value(Struct, frozen=True):
    """The value of a variable before its references are replaced."""

    texts: tuple[str, ...]
    """Several texts if a condition with an unknown result selects one."""
    is_simple: bool = False
    """Whether `:=` has set it."""
    is_fixed: bool = False
    """Whether only `override` can change it."""
    inserted: frozenset[str] = frozenset()
    """The environment variables that `:=` has read."""


def literal(text: str, *, is_fixed: bool = False) -> Value:
    """Return a value whose `$` starts no reference of `make`."""
    return Value((text.replace("$", "$$"),), is_fixed=is_fixed)


def make_relative(text: str) -> str:
    """Return a text in which paths from the current folder begin with `./`."""
    return _OWN_FOLDER.sub("./", text)


class Variables(Struct):
    """The variables of one run of `make`."""

    find_variable: Callable[[str], tuple[str, ...] | None]
    """Returns the possible values of an environment variable, None if it is not set."""
    values: dict[str, Value]
    max_work: int
    """The approximate number of characters that may be processed."""
    inserted: set[str] = set()
    """The environment variables that expansions have read."""
    evaluate: Callable[[str], object] = str
    """Processes the text of `$(eval TEXT)`."""
    local: Mapping[str, Value] = {}
    """The variables of a target, and the arguments of a macro."""
    work: int = 0
    _depth: int = 0
    _choice: int = 0
    """The index of the text that is used for a variable with several texts."""
    _choice_count: int = 1

    def spend(self, work: int) -> None:
        """Count work. Raises TooComplexError."""
        self.work += work
        if self.work > self.max_work or self._depth > MAX_DEPTH:
            raise TooComplexError

    @contextmanager
    def using(self, local: Mapping[str, Value]) -> Iterator[None]:
        """Add variables for a time."""
        outer, self.local = self.local, {**self.local, **local}
        self.spend(len(self.local))
        yield
        self.local = outer

    def assign(self, name: str, operator: str, text: str, into: dict[str, Value], *, overrides: bool = False) -> None:
        """Set a variable. `operator`: the characters before `=`."""
        old = self.local.get(name) or into.get(name) or self.values.get(name)
        if old is None and operator in {"?", "+"} and self.find_variable(name) is not None:
            old = literal(self.resolve(f"${{{name}}}"))
        if old is not None and (operator == "?" or (old.is_fixed and not overrides)):
            return
        is_simple = operator[:1] in {":", "!"} or (operator == "+" and old is not None and old.is_simple)
        texts = [f"$(shell {text})" if operator == "!" else text]
        outer, self.inserted = self.inserted, set(old.inserted if old and operator == "+" else ())
        if is_simple:
            found = (self.resolve(each) if f"${{{name}}}" in each else each for each in self.expand_all(texts[0]))
            texts = [each.replace("$", "$$") for each in found]
        inserted, self.inserted = frozenset(self.inserted), outer
        if operator == "+" and old is not None:
            texts = [f"{start} {end}".lstrip() for start in old.texts for end in texts]
        elif self._choice and old is not None:  # `$(eval …)` runs once for each choice
            texts = [*old.texts, *texts]
        self.spend(sum(map(len, texts)))
        into[name] = Value(_limit(texts), is_simple, overrides, inserted=inserted)

    def merge(self, branches: Sequence[dict[str, Value]], condition: str) -> None:
        """Continue with the values of all branches. A variable that the condition tests gets a default, as with `?=`."""
        self.values = {name: value for branch in branches for name, value in branch.items()}
        self.spend(len(self.values) * len(branches))
        for name, last in self.values.items():
            found = [branch.get(name) for branch in branches]
            if any(value is not last for value in found):
                texts = [text for value in found if value is not None for text in value.texts]
                is_unknown = texts == [f"$${{{name}}}"]
                if None in found and not is_unknown and (self.find_variable(name) is not None or name not in condition):
                    texts.append("" if self.find_variable(name) is None else f"$${{{name}}}")
                self.values[name] = Value(_limit(texts), last.is_simple, last.is_fixed, last.inserted)

    def resolve(self, text: str) -> str:
        """Return an expanded text with the values of the environment variables that have only one."""

        def find_value(name: str, written: str) -> str:
            values = self.find_variable(name) or ()
            self.spend(sum(map(len, values)))
            return values[0] if len(values) == 1 else written

        return _REFERENCE.sub(lambda match: find_value(match[1], match[0]), text)

    def expand_all(self, text: str) -> list[str]:
        """Return the results of a text. Each possible value of each variable is in at least one."""
        if self._depth:
            return [self._expand(text)]
        results: list[str] = []
        self._choice_count = 1
        while self._choice < self._choice_count:
            results.append(self._expand(text))
            self._choice += 1
        self._choice = 0
        return list(dict.fromkeys(results))

    def list_words(self, text: str) -> list[str]:
        """Return the words that a text can contain, such as the names of targets."""
        if "$" not in text:
            return self._expand(text).split()
        return [word for each in self.expand_all(text) for word in split_words(make_relative(self.resolve(each)))]

    def _expand(self, text: str) -> str:
        self._depth += 1
        self.spend(20 + len(text))
        parts: list[str] = []
        position, length = 0, len(text)
        while 0 <= (start := text.find("$", position)) < len(text) - 1:
            mark, end = text[start + 1], start + 2
            if mark in "({":
                end = find_end(text, start + 1)
                value = self._expand_reference(text[start:end])
                if text[start - 1 : start] == text[end : end + 1] == "'" and value.startswith("$(") and "'" in value:
                    value = UNKNOWN  # the quotes of the command would end the outer ones
            else:
                value = self._find_value(mark) if mark.isalnum() or mark in "@*<^+?" else "$" + mark.strip("$")
            parts += (text[position:start], value)
            position, length = end, length + len(value)
            if length > MAX_LENGTH:
                raise TooComplexError
        self._depth -= 1
        return "".join(parts) + text[position:]

    def _expand_reference(self, written: str) -> str:
        inner = written[2:-1]
        if written.startswith("${{"):  # an expression of the pipeline in the text of `$(eval …)`
            return written
        if (function := _FUNCTION.match(inner)) is not None:
            return self._call_function(function[1], inner[function.end() :], written)
        name, colon, change = self.resolve(self._expand(inner)).partition(":") if "$" in inner else inner.partition(":")
        if not colon:
            return self._find_value(name)
        old, _, new = change.partition("=")
        start = "" if "%" in old else "%"
        return self._transform("patsubst", [start + old, start + new, self._find_value(name)])

    def _find_value(self, name: str) -> str:
        value = self.local.get(name) or self.values.get(name)
        if value is None and name == "MAKECMDGOALS":
            return self.resolve("${MAKECMDGOALS}")
        self.inserted.update([name] if value is None else value.inserted)
        if value is None:
            return "" if name.isdigit() else f"${{{name}}}" if name.isidentifier() else UNKNOWN
        self._choice_count = max(self._choice_count, len(value.texts))
        return self._expand(value.texts[min(self._choice, len(value.texts) - 1)])

    def _call_function(self, name: str, text: str, written: str) -> str:
        if name in {"error", "info", "warning"}:
            return ""
        if name == "shell":
            return f"$({self._expand(text)})"
        if name == "strip":
            return " ".join(split_words(self._expand(text)))
        if name == "eval":
            self.evaluate(self._expand(text))
            return ""
        if name == "if":
            return self._choose(*split_arguments(text, 3))
        if name == "foreach":
            return self._repeat(*split_arguments(text, 3))
        if name == "call":
            return self._call_macro([self._expand(each) for each in split_arguments(text)])
        if name in {"addprefix", "addsuffix"}:
            part, words = map(self._expand, split_arguments(text, 2))
            return " ".join(part + each if name == "addprefix" else each + part for each in self._split(words))
        if name == "or":
            first = next(filter(None, (self._expand(each).strip() for each in split_arguments(text))), "")
            return first if "$" not in self.resolve(first) and self.resolve(first) else "${or}" if first else ""
        if name in FUNCTIONS:
            return self._transform(name, [self._expand(each) for each in split_arguments(text, FUNCTIONS[name][0])])
        return f"${{{name}}}" if name in _UNKNOWN_FUNCTIONS else written  # a command in the text of `$(eval …)`

    def _split(self, text: str) -> list[str]:
        words = split_words(self.resolve(text))
        if len(words) > MAX_WORDS:
            raise TooComplexError
        return words

    def _transform(self, name: str, arguments: list[str]) -> str:
        known = [self.resolve(each) for each in arguments]
        self.spend(len(known[-1].split()) * sum(map(len, known[:-1])))
        try:
            if not any("$" in make_relative(each) for each in known):
                return FUNCTIONS[name][1](*known)
        except ValueError:
            pass
        return f"${{{name.replace('-', '_')}}}"

    def _choose(self, condition: str, first: str, second: str) -> str:
        """Evaluate `$(if …)`. With an unknown condition, the assignments of both branches are possible."""
        tested = self.resolve(self._expand(condition)).strip()
        if "$" not in tested:
            return self._expand(first if tested else second)
        is_set = _REFERENCE.fullmatch(tested) is None
        if is_set and not first.strip() and second.strip().startswith("$(eval "):  # a default that is not needed
            return ""
        before, texts, branches = self.values, list[str](), list[dict[str, Value]]()
        for branch in (first, second):
            self.values = dict(before)
            texts.append(self._expand(branch))
            branches.append(self.values)
        self.merge(branches, condition)
        return "${if}" if "".join(texts).strip() else ""

    def _repeat(self, name: str, words: str, body: str) -> str:
        texts = []
        for word in self._split(self._expand(words)):
            with self.using({name.strip(): literal(word)}):
                texts.append(self._expand(body))
        return " ".join(texts)

    def _call_macro(self, arguments: list[str]) -> str:
        name = arguments[0].strip()
        if name not in self.local and name not in self.values:
            return "${call}"
        outer = {key: literal("") for key in self.local if key.isdigit()}
        with self.using(outer | {str(index): literal(text) for index, text in enumerate(arguments)}):
            return self._find_value(name)


def _limit(texts: Sequence[str]) -> tuple[str, ...]:
    unique = tuple(dict.fromkeys(texts))
    return unique if len(unique) <= MAX_VALUES else (*unique[: MAX_VALUES - 1], f"${UNKNOWN}")


def find_end(text: str, start: int) -> int:
    """Return the position after the bracket that closes the one at `start`."""
    if plain := _WITHOUT_INNER.match(text, start):
        return plain.end()
    steps, depth = {text[start]: 1, ")" if text[start] == "(" else "}": -1}, 0
    for match in _BRACKETS.finditer(text, start):
        depth += steps.get(match[0], 0)
        if not depth:
            return match.end()
    return len(text)


def split_arguments(text: str, count: int = 0) -> list[str]:
    """Return the arguments of a function. With a `count`, the last one gets the remaining text."""
    arguments, start, depth = list[str](), 0, 0
    for match in _BRACKETS.finditer(text):
        depth += (match[0] in "({") - (match[0] in ")}")
        if match[0] == "," and not depth and len(arguments) != count - 1:
            arguments.append(text[start : match.start()])
            start = match.end()
    return [*arguments, text[start:], *[""] * (count - len(arguments) - 1)]
