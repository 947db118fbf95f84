"""Read single settings from a version of auditor.yaml that may be invalid elsewhere."""

import os
import re
from pathlib import Path

from auditor.readers.text.encoding import decode_text
from auditor.readers.text.yaml import TextError, parse
from auditor.runs.store.objects import SCHEME


def read_setting(data: bytes, *keys: str) -> str:
    """Return a value, or "" if there is none. Only the lines of its top-level key must be valid YAML."""
    text = decode_text(data).text.replace("\r\n", "\n")
    block = re.search(rf"^{keys[0]}:.*(\n([ \t#].*)?$)*", text, re.MULTILINE)
    try:
        node = parse(block[0])[0].get(*keys) if block else None
    except TextError:
        return ""
    return (node.text or "") if node is not None else ""


def read_store_place(data: bytes, folder: Path) -> str:
    """Return the location of the run store, or "" if there is none. `folder` contains auditor.yaml."""
    place = os.path.expanduser(read_setting(data, "store", "place"))  # noqa: PTH111 - it can be a URL
    return str(folder / place) if place and not SCHEME.match(place) else place
