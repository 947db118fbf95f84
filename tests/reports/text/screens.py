"""Render the first screen of a report."""

import io
from typing import Any

from rich.console import Console

from auditor.model.report import Report
from auditor.reports import text
from auditor.reports.common.baseline import mark_existing


def screen(report: Report, **options: Any) -> str:
    out = io.StringIO()
    text.show(mark_existing(report), Console(file=out, width=100), **options)
    return out.getvalue()


def flat(page: str) -> str:
    return " ".join(page.split())
