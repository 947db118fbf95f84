"""The previous run, which shows whether scheduled audits take place."""

from auditor.errors import StoreError
from auditor.model.previous_run import PreviousRun
from auditor.model.run import Run
from auditor.readers.text.durations import count_overdue
from auditor.readers.text.times import seconds_between
from auditor.runs.store import Store, record_path


def find_previous_run(store: Store, last: Run | None, every: int, as_of: str) -> PreviousRun:
    """Return the run before `as_of`. `last` is the latest run of the store, and `every` the configured interval in
    seconds. Raises StoreError."""
    if last is None:
        return PreviousRun()
    if count_overdue(_age(store, last, as_of), _expected_interval(last, every)):
        # The latest run can have an earlier time than the others, because of a wrong clock or `--as-of`.
        last = max(store.runs(), key=lambda run: (run.as_of <= as_of, run.as_of, run.number))
    path = record_path(last.number)
    record = store.objects.read(path) or b""
    return PreviousRun(
        run=last, record=record, uri=f"{store.objects.name}/{path}", every=_expected_interval(last, every)
    )


def _expected_interval(run: Run, every: int) -> int:
    """Return the seconds after which the next run was due, 0 if the run had no schedule. If the interval changed since,
    return the longer one."""
    return max(run.every, every) if run.every else 0


def _age(store: Store, run: Run, as_of: str) -> int:
    """Return the seconds between a run and `as_of`."""
    try:
        return seconds_between(run.as_of, as_of)
    except ValueError:
        raise StoreError(f"Store {store.objects.name}: {record_path(run.number)} contains no valid time.") from None
