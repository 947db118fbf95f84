"""`auditor audit` with `store.timestamp_url`: adds an independent timestamp to the saved run."""

from __future__ import annotations

from auditor.cli import common
from auditor.errors import BundleError, StoreError
from auditor.model.run import Run
from auditor.runs.store import Store


def add_timestamp(store: Store, run: Run, address: str) -> None:
    """Add a timestamp to a run if an authority is configured. A failure is printed and does not affect the run."""
    if not address:
        return
    if common.setting("offline"):
        common.print_note(f"Run {run.number} has no timestamp, because of --offline.")
        return
    from auditor.runs.bundle.timestamp import stamp_run

    try:
        stamp_run(store, run, address)
    except (BundleError, StoreError) as error:
        common.print_error(f"Run {run.number} was saved without a timestamp: {error}", *filter(None, [error.hint]))
