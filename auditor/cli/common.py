"""Options that commands share, messages on stderr, and exit codes. Tracebacks are only printed with -vv."""

from __future__ import annotations

import contextlib
import logging
import os
import sys
from collections.abc import Callable, Iterable
from pathlib import Path
from typing import TYPE_CHECKING, Any, Literal, Self, TextIO, TypeVar

import click

from auditor.errors import AuditorError, UsageError

if TYPE_CHECKING:
    from auditor.readers.http.response_store import ResponseStore

F = TypeVar("F", bound=Callable[..., Any])

CONFIG_HELP = "Configuration file (default: auditor.yaml)."


class WholeNumber(click.IntRange):
    """An integer option whose error message states the allowed values in words."""

    def __init__(self, least: int, most: int | None = None) -> None:
        super().__init__(least, most)

    def convert(self, value: Any, param: click.Parameter | None, ctx: click.Context | None) -> Any:
        """See click.ParamType."""
        try:
            return super().convert(value, param, ctx)
        except click.BadParameter:
            allowed = f"of {self.min} or more" if self.max is None else f"from {self.min} to {self.max}"
            self.fail(f"{value!r}. Use a whole number {allowed}.", param, ctx)


def option(*names: str, **settings: Any) -> Callable[[F], F]:
    """Return a click option that users can also set with the environment variable AUDITOR_NAME."""
    long = next(name for name in names if name.startswith("--")).split("/")[0]
    settings.setdefault("envvar", "AUDITOR_" + long.removeprefix("--").replace("-", "_").upper())
    settings.setdefault("show_envvar", False)
    return click.option(*names, **settings)


def with_globals(*supported: str) -> Callable[[F], F]:
    """Add the global options to a command. `setting` returns their values.

    `supported` are the options that affect the command, besides -q and -v. The others are hidden and have no effect.
    Those that other commands use to determine results are refused, so that users do not rely on them.
    """

    def decorate(command: F) -> F:
        for name, (names, settings) in reversed(_GLOBALS.items()):
            acts = name in supported or name in _ALWAYS
            added = {} if acts else {"hidden": True, "callback": _refuse if name in _CHANGE_RESULTS else _save}
            command = option(*names, **({"callback": _save, "expose_value": False} | settings | added))(command)
        return command

    return decorate


def _save(ctx: click.Context, param: click.Parameter, value: Any) -> Any:
    """Store the value of a global option for `setting`, and configure logging for -v."""
    ctx.meta[f"auditor.{param.name}"] = value
    if param.name == "verbose":
        level = logging.DEBUG if value > 1 else logging.INFO if value else logging.WARNING
        logging.basicConfig(format="%(name)s: %(message)s", stream=sys.stderr)
        logging.getLogger("auditor").setLevel(level)  # not of libraries, because they may log secrets in requests
        os.environ["_AUDITOR_VERBOSE"] = str(value)
    return value


def _refuse(ctx: click.Context, param: click.Parameter, value: Any) -> None:
    """Raise click.UsageError if the option is on the command line. In the environment, it is ignored, because it can be
    meant for other commands."""
    if param.name is not None and ctx.get_parameter_source(param.name) is click.core.ParameterSource.COMMANDLINE:
        raise click.UsageError(f"`{ctx.command_path}` does not support {param.opts[-1]}. Remove the option.")


_ALWAYS = frozenset({"quiet", "verbose"})
"""Options that affect every command."""
_CHANGE_RESULTS = frozenset({"config", "as_of"})
"""Options that change the results of other commands."""
_GLOBALS: dict[str, tuple[tuple[str, ...], dict[str, Any]]] = {
    "config": (("-c", "--config"), {"type": click.Path(path_type=Path), "help": CONFIG_HELP}),
    "quiet": (("-q", "--quiet"), {"is_flag": True, "help": "Print only errors on stderr."}),
    "verbose": (("-v", "--verbose"), {"count": True, "help": "Print more; with -vv, also tracebacks."}),
    "color": (
        ("--color",),
        {
            "type": click.Choice(["auto", "always", "never"]),
            "default": "auto",
            "help": "Colors in text output (default: auto).",
        },
    ),
    "no_progress": (("--no-progress",), {"is_flag": True, "help": "Hide the progress line."}),
    "offline": (("--offline",), {"is_flag": True, "help": "Use no servers and no cached responses."}),
    "replay": (
        ("--replay",),
        {
            "metavar": "DIR",
            "type": click.Path(path_type=Path),
            "help": "Folder with recorded responses to use instead of servers.",
        },
    ),
    "record": (
        ("--record",),
        {
            "metavar": "DIR",
            "type": click.Path(path_type=Path),
            "help": "Folder in which to save responses (default: the cache).",
        },
    ),
    "as_of": (("--as-of",), {"metavar": "TIME", "help": "Evaluation time, in RFC 3339 (default: now)."}),
    "engine": (
        ("--engine",),
        {"type": click.Choice(["embedded", "opa"]), "default": "embedded", "help": "Rego engine (default: embedded)."},
    ),
}
"""Name -> names on the command line, and settings for click."""


def setting(name: str) -> Any:
    """Return the value of a global option, or None."""
    return click.get_current_context().meta.get(f"auditor.{name}")


