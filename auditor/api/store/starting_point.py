"""Find the run that a run with `fail_for: regressions` continues, and apply its starting point.

Each run passes the starting point and the open regressions to the next one. In a store with official runs, only they count.
A new starting point tolerates all problems, so only a person creates one. Otherwise, losing the store would end a failure.
"""

from collections.abc import Callable, Collection, Iterator
from functools import partial

from msgspec import UNSET, Struct

from auditor.compare import Sides, regressions
from auditor.config import Configuration
from auditor.errors import UsageError
from auditor.model.comparison import Comparison
from auditor.model.report import Report
from auditor.model.run import Provenance, Run
from auditor.readers import ci_environment
from auditor.runs.store import Store
from auditor.runs.store.origin import is_same_reader, select_official

type CompareWith = Callable[[Run], tuple[Sides, Comparison]]


class Predecessor(Struct, frozen=True):
    """The earlier runs that a run follows."""

    continued: Run
    """The run whose starting point and regressions are continued."""
    latest: Run
    """The same run, or a later one that was incomplete or did not have the setting."""


def add_regressions(
    report: Report,
    store: Store,
    writer: Provenance,
    compare_with: CompareWith,
    evaluate_again: Callable[[Run], Report],
    *,
    is_saved: bool,
    is_requested: bool,
) -> tuple[Report, Run | None]:
    """Return the report with its regressions and their exit code, and the latest run that it follows.
    `evaluate_again` evaluates the evidence of a run with the current rules. `is_saved`: whether this run is saved.
    `is_requested`: the option `--starting-point`. Raises StoreError, EvidenceError and UsageError."""
    runs, pruned = store.runs(), store.pruned_months()
    for predecessor in find_predecessors(runs, pruned):
        earlier = predecessor.continued
        sides, comparison = compare_with(earlier)
        if sides.old.regressions is None or sides.old.regressions.start is None:
            continue  # an incomplete run, written after the starting point was pruned
        if is_requested:  # a job that keeps the option would tolerate all problems after the loss of its store
            raise UsageError(
                f"--starting-point: run {sides.old.regressions.start.run} is already the starting point of this store",
                "Remove the option or the variable AUDITOR_STARTING_POINT. To accept a regression, waive it.",
            )
        has_other_token = _has_other_token(earlier, writer)
        report = regressions.follow(
            sides, comparison, partial(evaluate_again, earlier), has_other_token=has_other_token
        )
        return report, predecessor.latest
    if not is_saved:
        return report, None
    if not (is_requested or ci_environment.is_started_by_hand()):
        return regressions.without_start(report), None
    lost = [run.number for run in runs if run.regressions == "complete"]
    return regressions.start(report, len(runs) + 1, replaces=max(lost, default=UNSET)), None


def check_request(configuration: Configuration, *, is_saved: bool) -> None:
    """Raise UsageError if `--starting-point` cannot apply to this run."""
    if not configuration.resolved.fail_for:
        raise UsageError("--starting-point needs `fail_for: regressions`", "Add this line to auditor.yaml.")
    if ci_environment.is_scheduled_job():
        raise UsageError(
            "--starting-point: a scheduled job cannot create a starting point",
            "Remove the option from the job, and start one run by hand.",
        )
    if not is_saved:
        raise UsageError(
            "--starting-point: this run is not saved in a run store",
            "Use the option in the job on the default branch, with AUDITOR_JOB_NAME if it is a cron job. Or add `--store` "
            "with a folder that has no official runs.",
        )


def find_predecessors(runs: list[Run], pruned: Collection[str]) -> Iterator[Predecessor]:
    """Yield what a new run can follow, the best first. `pruned`: the months without contents."""
    # The first official run continues the others, because a new starting point would tolerate their regressions.
    for candidates in (select_official(runs), runs):
        complete = [run for run in candidates if run.regressions == "complete"]
        if not complete:
            continue
        # An incomplete run also passes the starting point on, so it replaces a complete run that was pruned.
        kept = [run for run in candidates if run.number >= complete[-1].number and run.month not in pruned]
        if usable := [run for run in kept if run.regressions]:
            yield Predecessor(continued=usable[0], latest=kept[-1])


def _has_other_token(earlier: Run, writer: Provenance) -> bool:
    """Return whether it is known that an earlier run had other credentials."""
    if earlier.provenance is None or is_same_reader(earlier.provenance, writer):
        return False
    if writer.system and writer.system == earlier.provenance.system:
        return False  # the job may only be renamed, and the token of an App is new in each run
    return earlier.provenance.credentials != writer.credentials
