"""`auditor waive`: add the waivers for a problem to `auditor.yaml`."""

from __future__ import annotations

from pathlib import Path

import click

from auditor.api.waivers import WAIVER_DAYS, waive_problem
from auditor.cli import common, options, terminal
from auditor.model.configuration import WaiverSpec


@click.command("waive")
@click.argument("problem", metavar="NUMBER|ID")
@click.argument("path", required=False, type=click.Path(path_type=Path))
@common.with_globals("config", "no_progress", "offline", "replay", "record", "as_of", "engine")
@click.option("--reason", required=True, help="Why the risk is acceptable.")
@click.option("--requested-by", required=True, metavar="NAME", help="Person who requests the waiver.")
@click.option("--approved-by", required=True, metavar="NAME", help="Another person, who has approved the waiver.")
@click.option(
    "--expires",
    default="",
    metavar="YYYY-MM-DD",
    help=f"Last day (default: in {WAIVER_DAYS} days, or your `maximum_days` if that is lower).",
)
@click.option("--control", "controls", multiple=True, metavar="GLOB", help="Controls of the audit; can be repeated.")
@options.probe
def command(
    problem: str,
    path: Path | None,
    reason: str,
    requested_by: str,
    approved_by: str,
    expires: str,
    controls: tuple[str, ...],
    probe: bool,
) -> int:
    """Accept the findings of a problem until a date.

    The command repeats the audit, so use the same options. It adds a waiver for each finding of the problem to
    auditor.yaml, and creates this file if necessary. Numbers change when a problem is fixed or accepted. To see the ID
    of a problem, run `auditor explain NUMBER`.

    Expired waivers for the same findings are replaced. If the number of people of a service also depends on other
    paths, its finding remains, and needs a command of its own.
    """
    approval = WaiverSpec(
        control="", reason=reason, requested_by=requested_by, approved_by=approved_by, expires=expires
    )
    lines = waive_problem(path, problem, approval, common.open_runtime(controls=controls), probe=probe)
    common.print_document(terminal.encode_for_stdout(f"{line}\n").encode() for line in lines)
    return 0
