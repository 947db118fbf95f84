"""`auditor history`: show when each control passed and failed."""

import click
import msgspec

from auditor.api.store.timelines import load_history
from auditor.cli import common, options, terminal
from auditor.errors import UsageError
from auditor.readers.text.decode import did_you_mean
from auditor.reports.text import lines
from auditor.runs.history import control_text, text


@click.command("history")
@click.argument("control", required=False)
@common.with_globals("config", "color", "as_of")
@options.store
@common.option("--since", metavar="DATE", help="First day to show (default: that of the first run).")
@options.text_or_json("history")
def command(control: str | None, store: str | None, since: str | None, form: str) -> int:
    """Show when each control passed and failed.

    The data comes from the runs in the run store. With the ID of a CONTROL, the output lists each of its resources.
    Without CONTROL, the output also summarizes the register of changes by month, if the store has a register.
    """
    timeline = load_history(store, since, common.open_runtime(), with_register=control is None)
    if control is not None and control not in timeline.controls:
        raise UsageError(
            f"No run evaluated the control `{control}`.",
            did_you_mean(control, timeline.controls) or "To list the evaluated controls, run `auditor history -v`.",
        )
    if form == "json":
        if control is not None:
            timeline = msgspec.structs.replace(timeline, controls={control: timeline.controls[control]})
        common.print_json(timeline, order="sorted")
        return 0
    with terminal.console() as console:
        width, verbose = lines.width_of(console), bool(common.setting("verbose"))
        output = (
            text.lines(timeline, width, verbose=verbose)
            if control is None
            else control_text.lines(timeline, control, width, verbose=verbose)
        )
        lines.show(output, console, width)
    return 0
