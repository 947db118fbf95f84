"""Parse the arguments of a command."""

import re
from collections.abc import Container, Iterable, Mapping

from msgspec import Struct

from auditor.readers.shell.expand import create_field
from auditor.readers.text.word_lists import WordLists

HTTP_CLIENTS = frozenset({"curl", "wget", "http", "https", "xh"})
"""Programs that send an HTTP request."""
READS_INPUT = re.compile(r"(?:^| )(?:[\w/]{0,20}/)?(?:ba|z)?sh(?: -([a-bd-z]{1,6}))?(?:$|(?<=s) (?!-c))")
"""Matches a shell that runs its standard input, and captures its flags."""
_SINGLE_OPTION = re.compile(r"--[^=]+|-[A-Za-z]")
"""An option without its value. Several letters after one dash are flags, or a letter with its value."""
_FLAGS = WordLists(__file__, "options.yaml").words("flags")


class Options(Struct):
    """Options and positional arguments of a command."""

    values: dict[str, list[str]] = {}
    """Option -> all its values in order, "" for a flag."""
    positional: list[str] = []
    """The positional arguments."""
    aliases: Mapping[str, str] = {}
    """Other name of an option -> the name in `values`."""
    possible_values: list[int] = []
    """The indexes of the positional arguments that follow an unknown option, and can be its value."""

    @property
    def verb(self) -> str:
        """The first positional argument, "" if there is none."""
        return self.positional[0] if self.positional else ""

    def drop_unknown_values(self, *, verbs: int, operands: int) -> None:
        """Remove the values of unknown options from the positional arguments, because they can be secrets. A word that
        the command needs is no such value: it has this many `verbs`, and at least this many `operands`."""
        for index in reversed(self.possible_values):
            if index >= verbs and len(self.positional) > verbs + operands:
                del self.positional[index]
        self.possible_values = []

    def add(self, name: str, value: str) -> None:
        self.values.setdefault(self.aliases.get(name, name), []).append(value)

    def last(self, *names: str) -> str:
        """Return the last value of an option, "" if it is not set. If options with several of these names are set,
        the later name wins."""
        values = self.all(*names)
        return values[-1] if values else ""

    def all(self, *names: str) -> list[str]:
        """Return all values of these options."""
        return [value for name in names for value in self.values.get(name, ())]

    def has(self, *names: str) -> bool:
        return any(name in self.values for name in names)

    def is_on(self, *names: str) -> bool:
        """Return whether a flag is set, and not to false."""
        return any(value.lower() not in {"false", "0", "none"} for value in self.all(*names))

    def is_off(self, name: str) -> bool:
        """Return whether a flag is set to false."""
        return self.has(name) and not self.is_on(name)


def may_be_value(word: str, before: str) -> bool:
    """Return whether a word is a literal that follows an option other than a known flag."""
    return bool(_SINGLE_OPTION.fullmatch(before)) and before not in _FLAGS and not word.startswith("$")


def skip(words: list[str], valued: Container[str]) -> list[str]:
    """Return the words after the options at the beginning. `valued`: options whose value is the next word."""
    index = 0
    while index < len(words) and (words[index] in valued or words[index].startswith("-")):
        index += 2 if words[index] in valued else 1
    return words[index:]


def parse(
    words: Iterable[str], valued: frozenset[str], *, single_dash: bool = False, aliases: Mapping[str, str] | None = None
) -> Options:
    """Parse arguments.

    `valued`: options whose value can be the next word. Values after `=`, or directly after a short option, are always
    supported. `aliases`: other names of an option. `single_dash`: long options start with one dash, as in Terraform.
    """
    options = Options(aliases=aliases or {})
    pending = last_option = ""
    only_positional = False
    for word in words:
        if pending:
            options.add(pending, word)
            pending = ""
        elif only_positional or not word.startswith("-") or word == "-":
            if may_be_value(word, last_option):
                options.possible_values.append(len(options.positional))
            options.positional.append(word)
        elif word == "--":
            only_positional = True
        else:
            pending = _parse_option(word, valued, options, single_dash=single_dash)
            last_option = "" if pending else word
            continue
        last_option = ""
    return options


def _parse_option(word: str, valued: frozenset[str], options: Options, *, single_dash: bool) -> str:
    """Add an option to `options`. Returns its name if the next word is its value."""
    name, equals, value = word.partition("=")
    if equals:
        options.add(name, _part_of_word(word, value))
        return ""
    if name in valued:
        return name
    if not word.startswith("--") and not single_dash and len(word) > 2:
        for index, letter in enumerate(word[1:], start=1):
            if "-" + letter in valued:
                if word[index + 1 :]:
                    options.add("-" + letter, _part_of_word(word, word[index + 1 :]))
                    return ""
                return "-" + letter
            options.add("-" + letter, "")
        return ""
    options.add(name, "")
    return ""


def _part_of_word(word: str, part: str) -> str:
    """Return a part of a word with the line of the word."""
    line = getattr(word, "line", None)
    return part if line is None else create_field(part, line)
