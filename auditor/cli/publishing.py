"""The option `--publish`, which sends a report to GitHub."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from typing import TYPE_CHECKING, Any

import click

from auditor.cli import common
from auditor.errors import UsageError
from auditor.model.report import Report

if TYPE_CHECKING:
    from auditor.api.publish import Destination

PLACES: tuple[Destination, ...] = ("github", "comment")


def option(command: Callable[..., Any]) -> Callable[..., Any]:
    """Add `--publish`."""
    return common.option(
        "--publish",
        multiple=True,
        type=click.Choice(PLACES),
        help="Publish to GitHub as annotations, or as a pull request comment; can be repeated.",
    )(command)


def check(places: Sequence[str]) -> None:
    """Raise UsageError if --offline is set."""
    if places and common.setting("offline"):
        raise UsageError("--publish and --offline cannot be combined.", "Remove one of the options.")


def publish(report: Report, places: Sequence[str], code: int) -> None:
    """Publish the report and print the outcome. A failure does not change the exit code."""
    if not places:
        return
    from auditor.api import publish as publishing
    from auditor.reports.common.changes import without_previous_run

    selected = [place for place in PLACES if place in places]
    for sent in publishing.publish(without_previous_run(report), selected, code):
        if sent.done:
            common.print_note(sent.text)
        else:
            common.print_error(sent.text, *filter(None, [sent.hint]))
