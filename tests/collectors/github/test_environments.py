"""Protection of deployment environments, and responses without this data."""

import pytest
from msgspec.structs import replace

from auditor.collectors.github import environments, plans
from auditor.collectors.github.repository import GithubRepository
from auditor.model import Gap
from auditor.readers.http.errors import RequestError
from tests.servers.github import compliant, history
from tests.servers.github.environments import Environment
from tests.servers.github.world import Team


@pytest.fixture
def read(github, api):
    """`read(*environments)` returns the output for a repository and the number of requests. `branches`: branches with
    classic protection."""

    def run(*held, branches=("main",), token=compliant.AUDITOR, machine_accounts=()):
        github.world.repositories["my-org/pay"].environments = list(held)
        asking = api(token)
        scope = replace(asking.context.scope, machine_accounts=list(machine_accounts))
        asking.context = replace(asking.context, scope=scope)
        hosted = GithubRepository(asking, "my-org/pay", asking.get("/repos/my-org/pay"))
        hosted.protected.update(branches)
        plans.find_plan(hosted)
        before = asking.request_count
        return list(environments.read(hosted)), asking.request_count - before

    return run


def test_only_production_and_in_any_case(read):
    """GitHub ignores the case of these names. Without a production name, one request is sufficient."""
    found, spent = read(
        Environment("Production", 1, refs=["main"]), Environment("stage", 2, refs=["*"]), Environment("prod-like", 3)
    )
    assert [identity for identity, _ in found] == ["my-org/pay#environments/Production"]
    assert spent == 2
    assert read(Environment("stage", 2, refs=["*"])) == ([], 1)


def test_what_looks_like_production_and_is_not_declared_is_not_known(read):
    """An undeclared environment with such a name is a gap, because it may be production."""
    ((gap, (path, fact)), spent) = read(Environment("production-eu", 1, refs=["main"]))
    assert isinstance(gap, Gap)
    assert (gap.kind, gap.path, spent) == ("environment.production", path, 1)
    assert (path, fact.production) == ("my-org/pay#environments/production-eu", None)


def test_another_environment_is_listed_if_it_requires_an_approval(read):
    """Jobs of any environment can wait for an approval."""
    (((_, fact),), spent) = read(Environment("docs", 1, ["sre-team"]), Environment("preview", 2))
    assert (fact.name, fact.production, len(fact.reviews), spent) == ("docs", False, 1, 1)


def test_who_approves_and_where_it_says_so(read):
    """Reviewers are teams and people. The location is the setting for self-reviews."""
    (((_, fact),), _) = read(Environment("prod", 1, ["sre-team", "bo"], self_review=True, refs=[]))
    (review,) = fact.reviews
    assert (review.reviewers, review.self_review) == (["team sre-team", "user bo"], True)
    assert review.at.pointer == "/environments/0/protection_rules/0/prevent_self_review"
    assert fact.at.pointer == "/environments/0/can_admins_bypass"


@pytest.mark.parametrize(
    ("reviewers", "machine_accounts"),
    [
        (["bo"], []),
        (["sre-team", "RITA"], ["user RITA"]),
        (["bots"], ["team bots"]),
        (["bots", "mixed", "empty"], ["team bots"]),
    ],
)
def test_machine_accounts_are_no_people(read, github, reviewers, machine_accounts):
    """A team of people and programs counts as people."""
    teams = github.world.organizations["my-org"].teams
    for number, (name, members) in enumerate({"bots": {"rita"}, "mixed": {"rita", "bo"}, "empty": set()}.items()):
        teams[name] = Team(name, 900 + number, members=members)
    history.people(github.world, "RITA")
    (((_, fact),), _) = read(Environment("prod", 1, reviewers, refs=[]), machine_accounts=["rit*"])
    assert fact.reviews[0].machine_accounts == machine_accounts


@pytest.mark.parametrize(
    ("refs", "taken"),
    [
        (None, "Any branch or tag can deploy to prod."),
        (["main", "release/*", "v*"], ""),
        (["main", "*"], "The pattern `*` allows any branch or tag to deploy to prod."),
        (["*/*"], "The pattern `*/*` allows any branch or tag to deploy to prod."),
        (["refs/pull/*/merge"], "The pattern `refs/pull/*/merge` allows any pull request to deploy to prod."),
    ],
)
def test_what_lets_every_branch_deploy(read, refs, taken):
    """This is possible without a restriction, and with a pattern that matches everything."""
    (((_, fact),), _) = read(Environment("prod", 1, refs=refs))
    assert [remark.message for remark in fact.unrestricted] == [taken] * bool(taken)


def test_protected_branches_without_classic_protection(read):
    """Without any branch with classic protection, all branches can deploy. The effect of rulesets is unknown."""
    assert read(Environment("prod", 1, refs=[]))[0][0][1].unrestricted == []
    ((gap, (_, fact)), _) = read(Environment("prod", 1, refs=[]), branches=())
    assert (gap.kind, gap.path, fact.unrestricted) == ("environment.unrestricted", "my-org/pay#environments/prod", None)
    assert "add the production branches" in gap.hint


def test_a_token_without_the_permission(github, read):
    """The message names the permission."""
    github.world.tokens[compliant.AUDITOR].permissions["actions"] = ""
    with pytest.raises(RequestError) as refused:
        read(Environment("prod", 1))
    assert refused.value.hint == "Grant the token the permission Actions: read."


def test_patterns_that_cannot_be_read(github, read):
    """Other data of the environment remains known."""
    github.order("/repos/my-org/pay/environments/prod/*", status=404)
    ((gap, refs_gap, (_, fact)), _) = read(Environment("prod", 1, ["bo"], refs=["main"]))
    assert (refs_gap.kind, fact.refs) == ("environment.refs", None)
    assert (gap.kind, gap.hint, fact.unrestricted) == (
        "environment.unrestricted",
        "Grant the token the permission Actions: read.",
        None,
    )
    assert fact.reviews


def test_a_server_that_says_nothing_of_administrators(read):
    """Whether administrators can bypass the rules is then unknown."""
    ((gap, (_, fact)), _) = read(Environment("prod", 1, refs=["main"], administrators_bypass=None))
    assert isinstance(gap, Gap)
    assert (gap.kind, fact.administrators_bypass) == ("environment.administrators_bypass", None)
