"""Read who could change production in a stored run, without the rest of its report."""

import msgspec
from msgspec import Struct

from auditor.model.access import AccessRecord
from auditor.model.run import Run, Tree
from auditor.runs.store import UPGRADE_HINT, Store


class _SmallFields(Struct):
    access: AccessRecord | None = None


def read_access(store: Store, run: Run) -> AccessRecord | None:
    """Return `Report.access` of a run. Raises StoreError."""
    try:
        members = msgspec.json.decode(store.content(run.month, run.report.tree), type=Tree).members
        if "access" in members:
            return msgspec.json.decode(store.content(run.month, members["access"]), type=AccessRecord)
        return msgspec.json.decode(store.content(run.month, members[""]), type=_SmallFields).access
    except msgspec.MsgspecError as error:
        raise store.error(f"run {run.number} cannot be read: {error}", UPGRADE_HINT) from None
