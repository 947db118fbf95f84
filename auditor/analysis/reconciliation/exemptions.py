"""Look up what `exemptions.yaml` lists."""

import hashlib
import re
from collections.abc import Iterator
from fnmatch import fnmatchcase
from functools import cache

from auditor.readers.text.text_cache import cache_by_arguments
from auditor.readers.text.word_lists import WordLists

_LISTS = WordLists(__file__, "exemptions.yaml")
_MIGRATING = re.compile("(?i)" + "|".join(sorted(_LISTS.words("migrating"))))
_SEPARATOR = re.compile(r"[\n;|]|&&")
_SHELL_START = re.compile(r"\s*(?:(?:\S*sh -\w+|do|else|if|then|until|while|!)\s+)*")


@cache
def list_words(name: str) -> frozenset[str]:
    """Return the entries of a list."""
    return _LISTS.words(name)


@cache_by_arguments
def is_listed(name: str, text: str) -> bool:
    """Return whether a glob in a list matches a text."""
    return any(fnmatchcase(text, glob) for glob in list_words(name))


def list_migrating(script: str) -> Iterator[str]:
    """Yield the commands of a script that mention migrations, unless they only list or create them."""
    if not _MIGRATING.search(script):
        return
    for part in _SEPARATOR.split(script.replace("\\\n", " ")):
        command = _SHELL_START.sub("", part, count=1).strip()
        if _MIGRATING.search(command) and not command.startswith("#") and _may_migrate(command.split()):
            yield command


def _may_migrate(words: list[str]) -> bool:
    """Return whether a command that mentions migrations may run them. An option such as `--no-input` proves nothing."""
    if words[0] in list_words("inert_programs"):
        return False
    # Paths, addresses and SQL can contain any word, so only subcommands and options can exempt a command.
    plain = [word for word in words if "/" not in word and "$" not in word]
    subcommands = [part for word in plain if word[0] != "-" and "=" not in word for part in _split_word(word)]
    options = {word.partition("=")[0] for word in plain}
    if not (list_words("no_migration").isdisjoint(subcommands) and list_words("reporting_options").isdisjoint(options)):
        return False
    kept = (word for word in words if list_words("negations").isdisjoint(_split_word(word)) or "/" in word)
    return _MIGRATING.search(" ".join(kept)) is not None  # otherwise it only has an option such as `--skip-migrations`


def _split_word(word: str) -> list[str]:
    return re.split(r"[:=_.-]", word)


def hash_content(text: str) -> str:
    """Return what identifies a text without showing it."""
    return hashlib.sha256(text.encode(errors="replace")).hexdigest()[:16]
