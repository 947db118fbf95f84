"""The register of changes of the example organization, which is read from its recorded responses."""

from auditor.api.register.updates import Update
from auditor.api.runtime import DEMO_AS_OF, Runtime
from auditor.collect.register import ChangeSources
from auditor.config import Configuration
from auditor.model.readings import Reading
from auditor.runs.store import Store

START = "2026-10-01T00:00:00Z"
"""The beginning of the recorded changes."""


def add_demo_register(store: Store, configuration: Configuration, runtime: Runtime) -> list[Reading]:
    """Add all recorded changes to a temporary store, and return their readings."""
    # The requests contain dates, so another evaluation time would find no recorded responses.
    with Runtime(replay=runtime.responses.folder, as_of=DEMO_AS_OF, on_progress=runtime.on_progress) as replay:
        update = Update(store, ChangeSources(configuration), [], {}, replay)
        update.run(configuration.scope.organization, START, wait=False)
    return update.new
