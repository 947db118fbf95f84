"""The processors and the memory that this process may use: its affinity, and the limits of its control groups."""

import math
import os
import sys
from collections.abc import Iterator
from pathlib import Path, PurePosixPath

MEMORY_PER_JOB = 256 * 1024**2
"""Memory of a container for each process: its own, and its part of the evidence in the main process."""
MAX_JOBS = 1024


def usable_jobs(root: Path = Path("/")) -> int:
    """Return how many processes can work at the same time. `root`: the folder that contains /proc and /sys."""
    if sys.platform == "emscripten":  # `verify.html` has neither processes nor threads
        return 1
    limits = [len(os.sched_getaffinity(0)) if hasattr(os, "sched_getaffinity") else os.cpu_count() or 1]
    for folder in _groups("cpu", root):
        quota = _numbers(folder, "cpu.max") or _numbers(folder, "cpu.cfs_quota_us", "cpu.cfs_period_us")
        if len(quota) == 2:
            limits.append(math.ceil(quota[0] / quota[1]))
    for folder in _groups("memory", root):
        memory = _numbers(folder, "memory.max") or _numbers(folder, "memory.limit_in_bytes")
        limits += [size // MEMORY_PER_JOB for size in memory]
    return max(1, min(limits))


def _groups(controller: str, root: Path) -> Iterator[Path]:
    """Yield the folders of the control groups of this process and of their parents, for cgroup v1 and v2."""
    paths: dict[str, PurePosixPath] = {}
    for line in _read(root / "proc/self/cgroup").splitlines():
        controllers, _, name = line.partition(":")[2].partition(":")
        if not controllers or controller in controllers.split(","):
            paths["cgroup" if controllers else "cgroup2"] = PurePosixPath(name)
    for line in _read(root / "proc/self/mountinfo").splitlines():
        mount, _, system = (part.split() for part in line.partition(" - "))
        if len(mount) < 5 or len(system) < 3 or system[0] not in paths:
            continue
        if system[0] == "cgroup2" or controller in system[2].split(","):
            path = paths[system[0]]
            is_visible = path.is_relative_to(mount[3]) and ".." not in path.parts
            below = path.relative_to(mount[3]) if is_visible else PurePosixPath()
            yield from (root / mount[4].lstrip("/") / group for group in (below, *below.parents))


def _numbers(folder: Path, *names: str) -> list[int]:
    """Return the numbers in these files. The list is empty if they set no limit, with `max` or -1."""
    words = [word for name in names for word in _read(folder / name).split()]
    return [int(word) for word in words] if all(word.isdecimal() and int(word) for word in words) else []


def _read(path: Path) -> str:
    try:
        return path.read_text(encoding="utf-8", errors="replace")
    except OSError:
        return ""
