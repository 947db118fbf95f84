"""A running program that responds to many requests, each with a time limit."""

import contextlib
import os
import signal
import subprocess
import threading
from collections.abc import Iterator, Mapping, Sequence
from pathlib import Path
from typing import IO, cast

from auditor.programs.watchdog import Watchdog

KEPT_STDERR = 64 * 1024
"""Bytes that are kept of the beginning of the error output, and of its end."""


class Server:
    """A program with pipes. Only one thread can send requests, but any thread can call `kill` and `close`.

    `environment`: all its variables (default: those of this process). `descriptors`: open files that it inherits.
    `interactive`: it can use the terminal, and the processes that it starts keep running. Otherwise, it has its own
    session, and they end with it. `show_errors`: its error output goes to the user. Raises OSError.
    """

    def __init__(
        self,
        command: Sequence[str],
        *,
        environment: Mapping[str, str] | None = None,
        folder: Path | None = None,
        descriptors: Sequence[int] = (),
        interactive: bool = False,
        show_errors: bool = False,
    ) -> None:
        self._has_session = os.name == "posix" and not interactive
        self.process = subprocess.Popen(
            command,
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            stderr=None if show_errors else subprocess.PIPE,
            env=environment,
            cwd=folder,
            start_new_session=self._has_session,
            pass_fds=descriptors,
        )
        self.stdin, self.stdout = cast("IO[bytes]", self.process.stdin), cast("IO[bytes]", self.process.stdout)
        self.stderr = bytearray()
        """Complete after `close`. It can contain secrets, addresses and arguments."""
        self.alive, self.timed_out = True, False
        self._closing = threading.Lock()
        self._watchdog = Watchdog(self._expire)
        self._drain = threading.Thread(target=self._keep_stderr, daemon=True)
        self._drain.start()

    @contextlib.contextmanager
    def time_limit(self, seconds: float) -> Iterator[None]:
        """Kill the program and set `timed_out` if the block takes longer. After an error, close the program."""
        self._watchdog.start(seconds)
        try:
            yield
        except BaseException:
            self.close()
            raise
        finally:
            self._watchdog.cancel()
        if self.timed_out:
            self.close()  # it may have responded just before it was killed

    def kill(self) -> None:
        """End the program and its session without waiting."""
        if self.alive:  # later, another process can have the same ID
            with contextlib.suppress(OSError):
                if self._has_session:
                    os.killpg(self.process.pid, signal.SIGKILL)
                else:
                    self.process.kill()
            self.alive = False

    def close(self) -> None:
        """End the program, wait for it, and release its pipes and threads. Can be called more than once."""
        self.kill()
        self._watchdog.close()
        with self._closing:
            self.process.wait()
            for stream in (self.stdin, self.stdout):
                with contextlib.suppress(OSError, ValueError):  # the program did not read its input
                    stream.close()
            self._drain.join(1)

    def _expire(self) -> None:
        self.timed_out = True
        self.kill()

    def _keep_stderr(self) -> None:
        if (stream := self.process.stderr) is not None:
            with contextlib.suppress(OSError, ValueError), stream:
                while chunk := os.read(stream.fileno(), KEPT_STDERR):
                    self.stderr += chunk
                    del self.stderr[KEPT_STDERR:-KEPT_STDERR]
