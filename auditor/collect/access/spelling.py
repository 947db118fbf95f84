"""Suggest the correct spelling of a name, also if thousands of names are missing among thousands of accounts."""

from bisect import bisect_left
from collections.abc import Iterable

from auditor.readers.text.decode import did_you_mean


class KnownNames:
    """Names in lower case. A typo leaves the start or the end of a name intact, so they are sorted by both."""

    def __init__(self, names: Iterable[str]) -> None:
        self._by_start = sorted(names)
        self._by_end = sorted(name[::-1] for name in self._by_start)

    def suggest(self, written: str) -> str:
        """Return "Did you mean `x`?" with the most similar neighbor in these two orders, or "" if none is similar."""
        name = written.lower()
        same_end = (one[::-1] for one in _list_neighbors(self._by_end, name[::-1]))
        return did_you_mean(name, {*_list_neighbors(self._by_start, name), *same_end})


def _list_neighbors(names: list[str], name: str) -> list[str]:
    position = bisect_left(names, name)
    return names[max(position - 2, 0) : position + 2]
