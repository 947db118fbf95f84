"""Write the rows of long tables as XML, and insert them into a workbook of XlsxWriter.

XlsxWriter escapes and formats each cell on its own, although most cells of a report repeat an earlier one. The XML of
these rows is the same as that of XlsxWriter.
"""

import io
import re
import zipfile
from collections.abc import Mapping, Sequence
from typing import IO, NamedTuple

_STYLE = "\0"
"""Placeholder for the number of the style, which XlsxWriter assigns when it closes the workbook. No cell contains it."""
_CHUNK = 1 << 16
_EXCEL_ESCAPE = re.compile("_x[0-9a-fA-F]{4}_")
"""Text that Excel would read as an escaped character."""


class Insertion(NamedTuple):
    """Consecutive rows in a temporary file."""

    after: int
    """Number of the preceding row, counted from 1. The inserted cells get the style of its first cell."""
    start: int
    end: int
    """Positions in the file."""


def cell(value: str | int) -> str:
    """Return the XML of a cell after its reference. A text must not contain control characters other than tabs and line
    feeds."""
    if not isinstance(value, str):
        return f'" s="{_STYLE}"><v>{value:.16G}</v></c>'
    text = _EXCEL_ESCAPE.sub(r"_x005F\g<0>", value) if "_x" in value else value
    text = text.replace("&", "&amp;").replace("<", "&lt;").replace(">", "&gt;")
    space = ' xml:space="preserve"' if text[:1].isspace() or text[-1:].isspace() else ""
    return f'" s="{_STYLE}" t="inlineStr"><is><t{space}>{text}</t></is></c>'


def row(number: int, height: int, columns: Sequence[str], cells: Sequence[str]) -> bytes:
    """Return the XML of a row. `number` is counted from 1, `height` is 0 for the default, and `columns` are letters."""
    name = str(number)
    size = f' ht="{height}" customHeight="1"' if height else ""
    content = "".join([f'<c r="{column}{name}{rest}' for column, rest in zip(columns, cells, strict=True)])
    return f'<row r="{name}"{size}>{content}</row>'.encode()


def insert(workbook: bytes, rows: IO[bytes], insertions: Mapping[int, Insertion]) -> bytes:
    """Return the workbook with the rows from a file. The keys of `insertions` are numbers of sheets, counted from 1."""
    by_part = {f"xl/worksheets/sheet{number}.xml": insertion for number, insertion in insertions.items()}
    out = io.BytesIO()
    with zipfile.ZipFile(io.BytesIO(workbook)) as source, zipfile.ZipFile(out, "w") as target:
        for part in source.infolist():
            content = source.read(part)
            if (insertion := by_part.get(part.filename)) is None:
                target.writestr(part, content)
                continue
            previous = re.search(rb'(?s)<c r="A%d" s="(\d+)".*?</row>' % insertion.after, content)
            assert previous is not None
            part.file_size += insertion.end - insertion.start  # determines whether the entry needs ZIP64
            with target.open(part, "w") as file:
                file.write(content[: previous.end()])
                rows.seek(insertion.start)
                while chunk := rows.read(min(_CHUNK, insertion.end - rows.tell())):
                    file.write(chunk.replace(_STYLE.encode(), previous[1]))
                file.write(content[previous.end() :])
    return out.getvalue()
