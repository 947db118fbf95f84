"""Send a report to GitHub, if this was requested."""

from collections.abc import Sequence
from pathlib import Path

from auditor.api.runtime import Runtime
from auditor.errors import UsageError
from auditor.model.notification import DESTINATIONS, Destination
from auditor.model.report import Report
lazy from auditor.api import publish as publishing
lazy from auditor.reports.common.changes import without_previous_run


def check(destinations: Sequence[Destination], runtime: Runtime) -> None:
    """Raise UsageError if the report cannot be published."""
    if destinations and runtime.offline:
        raise UsageError("--publish and --offline cannot be combined.", "Remove one of the options.")
    if not set(destinations) <= set(DESTINATIONS):
        raise UsageError(
            f"publish={destinations!r}: not a list of destinations", f"Use {list(DESTINATIONS)!r} or a part of it."
        )


def publish(report: Report, destinations: Sequence[Destination], code: int, folder: Path, runtime: Runtime) -> None:
    """Publish the report of a folder, and report the outcome. A failure does not change the exit code."""
    if not destinations:
        return
    selected = [destination for destination in DESTINATIONS if destination in destinations]
    for sent in publishing.publish(without_previous_run(report), selected, code, folder):
        if sent.done:
            runtime.note(sent.text)
        else:
            runtime.warn(sent.text, sent.hint)
