"""`auditor confirm`: show statements, and add those that two people attest to `auditor.yaml`."""

import shlex
from collections.abc import Iterator, Sequence
from pathlib import Path

import click
from rich.text import Text

from auditor.api.confirmations import Confirmed, Statement, confirm
from auditor.api.problems import may_name_question
from auditor.cli import common, options, terminal
from auditor.cli.init.dialog import is_possible
from auditor.cli.waive import with_approval
from auditor.errors import UsageError
from auditor.reports.common.words import one_line
from auditor.reports.text.lines import EMPTY, Line, unbroken
from auditor.words import capitalize, join_words, plural


@click.command("confirm")
@click.argument("arguments", metavar="[QUESTION]... [PATH]", nargs=-1)
@common.with_globals("config", "color", "no_progress", "offline", "replay", "record", "as_of", "engine")
@with_approval("confirmation", "What the two people have checked.")
@click.option("--proposed", is_flag=True, help="Confirm what this audit has read for tokens that cannot read it.")
@click.option("--yes", is_flag=True, help="Confirm without prompts. Needs QUESTION or --proposed.")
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
    proposed: bool,
    yes: bool,
    controls: tuple[str, ...],
    probe: bool,
    document: Path | None,
    store: str | None,
) -> int:
    """Confirm the safe answer to questions until a date.

    The command shows each statement with a link to its answer, and prompts for it. It adds one entry to `confirmations` in auditor.yaml, with a
    line for each statement. An earlier confirmation of the same question is renewed. QUESTION is a number such as Q1,
    or an ID. Without QUESTION, it offers all open questions, and the entries that have ended or expire within 30 days.
    --reason, --requested-by and --approved-by are required.

    To answer the questions of a scheduled audit, pass its JSON report or its run to --report. A run is a number,
    `latest`, `previous` or a date. You then need no token, and confirm only what the token of this audit needs.

    Without --report, the command repeats the audit, so use the same options. It then also offers what other tokens
    need. With an owner's token, one run serves read-only Apps, workflows and engineers.

    Without a terminal, it only shows the statements and the command that confirms them, and the exit code is 2.
    """
    required = {"--reason": reason, "--requested-by": requested_by, "--approved-by": approved_by}
    if missing := [name for name, value in required.items() if value is None]:
        raise click.UsageError(f"Missing option '{missing[0]}'.")
    questions, folder = _split(arguments)
    if yes and not (questions or proposed):
        raise UsageError("--yes needs questions or --proposed.", "To see the statements first, omit --yes.")
    has_store = click.get_current_context().get_parameter_source("store") is click.core.ParameterSource.COMMANDLINE
    if has_store and document is None:
        raise UsageError("--store needs a run.", "Add `--report latest`, or the number of a run.")
    is_preview = not yes and not is_possible()
    shown: list[Statement] = []

    def accept(statement: Statement) -> bool:
        is_repeated = bool(shown) and shown[-1].doubt == statement.doubt
        shown.append(statement)
        printed = statement._replace(doubt="") if is_repeated else statement
        terminal.print_lines(_describe(printed, f"{requested_by} and {approved_by}"))
        return yes or is_preview or click.confirm("Is this statement true?", default=False)

    outcome = confirm(
        questions,
        common.open_runtime(controls=controls),
        reason=reason or "",
        requested_by=requested_by or "",
        approved_by=approved_by or "",
        accept=accept,
        expires=expires,
        proposed=proposed,
        folder=folder,
        probe=probe,
        report=document,
        store=store,
        write=not is_preview,
    )
    notes = [Line(Text(note), 0, 2, keeps_code=True) for note in outcome.notes]
    if is_preview and shown:
        advice = Line(Text("If all statements are true, run this command. Otherwise, remove their questions from it."))
        terminal.print_lines([EMPTY, *notes, advice, unbroken(_format_command(shown, folder), 2, "bold")])
        raise UsageError("Nothing was confirmed, because there is no terminal.", "Run the printed command.")
    terminal.print_lines([*[EMPTY] * bool(shown), Line(Text(_summarize(outcome, is_empty=not shown))), *notes])
    return 0


def _split(arguments: Sequence[str]) -> tuple[Sequence[str], Path | None]:
    """Return the questions and the folder."""
    if arguments and not may_name_question(arguments[-1]) and Path(arguments[-1]).is_dir():
        return arguments[:-1], Path(arguments[-1])
    return arguments, None


def _describe(statement: Statement, people: str) -> Iterator[Line]:
    yield from (EMPTY, unbroken(one_line(statement.question), 0, "bold"))
    if statement.doubt:
        yield Line(Text(one_line(statement.doubt)), 2, keeps_code=True)
    if statement.page:
        yield unbroken(one_line(f"Check: {statement.page}"), 2, "cyan")
    yield Line(Text(one_line(f"{people} state, until {statement.expires}:")), 2)
    yield Line(Text(one_line(statement.text), "bold"), 4, keeps_code=True)
    if statement.alternative:
        yield Line(Text(one_line(f"If this is not true: {statement.alternative}")), 2, keeps_code=True)


def _format_command(shown: Sequence[Statement], folder: Path | None) -> str:
    """Return the current command with the names of the statements and `--yes`."""
    context = click.get_current_context()
    words = [*dict.fromkeys(each.name for each in shown if each.name), *([str(folder)] if folder else ())]
    words += ["--proposed"] * any(not each.name for each in shown)
    for option in context.command.params:
        is_given = context.get_parameter_source(option.name or "") is click.core.ParameterSource.COMMANDLINE
        if isinstance(option, click.Option) and option.name and option.name != "proposed" and is_given:
            value = context.params[option.name] if option.name in context.params else common.setting(option.name)
            for each in value if option.multiple else [value]:
                words += [option.opts[0]] if option.is_flag or option.count else [option.opts[0], str(each)]
    return one_line(shlex.join(["auditor", "confirm", *words, "--yes"]))


def _summarize(outcome: Confirmed, *, is_empty: bool) -> str:
    counts = {"added": len(outcome.added), "renewed": len(outcome.renewed)}
    if done := [f"{verb} {plural(count, 'confirmation')}" for verb, count in counts.items() if count]:
        return f"{capitalize(join_words(done))} in {outcome.path}. Commit the file, so that other runs use it."
    return "There is nothing to confirm." if is_empty else "Nothing was confirmed."
