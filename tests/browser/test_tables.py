"""The tables that the page shows, without a browser."""

import base64
import io
import json

import openpyxl
import pytest

from auditor.browser.reading import Reading
from auditor.browser.tables import PAGE_SIZE, Table, Text
from auditor.errors import BundleError
from auditor.reports.xlsx import Link
from auditor.runs.bundle import verifying
from auditor.runs.bundle.primitives import Primitives
from tests.cli.conftest import auditor  # noqa: F401 (fixtures)
from tests.runs.bundle.making import write_zip
from tests.runs.bundle.registers import export, run  # noqa: F401 (fixtures)


def read(path):
    """Yield the reading of a bundle while it is open."""
    trusted = verifying.TrustAnchors()
    for step in verifying.verify_in_steps(path, path.name, trusted, Primitives(), 0, lambda _: None):
        if isinstance(step, verifying.VerifiedBundle):
            yield Reading(step, "verdict")


def test_a_large_table_is_read_in_pages():
    """A search covers all rows and needs all words. Rows keep their numbers, which conclusions refer to."""
    table = Table("", "", ["Name", "Note"], lambda: ((f"app-{n}", "Late" if n % 2 else "") for n in range(50_000)))
    assert len(table.page("", 0)["rows"]) == PAGE_SIZE
    found = table.page("late APP-4999", 1)
    assert (found["matches"], [row["number"] for row in found["rows"]]) == (6, [49991, 49993, 49995, 49997, 49999])


@pytest.mark.parametrize("url", ["http://example.com", "javascript:alert(1)", "file:///etc/passwd", "//example.com"])
def test_only_https_urls_are_links(url):
    """Characters that reverse the direction of a text are escaped, too."""
    table = Table("", "", ["Change", "Page"], lambda: [(Link("a\u202e", url), f"{url}\nhttps://example.com/a b")])
    assert table.page("", 0)["rows"][0]["cells"] == [
        [Text("a\\u202e")],
        [Text(url), Text("https://example.com/a b", "https://example.com/a%20b")],
    ]


@pytest.mark.slow
def test_the_register_and_its_sample(run, tmp_path):  # noqa: F811
    """A conclusion about a sampled change is exported beside it. If only the last check fails, there are no tables."""
    files = export(run, tmp_path, "--sample", "5")
    assert b"<code>verify.html.sha256</code>" in files["index.html"]
    changes = json.loads(files["register/register.json"])["rows"]
    sampled = [row["id"] for row in changes if row["sampled"]]
    for reading in read(tmp_path / "evidence.zip"):
        titles = [table["title"] for table in reading.list_tables()]
        assert "Controls" not in titles  # there is no run
        assert reading.read_rows(titles.index("Deviations"), "switched off", 0)["matches"] == 1
        totals = {title: reading.read_rows(index, "", 0)["total"] for index, title in enumerate(titles)}
        assert (totals["Register of changes"], totals["Sampled changes"]) == (len(changes), 5)
        sample = titles.index("Sampled changes")
        number = reading.read_rows(sample, sampled[3], 0)["rows"][0]["number"]
        rows = [{"table": sample, "row": number, "conclusion": "Exception", "note": ""}]
        entered = {
            "assessor": "",
            "conclusion": "",
            "note": "",
            "rows": rows,
            "titles": {},
            "time": "2026-12-01T00:00:00Z",
        }
        book = openpyxl.load_workbook(io.BytesIO(base64.b64decode(reading.export(entered))))
    exported = [(row[0], row[4]) for row in book["Sampled changes"].values]
    assert exported[1:] == [(name, "Exception" if name == sampled[3] else None) for name in sampled]

    (tmp_path / "evidence.zip").write_bytes(write_zip({**files, "index.html": b"Passed"}))
    for reading in read(tmp_path / "evidence.zip"):
        assert list(reading.summarize().claims) == ["Nothing is proven", "What to do"]
        with pytest.raises(BundleError, match="cannot derive tables"):
            reading.list_tables()
