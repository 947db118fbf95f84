import csv as plain
import io

import pytest

from auditor.model.report import Reason
from auditor.reports import csv
from tests.reports import minimal


def rows(report) -> list[dict[str, str]]:
    return list(plain.DictReader(io.StringIO(csv.render(report), newline=""), strict=True))


def test_one_row_for_each_result() -> None:
    """There is also a row for each aspect that was not evaluated, with the reason."""
    report = minimal.full()
    table = rows(report)
    assert sorted(row["identity"] for row in table[:-1]) == sorted(result.identity for result in report.results)
    last = table[-1]
    assert (last["control"], last["status"], last["reasons"]) == (
        "duties.approvers_staffed",
        "not_assessed",
        "no server is read: sources.gocdnext.url",
    )


def test_further_findings_have_a_column() -> None:
    """Message and location are those of the first finding. The other findings are in one cell with their locations."""
    row = next(row for row in rows(minimal.full()) if row["control"] == "digests.plugins_pinned")
    assert (row["line"], row["findings"], row["further_findings"]) == ("12", "2", ".gocdnext/prod.yaml:19 by tag")


def test_row_has_location_and_waiver() -> None:
    """A finding has its file, line, column and pointer. A waived finding has its waiver."""
    table = rows(minimal.full())
    assert (table[0]["source"], table[0]["line"], table[0]["column"], table[0]["pointer"]) == (
        "cluster/kyverno policy.yaml",
        "7",
        "3",
        "/spec/rules/7/match",
    )
    assert "OPS-7" in next(row for row in table if row["status"] == "waived")["waiver"]


def test_rfc_4180() -> None:
    """Lines end with CRLF, and quotes are doubled."""
    report = minimal.make([minimal.result("duties.gate_quorum", "fail", 'a "b", c', findings=[minimal.finding()])])
    text = csv.render(report)
    assert text.count("\r\n") == text.count("\n") == 3
    assert '"a ""b"", c"' in text
    assert rows(report)[0]["subject"] == 'a "b", c'


@pytest.mark.parametrize(
    "evil", ["=1+1", "+1", "-1", "@SUM(A1)", "\t=1", "\r=1", " =1", "\u00a0=1", "＝1", "\x00=1", "=cmd|' /C calc'!A0"]
)
def test_formulas_are_escaped(evil: str) -> None:
    """A name that a spreadsheet would evaluate becomes text."""
    report = minimal.make(
        [minimal.result("duties.gate_quorum", "unknown", evil, container=evil, reasons=[Reason(text=evil)])],
        containers={evil: "repository"},
        controls={"duties.gate_quorum": minimal.control("duties.gate_quorum", title=evil, frameworks={evil: [evil]})},
        as_of=evil,
    )
    for row in rows(report):
        for cell in row.values():
            assert not cell.lstrip(" \t\r\n\u00a0\ufffd").startswith(("=", "+", "-", "@", "＝"))
