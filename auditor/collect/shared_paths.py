"""Check that a worker on another machine reads the same files as the main process."""

import re
from collections.abc import Iterable
from pathlib import Path

from msgspec import Struct

from auditor.collect.runner import Task
from auditor.errors import WorkerError
from auditor.evidence.context import CollectContext

_FROM_FIRST_GLOB = re.compile(r"[^/]*[*?\[{].*")


class SharedPaths(Struct):
    """The repositories and configured paths, each with the time of its last status change (ctime), or None if it does
    not exist. A copy of a folder can be outdated, and never has the same time."""

    times: dict[Path, int | None]

    @classmethod
    def of(cls, context: CollectContext, entries: Iterable[Task]) -> SharedPaths:
        """Return the paths as this process reads them."""
        patterns = {str(path) for task in entries for path in task.collector.paths(task.options)}
        paths = [
            context.root,
            *(place.root for place in context.places),
            *(context.root / _FROM_FIRST_GLOB.sub("", pattern) for pattern in sorted(patterns)),
        ]
        return cls({path: _change_time(path) for path in paths})

    def check(self) -> None:
        """Raise WorkerError if a path differs on this machine. Only the first successful call reads the paths."""
        for path, expected in self.times.items():
            actual = _change_time(path)
            if actual != expected:
                problem = "does not exist" if actual is None else "is a copy, or has changed during the audit"
                raise WorkerError(
                    f"{path} {problem}.",
                    "Mount the audited folder at the same path on all workers, or remove --dask.",
                )
        self.times = {}


def _change_time(path: Path) -> int | None:
    try:
        return path.stat().st_ctime_ns
    except OSError, ValueError:
        return None
