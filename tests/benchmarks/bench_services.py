"""Measure the table of services for a repository with 20 and with 200 services.

python -m tests.benchmarks.bench_services
"""

import tempfile
import time
from collections.abc import Iterator
from itertools import cycle
from pathlib import Path

from auditor.analysis.readiness import TableOfServices
from tests import auditing
from tests.analysis.readiness.companies import FAULTS, write_company

SIZES, RUNS = (20, 200), 9


def measure(size: int) -> float:
    """Return the least processor time in seconds that the table needs for the results of an audit."""
    with tempfile.TemporaryDirectory() as folder:
        faults = dict(zip((f"service{number}" for number in range(size)), cycle(FAULTS)))
        evidence = auditing.collect(write_company(Path(folder), "monorepo", faults))
    report, times = auditing.judge(evidence), []
    for _ in range(RUNS):
        start = time.process_time()
        TableOfServices(report, evidence).add_table(report)
        times.append(time.process_time() - start)
    return min(times)


def build_section() -> Iterator[str]:
    """Yield the lines for reports/bench.md."""
    yield f"""
## Table of services

One repository builds all images, and Argo CD deploys them (`python -m tests.benchmarks.bench_services`). The time is the lowest of
{RUNS} runs, and covers only the table for the results of an audit.

| services | processor time |
|---|---|"""
    yield from (f"| {size} | {measure(size) * 1000:.0f} ms |" for size in SIZES)


if __name__ == "__main__":
    print(*build_section(), sep="\n")
