"""Git read from its files alone."""

import os
import subprocess
from pathlib import Path

import pytest

from auditor.readers.git.remotes import remote_name
from auditor.readers.git.repository import git_info, git_root, parse_config
from auditor.readers.git.tags import list_tags
from auditor.readers.text.files import Unreadable


@pytest.mark.parametrize(
    ("url", "name"),
    [
        ("https://github.com/my-org/my-app.git", "github.com/my-org/my-app"),
        ("https://user:gh" + "p_0123456789@GitHub.com/my-org/my-app", "github.com/my-org/my-app"),
        ("https://x-access-token:tok@github.com/my-org/my-app.git/", "github.com/my-org/my-app"),
        ("https://github.com/my-org/my-app.git?token=s#f", "github.com/my-org/my-app"),
        ("git@github.com:my-org/my-app.git", "github.com/my-org/my-app"),
        ("git@github.com:/my-org/my-app.git", "github.com/my-org/my-app"),
        ("github.com:my-org/my-app", "github.com/my-org/my-app"),
        ("ssh://git@ssh.github.com:443/my-org/my-app.git", "github.com/my-org/my-app"),
        ("ssh://git@git.example.com:2222/group/sub/name.git", "git.example.com/group/sub/name"),
        ("git://git.example.com/a/b", "git.example.com/a/b"),
        ("https://gitlab.com/g/s/n.git", "gitlab.com/g/s/n"),
        ("/srv/git/a/b.git", ""),
        ("file:///srv/git/a/b.git", ""),
        ("../a/b", ""),
        ("C:\\a\\b", ""),
        ("C:/a/b", ""),
        ("ext::sh -c touch% /tmp/x", ""),
        ("https://github.com/only", ""),
        ("https://github.com/a/../b", ""),
        ("https://github.com/a/b%23c", ""),
        ("https://[bad/a/b", ""),
        ("", ""),
    ],
)
def test_remote_names(url: str, name: str) -> None:
    """Every form of URL gives host and path, and never a credential."""
    assert remote_name(url) == name


def git(folder: Path, *arguments: str) -> None:
    environment = {"PATH": "/usr/bin:/bin", "HOME": str(folder), "GIT_CONFIG_NOSYSTEM": "1"}
    for who in ("AUTHOR", "COMMITTER"):
        environment |= {f"GIT_{who}_NAME": "t", f"GIT_{who}_EMAIL": "t@example.com"}
    subprocess.run(["git", "-C", str(folder), *arguments], check=True, capture_output=True, env=environment)


@pytest.fixture
def repository(tmp_path: Path) -> Path:
    root = tmp_path / "r"
    root.mkdir()
    git(root, "init", "-q", "-b", "main")
    git(root, "commit", "-q", "--allow-empty", "-m", "x")
    git(root, "remote", "add", "origin", "https://u:p@github.com/my-org/my-app.git")
    return root


def test_a_real_repository(repository: Path) -> None:
    """Remote and branch of what git itself wrote, from a folder below the root."""
    (repository / "a/b").mkdir(parents=True)
    assert git_root(repository / "a/b") == repository
    info = git_info(repository)
    assert (info.remote, info.branch, info.reasons) == ("github.com/my-org/my-app", "main", {})
    git(repository, "checkout", "-q", "-b", "feature")
    git(repository, "pack-refs", "--all")
    assert git_info(repository).branch == "main"
    git(repository, "update-ref", "refs/remotes/origin/trunk", "HEAD")
    git(repository, "symbolic-ref", "refs/remotes/origin/HEAD", "refs/remotes/origin/trunk")
    assert git_info(repository).branch == "trunk"


def test_worktrees_and_insteadof(repository: Path) -> None:
    """A worktree has its repository's remote; a rewritten URL is rewritten."""
    git(repository, "worktree", "add", "-q", "-b", "other", str(repository.parent / "w"))
    git(repository, "remote", "set-url", "origin", "gh:my-org/my-app")
    git(repository, "config", "url.https://github.com/.insteadOf", "gh:")
    info = git_info(repository.parent / "w")
    assert (info.remote, info.branch) == ("github.com/my-org/my-app", "main")


def test_nothing_is_guessed(tmp_path: Path, repository: Path) -> None:
    """A broken `.git` is a reason; a detached head without any branch says nothing."""
    broken = tmp_path / "broken"
    broken.mkdir()
    (broken / ".git").write_text("gitdir: ../nowhere\n")
    assert git_root(broken) == broken
    info = git_info(broken)
    assert (info.remote, info.branch) == (None, None)
    assert set(info.reasons) == {"remote", "default_branch"}
    head = (repository / ".git/refs/heads/main").read_text()
    (repository / ".git/HEAD").write_text(head)
    (repository / ".git/refs/heads/main").unlink()
    assert git_info(repository).branch == ""
    (repository / ".git/config").unlink()
    (repository / ".git/config").mkdir()
    assert git_info(repository).remote is None
    assert "config" in git_info(repository).error


