"""How a release arranged the pages of a bundle. `auditor verify` derives the pages of an earlier release in its layout."""

from collections.abc import Iterable, Mapping, Sequence
from pathlib import Path
from typing import Literal

from msgspec import Struct

PACKAGE = Path(__file__).resolve().parents[1]

type Feature = Literal[
    "marked_changes",  # the register marks bypasses and emergency changes
    "register_deviations",  # the deviations of the register count like those of controls
    "ranked_numbers",  # deviations are numbered by importance, and not by control
    "questions",  # the pages list questions, and not assumptions
    "agents",  # the register checks who directed an agent
    "later_rules",  # the checks of a ruleset are not expected for a merge that was read before its creation
    "register_days",  # the period begins with the register, and not with the first run
    "last_answer",  # the answer is that of the last run, and not the lowest number of people
    "ordinary_events",  # a deleted account and an edited title are no contradictions
    "event_cases",  # the tests that one event failed are one deviation
    "cover_rows",  # the workbook repeats the cover
    "same_cause",  # the findings with one cause are one deviation
    "service_shares",  # the answer counts services, and not repositories
    "official_runs",  # runs that no job wrote on the default branch do not count
    "duty_lines",  # the cover lists the deviations in the separation of duties in their own row
    "deployed_counts",  # the cover counts deployed changes, and changes from times that no run covers
    "renamed_branches",  # runs from before a renamed default branch count
]
"""A change of the numbers or rows of the pages. Other words, further sentences and further columns need no feature."""


class Layout(Struct, frozen=True, kw_only=True):
    """What differs from the pages of this build. `auditor/releases/pages` has the record of each release."""

    folders: Sequence[Path] = ()
    """Folders with the release's copies of templates, styles and frameworks. The first one with a file counts."""
    lacks: frozenset[Feature] = frozenset()
    clauses: Mapping[str, dict[str, list[str]]] | None = None
    """ID of each built-in control -> framework -> clauses. None for those of this build."""
    tables: Mapping[str, Sequence[str]] | None = None
    """Path of each CSV file and name of each sheet -> its headings. None for those of this build."""
    sentences: Mapping[str, Sequence[str]] = {}
    """Pattern of this build -> the release's patterns for it. An empty one means that the release lacked it."""

    def find_file(self, path: str) -> Path:
        """Return the release's version of a file of the package, such as `runs/assessment/page.css`."""
        copies = (folder / path for folder in self.folders)
        return next((copy for copy in copies if copy.is_file()), PACKAGE / path)

    def has_label(self, label: str) -> bool:
        """Return whether the release had a label, in these or other words."""
        return "" not in self.sentences.get(label, ())

    def sort_texts(self, texts: Iterable[str]) -> list[str]:
        """Return texts of the code in the order that they had in the words of the release."""
        return sorted(texts, key=lambda text: next(filter(None, self.sentences.get(text, ())), text))

    def select_columns(self, table: str, headings: Sequence[str]) -> list[int]:
        """Return the positions of the headings that the release had in a table. Empty if it lacked the table."""
        if self.tables is None:
            return list(range(len(headings)))
        recorded = {heading for name in self._list_wordings(table) for heading in self.tables.get(name, ())}
        return [position for position, each in enumerate(headings) if recorded & self._list_wordings(each)]

    def _list_wordings(self, text: str) -> set[str]:
        return {text, *filter(None, self.sentences.get(text, ()))}


THIS_BUILD = Layout()
