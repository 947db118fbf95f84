"""Decode migrations that are saved in different encodings."""

import codecs
import re

from auditor.analysis.migrations.sql.dumps import remove_rows
from auditor.readers.text.files import MAX_BYTES
from auditor.readers.text.yaml import TextError, decode

_TOLERANT = (".cjs", ".cs", ".java", ".js", ".kt", ".mjs", ".php", ".sql", ".ts")
_BINARY = re.compile(rb"[\x00-\x08\x0e-\x1f\x7f]")
_WIDE = re.compile(rb"[\x80-\xff][\\`]")
"""In Shift JIS, Big5 and GBK, the second byte of a character can be a backslash or backtick, which would change where a
text ends."""


def as_utf8(data: bytes) -> bytes:
    """Return a file in UTF-16 with a byte order mark as UTF-8, and other files unchanged."""
    if not data.startswith((codecs.BOM_UTF16_LE, codecs.BOM_UTF16_BE)):
        return data
    return data.decode("utf-16", "replace").encode("utf-8", "replace")


def text_of(file: str, data: bytes) -> str:
    """Return the text of a migration. Files that are not UTF-8 are read as Latin-1, because keywords are
    ASCII: only names, texts and comments can differ. Large SQL files are returned without their rows. Raises TextError
    for Python, Ruby and data formats, whose parsers reject such bytes, for binary data and possible
    Shift JIS, Big5 or GBK."""
    text = _decode(file, data)
    return remove_rows(text) if len(data) > MAX_BYTES and file.endswith(".sql") else text


def _decode(file: str, data: bytes) -> str:
    try:
        return decode(data)
    except TextError:
        if not file.endswith(_TOLERANT) or _BINARY.search(data) is not None or _WIDE.search(data) is not None:
            raise
        return data.decode("latin-1")
