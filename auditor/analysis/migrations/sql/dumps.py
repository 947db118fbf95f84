"""Read dumps of databases, which are large because they contain rows. Rows do not change the schema."""

import re

_TEXT = r"""'(?>[^'\\]|''|\\[^'])*+'"""
_TEXT_MYSQL = r"""'(?>[^'\\]|''|\\.)*+'|"(?>[^"\\]|""|\\.)*+\""""
_INSERT = r"^INSERT\s+INTO\s+{name}\s*(?:\([^'();]*+\)\s*)?VALUES\b(?>[^'\";$#/-]|{text}|-(?!-)|/(?!\*))*+;[ \t\r]*$"
_ROWS = re.compile(_INSERT.format(name=r"[\w.\"]+", text=_TEXT), re.IGNORECASE | re.MULTILINE)
_ROWS_MYSQL = re.compile(
    _INSERT.format(name=r"(?:`[^`;']+`\.)?`[^`;']+`", text=_TEXT_MYSQL), re.IGNORECASE | re.MULTILINE | re.DOTALL
)
"""Only MySQL uses backticks. There, a backslash before a quote does not end the text."""
_COPY = re.compile(
    r"^COPY\s[^;']*?\sFROM\s+stdin\b[^;]*+;[ \t\r]*\n(?>(?!\\\.\r?$).*+\n)*+\\\.\r?$", re.IGNORECASE | re.MULTILINE
)


def remove_rows(text: str) -> str:
    """Return the text of a dump without its rows, but with the same line numbers.

    Statements that may contain anything else are kept.
    """
    for pattern in (_COPY, _ROWS_MYSQL, _ROWS):
        text = pattern.sub(lambda match: "\n" * match[0].count("\n"), text)
    return text
