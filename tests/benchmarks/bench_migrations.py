"""Create the repository of the benchmark that contains migrations of PostgreSQL over many releases.

Each release adds the same number of migrations. Of ten, one creates a table, seven add a column, one adds an index, and
one drops a column of an earlier release.
"""

import os
import subprocess
from collections.abc import Iterable, Iterator
from pathlib import Path

_LAST, _DAY = 1_767_225_600, 86_400
AS_OF = "2026-01-02T00:00:00Z"


def statement(number: int) -> str:
    """Of the migration of that number, from 0."""
    table, part = divmod(number, 10)
    if part == 0:
        return f"CREATE TABLE t{table} (id bigint PRIMARY KEY, name text, made timestamptz NOT NULL DEFAULT now());"
    if part == 8:
        return f"CREATE INDEX CONCURRENTLY i{number} ON t{table} (name);"
    if part == 9:
        return f"ALTER TABLE t{table // 2} DROP COLUMN c1;"
    return f"ALTER TABLE t{table} ADD COLUMN c{part} text;"


def migrations(count: int, releases: int) -> Iterator[dict[str, str]]:
    """The new files of each release."""
    each = count // releases
    for release in range(releases):
        numbers = range(release * each, (release + 1) * each)
        yield {f"migrations/{number:06}_change.sql": statement(number) for number in numbers}


def repository(folder: Path, count: int, releases: Iterable[dict[str, str]]) -> Path:
    """A work tree with a tag for each release, of which there is one a day."""
    folder.mkdir(parents=True)
    clean = {**os.environ, "GIT_CONFIG_GLOBAL": os.devnull, "GIT_CONFIG_NOSYSTEM": "1"}

    def git(*command: str) -> subprocess.Popen[bytes]:
        return subprocess.Popen(["git", *command], cwd=folder, env=clean, stdin=subprocess.PIPE)

    assert git("init", "-q", "-b", "main").wait() == 0
    with git("fast-import", "--quiet") as process:
        assert process.stdin is not None
        for number, files in enumerate(releases):
            time = _LAST - (count - 1 - number) * _DAY
            mark = f"commit refs/heads/main\ncommitter a <a@example.com> {time} +0000\ndata 0\n"
            process.stdin.write(mark.encode())
            for path, text in files.items():
                process.stdin.write(f"M 644 inline {path}\ndata {len(text)}\n{text}\n".encode())
            process.stdin.write(f"reset refs/tags/v1.{number}.0\nfrom refs/heads/main\n\n".encode())
    assert process.returncode == 0
    assert git("reset", "-q", "--hard").wait() == 0
    return folder
