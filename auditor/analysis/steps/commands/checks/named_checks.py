"""Determine from its name which checks an unread action, script or step runs."""

import re
from typing import Literal

from auditor.analysis.vocabulary.words import split_words
from auditor.readers.text.word_lists import WordLists

Kind = Literal["lint", "tests", "build"]

_LISTS = WordLists(__file__, "named_checks.yaml")
_FILLERS = _LISTS.words("fillers")
_OTHER_WORK = _LISTS.words("other_work")
_WORDS: dict[Kind, frozenset[str]] = {
    "lint": _LISTS.words("lint"),
    "tests": _LISTS.words("tests"),
    "build": _LISTS.words("build"),
}
_CONJUNCTION = re.compile(r"(?i)(?<![a-z])and(?![a-z])|[,&+/]")
_DETAILS = re.compile(r"(?i)\(.*|\$\{\{.*| (?:for|in|on|using|with) .*|\.\w{1,3}$")
MAX_NAME = 200


def find_named_checks(name: str) -> list[Kind]:
    """Return the checks that a name ends with, such as "Run unit tests" or `build-and-test.py`. A build or linter can
    also come first, as in "Lint templates". "Upload test results" and "Test connection" name no check."""
    parts = [
        [word for word in split_words(part.replace("ESLint", "Eslint")) if word not in _FILLERS]
        for part in _CONJUNCTION.split(_DETAILS.sub("", name[:MAX_NAME]))
    ]
    parts = [words for words in parts if words and _OTHER_WORK.isdisjoint(words)]
    return [
        kind
        for kind, names in _WORDS.items()
        if any(words[-1] in names or (kind != "tests" and words[0] in names) for words in parts)
    ]
