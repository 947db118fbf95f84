"""Report the files that a comparison needs but a partial clone has not downloaded."""

from __future__ import annotations

import shlex
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from pathlib import PurePosixPath

from auditor.errors import AuditorError
from auditor.readers.git.commits import Commits
from auditor.readers.git.placeholders import Reading, record_readings
from auditor.readers.text.files import Unreadable
from auditor.words import and_more

EMPTY_TREE = "4b825dc642cb6eb9a060e54bf8d69288fbee4904"
MOST_NAMED = 10
"""With more missing files, the command selects them by their extension."""


@contextmanager
def require_read_files(commits: Commits, revisions: Sequence[str]) -> Iterator[None]:
    """Raise Unreadable at the end of the context if a required file is missing, with the command that downloads the missing
    files. `revisions`: the commits whose files are written within the context."""
    with record_readings(commits.missing) as readings:
        try:
            yield
        except (AuditorError, Unreadable):  # an unreadable configuration or policy ends the comparison early
            _require(commits, revisions, readings)
            raise
    _require(commits, revisions, readings)


def _require(commits: Commits, revisions: Sequence[str], readings: list[Reading]) -> None:
    missing = {reading.object_id for reading in readings if reading.is_required}
    paths: dict[str, list[str]] = {}
    for commit in revisions if missing else ():
        for path, entry in commits.files(commit).items():
            if entry.id in missing:
                missing.remove(entry.id)
                paths.setdefault(commit, []).append(path)
    if paths:
        first, *others = sorted({path for names in paths.values() for path in names})
        if not commits.partial:  # Git cannot download single objects
            reason = f"this clone lacks the content of `{first}`{and_more(len(others), ' ')}"
            raise Unreadable(reason, "Run `git fetch --refetch origin`, or clone the repository again.") from None
        command = " && ".join(_download_command(commit, names) for commit, names in paths.items())
        hint = f"To download the files that the check reads, run `{command}`."
        if any(reading.is_required and reading.search == "sources" for reading in readings):
            hint += " Any YAML or JSON file can be a manifest. To need fewer files, list `sources` in auditor.yaml."
        raise Unreadable(f"this partial clone lacks `{first}`{and_more(len(others), ' ')}", hint) from None


def _download_command(commit: str, paths: list[str]) -> str:
    """Return a command that downloads files in one request, because `git diff` needs their content."""
    if len(paths) > MOST_NAMED:
        paths = sorted({f"*{file.suffix or file.name}" for file in map(PurePosixPath, paths)})
    return shlex.join(["git", "diff", "--shortstat", EMPTY_TREE, commit[:12], "--", *(f":/{path}" for path in paths)])
