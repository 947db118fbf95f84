import os
import shutil
import subprocess

import pytest
from dulwich.repo import Repo

from auditor.analysis.migrations.releases.releases import Releases, is_release
from auditor.readers import git_example
from tests.analysis.migrations.releases import FILES, ID


@pytest.mark.parametrize(
    ("tag", "expected"),
    [
        *(
            (tag, True)
            for tag in (
                "v1.2.3",
                "1.2",
                "release-2026.01.31",
                "v1.2.3-final",
                "my-app/v1.2.3",
                "my-app-1.2.3",
                "release/1.4",
                "v1.2.3+build.7",
            )
        ),
        *(
            (tag, False)
            for tag in (
                "latest",
                "stable",
                "v1.2.3-rc.1",
                "v1.2.3-beta",
                "nightly-x",
                "1.0.0-SNAPSHOT",
                "v2.0.0-alpha1",
            )
        ),
        *((tag, None) for tag in ("billing/v1.2.3", "billing-1.2.3")),
    ],
)
def test_which_tags_are_releases(tag, expected):
    """Versions are, candidates and names are not, and those of other components are another matter."""
    assert is_release(tag, frozenset({"my-app"})) is expected


def test_a_release_between_expand_and_contract(collect):
    """The releases that hold the expand and not the contract are counted."""
    facts, gaps = collect(FILES)
    assert (facts[ID].releases_apart, facts[ID].released, facts[ID].expand, gaps) == (
        1,
        True,
        "o/r/migrations/002_email.sql",
        [],
    )


def packed(root):
    repo = Repo(str(root))
    repo.refs.pack_refs(all=True)
    repo.object_store.pack_loose_objects()
    repo.close()


def shallow(root):
    (root / ".git/shallow").write_text("0" * 40 + "\n")


def worktree(root):
    shutil.move(root / ".git", root.parent / "main.git")
    own = root.parent / "main.git/worktrees/w"
    own.mkdir(parents=True)
    (own / "HEAD").write_text("ref: refs/heads/main\n")
    (own / "commondir").write_text("../..\n")
    (root / ".git").write_text(f"gitdir: {own}\n")


def partial(root):
    shutil.rmtree(root / ".git/objects")
    (root / ".git/objects").mkdir()


def damaged(root):
    for path in (root / ".git/objects").rglob("*"):
        if path.is_file():
            path.chmod(0o600)
            path.write_bytes(b"\x00garbage")


def untagged(root):
    shutil.rmtree(root / ".git/refs/tags")


def reftable(root):
    with (root / ".git/config").open("a") as file:
        file.write("[extensions]\n\trefstorage = reftable\n")


def no_git(root):
    shutil.rmtree(root / ".git")


@pytest.mark.parametrize("how", [packed, worktree])
def test_however_it_is_stored(collect, how):
    """Packed references and objects, and worktrees, are read as loose ones are."""
    facts, gaps = collect(FILES, history=how)
    assert (facts[ID].releases_apart, gaps) == (1, [])


@pytest.mark.parametrize("how", [shallow, partial, damaged, reftable, no_git])
def test_history_that_is_lost_is_a_gap(collect, how):
    """Where the history does not tell, nothing is judged, and each folder says so once."""
    facts, gaps = collect(FILES, history=how)
    assert ID not in facts
    assert [(gap.kind, gap.path) for gap in gaps] == [("schema_change", "o/r/migrations/")]


def test_no_configuration_is_run(collect):
    """A configuration that would make git run a program makes nothing run."""

    def hostile(root):
        with (root / ".git/config").open("a") as file:
            file.write(
                f"[core]\n\tfsmonitor = touch {root}/ran\n\tsshCommand = touch {root}/ran\n[include]\n\tpath = /dev/zero\n"
            )

    facts, _ = collect(FILES, history=hostile)
    assert facts[ID].releases_apart == 1


def test_what_was_unclear_long_ago_is_no_news(collect):
    """A statement that cannot be told is a gap while it is new, and none once a release before the period of the audit has it."""
    made = "CREATE FUNCTION less(a text) RETURNS void LANGUAGE plpgsql AS $$ BEGIN EXECUTE a; END $$;"
    files = {
        "migrations/0_less.sql": made,
        "migrations/1_a.sql": "CALL tidy(); SELECT less('a');",
        "migrations/2_b.sql": "CALL tidy(2);",
    }
    _, gaps = collect({**files, "releases.yaml": "v1: [migrations/0_less.sql, migrations/1_a.sql]\n"})
    assert [gap.path for gap in gaps if gap.kind == "schema_change"] == ["o/r/migrations/2_b.sql"]


@pytest.mark.parametrize(("more", "new"), [("", ["o/r/migrations/2_b.go"]), (", migrations/2_b.go", [])])
def test_code_that_was_released_long_ago_is_no_question(collect, more, new):
    """What migrations take away that are not read is asked of the new ones."""
    files = {"migrations/1_a.go": "goose.AddMigration(a, b)", "migrations/2_b.go": "goose.AddMigration(b, c)"}
    _, gaps = collect({**files, "releases.yaml": f"v1: [migrations/1_a.go{more}]\n"})
    assert [gap.path for gap in gaps if gap.kind == "schema_change"] == new


