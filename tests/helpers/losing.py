"""What an audit says once something cannot be read."""

from collections.abc import Container, Iterable, Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any
from unittest import mock

from auditor.model import Evidence
from auditor.readers.text import files
from tests import auditing

SETTLED = {"pass", "fail", "waived", "not_applicable"}
Rows = dict[tuple[str, str, str], str]
"""(control, aspect, subject) -> status."""


def rows(evidence: Evidence, kind: str = "", without: Container[str] = ()) -> Rows:
    """Return the results of all controls, or of those that name a fact type or a field. `without`: controls to omit."""
    return {
        (results.control.id, results.aspect, row.subject): "waived" if waiver is not None else row.status
        for results in auditing.evaluation(evidence, kind=kind, without=without).results
        for row, waiver in results.rows
    }


def broken(before: Rows, after: Rows) -> list[tuple[tuple[str, str, str], str | None, str]]:
    """What was settled only by a loss."""
    return [
        (row, before.get(row), status)
        for row, status in after.items()
        if status in SETTLED and before.get(row) != status
    ]


def greened(
    folder: Path,
    victims: Iterable[Path],
    before: Rows,
    how: str = "unreadable",
    settled: Container[str] = ("pass", "not_applicable"),
) -> list[tuple[object, ...]]:
    """What passes, or does not apply, or has another status that is `settled`, only once one of the files cannot be read, or is no text."""
    return [
        (victim.name, *error)
        for victim in victims
        for error in broken(before, rows_without(folder, victim, how))
        if error[2] in settled
    ]


def rows_without(folder: Path, victim: Path, how: str = "unreadable") -> Rows:
    """Return the results of a folder in which one file cannot be read, or is not text."""
    real = files.read

    def read(path: Path, **settings: Any) -> bytes:
        if Path(path).absolute() == victim.absolute():
            if how == "unreadable":
                raise files.Unreadable("permission denied")
            return b"\xff\xfe\xff not text \xc3\x28"
        return real(path, **settings)

    with mock.patch.object(files, "read", read):
        return rows(auditing.collect(folder))


@contextmanager
def record_reads() -> Iterator[set[Path]]:
    """Collect the paths that `files.read` reads. For any other file, `rows_without` changes nothing."""
    paths = set()
    with files.watch_reading(lambda path, _: paths.add(Path(path).absolute())):
        yield paths
