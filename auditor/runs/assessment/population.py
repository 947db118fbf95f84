"""Determine the population of a control, and the outcome of each resource over the period."""

from collections import defaultdict
from collections.abc import Callable, Iterator, Mapping, Sequence
from functools import partial

import msgspec
from msgspec import Struct

from auditor.compare.facts import rename_id
from auditor.model.assessment import (
    DEVIATING,
    OPEN,
    AspectTest,
    Correction,
    Deviation,
    End,
    Exemption,
    Item,
    Outcome,
    ResourceLocation,
    UndeterminedPart,
)
from auditor.model.control import Aspect, Key
from auditor.model.history import IN_FORCE
from auditor.model.ids import is_within
from auditor.model.record import ORGANIZATION
from auditor.reports.common.causes import changes_rules
from auditor.reports.common.shared import WHOLE_CONTROL
from auditor.runs.assessment import lapses
from auditor.runs.assessment.causes import StoredCauses
from auditor.runs.assessment.details import Detail
from auditor.runs.assessment.spans import Span
from auditor.runs.history.reading import Reader
from auditor.runs.history.timeline import Timeline

Details = Mapping[tuple[Key, int], Detail]
type InPeriod = Callable[[str], bool]
"""Returns whether a time is in the period."""


class RunResults(Struct, frozen=True):
    """The results of all runs, with details from their reports."""

    timeline: Timeline
    reader: Reader
    details: Details
    causes: StoredCauses
    skipped: Mapping[tuple[str, str], list[Span]]
    """Control and aspect -> runs that did not evaluate it."""

    def messages(self, spans: Sequence[Span]) -> list[str]:
        """Return the messages in these runs without duplicates."""
        return list(
            dict.fromkeys(text for span in spans for result in span.answers for text in self.reader.messages(result))
        )

    def detail(self, key: Key, span: Span) -> Detail:
        """Return the details of a result from one run of the span."""
        return self.details.get((key, span.detail_run), Detail(container=ORGANIZATION))


def summarize_aspect(
    aspect: Aspect, results: Mapping[Key, list[Span]], run_results: RunResults, in_period: InPeriod
) -> AspectTest:
    """Return the population and findings of one aspect of a control."""
    population = _Population(run_results, in_period)
    for key, spans in sorted(results.items()):
        population.add(key, spans)
    return AspectTest(
        aspect=aspect,
        items=population.items(),
        outside=population.outside,
        deviations=list(population.deviations()),
        undetermined=population.undetermined,
    )


