"""`auditor upgrade`: convert `auditor.yaml` and the baseline after you have installed a newer version."""

from pathlib import Path

import click

from auditor.api.upgrade import upgrade
from auditor.cli import common, options, terminal


@click.command("upgrade")
@click.argument("path", required=False, type=click.Path(path_type=Path))
@common.with_globals("config", "no_progress", "offline", "replay", "record", "as_of", "engine")
@common.option(
    "--report",
    "document",
    metavar="FILE",
    type=click.Path(path_type=Path),
    help="JSON report or run from before the upgrade (default: the last such run in the store).",
)
@options.store
@options.servers
@options.probe
@options.jobs
@options.dask
def command(*, path: Path | None, document: Path | None, store: str | None, probe: bool) -> int:
    """Convert auditor.yaml and the baseline after an upgrade.

    The command audits the folder, so use the token and the options of your scheduled audit, in a clone with the full
    Git history. It converts confirmations, adds the findings of today to waivers and baseline entries that do not
    list them, and replaces IDs that have changed. Like `auditor baseline --upgrade`, it adds to the baseline what this
    version finds in the commit of the baseline.

    People, reasons, dates and comments stay, and the run store does not change. You can repeat the command. Review its
    edits, and commit them together with the new version for your CI.

    The output lists what was changed, and then what needs a person. The exit code is 1 while something needs a person.
    """
    with common.open_runtime() as runtime:
        changed, rest = upgrade(path, runtime, report=document, store=store, probe=probe)
    lines = [*changed, "Review the changes, and commit them."] if changed else ["Nothing was changed."]
    lines += ["", *rest] if rest else []
    common.print_document(terminal.encode_for_stdout(f"{line}\n").encode() for line in lines)
    return 1 if rest else 0
