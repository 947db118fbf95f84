"""Measure what commands cost. `python -m tests.bench` runs all benchmarks, and each writes its part of reports/bench.md."""

from __future__ import annotations

import math
import os
import shutil
import statistics
import subprocess
import sys
from dataclasses import dataclass
from pathlib import Path

from tests import auditing

BASE = auditing.FIXTURES / "base/gocdnext-0.93"
AUDITOR = [sys.executable, "-m", "auditor"]
ONE_AUDIT = ["audit", "--format", "json=report.json", "-q"]
PARTS = ("scale", "opa", "github", "check", "migrations", "store", "reports", "registry", "live", "workflows")


@dataclass
class Cost:
    """Seconds of wall and processor time, and the largest resident size of any one process in MB (1,000,000 bytes)."""

    wall: float
    cpu: float
    peak: float

    def row(self, what: str) -> str:
        return f"| {what} | {self.wall:.2f} s | {self.cpu:.2f} s | {self.peak:.0f} MB |"


def cost_of(command: list[str], folder: Path, **environment: str) -> tuple[int, Cost]:
    """Run a program, and return its exit code with what it and its children took."""
    script = (
        "import resource, subprocess, sys, time; t = time.perf_counter(); r = subprocess.run(sys.argv[1:], "
        "stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL).returncode;"
        "u = resource.getrusage(resource.RUSAGE_CHILDREN); print(r, time.perf_counter() - t, u.ru_utime + "
        "u.ru_stime, u.ru_maxrss * 1024 / 1e6)"
    )
    clean = {
        name: value for name, value in os.environ.items() if not name.startswith("PYTHON")
    }  # a user's Python keeps its bytecode
    out = subprocess.run(
        [sys.executable, "-c", script, *command],
        cwd=folder,
        env=clean | environment,
        capture_output=True,
        text=True,
        check=True,
    ).stdout.split()
    return int(out[0]), Cost(float(out[1]), float(out[2]), float(out[3]))


def run(command: list[str], folder: Path, **environment: str) -> Cost:
    """Run a command of ours, which must come to a verdict, and say what it and its children took."""
    code, cost = cost_of([*AUDITOR, *command], folder, **environment)
    assert code in {0, 1, 3}, f"{command} ended with {code}"
    return cost


def median(command: list[str], folder: Path, times: int = 5) -> Cost:
    costs = [run(command, folder) for _ in range(times)]
    return Cost(*(statistics.median(getattr(cost, name) for cost in costs) for name in ("wall", "cpu", "peak")))


def lowest(command: list[str], folder: Path, times: int = 10) -> Cost:
    """The run with the least processor time: what other programs take is not in it."""
    return min((run(command, folder) for _ in range(times)), key=lambda cost: cost.cpu)


def services(folder: Path, count: int) -> Path:
    """A configuration with `count` services below `folder`."""
    for number in range(count):
        shutil.copytree(BASE, folder / f"services/s{number:04}", ignore=shutil.ignore_patterns("auditor.yaml"))
    text = (
        "organization: my-org\nscope: {production: {images: ['ghcr.io/my-org/*']}}\n"
        "sources:\n  repository: {path: services/*}\n  gocdnext: {path: services/*/.gocdnext}\n"
    )
    (folder / "auditor.yaml").write_text(text)
    return folder


def exponent(sizes: list[int], costs: list[Cost]) -> float:
    """How processor time grows between the last two of at least three sizes, that of the first, which is start-up,
    taken off: 1 is linear."""
    start = costs[0].cpu
    return math.log((costs[-1].cpu - start) / (costs[-2].cpu - start)) / math.log(sizes[-1] / sizes[-2])


if __name__ == "__main__":
    for part in PARTS:
        subprocess.run([sys.executable, "-m", f"tests.bench_{part}"], check=True)
