"""Publish a report on GitHub. Errors are reported and do not affect the exit code."""

from collections.abc import Iterator
from pathlib import Path

from auditor.api.publish import checks, comments, uploads
from auditor.api.publish.destination import Target, find_target
from auditor.collectors import github
from auditor.errors import NothingToUpload
from auditor.model.notification import Destination
from auditor.model.record import Record
from auditor.model.report import Report
from auditor.readers.http.errors import RequestError, TransportError
from auditor.reports.common.presentations import Presenter


class PublicationOutcome(Record, frozen=True, kw_only=True):
    """The outcome for one destination."""

    done: bool
    """Whether the report was published."""
    text: str
    """Outcome as a sentence."""
    hint: str = ""


def publish(
    report: Report, destinations: list[Destination], code: int, folder: Path = Path()
) -> Iterator[PublicationOutcome]:
    """Publish the report of a folder, and yield the outcome for each destination. `code` is the exit code of the run.

    Raises UsageError if the commit or the credentials are missing.
    """
    target = find_target(report, folder)
    try:
        server = github.sender(target.owner)
    except TransportError as error:
        yield PublicationOutcome(done=False, text=f"The report was not published on GitHub: {error}", hint=error.hint)
        return
    for destination in destinations:
        try:
            if destination == "comment":
                yield PublicationOutcome(done=True, text=comments.send(server, target, Presenter(report).marked))
            elif server.app:
                yield PublicationOutcome(done=True, text=checks.send(server, target, Presenter(report).marked, code))
            else:
                yield PublicationOutcome(done=True, text=uploads.send(server, target, Presenter(report).joined))
        except NothingToUpload as reason:
            yield PublicationOutcome(
                done=False, text=f"The report was not uploaded to code scanning: {reason}", hint=reason.hint
            )
        except RequestError as error:
            yield _explain_failure(destination, server.app, target, error)


def _explain_failure(destination: Destination, app: bool, target: Target, error: RequestError) -> PublicationOutcome:
    """Return the reason why a part was not published, and what to do."""
    part = "comment" if destination == "comment" else "check run" if app else "code scanning report"
    permission = {"comment": "Pull requests: write", "check run": "Checks: write"}.get(
        part, "Code scanning alerts: write"
    )
    hint = error.hint
    if error.status in {403, 404}:
        hint = f"Grant the permission `{permission}`."
        hint += " The token of a pull request from a fork is always read-only." if target.number else ""
        hint += " A private repository also requires GitHub Code Security." if part.startswith("code") else ""
    return PublicationOutcome(done=False, text=f"The {part} was not published on GitHub: {error}", hint=hint)


__all__ = ["find_target", "publish"]
