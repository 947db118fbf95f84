"""Recognize misspelled keys.

GitHub rejects each key that it does not know (`Unexpected value`). An unknown key can only be valid if GitHub has added
it since. A new key does not differ from an existing key of the same mapping by one typing error, upper case or `_` for
`-`: no pair of existing keys is that similar. Such a key is therefore an error today and tomorrow.
"""

from collections.abc import Iterable

MIN_LENGTH = 4
"""Shorter words are too similar to each other to recognize a typing error."""


def find_misspelled(word: str, known_words: Iterable[str]) -> str:
    """Return the known word that an unknown one misspells, or ""."""
    normalized = word.lower().replace("_", "-").replace(" ", "-")
    for known in known_words:
        if normalized in {known.lower().replace("_", "-"), known.removesuffix("es"), known + known[-1]} or (
            len(known) >= MIN_LENGTH and _is_one_edit(word, known)
        ):
            return known
    return ""


def _is_one_edit(word: str, other: str) -> bool:
    """Return whether one inserted, missing, wrong or swapped character turns a word into another one."""
    start = next((index for index, (left, right) in enumerate(zip(word, other, strict=False)) if left != right), None)
    if start is None:
        return abs(len(word) - len(other)) == 1
    left, right = word[start:], other[start:]
    return (
        left[1:] == right[1:]
        or left[1:] == right
        or left == right[1:]
        or (left[:2] == right[1::-1] and left[2:] == right[2:])
    )
