"""Decide whether a text of a bundle is the derived text in the words of an earlier release.

The comparison starts with the derived text. At each difference, it replaces one pattern by that release's wording of
the same pattern, and keeps the values. So each number, name and status must be the derived one, and a sentence cannot
take the place of another.
"""

import heapq
import json
import re
from bisect import bisect_left
from collections.abc import Callable, Iterator, Mapping, Sequence
from itertools import islice, zip_longest
from typing import NamedTuple

from markupsafe import escape

from auditor.reports.html.pages import mark_code
from auditor.runs.bundle.sentences import PLACEHOLDER, fill, number_in_order
from auditor.words import capitalize

_NEARBY = 600
"""Number of characters around a difference whose words select the patterns to try. It also limits a value that no
text of its pattern follows or precedes."""
_MAX_MATCHES = 100
"""Maximum number of ways in which one pattern is tried at a difference."""
_MAX_ATTEMPTS = 50
"""Maximum number of replacements in a row that do not get past a difference. A forged text cannot take long."""
_BY_CHANCE = 30
"""Number of characters with which two different sentences can begin alike. The difference then shows only after them."""
_KEY_LENGTH = 6
"""Patterns are looked up by this many letters of a word."""
_MIN_NEW_WORDS = 2
"""A new single word, such as `not`, is part of a sentence. Without it, this sentence could mean the opposite."""
_SEPARATORS = (" ", ",", ";", ".")
"""A new pattern that begins with one of these is an addition to a sentence."""
_WORD = re.compile(r"[^\W\d_]+")
_WORD_LIMIT = re.compile(r"\b|$")
_END_OF_STATEMENT = re.compile(r'[.;] |\n|\\n|<(?!/?code>)|", ?"')
"""The end of a sentence, of an item, of an element of HTML, or of a value of CSV or JSON."""
_STYLE_HASH = re.compile(r"(?<=style-src &#39;sha256-)[\w+/=]{44}")
"""The style of the register contains its heading, so its hash depends on words. A wrong hash only disables the style."""
_EXCERPT = 60
"""Number of characters to show from the first difference on."""
_ENCODINGS: tuple[Callable[[str], str], ...] = (
    str,
    lambda text: str(escape(text)),
    lambda text: str(mark_code(text)),
    lambda text: text.replace('"', '""'),
    lambda text: json.dumps(text, ensure_ascii=False)[1:-1],
)
"""The forms of a text in a workbook, in HTML without and with code, in CSV, and in JSON."""
_SPELLINGS: tuple[Callable[[str], str], ...] = (str, capitalize, str.lower)


class _Replacement(NamedTuple):
    """One form of a pattern, with its earlier wording."""

    parts: tuple[str, ...]
    """The texts around the placeholders."""
    wording: str


class Rewording:
    """The words of one release."""

    def __init__(self, wordings: Mapping[str, Sequence[str]]) -> None:
        """`wordings`: pattern of this build -> the release's wordings of it."""
        self._by_word: dict[str, set[_Replacement]] = {}
        self._equal: set[tuple[str, str]] = set()
        for pattern, earlier in wordings.items():
            for replacement in (each for wording in earlier for each in _list_forms(number_in_order(pattern), wording)):
                for part in replacement.parts:
                    if word := max(_WORD.findall(part), key=len, default=""):
                        self._by_word.setdefault(word[:_KEY_LENGTH], set()).add(replacement)

    def is_same(self, stored: str, derived: str) -> bool:
        """Return whether the release would have written `derived` as `stored`."""
        if stored == derived or (stored, derived) in self._equal:
            return True
        if self._restate(derived, stored) != stored:
            return False
        self._equal.add((stored, derived))  # tables repeat their sentences
        return True

    def find_difference(self, stored: bytes, derived: bytes) -> str:
        """Return the first difference between two text files, or "" if there is none."""
        for number, (actual, expected) in enumerate(zip_longest(_split(stored), _split(derived), fillvalue=""), 1):
            if not self.is_same(actual, expected):
                closest = self._restate(expected, actual)
                start = _count_equal(actual, closest)
                found, correct = (text[start : start + _EXCERPT].strip() for text in (actual, closest))
                return f"line {number:,} has `{found}` instead of `{correct}`"
        return ""

    def _restate(self, derived: str, stored: str) -> str:
        """Return the wording of `derived` that has the longest beginning in common with `stored`."""
        best, most_equal, attempts = derived, -1, 0
        pending, seen = [(-_count_equal(derived, stored), derived)], {derived}
        while pending and attempts < _MAX_ATTEMPTS:
            rank, text = heapq.heappop(pending)
            if text == stored:
                return text
            equal = -rank
            attempts += 1
            if equal > most_equal:
                best, most_equal, attempts = text, equal, 0
            for changed in set(self._replace_at(text, equal)) - seen:
                seen.add(changed)
                # Keep a replacement that does not get further, because a second one can complete it.
                if changed.startswith(stored[: max(equal - _BY_CHANCE, 0)]):
                    heapq.heappush(pending, (-_count_equal(changed, stored), changed))
        return best

    def _replace_at(self, text: str, position: int) -> Iterator[str]:
        """Yield the text with each replacement that touches a position."""
        words = set(_WORD.findall(text, max(position - _NEARBY, 0), position + _NEARBY))
        keys = {word[:length] for word in words for length in range(1, _KEY_LENGTH + 1)}  # `runs` begins with `run`
        for parts, wording in {each for key in keys for each in self._by_word.get(key, ())}:
            if not all(part in text for part in parts):
                continue
            for start, end, values in islice(_find_matches(parts, text, position), _MAX_MATCHES):
                omitted = (value for number, value in enumerate(values) if f"{{{number}}}" not in wording)
                if not any(map(_END_OF_STATEMENT.search, omitted)):  # or a placeholder could hide other statements
                    yield text[:start] + fill(wording, values) + text[end:]


