"""The default format of Git's index gives the same entries as the format that dulwich reads."""

import pytest

from auditor.readers.git.index import parse_index
from tests.checking.test_check import commit, git
from tests.checking.test_shared_work import create_clone


@pytest.mark.parametrize("has_conflict", [False, True])
def test_all_versions_of_the_index_have_the_same_entries(tmp_path, monkeypatch, has_conflict):
    folder = create_clone(tmp_path / "app", monkeypatch, {"a" * length: "1" for length in range(1, 10)})
    for text in "23":
        (folder / "a").write_text(text)
        commit(folder, "edit")
    if has_conflict:
        git(folder, "read-tree", "-m", "HEAD~2", "HEAD", "HEAD~1")
    entries = []
    for version in "24":
        git(folder, "update-index", "--index-version", version)
        entries.append(parse_index((folder / ".git/index").read_bytes()))
    assert entries[0] == entries[1]
    assert (entries[0][b"a"] is None) == has_conflict
