"""Messages of results. Code scanning uses the first sentence as the title of the alert, so it contains the risk and the
resource. The others contain the findings, their locations and the fix."""

from collections.abc import Iterable, Iterator
from itertools import groupby

from auditor.model.report import Finding, Report, Result
from auditor.reports.common.assumptions import describe_result
from auditor.reports.common.shared import (
    WHOLE_CONTROL,
    describe_waiver,
    headline,
    location,
    page_url,
    short_reasons,
    specific_fixes,
)
from auditor.reports.common.words import CONFIRMED, KNOWN, STATUS_NAMES, escape_controls, one_line
from auditor.words import shorten

LONGEST = 4_000
"""Maximum number of characters of a message for code scanning."""
LONGEST_SENTENCE = 1_000
"""Maximum number of characters of a sentence for code scanning."""
UNLIMITED = 10**9
"""The limit for readers that have none."""

type RelatedFinding = tuple[Finding, int]
"""A further finding, and the ID of its related location. The ID is 0 if a link to it is not possible."""


def text(
    report: Report,
    result: Result,
    further: Iterable[RelatedFinding] = (),
    real_location: str = "",
    *,
    limit: int = LONGEST_SENTENCE,
) -> str:
    """Return the message. `real_location` is the location of the first finding if the result is shown at another one.
    `limit` applies to each sentence."""
    message = f"{_title(report, result, limit)}."
    for sentence in _sentences(report, result, further, real_location, limit):
        if limit == LONGEST_SENTENCE and len(message) + len(sentence) > LONGEST:
            return f"{message} For all details, see the other report formats."
        message += sentence
    return message


def plain_text(text: str, limit: int = UNLIMITED) -> str:
    """Return text on one line, without a full stop at the end. Text in the form of a [link](url) does not become a
    link."""
    line = one_line(text).replace("](", "] (")
    return shorten(line if line.endswith("..") else line.removesuffix("."), limit)


def _title(report: Report, result: Result, limit: int) -> str:
    """Return the risk or title of the control, and the resource."""
    title = headline(report, result)
    if result.status in {"unknown", "error", "not_applicable", CONFIRMED}:
        title = f"{STATUS_NAMES[result.status].capitalize()}: {title}"
    return plain_text(title if result.subject == WHOLE_CONTROL else f"{title} ({result.subject})", limit)


def _sentences(
    report: Report, result: Result, further: Iterable[RelatedFinding], real_location: str, limit: int
) -> Iterator[str]:
    """Yield the other sentences, each with a leading space."""
    first_message = result.findings[0].message if result.findings else ""
    if first_message:
        yield f" {plain_text(first_message, limit)}."
    if assumed := describe_result(report, result):
        yield f" {plain_text(assumed, limit)}."
    if result.status in {"unknown", "error", KNOWN, CONFIRMED}:
        yield from (f" {plain_text(reason, limit)}." for reason in short_reasons(report, result))
    if real_location:
        yield f" Location: {plain_text(real_location)}."
    for message, group in groupby(further, key=lambda related: related[0].message):
        locations = ", ".join(filter(None, (_link(report, *related) for related in group)))
        if message != first_message:
            yield f" Also: {plain_text(message, limit)}" + (f" ({locations})." if locations else ".")
        elif locations:
            yield f" Also at {locations}."
    if result.status == "waived":
        yield f" Waived: {plain_text(describe_waiver(report, result), limit)}."
    for fix in specific_fixes(result):  # the fix of the control is in the help of its rule
        yield f"\n\nHow to fix it: {escape_controls(fix).strip().replace('](', '] (')}"


def _link(report: Report, finding: Finding, number: int) -> str:
    """Return a location, as a link to the related location `number` if this is not 0."""
    name = plain_text(location(report, finding))
    if not number:
        return plain_text(page_url(report, finding.at)) or name
    for character in "\\[]":
        name = name.replace(character, "\\" + character)
    return f"[{name}]({number})"
