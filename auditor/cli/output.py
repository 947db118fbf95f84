"""Writes reports: at most one format to stdout, and the others to files. A file is written completely or not at all."""

from collections.abc import Iterable, Sequence
from pathlib import Path

from msgspec import Struct

from auditor.api.files import write_file
from auditor.api.rendering import render_pieces
from auditor.cli.common import print_document, print_error, print_note, setting
from auditor.errors import NothingToUpload, UsageError
from auditor.installation import local_hints
from auditor.model.report import Report
from auditor.reports import check_format, formats
from auditor.reports.common.presentations import Presenter
from auditor.reports.common.shared import summary_line
lazy from auditor.cli import terminal
lazy from auditor.reports import text
lazy from auditor.reports.common.change_answer import describe_in_one_line
lazy from auditor.reports.common.priorities import Commands
lazy from auditor.reports.text.warnings import list_warnings


class Target(Struct, frozen=True):
    """A format and its destination."""

    format: str
    file: Path | None
    """File to write. None is stdout."""


def parse_targets(arguments: Sequence[str], names: Sequence[str] = ()) -> list[Target]:
    """Parse the values of `--format`, NAME[=FILE]. The default is text on stdout. `names` are the supported formats,
    by default those of a report. Raises UsageError."""
    names = names or formats()
    out: list[Target] = []
    for entry in arguments or ["text"]:
        name, _, file = entry.partition("=")
        check_format(name, names, entry)
        if "=" in entry and not file:
            raise UsageError(f"--format {entry}: the file name is missing", f"Use --format {name}=FILE.")
        out.append(Target(name, Path(file) if file and file != "-" else None))
    if sum(target.file is None for target in out) > 1:
        raise UsageError(
            "Only one format can be written to stdout.",
            "Specify files for the others, such as --format json=report.json.",
        )
    files = [
        str(target.file.absolute()) for target in out if target.file is not None and not target.file.is_char_device()
    ]
    if twice := next((file for file in files if files.count(file) > 1), None):
        raise UsageError(
            f"{twice}: two formats cannot be written to the same file", "Specify a different file for each."
        )
    for target in out:
        if target.file is not None and not target.file.absolute().parent.is_dir():
            raise UsageError(f"{target.file}: the folder does not exist", "Create it, or specify another file.")
    return out


def is_first_screen(targets: Sequence[Target], *, everything: bool = False) -> bool:
    """Return whether `emit` prints only the first screen of the text report, which has no hashes."""
    return list(targets) == [Target("text", None)] and not (everything or setting("verbose"))


def emit(report: Report, targets: Sequence[Target], *, everything: bool = False) -> None:
    """Render all formats, then write them. Raises AuditorError if a file cannot be written. An existing file is then
    unchanged.

    `everything`: show all findings, not only the most urgent ones.
    """
    presenter = Presenter(report, everything=everything)
    rendered: list[tuple[Target, Iterable[bytes]]] = []
    for target in targets:
        if target.format == "text" and target.file is None:
            _print_text(presenter, everything)
            continue
        try:
            rendered.append((target, render_pieces(presenter, target.format)))
        except NothingToUpload as reason:  # printed with -q, too, because the caller expects the file
            print_error(f"{target.format}: {reason}", reason.hint)
    for target, pieces in rendered:
        if target.file is None:
            print_document(pieces)
        else:
            write_file(target.file, pieces)
            print_note(f"Wrote {target.file}.")
    is_check = report.comparison is not None and report.comparison.of_change  # its annotations contain no verdict
    if all(target.file or (is_check and target.format == "github") for target in targets):
        print_note(_verdict(presenter.marked))
    for hint in local_hints(gap.hint for gap in report.gaps):
        print_note(hint)


def _verdict(report: Report) -> str:
    """Return the result on one line, for a run that prints no report."""
    if report.comparison is None or not report.comparison.decides:
        return summary_line(report)
    return describe_in_one_line(report, report.comparison)


def _print_text(presenter: Presenter, everything: bool) -> None:
    """Print the text report on the terminal. Warnings precede the first screen, so that its next step is last."""
    report, verbose = presenter.present(text.presentation), everything or bool(setting("verbose"))
    if not verbose and (report.comparison is None or not report.comparison.decides):
        for warning in list_warnings(report):
            print_error(*warning.split("\n  "))
    commands = Commands(saved=report.saved_as, is_recorded=True) if report.saved_as else terminal.build_commands()
    with terminal.console() as console, terminal.quote_audited_files():
        text.show(report, console, verbose=verbose, commands=commands)
