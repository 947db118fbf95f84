"""Long lists in the HTML report. The page shows the first entries, and loads the others on demand.

Short lists are in `<noscript>`, which browsers without JavaScript show. Long lists are compressed to less than a tenth,
and inflate.js decompresses them. Without JavaScript, one line for each result is shown instead.
"""

import base64
import zlib
from collections.abc import Callable, Iterable
from typing import Any

from markupsafe import Markup

from auditor.reports.common.words import one_line
from auditor.reports.html.pages import ResultRow, subject
from auditor.reports.html.service_views import View, anchor

MOST_CHARACTERS = {
    "results": 2_300_000,
    "names": 1_000_000,
    "sources": 400_000,
    "services": 500_000,
    "readiness": 100_000,
    "problems": 200_000,
    "containers": 100_000,
}
"""Type of list -> maximum number of characters on the page that are not compressed."""


class LazyLists:
    """The long lists of a page."""

    def __init__(self) -> None:
        self._left = dict(MOST_CHARACTERS)

    def results(self, items: Iterable[ResultRow], entry: Callable[[ResultRow], Markup]) -> tuple[Markup, Markup]:
        """Return what browsers without JavaScript show, and all results in compressed form. The second is empty if the
        first contains all results."""
        entries: list[Markup] = []
        lines_by_message: dict[str, list[Markup]] = {}
        for item in items:
            entries.append(entry(item))
            line = Markup('<li id="{}">{} {}</li>').format(item.id, subject(item.result), item.place)
            lines_by_message.setdefault(one_line(item.message), []).append(line)
        text = Markup().join(entries)
        if self.fits("results", text):
            return text, Markup()
        groups = (
            Markup("<li>{}<ul>{}</ul></li>").format(message, Markup().join(lines))
            for message, lines in lines_by_message.items()
        )
        return Markup().join(groups), self.compress(text)

    def sources(
        self, entries: Iterable[Any], row: Callable[[Any], Markup], list_type: str = "sources"
    ) -> tuple[Markup, Markup]:
        """Return the same for sources, problems or table rows. Compressed ones are not shown without JavaScript."""
        text = Markup().join(map(row, entries))
        return (text, Markup()) if self.fits(list_type, text) else (Markup(), self.compress(text))

    def services(self, views: list[View], render: Callable[[View], Markup]) -> tuple[Markup, Markup]:
        """Return the same for services. Without JavaScript, compressed services have only their number of people."""
        text = Markup().join(map(render, views))
        if self.fits("services", text):
            return text, Markup()
        line = Markup('<li id="{}">{}: {}</li>')
        lines = (line.format(anchor(each.line), each.line.label, each.line.people) for each in views)
        return Markup().join(lines), self.compress(text)

    def fits(self, list_type: str, text: str) -> bool:
        """Return whether the text can be on the page without compression. If it can, its length is deducted from the
        space that is left for this type of list."""
        if len(text) > self._left[list_type]:
            return False
        self._left[list_type] -= len(text)
        return True

    @staticmethod
    def compress(text: str) -> Markup:
        """Return the text as DEFLATE (RFC 1951) in Base64."""
        packer = zlib.compressobj(wbits=-zlib.MAX_WBITS)
        return Markup(base64.b64encode(packer.compress(text.encode()) + packer.flush()).decode())  # noqa: S704 - Base64
