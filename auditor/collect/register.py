"""Run the collectors that read for the register of changes."""

import logging
from collections.abc import Callable, Iterator

from msgspec import UNSET
from msgspec.structs import replace

from auditor.analysis.scope.services import find_declared_process, is_non_production
from auditor.collect.plan import without_inherited
from auditor.collect.repositories import find_repositories, repository_at
from auditor.collect.runner import create_tasks, find_label_reader
from auditor.collect.settings import check_logins
from auditor.config import Configuration
from auditor.errors import AuditorError
from auditor.evidence.context import CollectContext
from auditor.model.configuration import Scope
from auditor.model.readings import Interruption, Reading, Unread, Wanted
from auditor.model.renames import rename_in_scope
from auditor.readers.http.response_store import ResponseStore

log = logging.getLogger("auditor")


class ChangeSources:
    """The configured servers that provide changes or deployments."""

    def __init__(self, configuration: Configuration) -> None:
        """Raises ConfigurationError."""
        self._configuration = configuration
        self.ticket_pattern = configuration.changes.ticket if configuration.changes else ""
        self._all = without_inherited(create_tasks(configuration), configuration.root)
        self.tasks = [task for task in self._all if task.collector.read_changes is not None and task.reads_server]

    def read(
        self, wanted: Wanted, as_of: str, answers: ResponseStore, progress: Callable[[str], None]
    ) -> Iterator[Reading | Interruption]:
        """Yield the readings of all servers. Raises UsageError if a server rejects the credentials."""
        check_logins(self.tasks, self._configuration, answers)
        root, scope = self._configuration.root.absolute(), self._configuration.scope
        of_files = [(task.collector, task.options) for task in self._all if "design" in task.aspects]
        context = CollectContext(
            root,
            as_of,
            scope,
            places=find_repositories(root, scope.organization, of_files) if of_files else [],
            own=repository_at(root, root, scope.organization, named=False),
            ticket_pattern=self.ticket_pattern,
            answers=answers,
            read_labels=find_label_reader(self._all),
            progress=progress,
        )
        for task in self.tasks:
            read = task.collector.read_changes
            try:
                for item in read(task.options, replace(context, collector=task.name), wanted) if read else ():
                    yield _with_declarations(item, scope) if isinstance(item, Reading) else item
            except AuditorError:
                raise
            except Exception as error:  # an internal error of one collector does not stop the others
                log.debug("collector %s", task.name, exc_info=True)
                reason = f"Internal error in the collector {task.name} ({type(error).__name__})."
                hint = "Run the command again with `-vv` and report the output."
                yield Interruption(repository=scope.organization, unread=Unread(reason=reason, hint=hint))
            finally:
                task.collector.close()


def _with_declarations(reading: Reading, scope: Scope) -> Reading:
    """Return a reading with what `auditor.yaml` declares today, so that a later edit does not change the past."""
    if reading.former_names:
        scope = rename_in_scope(scope, dict.fromkeys(reading.former_names, reading.repository))
    production = False if is_non_production(scope, reading.repository) else UNSET
    return replace(reading, process=find_declared_process(scope, reading.repository) or UNSET, production=production)
