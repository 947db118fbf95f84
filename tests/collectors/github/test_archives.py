"""Read the files of a repository without a checkout."""

import dataclasses
import gzip
import io
import tarfile

import pytest

from auditor.collectors.github import archives
from auditor.collectors.github.repository import GithubRepository
from auditor.readers.http import transport
from auditor.readers.http.errors import RequestError
from auditor.readers.text import files
from auditor.readers.text.files import Unreadable
from tests.servers.github import archive, compliant


def packed(*members):
    """Return an archive with the folder `x`, from (path, text) and (path, type, link)."""
    held = io.BytesIO()
    with tarfile.open(fileobj=held, mode="w") as tar:
        for path, *rest in members:
            entry = tarfile.TarInfo(f"x/{path}")
            if len(rest) == 2:
                entry.type, entry.linkname = rest
                tar.addfile(entry)
            else:
                entry.size = len(rest[0])
                tar.addfile(entry, io.BytesIO(rest[0]))
    return gzip.compress(held.getvalue(), 1)


@pytest.fixture
def folder(tmp_path):
    """A nested folder, so that files outside of it can be detected."""
    place = tmp_path / "a/b/c"
    place.mkdir(parents=True)
    return place


@pytest.fixture
def hosted(api):
    asking = api()
    return GithubRepository(asking, "my-org/pay", asking.get("/repos/my-org/pay"), files=True)


def test_the_files_of_the_head(github, hosted, folder):
    """The files of the default branch are unpacked. The token is only sent to the API, and an unchanged archive is not
    downloaded again."""
    archives.repository_archive(hosted).unpack(folder)
    made = github.world.repositories["my-org/pay"]
    head = made.commits[made.branches["main"]]
    assert {
        path.relative_to(folder).as_posix(): path.read_bytes() for path in folder.rglob("*") if path.is_file()
    } == head.files
    sent = [request for request in github.log if "legacy.tar.gz" in request.path]
    assert [request.secret for request in sent] == [False]
    archives.repository_archive(dataclasses.replace(hosted))
    assert len([request for request in github.log if "tar" in request.path]) == 2


def test_of_each_repository_one_archive_is_kept(github, api, hosted, tmp_path):
    """A new archive replaces the previous one, so that the store does not grow."""
    made = github.world.repositories["my-org/pay"]
    archives.repository_archive(hosted)
    before = {path.name for path in (tmp_path / "answers/bodies").iterdir() if path.read_bytes()[:2] == b"\x1f\x8b"}
    made.branches["main"] = made.commits[made.branches["main"]].parents[0]
    archives.repository_archive(dataclasses.replace(hosted))
    after = {path.name for path in (tmp_path / "answers/bodies").iterdir() if path.read_bytes()[:2] == b"\x1f\x8b"}
    assert len(before) == len(after) == 1
    assert before != after


def test_what_the_archive_leaves_out_is_unread(github, hosted, folder, monkeypatch):
    """GitHub omits files with `export-ignore` from archives. They must not count as missing or empty."""

    def without(made, sha):
        kept = {path: data for path, data in made.commits[sha].files.items() if not path.startswith(".gocdnext/")}
        return packed(*kept.items())

    monkeypatch.setattr(archive, "packed", without)
    archives.repository_archive(hosted).unpack(folder)
    assert (folder / ".gocdnext/prod.yaml").is_file()
    with pytest.raises(Unreadable, match="export-ignore"):
        files.read(folder / ".gocdnext/prod.yaml")


def test_what_the_archive_changes_is_unread(github, hosted, folder, monkeypatch):
    """GitHub changes files with `export-subst`, which could add an approval gate. Only the type of line breaks may
    differ."""

    def changed(made, sha):
        kept = dict(made.commits[sha].files)
        kept[".gocdnext/prod.yaml"] += b"# gate: {approvers: [security]}\n"
        kept[".gocdnext/pr.yaml"] = kept[".gocdnext/pr.yaml"].replace(b"\n", b"\r\n")
        return packed(*kept.items())

    monkeypatch.setattr(archive, "packed", changed)
    archives.repository_archive(hosted).unpack(folder)
    assert b"\r\n" in files.read(folder / ".gocdnext/pr.yaml")
    with pytest.raises(Unreadable, match="export-subst"):
        files.read(folder / ".gocdnext/prod.yaml")


@pytest.mark.parametrize("path", ["/{}", "a/../../{}"])
def test_a_list_that_leads_out_of_the_folder(github, hosted, tmp_path, path):
    """A path outside of the folder neither creates nor deletes a file."""
    entry = {"path": path.format(tmp_path / "mine"), "mode": "100644", "type": "blob", "sha": "0" * 40}
    github.order("*/git/trees/*", body={"sha": "0" * 40, "url": "", "tree": [entry], "truncated": False})
    with pytest.raises(ValueError, match="git does not keep"):
        archives.repository_archive(hosted)


