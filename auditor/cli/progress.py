"""Show what a command is reading: in one line on a terminal, and in a few lines in a pipe or file.

There is no timer, because an audit copies its process only while no other thread runs. The display is updated when a
step begins or a file is read.
"""

import contextlib
import os
import sys
from collections.abc import Callable
from pathlib import Path
from time import monotonic

TERMINAL_INTERVAL = 0.2
"""Seconds after which the line on a terminal names the current file."""
LOG_DELAY, LOG_INTERVAL = 2.0, 10.0
"""Seconds until the first line in a log, and between its lines."""


class Display:
    """The progress on stderr. `escape` makes a text safe to print."""

    def __init__(self, escape: Callable[[str], str], *, is_terminal: bool) -> None:
        self._escape, self._is_terminal = escape, is_terminal
        self._step, self._is_shown = "", False
        self._due = monotonic() + LOG_DELAY
        self._process = os.getpid()

    def show_step(self, step: str) -> None:
        """Show a step. "" means that the task has ended."""
        self._step = step
        if not step:
            self.hide()
        elif self._is_terminal or monotonic() >= self._due:
            self._show(step)

    def show_file(self, file: Path | str, _: bytes = b"") -> None:
        """Show a file that the current step reads, if the last update is old enough."""
        if self._step and monotonic() >= self._due and os.getpid() == self._process:
            if ".git" in (path := Path(file)).parts:
                return
            with contextlib.suppress(OSError, ValueError):
                name = os.path.relpath(path)
                self._show(f"{self._step}: {path.name if name.startswith('..') else name}")

    def hide(self) -> None:
        """Remove the line from the terminal until the next update."""
        if self._is_shown:
            self._is_shown = False
            _write("\r\x1b[2K")

    def _show(self, text: str) -> None:
        self._due = monotonic() + (TERMINAL_INTERVAL if self._is_terminal else LOG_INTERVAL)
        self._is_shown = self._is_terminal
        text = self._escape(text)
        _write(f"\r\x1b[2K{text[: _terminal_width() - 3]} …" if self._is_terminal else f"{text} ...\n")


def open_display(escape: Callable[[str], str], *, prints_data: bool) -> Display | None:
    """Return the display for stderr. Outside of CI, return None if its lines would mix with data, as in `2>&1 | jq`.
    `prints_data`: whether stdout may get a format for programs."""
    if sys.stderr.isatty() and os.environ.get("TERM") != "dumb":
        return Display(escape, is_terminal=True)
    if prints_data and _shares_stdout() and os.environ.get("CI", "").lower() not in {"true", "1"}:
        return None
    return Display(escape, is_terminal=False)


def _shares_stdout() -> bool:
    with contextlib.suppress(OSError, ValueError):
        return sys.stdout is not None and os.path.sameopenfile(sys.stdout.fileno(), sys.stderr.fileno())
    return False


def _write(text: str) -> None:
    with contextlib.suppress(OSError):  # a closed stderr must not end the audit
        sys.stderr.write(text)
        sys.stderr.flush()


def _terminal_width() -> int:
    with contextlib.suppress(OSError, ValueError):
        return os.get_terminal_size(sys.stderr.fileno()).columns or 73
    return 73
