"""The previous run, as input for the collector `schedule`."""

from auditor.model.record import Record
from auditor.model.run import Run


class PreviousRun(Record, frozen=True, kw_only=True):
    """The previous run of a scheduled audit."""

    run: Run | None = None
    """Record of the run. None if this is the first run."""
    record: bytes = b""
    """Record as it is kept in the store."""
    uri: str = ""
    """Location in the store, without credentials."""
    every: int = 0
    """Seconds after which this run was due. 0 if the previous run had no schedule."""
