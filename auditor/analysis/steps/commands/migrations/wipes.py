"""Find commands of migration tools that can delete data, with the `wiping` rows of the catalog."""

from collections.abc import Sequence
from fnmatch import fnmatchcase

from auditor.analysis.tools import templates
from auditor.analysis.tools.loading import find_program, split_key
from auditor.readers.shell.state import Command


class WipingVerbs(str):
    """The subcommands of a migration that can delete data. `wipe`: as in `Touch`."""

    __slots__ = ("wipe",)
    wipe: str


def attach_wipe(verbs: str, wipe: str) -> str:
    """Return subcommands that keep their wipe through the scripts, images and tasks that run them."""
    if not wipe:
        return verbs
    marked = WipingVerbs(verbs)
    marked.wipe = wipe
    return marked


def find_wipe(program: str, words: Sequence[str], command: Command) -> str:
    """Return the subcommand and options in `words` that can delete data, or "". An option with an unknown value counts."""

    def may_hold(condition: str) -> bool:
        return templates.holds(condition, command.words, lambda name: command.variable(name[1:])) is not False

    tool = find_program(program)
    for key, condition in tool.description.wiping.items() if tool is not None else ():
        for phrase in split_key(key):
            if (matched := _match_phrase(phrase, words)) and may_hold(condition):
                return " ".join([*matched, *(test for test in condition.split()[1:] if may_hold(f"with {test}"))])
    return ""


def _match_phrase(phrase: str, words: Sequence[str]) -> list[str]:
    """Return the words that match those of a phrase in the same order, [] if one is missing."""
    remaining = iter(words)
    matched = [next((word for word in remaining if fnmatchcase(word, pattern)), "") for pattern in phrase.split()]
    return matched if all(matched) else []
