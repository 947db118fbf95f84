"""Stored responses never shorten a list, and belong to one server."""

import pytest

from auditor.collectors.github.api import Api
from auditor.collectors.github.credentials.auth import Credentials
from auditor.readers.http.errors import RequestError
from tests.servers.github import compliant
from tests.servers.github.server import GitHub

BRANCHES = "/repos/my-org/pay/branches"


def set_branches(github, count):
    """Give the repository this many branches. New ones are at the end of the list."""
    pay = github.world.repositories["my-org/pay"]
    pay.branches = dict.fromkeys(["main", *(f"z{number:03}" for number in range(1, count))], pay.branches["main"])


def count_branches(api):
    return sum(len(page.value) for page in api.pages(BRANCHES))


def connect(url, api):
    """Return an API for another URL, with the same credentials and stored responses."""
    return Api(url, Credentials(compliant.AUDITOR), api.context)


@pytest.mark.parametrize(("before", "after"), [(100, 101), (200, 230), (101, 100), (150, 160)])
def test_a_list_changes_after_an_unchanged_page(github, api, before, after):
    set_branches(github, before)
    assert count_branches(api()) == before
    set_branches(github, after)
    assert count_branches(api()) == count_branches(api(replay=True)) == after


def test_an_unchanged_list_costs_nothing_unless_its_last_page_is_full(github, api):
    set_branches(github, 150)
    assert count_branches(api()) == count_branches(api()) == 150
    assert [request.cost for request in github.log] == [1, 1, 0, 0]


def test_a_list_is_complete_after_the_port_has_changed(github, api):
    set_branches(github, 150)
    count_branches(api())
    with GitHub(github.world) as moved:
        assert count_branches(connect(moved.url, api(replay=True))) == 150
        assert count_branches(connect(moved.url, api())) == 150
    assert (len(github.log), len(moved.log)) == (2, 2)


def test_responses_of_another_server_are_not_reused(github, api):
    api().get("/repos/my-org/pay")
    with GitHub(github.world) as other:
        assert api().client.get_stored("/repos/my-org/pay") is not None
        assert connect(other.url, api()).client.get_stored("/repos/my-org/pay") is None


def test_status_304_replaces_the_stored_link_but_another_server_gets_no_request(github, api, monkeypatch):
    set_branches(github, 150)
    count_branches(api())
    with GitHub(github.world) as other, monkeypatch.context() as patch:
        patch.setenv("GITHUB_API_URL", github.url)
        github.order(BRANCHES, status=304, headers={"Link": f'<{other.url}{BRANCHES}?page=2>; rel="next"'})
        with pytest.raises(RequestError, match="another server"):
            count_branches(api())
    assert not other.log
