"""Match names of branches and tags like GitHub: Ruby's fnmatch, where `*` does not match a slash, and `**/` matches any folders
(GitHub Docs, "Creating rulesets for a repository").

Regular expressions are not used, because malicious patterns could make them very slow. Instead, all possible positions
in the pattern are stored as bits of one number.
"""

import re
from collections import defaultdict

from auditor.readers.text.text_cache import cache_by_arguments

MAX_LENGTH = 4096
_ANY_DEPTH, _MANY, _ONE = "**/", "*", "?"
_TOKEN = re.compile(r"(?:(?<=/)|^)(?:\*\*/)+|\*+|\?|\[[!^]?[^]/]+\]|\\.|.", re.DOTALL)


def is_pattern(ref: str) -> bool:
    """Return whether a text can stand for several references."""
    return any(character in ref for character in "*?[")


def matches(pattern: str, name: str) -> bool:
    """Return whether the pattern matches the complete name."""
    compiled = compile_pattern(pattern)
    return compiled.is_match(compiled.advance(compiled.start, name))


class Pattern:
    """A pattern that reads a name character by character. `crosses_slashes`: whether wildcards match a slash, as in the
    trust policies of AWS."""

    def __init__(self, pattern: str, crosses_slashes: bool) -> None:
        tokens = _TOKEN.findall(pattern) if len(pattern) <= MAX_LENGTH else []
        positions: defaultdict[str, int] = defaultdict(int)
        for number, token in enumerate(tokens):
            positions[token if token[0] != _MANY else _ANY_DEPTH if token[-1] == "/" else _MANY] |= 1 << number
        self._deep, self._many = positions.pop(_ANY_DEPTH, 0), positions.pop(_MANY, 0)
        self._positions, self._length, self._crosses_slashes = positions, len(tokens), crosses_slashes
        self._matching = {"/": positions.get("/", 0) | positions.get(_ONE, 0)} if crosses_slashes else {}
        self.start = _skip_optional(1, self._many | self._deep) if len(pattern) <= MAX_LENGTH else 0

    def advance(self, positions: int, text: str) -> int:
        """Return the positions after a text, 0 if no name with it matches."""
        deep, many = self._deep, self._many
        for character in text:
            if character not in self._matching:
                self._matching[character] = sum(
                    bits for token, bits in self._positions.items() if _matches_character(token, character)
                )
            is_slash = character == "/"
            repeated = positions & (deep if is_slash and not self._crosses_slashes else deep | many)
            moved = (positions & self._matching[character]) << 1
            positions = _skip_optional(repeated | moved, many | deep if is_slash else many)
        return positions

    def is_match(self, positions: int) -> bool:
        """Return whether the text that leads to these positions matches."""
        return bool(positions >> self._length)

    def __sizeof__(self) -> int:
        """Return the approximate bytes after `advance` has read each ASCII character."""
        return (len(self._positions) + 128) * (60 + self._length // 8)


@cache_by_arguments
def compile_pattern(pattern: str, crosses_slashes: bool = False) -> Pattern:
    """Return a pattern, which is parsed only once."""
    return Pattern(pattern, crosses_slashes)


def _skip_optional(positions: int, optional: int) -> int:
    """Add the positions after wildcards that can match nothing. There are at most two in a row."""
    positions |= (positions & optional) << 1
    return positions | (positions & optional) << 1


def _matches_character(token: str, character: str) -> bool:
    if token == _ONE:
        return character != "/"
    if len(token) > 2 and token[0] == "[":
        negated = token[1] in "!^"
        ranges = re.findall(r"(.)-(.)|(.)", token[2 if negated else 1 : -1], re.DOTALL)
        is_in_range = any(single == character if single else low <= character <= high for low, high, single in ranges)
        return is_in_range != negated and character != "/"
    return token[-1] == character
