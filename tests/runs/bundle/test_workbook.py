"""Workbooks are equal if a reader sees the same."""

import re

import pytest

from auditor.reports import xlsx
from auditor.runs.bundle import workbook
from auditor.runs.bundle.rewording import Rewording
from tests.runs.bundle.making import read_zip, write_zip
from tests.runs.bundle.manipulations import SHEET, add_file, substitute

STYLES, BOOK = "xl/styles.xml", "xl/workbook.xml"


def find_difference(packed, derived):
    return workbook.find_difference(packed, derived, Rewording({}))


def create_workbook():
    rows = [("failed", 3), (xlsx.Link("details", "https://example.com/a"), 0)]
    sheets = [xlsx.Sheet(name=name, columns=(("Result", 20), ("Count", 10)), rows=rows) for name in ("A", "B")]
    return xlsx.workbook("Title", "2026-11-24T14:30:00Z", sheets)


EDITS = {
    "cell B2 is `0`, not `3`": substitute(SHEET, "<v>3<", "<v>0<"),
    "cell B2 contains a formula": substitute(SHEET, "<v>3<", "<f>0</f><v>3<"),
    "cell A2 has another format": substitute(SHEET, r'r="A2" s="\d+"', 'r="A2" s="0"'),
    "its fonts, colors": substitute(STYLES, "<b/>", '<b/><color rgb="FFFFFFFF"/>'),
    "number formats differ": substitute(STYLES, r'(<cellXfs.*?/>)<xf numFmtId="0"', r'\1<xf numFmtId="49"'),
    "row 2 is hidden": substitute(SHEET, '<row r="2"', '<row r="2" ht="0.1"'),
    "row 2 is missing": substitute(SHEET, '<row r="2".*?</row>', ""),
    "row 4 is added": substitute(SHEET, "</sheetData>", '<row r="4"/></sheetData>'),
    "row 2 has other cells": substitute(SHEET, '<c r="B2".*?</c>', ""),
    "sheet `B` is hidden": substitute(BOOK, 'name="B"', 'name="B" state="veryHidden"'),
    "sheet `B` is missing": substitute(BOOK, 'name="B"', 'name="C"'),
    "columns, links or layout": substitute(SHEET, "<col ", '<col hidden="1" '),
    "layout differ": substitute(SHEET, "</sheetData>", '</sheetData><conditionalFormatting sqref="A2"/>'),
    "sheet1.xml.rels differs": substitute("xl/worksheets/_rels/sheet1.xml.rels", "example.com", "example.org"),
    "theme1.xml differs": substitute("xl/theme/theme1.xml", 'val="windowText"', 'val="window"'),
    "xl/media/cover.png is added": add_file("xl/media/cover.png"),
    "contains a declaration": substitute(SHEET, "<worksheet", '<!DOCTYPE a [<!ENTITY a "b">]><worksheet'),
    "xl/sharedStrings.xml is added": add_file("xl/sharedStrings.xml"),
    "it cannot be read": substitute(SHEET, "</sheetData>", ""),
}


@pytest.mark.parametrize("reason", EDITS)
def test_visible_differences_are_found(reason):
    original = create_workbook()
    assert reason in find_difference(write_zip(EDITS[reason](read_zip(original)), anew=False), original)


def test_other_files_are_no_workbook():
    assert find_difference(b"text", create_workbook()).startswith("it cannot be read")


def test_another_writer_gives_the_same_workbook():
    """The order of attributes, quotes, the name of the program and the compression do not count."""
    original = create_workbook()
    parts = read_zip(original)
    parts[SHEET] = re.sub(rb'(r="\w+") (s="\d+")', rb"\2 \1", parts[SHEET])
    parts = substitute(BOOK, r'rupBuild="\d+"', 'rupBuild="1"')(parts)
    parts = substitute(BOOK, ">'?A'?!", ">'A'!")(parts)
    assert find_difference(write_zip(parts, anew=False), original) == ""
