"""The number of processes follows the affinity and the limits of control groups."""

import os

import pytest

from auditor.workers.limits import usable_jobs

V2 = {
    "proc/self/cgroup": "0::/pods/audit\n",
    "proc/self/mountinfo": "invalid\n30 23 0:26 / /cg rw,nosuid shared:4 - cgroup2 cgroup2 rw\n",
}
V1 = {
    "proc/self/cgroup": "5:cpuset:/other\n4:cpu,cpuacct:/docker/a/b\n3:memory:/docker/a\n0::/\n",
    "proc/self/mountinfo": "1 0 0:1 /docker/a /cpu rw - cgroup cgroup rw,cpu,cpuacct\n"
    "2 0 0:2 /docker/a /memory rw - cgroup cgroup rw,memory\n",
}
CASES = [
    ({}, 16),
    (V2 | {"cg/pods/audit/cpu.max": "max 100000\n", "cg/pods/audit/memory.max": "max\n"}, 16),
    (V2 | {"cg/pods/audit/cpu.max": "250000 100000\n"}, 3),
    (V2 | {"cg/pods/audit/cpu.max": "800000 100000\n", "cg/pods/cpu.max": "400000 100000\n"}, 4),
    (V2 | {"cg/pods/audit/cpu.max": "6400000 100000\n", "cg/other/cpu.max": "100000 100000\n"}, 16),
    (V2 | {"cg/pods/audit/cpu.max": "100000 0\n"}, 16),
    (V2 | {"cg/pods/memory.max": f"{1024**3}\n"}, 4),
    (V2 | {"cg/pods/memory.max": "1000\n"}, 1),
    (V2 | {"proc/self/cgroup": "0::/../outside\n", "cg/cpu.max": "200000 100000\n"}, 2),
    (V1 | {"cpu/b/cpu.cfs_quota_us": "-1\n", "cpu/b/cpu.cfs_period_us": "100000\n"}, 16),
    (V1 | {"cpu/cpu.cfs_quota_us": "500000\n", "cpu/cpu.cfs_period_us": "100000\n"}, 5),
    (V1 | {"memory/memory.limit_in_bytes": f"{512 * 1024**2}\n"}, 2),
    (V1 | {"memory/memory.limit_in_bytes": "9223372036854771712\n"}, 16),
]


@pytest.mark.parametrize(("files", "expected"), CASES)
def test_the_lowest_limit_applies(tmp_path, monkeypatch, files, expected):
    monkeypatch.setattr(os, "sched_getaffinity", lambda _: set(range(16)), raising=False)
    monkeypatch.setattr(os, "cpu_count", lambda: 64)
    for name, text in files.items():
        (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / name).write_text(text)
    assert usable_jobs(tmp_path) == expected
