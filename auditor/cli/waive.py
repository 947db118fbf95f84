"""`auditor waive`: add the waivers for problems to `auditor.yaml`."""

from collections.abc import Callable, Sequence
from functools import reduce
from pathlib import Path

import click

from auditor.analysis.questions.commands import PEOPLE
from auditor.api.acceptance import Selection
from auditor.api.problems import may_name_event, may_name_problem
from auditor.api.waiver_updates import narrow_waivers, renew_waivers
from auditor.api.waivers import WAIVER_DAYS, waive_problems
from auditor.cli import common, options, terminal
from auditor.errors import UsageError
from auditor.model.configuration import WaiverSpec


def with_approval[Command: Callable[..., int]](noun: str, reason: str) -> Callable[[Command], Command]:
    """Return a decorator that adds the options for the reason, the people and the date of an entry."""
    expires = f"Last day (default: in {WAIVER_DAYS} days, or your `maximum_days` if that is lower)."
    added = [
        click.option("--reason", help=reason),
        click.option("--requested-by", metavar="NAME", help=f"Person who requests the {noun}."),
        click.option("--approved-by", metavar="NAME", help=f"Another person, who has approved the {noun}."),
        click.option("--expires", default="", metavar="YYYY-MM-DD", help=expires),
    ]
    return lambda function: reduce(lambda inner, option: option(inner), reversed(added), function)


@click.command("waive")
@click.argument("arguments", metavar="NUMBER|ID... [PATH]", nargs=-1)
@common.with_globals("config", "no_progress", "offline", "replay", "record", "as_of", "engine")
@with_approval("waiver", "Why the risk is acceptable.")
@click.option("--renew", is_flag=True, help="Renew waivers that expire within 30 days or need new people.")
@click.option("--narrow", is_flag=True, help="List the findings of today in waivers that lack them.")
@click.option("--control", "controls", multiple=True, metavar="GLOB", help="Controls of the audit; can be repeated.")
@options.servers
@options.probe
@options.report
@options.store
def command(
    *,
    arguments: tuple[str, ...],
    reason: str | None,
    requested_by: str | None,
    approved_by: str | None,
    expires: str,
    renew: bool,
    narrow: bool,
    controls: tuple[str, ...],
    probe: bool,
    document: Path | None,
    store: str | None,
) -> int:
    """Accept the findings of one or more problems until a date.

    The command adds one entry to auditor.yaml, with a waiver for each finding, and creates this file if necessary.

    To accept what a scheduled audit has found, pass its JSON report or its run to --report. A run is a number, `latest`,
    `previous` or a date. You then need no token, and the numbers of this report stay valid for further commands.

    Without --report, the command repeats the audit, so use the same options. Numbers then change when a problem is fixed
    or accepted. To see the ID of a problem, run `auditor explain NUMBER`.

    An ID can also name a change in the register, such as `my-org/shop#47`. The command then reads the register like
    `auditor changes`, and waives all tests that this change failed.

    A waiver records what it accepts, such as paths, actors and amounts. More of it fails the audit. Earlier waivers for
    the same findings are replaced. If the number of people of a service also depends on other paths, its finding
    remains, and needs a command of its own.

    NUMBER|ID, --reason, --requested-by and --approved-by are required, except for `auditor waive --narrow [PATH]`. It
    adds this record to the waivers that lack it or have only a count. It keeps their comments, reasons, people and dates.
    Use the token that can read the most.

    `auditor waive --renew [PATH]` needs only the two people. The waivers accept no more than before, and keep their
    reasons unless you set --reason. To renew only some, select their controls with --control.
    """
    problems, folder = _split(arguments, needs_problem=not (renew or narrow))
    selection = Selection(folder, probe, document, store)
    required = {"--reason": reason, "--requested-by": requested_by, "--approved-by": approved_by}
    approval = WaiverSpec(
        control="", reason=reason or "", requested_by=requested_by or "", approved_by=approved_by or "", expires=expires
    )
    if renew:
        if narrow or problems or not (requested_by and approved_by):
            raise UsageError(
                "--renew needs two people, and accepts neither a problem nor --narrow.",
                f"Run `auditor waive --renew {PEOPLE}`.",
            )
        lines = renew_waivers(selection, approval, common.open_runtime(controls=controls))
    elif narrow:
        if problems or expires or any(required.values()):
            raise UsageError(
                "--narrow accepts no problem, reason, people or date.", "Run `auditor waive --narrow [PATH]`."
            )
        lines = narrow_waivers(selection, common.open_runtime(controls=controls))
    elif not problems:
        raise click.UsageError("Missing argument 'NUMBER|ID'.")
    elif missing := [name for name, value in required.items() if value is None]:
        raise click.UsageError(f"Missing option '{missing[0]}'.")
    else:
        lines = waive_problems(selection, problems, approval, common.open_runtime(controls=controls))
    common.print_document(terminal.encode_for_stdout(f"{line}\n").encode() for line in lines)
    return 0


def _split(arguments: Sequence[str], *, needs_problem: bool) -> tuple[Sequence[str], Path | None]:
    """Return the problems and the folder. A last argument such as `2` is a folder only if this exists."""
    last = arguments[-1] if len(arguments) > needs_problem else ""
    if last and (Path(last).is_dir() or not (may_name_problem(last) or may_name_event(last))):
        return arguments[:-1], Path(arguments[-1])
    return arguments, None
