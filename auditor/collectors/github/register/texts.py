"""Prepare texts that people wrote for the register."""

import re

from auditor.readers.text import redact

MAX_TITLE = 256
MAX_DESCRIPTION = 4000
_MAX_WORD = 200
_NUMBER = re.compile(r"\d")
_TICKET = re.compile(r"[A-Z]-?\d")
_COMMENT = re.compile(r"<!--.*?(?:-->|\Z)", re.DOTALL)
_IMAGE_DIGEST = re.compile(r"""(?:@|(?:digest|image)[\s\\"'`*:=|]{1,12})(sha256:[0-9a-f]{64})\b""", re.IGNORECASE)
_DIGEST = re.compile(r"\bsha256:[0-9a-f]{64}\b")
_FILE = re.compile(r"checksum|sha256sum|\.(?:t?gz|zip|xz|exe|deb|rpm|jar|whl|dmg|msi)\b", re.IGNORECASE)


def clean_title(text: str) -> str:
    """Return a title without secrets."""
    return redact.remove_secrets(text)[:MAX_TITLE]


def clean_description(text: str) -> str:
    """Return a description without secrets and comments. The comments of templates often contain examples of tickets.

    Of a long text, the beginning and the end remain, and between them the words that can be tickets. It is shortened
    last, because a part of a secret would not be recognized.
    """
    text = _COMMENT.sub("", redact.remove_secrets(text)).strip()
    if len(text) <= MAX_DESCRIPTION:
        return text
    size = MAX_DESCRIPTION // 4
    beginning, end = text[: 2 * size].rpartition(" ")[0], text[-size:].partition(" ")[2]
    words = dict.fromkeys(text[len(beginning) : len(text) - len(end)].split())
    numbered = [word for word in words if len(word) <= _MAX_WORD and _NUMBER.search(word)]
    numbered.sort(key=lambda word: not _TICKET.search(word))
    middle = f"{' '.join(numbered)} "[: size - 6].rpartition(" ")[0]
    return " … ".join(filter(None, (beginning, middle, end)))


def find_digest(text: str) -> str:
    """Return the digest of an image if the text names exactly one, otherwise "". Checksums of files do not count."""
    digests = {digest.lower() for digest in _IMAGE_DIGEST.findall(text)}
    if not _FILE.search(text):
        digests.update(_DIGEST.findall(text))
    return digests.pop() if len(digests) == 1 else ""
