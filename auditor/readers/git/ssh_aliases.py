"""Find the server behind an SSH alias, such as `github-work`, in the user's `~/.ssh/config`.

`ssh -G` is not used, because it runs the commands of `Match exec`.
"""

import glob
import os
from collections.abc import Iterator
from fnmatch import fnmatchcase
from pathlib import Path

_MAX_DEPTH = 3
"""Levels of `Include`."""


def is_alias(host: str) -> bool:
    """Return whether a name cannot be that of a server in the DNS, such as `github-work` or `github.com-work`."""
    _, dot, last = host.rpartition(".")
    return not dot or "_" in last or ("-" in last and not last.startswith("xn--"))


def find_host_name(host: str) -> str:
    """Return the `HostName` that applies to a host, or "". Blocks that begin with `Match` are skipped."""
    path = os.path.expanduser("~/.ssh/config")  # noqa: PTH111 - does not raise without a home
    return next(_read_host_names(path, host, 0), "").replace("%h", host).lower()


def _read_host_names(path: str, host: str, depth: int) -> Iterator[str]:
    try:
        text = Path(path).read_text(encoding="utf-8", errors="replace") if Path(path).is_file() else ""
    except OSError:
        return
    applies = True
    for line in text.splitlines():
        key, *values = line.partition("#")[0].replace("=", " ", 1).replace('"', "").split() or [""]
        key = key.lower()
        if key in {"host", "match"}:
            matches = [value for value in values if fnmatchcase(host, value.removeprefix("!").lower())]
            applies = key == "host" and bool(matches) and not any(value.startswith("!") for value in matches)
        elif applies and key == "hostname":
            yield from values[:1]
        elif applies and key == "include" and depth < _MAX_DEPTH:
            for value in values:
                pattern = os.path.expanduser(value if value.startswith(("/", "~")) else f"~/.ssh/{value}")  # noqa: PTH111
                for included in sorted(glob.glob(pattern)):  # noqa: PTH207 - the pattern is absolute
                    yield from _read_host_names(included, host, depth + 1)
