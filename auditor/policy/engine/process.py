"""Send requests to a worker process, which runs `worker.py`, and limit their processor time."""

import json
import marshal
import os
import signal
import sys
from collections.abc import Mapping
from pathlib import Path
from typing import Any, Protocol

from auditor import programs
from auditor.errors import EngineError

MAX_ANSWER = programs.MAX_OUTPUT
_MAX_SLOWDOWN = 20 if hasattr(signal, "SIGPROF") else 1
"""A process that is stopped uses no processor time, so the elapsed time has a limit too: this multiple of the timeout."""
_HINT = "Look for a rule that combines large collections or does not terminate."
_START = f"import sys; sys.path.append({str(Path(__file__).parent)!a}); import worker; worker.main()"
"""Python keeps the byte code of an imported module, but compiles a script at each start."""
_ALLOCATOR = {
    "MIMALLOC_ARENA_RESERVE": "65536",  # in KiB; by default, the engine reserves a gigabyte
    "MIMALLOC_PURGE_DELAY": "500",  # in milliseconds; the next document needs the freed memory again
}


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
        """Start a worker process. `library` is the folder that contains regorus."""
        lifeline, own_end = os.pipe()
        self._lifeline = os.fdopen(own_end, "wb")
        is_posix = os.name == "posix"
        options = ["-I", "-S", "-B"] if sys.dont_write_bytecode or sys.pycache_prefix else ["-I", "-S"]
        try:
            self.server = programs.Server(
                [sys.executable, *options, "-c", _START, library, str(lifeline if is_posix else -1)],
                environment=programs.bare_environment() | _ALLOCATOR,
                folder=programs.ROOT,
                descriptors=[lifeline] if is_posix else [],
            )
        except OSError as error:
            self._lifeline.close()
            raise EngineError(f"The embedded Rego engine cannot start: {error.strerror}.") from None
        finally:
            os.close(lifeline)
        self.alive = True

    def request(
        self, header: Mapping[str, Any], payload: bytes = b"", *, timeout: float
    ) -> tuple[dict[str, Any], bytes]:
        """Return header and body of the response. Raises ProcessDied after a crash, or `timeout` seconds of processor time."""
        if not self.alive:
            raise ProcessDied("The embedded Rego engine is not running.")
        try:
            with self.server.time_limit(timeout * _MAX_SLOWDOWN):
                self._send(marshal.dumps({**header, "seconds": timeout}), payload)
                return json.loads(self._receive()), self._receive()
        except OSError, EOFError, ValueError:
            raise ProcessDied(self._cause(timeout), hint=_HINT) from None
        finally:
            if not self.server.alive:
                self.kill()

    def kill(self) -> None:
        """End the process and its child processes. Can be called more than once."""
        self.alive = False
        self.server.close()
        self._lifeline.close()

    def _send(self, *parts: bytes) -> None:
        for part in parts:
            self.server.stdin.write(len(part).to_bytes(8, "big"))
            self.server.stdin.write(part)
        self.server.stdin.flush()

    def _receive(self) -> bytes:
        size = int.from_bytes(self._read_exactly(8), "big")
        if size > MAX_ANSWER:
            raise ValueError
        return self._read_exactly(size)

    def _read_exactly(self, size: int) -> bytes:
        data = self.server.stdout.read(size)
        if len(data) < size:
            raise EOFError
        return data

    def _cause(self, timeout: float) -> str:
        if self.server.timed_out or -self.server.process.returncode == getattr(signal, "SIGPROF", None):
            return f"The embedded Rego engine did not finish within {timeout:g} seconds."
        if b"memory allocation" in self.server.stderr or b"MemoryError" in self.server.stderr:
            return "The embedded Rego engine exceeded its memory limit."
        return f"The embedded Rego engine crashed ({programs.describe_exit(self.server.process.returncode)})."