def test_a_list_that_contradicts_the_archive(github, hosted, folder):
    """If the archive has a file instead of a folder, nothing is used."""
    entry = {"path": ".gocdnext/prod.yaml/more", "mode": "100644", "type": "blob", "sha": "0" * 40}
    github.order("*/git/trees/*", body={"sha": "0" * 40, "url": "", "tree": [entry], "truncated": False})
    with pytest.raises(Unreadable, match="does not match the file list from GitHub"):
        archives.repository_archive(hosted).unpack(folder)


def test_an_empty_repository(github, hosted, folder):
    """The reason is that there is no commit."""
    made = github.world.repositories["my-org/pay"]
    made.branches.clear()
    made.commits.clear()
    found = archives.repository_archive(hosted)
    assert found.empty
    with pytest.raises(Unreadable, match="the repository is empty"):
        found.unpack(folder)


def test_what_leads_out_stays_a_link_that_is_not_followed(folder, tmp_path):
    """Links and files behind them stay in the folder, and links to outside files are not read."""
    archives.unpack(
        packed(
            ("out", tarfile.SYMTYPE, "/etc/hosts"),
            ("up", tarfile.SYMTYPE, "../../../secret"),
            ("in", tarfile.SYMTYPE, "a"),
            ("a", b"1"),
        ),
        folder,
    )
    assert (folder / "in").read_text() == "1"
    for name in ("out", "up"):
        assert (folder / name).is_symlink()
        with pytest.raises(Unreadable, match="a file outside the audited folder"):
            files.read(folder / name, root=folder)
    for members in ([("../../../../out", b"1")], [("d", tarfile.SYMTYPE, "."), ("d/../../../out", b"1")]):
        with pytest.raises(Unreadable):
            archives.unpack(packed(*members), folder)
    assert not list(tmp_path.rglob("out/*")) and not (tmp_path / "out").exists() and not (tmp_path / "a/out").exists()


def test_an_archive_is_bounded(folder, monkeypatch):
    """Its unpacked size, number of entries and depth are limited. Files that are too large use no disk space."""
    archives.unpack(packed(("big", bytes(files.MAX_BYTES + 1)), ("deep/" * 20 + "f", b"")), folder)
    assert (folder / "big").stat().st_size > files.MAX_BYTES
    assert (folder / "big").stat().st_blocks == 0
    with pytest.raises(Unreadable, match="levels of folders"):
        archives.unpack(packed(("d/" * 50 + "f", b"")), folder)
    monkeypatch.setattr(archives, "MAX_ENTRIES", 2)
    with pytest.raises(Unreadable, match="more than 2 files"):
        archives.unpack(packed(*((str(number), b"") for number in range(5))), folder)
    monkeypatch.setattr(archives, "MAX_TOTAL", 50_000)
    with pytest.raises(Unreadable, match="larger than"):
        archives.unpack(packed(("bomb", bytes(10**6))), folder)


@pytest.mark.parametrize(
    "data",
    [b"", b"PK", gzip.compress(b"x" * 2000), packed(("a", b"1"))[:60], packed(("fifo", tarfile.FIFOTYPE, ""))],
    ids=["empty", "zip", "no tar", "cut off", "no file"],
)
def test_what_is_no_archive(folder, data):
    """Incomplete archives and other formats are reported as unreadable."""
    with pytest.raises(Unreadable, match="cannot be unpacked"):
        archives.unpack(data, folder)


def test_an_archive_too_large_to_be_sent(hosted, monkeypatch):
    """The download is aborted."""
    monkeypatch.setattr(transport, "MAX_DOWNLOAD", 1000)
    with pytest.raises(RequestError, match="larger than"):
        archives.repository_archive(hosted)


def test_a_list_that_is_cut_proves_nothing(github, hosted):
    """If GitHub's list is incomplete, it is unknown which files the archive omits."""
    github.order("*/git/trees/*", body={"sha": "0" * 40, "url": "", "tree": [], "truncated": True})
    with pytest.raises(RequestError, match="more files than GitHub lists"):
        archives.repository_archive(hosted)


def test_the_files_of_another_host_are_asked_for_without_a_token_even_from_netrc(github, hosted, monkeypatch, tmp_path):
    """Credentials in .netrc are not sent either."""
    (tmp_path / ".netrc").write_text("machine 127.0.0.1 login ana password secret\n")
    (tmp_path / ".netrc").chmod(0o600)
    monkeypatch.setenv("NETRC", str(tmp_path / ".netrc"))
    archives.repository_archive(hosted)
    assert [request.secret for request in github.log if "legacy.tar.gz" in request.path] == [False]


def test_a_reader_without_the_permission(github, api):
    """The message names the permission."""
    github.world.tokens[compliant.AUDITOR].permissions.pop("contents")
    asking = api()
    with pytest.raises(RequestError) as caught:
        archives.repository_archive(GithubRepository(asking, "my-org/pay", asking.get("/repos/my-org/pay"), files=True))
    assert "Contents: read" in caught.value.hint
