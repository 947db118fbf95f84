"""Remove the contents of old runs, a whole month at a time. The records of the runs are kept."""

from datetime import datetime, timedelta
from itertools import chain, islice

import msgspec
from msgspec import Struct

from auditor.errors import StoreError, StoreFullError
from auditor.model.run import PrunedRuns, Run
from auditor.readers.text.excluded_store import CACHE
from auditor.readers.text.times import now
from auditor.runs.store import CONTENTS, Store, next_month, pruned_path
from auditor.runs.store.access import read_access

DAY = 86400


class PrunedMonth(Struct, frozen=True):
    """A month whose contents are removed."""

    month: str
    files: int
    """Number of removed files."""


def prune(store: Store, keep: int, *, dry_run: bool = False) -> list[PrunedMonth]:
    """Remove the contents of each month that ended more than `keep` seconds ago, and return these months. A dry run
    removes nothing. Raises StoreError.

    The age is relative to the older of the last two runs, so that one run with a wrong clock removes nothing. The month
    of the latest run is always kept. So are the runs that access reviews name, and all later ones.
    """
    runs = store.runs()
    if len(runs) < 2:
        return []
    present = min(run.written_at for run in runs[-2:])
    limit = datetime.fromisoformat(present) - timedelta(seconds=max(keep, DAY))
    pruned = store.pruned_months()
    removed = []
    for month in sorted({run.month for run in runs} - {runs[-1].month}):
        ended = datetime.fromisoformat(f"{next_month(month)}-01T00:00:00+00:00")
        if ended > limit or month in pruned[:-1]:  # pruning the newest one may have been interrupted
            continue
        names = list(store.objects.names(f"{CONTENTS}/{month}"))
        if month in pruned and not names:
            continue
        if month not in pruned and any(run.month == month for run in find_reviewed_runs(store, runs)):
            break  # an evidence bundle cannot have pruned runs after complete ones
        removed.append(PrunedMonth(month, len(names)))
        if not dry_run:
            if month not in pruned:
                _mark_pruned(store, month, keep, names)
            store.objects.remove(names)
    return removed


def _mark_pruned(store: Store, month: str, keep: int, names: list[str]) -> None:
    """Mark a month before its contents `names` are removed, so that they never count as missing. On a full disk, make
    room for the mark: first with the cache, then with as few of the contents as possible. Raises StoreError."""
    marker = msgspec.json.encode(PrunedRuns(at=now(), keep=keep))
    spare, count = chain(store.objects.names(CACHE), names), 1
    while True:
        try:
            store.objects.create(pruned_path(month), marker)
        except StoreFullError as error:
            if not (batch := list(islice(spare, count))):
                raise StoreError(
                    f"{error} The runs of {month} were deleted, but are not marked as pruned.",
                    "Free some disk space, and run `auditor store prune` again.",
                ) from None
            store.objects.remove(batch)
            count *= 2
        else:
            return


def find_reviewed_runs(store: Store, runs: list[Run]) -> list[Run]:
    """Return the runs that the access reviews of the last two runs name. Raises StoreError."""
    pruned = store.pruned_months()
    records = (read_access(store, run) for run in runs[-2:] if run.month not in pruned)
    numbers = {review.run for record in records if record is not None for review in record.reviews.values()}
    return [run for run in runs if run.number in numbers and run.month not in pruned]
