"""The lines of a notification for people, as text, code and links. `forms` escapes them for each service."""

import re
from collections.abc import Iterator
from typing import Literal

from msgspec import Struct

from auditor.model.notification import CauseLine, Effect, Notification, ResultLine
from auditor.reports.common.causes import OTHER_VERSION, describe_doubt
from auditor.words import more_lines

LABELS: dict[Effect, str] = {
    "audit failed": "Audit failed",
    "run overdue": "Run overdue",
    "new store": "First run",
    "run missing": "Run missing",
    "rules weakened": "Rules weakened",
    "fewer people": "Fewer people needed",
    "new access": "New access",
    "findings": "Regression",
    "evidence lost": "Evidence lost",
    "expires soon": "Expires soon",
    "resolved": "Resolved",
    "new build": "New build",
}
_PULL = re.compile(r"/pull/(\d{1,9})$")


class Span(Struct, frozen=True):
    """A part of a line."""

    text: str
    style: Literal["text", "bold", "code"] = "text"
    link: str = ""


def lines(notification: Notification) -> Iterator[list[Span]]:
    """Yield the headline and one line for each cause."""
    delay = f" (delayed message of {notification.as_of[:10]})" if notification.delayed else ""
    yield [Span(notification.organization, "bold"), Span(f": {notification.headline}{delay}")]
    previous = None
    for cause in notification.causes:
        origin = (cause.text, cause.file, cause.line, cause.commit, cause.link)
        yield [Span("• "), Span(_label(cause), "bold"), Span(":"), *_cause(cause, is_repeated=origin == previous)]
        previous = origin
    yield from ([Span(line)] for line in more_lines(notification.omitted))


def may_weaken(cause: CauseLine) -> bool:
    """Return whether a cause changes the code of a rule. Whether the new code accepts more is unknown."""
    return cause.effect == "rules weakened" and cause.kind in {"policy", "build"}


def _label(cause: CauseLine) -> str:
    if cause.question:
        return "New question"
    if (
        cause.effect == "findings"
        and cause.worst
        and (cause.worst.severity, cause.worst.aspect) == ("low", "operation")
    ):
        return "Note"
    if cause.upgrade == "only" and may_weaken(cause):
        return OTHER_VERSION
    return "Rules may be weaker" if may_weaken(cause) else LABELS[cause.effect]


def _cause(cause: CauseLine, *, is_repeated: bool) -> Iterator[Span]:
    if cause.text and is_repeated:
        yield Span(" Same change.")
    elif cause.text:
        yield from _with_code(f" {cause.text}")
        yield from _origin(cause)
        yield from _with_code(describe_doubt(cause.kind, cause.upgrade))
        yield Span(".")
    if cause.question and cause.question.text.removesuffix(".") != cause.text:
        yield from _with_code(f" {cause.question.text}")
    if cause.impact:
        yield Span(f" {cause.impact}.")
    if cause.worst is not None:
        yield from _finding(cause.worst)
    if cause.problem:
        yield from _with_code(f" {'New' if cause.problem.change == 'new' else 'Known'} problem `{cause.problem.id}`.")
    if cause.assumption:
        yield from _with_code(f" {cause.assumption}")
    if cause.fix:
        yield from _with_code(f" {cause.fix}")


def _origin(cause: CauseLine) -> Iterator[Span]:
    """Yield the file, the commit and its author, in parentheses."""
    parts: list[list[Span]] = []
    if cause.file:
        parts.append([Span(f"{cause.file}:{cause.line}" if cause.line else cause.file, "code", cause.link)])
    elif cause.link:
        parts.append([_link(cause.link)])
    if cause.commit is not None:
        author = [Span(f" by {cause.commit.author}")] if cause.commit.author else []
        parts.append([Span("commit "), Span(cause.commit.id[:7], "code", cause.commit.link), *author])
    for number, part in enumerate(parts):
        yield from [Span(", " if number else " ("), *part]
    if parts:
        yield Span(")")


def _finding(result: ResultLine) -> Iterator[Span]:
    worse = ", worse than before" if result.change == "worse" and result.upgrade != "only" else ""
    yield from _with_code(f" {result.severity.capitalize()}{worse}: {result.risk}, in ")
    yield Span(result.subject, "code")
    yield from [Span(" ("), _link(result.link), Span(").")] if result.link else [Span(".")]


def _link(address: str) -> Span:
    pull = _PULL.search(address)
    return Span(f"pull request {pull[1]}" if pull else "details", link=address)


def _with_code(text: str) -> Iterator[Span]:
    """Yield a text whose names are in backticks."""
    for number, part in enumerate(text.split("`")):
        if part:
            yield Span(part, "code" if number % 2 else "text")
