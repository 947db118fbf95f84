"""`make bench`: measure audits of up to 10,000 services against their targets, and write this part of reports/bench.md.

`python -m tests.bench_scale FOLDER` keeps the organizations in FOLDER for the next time. Creating them takes minutes.
"""

from __future__ import annotations

import math
import platform
import re
import shutil
import subprocess
import sys
import tempfile
import time
from pathlib import Path

import psutil

from auditor.evidence.chunks import hash_content
from auditor.runs.store import Store
from auditor.workers.limits import usable_jobs
from tests import auditing, bench, bench_organization, bench_page
from tests.bench import Cost
from tests.workers import cluster

TITLE = "## Many services"
SMALL, MEDIUM, LARGE = 100, 1000, 10_000
CHANGED = 10
FEW_JOBS, MANY_JOBS = 2, 6
ORDINARY = auditing.FIXTURES / "base/flow"
YESTERDAY, TODAY = "2026-11-23T06:00:00Z", "2026-11-24T06:00:00Z"
Target = tuple[str, float, str, float]
"""What was measured, its value, `at most` or `at least`, and the limit."""


def organization(folder: Path, count: int) -> Path:
    """Return the folder of an organization. It is created unless it exists."""
    place = folder / str(count)
    return place if place.exists() else bench_organization.create(place, count)


def audit(place: Path, *options: str, as_of: str = TODAY) -> Cost:
    """Measure an audit with the default report."""
    cost = bench.run(["audit", "-q", "--as-of", as_of, *options], place)
    print(cost.row(" ".join([place.name, *options])), file=sys.stderr)
    return cost


def total_memory(place: Path, jobs: int) -> float:
    """Return the peak memory of all processes of an audit together, in MB. Shared pages count once (PSS)."""
    process = psutil.Popen([*bench.AUDITOR, "audit", "-q", f"--jobs={jobs}"], cwd=place, stdout=subprocess.DEVNULL)
    peak = 0
    while process.poll() is None:
        try:
            peak = max(peak, sum(part.memory_full_info().pss for part in (process, *process.children(recursive=True))))
        except psutil.Error:  # a process ended in the meantime
            continue
        time.sleep(0.2)
    assert process.returncode == 1
    return peak / 1e6


def daily_runs(place: Path, folder: Path) -> tuple[Cost, Cost, Cost]:
    """Measure the first audit with a store, the next one after some changes, and the same audit without a store. Check
    that the last two have the same evidence and results."""
    store, file = folder / "store", folder / "read.json"
    first = audit(place, f"--store={store}", as_of=YESTERDAY)
    bench_organization.change(place, CHANGED)
    copies = [shutil.copytree(store, folder / f"copy-{number}") for number in range(3)]
    daily = min((audit(place, f"--store={copy}") for copy in copies), key=lambda cost: cost.wall)
    plain = audit(place, "--format=text", f"--format=json={file}")
    run = Store(str(copies[0])).run(2)
    assert run.changes, "the changes had no effect"
    assert run.report.sha256 == hash_content(file.read_bytes()), "reuse changed the report"
    return first, daily, plain


def on_dask(place: Path, small: Path) -> list[float]:
    """Return the seconds of an audit with one Dask worker and with two. Before each, the workers import
    their modules in an audit of `small`."""
    seconds = []
    with cluster.running(0) as dask:
        for _ in range(2):
            dask.add_workers(1)
            audit(small, f"--dask={dask.address}")
            seconds.append(audit(place, f"--dask={dask.address}").wall)
    return seconds


def growth(start: Cost, smaller: Cost, larger: Cost) -> float:
    """Return the exponent of the processor time for ten times as many services, without the time of `start`."""
    return math.log10((larger.cpu - start.cpu) / (smaller.cpu - start.cpu))


def processor() -> str:
    """Return the name of the processor."""
    info = Path("/proc/cpuinfo")
    match = re.search(r"model name\s*: (.+)", info.read_text()) if info.exists() else None
    return match[1] if match else platform.machine()


def target_row(what: str, value: float, relation: str, limit: float) -> str:
    is_met = value <= limit if relation == "at most" else value >= limit
    return f"| {what} | {value:.3g} | {relation} {limit:g} | {'yes' if is_met else '**no**'} |"


def measure(organizations: Path, folder: Path) -> list[str]:
    ordinary = bench.lowest(["audit", "-q"], auditing.lay(ORDINARY, None, folder / "ordinary"))
    one = bench.lowest(["audit", "-q"], organization(organizations, 1), 3)
    small = bench.lowest(
        ["audit", "-q", "--format=text", f"--format=json={folder / 'small.json'}"],
        organization(organizations, SMALL),
        3,
    )
    first, daily, medium = daily_runs(organization(organizations, MEDIUM), folder)
    few, many = (total_memory(organization(organizations, MEDIUM), jobs) for jobs in (FEW_JOBS, MANY_JOBS))
    one_worker, two_workers = on_dask(organization(organizations, MEDIUM), organization(organizations, SMALL))
    large = audit(organization(organizations, LARGE), "--format=text", f"--format=json={folder / 'large.json'}")
    targets: list[Target] = [
        ("one ordinary repository: seconds of processor time", ordinary.cpu, "at most", 0.5),
        (f"{MEDIUM:,} services: seconds", medium.wall, "at most", 50),
        (
            f"exponent of the processor time from {SMALL} to {MEDIUM:,} services",
            growth(one, small, medium),
            "at most",
            1.05,
        ),
        (f"daily run of {MEDIUM:,} services: seconds", daily.wall, "at most", 10),
        (
            f"MB for each additional job, from {FEW_JOBS} to {MANY_JOBS} jobs",
            (many - few) / (MANY_JOBS - FEW_JOBS),
            "at most",
            60,
        ),
        (
            f"speed of two Dask workers ({two_workers:.1f} s) to one ({one_worker:.1f} s)",
            one_worker / two_workers,
            "at least",
            1.5,
        ),
    ]
    return [
        TITLE,
        "",
        f"`make bench` writes this part, here on {usable_jobs()} cores ({processor()}) with Python {platform.python_version()}.",
        "Each service is a Git repository with four pipelines, and one cluster contains all rollouts",
        "(`tests/bench_organization.py`). Each figure is one run unless stated otherwise. Peak memory is that of the largest",
        f"process. The memory for each job and Dask are measured with {MEDIUM:,} services. Runs without a store",
        f"of {SMALL} or more services also write a JSON report.",
        "",
        "| audit | wall | processor | peak memory |",
        "|---|---|---|---|",
        ordinary.row("one ordinary repository (`fixtures/base/flow`), the lowest of 10 runs"),
        small.row(f"{SMALL} services, the lowest of 3 runs"),
        medium.row(f"{MEDIUM:,} services"),
        first.row(f"{MEDIUM:,} services, first run with a store"),
        daily.row(
            f"{MEDIUM:,} services, daily run with {CHANGED} changed, the lowest of 3 runs; the report is the same as without reuse"
        ),
        large.row(f"{LARGE:,} services"),
        "",
        f"From {MEDIUM:,} to {LARGE:,} services, the processor time grows with the exponent {growth(one, medium, large):.2f}.",
        "",
        "| target | measured | limit | met |",
        "|---|---|---|---|",
        *(target_row(*target) for target in targets),
    ]


if __name__ == "__main__":
    with tempfile.TemporaryDirectory() as temporary:
        bench_page.write(measure(Path(sys.argv[1] if sys.argv[1:] else temporary).absolute(), Path(temporary)))