def as_of() -> str:
    """Return the evaluation time in UTC (RFC 3339). For a replay, the default is the time of the latest recorded
    response. Raises UsageError for an invalid time."""
    from datetime import UTC

    from auditor.readers.text import times

    time = setting("as_of") or (response_store().latest_time() if setting("replay") else "")
    if not time:
        return times.now()
    try:
        moment = times.parse_time(time)
    except ValueError:
        raise UsageError(f"--as-of {time}: not a valid time", "Use the format 2026-11-24T14:30:00Z.") from None
    try:
        return times.format_time(moment.astimezone(UTC))
    except OverflowError:
        raise UsageError(
            f"--as-of {time}: this time is out of range in UTC", "Use a time between the years 1 and 9999."
        ) from None


def response_store() -> ResponseStore:
    """Return the store of API responses. All callers get the same object, which records the responses that the run
    uses. Raises UsageError."""
    by_settings: dict[tuple[Any, ...], ResponseStore] = click.get_current_context().meta.setdefault(
        "auditor.answers", {}
    )
    settings = (setting("replay"), setting("record"), setting("offline"))
    if settings not in by_settings:
        by_settings[settings] = _answers(*settings)
    return by_settings[settings]


def _answers(replay: Path | None, record: Path | None, offline: bool) -> ResponseStore:
    """Open the store of API responses for these options. Raises UsageError."""
    from auditor.readers.http.response_store import ResponseStore, default_folder

    if replay and record:
        raise UsageError("--replay and --record cannot be combined.", "Remove one of the options.")
    if replay and not (replay / "requests").is_dir():
        raise UsageError(
            f"--replay {replay}: {'this folder has no recorded responses' if replay.is_dir() else 'no such folder'}",
            "To record responses, run `auditor audit --record DIR`.",
        )
    folder, is_cache = replay or record or default_folder(), not (replay or record or offline)
    return ResponseStore(folder, replay=bool(replay), offline=bool(offline), used={}, own=is_cache)


def print_note(message: str) -> None:
    """Print a message on stderr, unless -q is set. A closed stderr is ignored."""
    if not setting("quiet"):
        with contextlib.suppress(OSError):
            click.echo(_escape(message), err=True)


def print_json(value: object, order: Literal["sorted"] | None = None) -> None:
    """Print a value as indented JSON. `order` is the order of its keys; by default, they are in the order of their
    declaration."""
    import msgspec

    print_document([msgspec.json.format(msgspec.json.encode(value, order=order), indent=2), b"\n"])


def print_document(pieces: Iterable[bytes]) -> None:
    """Write to stdout. If the reader closes the pipe early, like `head`, this is no error. Raises AuditorError if
    writing fails for another reason."""
    try:
        sys.stdout.buffer.writelines(pieces)
        sys.stdout.flush()
    except BrokenPipeError:
        silence(sys.stdout)
    except OSError as error:
        silence(sys.stdout)  # otherwise, the buffer is written again at exit, which changes the exit code
        raise AuditorError(f"stdout: cannot write: {error.strerror or error}") from None


def current_folder() -> Path:
    """Return the current folder. Raises UsageError if it no longer exists."""
    try:
        return Path.cwd()
    except OSError as error:
        raise UsageError(
            f"Cannot read the current folder: {error.strerror or error}.", "Change to an existing folder."
        ) from None


_NOTES = logging.getLogger("auditor.notes")


class _NoteHandler(logging.Handler):
    """Prints notes from any thread. `prefix` clears the progress line."""

    def __init__(self, prefix: str, *, is_quiet: bool) -> None:
        super().__init__(logging.ERROR if is_quiet else logging.NOTSET)
        self._prefix = prefix

    def emit(self, record: logging.LogRecord) -> None:
        with contextlib.suppress(OSError):
            click.echo(self._prefix + _escape(record.getMessage()), err=True)


def _terminal_width() -> int:
    with contextlib.suppress(OSError, ValueError):
        return os.get_terminal_size(sys.stderr.fileno()).columns or 73
    return 73


class Progress:
    """A line on stderr with the current step. It is only shown on a terminal. While it is open, the messages of the
    logger `auditor.notes` are printed as notes."""

    def __init__(self) -> None:
        self.on = (
            sys.stderr.isatty()
            and not setting("quiet")
            and not setting("no_progress")
            and os.environ.get("TERM") != "dumb"
        )
        self._notes = _NoteHandler("\r\x1b[2K" if self.on else "", is_quiet=bool(setting("quiet")))

    def __call__(self, step: str) -> None:
        if self.on:
            text = "".join(character for character in step if character.isprintable())[: _terminal_width() - 3]
            sys.stderr.write(f"\r\x1b[2K{text} …")
            sys.stderr.flush()

    def __enter__(self) -> Self:
        _NOTES.addHandler(self._notes)
        _NOTES.propagate = False
        return self

    def __exit__(self, *_: object) -> None:
        _NOTES.removeHandler(self._notes)
        _NOTES.propagate = not _NOTES.handlers
        if self.on:
            sys.stderr.write("\r\x1b[2K")
            sys.stderr.flush()


def silence(stream: TextIO) -> None:
    """Redirect a broken stream to /dev/null. Otherwise, the interpreter would write to it again at exit and change the
    exit code."""
    os.dup2(os.open(os.devnull, os.O_WRONLY), stream.fileno())


def print_error(message: str, *hints: str) -> None:
    """Print an error on stderr, followed by hints."""
    with contextlib.suppress(OSError):  # there is no other stream for the message
        click.echo(f"auditor: {_escape(message)}", err=True)
        for line in hints:
            click.echo(f"  {_escape(line)}", err=True)


def _escape(message: str) -> str:
    """Return the message on one line, without control characters and commands for CI systems."""
    from auditor.reports.common.words import escape_controls

    return escape_controls(
        "".join(character if character.isprintable() else " " if character.isspace() else "�" for character in message)
    )
