"""Rate limits and temporary errors stop the reading, and never become unknown values."""

import time

import pytest

from auditor.readers.http import client
from tests.collectors.github.register.reading import BRANCH, NOVEMBER, add
from tests.servers.github import compliant, history, year
from tests.servers.github.server import GitHub

SEPTEMBER = "2026-09-01T00:00:00Z"


@pytest.mark.slow
def test_a_rate_limit_at_any_request_keeps_only_complete_parts(short, read, tmp_path):
    """The cases need the requests whose errors an ordinary audit turns into gaps."""
    add(short, "2026-09-03", approver="rita")
    add(short, "2026-10-05", "own commits squashed")
    add(short, "2026-11-05", "branch updated after approval")
    short.release("v1.1.0", "2026-11-06T08:00:00Z")
    reset = int(time.time()) + 3000
    with GitHub(short.world) as github:
        complete = read(github, SEPTEMBER)
        kept = set()
        for allowed in range(len(complete.requests)):
            (tmp_path / "answers").rename(tmp_path / f"answers-{allowed}")
            (tmp_path / "answers").mkdir()
            github.refill()
            github.exhaust(allowed, reset=reset)
            *readings, last = read(github, SEPTEMBER).items
            assert readings == complete.items[: len(readings)]
            if len(readings) < len(complete.items) - 1:
                assert last.resumes_at[:13] == time.strftime("%Y-%m-%dT%H", time.gmtime(reset + 1))
            kept.add(len(readings))
    assert kept == set(range(len(complete.items)))


@pytest.mark.slow
def test_a_month_is_yielded_before_older_pages_are_requested(read):
    busy = year.busy(240)
    with GitHub(busy.world) as github:
        github.exhaust(32)
        first = read(
            github,
            settled_deployments=frozenset(
                f"{year.REPOSITORY}#deployments/{one.id}" for one in busy.repository.deployments
            ),
        )
        spans = first.of("spans")
        assert (len(first.stops), 0 < len(spans) < 13) == (1, True)
        github.refill()
        rest = read(github, stored={BRANCH: [(spans[-1].start, year.NOW)]})
    assert [change.number for change in rest.changes + first.changes] == list(range(1, 241))


@pytest.mark.parametrize(("path", "status"), [("/graphql", 502), ("/activity", 500), ("/approvals", 503)])
def test_a_server_error_is_an_interruption_without_a_time(short, read, monkeypatch, path, status):
    monkeypatch.setattr(client, "_pause", lambda _: 0.0)
    add(short, "2026-11-05")
    short.release("v1.1.0", "2026-11-06T08:00:00Z")
    with GitHub(short.world) as github:
        github.order(f"*{path}*", status=status)
        parts = read(github, NOVEMBER)
    (stop,) = parts.stops
    assert (parts.items[-1], stop.resumes_at, parts.of("spans")) == (stop, "", [])
    assert str(status) in stop.unread.reason


def test_what_expires_soon_is_read_for_all_repositories_first(short, read):
    history.repository(short.world, "my-org/other", {"a": b""})
    history.repository(short.world, "my-org/empty")
    parts = read(short.world, NOVEMBER, names=["my-org/*", "my-org/gone"])
    assert [stop.repository for stop in parts.stops] == ["my-org/gone"]
    topics = ["bypasses", "deployments", "rules", "releases", "changes"]
    assert [item.coverage[0].topic for item in parts.items[1:]] == [topic for topic in topics for _ in range(3)]


def test_without_access_to_the_commits_no_month_counts_as_read(short, read):
    del short.world.tokens[compliant.AUDITOR].permissions["contents"]
    parts = read(short.world, NOVEMBER, token=compliant.AUDITOR)
    assert not parts.of("spans")
    assert "Contents: read" in parts.stops[0].unread.hint


def test_all_changes_are_read_after_the_port_of_the_server_has_changed(short, read):
    """Each call starts a new server. The activity log has several pages."""
    for number in range(45):
        add(short, f"2026-{9 + number // 25:02}-{2 + number % 25:02}")
    first, second = read(short.world, SEPTEMBER), read(short.world, SEPTEMBER)
    assert len(short.repository.activity) > 100
    assert not second.stops and len(second.changes) == len(first.changes) == 45
