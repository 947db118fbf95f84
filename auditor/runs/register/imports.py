"""Readings that reach a store through a file in the repository.

Anyone who can merge a change can edit this file. An imported reading therefore adds no change or deployment, and
replaces no value: it supplies only what the store's own readings lack. The register names each result that depends on it.
"""

from collections import defaultdict
from collections.abc import Iterable, Sequence

from msgspec import UNSET
from msgspec.structs import replace

from auditor.model.readings import Imported, Reading, Span
from auditor.model.register import Register, RegisterImport, Row
from auditor.model.run import READINGS_FILE

_NOTE = f"This result depends on a reading from `{READINGS_FILE}`."


def select_own(readings: Iterable[Reading]) -> list[Reading]:
    """Return the readings that were not imported."""
    return [reading for reading in readings if not reading.imported]


def reduce_reading(reading: Reading) -> Reading | None:
    """Return what the file keeps of a reading, or None if nothing remains. GitHub does not delete the other parts, such
    as titles and descriptions."""
    spans = [
        Span(
            branch=span.branch,
            start=span.start,
            end=span.end,
            changes=[
                replace(change, page="", request=None, late_reviews=[], late_comments=UNSET, unread={})
                for change in span.changes
            ],
        )
        for span in reading.spans
        if span.changes
    ]
    deployments = [deployment for deployment in reading.deployments if deployment.approvers is not None]
    if not (spans or reading.rules or reading.bypasses or deployments):
        return None
    return Reading(
        repository=reading.repository,
        read_at=reading.read_at,
        spans=spans,
        rules=reading.rules,
        bypasses=reading.bypasses,
        deployments=deployments,
    )


def disclose(register: Register, without: Register, readings: Sequence[Reading]) -> Register:
    """Return the register with its imports. `without` is the same register without the imported readings."""
    files: dict[Imported, list[Reading]] = defaultdict(list)
    for reading in readings:
        if reading.imported:
            files[reading.imported].append(reading)
    imports = [
        RegisterImport(
            sha256=file.sha256,
            imported_on=file.at[:10],
            read_on=sorted({reading.read_at[:10] for reading in members}),
        )
        for file, members in files.items()
    ]
    own = {row.id: row for row in without.rows}
    return replace(register, rows=[_mark(row, own.get(row.id, row)) for row in register.rows], imports=imports)


def _mark(row: Row, own: Row) -> Row:
    """Return a row in which the tests are marked that have another status in `own`."""
    marked = {
        name: replace(result, detail=f"{result.detail} {_NOTE}", is_imported=True)
        for name, result in row.tests.items()
        if result.status != own.tests[name].status
    }
    return replace(row, tests=row.tests | marked)
