"""`make bench`: measure what audits cost, and write reports/bench.md.

With `--services COUNT`, only an organization of this size is measured, and the figures are only printed. With
`--quota`, only the section about GitHub's rate limit is measured and written.
"""

import argparse
import json
import os
import platform
import re
import shlex
import shutil
import subprocess
import sys
import tempfile
import time
from collections.abc import Iterator
from pathlib import Path

from auditor.policy import engine as engines
from auditor.version import full_version
from auditor.workers.limits import usable_jobs
from tests import auditing
from tests.benchmarks import (
    bench_live_cluster,
    bench_migrations,
    bench_organization,
    bench_platform,
    bench_quota,
    bench_services,
)

PAGE = auditing.ROOT / "reports/bench.md"
FEW_SERVICES, MANY_SERVICES, CHANGED_SERVICES = 100, 1_000, 10
MIGRATIONS, RELEASES = 2_000, 100
YESTERDAY, TODAY = "2026-11-23T06:00:00Z", "2026-11-24T06:00:00Z"
HEADER = ("| case | command | runs | elapsed time | processor time | peak memory |", "|---|---|---|---|---|---|")
_MEASURE = (
    "import resource, subprocess, sys; code = subprocess.run(sys.argv[1:], stdout=subprocess.DEVNULL).returncode; "
    "usage = resource.getrusage(resource.RUSAGE_CHILDREN); print(code, usage.ru_utime + usage.ru_stime, usage.ru_maxrss)"
)
"""Runs a command. A child of this small process does not inherit the peak memory of the benchmark."""


def run_once(command: str, folder: Path, as_of: str) -> tuple[float, float, float]:
    """Run `auditor`, and return its processor time and elapsed time in seconds, and its peak memory in MB."""
    environment = {name: value for name, value in os.environ.items() if not name.startswith(("PYTHON", "AUDITOR_"))}
    arguments = [sys.executable, "-S", "-c", _MEASURE, sys.executable, "-m", "auditor", *shlex.split(command)]
    start = time.perf_counter()
    done = subprocess.run(
        arguments, cwd=folder, env=environment | {"AUDITOR_AS_OF": as_of}, capture_output=True, text=True, check=True
    )
    elapsed = time.perf_counter() - start
    code, processor, peak = done.stdout.split()
    assert int(code) in {0, 1, 3}, f"auditor {command} ended with {code}: {done.stderr}"
    return float(processor), elapsed, int(peak) * (1 if sys.platform == "darwin" else 1024) / 1e6


def measure(case: str, command: str, folder: Path, runs: int = 1, as_of: str = TODAY) -> str:
    """Return and print the row for the run of a command with the lowest processor time."""
    processor, elapsed, peak = min(run_once(command, folder, as_of) for _ in range(runs))
    row = f"| {case} | `auditor {command}` | {runs} | {elapsed:.1f} s | {processor:.1f} s | {peak:.0f} MB |"
    print(row, flush=True)
    return row


def measure_repositories(folder: Path) -> Iterator[str]:
    """Yield the rows for single repositories."""
    small = auditing.lay(auditing.FIXTURES / "base/flow", None, folder / "small")
    yield measure("small", "audit --offline", small, 5)
    large = bench_platform.create(folder / "platform")
    yield measure("platform", "audit --offline", large)
    yield measure("platform, after the audit", "explain 1 --offline", large, 3)
    bench_platform.change_one_line(large)
    yield measure("platform, one changed line", "check --offline", large)
    releases = bench_migrations.migrations(MIGRATIONS, RELEASES)
    history = bench_migrations.repository(folder / "migrations", RELEASES, releases)
    yield measure("migrations", "audit --offline", history, 2, bench_migrations.AS_OF)


def measure_services(folder: Path, count: int) -> Iterator[str]:
    """Yield the rows for two daily runs of an organization."""
    case, place = f"{count:,} services", bench_organization.create(folder / f"services-{count}", count)
    yield measure(f"{case}, first run", "audit --store ../store", place, as_of=YESTERDAY)
    bench_organization.change(place, CHANGED_SERVICES)
    yield measure(f"{case}, next day with {CHANGED_SERVICES} changed", "audit --store ../store", place)


def measure_engines(folder: Path) -> Iterator[str]:
    """Yield the rows for the demo and for a small organization, with each engine. The results must be the same."""
    few = bench_organization.create(folder / "few", FEW_SERVICES)
    for case, option, place, runs in (("demo", " --demo", folder, 3), (f"{FEW_SERVICES} services", "", few, 1)):
        results = []
        for engine in engines.NAMES:
            yield measure(f"{case}, {engine}", f"audit{option} --engine {engine} --format json=out.json", place, runs)
            results.append(json.loads((place / "out.json").read_bytes())["results"])
        assert results[0] == results[1], f"{case}: the engines give different results"


def describe_machine() -> str:
    """Return the processor and the version of Python."""
    info = Path("/proc/cpuinfo")
    match = re.search(r"model name\s*: (.+)", info.read_text()) if info.exists() else None
    return (
        f"{usable_jobs()} cores ({match[1] if match else platform.machine()}) with Python {platform.python_version()}"
    )


def build_page(folder: Path) -> Iterator[str]:
    """Yield the lines of the page."""
    yield f"""\
# Benchmark

`make bench` writes this page. The figures are those of `auditor` {full_version()}
on {describe_machine()}.

Each row shows the run with the lowest processor time, which includes child processes. Peak memory is that of the
largest process. Other programs on the machine increase the elapsed time most.

## One repository

- **small:** `fixtures/base/flow`, one service with its pipelines and its `auditor.yaml`.
- **platform:** `tests/benchmarks/bench_platform.py`, without `auditor.yaml`. It has {bench_platform.MANIFESTS:,} manifests, of \
which {bench_platform.CRDS} are large CRDs,
  {bench_platform.CHARTS} Helm charts, and {bench_platform.WORKFLOWS} workflows that use \
{bench_platform.ACTION_LEVELS} levels of composite actions.
  `explain` uses the report of the audit in the row above it, and should take at most a tenth of its processor time.
- **migrations:** `tests/benchmarks/bench_migrations.py`, {MIGRATIONS:,} database migrations over {RELEASES} releases.
"""
    yield from (*HEADER, *measure_repositories(folder))
    yield """
## Many services

Each service is a Git repository with four pipelines, and one cluster contains all rollouts
(`tests/benchmarks/bench_organization.py`). To print the figures for another size, run `make bench SERVICES=10000`.
"""
    yield from (*HEADER, *measure_services(folder, MANY_SERVICES))
    yield """
## Engines

Both engines evaluate the same policies, and the benchmark checks that their results are the same. These audits use no
store. With OPA, the processor time includes that of the `opa` program.
"""
    yield from (*HEADER, *measure_engines(folder))
    yield from bench_services.build_section()
    yield from bench_live_cluster.build_section()
    yield from bench_quota.build_section(folder)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--services", type=int, metavar="COUNT")
    parser.add_argument("--quota", action="store_true")
    options = parser.parse_args()
    with tempfile.TemporaryDirectory() as temporary:
        if options.quota:
            before = PAGE.read_text().partition(bench_quota.TITLE)[0]
            PAGE.write_text(before + "\n".join(bench_quota.build_section(Path(temporary))) + "\n")
        elif count := options.services:
            list(measure_services(Path(temporary), count))
        elif not (shutil.which("helm") and shutil.which("opa")):
            sys.exit("The benchmark needs Helm and OPA. To install them, run `.ci/tools helm opa`.")
        else:
            PAGE.write_text("\n".join(build_page(Path(temporary))) + "\n")


if __name__ == "__main__":
    main()
