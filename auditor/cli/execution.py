"""Runs the command line, and turns exceptions and signals into messages and exit codes."""

import contextlib
import errno
import os
import signal
import sys
import threading
from collections.abc import Sequence
lazy import traceback

import click

from auditor.cli.common import print_error, silence
from auditor.errors import AuditorError, Terminated
lazy from auditor.readers.text.redact import remove_secrets


def run_guarded(cli: click.Command, arguments: Sequence[str]) -> int:
    """Run the command line and return its exit code. Errors while the output is flushed do not change the exit code."""
    code = _run(cli, arguments)
    for stream in (sys.stdout, sys.stderr):
        try:
            stream.flush()
        except OSError:
            silence(stream)
    return code


def _run(cli: click.Command, arguments: Sequence[str]) -> int:
    """Run the command line and return its exit code. Every exception is printed as a message."""
    received: list[int] = []
    _handle_signals(received)
    try:
        result = cli.main(args=list(arguments), prog_name="auditor", standalone_mode=False)
        sys.stdout.flush()
        return int(result or 0)
    except click.exceptions.Exit as leaving:
        return leaving.exit_code
    except click.ClickException as error:
        with contextlib.suppress(OSError):
            error.show()
        return 2
    except click.Abort, KeyboardInterrupt:
        print_error("Interrupted.")
        return 128 + (received[0] if received else signal.SIGINT)
    except AuditorError as error:
        print_error(str(error), error.hint or _hint_for(error.__context__))
        return _fail(error)
    except BrokenPipeError:
        silence(sys.stdout)
        return 2
    except OSError as error:
        if error.errno not in {errno.ENOSPC, errno.EBADF, errno.EIO, errno.EDQUOT}:
            return _report_internal_error(error)
        silence(sys.stdout)
        print_error(f"{error.filename or 'stdout'}: cannot write: {error.strerror}", _hint_for(error))
        return _fail(error)
    except Exception as error:  # users get a message instead of a traceback
        return _report_internal_error(error)


def _hint_for(error: BaseException | None) -> str:
    """Return what to do if a file cannot be written. Returns an empty string for any other error."""
    number = error.errno if isinstance(error, OSError) else None
    if number in {errno.ENOSPC, errno.EDQUOT}:
        return "Free some disk space, or write to another location."
    return "Write to another location." if number in {errno.EACCES, errno.EROFS, errno.EPERM, errno.EIO} else ""


def _handle_signals(received: list[int]) -> None:
    """Treat SIGTERM and SIGHUP like Ctrl-C, so that child processes end and temporary folders are removed. `received`
    gets the number of the first signal. Later signals are ignored."""

    def stop(number: int, _frame: object) -> None:
        if not received:
            received.append(number)
            raise Terminated(signal.Signals(number).name)

    if threading.current_thread() is threading.main_thread():
        for name in ("SIGTERM", "SIGHUP"):
            if hasattr(signal, name) and signal.getsignal(getattr(signal, name)) == signal.SIG_DFL:
                signal.signal(getattr(signal, name), stop)


def _report_internal_error(error: Exception) -> int:
    """Print an unexpected error and return the exit code."""
    print_error(
        f"Internal error ({type(error).__name__}): {error}", "Run the command again with -vv and report the output."
    )
    return _fail(error)


def _fail(error: BaseException) -> int:
    """Return the exit code of an error, and print its traceback with -vv."""
    if int(os.environ.get("_AUDITOR_VERBOSE", "0")) > 1:
        sys.stderr.write(remove_secrets("".join(traceback.format_exception(error))))
    return 2


def open_standard_streams() -> None:
    """Open /dev/null in place of each standard stream that the caller closed. Otherwise, the next opened file would get
    its number. Writing to such a stdout fails."""
    for number, name in enumerate(("stdin", "stdout", "stderr")):
        try:
            os.fstat(number)
        except OSError:
            # The new descriptor gets the lowest free number, which is this one.
            os.open(os.devnull, os.O_WRONLY if name == "stderr" else os.O_RDONLY)
        if getattr(sys, name) is None:
            mode = "r" if name == "stdin" else "w"
            setattr(sys, name, open(number, mode, encoding="utf-8", errors="replace", closefd=False))  # noqa: SIM115
