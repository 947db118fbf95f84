"""Find the workflows that are too large to parse together with the workflows that they call."""

import re
from collections.abc import Sequence
from contextlib import suppress
from pathlib import Path

from auditor.collectors.github_actions.budget import MAX_RUN_BYTES
from auditor.collectors.github_actions.calls.expand import MAX_LEVELS
from auditor.readers.text import files

MAX_BYTES = 512_000
"""GitHub starts no run of a larger file."""
_CALL = re.compile(rb"""\n[ \t]+uses:[ \t]*["']?[.$]/\.github/workflows/([\w#.-]+)""")
_OWN_EVENT = re.compile(rb"\b(?:push|pull_request\w*|release|schedule|workflow_run|\w+_dispatch)\b")


def find_oversized(paths: Sequence[Path], root: Path) -> dict[Path, str]:
    """Return the reason for each file that only such workflows need. A call in an unusual syntax is not found, so the
    other limits apply to it after parsing."""
    if len(paths) * MAX_BYTES <= MAX_RUN_BYTES or sum(path.lstat().st_size for path in paths) <= MAX_RUN_BYTES:
        return {}
    sizes, calls = dict[str, int](), dict[str, set[str]]()
    triggered = set[str]()
    for path in paths:
        with suppress(files.Unreadable):  # `read_workflows` reports it
            data = files.read(path, root=root, limit=MAX_BYTES)
            sizes[path.name], calls[path.name] = len(data), {name.decode() for name in _CALL.findall(data)}
            if _OWN_EVENT.search(data.partition(b"\njobs:")[0]):
                triggered.add(path.name)
    reasons, needed = dict[str, str](), set[str]()
    for first in sorted(triggered | set(calls).difference(*calls.values())):
        names = {first}
        for _ in range(MAX_LEVELS):
            names |= {called for name in names for called in calls[name] if called in calls}
        if sum(sizes[name] for name in names) > MAX_RUN_BYTES:
            reasons |= dict.fromkeys(names, f"{first} and its called workflows have more than {MAX_RUN_BYTES:,} bytes")
        else:
            needed |= names
    return {path: reasons[path.name] for path in paths if path.name in reasons and path.name not in needed}
