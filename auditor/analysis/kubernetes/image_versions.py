"""Separate the tags and digests in `images` from the rest of a kustomization. A release often changes nothing else."""

import re
from pathlib import Path

from auditor.analysis.kubernetes.names import KUSTOMIZATIONS
from auditor.readers.text.yaml import TextError, parse

_VERSION = re.compile(r"\w[\w.:-]*")
_NUMBER = re.compile(r"\bv?[0-9a-f]+\b")
_SEARCHED_START = 4096
"""Discovery finds some keys only within this number of bytes, so the size of a larger file matters."""


def split_versions(data: bytes) -> tuple[bytes, list[str]]:
    """Return a kustomization with a placeholder for each tag and digest, and their values. Values stay in the text if
    an alias can repeat them, or if their position is uncertain."""
    try:
        documents = parse(data) if data.isascii() and b"&" not in data else []
    except TextError:
        documents = []
    images = [image for document in documents for image in document.children("images")]
    values = [value for image in images for key, value in image.pairs() if key in {"digest", "newTag"}]
    lines, versions = data.splitlines(keepends=True), []
    for value in sorted(values, key=lambda value: -value.column):
        line, start = b"".join(lines[value.line - 1 : value.line]), value.column - 1 + value.quoted
        if _VERSION.fullmatch(value.text) and line.startswith(value.text.encode(), start):
            lines[value.line - 1] = line[:start] + b"0" + line[start + len(value.text) :]
            versions.append(value.text)
    return b"".join(lines), versions


def summarize_for_discovery(path: Path, data: bytes) -> object:
    """Return a kustomization without the numbers and hashes in its tags and digests. See `files.Summary`."""
    if path.name not in KUSTOMIZATIONS:
        return None
    text, versions = split_versions(data)
    return text, [_NUMBER.sub("0", version) for version in versions], max(len(data), _SEARCHED_START)
