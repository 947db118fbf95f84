"""Start a Dask scheduler and workers on 127.0.0.1, for tests and benchmarks."""

import contextlib
import json
import os
import signal
import subprocess
import sys
import tempfile
import time
from collections.abc import Iterator, Mapping
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
_CREDENTIALS = ("GITHUB_", "GH_")


class Cluster:
    """A running scheduler. Each worker is one process with one thread, its own cache, and no credentials."""

    def __init__(self, folder: Path) -> None:
        self.folder = folder
        self.workers: list[subprocess.Popen[bytes]] = []
        self.address = ""
        arguments = ["--port=0", "--dashboard-address=127.0.0.1:0", f"--scheduler-file={folder / 'scheduler.json'}"]
        self.scheduler = self._start("scheduler", arguments, {})

    def _start(self, program: str, arguments: list[str], environment: Mapping[str, str]) -> subprocess.Popen[bytes]:
        home = Path(tempfile.mkdtemp(prefix=program, dir=self.folder))
        inherited = {name: value for name, value in os.environ.items() if not name.startswith(_CREDENTIALS)}
        path = os.pathsep.join([str(ROOT), *filter(None, [os.environ.get("PYTHONPATH")])])
        own = {"PYTHONPATH": path, "XDG_CACHE_HOME": str(home), "TMPDIR": str(home)}
        own["DASK_DISTRIBUTED__WORKER__PROFILE__ENABLED"] = "false"  # only the dashboard shows the samples
        with (home / "log").open("wb") as log:
            return subprocess.Popen(
                [
                    sys.executable,
                    "-m",
                    f"distributed.cli.dask_{program}",
                    "--host=127.0.0.1",
                    "--no-dashboard",
                    *arguments,
                ],
                cwd=home,
                env=inherited | own | dict(environment),
                stdout=log,
                stderr=log,
                start_new_session=True,
            )

    def wait_for_scheduler(self) -> None:
        while not self.address:
            assert self.scheduler.poll() is None, "the scheduler did not start"
            with contextlib.suppress(OSError, ValueError):
                self.address = json.loads((self.folder / "scheduler.json").read_text())["address"]
            time.sleep(0.05)

    def add_workers(self, count: int, environment: Mapping[str, str] = {}) -> None:
        """Start workers with additional environment variables, and wait until all have joined."""
        from distributed import Client

        arguments = [self.address, "--nthreads=1", "--no-nanny", "--memory-limit=0", "--dashboard-address=127.0.0.1:0"]
        self.workers += [self._start("worker", arguments, environment) for _ in range(count)]
        with Client(self.address, set_as_default=False, timeout=120) as client:
            client.wait_for_workers(sum(worker.poll() is None for worker in self.workers), timeout=300)


def kill(process: subprocess.Popen[bytes]) -> None:
    """End a process of a cluster without a warning."""
    if process.poll() is None:
        os.killpg(process.pid, signal.SIGKILL)
    process.wait()


@contextlib.contextmanager
def running(workers: int, environment: Mapping[str, str] = {}) -> Iterator[Cluster]:
    """Start a scheduler with this many workers. `Cluster.address` is the value for `--dask`."""
    with tempfile.TemporaryDirectory(prefix="auditor-dask-") as folder:
        cluster = Cluster(Path(folder))
        try:
            cluster.wait_for_scheduler()
            if workers:
                cluster.add_workers(workers, environment)
            yield cluster
        finally:
            for process in (*cluster.workers, cluster.scheduler):
                kill(process)
