"""Read and compare workbooks as a reader sees them, independent of the versions of zlib and XlsxWriter.

Everything in a workbook counts, except for what `_IGNORED` lists. Unknown content, such as a picture or a conditional
format that covers a cell, is therefore a difference. The workbook can be malicious.
"""

import io
import re
from collections.abc import Iterable, Iterator
from functools import cached_property, partial
from itertools import zip_longest
from xml.etree.ElementTree import Element, ParseError, fromstring

from auditor.errors import BundleError
from auditor.runs.bundle.archive import BundleArchive, InvalidBundle
from auditor.runs.bundle.rewording import Rewording
from auditor.words import clip

MAX_SIZE = 1 << 30
"""Maximum size of all parts in bytes, uncompressed."""
MAX_GROWTH = 4
"""How many times larger than its derived version a workbook can be, uncompressed."""
MALFORMED = (InvalidBundle, BundleError, ParseError, LookupError, ValueError, OverflowError, RecursionError)
"""Errors that a damaged workbook can cause."""
_PART = re.compile(r"[\w.\[\]-]+(/[\w.-]+)*", re.ASCII)
_STYLES, _THEME = "xl/styles.xml", "xl/theme/theme1.xml"
_MAIN = "{http://schemas.openxmlformats.org/spreadsheetml/2006/main}"
_RELATION = "{http://schemas.openxmlformats.org/officeDocument/2006/relationships}id"
_IGNORED = frozenset({
    "docProps/app.xml",
    f"{_MAIN}fileVersion", f"{_MAIN}calcPr", f"{_MAIN}dimension", f"{_MAIN}sheetData",  # rows are compared separately
    "spans", "customHeight", "defaultThemeVersion", "xWindow", "yWindow", "windowWidth", "windowHeight",
    "{http://www.w3.org/XML/1998/namespace}space",
})  # fmt: skip
"""Parts, elements and attributes that do not affect what a sheet shows, or that are compared in another way."""
_LINE_HEIGHT = 15
"""Height of a line in points. Greater heights are not compared, because they depend on the Unicode data of Python."""


class Workbook:
    """The parts of a workbook. All methods can raise the errors in `MALFORMED`."""

    def __init__(self, data: bytes, expected: Workbook | None = None) -> None:
        """Open a workbook. Its size is limited by that of the `expected` one."""
        self._archive = BundleArchive(io.BytesIO(data), _PART)
        self.parts = self._archive.files
        self.size: int = sum(map(self._archive.size, self.parts))
        if expected is not None and self.size > min(MAX_SIZE, MAX_GROWTH * expected.size + (1 << 20)):
            raise ValueError("it is much larger than the runs can explain")

    def content(self, part: str) -> bytes:
        """Return a part, or nothing if it is missing."""
        return self._archive.content(part) if part in self.parts else b""

    def parse(self, part: str) -> Element:
        """Return the root element of a part."""
        text = self._archive.content(part).decode()
        if "<!" in text or "\0" in text:
            raise ValueError(f"{part} contains a declaration or a comment")
        return fromstring(text)  # noqa: S314 - without declarations, there are no entities

    @cached_property
    def sheets(self) -> dict[str, str]:
        """Name of each sheet -> its part."""
        targets = {link.get("Id"): link.get("Target") for link in self.parse("xl/_rels/workbook.xml.rels")}
        sheets = self.parse("xl/workbook.xml").iter(f"{_MAIN}sheet")
        return {sheet.attrib["name"]: f"xl/{targets[sheet.get(_RELATION)]}" for sheet in sheets}

    def rows(self, part: str) -> list[Element]:
        """Return the rows of a sheet."""
        return [row for data in self.parse(part).findall(f"{_MAIN}sheetData") for row in data]


def cell_text(cell: Element) -> str:
    """Return the text of a cell. The workbooks of an export have no shared strings."""
    return "".join(cell.itertext())


def find_difference(packed: bytes, derived: bytes, words: Rewording) -> str:
    """Return the first difference that a reader can see, apart from these words, or "" if there is none."""
    expected = Workbook(derived)
    try:
        return next(_differences(Workbook(packed, expected), expected, words), "")
    except MALFORMED as error:
        return f"it cannot be read: {error}"


