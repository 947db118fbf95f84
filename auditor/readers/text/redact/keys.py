"""Decide whether the name of a key, a variable or an option stands for a secret."""

import re
from typing import Literal

from auditor.readers.text.text_cache import cache_by_text
from auditor.readers.text.word_lists import WordLists

type Secrecy = Literal["certain", "possible", ""]
"""`certain`: each literal value is a secret. `possible`: only a value that looks random is."""

_LISTS = WordLists(__file__, "keys.yaml")
_SECRET = _LISTS.words("secret_words")
_LAST = _LISTS.words("last_words")
_ENDINGS = tuple(_LISTS.words("secret_endings"))
_DOUBTFUL = _LISTS.words("doubtful_words")
_SECRET_KEYS = _LISTS.words("secret_keys")
_DESCRIPTIVE = _LISTS.words("descriptive_endings")
_HARMLESS = _LISTS.words("harmless_words")
_RESOURCES = _LISTS.words("resource_endings")
_TOPICS = _LISTS.words("topics")
_WORD = re.compile(r"[A-Z]?[a-z]+|[A-Z]+(?![a-z])")

_ALL = {*_SECRET, *_LAST, *_ENDINGS, *_DOUBTFUL}
STEMS = sorted(word for word in _ALL if not any(other in word for other in _ALL - {word}))
"""Each name of a secret contains one of these texts."""


@cache_by_text
def classify(name: str) -> Secrecy:
    """Return how likely the value of this name is a secret."""
    words = [word.lower() for word in _WORD.findall(name)]
    if not words or words == ["key"] or is_descriptive(name):
        return ""
    secret = [
        word in _SECRET or word.endswith(_ENDINGS) or (word == "key" and previous in _SECRET_KEYS)
        for previous, word in zip(["", *words], words, strict=False)
    ]
    if secret[-1] or words[-1] in _LAST or (any(secret) and name.isupper() and words[-1] not in _RESOURCES):
        return "certain"
    return "possible" if any(secret) or not _DOUBTFUL.isdisjoint(words) else ""


def is_topic(name: str) -> bool:
    """Return whether a name often starts a sentence, as in the title `auth: fix the login`."""
    return name.lower() in _TOPICS


@cache_by_text
def is_descriptive(name: str) -> bool:
    """Return whether a key only describes a secret or names it, such as `passwordFile` or `existingSecret`."""
    words = [word.lower() for word in _WORD.findall(name.rpartition(".")[2])]
    if words[-2:] == ["secret", "id"]:  # the password of an AppRole in Vault
        return False
    if words[:2] == ["existing", "secret"]:
        return True
    if words[-1:] in (["token"], ["password"]):  # `PULL_TOKEN` and `CACHE_PASSWORD` are secrets, and `pageToken` is not
        return not name.isupper() and words[-1] == "token" and not _HARMLESS.isdisjoint(words) and "pull" not in words
    return bool(words) and (words[-1] in _DESCRIPTIVE or not _HARMLESS.isdisjoint(words))
