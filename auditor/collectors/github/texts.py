"""Prepare texts that people wrote for the register."""

import re

from auditor.readers.text import redact

MAX_TITLE = 256
_IMAGE_DIGEST = re.compile(r"""(?:@|(?:digest|image)[\s\\"'`*:=|]{1,12})(sha256:[0-9a-f]{64})\b""", re.IGNORECASE)
_DIGEST = re.compile(r"\bsha256:[0-9a-f]{64}\b")
_FILE = re.compile(r"checksum|sha256sum|\.(?:t?gz|zip|xz|exe|deb|rpm|jar|whl|dmg|msi)\b", re.IGNORECASE)


def clean_title(text: str) -> str:
    """Return a title without secrets."""
    return redact.remove_secrets(text)[:MAX_TITLE]


def find_digest(text: str) -> str:
    """Return the digest of an image if the text names exactly one, otherwise ""."""
    digests = list_digests(text)
    return digests.pop() if len(digests) == 1 else ""


def list_digests(text: str) -> set[str]:
    """Return the digests of images in a text. Checksums of files do not count."""
    digests = {digest.lower() for digest in _IMAGE_DIGEST.findall(text)}
    if not _FILE.search(text):
        digests.update(_DIGEST.findall(text))
    return digests