def _differences(actual: Workbook, expected: Workbook, words: Rewording) -> Iterator[str]:
    if len(actual.sheets) != len(expected.sheets) or not all(map(words.is_same, actual.sheets, expected.sheets)):
        for name in sorted(actual.sheets.keys() ^ expected.sheets.keys()):
            yield f"sheet `{name}` is {'added' if name in actual.sheets else 'missing'}"
    for sheet in actual.parse("xl/workbook.xml").iter(f"{_MAIN}sheet"):
        if sheet.get("state", "visible") != "visible":
            yield f"sheet `{sheet.get('name')}` is hidden"
    for part in sorted((set(actual.parts) ^ set(expected.parts)) - _IGNORED):
        yield f"its part {part} is {'added' if part in actual.parts else 'missing'}"
    if not _has_same_layout(actual, expected, _STYLES, words):
        yield "its fonts, colors or number formats differ"
    names = {part: name for name, part in expected.sheets.items()}
    for part in dict.fromkeys([*names, *expected.parts]):
        if part in _IGNORED or actual.content(part) == expected.content(part):
            continue
        if part in names:
            yield from (f"sheet `{names[part]}`: {text}" for text in _row_differences(actual, expected, part, words))
        if not _has_same_layout(actual, expected, part, words):
            yield f"sheet `{names[part]}`: its columns, links or layout differ" if part in names else f"{part} differs"


def _row_differences(actual: Workbook, expected: Workbook, part: str, words: Rewording) -> Iterator[str]:
    for row, derived in zip_longest(actual.rows(part), expected.rows(part)):
        if row is None or derived is None or row.get("r") != derived.get("r"):
            yield f"row {row.get('r')} is added" if derived is None else f"row {derived.get('r')} is missing"
            return
        if not float(row.get("ht", _LINE_HEIGHT)) >= _LINE_HEIGHT or row.get("hidden", "0") != "0":
            yield f"row {row.get('r')} is hidden"
        if (row.tag, _attributes(row) | {"ht": ""}, len(row)) != (
            derived.tag,
            _attributes(derived) | {"ht": ""},
            len(derived),
        ):
            yield f"row {row.get('r')} has other cells or another format"
        for cell, original in zip(row, derived, strict=False):
            if cell.find(f"{_MAIN}f") is not None:
                yield f"cell {cell.get('r')} contains a formula"
            elif not words.is_same(text := cell_text(cell), cell_text(original)):
                yield f"cell {cell.get('r')} is `{clip(text)}`, not `{clip(cell_text(original))}`"
            elif not _is_same(cell, original, words):
                yield f"cell {cell.get('r')} has another format"


def _has_same_layout(actual: Workbook, expected: Workbook, part: str, words: Rewording) -> bool:
    """Return whether a part is the same without its rows. Of the theme, only the colors can hide a text."""
    root, derived = actual.parse(part), expected.parse(part)
    if part == _THEME:
        return _are_same(root.findall(".//{*}clrScheme"), derived.findall(".//{*}clrScheme"), words)
    return _is_same(root, derived, words)


def _are_same(elements: Iterable[Element], derived: Iterable[Element], words: Rewording) -> bool:
    actual, expected = ([each for each in side if each.tag not in _IGNORED] for side in (elements, derived))
    return len(actual) == len(expected) and all(map(partial(_is_same, words=words), actual, expected))


def _is_same(element: Element, derived: Element, words: Rewording) -> bool:
    actual, expected = _attributes(element), _attributes(derived)
    name, derived_name = actual.pop("name", ""), expected.pop("name", "")  # the name of a sheet consists of words
    return (
        (element.tag, actual) == (derived.tag, expected)
        and words.is_same(name, derived_name)
        and words.is_same(_own_text(element), _own_text(derived))
        and _are_same(element, derived, words)
    )


def _own_text(element: Element) -> str:
    text = "" if len(element) else element.text or ""
    if element.tag == f"{_MAIN}definedName":  # versions of XlsxWriter quote the names of sheets differently
        return text.replace("'", "")
    return text


def _attributes(element: Element) -> dict[str, str]:
    attributes = {name: value for name, value in element.attrib.items() if name not in _IGNORED}
    return attributes | ({"width": str(int(float(attributes["width"])))} if "width" in attributes else {})
