"""The terminal for a report, and the command that shows more details."""

import contextlib
import os
import shlex
import sys
from collections.abc import Iterable, Iterator
from pathlib import Path

import click
lazy from rich.console import Console

from auditor.cli import common
from auditor.errors import ConfigurationError
lazy from auditor import config, package_data
lazy from auditor.model.run import SavedAs
lazy from auditor.readers.ci_environment import find_temporary_folder
lazy from auditor.reports.common.priorities import Commands
lazy from auditor.reports.common.words import encoding_for, replace_unencodable
lazy from auditor.reports.text import lines, quoting
lazy from auditor.reports.text.lines import Line, PlainOutput

_PIPE_WIDTH = 100
_FORCING_VARIABLES = ("FORCE_COLOR", "TTY_COMPATIBLE")
"""With these variables, rich can treat a pipe as a terminal."""


@contextlib.contextmanager
def console() -> Iterator[Console | PlainOutput]:
    """Return a console for stdout. It has colors on a terminal, unless --color or NO_COLOR disables them. Without a
    terminal, it has 100 columns.

    If the reader closes the pipe early, like `head`, this is no error.
    """
    color, terminal = common.setting("color"), sys.stdout.isatty()
    may_have_styles = terminal or color == "always" or any(name in os.environ for name in _FORCING_VARIABLES)
    try:
        yield _create_console(color, terminal) if may_have_styles else PlainOutput(sys.stdout, _PIPE_WIDTH)
    except BrokenPipeError:
        common.silence(sys.stdout)


def print_lines(content: Iterable[Line]) -> None:
    """Print lines with the width of the console."""
    with console() as output:
        lines.show(content, output, lines.width_of(output))


def quote_audited_files() -> contextlib.AbstractContextManager[None]:
    """Return a context in which reports quote the files of the folder that the arguments of this command select."""
    arguments = click.get_current_context().params
    folder = arguments.get("path") or Path()
    if arguments.get("demo"):
        folder = package_data.data_folder("demo")
    else:
        with contextlib.suppress(ConfigurationError):  # a saved report needs no configuration
            file = config.find(folder, common.setting("config"))
            folder = folder if file is None else file.parent
    return quoting.read_from(quoting.AuditedFiles(folder, arguments.get("head") or ""))


def _create_console(color: str, terminal: bool) -> Console:
    class Pipe(Console):
        def on_broken_pipe(self) -> None:  # by default, rich ends the process
            raise BrokenPipeError

    plain = color == "never" or (color == "auto" and ("NO_COLOR" in os.environ or not terminal))
    forced = {"always": True, "never": False}.get(color)
    return Pipe(
        file=sys.stdout,
        force_terminal=forced,
        no_color=plain,
        width=None if terminal else _PIPE_WIDTH,
        highlight=False,
        soft_wrap=False,
    )


def encode_for_stdout(text: str) -> str:
    """Return the text with replacements for characters that the encoding of stdout does not support."""
    return replace_unencodable(text, encoding_for(sys.stdout.encoding or "utf-8"))


_SHARED_OPTIONS = ("config", "offline", "replay", "as_of")
"""Options that `auditor explain` needs to repeat this audit."""


def explain_command() -> str:
    """Return the beginning of the command that explains a finding of this report, such as `auditor explain --demo`."""
    arguments, commands = click.get_current_context().params, build_commands()
    if not arguments.get("document"):
        return commands.explain
    store = [("--store", arguments["store"])] if arguments.get("store") else []
    return Commands([("--report", str(arguments["document"])), *store, *commands.options]).explain


def build_commands() -> Commands:
    """Return what selects the audit of the current command."""
    context = click.get_current_context()
    arguments = context.params
    if context.info_name == "report":
        return Commands(
            saved=SavedAs(report=str(arguments["report"]), store=arguments["store"] or ""), is_recorded=True
        )
    is_here = arguments.get("path") in (None, Path())
    commands = Commands(
        options=list(_list_options(is_here=is_here)),
        folder="" if is_here else str(arguments["path"]),
        is_recorded=bool(arguments.get("demo") or arguments.get("document") or common.setting("replay"))
        or context.info_name not in ("audit", "explain"),
    )
    written = next(
        (entry.partition("=")[2] for entry in arguments.get("formats") or () if entry.startswith("json=")), ""
    )
    is_kept = written and not written.startswith(("-", "/dev/")) and not _ends_with_job(Path(written))
    # A saved report does not name the folder or the configuration, which `auditor waive` then needs.
    if is_kept and is_here and not common.setting("config"):
        return commands._replace(saved=SavedAs(report=written))
    if context.info_name == "evaluate":
        start = shlex.join(["auditor", "evaluate", str(arguments["evidence"])])
        saving = commands.format(start, "--format", "json=report.json")
        return commands._replace(saved=SavedAs(report="report.json"), saving=saving)
    return commands


def _list_options(*, is_here: bool) -> Iterator[tuple[str, ...]]:
    """Yield the options of the current command that select the audit. `is_here`: whether relative paths stay valid."""
    context = click.get_current_context()
    if context.params.get("demo"):
        yield ("--demo",)
    for name in _SHARED_OPTIONS:
        if context.get_parameter_source(name) is click.core.ParameterSource.COMMANDLINE:
            option, value = "--" + name.replace("_", "-"), common.setting(name)
            if isinstance(value, Path) and not is_here:
                value = value.absolute()
            yield (option,) if name == "offline" else (option, str(value))
    for option, name in (("--context", "contexts"), ("--registry", "registries")):
        yield from ((option, value) for value in common.setting(name) or ())
    yield from (("--control", glob) for glob in context.params.get("controls") or ())
    if context.params.get("probe"):
        yield ("--probe",)


def _ends_with_job(path: Path) -> bool:
    """Return whether a file is deleted after this job, so that people cannot read it."""
    folder = find_temporary_folder()
    return folder is not None and path.is_relative_to(folder)
