"""Observe the processes of a policy engine."""

import time
from pathlib import Path

from tests.policy.engines import ENDLESS, TWO

ROOT = Path(__file__).parents[3]


def children(parent: int) -> dict[int, int]:
    """Processes whose parent this is, by /proc, each with the processor time it took, in hundredths of a second."""
    found = {}
    for entry in Path("/proc").glob("[0-9]*/stat"):
        try:
            fields = entry.read_text().rpartition(")")[2].split()
        except OSError:
            continue
        if int(fields[1]) == parent and fields[0] != "Z":
            found[int(entry.parent.name)] = int(fields[11]) + int(fields[12])
    return found


def at_work(parent: int, number: int) -> list[int]:
    """The children of a process, as soon as there are so many and each has worked for a while. Fails where that does not come."""
    end = time.monotonic() + 60
    while time.monotonic() < end:
        found = children(parent)
        if len(found) == number and min(found.values()) >= 20:
            return list(found)
        time.sleep(0.02)
    raise AssertionError(f"{found} and not {number} at work")


def gone(pid: int, seconds: float = 3) -> bool:
    """Does the process end in that time?"""
    end = time.monotonic() + seconds
    while time.monotonic() < end:
        try:
            if Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()[0] == "Z":
                return True
        except OSError:
            return True
        time.sleep(0.05)
    return False


PARENT = f"""
import sys
from auditor.policy.engine import open_engine
modules = {{"t/e.rego": {ENDLESS!r}}}
with open_engine(sys.argv[1]).load(modules) as policies:
    print("ready", flush=True)
    list(policies.ask_many(["t.endless"], [("a", {TWO!r}), ("b", {TWO!r})], timeout=300, jobs=int(sys.argv[2])))
"""
