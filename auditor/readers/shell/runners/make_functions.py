"""Evaluate the functions of `make` that only transform text."""

import posixpath
from collections.abc import Callable

MAX_WORDS = 500


def match_pattern(pattern: str, word: str) -> str | None:
    """Return the text for which `%` stands in a word, None if the word does not match."""
    start, mark, end = pattern.partition("%")
    if not mark:
        return "" if word == pattern else None
    is_match = word.startswith(start) and word[len(start) :].endswith(end)
    return word[len(start) : len(word) - len(end)] if is_match else None


def _replace_words(pattern: str, replacement: str, text: str) -> str:
    stems = ((word, match_pattern(pattern.strip(), word)) for word in text.split())
    return " ".join(word if stem is None else replacement.replace("%", stem, 1) for word, stem in stems)


def _filter_words(patterns: str, text: str, *, keep: bool) -> str:
    each = patterns.split()
    return " ".join(word for word in text.split() if any(match_pattern(p, word) is not None for p in each) == keep)


def _select_words(first: str, last: str, text: str) -> str:
    return " ".join(text.split()[int(first) - 1 : int(last)])


def _make_absolute(text: str) -> str:
    return " ".join(word if word.startswith(("/", "$")) else f"${{CURDIR}}/{word}" for word in text.split())


FUNCTIONS: dict[str, tuple[int, Callable[..., str]]] = {
    "abspath": (1, _make_absolute),
    "basename": (1, lambda text: " ".join(posixpath.splitext(word)[0] for word in text.split())),
    "dir": (1, lambda text: " ".join(word[: word.rfind("/") + 1] or "./" for word in text.split())),
    "filter": (2, lambda patterns, text: _filter_words(patterns, text, keep=True)),
    "filter-out": (2, lambda patterns, text: _filter_words(patterns, text, keep=False)),
    "findstring": (2, lambda part, text: part if part in text else ""),
    "firstword": (1, lambda text: "".join(text.split()[:1])),
    "lastword": (1, lambda text: "".join(text.split()[-1:])),
    "notdir": (1, lambda text: " ".join(word.rpartition("/")[2] for word in text.split())),
    "patsubst": (3, _replace_words),
    "realpath": (1, _make_absolute),
    "sort": (1, lambda text: " ".join(sorted(set(text.split())))),
    "subst": (3, lambda old, new, text: text.replace(old, new, MAX_WORDS) if old else text + new),
    "word": (2, lambda number, text: _select_words(number, number, text)),
    "wordlist": (3, _select_words),
    "words": (1, lambda text: str(len(text.split()))),
}
"""Function -> the number of its arguments, and its implementation. It raises ValueError for an invalid number."""
