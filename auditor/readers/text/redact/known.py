"""Find a secret again where its key is missing, such as in a command into which a variable was inserted."""

from bisect import bisect, insort
from collections.abc import Iterable, Iterator

from auditor.readers.text.redact.values import SHORTEST_DISTINCTIVE, Span, is_distinctive
from auditor.words import find_common_prefix

_FEW = 50
"""Up to this number of values, one search for each of them is faster than a lookup for each position."""
_PIECE = 4
_STEP = SHORTEST_DISTINCTIVE - _PIECE + 1
"""The beginning of a value contains a whole piece that starts at a multiple of this number."""


class KnownValues:
    """Secrets that are recognized by their value. A password such as `postgres` is not, because it is also a name.

    `public`: a name that is no secret, even if a secret starts with a part of it.
    """

    def __init__(self, values: Iterable[str] = (), public: str = "") -> None:
        self._public = public
        self._values: set[str] = set()
        self._by_beginning: dict[str, list[str]] = {}
        """The values in sorted lists, in which the most similar ones are neighbors."""
        self._pieces: set[str] = set()
        self._longest = 0
        self.add(values)

    @property
    def count(self) -> int:
        """How many values are known."""
        return len(self._values)

    def add(self, values: Iterable[str]) -> None:
        """Add the values that are distinctive."""
        for value in sorted(filter(is_distinctive, set(values) - self._values)):
            self._values.add(value)
            self._longest = max(self._longest, len(value))
            self._pieces.update(value[start : start + _PIECE] for start in range(_STEP))
            insort(self._by_beginning.setdefault(value[:SHORTEST_DISTINCTIVE], []), value)

    def find(self, text: str) -> Iterator[Span]:
        """Yield the values in a text, also if they are cut off."""
        end = 0
        for start in sorted(self._starts(text)):
            if start < end:
                continue
            rest = text[start : start + self._longest + 1]
            values = self._by_beginning[rest[:SHORTEST_DISTINCTIVE]]
            index = bisect(values, rest)
            neighbors = values[max(0, index - 1) : index + 1]
            length = max(len(find_common_prefix([rest, value])) for value in neighbors)
            if rest[length : length + 1].isalnum() or not is_distinctive(rest[:length]):
                length = next((shorter for shorter in range(length, 0, -1) if rest[:shorter] in self._values), 0)
            if length and rest[:length] not in self._public:
                end = start + length
                yield start, end

    def _starts(self, text: str) -> Iterator[int]:
        """Yield where the beginning of a value occurs, in a time that does not grow with the number of values."""
        if len(self._by_beginning) > _FEW:
            pieces = [start for start in range(0, len(text), _STEP) if text[start : start + _PIECE] in self._pieces]
            starts = (start for piece in pieces for start in range(max(0, piece - _STEP + 1), piece + 1))
            yield from (start for start in starts if text[start : start + SHORTEST_DISTINCTIVE] in self._by_beginning)
            return
        for beginning in self._by_beginning:
            start = -1
            while (start := text.find(beginning, start + 1)) >= 0:
                yield start
