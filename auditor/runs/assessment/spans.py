"""Find consecutive runs with the same result."""

from collections.abc import Sequence

from msgspec import Struct

from auditor.model.control import Status
from auditor.runs.history.reading import StoredResult, Waiver
from auditor.runs.history.timeline import ResultChange, Timeline


class Span(Struct):
    """Consecutive runs in which a result had the same status and waiver."""

    start: int
    """Index of the first run in the timeline."""
    end: int
    """Index after the last run."""
    answers: list[StoredResult] = []
    """Results in these runs. Empty if there was no such result."""
    waiver: Waiver | None = None
    last_change: int = 0
    """First run with the last of the results."""
    detail_run: int = 0
    """Run from which the details are loaded."""

    @property
    def status(self) -> Status | None:
        """Return the status in these runs."""
        return self.answers[0].status if self.answers else None

    @property
    def last(self) -> int:
        """Return the index of the last run."""
        return self.end - 1

    def overlaps(self, other: Span) -> bool:
        """Return whether a run belongs to both spans."""
        return self.start < other.end and other.start < self.end


def find_spans(changes: Sequence[ResultChange], runs: int) -> list[Span]:
    """Return the spans of a result, starting with the first run that contains it. `runs` is the number of all runs."""
    spans: list[Span] = []
    for change, next_change in zip(changes, [*changes[1:], None], strict=True):
        end = next_change.run if next_change is not None else runs
        status = change.result.status if change.result is not None else None
        answers = [change.result] if change.result is not None else []
        if spans and (spans[-1].status, spans[-1].waiver) == (status, change.waiver):
            spans[-1].end, spans[-1].last_change = end, change.run
            spans[-1].answers += answers
        elif spans or answers:
            spans.append(Span(change.run, end, answers, change.waiver, change.run))
    for span in spans:
        span.detail_run = span.last if span.end == runs else pick_common_run(span.last_change, span.end)
    return spans


def find_skipped_runs(timeline: Timeline) -> dict[tuple[str, str], list[Span]]:
    """Return for each control and aspect the runs that did not evaluate it, after an earlier run did."""
    indexes = {entry.run.number: index for index, entry in enumerate(timeline.runs)}
    skipped: dict[tuple[str, str], list[Span]] = {}
    for change in (change for change in timeline.redefined if change.what == "asked"):
        before, after = set(change.before.split(", ")), set(change.after.split(", "))
        for aspect in before - after:
            skipped.setdefault((change.name, aspect), []).append(Span(indexes[change.run.run], len(timeline.runs)))
        for aspect in after - before:
            if spans := skipped.get((change.name, aspect)):
                spans[-1].end = indexes[change.run.run]
    return skipped


def pick_common_run(start: int, end: int) -> int:
    """Return the run whose index is divisible by the highest power of 2. Overlapping spans therefore mostly share a
    run, and few reports have to be loaded."""
    run = end - 1
    while run & (run - 1) >= max(start, 1):
        run &= run - 1
    return run
