"""Send requests to a worker process, which runs `worker.py`, and end it after a timeout."""

from __future__ import annotations

import contextlib
import json
import os
import signal
import subprocess
import sys
import threading
from collections.abc import Mapping
from pathlib import Path
from typing import Any, BinaryIO, Protocol

from auditor.errors import EngineError
from auditor.policy.engine.watchdog import Watchdog

MAX_ANSWER = 256 * 1024 * 1024
KEPT_STDERR = 8192
_SCRIPT = Path(__file__).with_name("worker.py")


class ProcessDied(EngineError):
    """The process ended, or was ended, before it responded."""


class Connection(Protocol):
    """A running engine that responds to the requests of `worker.py`: a process, or a WebAssembly instance."""

    alive: bool

    def request(
        self, header: Mapping[str, Any], payload: bytes = b"", *, timeout: float
    ) -> tuple[dict[str, Any], bytes]:
        """Return the response to a request: header and body."""

    def kill(self) -> None:
        """End the engine. Can be called more than once."""


class Process:
    """A worker process. Only one thread can send requests, but any thread can call `kill`."""

    def __init__(self, library: str) -> None:
        """Start a worker process. `library` is the folder that contains regorus. The process does not inherit
        environment variables, because they can contain tokens."""
        posix = os.name == "posix"
        lifeline, self._lifeline = os.pipe() if posix else (-1, -1)
        command = [sys.executable, "-I", "-S", str(_SCRIPT), library, str(lifeline)]
        try:
            self._child = subprocess.Popen(
                command,
                stdin=subprocess.PIPE,
                stdout=subprocess.PIPE,
                stderr=subprocess.PIPE,
                env={
                    **bare_environment(),
                    "MIMALLOC_ARENA_RESERVE": "65536",
                },  # in KiB; by default, it reserves a gigabyte
                cwd=os.path.abspath(os.sep),  # noqa: PTH100
                start_new_session=posix,
                pass_fds=(lifeline,) if posix else (),
            )
        except OSError as error:
            raise EngineError(f"The embedded Rego engine cannot start: {error.strerror}.") from None
        finally:
            if posix:
                os.close(lifeline)
        self._stderr = bytearray()
        self._drain = threading.Thread(target=self._keep_stderr, daemon=True)
        self._drain.start()
        self._expired = False
        self._watchdog = Watchdog(self._expire)
        self._ending = threading.Lock()
        self.alive = True

    def request(
        self, header: Mapping[str, Any], payload: bytes = b"", *, timeout: float
    ) -> tuple[dict[str, Any], bytes]:
        """Return the response to a request: header and body. Raises ProcessDied after a timeout or a crash."""
        if not self.alive:
            raise ProcessDied("The embedded Rego engine is not running.")
        self._watchdog.start(timeout)
        try:
            self._send(json.dumps(header).encode(), payload)
            reply, body = json.loads(self._receive()), self._receive()
        except (OSError, EOFError, ValueError):
            self.kill()
            raise ProcessDied(self._cause(timeout), hint=_HINT) from None
        except BaseException:
            self.kill()
            raise
        finally:
            self._watchdog.cancel()
        if self._expired:
            self.kill()  # it responded just before it was ended
        return reply, body

    def kill(self) -> None:
        """End the process and its child processes. Can be called more than once."""
        self.alive = False
        end_group(self._child, wait=False)
        self._watchdog.close()
        with self._ending:
            self._child.wait()
            for stream in (self._child.stdin, self._child.stdout):
                if stream is not None:
                    with contextlib.suppress(OSError, ValueError):
                        stream.close()
            self._drain.join(1)
            if self._lifeline >= 0:
                os.close(self._lifeline)
                self._lifeline = -1

    def _send(self, *parts: bytes) -> None:
        stream = self._child.stdin
        assert stream is not None
        for part in parts:
            stream.write(len(part).to_bytes(8, "big"))
            stream.write(part)
        stream.flush()

    def _receive(self) -> bytes:
        stream = self._child.stdout
        assert stream is not None
        size = int.from_bytes(_read_exactly(stream, 8), "big")
        if size > MAX_ANSWER:
            raise ValueError
        return _read_exactly(stream, size)

    def _expire(self) -> None:
        self._expired = True
        end_group(self._child, wait=False)

    def _keep_stderr(self) -> None:
        stream = self._child.stderr
        assert stream is not None
        with contextlib.suppress(OSError, ValueError), stream:
            while chunk := os.read(stream.fileno(), 4096):
                self._stderr += chunk
                del self._stderr[:-KEPT_STDERR]

    def _cause(self, timeout: float) -> str:
        if self._expired:
            return f"The embedded Rego engine did not finish within {timeout:g} seconds."
        if b"memory allocation" in self._stderr or b"MemoryError" in self._stderr:
            return "The embedded Rego engine exceeded its memory limit."
        return f"The embedded Rego engine crashed ({describe_exit(self._child.returncode)})."


_HINT = "Look for a rule that combines large collections or does not terminate."


def bare_environment(home: str = "") -> dict[str, str]:
    """Return the minimal environment variables for a child process. Windows requires SYSTEMROOT to load libraries."""
    required = {name: os.environ[name] for name in ("SYSTEMROOT",) if name in os.environ}
    return {"PATH": os.defpath, "HOME": home or os.path.abspath(os.sep), "LC_ALL": "C", **required}  # noqa: PTH100


def end_group(child: subprocess.Popen[bytes], *, wait: bool = True) -> None:
    """End a child process that leads its own session, with all its child processes."""
    if child.returncode is None:
        with contextlib.suppress(OSError):
            if os.name == "posix":
                os.killpg(child.pid, signal.SIGKILL)
            else:
                child.kill()
        if wait:
            child.wait()


def describe_exit(code: int | None) -> str:
    """Return how a process ended, such as `signal SIGABRT` or `exit code 2`."""
    if code is not None and code < 0:
        with contextlib.suppress(ValueError):
            return f"signal {signal.Signals(-code).name}"
    return f"exit code {code}"


def _read_exactly(stream: BinaryIO | Any, size: int) -> bytes:
    """Read `size` bytes. Raises EOFError if there are fewer."""
    data: bytes = stream.read(size)
    if len(data) < size:
        raise EOFError
    return data
