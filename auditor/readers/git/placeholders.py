"""Record why a comparison opens the placeholders of files that a partial clone lacks.

Each such file is required, unless its reader uses `mark_search` or `mark_searches`. `compare/check/missing_files.py`
decides about those.
"""

import re
from collections.abc import Container, Iterator
from contextlib import contextmanager
from contextvars import ContextVar
from pathlib import Path
from typing import Literal

from msgspec import Struct

from auditor.readers.text.files import PLACEHOLDER, MissingObject, Unreadable, placeholder_id, watch_reading

Search = Literal["releases", "sources", "manifests", "unsupported", "reuse", "risk_path", "migration_contract"]
"""What a file is searched for: sources, Kubernetes objects, products that are not supported, a reason not to reuse
evidence, what shows how it is released, or a fact type."""
_OTHER_TOOLS = re.compile(
    r"(?:^|/)(?:(?:package(?:-lock)?|npm-shrinkwrap|composer|[jt]sconfig(?:\.[\w.-]+)?|\.?devcontainer)\.json"
    r"|(?:pnpm-(?:lock|workspace)|\.pre-commit-config|\.golangci|\.readthedocs|\.rubocop|\.yarnrc)\.ya?ml"
    r"|\.(?:babel|eslint|prettier|stylelint)rc\.(?:json|ya?ml)"
    r"|\.(?:changeset|claude|vscode)/[^/]+\.json|(?:i18n|locales?)/[a-z]{2}(?:[-_][A-Z]\w+)?(?:/[^/]+)?\.json"
    r"|(?:\.github/(?:ISSUE_TEMPLATE/[^/]+|FUNDING|dependabot)|config/locales/.+)\.ya?ml)\Z"
)
"""Matches the paths of files that belong to other tools and are not manifests."""


class Reading(Struct):
    """An attempt to read a missing file."""

    object_id: str
    is_required: bool = True
    search: Search | None = None
    path: str = ""
    """The relative path under which the file was searched."""
    has_other_format: bool = False

    @property
    def may_be_source(self) -> bool:
        """Whether the file may be a manifest, or may define what counts as production."""
        return self.search in {"sources", "manifests"} and not self.has_other_format


_readings: ContextVar[list[Reading] | None] = ContextVar("placeholders", default=None)


@contextmanager
def record_readings(missing: Container[str]) -> Iterator[list[Reading]]:
    """Collect the attempts within the context. `missing`: the IDs of the objects that the clone lacks."""
    readings: list[Reading] = []

    def add(_: Path | str, data: bytes) -> None:
        if data.startswith(PLACEHOLDER) and (object_id := placeholder_id(data)) in missing:
            readings.append(Reading(object_id))

    token = _readings.set(readings)
    try:
        with watch_reading(add):
            yield readings
    finally:
        _readings.reset(token)


def mark_search(error: Unreadable, path: str, search: Search) -> bool:
    """Record that the file which raised an error was only searched. Return True if it is a placeholder whose
    relative path shows that the search would find nothing."""
    if not isinstance(error, MissingObject):
        return False
    for reading in reversed(_readings.get() or []):
        if reading.object_id == error.object_id and reading.search is None:
            reading.search, reading.path = search, path
            reading.has_other_format = _OTHER_TOOLS.search(path) is not None
            reading.is_required = False
            return reading.has_other_format
    return False


@contextmanager
def mark_searches(search: Search) -> Iterator[None]:
    """Record that the files which are opened within the context were only searched."""
    start = len(_readings.get() or ())
    yield
    for reading in (_readings.get() or [])[start:]:
        if reading.search is None:
            reading.search, reading.is_required = search, False


def list_searches() -> list[Reading]:
    """Return the attempts whose files are not required so far."""
    return [reading for reading in _readings.get() or () if not reading.is_required]


def require(search: Search) -> None:
    """Require the missing files in which a search could have found something."""
    for reading in list_searches():
        reading.is_required = reading.search == search and not reading.has_other_format
