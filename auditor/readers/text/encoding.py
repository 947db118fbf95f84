"""Turn the bytes of a file into text, as editors, Excel and PowerShell save it."""

from typing import NamedTuple

from charset_normalizer import from_bytes

UTF_8 = ("utf_8", "utf_8_sig")
CODE_PAGES = ("cp1252", "latin_1")
"""The encodings of files that are not Unicode. Windows-1252 lacks five bytes, and Latin-1 accepts all."""
_ENCODINGS = ["utf_8", "utf_16", *CODE_PAGES]


class Decoded(NamedTuple):
    """The text of a file, without its byte order mark."""

    text: str
    encoding: str
    """`utf_16`, or one of `UTF_8` and `CODE_PAGES`. Encoding a text with this name restores the byte order mark."""


def decode_text(data: bytes) -> Decoded:
    """Decode UTF-16 with a byte order mark, UTF-8, or otherwise a code page. Any bytes give a text."""
    # An empty sample turns the statistics off, which take valid UTF-8 such as `a: ✓` for Windows-1252.
    match = from_bytes(data, steps=1, chunk_size=0, cp_isolation=_ENCODINGS, preemptive_behaviour=False)[0]
    return Decoded(str(match), "utf_8_sig" if match.bom and match.encoding == "utf_8" else match.encoding)


def mixes_encodings(data: bytes) -> bool:
    """Return whether a file has both Unicode and bytes of a code page, as after `Add-Content` in PowerShell 5. No
    encoding then gives the right letters."""
    text, encoding = decode_text(data)
    return encoding in CODE_PAGES and ("\0" in text or not data.decode(errors="ignore").isascii())


def as_utf8(data: bytes) -> bytes:
    """Return the content of a file as UTF-8 without a byte order mark."""
    text, encoding = decode_text(data)
    return data if encoding == "utf_8" else text.encode()
