"""Divide the results of one resource into deviations, and find the runs and the changes around each."""

from collections.abc import Callable, Iterator, Sequence

from msgspec import Struct

from auditor.model.assessment import DEVIATING, OPEN, Correction, CorrectionKind, End
from auditor.model.cause import Cause
from auditor.model.control import SCHEDULE_CONTROL, Key
from auditor.model.history import IN_FORCE, Seen
from auditor.reports.common.causes import changes_rules
from auditor.runs.assessment.causes import StoredCauses
from auditor.runs.assessment.spans import Span

type ExplainAbsence = Callable[[Span], End]
"""Returns why the runs of a span have no result for a resource."""


class Lapse(Struct, frozen=True):
    """The runs from the first to the last one that found a deviation. Runs without a known result do not end it."""

    failed: list[Span]
    """Spans with the deviation."""
    before: Span | None
    """Last span in which the resource had no deviation. None if there is none since it exists."""
    following: Span | None
    """Span after the last failed one. None if there is none."""
    closing: Span | None
    """First later span in which the resource has no deviation, or no longer exists. None if there is none."""

    @property
    def unconfirmed(self) -> int:
        """Return the number of runs without a known result between the first and the last one that found it."""
        return self.failed[-1].end - self.failed[0].start - sum(span.end - span.start for span in self.failed)


def find_lapses(spans: Sequence[Span], explain_absence: ExplainAbsence) -> Iterator[Lapse]:
    """Yield the deviations of a resource. Each ends when a run passes, or shows that the resource no longer exists."""
    failed: list[Span] = []
    before = following = None
    for span, next_span in zip(spans, [*spans[1:], None], strict=True):
        if span.status in DEVIATING:
            failed.append(span)
            following = next_span
        elif span.status in IN_FORCE or (not span.answers and explain_absence(span) == "not there"):
            if failed:
                yield Lapse(failed, before, following, span)
            failed, before = [], span if span.answers else None
    if failed:
        yield Lapse(failed, before, following, None)


def state_after(lapse: Lapse, explain_absence: ExplainAbsence) -> End:
    """Return the state in the run after the last one that found the deviation."""
    if lapse.following is None:
        return "lasts"
    if lapse.following.status in IN_FORCE:
        return "in order"
    return "not determined" if lapse.following.status in OPEN else explain_absence(lapse.following)


def find_causes(lapse: Lapse, key: Key, causes: StoredCauses) -> list[Cause]:
    """Return the changes that began a deviation."""
    first = lapse.failed[0].start
    runs = range(lapse.before.end if lapse.before is not None else first, first + 1)
    explaining = causes.explaining(_all_keys(lapse, key), runs)
    if explaining or lapse.before is None:
        return explaining
    return causes.changed_criteria(key[0], runs, is_explained=False)


def find_correction(lapse: Lapse, key: Key, causes: StoredCauses, reference: Callable[[int], Seen]) -> Correction:
    """Return what ended the deviation of a resource that exists for some time. It counts as corrected only if the
    resource passes, and no change of the rules can explain that."""
    if lapse.closing is None:
        return Correction(kind="not corrected" if lapse.following is None else "unknown")
    runs = range(lapse.failed[-1].end, lapse.closing.start + 1)
    explaining = causes.explaining(_all_keys(lapse, key), runs)
    rules = [cause for cause in explaining if changes_rules(cause) or cause.upgrade]
    kind: CorrectionKind = "removed"
    if lapse.closing.status == "pass":
        changed = causes.changed_criteria(key[0], runs, is_explained=bool(explaining))
        rules += [cause for cause in changed if cause not in rules]
        is_past = key[0] == SCHEDULE_CONTROL or (bool(explaining) and all(cause.kind == "time" for cause in explaining))
        kind = "past event" if is_past else "corrected"
    return Correction(
        kind="rules changed" if rules else kind,
        run=reference(lapse.closing.start),
        causes=[*rules, *(cause for cause in explaining if cause not in rules)],
    )


def _all_keys(lapse: Lapse, key: Key) -> list[Key]:
    """Return the current key of a result, and those that it had in the runs of a lapse."""
    spans = [*lapse.failed, *filter(None, (lapse.before, lapse.closing))]
    stored = [(result.control, result.aspect, result.subject) for span in spans for result in span.answers]
    return list(dict.fromkeys([key, *stored]))
