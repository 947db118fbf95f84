"""Read the documents that releases have stored in fixtures/formats."""

import gzip
import json
from pathlib import Path

from tests import auditing

STORED = auditing.FIXTURES / "formats"


def unpack(release, name):
    """Write a document of a release to the current folder, and return its content."""
    data = gzip.decompress((STORED / release / f"{name}.gz").read_bytes())
    Path(name).write_bytes(data)
    return json.loads(data)


def list_values(value, path=""):
    """Return each value of a JSON document with its path."""
    if not isinstance(value, dict | list):
        return {(path, value)}
    items = value.items() if isinstance(value, dict) else enumerate(value)
    return {entry for name, item in items for entry in list_values(item, f"{path}/{name}")}
