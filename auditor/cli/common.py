"""Options that commands share, messages on stderr, and exit codes. Tracebacks are only printed with -vv."""

import contextlib
import logging
import os
import sys
from collections.abc import Callable, Iterable
from pathlib import Path
from typing import Any, Literal, Self, TextIO

import click
lazy import msgspec

from auditor.cli.progress import open_display
from auditor.errors import AuditorError
lazy from auditor.api.runtime import Runtime
lazy from auditor.readers.text.files import watch_reading
lazy from auditor.readers.text.redact import remove_secrets
lazy from auditor.reports.common.words import escape_controls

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


def option[F: Callable[..., Any]](*names: str, **settings: Any) -> Callable[[F], F]:
    """Return a click option that users can also set with the environment variable AUDITOR_NAME."""
    long = next(name for name in names if name.startswith("--")).split("/")[0]
    settings.setdefault("envvar", "AUDITOR_" + long.removeprefix("--").replace("-", "_").upper())
    settings.setdefault("show_envvar", False)
    return click.option(*names, **settings)


def with_globals[F: Callable[..., Any]](*supported: str) -> Callable[[F], F]:
    """Add -q, -v and the `supported` global options to a command. `setting` returns their values."""

    def decorate(command: F) -> F:
        for name, (names, settings) in reversed(_GLOBALS.items()):
            if name in supported or name in _ALWAYS:
                command = option(*names, callback=save_setting, expose_value=False, **settings)(command)
        return command

    return decorate


def save_setting(ctx: click.Context, param: click.Parameter, value: Any) -> Any:
    """Store the value of a global option for `setting`, and configure logging for -v."""
    ctx.meta[f"auditor.{param.name}"] = value
    if param.name == "verbose":
        level = logging.DEBUG if value > 1 else logging.INFO if value else logging.WARNING
        logging.basicConfig(format="%(name)s: %(message)s", stream=sys.stderr)
        logging.getLogger("auditor").setLevel(level)  # not of libraries, because they may log secrets in requests
        os.environ["_AUDITOR_VERBOSE"] = str(value)
    return value


_ALWAYS = frozenset({"quiet", "verbose"})
"""Options that affect every command."""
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


def open_runtime(**options: Any) -> Runtime:
    """Return the runtime of this command, with its global options and these further ones. It ends with the command."""
    context = click.get_current_context()
    progress = context.meta["auditor.progress"] = context.with_resource(Progress())
    names = ("config", "as_of", "offline", "replay", "record", "engine", "jobs", "dask", "contexts", "registries")
    options |= {name: value for name in names if (value := setting(name))}
    return context.with_resource(Runtime(on_note=print_note, on_warning=print_error, on_progress=progress, **options))


def print_note(message: str) -> None:
    """Print a message on stderr, unless -q is set. A closed stderr is ignored."""
    if not setting("quiet"):
        with contextlib.suppress(OSError):
            _remove_progress()
            click.echo(_escape(message), err=True)


def print_json(value: object, order: Literal["sorted"] | None = None) -> None:
    """Print a value as indented JSON. `order` is the order of its keys; by default, they are in the order of their
    declaration."""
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


_NOTES = logging.getLogger("auditor.notes")


class Progress(logging.Handler):
    """Shows the current step on stderr. While it is open, the messages of the logger `auditor.notes` are printed as
    notes, from any thread."""

    def __init__(self) -> None:
        super().__init__(logging.ERROR if setting("quiet") else logging.NOTSET)
        self._resources = contextlib.ExitStack()
        is_hidden = setting("quiet") or setting("no_progress")
        self._display = None if is_hidden else open_display(_escape, prints_data=_may_print_data())

    def __call__(self, step: str) -> None:
        """Show a step. "" means that the task has ended."""
        if self._display is not None:
            self._display.show_step(step)

    def hide(self) -> None:
        """Remove the line from the terminal, so that a message can be printed."""
        if self._display is not None:
            self._display.hide()

    def emit(self, record: logging.LogRecord) -> None:
        with contextlib.suppress(OSError):
            self.hide()
            click.echo(_escape(record.getMessage()), err=True)

    def __enter__(self) -> Self:
        if self._display is not None:
            self._resources.enter_context(watch_reading(self._display.show_file))
        _NOTES.addHandler(self)
        _NOTES.propagate = False
        return self

    def __exit__(self, *_: object) -> None:
        self._resources.close()
        _NOTES.removeHandler(self)
        _NOTES.propagate = not _NOTES.handlers


def _may_print_data() -> bool:
    """Return False if the command prints at most a text report on stdout."""
    formats = click.get_current_context().params.get("formats")
    return formats is None or any(
        name != "text" and file in {"", "-", "/dev/stdout"} for name, _, file in (one.partition("=") for one in formats)
    )


def _remove_progress() -> None:
    """Remove the progress line before a message is printed."""
    context = click.get_current_context(silent=True)
    if context is not None and (progress := context.meta.get("auditor.progress")):
        progress.hide()


def silence(stream: TextIO) -> None:
    """Redirect a broken stream to /dev/null. Otherwise, the interpreter would write to it again at exit and change the
    exit code."""
    os.dup2(os.open(os.devnull, os.O_WRONLY), stream.fileno())


def print_error(message: str, *hints: str) -> None:
    """Print an error on stderr, followed by the hints that are not empty."""
    with contextlib.suppress(OSError):  # there is no other stream for the message
        _remove_progress()
        click.echo(f"auditor: {_escape(message)}", err=True)
        for line in filter(None, hints):
            click.echo(f"  {_escape(line)}", err=True)


def _escape(message: str) -> str:
    """Return the message on one line, without secrets, control characters and commands for CI systems."""
    message = remove_secrets(message)
    return escape_controls(
        "".join(character if character.isprintable() else " " if character.isspace() else "�" for character in message)
    )
