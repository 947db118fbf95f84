"""Source lines for reports, which contain only locations."""

from pathlib import Path

from auditor.reports.text import quoting


def line_at(folder: Path, document, at) -> str:
    """Return the line at a location of a report or of evidence, as the terminal reads it from the audited folder."""
    return quoting.AuditedFiles(folder).read_lines(document.sources[at.source])[at.line - 1]


def quote_folder(folder: Path):
    """Return a context in which text reports quote the files in a folder."""
    return quoting.read_from(quoting.AuditedFiles(folder))


def quote_invented(report, lines=(), start: int = 12):
    """Return a context in which text reports quote files that do not exist. Their lines are `line 7 of SOURCE_ID`, or
    else empty except for `lines`, which begin at `start`."""
    return quoting.read_from(_InventedFiles(report, [""] * (start - 1) + list(lines) if lines else []))


class _InventedFiles(quoting.AuditedFiles):
    def __init__(self, report, lines):
        super().__init__(Path())
        self._names = {source: name for name, source in report.sources.items()}
        self._lines = lines

    def read_lines(self, source):
        if source.kind == "live":
            return ()
        return self._lines or [f"line {number} of {self._names[source]}" for number in range(1, 300)]
