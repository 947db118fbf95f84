"""`auditor access`: list who can change production."""

from collections.abc import Sequence
from pathlib import Path

import click

from auditor.api.access import audit_for_access, finish_access, select_access
from auditor.api.files import write_file
from auditor.api.store import lookup
from auditor.cli import common, options, output, terminal
from auditor.errors import UsageError
from auditor.model.access import AccessList
from auditor.reports.access import FORMATS, render, text, wording
from auditor.reports.text import lines
lazy from auditor.api.reviews import start_review
lazy from auditor.api.store.access_changes import AccessPeriod


@click.command("access")
@click.argument("name", default="")
@common.with_globals("config", "color", "no_progress", "offline", "replay", "record", "as_of", "engine")
@common.option("--demo", is_flag=True, help="List the access in the example organization.")
@options.report
@options.store
@common.option(
    "--since",
    metavar="DATE",
    help="Also list who gained and lost access since a date, or in a period such as 90d. Needs a run store.",
)
@options.formats_of("access", FORMATS)
@common.option("--start-review", is_flag=True, help="Write the file for an access review of a stored run.")
@common.option("--pseudonyms", is_flag=True, help="Replace the names of people.")
@options.servers
def command(
    name: str,
    demo: bool,
    document: Path | None,
    store: str | None,
    since: str | None,
    formats: tuple[str, ...],
    start_review: bool,
    pseudonyms: bool,
) -> int:
    """List who can change production.

    The list contains each person, machine account, App and deploy key that can change a service: alone, with others,
    or by changing the rules.

    NAME is a person, an account or a service. The output then shows the setting that grants each permission.

    \b
    Exit codes:
      0  The list is complete for the configured sources
      2  The command could not run, or NAME is not in the list
      3  The list can be incomplete
    """  # noqa: D301 - click reads the backspace
    if (common.setting("contexts") or common.setting("registries")) and (document or since is not None or start_review):
        raise UsageError(
            "--context and --registry cannot be combined with --report, --since or --start-review.",
            "Remove the options for servers. A stored report contains what its audit has read.",
        )
    if start_review:
        others = {"NAME": name, "--demo": demo, "--since": since, "--pseudonyms": pseudonyms}
        if other := next((option for option, value in others.items() if value), ""):
            raise UsageError(f"--start-review cannot be combined with {other}.", "It lists everyone in a stored run.")
        return _start_review(store, str(document or "latest"))
    if document is not None and demo:
        raise UsageError("--report and --demo cannot be combined.", "Remove one of the options.")
    if since is not None and demo:
        raise UsageError("--since needs stored runs, and --demo has none.", "Remove one of the options.")
    targets = output.parse_targets(formats, FORMATS)
    runtime = common.open_runtime(demo=demo)
    if since is None:
        report = audit_for_access(runtime) if document is None else lookup.find_report(document, store, runtime)
        access = select_access(report, name)
    else:
        period = AccessPeriod(since, document, store, runtime)
        report, access = period.report, period.add_changes(select_access(period.report, name))
    _write(finish_access(report, access, pseudonyms=pseudonyms), targets)
    return 3 if access.incomplete else 0


def _start_review(store: str | None, run: str) -> int:
    path = start_review(common.open_runtime(), store=store, run=run)
    common.print_note(f"Wrote {path}. Enter the decisions and the date, then merge the file with a pull request.")
    return 0


def _write(access: AccessList, targets: Sequence[output.Target]) -> None:
    """Render all formats, then write them."""
    on_terminal = output.Target("text", None)
    rendered = [(target, render(access, target.format)) for target in targets if target != on_terminal]
    if on_terminal in targets:
        with terminal.console() as console:
            width = lines.width_of(console)
            lines.show(text.lines(access, width, verbose=bool(common.setting("verbose"))), console, width)
    for target, content in rendered:
        if target.file is None:
            common.print_document([content])
        else:
            write_file(target.file, [content])
            common.print_note(f"Wrote {target.file}.")
    if on_terminal not in targets:
        common.print_note(f"{wording.headline(access)}.{' The list can be incomplete.' * bool(access.incomplete)}")
