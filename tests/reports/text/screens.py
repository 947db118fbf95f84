"""Render the first screen of a report."""

import io
import re
from collections.abc import Sequence
from typing import Any

from rich.console import Console

from auditor.model.report import Report
from auditor.reports import text
from auditor.reports.common.baseline import mark_existing
from auditor.reports.text.warnings import list_warnings
from tests.helpers.source_lines import quote_invented


def screen(report: Report, source: Sequence[str] = (), start: int = 12, **options: Any) -> str:
    """Return the first screen. `source`: the lines of each file, from the line `start`."""
    out = io.StringIO()
    with quote_invented(report, source, start):
        text.show(mark_existing(report), Console(file=out, width=100), **options)
    return out.getvalue()


def warnings(report: Report) -> str:
    """Return what the command prints on stderr before the first screen."""
    return " ".join(list_warnings(mark_existing(report)))


def part(page: str, label: str) -> str:
    """Return the text after a label such as `Next`, up to the end of its line and of its continuation lines."""
    return flat(re.search(rf"(?m)^{label}: ((?:.*\\\n)*.*)", page)[1].replace("\\\n", ""))


def flat(page: str) -> str:
    return " ".join(page.split())
