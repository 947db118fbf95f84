"""The collectors that an audit runs, and those that an earlier document replaces."""

from pathlib import Path
from typing import TYPE_CHECKING

from msgspec import Struct

from auditor.collect.runner import Task
from auditor.config import Configuration
from auditor.model.evidence import Evidence

if TYPE_CHECKING:
    from auditor.collect.baseline_evidence import BaselineSelection


class Plan(Struct, frozen=True):
    """The collectors of one audit."""

    configuration: Configuration
    configured: list[Task]
    """All tasks in the configuration, including those that only contain settings for archives."""
    tasks: list[Task]
    """The tasks that run. `Reader.read` adds those for repositories without a checkout."""
    replaced: list[Task]
    """The tasks that do not run, because `earlier` replaces them."""
    earlier: BaselineSelection | None

    @property
    def selected(self) -> list[Task]:
        """Return the tasks whose facts are in the evidence."""
        return [*self.tasks, *self.replaced]

    def complete(self, evidence: Evidence) -> Evidence:
        """Return the evidence with the aspects and containers of the earlier document, if there is one."""
        return evidence if self.earlier is None else self.earlier.complete(evidence)


def without_inherited(tasks: list[Task], root: Path) -> list[Task]:
    """Return the tasks without those that only contain settings for archives: they name no path, and their default path
    does not exist."""
    if not any(task.collector.has_files(task.options) for task in tasks):
        return tasks
    return [task for task in tasks if not _is_inherited(task, root)]


def _is_inherited(task: Task, root: Path) -> bool:
    collector = task.collector
    if collector.inherit is None:
        return False
    paths = list(collector.paths(task.options))
    return paths == list(collector.paths(collector.Config())) and not any((root / path).exists() for path in paths)
