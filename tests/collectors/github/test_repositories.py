"""Select the repositories to read."""

import pytest

from auditor.collectors.github import Without
from auditor.collectors.github.repositories import ConfiguredRepository, find_error, group_by_owner, list_repositories
from auditor.collectors.github.settings import tag_commits
from auditor.collectors.github.steps import arrange, read_repository
from auditor.evidence.collected import ReleaseTags
from auditor.model.evidence import Assumed
from auditor.readers.http.errors import RequestError
from auditor.readers.text.json_locations import ResponseDocument
from tests.servers.github import compliant, history


def names(found):
    return [item.name for item in found if isinstance(item, ConfiguredRepository)]


def notes(found):
    return [item for item in found if isinstance(item, Assumed)]


def test_a_glob_brings_in_what_is_alive_and_ones_own(github, api):
    """Globs exclude archived repositories and forks, with a note about how to include them by name."""
    compliant.copies(github.world, "my-org/pay", 3)
    github.world.repositories["my-org/pay-0001"].archived = True
    github.world.repositories["my-org/pay-0002"].fork = True
    found = list(list_repositories(api(), ["my-org/p*"]))
    assert names(found) == ["my-org/pay", "my-org/pay-0003"]
    assert [(note.what, note.value) for note in notes(found)] == [
        ("excluded archived repositories", '["my-org/pay-0001"]'),
        ("excluded forks", '["my-org/pay-0002"]'),
        ("repositories of my-org", "only the 5 that the token can read"),
    ]
    assert "[my-org/pay-0001]" in notes(found)[0].line
    found = list(list_repositories(api(), ["my-org/p*", "my-org/pay-0001", "my-org/pay"]))
    assert names(found)[:2] == ["my-org/pay", "my-org/pay-0001"]
    assert len(notes(found)) == 2


def test_what_the_configuration_leaves_out_of_a_glob(github, api):
    """Repositories are excluded by name, topic and visibility, unless they are configured without a glob."""
    compliant.copies(github.world, "my-org/pay", 4)
    github.world.repositories["my-org/pay-0001"].topics = ["experiment"]
    github.world.repositories["my-org/pay-0002"].private = False
    without = Without(topics=["experiment"], visibility=["public"])
    entries = ["my-org/pay*", "my-org/pay-0004", "!my-org/pay-000[34]"]
    found = list(list_repositories(api(), entries, without))
    assert names(found) == ["my-org/pay", "my-org/pay-0004"]
    assert {note.what: note.value for note in notes(found)[:-1]} == {
        "excluded public repositories": '["my-org/pay-0002"]',
        "excluded repositories with the topic experiment": '["my-org/pay-0001"]',
        "excluded repositories that match !my-org/pay-000[34]": '["my-org/pay-0003"]',
    }


def read_repositories(api, repositories, seen):
    return arrange([(one, read_repository(api, one, files=False)) for one in repositories], seen)


def test_an_empty_repository_is_one_line(github, api):
    """An empty repository results in a single note instead of unknown results."""
    history.repository(github.world, "my-org/new")
    [note] = read_repositories(api(), [ConfiguredRepository("my-org/new")], set())
    assert (note.what, note.value) == ("excluded empty repositories", '["my-org/new"]')


@pytest.mark.slow
def test_an_owner_is_listed_once_in_pages_of_a_hundred(github, api):
    """2,000 repositories and two globs require 21 requests."""
    compliant.copies(github.world, "my-org/pay", 1998)
    assert len(names(list_repositories(api(), ["my-org/pay*", "my-org/shop*"]))) == 2000
    assert len(github.log) == 20


def test_a_glob_that_brings_in_nothing_says_so(github, api):
    """The reason is reported, also if the owner does not exist."""
    for glob, said in (("my-org/nothing-*", "no repository that matches"), ("no-org/*", "404")):
        ((which, why),) = (item for item in list_repositories(api(), [glob]) if isinstance(item, tuple))
        assert which == glob
        assert isinstance(why, RequestError)
        assert said in why.reason


def test_of_a_user_what_everybody_sees(github, api):
    """An owner that is not an organization is listed as a user."""
    github.world.organizations["my-org"].personal = True
    github.world.repositories["my-org/shop"].private = False
    assert names(list_repositories(api(compliant.READER), ["my-org/*"])) == ["my-org/pay", "my-org/shop"]


@pytest.mark.parametrize(
    "entry",
    [
        "my-org",
        "my-org/",
        "/pay",
        "my-*/pay",
        "my-org/pay/x",
        "my org/pay",
        "https://github.com/my-org/pay",
        "my-org/..",
        "my-org/pay\n",
        "-x/y",
    ],
)
def test_an_entry_that_names_nothing(entry):
    """Only OWNER/NAME and OWNER/GLOB are valid."""
    assert find_error(entry)
    assert not any(find_error(good) for good in ("my-org/pay", "my-org/*", "my-org/svc-[ab]?", "my_org/.github"))


def test_each_owner_once():
    """Duplicate entries count once."""
    assert group_by_owner(["b/y", "a/*", "b/x", "a/*"]) == [("a", ["a/*"]), ("b", ["b/x", "b/y"])]


def test_the_commits_of_tags_are_kept_for_other_sources(github, api):
    """They are stored under the URL of the repository. If it cannot be read, the reason is stored."""
    asking = api()
    found = read_repositories(asking, [ConfiguredRepository("my-org/pay"), ConfiguredRepository("my-org/gone")], set())
    tags = {item.repository: item.commits for item in found if isinstance(item, ReleaseTags)}
    made = github.world.repositories["my-org/pay"]
    assert tags[f"{asking.host}/my-org/pay"] == {
        name: [commit, *made.commits[commit].parents[:1]] for name, commit in made.tags.items()
    }
    assert "does not exist" in tags[f"{asking.host}/my-org/gone"].reason


def test_an_annotated_tag_names_a_commit():
    """It also has an ID of its own. Older recordings without targets contain no commits."""
    nodes = [
        {"name": "v1", "target": {"oid": "a1", "target": {"oid": "c1"}}},
        {"name": "v2", "target": {"oid": "c2"}},
        {"name": "v3"},
        {"name": "v4", "target": None},
        {"name": "v5", "target": {"oid": "c5", "parents": {"nodes": [{"oid": "c4"}]}}},
    ]
    overview = ResponseDocument("s", {"data": {"repository": {"refs": {"nodes": []}, "newest": {"nodes": nodes}}}})
    assert tag_commits(overview) == {"v1": ["c1", "a1"], "v2": ["c2"], "v5": ["c5", "c4"]}