def _split(content: bytes) -> list[str]:
    """Return the lines of a file. Invalid UTF-8 becomes escape sequences, and therefore a difference."""
    return _STYLE_HASH.sub("", content.decode(errors="backslashreplace"), count=1).splitlines(keepends=True)


def _count_equal(first: str, second: str) -> int:
    """Return the number of characters with which both texts begin."""
    lengths = range(1, min(len(first), len(second)) + 1)
    return bisect_left(lengths, True, key=lambda length: first[:length] != second[:length])


def _list_forms(pattern: str, wording: str) -> set[_Replacement]:
    """Return the forms in which a pattern and its wording can occur in the pages. Both have numbered placeholders."""
    if wording:
        pairs = [_remove_common_ends(pattern, wording)]
    elif len(_WORD.findall(pattern)) < _MIN_NEW_WORDS:
        return set()
    elif pattern.startswith(_SEPARATORS):
        pairs = [(pattern, "")]
    else:  # a whole sentence or item, with the full stop or the separator that joins it to the others
        pairs = [(form.format(pattern.removesuffix(".")), "") for form in ("{}.", " {}.", "{}. ", "; {}", "{}; ")]
    return {
        _Replacement(tuple(PLACEHOLDER.split(encode(spell(new)))[::2]), encode(spell(old)))
        for new, old in pairs
        for spell in _SPELLINGS
        for encode in _ENCODINGS
        if new != old
    }


def _remove_common_ends(pattern: str, wording: str) -> tuple[str, str]:
    """Return both without a common full stop, which the pages add or remove, and without the placeholders that both
    begin or end with. Nothing in the pattern shows where their values begin or end."""
    if pattern.endswith(".") and wording.endswith("."):
        pattern, wording = pattern[:-1], wording[:-1]
    last = f"{{{len(PLACEHOLDER.findall(pattern)) - 1}}}"
    if pattern.endswith(last) and wording.endswith(last):
        pattern, wording = pattern.removesuffix(last), wording.removesuffix(last)
    if pattern.startswith("{0}") and wording.startswith("{0}"):
        earlier_numbers = ["", *(f"{{{number}}}" for number in range(len(PLACEHOLDER.findall(pattern))))]
        pattern, wording = fill(pattern, earlier_numbers), fill(wording, earlier_numbers)
    return pattern, wording


def _find_matches(parts: Sequence[str], text: str, position: int) -> Iterator[tuple[int, int, list[str]]]:
    """Yield the start, the end and the values of each occurrence of a pattern at a position, the nearest first."""
    if not parts[0]:
        reach = _NEARBY
    else:
        reach = position if len(parts) > 1 else len(parts[0])
    earliest = max(position - reach - _BY_CHANCE, 0)
    for start in list(_find_part(parts[0], text, earliest, position))[::-1][:_MAX_MATCHES]:
        for end, values in _match_rest(parts[1:], text, start + len(parts[0])):
            if end + _BY_CHANCE >= position:
                yield start, end, values


def _match_rest(parts: Sequence[str], text: str, start: int) -> Iterator[tuple[int, list[str]]]:
    """Yield the end and the values for each way in which values and these parts follow one another from `start` on."""
    if not parts:
        yield start, []
        return
    reach = len(text) if parts[0] else _NEARBY
    for found in islice(_find_part(parts[0], text, start, start + reach), _MAX_MATCHES):
        for end, values in _match_rest(parts[1:], text, found + len(parts[0])):
            yield end, [text[start:found], *values]


def _find_part(part: str, text: str, first: int, last: int) -> Iterator[int]:
    """Yield where a part begins, from `first` to `last`. An empty one is at the beginning and the end of each word."""
    if not part:
        yield from (match.start() for match in _WORD_LIMIT.finditer(text, first, last + 1) if match.start() <= last)
        return
    while (first := text.find(part, first, last + len(part))) >= 0:
        yield first
        first += 1
