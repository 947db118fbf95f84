"""GraphQL queries are validated and charged like on GitHub."""

import pytest

from tests.servers.github import compliant, history
from tests.servers.github.asking import ask, query
from tests.servers.github.compliant import AUDITOR, READER
from tests.servers.github.server import GitHub

CHANGES = """query($first:Int!,$after:String){repository(owner:"my-org",name:"pay"){
 pullRequests(states:MERGED,baseRefName:"main",first:$first,after:$after,orderBy:{field:UPDATED_AT,direction:DESC}){
  totalCount pageInfo{endCursor hasNextPage} nodes{number author{login __typename} mergeCommit{oid} additions
   reviews(first:50){nodes{state author{login} commit{oid}}} commits(first:50){nodes{commit{oid}}}
   timelineItems(first:50,itemTypes:[PULL_REQUEST_COMMIT,REVIEW_DISMISSED_EVENT,MERGED_EVENT]){nodes{__typename
    ... on ReviewDismissedEvent{actor{login} previousReviewState review{author{login}}}}}}}}
 rateLimit{cost}}"""
RULES = (
    '{repository(owner:"my-org",name:"pay"){squashMergeAllowed '
    "branchProtectionRules(first:9){nodes{pattern bypassForcePushAllowances(first:9){nodes{actor{... on "
    "Team{slug}}}}}}}}"
)


def test_changes_come_by_the_page(github, pay):
    """Merged pull requests are sorted by their last update, and have reviews, commits and events."""
    after, seen = None, []
    while after is None or seen[-1]["pageInfo"]["hasNextPage"]:
        seen.append(query(github, CHANGES, first=5, after=after)["data"]["repository"]["pullRequests"])
        after = seen[-1]["pageInfo"]["endCursor"]
    nodes = [one for page in seen for one in page["nodes"]]
    assert [one["number"] for one in nodes] == list(range(12, 0, -1))
    assert nodes[0]["mergeCommit"]["oid"] == pay.branches["main"]
    assert nodes[0]["reviews"]["nodes"][0]["commit"] == nodes[0]["commits"]["nodes"][-1]["commit"]


def test_a_query_costs_its_connections(github):
    """One request for the pull requests and three for each of fifty are 151, which costs two points."""
    assert query(github, CHANGES, first=50)["data"]["rateLimit"]["cost"] == 2
    assert github.log[-1].cost == 2
    assert ask(github, "/rate_limit").body["resources"]["core"]["used"] == 0


@pytest.mark.parametrize(
    ("text", "kind"),
    [
        ("{viewer{nothing}}", "undefinedField"),
        (
            '{repository(owner:"my-org",name:"pay"){refs(refPrefix:"refs/heads/"){totalCount}}}',
            "MISSING_PAGINATION_BOUNDARIES",
        ),
        (
            '{repository(owner:"my-org",name:"pay"){refs(refPrefix:"refs/heads/",first:101){totalCount}}}',
            "EXCESSIVE_PAGINATION",
        ),
        ('{repository(owner:"my-org",name:"no"){name}}', "NOT_FOUND"),
    ],
)
def test_a_bad_query_is_refused(github, text, kind):
    """The status is 200, and the body contains `errors`."""
    assert query(github, text)["errors"][0]["type"] == kind


def test_a_dismissed_review_keeps_what_it_was_in_the_timeline(github, pay):
    """The review itself only has the state DISMISSED."""
    pull = pay.pulls[12]
    history.dismiss(pull, pull.reviews[0], "ada", "2026-11-20T10:00:00Z")
    node = query(github, CHANGES, first=1)["data"]["repository"]["pullRequests"]["nodes"][0]
    assert node["reviews"]["nodes"][0]["state"] == "DISMISSED"
    assert node["timelineItems"]["nodes"][-1] == {
        "__typename": "ReviewDismissedEvent",
        "actor": {"login": "ada"},
        "previousReviewState": "APPROVED",
        "review": {"author": {"login": "dina"}},
    }


def test_classic_rules_are_hidden_in_two_ways(github, pay):
    """Without the permission, an App receives an error instead of the repository, and a reader an empty list."""
    pay.protections[0].force_pushers.teams.append("dba")
    assert query(github, RULES)["data"]["repository"]["branchProtectionRules"]["nodes"][0]["bypassForcePushAllowances"][
        "nodes"
    ] == [{"actor": {"slug": "dba"}}]
    del github.world.tokens[AUDITOR].permissions["administration"]
    got = query(github, RULES, AUDITOR)
    assert (got["errors"][0]["type"], got["data"]) == ("FORBIDDEN", {"repository": None})
    assert query(github, RULES, READER)["data"]["repository"] == {
        "squashMergeAllowed": True,
        "branchProtectionRules": {"nodes": []},
    }


def test_limits_are_answered_with_200(github):
    """The body contains errors in addition to the data."""
    github.order("/graphql", errors=[{"type": "SERVICE_UNAVAILABLE", "message": "Something went wrong"}], times=1)
    got = query(github, "{viewer{login}}")
    assert (got["data"], got["errors"][0]["type"]) == ({"viewer": {"login": "ada"}}, "SERVICE_UNAVAILABLE")
    github.quotas.clear()
    github.limit = 1
    assert [query(github, "{viewer{login}}").get("errors", [{}])[0].get("type") for _ in range(2)] == [
        None,
        "RATE_LIMITED",
    ]


def test_what_the_fake_does_not_serve_is_a_defect():
    """The fake server reports an error instead of an empty response."""
    with (
        pytest.raises(Exception, match=r"resolvers.py has no Repository.stargazerCount"),
        GitHub(compliant.world()) as github,
    ):
        assert (
            ask(github, "/graphql", body={"query": '{repository(owner:"my-org",name:"pay"){stargazerCount}}'}).status
            == 500
        )


def test_an_enterprise_server_has_it_below_api():
    """The path is /api/graphql, next to /api/v3."""
    with GitHub(compliant.world(), ghes="3.19.1") as github:
        assert query(github, "{viewer{login}}")["data"] == {"viewer": {"login": "ada"}}
