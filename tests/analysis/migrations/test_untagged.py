import shutil

import pytest
from dulwich.repo import Repo

from auditor.analysis.migrations.releases.releases import Releases
from auditor.readers.text.files import Unreadable
from tests.analysis.migrations.releases import FILES, ID

DAY = 86_400


def history(root, times, *, names=()):
    """A repository whose branch main has a commit for each time, in seconds since 1970; some have tags."""
    repo = Repo.init(str(root), default_branch=b"main")
    for number, time in enumerate(times):
        (root / "a.sql").write_text(f"SELECT {number};")
        repo.get_worktree().stage([b"a.sql"])
        who = {"committer": b"a <a@example.com>", "author": b"a <a@example.com>"}
        made = repo.get_worktree().commit(
            b"change", **who, commit_timestamp=time, author_timestamp=time, commit_timezone=0, author_timezone=0
        )
        if number < len(names):
            repo.refs[f"refs/tags/{names[number]}".encode()] = made
    repo.close()


def untagged(root):
    shutil.rmtree(root / ".git/refs/tags")


def test_what_is_long_on_the_default_branch_is_released(collect):
    """Where no tag names a release, a migration that takes something of that away is judged against it."""
    facts, gaps = collect(FILES, history=untagged)
    found = facts[ID]
    assert (found.released, found.releases_apart, found.before, gaps) == (True, 1, "main on 2026-01-08", [])


@pytest.mark.parametrize(
    ("days", "expected"),
    [
        ([100, 50, 20, 10], (1, False)),
        ([100, 50, 20, 40, 10], (1, False)),  # a clock was wrong: what follows on a commit is not older
        ([100, 10, 50], (0, False)),
        ([20, 10], (0, True)),
    ],
)
def test_which_commit_counts(tmp_path, days, expected):
    """The last one that is older than the period; in a younger history none, and its first one says what it begins with."""
    now = 1_767_225_600
    history(tmp_path, [now - day * DAY for day in days], names=["nightly"])
    releases = Releases(tmp_path, "", frozenset(), now, now - 28 * DAY)
    (found,) = releases.tags
    number = int(releases.content(next(iter(releases.diff_trees("", found.tree)))[1]).split()[1].rstrip(b";"))
    assert (number, found.first) == expected


def young(root):
    untagged(root)
    repo = Repo(str(root))
    commit = repo[b"refs/heads/main"]
    commit.parents, commit.commit_time = [], 1_795_000_000
    repo.object_store.add_object(commit)
    repo.refs[b"refs/heads/main"] = commit.id
    repo.close()


def test_a_history_that_begins_with_the_migrations_tells_nothing(collect):
    """It may have been squashed: whether they were released is unknown, and what mends it is said."""
    facts, gaps = collect(FILES, history=young)
    assert ID not in facts
    assert [(gap.path, "begins with these" in gap.reason, "git tag" in gap.hint) for gap in gaps] == [
        ("o/r/migrations/", True, True)
    ]


def test_migrations_that_came_later_than_a_young_history_are_new(collect):
    """What a history of a few days did not begin with is released nowhere, and may go."""
    files = {**FILES, "README": "new", "releases.yaml": "v1: [README]\n"}
    facts, gaps = collect(files, history=young)
    assert (ID in facts, gaps) == (False, [])


def test_a_default_branch_that_does_not_show(tmp_path):
    """Which branch is the default one is not guessed, and the command that names it is said."""
    history(tmp_path, [1, 2])
    (tmp_path / ".git/refs/heads/main").rename(tmp_path / ".git/refs/heads/one")
    (tmp_path / ".git/HEAD").write_text("ref: refs/heads/one\n")
    with (tmp_path / ".git/config").open("a") as file:
        file.write('[remote "origin"]\n\turl = https://github.com/o/r\n')
    with pytest.raises(Unreadable, match="the default branch is unknown") as raised:
        _ = Releases(tmp_path, "", frozenset(), 10, 5).tags
    assert "git remote set-head" in raised.value.hint


def test_a_shallow_clone_is_one_gap_for_each_folder(collect):
    """Also where statements cannot be told, which may be old: the command that mends it is said instead."""

    def shallow(root):
        (root / ".git/shallow").write_text("0" * 40 + "\n")

    files = {"a/migrations/1_a.sql": "CALL tidy();", "a/migrations/2_b.sql": "CALL tidy(2);"}
    files |= {path.replace("a/", "b/", 1): text for path, text in files.items()}
    _, gaps = collect({**files, "releases.yaml": "v1: [a/migrations/1_a.sql]\n"}, history=shallow)
    assert [(gap.path, "git fetch --unshallow --tags" in gap.hint) for gap in gaps if gap.kind == "schema_change"] == [
        ("o/r/a/migrations/", True),
        ("o/r/b/migrations/", True),
    ]


