"""Read the causes of runs, with the role of another version of `auditor` in them."""

from msgspec.structs import replace

from auditor.compare import Changes, Sides, compare
from auditor.model.cause import Cause
from auditor.model.run import Run
from auditor.runs.store import Store


def with_runs(sides: Sides, store: Store, old: Run, new: Run) -> Sides:
    """Return the sides with what the store knows about their runs. Raises StoreError."""
    return replace(
        sides,
        policies=(store.policies(old), store.policies(new)),
        builds=(old.build, new.build),
        recorded=store.causes(new) if old.number + 1 == new.number else (),
    )


def load_causes(store: Store, previous: Run | None, run: Run) -> list[Cause]:
    """Return why a run differs from the one before it. If the version changed, but no stored cause states what this
    explains, both runs are compared again. Raises StoreError."""
    causes = store.causes(run)
    if previous is None or previous.number + 1 != run.number or any(cause.upgrade for cause in causes):
        return causes
    if (previous.tool, previous.build or run.build) == (run.tool, run.build or previous.build):
        return causes
    evidence = store.evidence(run)
    changes = Changes(store.evidence(previous), evidence, {})
    report = store.report(run)
    sides = Sides(store.report(previous, report), report, "", changes.renamed, changes)
    return compare(with_runs(sides, store, previous, run)).causes
