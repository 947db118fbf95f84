"""The processes in which the Helm SDK renders charts. They are reused, because loading Helm takes a hundred
times as long as rendering."""

import atexit
import contextlib
import json
import os
import sys
import tempfile
from pathlib import Path

from auditor import programs
from auditor.collectors.helm import worker

TIMEOUT_SECONDS = 60


class HelmExited(Exception):
    """The process ended without a result.

    - `code`: the exit code; negative for a signal.
    - `stderr`: its error output.
    - `timed_out`: whether it exceeded TIMEOUT_SECONDS.
    """

    def __init__(self, code: int, stderr: bytes | bytearray = b"", *, timed_out: bool = False) -> None:
        self.code, self.stderr, self.timed_out = code, stderr.decode("utf-8", "replace"), timed_out
        super().__init__(self.stderr)


def helm_environment(home: Path) -> dict[str, str]:
    """Return the environment variables for Helm. They give it its own folders and block network access."""
    closed_port = "http://127.0.0.1:9"
    return {
        "PATH": os.defpath,
        "HOME": str(home),
        "TMPDIR": str(home),
        "LANG": "C.UTF-8",
        "KUBECONFIG": os.devnull,
        "HELM_PLUGINS": str(home),
        "HELM_NO_PLUGINS": "1",
        "HTTP_PROXY": closed_port,
        "HTTPS_PROXY": closed_port,
        "NO_PROXY": "",
        "GOMEMLIMIT": "1GiB",
        "GOMAXPROCS": "2",
        **{f"HELM_{kind}_HOME": str(home / kind.lower()) for kind in ("CONFIG", "CACHE", "DATA")},
    }


class _SdkProcess:
    """A process that has loaded the SDK of `packages`. It must not be used by two threads at the same time."""

    def __init__(self, packages: Path) -> None:
        self.packages, self.owner, self.has_rendered = packages, os.getpid(), False
        self._folder = tempfile.TemporaryDirectory(prefix="auditor-helm-")
        home = Path(self._folder.name)
        command = [sys.executable, "-I", "-S", worker.__file__, "sdk", str(packages)]
        self._server = programs.Server(command, environment=helm_environment(home), folder=home)

    def render(self, folder: Path) -> None:
        """Process the request in FOLDER/in, and write the result to FOLDER/out. Raises HelmExited."""
        server, self.has_rendered = self._server, True
        with server.time_limit(TIMEOUT_SECONDS):
            with contextlib.suppress(OSError, ValueError):  # the process has ended
                server.stdin.write(json.dumps(str(folder)).encode() + b"\n")
                server.stdin.flush()
                if server.stdout.readline() and not server.timed_out:
                    return
            code = server.process.wait()
        server.close()
        raise HelmExited(code, server.stderr, timed_out=server.timed_out)

    def close(self) -> None:
        self._server.close()
        self._folder.cleanup()


_idle: list[_SdkProcess] = []
"""A thread removes a process from this list while it uses the process."""


def render_folder(packages: Path, folder: Path) -> None:
    """Process the request in FOLDER/in with the SDK in `packages`, and write the result to FOLDER/out. Raises
    HelmExited.

    A process that has rendered before may have less free memory. If it ends, the request is repeated in a new process.
    """
    process = _take_idle(packages) or _SdkProcess(packages)
    while True:
        was_reused = process.has_rendered
        try:
            process.render(folder)
        except BaseException as error:
            process.close()
            if not isinstance(error, HelmExited) or error.timed_out or not was_reused:
                raise
            process = _SdkProcess(packages)
        else:
            _idle.append(process)
            return


def _take_idle(packages: Path | None) -> _SdkProcess | None:
    """Return an unused process with the SDK in `packages`, and end those before it with another SDK. None ends all."""
    with contextlib.suppress(IndexError):
        while True:
            process = _idle.pop()
            if process.owner == os.getpid():
                if process.packages == packages:
                    return process
                process.close()
    return None


@atexit.register
def close() -> None:
    """End the unused processes. Calling it twice is safe."""
    _take_idle(None)
