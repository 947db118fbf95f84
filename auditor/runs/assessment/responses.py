"""Match management's responses with deviations."""

from collections.abc import Iterator, Mapping, Sequence

from msgspec.structs import replace

from auditor.model.assessment import Assessment, ChangeDeviation, Deviation, Item, Response
from auditor.model.configuration import REGISTER, ManagementResponse
from auditor.policy.waivers import matches_any
from auditor.reports.common.words import one_line
from auditor.runs.anonymize_names import anonymize_subject
from auditor.runs.assessment.period import Period


def find_responses(
    control: str, deviations: Sequence[Deviation], items: Sequence[Item], responses: Sequence[ManagementResponse]
) -> list[list[Response]]:
    """Return the responses to each deviation of a control.

    A day between two runs can belong to two deviations of a resource. The response then belongs to the one that a run
    found on this day, or to both if there is none.
    """
    formerly = {item.subject: item.formerly for item in items}
    found: list[list[Response]] = [[] for _ in deviations]
    for response in (response for response in responses if response.control == control):
        day = response.deviation
        subjects = [_matching_subjects(response, deviation, formerly) for deviation in deviations]
        taken = {
            name
            for deviation, names in zip(deviations, subjects, strict=True)
            if _was_found_on(deviation, day)
            for name in names
        }
        for deviation, names, matching in zip(deviations, subjects, found, strict=True):
            covered = names if _was_found_on(deviation, day) else [name for name in names if name not in taken]
            if covered and _may_include(deviation, day):
                matching.append(_create_response(response, covered))
    return found


def find_change_responses(deviation: ChangeDeviation, responses: Sequence[ManagementResponse]) -> Iterator[Response]:
    """Yield the responses to a deviation of the register."""
    for response in (response for response in responses if response.control == REGISTER):
        if covered := [
            change.id
            for change in deviation.changes
            if change.date == response.deviation
            and (change.id == response.subject or matches_any(response.subjects, change.id))
        ]:
            yield _create_response(response, covered)


def _create_response(response: ManagementResponse, subjects: list[str]) -> Response:
    return Response(text=response.response, by=response.by, date=response.date, line=response.line, subjects=subjects)


def _matching_subjects(
    response: ManagementResponse, deviation: Deviation, formerly: Mapping[str, list[str]]
) -> list[str]:
    """Return the resources of a deviation that a response names by a current or a former ID."""
    return [
        where.subject
        for where in deviation.subjects
        if any(
            name == response.subject or matches_any(response.subjects, name)
            for name in (where.subject, *formerly.get(where.subject, ()))
        )
    ]


def _was_found_on(deviation: Deviation, day: str) -> bool:
    if deviation.event is not None and deviation.event.when:
        return deviation.event.when[:10] == day
    return deviation.first.as_of[:10] <= day <= deviation.last.as_of[:10]


def _may_include(deviation: Deviation, day: str) -> bool:
    """Return whether a deviation can have existed on a day."""
    if deviation.event is not None:
        return _was_found_on(deviation, day)
    first = deviation.earlier or deviation.preceding
    last = deviation.correction.run
    return (first is None or first.as_of[:10] <= day) and (last is None or day <= last.as_of[:10])


def select(
    responses: Sequence[ManagementResponse], period: Period, *, pseudonyms: Mapping[str, str] | None
) -> list[ManagementResponse]:
    """Return the responses that a bundle contains: those of its period. With `pseudonyms` (name -> pseudonym), they
    have no authors and texts."""
    selected = [response for response in responses if period.contains(response.deviation)]
    return selected if pseudonyms is None else [_without_names(response, pseudonyms) for response in selected]


def _without_names(response: ManagementResponse, people: Mapping[str, str]) -> ManagementResponse:
    subject, *subjects = (anonymize_subject(name, people) for name in (response.subject, *response.subjects))
    return replace(response, subject=subject, subjects=subjects, response="", by="")


def unmatched(assessment: Assessment, responses: Sequence[ManagementResponse]) -> Iterator[ManagementResponse]:
    """Yield the responses that match no deviation, except for those about controls of other frameworks."""
    lines = {
        response.line
        for control in assessment.controls.values()
        for test in control.tests
        for deviation in test.deviations
        for response in deviation.responses
    } | {response.line for deviation in assessment.change_deviations for response in deviation.responses}
    return (
        response for response in responses if response.line not in lines and response.control not in assessment.others
    )


def describe_unmatched(response: ManagementResponse) -> str:
    """Return the note about a response that matches no deviation."""
    return (
        f"the response for `{one_line(response.control)}` matches no deviation on {response.deviation}, so the pages do "
        "not show it. Compare its control, resource and date with tables/deviations.csv in the bundle."
    )
