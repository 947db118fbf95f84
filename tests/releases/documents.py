"""Read the documents that releases have stored in fixtures/formats."""

import gzip
import json
import re
from pathlib import Path

from tests import auditing

STORED = auditing.FIXTURES / "formats"
CONVERTED = re.compile(
    r"^/schema_version|^/release$|/earlier$|/reasons/\d+/known$|^/(gaps|assumed)/\d+/topic/(id|known|is_hidden)$"
)
REMOVED = re.compile(r"/gate/.+/overrides/\d+$|/hosted_repository/.+/has_pipelines$")
QUOTED = re.compile(r"^/sources/[^/]+/lines/\d+$|/findings/\d+/(excerpt/\d+|excerpt_start)$")
"""Source lines, which remain only in the stored bytes."""


def unpack(release, name):
    """Write a document of a release to the current folder, and return its content."""
    data = gzip.decompress((STORED / release / f"{name}.gz").read_bytes())
    Path(name).write_bytes(data)
    return json.loads(data)


def list_lost(stored, again):
    """Return the values of a stored document that its upgraded form lacks. `evidence/upgrade` moves or replaces those
    in CONVERTED, and removes those in QUOTED and REMOVED."""
    lost = list_values(stored) - list_values(again)
    return {
        (path, value) for path, value in lost if not any(each.search(path) for each in (CONVERTED, QUOTED, REMOVED))
    }


def list_values(value, path=""):
    """Return each value of a JSON document with its path."""
    if not isinstance(value, dict | list):
        return {(path, value)}
    items = value.items() if isinstance(value, dict) else enumerate(value)
    return {entry for name, item in items for entry in list_values(item, f"{path}/{name}")}
