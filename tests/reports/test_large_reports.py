"""Time and memory for large reports, extrapolated from small ones."""

import importlib
import tracemalloc
from collections.abc import Iterable

import pytest

from auditor.model.report import Report
from auditor.reports import formats, html
from auditor.reports import json as report_json
from tests.reports import sample

SPARE = 1_000_000
"""Bytes that the pieces in work may take."""


def written(name: str, report: Report) -> Iterable[str | bytes]:
    """Render a report in the same way as `--format`."""
    module = importlib.import_module(f"auditor.reports.{name.replace('-', '_')}")
    if hasattr(module, "pieces"):
        return module.pieces(report)  # type: ignore[no-any-return]
    return [module.binary(report) if hasattr(module, "binary") else module.render(report)]


def peak(name: str, report: Report) -> int:
    """Return the maximum number of bytes that Python allocates while a format is rendered."""
    tracemalloc.start()
    for _ in written(name, report):
        pass
    most = tracemalloc.get_traced_memory()[1]
    tracemalloc.stop()
    return most


@pytest.mark.parametrize("name", formats())
def test_memory_grows_with_the_report(name: str) -> None:
    """Each additional byte of the report needs at most two bytes in a format."""
    few, many = sample.many(10), sample.many(40)
    list(written(name, few))  # so that what is loaded once does not count
    additional = len(report_json.render(many)) - len(report_json.render(few))
    assert peak(name, many) - peak(name, few) < 2 * additional + SPARE


def test_html_size_grows_linearly() -> None:
    """Twice the number of repositories adds at most twice the size."""
    first, second, third = (len(html.render(sample.many(size))) for size in (25, 50, 100))
    assert third - second < 2.2 * (second - first)
