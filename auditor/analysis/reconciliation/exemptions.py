"""Look up what `exemptions.yaml` lists."""

import hashlib
from fnmatch import fnmatchcase
from functools import cache

from auditor.readers.text.text_cache import cache_by_arguments
from auditor.readers.text.word_lists import WordLists

_LISTS = WordLists(__file__, "exemptions.yaml")


@cache
def list_words(name: str) -> frozenset[str]:
    """Return the entries of a list."""
    return _LISTS.words(name)


@cache_by_arguments
def is_listed(name: str, text: str) -> bool:
    """Return whether a glob in a list matches a text."""
    return any(fnmatchcase(text, glob) for glob in list_words(name))


def hash_content(text: str) -> str:
    """Return what identifies a text without showing it."""
    return hashlib.sha256(text.encode(errors="replace")).hexdigest()[:16]