def test_tags_that_count_anew(tmp_path):
    """Where the tags of releases got other names, the new ones are later, whatever their numbers; a single one is an exception."""
    assert ordered(tmp_path / "new", ["release_7", "release_8", "v1", "v2", "v3"])[-1] == "v3"
    assert ordered(tmp_path / "other", ["v2.0", "v2.1", "release-1.9.1"])[-1] == "v2.1"


def ordered(root, names):
    root.mkdir()
    history(root, range(len(names)), names=names)
    return [release.tag for release in Releases(root, "", frozenset()).tags]


def test_commits_that_are_merged_together_are_one_release(tmp_path):
    """If each merge is deployed, the tag is one release among the commits."""
    now = 1_767_225_600
    history(tmp_path, [now - 900 * DAY, now - 9 * DAY, now - 9 * DAY, now - DAY], names=["v1.0.0"])
    releases = Releases(tmp_path, "", frozenset(), now, now - 28 * DAY, is_deployed=lambda branch: branch == "main")
    files = [next(iter(releases.diff_trees("", release.tree)))[1] for release in releases.tags]
    assert [releases.content(file) for file in files] == [b"SELECT 0;", b"SELECT 2;", b"SELECT 3;"]


@pytest.mark.parametrize(
    ("patterns", "expected"),
    [
        (["**"], ["v9000001", "ship_9", "sdk/1", "ship_2"]),
        (["*"], ["v9000001", "ship_9", "ship_2"]),
        (["ship_[0-9]+", "!ship_9"], ["ship_2"]),
        (["other-*"], ["v9000001"]),
    ],
)
def test_deployed_tags_are_the_releases_in_the_order_of_their_commits(tmp_path, patterns, expected):
    names = ["v9000001", "ship_9", "sdk/1", "ship_2", "ship_3-rc.1", "staging-4", "3fa9c1d"]
    history(tmp_path, [DAY] * len(names), names=names)
    assert [release.tag for release in Releases(tmp_path, "", frozenset(), tag_filters=[patterns]).tags] == expected


def test_a_deployed_tag_beside_the_default_branch_is_a_release(tmp_path):
    history(tmp_path, [DAY, 2 * DAY], names=["ship_9", "ship_2"])
    with Repo(str(tmp_path)) as repo:
        repo.refs[b"refs/heads/main"] = repo.refs[b"refs/tags/ship_9"]
    assert Releases(tmp_path, "", frozenset(), tag_filters=[["**"]]).tags[-1].tag == "ship_2"


@pytest.mark.parametrize(("days", "filters", "expected"), [(200, [], True), (20, [], False), (200, [["v*"]], False)])
def test_a_version_far_behind_the_default_branch_is_an_assumption(tmp_path, days, filters, expected):
    history(tmp_path, [DAY, days * DAY], names=["v1.0.0"])
    assert (Releases(tmp_path, "", frozenset(), tag_filters=filters).find_outdated_tag() is not None) == expected


@pytest.mark.parametrize(
    ("days", "names", "filters", "expected"),
    [
        ([1, 900], ["v1.0.0"], [], "main on 1972-06-19"),
        ([1, 900], ["v1.0.0"], [["v*"]], "v1.0.0"),
        ([1, 900], ["app/1.0.0"], [], "main on 1972-06-19"),
        ([1, 700, 800, 900, 990], ["old/1.0", "api/1.0", "api/2.0", "web/1.0", "api/3.0"], [], "api/2.0"),
        ([1, 600], ["v1.0.0"], [], "v1.0.0"),
        ([1, 990], ["v1.0.0"], [], "v1.0.0"),
        ([1, 900], ["v1.0.0", "v2.0.0-rc.1"], [], "v1.0.0"),
        ([1, 800, 900], ["v2.0.0", "v1.0.1"], [], "v2.0.0"),
    ],
)
def test_the_branch_replaces_abandoned_versions(tmp_path, days, names, filters, expected):
    history(tmp_path, [day * DAY for day in days], names=names)
    assert Releases(tmp_path, "", frozenset(), 1000 * DAY, 972 * DAY, tag_filters=filters).tags[-1].tag == expected


@pytest.mark.parametrize(("day", "deployed", "has_branch"), [(600, None, True), (600, False, False), (60, None, False)])
def test_a_possibly_deployed_branch_replaces_old_versions(tmp_path, day, deployed, has_branch):
    history(tmp_path, [DAY, day * DAY], names=["v1.0.0"])
    releases = Releases(tmp_path, "", frozenset(), 1000 * DAY, 972 * DAY, is_deployed=lambda _: deployed)
    assert releases.tags[-1].tag.startswith("main on") == has_branch
