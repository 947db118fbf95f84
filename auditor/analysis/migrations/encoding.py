"""Decode migrations that are saved in different encodings, and limit their size."""

import re

from auditor.analysis.migrations.sql.dumps import remove_rows
from auditor.readers.text.encoding import CODE_PAGES, decode_text
from auditor.readers.text.files import MAX_BYTES
from auditor.readers.text.yaml import TextError, describe_invalid_byte

_TOLERANT = (".cjs", ".cs", ".java", ".js", ".kt", ".mjs", ".php", ".sql", ".ts")
_BINARY = re.compile(rb"[\x00-\x08\x0e-\x1f\x7f]")
_WIDE = re.compile(rb"[\x80-\xff][\\`]")
"""In Shift JIS, Big5 and GBK, the second byte of a character can be a backslash or backtick, which would change where a
text ends."""


def text_of(file: str, data: bytes) -> str:
    """Return the text of a migration. Large SQL files are returned without their rows.

    The exact code page does not matter, because keywords are ASCII. Raises TextError for a code page in Python, Ruby
    and data formats, whose parsers reject it, for binary data, and for possible Shift JIS, Big5 or GBK.
    """
    text, encoding = decode_text(data)
    if encoding in CODE_PAGES and (not file.endswith(_TOLERANT) or _BINARY.search(data) or _WIDE.search(data)):
        raise describe_invalid_byte(data)
    return remove_rows(text) if len(data) > MAX_BYTES and file.endswith(".sql") else text


def limit_size(text: str) -> str:
    """Return the text of a migration. Raises TextError if it is too large even without its rows."""
    if len(text) > MAX_BYTES:
        raise TextError(f"larger than {MAX_BYTES // 1024} KiB, even without its rows")
    return text
