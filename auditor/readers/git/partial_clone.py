"""Report the files that a comparison needs but a partial clone has not downloaded."""

import logging
import shlex
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from pathlib import PurePosixPath

from msgspec import UNSET

from auditor.errors import AuditorError
from auditor.readers.git.commits import Commits
from auditor.readers.git.placeholders import Reading, record_readings
from auditor.readers.text.files import Unreadable
from auditor.words import and_more, capitalize

_NOTES = logging.getLogger("auditor.notes")
EMPTY_TREE = "4b825dc642cb6eb9a060e54bf8d69288fbee4904"
MOST_NAMED = 10
"""With more missing files, the command selects them by their extension."""
_SCRIPTS = frozenset({".bash", ".cjs", ".js", ".mjs", ".mk", ".ps1", ".py", ".sh", ".ts"})
"""These files are always selected by their extension, because only their content shows which others they load."""


@contextmanager
def require_read_files(commits: Commits, revisions: Sequence[str]) -> Iterator[None]:
    """Raise Unreadable at the end of the context if a required file is missing, with the command that downloads the missing
    files. Possible sources that are not required get a note. `revisions`: the commits whose files are written
    within the context."""
    with record_readings(commits.missing) as readings:
        try:
            yield
        except AuditorError, Unreadable:  # an unreadable configuration or policy ends the comparison early
            _require(commits, revisions, readings)
            raise
    _require(commits, revisions, readings)
    if missing := _describe(commits, revisions, [reading for reading in readings if reading.may_be_source]):
        _NOTES.warning("%s, so some results can be unknown. %s", capitalize(missing.reason), missing.hint)


def _require(commits: Commits, revisions: Sequence[str], readings: list[Reading]) -> None:
    """Raise Unreadable if a file is required. Name the possible sources too, which its content can make necessary."""
    needed = [reading for reading in readings if reading.is_required or reading.may_be_source]
    if any(reading.is_required for reading in needed) and (error := _describe(commits, revisions, needed)):
        raise error from None


def _describe(commits: Commits, revisions: Sequence[str], readings: list[Reading]) -> Unreadable | None:
    """Return an error that names the files of these attempts and how to download them. None if there are none."""
    missing = {reading.object_id for reading in readings}
    paths: dict[str, list[str]] = {}
    for commit in revisions if missing else ():
        for path, entry in commits.files(commit).items():
            if entry.id in missing:
                missing.remove(entry.id)
                paths.setdefault(commit, []).append(path)
    if not paths:
        return None
    first, *others = sorted({path for names in paths.values() for path in names})
    if not commits.partial:  # Git cannot download single objects
        reason = f"this clone lacks the content of `{first}`{and_more(len(others), ' ')}"
        return Unreadable(reason, "Run `git fetch --refetch origin`, or clone the repository again.")
    command = " && ".join(_download_command(commit, names) for commit, names in paths.items())
    hint = f"To download the files that the check reads, run `{command}`."
    if is_search := any(reading.search == "sources" for reading in readings):
        hint += " Any YAML or JSON file can be a manifest. To need fewer files, list `sources` in auditor.yaml."
    reason = f"this partial clone lacks `{first}`{and_more(len(others), ' ')}"
    return Unreadable(reason, hint, "source" if is_search else UNSET)


def _download_command(commit: str, paths: list[str]) -> str:
    """Return a command that downloads files in one request, because `git diff` needs their content."""
    patterns = {
        f":/*{file.suffix or file.name}" if len(paths) > MOST_NAMED or file.suffix in _SCRIPTS else f":/{file}"
        for file in map(PurePosixPath, paths)
    }
    charts = (file.parent for file in map(PurePosixPath, paths) if file.name == "Chart.yaml")
    patterns.update(f":/{chart if chart.name else 'templates'}" for chart in charts)  # Helm reads all their files
    return shlex.join(["git", "diff", "--shortstat", EMPTY_TREE, commit[:12], "--", *sorted(patterns)])
