"""Let a collector reuse a part of its work on the older side of a change in `auditor check`."""

from collections.abc import Callable, Iterable, Iterator
from contextlib import contextmanager
from contextvars import ContextVar

from msgspec import Struct

from auditor.model.place import Source
from auditor.readers.text import files

Touched = Callable[[files.Opened, Iterable[Source]], bool]
"""Whether one of these opened files, or one of these sources, differs in the folder that is read now."""


class CollectorRun(Struct, frozen=True):
    """The run of a collector for one side."""

    key: tuple[object, bytes]
    """Equal for both sides of a change if only the files differ."""
    touched: Touched | None
    """None for the older side."""


current: ContextVar[CollectorRun | None] = ContextVar("collector_run", default=None)


@contextmanager
def activate(run: CollectorRun) -> Iterator[None]:
    """Set `current` within the context."""
    token = current.set(run)
    try:
        yield
    finally:
        current.reset(token)
