"""Keep policies compiled in one `opa run --server`, because compiling takes longer than evaluating a small audit."""

import http.client
import json
import os
import socket
import threading
import time
from pathlib import Path

from auditor import programs
from auditor.policy.engine import NoValue, QueryValue

_OPTIONS = ("--server", "--skip-version-check", "--log-level=error", "--unix-socket-perm=700")
_LIFELINE = ("/bin/sh", "-c", 'exec 3<&0; (read -r _ <&3; kill -9 0) & exec "$@"', "opa")
"""Runs a command, and ends it when its input closes. Otherwise, the server would outlive a killed `auditor`."""
_MAX_SOCKET_PATH = 100
"""Maximum length in bytes of an address that Linux and macOS accept for a Unix socket, rounded down."""
_DESCRIPTORS = Path("/proc/self/fd")


class OpaServer:
    """A server for the modules in `folder`. It listens only on a Unix socket in `home`, which must be private.

    The server cannot restrict built-in functions, so custom modules must be checked before the first request. Several
    threads can send requests. After a crash or a timeout, the next request starts a new process.
    """

    def __init__(self, executable: Path, folder: Path, home: Path, start_timeout: float) -> None:
        self._socket, self._folder, self._start_timeout = home / "socket", folder, start_timeout
        # OPA parses the address as a URL. A relative path omits TMPDIR, which can contain `#` or `%`.
        address = f"unix://{os.path.relpath(self._socket, folder)}"
        self._command = [*_LIFELINE, str(executable), "run", *_OPTIONS, f"--addr={address}", "."]
        self._has_long_path = len(os.fsencode(self._socket)) > _MAX_SOCKET_PATH
        self._process: programs.Server | None = None
        self._lock = threading.Lock()
        self._memory = 0
        self._is_usable = hasattr(socket, "AF_UNIX") and (not self._has_long_path or _DESCRIPTORS.is_dir())

    def start(self, memory: int) -> programs.Server | None:
        """Return the running process, which may use at least `memory` bytes. None if it cannot start."""
        with self._lock:
            self._memory = max(self._memory, memory)
            if self._is_usable and not (self._process and self._process.alive):
                self._is_usable = self._start_process() and self._is_usable
            if not self._is_usable or self._process is None:
                return None
            programs.limit_memory(self._process, self._memory)
            return self._process

    def evaluate(self, rule: str, document: bytes, *, timeout: float, memory: int) -> QueryValue | NoValue | None:
        """Return the value of a rule such as `data.a.b`, or NoValue after an error in a policy or a timeout.

        None if the server did not respond for another reason. For example, another request can have crashed it.
        """
        if (process := self.start(memory)) is None:
            return None
        path = f"/v1/{rule.replace('.', '/')}?strict-builtin-errors=true"
        connection = http.client.HTTPConnection("opa")
        try:
            connection.sock = self._connect(timeout)
            connection.request("POST", path, b'{"input":' + document + b"}")
            response = connection.getresponse()
            answer = json.loads(response.read(programs.MAX_OUTPUT))
            return QueryValue(answer["result"]) if response.status == 200 and "result" in answer else NoValue()
        except (OSError, http.client.HTTPException, ValueError, RecursionError, TypeError) as error:
            process.close()
            return NoValue() if isinstance(error, TimeoutError) else None
        finally:
            connection.close()

    def close(self) -> None:
        """End the process, and start no other. Can be called more than once."""
        self._is_usable = False
        if process := self._process:
            process.kill()  # a thread that waits for its start then releases the lock
        with self._lock:
            if self._process:
                self._process.close()

    def _start_process(self) -> bool:
        """Start a process, and return whether it listens. OPA listens after it has compiled the modules."""
        environment, deadline = programs.bare_environment(self._socket.parent), time.monotonic() + self._start_timeout
        try:
            self._socket.unlink(missing_ok=True)
            process = self._process = programs.Server(self._command, environment=environment, folder=self._folder)
        except OSError:
            return False
        programs.limit_memory(process, self._memory)
        while self._is_usable and process.process.poll() is None and time.monotonic() < deadline:
            try:
                self._connect(self._start_timeout).close()
            except OSError:
                time.sleep(0.02)
            else:
                return True
        process.close()
        return False

    def _connect(self, timeout: float) -> socket.socket:
        """Connect to the server. On Linux, an open descriptor of the socket's folder shortens a long path."""
        home = os.open(self._socket.parent, os.O_RDONLY)
        connection = socket.socket(socket.AF_UNIX)
        try:
            connection.settimeout(timeout)
            connection.connect(
                str(_DESCRIPTORS / str(home) / self._socket.name if self._has_long_path else self._socket)
            )
        except OSError:
            connection.close()
            raise
        finally:
            os.close(home)
        return connection
