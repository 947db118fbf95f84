"""Which repositories there are, and which of them a file belongs to."""

import subprocess
from pathlib import Path

import pytest

from auditor.collect import repositories
from auditor.collect.repositories import find_repositories
from auditor.collectors import repository
from auditor.errors import ConfigurationError
from auditor.evidence.context import CollectContext, RepositoryRoot
from auditor.model.configuration import Scope
from auditor.readers.text import files
from tests import auditing


def test_a_file_belongs_to_the_repository_that_lies_nearest_above_it(tmp_path):
    """Of two repositories, one in the other, the inner one has its files; what is in none is the configuration's own."""
    outer, inner = (
        RepositoryRoot("outer", tmp_path / "a", tmp_path),
        RepositoryRoot("inner", tmp_path / "a/b", tmp_path),
    )
    own = RepositoryRoot("own", tmp_path, tmp_path)
    context = CollectContext(tmp_path, "", Scope(), [outer, inner], own)
    assert context.place_of(tmp_path / "a/b/c/x.yaml") == inner
    assert context.place_of(tmp_path / "a/bc") == outer
    assert context.place_of(tmp_path / "a") == outer
    assert context.place_of(tmp_path / "z.yaml") == own
    assert context.fact_id(tmp_path / "a/b/c/x.yaml") == "inner/c/x.yaml"


def test_files_of_an_inner_repository_are_not_its_surroundings(tmp_path):
    """A risk path is reported for the repository that holds it, and not again for the one around that."""
    for folder in ("svc/db", "db"):
        (tmp_path / folder).mkdir(parents=True)
        (tmp_path / folder / "m.sql").write_text("select 1;")
    found = [RepositoryRoot("outer", tmp_path, tmp_path), RepositoryRoot("inner", tmp_path / "svc", tmp_path / "svc")]
    context = CollectContext(tmp_path, "", Scope(), found, risk_paths=["**/m.sql", "db/**", "m.sql"])
    facts = [
        item[0] for item in repository.collect(repository.Config(path=[".", "svc"]), context) if isinstance(item, tuple)
    ]
    assert not [identity for identity in facts if identity.startswith("outer/svc")]
    assert [identity for identity in facts if identity.startswith("inner/")]


def test_one_work_tree_is_read_once(tmp_path, monkeypatch):
    """Many folders of one work tree cost one reading of its `.git`."""
    subprocess.run(["git", "init", "-q", str(tmp_path)], check=True)
    for name in ("a", "b", "c"):
        (tmp_path / name).mkdir()
    seen: list[Path] = []
    real = repositories.git_info
    monkeypatch.setattr(repositories, "git_info", lambda root: seen.append(root) or real(root))
    find_repositories(tmp_path, "my-org", [(repository, repository.Config(path="*"))])
    assert len(seen) == 1


def test_two_repositories_of_one_name_are_refused(tmp_path):
    """Nobody could tell their facts apart."""
    for folder in ("a", "b"):
        subprocess.run(["git", "init", "-q", str(tmp_path / folder)], check=True)
        subprocess.run(
            ["git", "-C", str(tmp_path / folder), "remote", "add", "origin", "https://github.com/o/r.git"], check=True
        )
    with pytest.raises(ConfigurationError, match="both checkouts of the repository o/r"):
        find_repositories(tmp_path, "my-org", [(repository, repository.Config(path=["a", "b"]))])


@pytest.fixture
def cloned(tmp_path):
    """A sound repository with a remote."""
    folder = auditing.lay(auditing.FIXTURES / "base/gocdnext-0.93", None, tmp_path / "tree")
    subprocess.run(["git", "init", "-q", "-b", "main", str(folder)], check=True)
    subprocess.run(["git", "-C", str(folder), "remote", "add", "origin", "https://github.com/o/r.git"], check=True)
    return folder


@pytest.mark.parametrize("how", ["a folder", "no text", "cut off"])
def test_a_repository_whose_name_is_not_known_is_unknown_as_a_whole(cloned, how):
    """Without its remote nobody knows what its subjects are called: none is judged under a name that is made up."""
    config = cloned / ".git/config"
    if how == "a folder":
        config.unlink()
        config.mkdir()
    else:
        config.write_bytes(
            b"\xff\xfe\xff not text \xc3\x28" if how == "no text" else config.read_bytes().partition(b"origin")[0]
        )
    report = auditing.audit(cloned)
    assert {result.subject for result in report.results if result.control.startswith(("duties.", "pipelines."))} == {
        "my-org"
    }
    assert {result.status for result in report.results if result.subject == "my-org"} == {"unknown"}
    assert report.exit_code == 3
    assert any(gap.reason.startswith("The name of the repository is unknown: .git/config: ") for gap in report.gaps)


@pytest.mark.parametrize("lost", [b"", b"\xff\xfe\xff not text \xc3\x28"], ids=["unreadable", "no text"])
def test_git_made_unreadable_settles_nothing(cloned, lost, monkeypatch):
    """Whatever file of `.git` is lost: no pass, fail or not_applicable that was not there, and no other name."""
    git = ["git", "-C", str(cloned), "-c", "user.name=t", "-c", "user.email=t@example.com"]
    subprocess.run([*git, "commit", "-q", "--allow-empty", "-m", "x"], check=True)
    subprocess.run([*git, "pack-refs", "--all"], check=True)
    before, real = auditing.statuses(auditing.audit(cloned)), files.read
    assert len(before) > 40
    for victim in [cloned / ".git" / name for name in ("config", "HEAD", "packed-refs")]:

        def read(path: Path, *, victim: Path = victim, **settings):
            if Path(path).resolve() != victim.resolve():
                return real(path, **settings)
            if lost:
                return lost
            raise files.Unreadable("permission denied")

        monkeypatch.setattr(files, "read", read)
        after = auditing.statuses(auditing.audit(cloned))
        monkeypatch.setattr(files, "read", real)
        assert {
            row
            for row, status in after.items()
            if status in {"pass", "fail", "not_applicable"} and before.get(row) != status
        } == set(), victim
