"""Determines which rule of Connaisseur applies to an image: the most specific one whose pattern matches.

A pattern can match any part of the image reference, because Connaisseur adds `*` at both ends. `*` also matches
slashes. The pattern with more parts between slashes is more specific. If the number is the same, the parts are compared
from the left by their common prefix with the image, then by their length. If patterns are equal, the later one applies.
"""

from auditor.collectors.kubernetes.patterns.automata import RUN, STAR, Chars, Token
from auditor.collectors.kubernetes.patterns.globs import expand


class Rules:
    """The patterns of all rules, and the additional patterns that are required to compare them.

    `references` contains both. The references that match an image determine the rule.
    """

    def __init__(self, patterns: list[str]) -> None:
        self.parts = [pattern.split("/") for pattern in patterns]
        self.references: list[list[Token]] = []
        self._of_rule: list[int] = []
        for pattern in patterns:
            bits = 0
            for tokens in expand(_surround_with_wildcards(pattern)):
                bits |= 1 << len(self.references)
                self.references.append(tokens)
            self._of_rule.append(bits)
        self._beginning: dict[tuple[int, str], int] = {}
        for number, parts in enumerate(self.parts):
            for other in self.parts[:number]:
                if len(parts) == len(other):
                    self._ask(parts, other)
        self._decided: dict[int, int | None] = {}

    def _ask(self, parts: list[str], other_parts: list[str]) -> None:
        for number, (a, b) in enumerate(zip(parts, other_parts, strict=True)):
            common = _common(a, b)
            for part in (a, b):
                beginning = part[: common + 1]
                if len(part) > common and "*" not in beginning and (number, beginning) not in self._beginning:
                    self._beginning[number, beginning] = 1 << len(self.references)
                    before: list[Token] = [RUN, Chars(frozenset("/"))] * number
                    self.references.append([*before, *(Chars(frozenset(char)) for char in beginning), STAR])

    def winner(self, matching: int) -> int | None:
        """Return the number of the rule that applies if these references match, None if no rule does."""
        if matching not in self._decided:
            best: int | None = None
            for rule, bits in enumerate(self._of_rule):
                if matching & bits and (best is None or self._is_at_least_as_specific(rule, best, matching)):
                    best = rule
            self._decided[matching] = best
        return self._decided[matching]

    def _is_at_least_as_specific(self, rule: int, best: int, matching: int) -> bool:
        parts, best_parts = self.parts[rule], self.parts[best]
        if len(parts) != len(best_parts):
            return len(parts) > len(best_parts)
        for number, (a, b) in enumerate(zip(parts, best_parts, strict=True)):
            common = _common(a, b)
            longer, shorter = (self._begins(number, part, common, matching) for part in (a, b))
            if longer is not shorter:
                return longer
        return [len(part) for part in parts] >= [len(part) for part in best_parts]

    def _begins(self, number: int, part: str, common: int, matching: int) -> bool:
        """Return whether the part of the image has one more character in common with this pattern than both patterns
        have with each other."""
        return len(part) > common and bool(matching & self._beginning.get((number, part[: common + 1]), 0))


def _surround_with_wildcards(pattern: str) -> str:
    return ("" if pattern.startswith("*") else "*") + pattern + ("" if pattern.endswith("*") else "*")


def _common(a: str, b: str) -> int:
    length = 0
    while length < min(len(a), len(b)) and a[length] == b[length]:
        length += 1
    return length
