"""The records of the analysis runs in a cluster."""

from msgspec import UNSET, Struct, UnsetType

from auditor.model.place import At
from auditor.model.question import Topic


class Run(Struct, frozen=True):
    """An analysis run that has ended."""

    rollout: str
    """NAMESPACE/NAME."""
    part: str
    revision: str
    """The hash of the Pod template that was analyzed."""
    phase: str
    measured: int
    """The number of successful and failed measurements."""
    metrics: str
    """The `fingerprint` of its metrics."""
    arguments: dict[str, str]
    at: At


class PastRuns(Struct, frozen=True):
    """The analysis runs in a cluster."""

    runs: list[Run] = []
    unread: str = ""
    """Why the runs are unknown, or ""."""
    hint: str = ""
    """How to make them known."""
    topic: Topic | UnsetType = UNSET
    """The question that their gaps belong to."""


NO_RUNS = PastRuns()
"""For sources without a cluster."""