class _Population:
    def __init__(self, run_results: RunResults, in_period: InPeriod) -> None:
        self.run_results, self.in_period = run_results, in_period
        self.listed: dict[Key, list[Span]] = {}
        self.unlisted: list[tuple[str, Span, list[str]]] = []
        """Repository or cluster, runs and reasons, for each part that could not be listed."""
        self.undetermined: list[UndeterminedPart] = []
        self.outside = 0

    def add(self, key: Key, spans: list[Span]) -> None:
        """Add a result: a resource, or a part of the population that could not be listed."""
        known_spans = []
        has_result = any(span.answers and span.status not in OPEN for span in spans)
        for span in spans:
            detail = self.run_results.detail(key, span)
            if detail.event is not None and detail.event.when and not self.in_period(detail.event.when):
                self.outside += 1
                return
            if span.status in OPEN and not detail.listed:
                self.unlisted.append((detail.container, span, detail.why))
                self.undetermined.append(self._unknown_part(key, span, detail, listed=False))
                span = Span(span.start, span.end)  # noqa: PLW2901 - the resource itself has no result
            elif key[2] == WHOLE_CONTROL:
                continue  # there was no resource to evaluate
            elif span.status in OPEN and not (detail.event is not None and has_result):
                self.undetermined.append(self._unknown_part(key, span, detail, listed=True))
            known_spans.append(span)
        if any(span.answers for span in known_spans):
            self.listed[key] = known_spans

    def _unknown_part(self, key: Key, span: Span, detail: Detail, *, listed: bool) -> UndeterminedPart:
        reference = self.run_results.timeline.reference
        return UndeterminedPart(
            path=key[2],
            listed=listed,
            why=detail.why or self.run_results.messages([span]),
            first=reference(span.start),
            last=reference(span.last),
            runs=span.end - span.start,
        )

    def items(self) -> list[Item]:
        """Return the resources of the population. Events are sorted by time."""
        items = [self._item(key, spans) for key, spans in self.listed.items()]
        return sorted(items, key=lambda item: item.event.when if item.event is not None else "")

    def _item(self, key: Key, spans: list[Span]) -> Item:
        with_results = [span for span in spans if span.answers]
        detail = self.run_results.detail(
            key, next((span for span in reversed(with_results) if span.status not in OPEN), with_results[-1])
        )
        missing_reasons = self._missing_reasons(key, spans)
        outcome = (
            _event_outcome(with_results)
            if detail.event is not None
            else _state_outcome(spans, is_incomplete=bool(missing_reasons))
        )
        relevant = [span for span in with_results if span.status in DEVIATING] or [
            span for span in with_results if span.status in OPEN
        ]
        relevant_detail = self.run_results.detail(key, relevant[-1]) if relevant else detail
        has_findings = bool(relevant) and relevant[0].status in DEVIATING
        reference = self.run_results.timeline.reference
        names = dict.fromkeys(result.subject for span in with_results for result in span.answers)
        return Item(
            subject=key[2],
            formerly=[name for name in names if name != key[2]],
            outcome=outcome,
            first=reference(with_results[0].start),
            last=reference(with_results[-1].last),
            event=detail.event,
            found=self.run_results.messages(relevant) if has_findings else relevant_detail.why or missing_reasons,
            place=relevant_detail.place,
            page=relevant_detail.page,
        )

    def _missing_reasons(self, key: Key, spans: list[Span]) -> list[str]:
        """Return why a resource is missing in runs that could not list the complete population."""
        missing = [span for span in spans if not span.answers]
        reasons = [
            reason
            for container, span, reasons_of_part in self.unlisted
            for reason in reasons_of_part
            if any(map(span.overlaps, missing)) and (container == ORGANIZATION or is_within(key[2], container))
        ]
        return list(dict.fromkeys(reasons))

    def deviations(self) -> Iterator[Deviation]:
        """Yield the findings. Equal findings in the same runs are grouped."""
        groups: dict[bytes, list[Deviation]] = defaultdict(list)
        for key, spans in self.listed.items():
            for lapse in lapses.find_lapses(spans, partial(self._explain_absence, key)):
                deviation = self._deviation(key, lapse)
                without_subjects = msgspec.structs.replace(deviation, subjects=[])
                groups[msgspec.json.encode(without_subjects)].append(deviation)
        for group in sorted(groups.values(), key=lambda group: group[0].first.run):
            subjects = [where for deviation in group for where in deviation.subjects]
            yield msgspec.structs.replace(group[0], subjects=subjects)

    def _explain_absence(self, key: Key, span: Span) -> End:
        """Return why runs have no result for a resource. It no longer exists only if a run listed all resources."""
        skipped = self.run_results.skipped.get(key[:2], [])
        unlisted = [
            part for container, part, _ in self.unlisted if container == ORGANIZATION or is_within(key[2], container)
        ]
        is_event = key[1] == "operation" and any(self.run_results.detail(key, own).event for own in self.listed[key])
        if any(part.start <= span.start < part.end for part in skipped):
            return "not evaluated"
        if is_event or any(part.start <= span.start < part.end for part in unlisted):
            return "not determined"
        return "not there"

    def _deviation(self, key: Key, lapse: lapses.Lapse) -> Deviation:
        reference, causes = self.run_results.timeline.reference, self.run_results.causes
        failed = lapse.failed
        detail = self.run_results.detail(key, failed[-1])
        container = rename_id(detail.container, self.run_results.reader.names)
        began = lapses.find_causes(lapse, key, causes)
        before = None if any(changes_rules(cause) or cause.upgrade for cause in began) else lapse.before
        return Deviation(
            number=0,
            subjects=[
                ResourceLocation(
                    subject=key[2],
                    container=container if is_within(key[2], container) else detail.container,
                    place=detail.place,
                    page=detail.page,
                    problem=detail.problem,
                    unconfirmed=lapse.unconfirmed,
                )
            ],
            event=detail.event,
            requirement=detail.requirement,
            found=self.run_results.messages(failed),
            first=reference(failed[0].start),
            last=reference(failed[-1].last),
            earlier=reference(before.last) if before is not None else None,
            preceding=reference(failed[0].start - 1) if failed[0].start else None,
            later=reference(lapse.following.start) if lapse.following is not None else None,
            end=lapses.state_after(lapse, partial(self._explain_absence, key)),
            unwaived=sum(span.end - span.start for span in failed if span.status == "fail"),
            waivers=self._waivers(key, failed),
            causes=began,
            correction=Correction(kind="past event")
            if detail.event is not None
            else lapses.find_correction(lapse, key, causes, reference),
        )

    def _waivers(self, key: Key, failed: list[Span]) -> list[Exemption]:
        """Return each waiver once, also if the result was unknown for some of the runs. After a run that failed without
        it, a waiver is listed again."""
        waivers: list[Exemption] = []
        continues = False
        for span in failed:
            waiver = self.run_results.detail(key, span).waiver
            if waiver is None:
                continues = False
                continue
            exemption = Exemption(
                reason=waiver.reason,
                requested_by=waiver.requested_by,
                approved_by=waiver.approved_by,
                expires=waiver.expires,
                first=self.run_results.timeline.reference(span.start),
                last=self.run_results.timeline.reference(span.last),
            )
            if (
                continues
                and msgspec.structs.replace(exemption, first=waivers[-1].first, last=waivers[-1].last) == waivers[-1]
            ):
                waivers[-1] = msgspec.structs.replace(waivers[-1], last=exemption.last)
            else:
                waivers.append(exemption)
            continues = True
        return waivers


def _state_outcome(spans: list[Span], *, is_incomplete: bool) -> Outcome:
    """Return the outcome of a resource that existed for some time: its most severe status. `is_incomplete` means that
    some runs could not list it."""
    statuses = {span.status for span in spans}
    if "fail" in statuses:
        return "deviated"
    if "waived" in statuses:
        return "waived"
    if statuses & OPEN or is_incomplete:
        return "partly determined" if statuses & IN_FORCE else "not determined"
    return "conformed"


def _event_outcome(spans: list[Span]) -> Outcome:
    """Return the outcome of an event: its latest known status. A finding of an earlier run is kept."""
    known_statuses = [span.status for span in spans if span.status not in OPEN]
    if not known_statuses:
        return "not determined"
    if known_statuses[-1] == "waived":
        return "waived"
    return "deviated" if "fail" in known_statuses else "waived" if "waived" in known_statuses else "conformed"
