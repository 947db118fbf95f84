"""With several credentials, the next one continues where the previous one cannot."""

import time

import pytest

from auditor.errors import UsageError
from tests.collectors.github.register.reading import NOVEMBER, add
from tests.servers.github import compliant, history, year
from tests.servers.github.server import GitHub, Quota
from tests.servers.github.world import Token

SEPTEMBER = "2026-09-01T00:00:00Z"
ADA, BO = compliant.ADMINISTRATOR, "ghp_" + "b" * 36
ALL = ["my-org/*"]


@pytest.fixture
def world(short, monkeypatch):
    """Three months with a change each. The second token belongs to another owner of the organization."""
    for date in ("2026-09-03", "2026-10-05", "2026-11-05"):
        add(short, date)
    short.world.organizations["my-org"].owners.add("bo")
    short.world.tokens[BO] = Token(BO, "bo")
    monkeypatch.setenv("GITHUB_TOKEN_2", BO)
    return short.world


def leave(github, user, requests, *, seconds=3000):
    """Let a user who has sent requests send only this many more."""
    for key, quota in github.quotas.items():
        if user in str(key):
            quota.used, quota.reset = quota.limit - requests, int(time.time()) + seconds


@pytest.mark.parametrize("requests", [0, 9, *(pytest.param(n, marks=pytest.mark.slow) for n in (1, 3, 5, 7))])
def test_the_next_token_continues_at_the_rate_limit(world, read, tmp_path, requests):
    """Each part is read once, and is the same as without a limit."""
    with GitHub(world, checked=False) as github:
        complete = read(github, SEPTEMBER)
        (tmp_path / "answers").rename(tmp_path / "complete")
        leave(github, "ada", requests)
        assert read(github, SEPTEMBER).items == complete.items
        assert any("bo" in str(key) for key in github.quotas)


@pytest.mark.slow
def test_months_of_the_first_token_are_not_repeated(read, monkeypatch):
    world = year.busy(240).world
    world.organizations["my-org"].owners.add("bo")
    world.tokens[BO] = Token(BO, "bo")
    settled = frozenset(
        f"{year.REPOSITORY}#deployments/{one.id}" for one in world.repositories[year.REPOSITORY].deployments
    )
    with GitHub(world, checked=False, limit=20) as github:
        alone = read(github, settled_deployments=settled)
        assert (len(alone.stops), 0 < len(alone.of("spans")) < 13) == (1, True)
        github.refill()
        monkeypatch.setenv("GITHUB_TOKEN_2", BO)
        github.quotas.update(
            {("bo None", name): Quota(5000, int(time.time()) + 3000, name) for name in ("core", "graphql")}
        )
        parts = read(github, settled_deployments=settled)
    assert (parts.stops, [change.number for change in parts.changes]) == ([], list(range(1, 241)))


def test_the_limit_that_ends_first_is_reported(world, read):
    with GitHub(world, checked=False) as github:
        read(github, NOVEMBER, names=ALL)
        leave(github, "ada", 0)
        leave(github, "bo", 0, seconds=600)
        (stop,) = read(github, NOVEMBER).items
    assert "" < stop.resumes_at < time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(time.time() + 700))


def test_a_limit_is_reported_if_the_other_token_has_no_access(world, read):
    """The command then waits."""
    world.tokens[ADA].repositories = set()
    with GitHub(world, checked=False) as github:
        read(github, NOVEMBER)
        leave(github, "bo", 0)
        (stop,) = read(github, NOVEMBER).items
    assert stop.resumes_at


@pytest.mark.parametrize("names", [ALL, [year.REPOSITORY, "my-org/other"]])
def test_each_repository_is_read_by_a_token_with_access(world, read, names):
    history.repository(world, "my-org/other", {"a": b""})
    world.tokens[ADA].repositories, world.tokens[BO].repositories = {"my-org/other"}, {year.REPOSITORY}
    parts = read(world, NOVEMBER, names=names)
    assert (parts.stops, len(parts.changes)) == ([], 1)
    assert {item.repository for item in parts.items} == {year.REPOSITORY, "my-org/other"}


def test_a_missing_list_is_an_interruption(world, read):
    """The glob can match repositories that only the token at its limit can read."""
    with GitHub(world, checked=False) as github:
        read(github, NOVEMBER)
        leave(github, "ada", 0)
        parts = read(github, NOVEMBER, names=ALL)
    assert ([(stop.repository, bool(stop.resumes_at)) for stop in parts.stops], len(parts.changes)) == (
        [("my-org/*", True)],
        1,
    )


def test_only_the_rejection_of_all_tokens_ends_the_command(world, read, caplog):
    world.tokens[ADA].expired = True
    parts = read(world, NOVEMBER)
    assert (parts.stops, len(parts.changes)) == ([], 1)
    assert caplog.text.count("GitHub rejected GITHUB_TOKEN.") == 1
    world.tokens[BO].expired = True
    with pytest.raises(UsageError, match="rejected the credentials"):
        read(world, NOVEMBER)
