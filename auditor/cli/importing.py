"""`auditor audit --import`: show the findings of other tools in the report."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from pathlib import Path
from typing import Any

import click

from auditor.api.documents import read_document
from auditor.cli import common
from auditor.errors import EvidenceError
from auditor.model.report import ImportedRun

MAX_BYTES = 100 * 1024 * 1024
"""Maximum size of a file."""


def option(command: Callable[..., Any]) -> Callable[..., Any]:
    """Add `--import`."""
    return common.option(
        "--import",
        "imports",
        multiple=True,
        metavar="FILE",
        type=click.Path(path_type=Path),
        help="SARIF file of another tool, such as zizmor, whose findings the report also shows; can be repeated.",
    )(command)


def read_imports(paths: Sequence[Path], folder: Path) -> list[ImportedRun]:
    """Return the findings in SARIF files. Locations in `folder` become relative. Raises EvidenceError."""
    if not paths:
        return []
    from auditor.readers import sarif

    runs: list[ImportedRun] = []
    for path in dict.fromkeys(paths):
        try:
            runs += sarif.parse(read_document(path, limit=MAX_BYTES), folder)
        except EvidenceError as error:
            raise EvidenceError(f"--import {path}: {error}", error.hint) from None
    return runs
