"""The parser of Git's index, compared with Git."""

import subprocess

import pytest

from auditor.readers.git.index import parse_index
from auditor.readers.text.files import Unreadable


@pytest.mark.parametrize("version", ["2", "3", "4"])
def test_entries_are_those_that_git_lists(tmp_path, version):
    def git(*arguments):
        return subprocess.run(["git", *arguments], cwd=tmp_path, check=True, capture_output=True).stdout

    git("init", "-q")
    for name in ("b" * 200, "c", "é", *("a" * length for length in range(1, 10))):
        (tmp_path / name).write_text(name)
    git("add", "-A")
    if version != "2":
        git("update-index", "--skip-worktree", "aa")
    git("update-index", "--index-version", version)
    data = (tmp_path / ".git/index").read_bytes()
    entries = parse_index(data)
    lines = [b"%s %o %s 0\t%s\0" % (b"S" if e.skip_worktree else b"H", e.mode, e.sha, e.path) for e in entries]
    assert b"".join(lines) == git("ls-files", "-stz")
    state = (tmp_path / "a").stat()
    assert (entries[0].modified, entries[0].inode, entries[0].size) == (state.st_mtime_ns, state.st_ino % 2**32, 1)
    for damaged in (b"", data[:100], data[1:]):
        with pytest.raises(Unreadable, match="damaged"):
            parse_index(damaged)
