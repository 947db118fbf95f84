"""Render the first screen of a report."""

import io
from collections.abc import Sequence
from typing import Any

from rich.console import Console

from auditor.model.report import Report
from auditor.reports import text
from auditor.reports.common.baseline import mark_existing
from tests.helpers.source_lines import quote_invented


def screen(report: Report, source: Sequence[str] = (), start: int = 12, **options: Any) -> str:
    """Return the first screen. `source`: the lines of each file, from the line `start`."""
    out = io.StringIO()
    with quote_invented(report, source, start):
        text.show(mark_existing(report), Console(file=out, width=100), **options)
    return out.getvalue()


def flat(page: str) -> str:
    return " ".join(page.split())
