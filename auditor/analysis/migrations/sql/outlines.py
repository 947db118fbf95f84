"""Reduce an SQL statement whose effect is unknown to what a message can contain of it.

Without a syntax tree, any unquoted word can be data, such as a password. Only keywords remain, and the names that they
introduce.
"""

import re

from auditor.analysis.migrations.actions import MAX_QUOTED, remove_data
from auditor.readers.text.word_lists import WordLists
from auditor.words import OMITTED

_LISTS = WordLists(__file__, "outlines.yaml")
_BEFORE_NAME = _LISTS.words("before_name")
KEYWORDS = _BEFORE_NAME | _LISTS.words("keywords")
_WORD = re.compile(r"""[\w"`]+(?:\.[\w"`]+)*""")
_REPEATED = re.compile(f"{OMITTED}(?:[ /+-]*{OMITTED})+")


def outline_statement(statement: str) -> str:
    """Return the beginning of a statement with `…` for each word that is neither a keyword nor the name of an object."""
    previous = ""

    def replace_word(match: re.Match[str]) -> str:
        nonlocal previous
        is_known = match[0].lower() in KEYWORDS or previous in _BEFORE_NAME
        previous = match[0].lower()
        return match[0] if is_known else OMITTED

    return _REPEATED.sub(OMITTED, _WORD.sub(replace_word, remove_data(statement)))[:MAX_QUOTED]
