"""Check on GitHub whether the label that reduced the required approvals of a gate was set when the gate was approved.

gocdnext copies the labels of a pull request once, from the webhook. A waiting gate and a rerun keep this copy.
"""
# upstream: klinux/gocdnext server/internal/store/runs_actions.go, up to 0.93

from __future__ import annotations

from datetime import datetime

from auditor.collectors.gocdnext.server.missing import Missing
from auditor.collectors.gocdnext.server.projects import Project
from auditor.collectors.gocdnext.server.records import Run
from auditor.evidence.context import LabelEvent
from auditor.readers.http.errors import RequestError
from auditor.readers.text.regex import compile_lazily

_PULL_REQUEST = compile_lazily(r"https?://[^/]+/([\w.-]+/[\w.-]+)/pull/\d+")
_CHECK_HINT = "Check the timeline of the pull request, and record the result as a waiver."


def find_labels(label: str, when: datetime, run: Run, project: Project) -> set[str]:
    """Return the labels that the pull request of a run had at a time. `label`: one that the run has. Raises Missing."""
    detail, context = run.cause_detail or {}, project.server.context
    number, url = detail.get("pr_number"), _PULL_REQUEST.fullmatch(str(detail.get("pr_url")))
    repository = url[1] if url is not None else "/".join(project.repository.name.split("/")[:2])
    doubt = f"Label `{label}` reduced the required approvals, but it is unknown whether it was set at that time."
    if type(number) is not int:
        raise Missing(f"{doubt} The run does not name its pull request.", _CHECK_HINT, run.location.source)
    try:
        events = context.read_labels(repository, number, context) if context.read_labels is not None else None
    except RequestError as error:
        raise Missing(f"{doubt} {error.reason}", error.hint, error.source) from None
    if events is None:
        hint = f"Add {repository} to `sources.github.repositories` in auditor.yaml, and set GITHUB_TOKEN."
        raise Missing(f"{doubt} Pull request {number} was not read from GitHub.", hint, run.location.source)
    if all(event.label != label for event in events):  # it was renamed or deleted
        raise Missing(f"{doubt} Pull request {number} has no event for it.", _CHECK_HINT, run.location.source)
    return _replay(events, when)


def _replay(events: list[LabelEvent], until: datetime) -> set[str]:
    last = {event.label: event for event in sorted(events, key=lambda event: event.when) if event.when <= until}
    return {label for label, event in last.items() if event.is_added}