@pytest.mark.parametrize(("weeks", "recent"), [(1, False), (45, True)])
def test_a_doubt_about_long_ago_is_no_question(collect, weeks, recent):
    """Whether a release before the period of the audit lost something is not asked, if that is not certain."""
    files = {
        "migrations/1_a.sql": "CREATE INDEX i ON parcel (label);",
        "migrations/2_b.sql": "ALTER TABLE parcel ALTER COLUMN label TYPE text;",
    }
    held = "".join(f"v{week}: [migrations/1_a.sql]\n" for week in range(1, weeks + 1))
    facts, gaps = collect({**files, "releases.yaml": f"{held}v99: [migrations/1_a.sql, migrations/2_b.sql]\n"})
    assert len(gaps) == recent
    assert ("o/r/migrations/2_b.sql#type parcel.label" in facts) is recent


@pytest.mark.parametrize(
    ("tags", "days", "expected"),
    [
        (["1.16.3", "2.0-M4", "2.0-M5"], 700, ["1.16.3", "2.0-M4", "2.0-M5"]),
        (["1.16.3", "2.0-M4", "2.0-M5"], 60, ["1.16.3"]),
        (["1.16.3", "2.0-M4", "2.0"], 700, ["1.16.3", "2.0"]),
        (["0.1-alpha.1", "0.1-alpha.2"], 700, ["0.1-alpha.1", "0.1-alpha.2"]),
        (["0.1-alpha.1", "0.1-alpha.2", "0.1-beta.1"], 700, ["0.1-alpha.1", "0.1-alpha.2", "0.1-beta.1"]),
        (["2.0-alpha.1", "1.0.1"], 185, ["1.0.1"]),
        (["2.0-alpha.1", "1.0.1"], 195, ["1.0.1", "2.0-alpha.1"]),
    ],
)
def test_pre_releases_that_nothing_follows_are_releases(tmp_path, tags, days, expected):
    """Where milestones are all there is for more than half a year, people run these; while an older version still gets
    releases, they run that."""
    (tmp_path / "a.sql").write_text("SELECT 1;")
    (tmp_path / "releases.yaml").write_text("".join(f"{tag}: [a.sql]\n" for tag in tags))
    git_example.create_histories(tmp_path)
    first = min(Repo(str(tmp_path))[f"refs/tags/{tag}".encode()].commit_time for tag in tags)
    found = Releases(tmp_path, "", frozenset(), first + days * 86_400).tags
    assert [release.tag for release in found] == expected


@pytest.mark.parametrize(
    ("tags", "expected"),
    [
        (["app@3293300", "app@a1c9e04", "app@0000001"], ["app@3293300", "app@a1c9e04", "app@0000001"]),
        (["a1c9e04", "1111111"], ["a1c9e04", "1111111"]),
        (["build-9", "build-10", "build-8"], ["build-9", "build-10", "build-8"]),
        (["deploy/2026-11-02", "deploy/2026-11-01"], ["deploy/2026-11-02", "deploy/2026-11-01"]),
        (["app/production-deploy-7"], ["app/production-deploy-7"]),
        (["1.0.0", "build-9", "app@a1c9e04", "1.1.0"], ["1.0.0", "1.1.0"]),
        (["20261102", "20261101"], ["20261101", "20261102"]),
        (["prod-2026-11-02", "prod-2026-11-01"], ["prod-2026-11-01", "prod-2026-11-02"]),
        (["staging-2026-11-02", "uat-7"], ["main on 2026-11-01"]),
        (["v1.20260128b", "v1.20260128.1", "v1.20260204"], ["v1.20260128.1", "v1.20260204"]),
        (["1.0.1234568", "1.0.1234567"], ["1.0.1234567", "1.0.1234568"]),
    ],
)
def test_tags_without_a_version(tmp_path, tags, expected):
    """Commits, builds and deployments are in the order of the history, and count only if no tag names a version."""
    environment = {"GIT_COMMITTER_DATE": "2026-11-01T09:00:00Z", "GIT_CONFIG_GLOBAL": os.devnull, "PATH": os.defpath}

    def git(*arguments):
        user = ("-c", "user.name=ana", "-c", "user.email=ana@example.com")
        subprocess.run(["git", *user, *arguments], cwd=tmp_path, env=environment, check=True)

    git("init", "-q", "-b", "main")
    for tag in tags:
        git("commit", "-q", "--allow-empty", "-m", tag)
        git("tag", tag)
    assert [release.tag for release in Releases(tmp_path, "", frozenset({"app"})).tags] == expected


def test_sql_files_beside_python_migrations_have_their_own_history(collect):
    """A released statement is not new, although another tool has migrations in the same folder."""
    python = "from django.db import migrations\nclass Migration(migrations.Migration):\n    operations = [%s]\n"
    files = {
        "shop/migrations/0001_initial.py": python % "migrations.DeleteModel(name='Cart')",
        "shop/migrations/0001_initial.sql": "ALTER TABLE orders DROP COLUMN note;",
        "shop/migrations/0002_index.sql": "CREATE INDEX orders_day ON orders (day);",
    }
    facts, _ = collect({**files, "releases.yaml": f"v1.0.0: [{', '.join(files)}]\n"})
    assert "o/r/shop/migrations/0002_index.sql" in facts
    assert [identity for identity in facts if "#" in identity] == []
