"""Bounded reading: what is no readable regular file below the root has a reason."""

import os

import pytest

from auditor.readers.folders import BeyondLimit, list_once, walk
from auditor.readers.text import files


@pytest.fixture
def tree(tmp_path):
    (tmp_path / "root").mkdir()
    (tmp_path / "outside").write_text("secret")
    return tmp_path / "root"


def unreadable(path, **settings):
    with pytest.raises(files.Unreadable) as caught:
        files.read(path, **settings)
    return caught.value.reason


def test_a_regular_file_is_read(tree):
    """Bytes as they are."""
    (tree / "a").write_bytes(b"\x00x")
    assert files.read(tree / "a", root=tree) == b"\x00x"


def test_links_may_not_leave_the_tree(tree):
    """A link out of the tree is refused, one inside is followed, one to itself has a reason."""
    (tree / "a").write_text("x")
    (tree / "in").symlink_to("a")
    (tree / "out").symlink_to("../outside")
    (tree / "loop").symlink_to("loop")
    assert files.read(tree / "in", root=tree) == b"x"
    assert unreadable(tree / "out", root=tree) == "a symbolic link to a file outside the audited folder"
    assert unreadable(tree / "loop", root=tree)
    assert files.read_listed(tree / "in", root=tree) == b"x"
    with pytest.raises(files.Unreadable, match="outside the audited folder"):
        files.read_listed(tree / "out", root=tree)


def test_a_path_outside_of_the_tree(tree):
    """The reason does not mention a link, because there is none."""
    assert unreadable(tree / "../outside", root=tree) == "outside the audited folder"


def test_pipes_devices_and_folders_do_not_hang(tree):
    """What is no regular file is refused at once."""
    os.mkfifo(tree / "pipe")
    assert unreadable(tree / "pipe", root=tree) == "not a regular file"
    assert unreadable("/dev/zero") == "not a regular file"
    assert unreadable(tree)


def test_size_is_bounded(tree):
    """A file over the limit is refused without reading it."""
    with (tree / "big").open("wb") as file:
        file.truncate(200 * 1024 * 1024)
    assert unreadable(tree / "big", root=tree) == "larger than 8192 KiB"


def test_a_missing_file_says_so(tree):
    """The system's own words, in lower case."""
    assert unreadable(tree / "none", root=tree) == "no such file or directory"


def test_walking_prunes_and_does_not_follow_links(tree):
    """Version control and linked folders are left out, files come in order."""
    for name in ("b/y", "a/x", ".git/config", "node_modules/z"):
        (tree / name).parent.mkdir(parents=True, exist_ok=True)
        (tree / name).write_text("")
    (tree / "linked").symlink_to("a")
    assert [path.relative_to(tree).as_posix() for path in walk(tree)] == ["linked", "a/x", "b/y"]


def test_a_folder_beyond_a_limit_differs_from_an_unreadable_one(tree, monkeypatch):
    monkeypatch.setattr("auditor.readers.folders.MAX_LEVELS", 1)
    (tree / "a/b").mkdir(parents=True)
    assert [type(entry) for entry in (*walk(tree), *walk(tree / "missing"))] == [BeyondLimit, tuple]


def test_git_lfs_pointers_are_not_the_content(tmp_path):
    """A file that only mentions such a pointer is read."""
    pointer = "version https://git-lfs.github.com/spec/v1\noid sha256:" + "0" * 64 + "\nsize 12345\n"
    (tmp_path / "policy.yaml").write_text(pointer)
    with pytest.raises(files.Unreadable, match="a Git LFS pointer") as caught:
        files.read(tmp_path / "policy.yaml")
    assert "git lfs pull" in caught.value.hint
    (tmp_path / "policy.yaml").write_text("# " + pointer)
    assert files.read(tmp_path / "policy.yaml")


def test_a_file_that_is_larger_than_its_reported_size(tmp_path, monkeypatch):
    """A file that grows while it is read is read completely, up to the limit."""
    path = tmp_path / "growing"
    path.write_bytes(b"1")
    before = path.stat()
    path.write_bytes(b"12345")
    monkeypatch.setattr(files.os, "fstat", lambda _: before)
    assert files.read(path, limit=5) == b"12345"
    with pytest.raises(files.Unreadable, match="larger than"):
        files.read(path, limit=4)


def test_a_link_to_a_folder_cannot_leave_the_root(tmp_path):
    (tmp_path / "other").mkdir()
    (tmp_path / "other/file").write_text("text")
    (tmp_path / "root/inner").mkdir(parents=True)
    (tmp_path / "root/inner/link").symlink_to(tmp_path / "other")
    reason = unreadable(tmp_path / "root/inner/link/file", root=tmp_path / "root")
    assert reason == "a symbolic link to a file outside the audited folder"


def test_listed_file_is_opened_once_until_the_sharing_ends(tree):
    (file := tree / "a.yaml").write_text("old")
    with list_once(tree) as end:
        list(walk(tree))
        assert files.read(file, root=tree) == b"old"
        file.write_text("new")
        assert files.read_listed(str(file), root=tree) == b"old"
        end()
        assert files.read(file, root=tree) == b"new"


def test_kept_file_has_the_same_limits_and_tracking(tree):
    (file := tree / "a.yaml").write_text("a" * 2000)
    (link := tree / "link").symlink_to("../outside")
    with list_once(tree):
        list(walk(tree))
        assert files.read(file)
        assert files.read(link)
        assert unreadable(file, limit=1024) == "larger than 1 KiB"
        assert "outside" in unreadable(file, root=tree / "other")
        assert "outside" in unreadable(link, root=tree)
        with files.track_opened_files() as opened:
            files.read(file, is_tracked=False)
            assert not opened
            files.read(file)
        assert opened == {file.stat().st_ino}
