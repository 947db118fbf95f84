"""The layout of the table of services, for any width and any length of names."""

from collections import Counter
from collections.abc import Iterator, Mapping, Sequence

from rich.cells import cell_len
from rich.text import Text

from auditor.model.readiness import MARKS, Mark, ReadinessRow, RowKind
from auditor.reports.common.readiness import COLUMNS, SIGNS, TONES, describe_unevaluated, list_legend
from auditor.reports.text.lines import COLORS, Line, elide
from auditor.words import and_more, join_words, plural

_INDENT = 2
_TOTAL, _READY = "total", "ready"
_OTHER_KINDS: dict[RowKind, str] = {
    "repository": "repositories",
    "cluster": "clusters",
    "organization": "organizations",
}
"""The kinds of rows that are no services, with their plurals."""
_LEAST_ROOM = len(f"{_TOTAL} ✕")
"""Columns for names. With less room, the titles are abbreviated."""


def sign(mark: Mark) -> Text:
    """Return the sign of a mark in its color."""
    return Text.assemble((SIGNS[mark], COLORS[TONES[mark]]))


class Table:
    """The first `count` rows, with totals if there are others. `people` is the title of the first column, and
    `columns` has those of the prerequisites, or is empty."""

    def __init__(
        self,
        rows: Sequence[ReadinessRow],
        count: int,
        labels: Mapping[str, str],
        people: str,
        width: int,
        columns: Mapping[str, str] = COLUMNS,
    ) -> None:
        self._rows, self._shown, self._labels, self._width = rows, rows[:count], labels, width - _INDENT
        self._titles = [people, *columns.values()]
        self._is_narrow = sum(len(title) + 2 for title in self._titles) + _LEAST_ROOM > self._width
        short = [people.replace(" ", "")[:2], *(title[:3] if title[4:] else title for title in columns.values())]
        self._heads, self._gap = (short, 1) if self._is_narrow else (self._titles, 2)
        room = self._width - sum(len(head) + self._gap for head in self._heads)
        sizes = [_LEAST_ROOM * (count < len(rows)), *(cell_len(labels[row.name]) for row in self._shown)]
        self._size = max((size for size in sizes if size <= room), default=0)
        self._has_verdict = bool(columns) and room - self._size >= self._gap + len(_READY)

    def lines(self) -> Iterator[Line]:
        """Yield the titles, the rows and the totals. A name that is too long for its column is above its marks."""
        yield self._align(Text(), [Text(head) for head in self._heads])
        for row in self._shown:
            name, cells = Text(self._labels[row.name], "bold"), [sign(mark) for mark in self._list_marks(row)]
            if name.cell_len > self._size:
                yield Line(Text(elide(name.plain, 2 * self._width), "bold"), _INDENT)
                name = Text()
            if cells[1:] and (reason := describe_unevaluated(row)):
                cells[1:] = [Text(reason, "dim")]
            yield self._align(name, cells + [Text(_READY, "bold green")] * (row.ready and self._has_verdict))
        if omitted := self._rows[len(self._shown) :]:
            yield Line(Text(f"{_count_omitted(omitted)} (all: -v)", "dim"), _INDENT)
            yield from self._totals()

    def legend(self) -> Line:
        """Return the meaning of the signs, and of abbreviated titles."""
        marks = {
            mark for row in self._shown for mark in self._list_marks(row)[: 1 if describe_unevaluated(row) else None]
        }
        marks.update(
            mark for row in self._rows[len(self._shown) :] for mark in self._list_marks(row) if _has_total(mark)
        )
        titles = [f"{head}={title}" for head, title in zip(self._heads, self._titles, strict=True) if head != title]
        return Line(Text("  ".join([*list_legend(marks), *titles]), "dim"), _INDENT)

    def _list_marks(self, row: ReadinessRow) -> Sequence[Mark]:
        return row.marks[: len(self._titles)]

    def _totals(self) -> Iterator[Line]:
        """Yield how often each mark is in each column. Abbreviated columns have no room for the numbers."""
        columns = [Counter(column) for column in zip(*map(self._list_marks, self._rows), strict=True)]
        for mark in filter(_has_total, MARKS):
            label, counts = Text.assemble(f"{_TOTAL} ", sign(mark)), [column[mark] for column in columns]
            if any(counts) and self._is_narrow:
                texts = (f"{head}:{count}" for head, count in zip(self._heads, counts, strict=True) if count)
                yield Line(label.append(f" {' '.join(texts)}"), _INDENT, 2)
            elif any(counts):
                yield self._align(label, [Text(str(count)) for count in counts])

    def _align(self, name: Text, cells: Sequence[Text]) -> Line:
        text, start = Text.assemble(name), self._size + self._gap
        for cell, head in zip(cells, [*self._heads, _READY], strict=False):
            text.append(" " * (start - text.cell_len)).append_text(cell)
            start += len(head) + self._gap
        return Line(text, _INDENT, self._size + len(self._heads[0]) + 2 * self._gap)


def _count_omitted(rows: Sequence[ReadinessRow]) -> str:
    """Return `and 26 more, including 1 cluster`, so that the rows add up to the number of services in the title."""
    kinds = Counter(row.kind for row in rows)
    others = [plural(kinds[kind], kind, many) for kind, many in _OTHER_KINDS.items() if kinds[kind]]
    more = and_more(len(rows), "")
    return f"{more}, including {join_words(others)}" if others else more


def _has_total(mark: Mark) -> bool:
    return TONES[mark] != "not_applicable"
