"""Writes reports: at most one format to stdout, and the others to files. A file is written completely or not at all."""

from __future__ import annotations

import contextlib
import importlib
import os
import pkgutil
import tempfile
from collections.abc import Callable, Iterable, Sequence
from pathlib import Path
from typing import Any

from msgspec import Struct

from auditor import reports
from auditor.cli.common import option, print_document, print_error, print_note, setting
from auditor.errors import AuditorError, NothingToUpload, UsageError
from auditor.model.report import Report
from auditor.readers.text.decode import did_you_mean
from auditor.reports.common import first_steps
from auditor.reports.common.baseline import mark_existing
from auditor.reports.common.changes import headline, without_previous_run
from auditor.reports.common.shared import summary_line
from auditor.reports.common.shared_causes import merge_causes

WITHOUT_BASELINE = frozenset({"json", "sarif-github"})
"""Formats in which existing findings are failures. JSON is for programs. Code scanning would close the alerts of
existing findings."""
FOR_PEOPLE = frozenset({"github", "html", "markdown", "text", "xlsx"})
"""Formats with one finding for each cause."""
SHORTENED = frozenset({"html", "markdown", "text"})
"""Formats that summarize less urgent controls in the first report of a repository."""
WITH_PREVIOUS_RUN = frozenset({"html", "json", "markdown", "text"})
"""Formats that show the differences from the previous run. Other formats do not depend on the run store."""


class Target(Struct, frozen=True):
    """A format and its destination."""

    format: str
    file: Path | None
    """File to write. None is stdout."""


def formats_help() -> str:
    """Return the help text of `--format`."""
    return f"Report format, with an optional file; can be repeated. Formats: {', '.join(formats())}."


def formats() -> list[str]:
    """Return the names of all formats: the modules of `auditor.reports`, with `-` for `_`."""
    return sorted(
        info.name.replace("_", "-") for info in pkgutil.iter_modules(reports.__path__) if info.name != "common"
    )


def parse_targets(arguments: Sequence[str], names: Sequence[str] = ()) -> list[Target]:
    """Parse the values of `--format`, NAME[=FILE]. The default is text on stdout. `names` are the supported formats,
    by default those of a report. Raises UsageError."""
    names = names or formats()
    out: list[Target] = []
    for entry in arguments or ["text"]:
        name, _, file = entry.partition("=")
        if name not in names:
            raise UsageError(
                f"--format {entry}: there is no such format",
                did_you_mean(name, names) or f"Use one of {', '.join(names)}.",
            )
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


def all_controls(command: Callable[..., Any]) -> Callable[..., Any]:
    """Add `--all`."""
    return option(
        "--all", "everything", is_flag=True, help="Show all findings, not only the most urgent ones (first report)."
    )(command)


def emit(report: Report, targets: Sequence[Target], *, everything: bool = False) -> None:
    """Render all formats, then write them. Raises AuditorError if a file cannot be written. An existing file is then
    unchanged.

    `everything`: do not summarize less urgent controls in the first report of a repository.
    """
    marked = mark_existing(report)
    merged = merge_causes(marked)
    is_comparison = report.comparison is not None and report.comparison.decides
    shortened = merged if everything or is_comparison else first_steps.shorten(merged)
    rendered: list[tuple[Target, Iterable[str | bytes]]] = []
    for target in targets:
        module = importlib.import_module(f"auditor.reports.{target.format.replace('-', '_')}")
        if target.format == "text" and target.file is None:
            _print_text(shortened, module)
            continue
        content = (
            shortened
            if target.format in SHORTENED
            else merged
            if target.format in FOR_PEOPLE
            else report
            if target.format in WITHOUT_BASELINE
            else marked
        )
        if target.format not in WITH_PREVIOUS_RUN:
            content = without_previous_run(content)
        try:
            rendered.append((target, _pieces(module, content)))
        except NothingToUpload as reason:  # printed with -q, too, because the caller expects the file
            print_error(f"{target.format}: {reason}", *filter(None, [reason.hint]))
    for target, texts in rendered:
        document = (text.encode() if isinstance(text, str) else text for text in texts)
        if target.file is None:
            print_document(document)
        else:
            write(target.file, document)
            print_note(f"Wrote {target.file}.")
    if all(target.file for target in targets):
        print_note(_verdict(merged))


def _verdict(report: Report) -> str:
    """Return the result on one line, for a run that prints no report."""
    comparison = report.comparison
    return headline(comparison) if comparison is not None and comparison.decides else summary_line(report)


def _pieces(module: Any, report: Report) -> Iterable[str | bytes]:
    """Return the report in a format: as bytes for a binary format, otherwise as text, in pieces if it can be long."""
    if hasattr(module, "binary"):
        return [module.binary(report)]
    return module.pieces(report) if hasattr(module, "pieces") else [module.render(report)]


def _print_text(report: Report, module: object) -> None:
    """Print the text report on the terminal."""
    from auditor.cli import terminal

    with terminal.console() as console:
        module.show(report, console, verbose=bool(setting("verbose")), explain=terminal.explain_command())  # type: ignore[attr-defined]


_STREAMS = ("/dev/std", "/dev/fd/", "/proc/")
"""Paths of streams and devices, which cannot be replaced by a file."""


def write(path: Path, pieces: Iterable[bytes], *, private: bool = False) -> None:
    """Write a file completely or not at all. The content is written to a temporary file next to it, which then replaces
    it. The target of a symbolic link is replaced, not the link. `private`: only the owner can read the file. Raises
    AuditorError."""
    temporary: str | None = None
    try:
        if str(path.absolute()).startswith(_STREAMS) or (path.exists() and not path.is_file()):
            with path.open("wb") as file:
                file.writelines(pieces)  # renaming a file over a device such as /dev/stdout would replace the device
            return
        path = path.resolve() if path.is_symlink() else path
        folder = path.absolute().parent
        descriptor, temporary = tempfile.mkstemp(prefix=f".{path.name}.", dir=folder)
        with os.fdopen(descriptor, "wb") as file:
            file.writelines(pieces)
            file.flush()
            os.fsync(file.fileno())
        if not private:  # a temporary file is private
            os.chmod(temporary, path.stat().st_mode & 0o7777 if path.exists() else 0o666 & ~_umask())
        os.replace(temporary, path)
        temporary = None
    except OSError as error:
        raise AuditorError(f"{path}: cannot write the file: {error.strerror or error}") from None
    finally:
        if temporary is not None:
            with contextlib.suppress(OSError):
                os.unlink(temporary)


def _umask() -> int:
    """Return the umask of the process."""
    mask = os.umask(0)
    os.umask(mask)
    return mask
