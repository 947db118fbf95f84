"""Evaluate the templates and conditions of a description. `schema.py` describes their syntax."""

from collections.abc import Callable, Sequence
from itertools import pairwise

from auditor.readers.text.references import split_words

ReadValue = Callable[[str], str]
"""Returns the value for a name in a placeholder, "" if it is not set."""
_MAY_BE_FALSE = frozenset({"0", "n", "no", "none", "off"})
"""Values that turn off a switch in some programs, and are ordinary values in others."""


def fill(template: str, read: ReadValue) -> str:
    """Replace each placeholder by the first of its values that is set."""
    text, *parts = template.split("{")
    for part in parts:
        placeholder, _, rest = part.partition("}")
        names, _, default = placeholder.partition(":")
        value = next(filter(None, map(read, names.split("|"))), default)
        text = text + value + rest if text or rest else value  # a whole argument keeps its line
    return text


def fill_words(template: str, read: ReadValue) -> list[str]:
    """Return the words of a template. A placeholder that is a whole word can give several. Any other word is omitted if
    its placeholders are empty, such as `--app={app}`."""
    words = []
    for word in template.split():
        if word.startswith("{") and word.index("}") == len(word) - 1:
            text = fill(word, read)
            words += [text] if (parts := split_words(text)) == [text] else parts
        elif (text := fill(word, read)) != _without_placeholders(word) or "{" not in word:
            words.append(text)
    return words


def _without_placeholders(word: str) -> str:
    return "".join(part.rpartition("}")[2] for part in word.split("{"))


def list_names(template: str) -> list[str]:
    """Return the names in the placeholders of a template."""
    placeholders = (part.partition("}")[0].partition(":")[0] for part in template.split("{")[1:])
    return [name for placeholder in placeholders for name in placeholder.split("|")]


def holds(condition: str, words: Sequence[str], read: ReadValue) -> bool | None:
    """Return whether a condition holds for a command with these words, None if an unknown value decides."""
    rule, *tests = condition.split()
    if not tests:
        return {"always": True, "never": False}.get(rule)
    results = {_test(test, words, read) for test in tests}
    return rule == "with" if True in results else None if None in results else rule == "unless"


def _test(test: str, words: Sequence[str], read: ReadValue) -> bool | None:
    name, _, expected = test.lower().partition("=")
    written = test[: len(name)]
    if name.startswith("-"):
        values = [word.partition("=")[2] for word in words if word.startswith(f"{written}=")]
        following = (value for option, value in pairwise([*words, ""]) if option == written)
        values += [value if expected or value.lower() == "false" else "true" for value in following]
    else:
        values = [read(written)]
    values = [value.lower() for value in values if value]
    known = [value for value in values if "$" not in value and (expected or value not in _MAY_BE_FALSE)]
    if expected in known if expected else known and "false" not in known:
        return True
    return None if len(known) < len(values) else False
