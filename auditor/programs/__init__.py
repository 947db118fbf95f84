"""Run other programs with limits: `run` for one call, and `Server` for many requests to one process."""

import contextlib
import math
import os
import signal
import threading
import time
from collections.abc import Callable, Mapping, Sequence
from pathlib import Path

from msgspec import Struct

from auditor.programs.server import Server as Server

MAX_OUTPUT = 256 * 1024**2
ROOT = Path(os.path.abspath(os.sep))  # noqa: PTH100 - `resolve` would access the file system
"""The working folder and home of a program that needs none."""


class Limits(Struct, frozen=True, kw_only=True):
    """What one call of a program may use."""

    seconds: float = math.inf
    output: int = MAX_OUTPUT
    """Bytes of standard output."""
    memory: int = 0
    """Bytes of address space, 0 for no limit. It requires `seconds`, and works only on Linux."""


class Result(Struct, frozen=True):
    """A program that has ended within its limits."""

    code: int
    """Exit code, negative after a signal."""
    stdout: bytes
    stderr: bytes
    """Beginning and end of the error output. It can contain secrets, addresses and arguments."""


class ProgramError(Exception):
    """A program has no result. The message names the program."""


class NotStarted(ProgramError):
    """The system could not start the program. `reason`: the message of the system."""

    def __init__(self, program: str, reason: str | None) -> None:
        super().__init__(f"{program}: cannot start the program: {reason}")
        self.reason = reason


class TimedOut(ProgramError):
    """The program exceeded `Limits.seconds`."""


class TooMuchOutput(ProgramError):
    """The program exceeded `Limits.output`."""


def run(
    command: Sequence[str],
    limits: Limits,
    stdin: bytes = b"",
    *,
    environment: Mapping[str, str] | None = None,
    folder: Path | None = None,
    interactive: bool = False,
    show_errors: bool = False,
    on_start: Callable[[Server], None] = lambda _: None,
) -> Result:
    """Run a program without a shell, and wait until it and its output end. Raises ProgramError.

    `on_start`: receives the running program, so that another thread can kill it. `Server` describes the other options.
    """
    name, deadline = Path(command[0]).name, time.monotonic() + limits.seconds
    try:
        server = Server(
            command, environment=environment, folder=folder, interactive=interactive, show_errors=show_errors
        )
    except OSError as error:
        raise NotStarted(command[0], error.strerror) from error
    stdout = bytearray()
    with contextlib.closing(server), server.time_limit(limits.seconds):
        on_start(server)
        if limits.memory:
            _limit_resources(server.process.pid, limits)
        # A process outside of the session can keep a pipe open. Threads with their own descriptors never block `close`.
        threading.Thread(target=_write, args=(os.dup(server.stdin.fileno()), stdin), daemon=True).start()
        reading = threading.Thread(
            target=_read, args=(os.dup(server.stdout.fileno()), stdout, limits.output, server), daemon=True
        )
        server.stdin.close()
        reading.start()
        reading.join(min(deadline - time.monotonic(), threading.TIMEOUT_MAX))
        is_late = reading.is_alive()
        code = server.process.wait()
    if len(stdout) > limits.output:
        raise TooMuchOutput(f"`{name}` failed: its output is larger than {limits.output // 1024**2} MiB")
    if is_late or server.timed_out:
        raise TimedOut(f"`{name}` did not finish within {limits.seconds:g} seconds.")
    return Result(code, bytes(stdout), bytes(server.stderr))


def limit_memory(server: Server, size: int) -> None:
    """Limit the address space of a running program to `size` bytes. A later call can raise the limit. Only on Linux."""
    with contextlib.suppress(ImportError, AttributeError, ValueError, OSError):
        import resource

        resource.prlimit(server.process.pid, resource.RLIMIT_CORE, (0, 0))
        resource.prlimit(server.process.pid, resource.RLIMIT_AS, (size, resource.getrlimit(resource.RLIMIT_AS)[1]))


def bare_environment(home: Path = ROOT) -> dict[str, str]:
    """Return the minimal environment variables, which contain no tokens. Windows requires SYSTEMROOT for libraries."""
    required = {name: os.environ[name] for name in ("SYSTEMROOT",) if name in os.environ}
    return {"PATH": os.defpath, "HOME": str(home), "LC_ALL": "C", **required}


def describe_exit(code: int | None) -> str:
    """Return how a process ended, such as `signal SIGABRT` or `exit code 2`."""
    if code is not None and code < 0:
        with contextlib.suppress(ValueError):
            return f"signal {signal.Signals(-code).name}"
    return f"exit code {code}"


def _write(descriptor: int, data: bytes) -> None:
    with contextlib.suppress(OSError), os.fdopen(descriptor, "wb") as stream:
        stream.write(data)


def _read(descriptor: int, output: bytearray, limit: int, server: Server) -> None:
    """Read a pipe to its end. After `limit` bytes, kill the program."""
    with contextlib.suppress(OSError), os.fdopen(descriptor, "rb", buffering=0) as stream:
        while len(output) <= limit and (chunk := stream.read(1 << 20)):
            output += chunk
        if len(output) > limit:
            server.kill()


def _limit_resources(pid: int, limits: Limits) -> None:
    """Limit memory, processor time and core files of a process before it receives its input."""
    with contextlib.suppress(ImportError, AttributeError, ValueError, OSError):
        import resource

        seconds = int(limits.seconds * (os.cpu_count() or 1)) + 10  # ends the program if this process is killed
        maxima = {resource.RLIMIT_AS: limits.memory, resource.RLIMIT_CORE: 0, resource.RLIMIT_CPU: seconds}
        for limit, maximum in maxima.items():
            resource.prlimit(pid, limit, (maximum, maximum))
