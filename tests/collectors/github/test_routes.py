"""The routes that a bug report can name."""

import re

import pytest

from auditor.collectors.github.diagnostics import routes
from tests.servers.github import server

NOT_COLLECTED = re.compile(
    r"/installation\b|/pulls\b|/issues/|/code-scanning/|/(check-runs|status|commits)$|^/orgs/\{}/rulesets(/\{})?$"
    r"|/teams/\{}$|/environments/\{}(/secrets/.+)?$|/secrets/public-key$"
)
"""Routes of the tests' GitHub that are used to sign in or to publish, by the commands of plans, or only by tests."""


def without_names(route):
    return re.sub(r"\{\w+}", "{}", route)


def test_every_route_of_the_simulated_server_is_listed():
    served = {without_names(name[4:]) for name, _, _ in server.rest.ROUTES if name.startswith("GET ")}
    missing = served - set(map(without_names, routes.ROUTES))
    assert not [route for route in missing if not NOT_COLLECTED.search(route)], f"Add them to {routes.__file__}"


@pytest.mark.parametrize(
    ("path", "route"),
    [
        ("/repos/a/b/rulesets/rule-suites?ref=c", "/repos/{owner}/{repo}/rulesets/rule-suites"),
        ("/repos/a/b/branches/c%2Fprotection", "/repos/{owner}/{repo}/branches/{branch}"),
        ("/repos/a/b/contents/c/d", "/repos/{owner}/{repo}/contents/{path}"),
        ("/repositories/1/keys?page=2", "/repos/{owner}/{repo}/keys"),
        ("/organizations/1/team/2/members", "/orgs/{org}/teams/{team}/members"),
        ("/repos/a/b/c", ""),
    ],
)
def test_route_of_a_path(path, route):
    assert routes.find_route(path) == route


def test_values_in_a_query_are_not_fields():
    assert routes.find_query_fields('ref(qualifiedName: "a\\" releases") { history }') == ["history"]