def test_before_the_first_commit_no_branch_is_the_default(tmp_path: Path) -> None:
    """The name that a machine's git gives to a new branch decides nothing."""
    git(tmp_path, "init", "-q", "-b", "master")
    assert git_info(tmp_path).branch == ""


def test_the_branch_that_a_runner_checked_out_is_not_the_default(repository: Path) -> None:
    """With a remote, a checkout of one branch alone does not say which branch is the default."""
    git(repository, "branch", "-m", "main", "feature/x")
    assert git_info(repository).branch == ""
    git(repository, "remote", "remove", "origin")
    assert git_info(repository).branch == "feature/x"


def test_hostile_configuration() -> None:
    """Quotes, continuations and comments are read as git reads them: what a comment's end seems to continue is not lost."""
    text = (
        '[core]\n\tfsmonitor = "touch /tmp/x" # x \\\n[remote "or\\"]i\\gin"] url = "https://a.example/b/\\\n'
        'c" ; x\n\tbare\n# \\\n; [\n[a.B] c=d'
    )
    assert parse_config(text) == [
        ("core", "fsmonitor", "touch /tmp/x"),
        ('remote.or"]igin', "url", "https://a.example/b/c"),
        ('remote.or"]igin', "bare", "true"),
        ("a.b", "c", "d"),
    ]


@pytest.mark.parametrize(
    "line",
    [
        "rubbish here",
        "[",
        "[remote origin]",
        "]]",
        "= 1",
        'url = "x',
        "url = a\\qb",
        "[" * 100_000,
        "\ufffd\ufffd not text",
        "-a = b",
    ],
)
def test_a_configuration_that_git_refuses_says_nothing(repository: Path, line: str) -> None:
    """Where git ends with "bad config line", the remote is unread, and not what the other lines say; the reason names the line."""
    with (repository / ".git/config").open("a") as file:
        before = (repository / ".git/config").read_text().count("\n")
        file.write(line + "\n")
    assert (
        subprocess.run(
            ["git", "-C", str(repository), "config", "remote.origin.url"], capture_output=True, check=False
        ).returncode
        == 128
    )
    info = git_info(repository)
    assert (info.remote, info.reasons["remote"]) == (None, f".git/config: line {before + 1} is invalid")


def test_a_remote_in_no_encoding_is_unread(repository: Path) -> None:
    """A name whose bytes are no text is not replaced by another; elsewhere in the file they do not matter."""
    config = repository / ".git/config"
    config.write_bytes(config.read_bytes() + b"[user]\n\tname = Jos\xe9\n")
    assert git_info(repository).remote == "github.com/my-org/my-app"
    config.write_bytes(config.read_bytes().replace(b"my-app", b"my-\xffpp"))
    assert (git_info(repository).remote, git_info(repository).reasons["remote"]) == (
        None,
        ".git/config: the remote is not UTF-8 text",
    )


def test_a_tag_is_a_line_up_to_the_line_feed(tmp_path):
    """Names may hold what some take for the end of a line: the rest of one is no tag of its own."""
    git = tmp_path / ".git"
    (git / "refs").mkdir(parents=True)
    (git / "HEAD").write_text("ref: refs/heads/main\n")
    first, second = "1" * 40, "2" * 40
    (git / "packed-refs").write_text(f"{first} refs/tags/v1\n{second} refs/tags/x\u2028{second} refs/tags/v1\n")
    assert list_tags(tmp_path)[1] == {"v1": first, f"x\u2028{second} refs/tags/v1": second}


@pytest.mark.parametrize(
    ("name", "create"),
    [
        ("refs/tags/v1", os.mkfifo),
        ("refs/tags/v1", lambda path: path.symlink_to("missing")),
        ("refs/tags/v1", lambda path: path.write_bytes(b"1" * 5000)),
        ("packed-refs", lambda path: path.write_bytes(b"\n" * 9_000_000)),
    ],
    ids=["pipe", "broken link", "large tag", "large list"],
)
def test_an_unreadable_tag_is_not_omitted(repository: Path, name: str, create) -> None:
    create(repository / ".git" / name)
    with pytest.raises(Unreadable):
        list_tags(repository)


def test_a_damaged_reference_does_not_hide_other_tags(repository: Path) -> None:
    git(repository, "tag", "v1")
    (repository / ".git/packed-refs").touch()
    (repository / ".git/refs/tags/loop").write_text("ref: refs/tags/loop\n")
    (repository / ".git/refs/tags/outside").write_text("ref: refs/../../outside\n")
    (repository / "outside").write_text("1" * 40)
    assert list(list_tags(repository)[1]) == ["v1"]
