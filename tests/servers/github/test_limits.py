"""Limits and errors of the fake server."""

import time
from concurrent.futures import ThreadPoolExecutor

import pytest

from tests.servers.github.asking import ask, follow
from tests.servers.github.compliant import READER
from tests.servers.github.wire import SECONDARY

PAY = "/repos/my-org/pay"


def test_an_unchanged_answer_costs_nothing(github, pay):
    """A request with the ETag of the last response returns 304 and does not count. Each token has its own ETags."""
    path = f"{PAY}/branches"
    etag = ask(github, path).headers["ETag"]
    again = ask(github, path, If_None_Match=etag)
    assert (again.status, again.data, github.spent()) == (304, b"", 1)
    assert ask(github, path, READER, If_None_Match=etag).status == 200
    pay.branches["next"] = pay.branches["main"]
    assert ask(github, path, If_None_Match=etag).status == 200


def test_a_quota_runs_out(github):
    """Then the response is 403. Requests for the limit itself are free, and the quota is reset later."""
    github.limit = 2
    got = [ask(github, PAY) for _ in range(3)][-1]
    assert (got.status, got.headers["X-RateLimit-Remaining"], github.spent()) == (403, "0", 2)
    assert "API rate limit exceeded" in got.body["message"]
    assert ask(github, "/rate_limit").body["resources"]["core"]["remaining"] == 0
    assert time.time() < int(got.headers["X-RateLimit-Reset"]) <= time.time() + 3600
    for quota in github.quotas.values():
        quota.reset = 0
    assert ask(github, PAY).status == 200


def test_a_quota_is_exact_when_many_ask_at_once(github):
    """With a limit of 20, exactly 20 of 30 parallel requests succeed."""
    github.limit = 20
    with ThreadPoolExecutor(30) as pool:
        statuses = [got.status for got in pool.map(lambda _: ask(github, PAY), range(30))]
    assert (statuses.count(200), statuses.count(403), github.spent()) == (20, 10, 20)


def test_what_goes_wrong_can_be_ordered(github):
    """Errors can apply to some paths, occur a number of times, and start later."""
    github.order(PAY, status=502, times=1)
    assert [ask(github, PAY).status for _ in range(2)] == [502, 200]
    github.order(f"{PAY}/branches", html=True, times=1)
    assert ask(github, f"{PAY}/branches").data.startswith(b"<!DOCTYPE html>")
    github.order(f"{PAY}/branches", truncated=True, times=1)
    with pytest.raises(ValueError, match=r"Unterminated|Expecting"):
        _ = ask(github, f"{PAY}/branches").body
    github.order("*/teams", redirect="http://elsewhere.example/", times=1)
    assert ask(github, f"{PAY}/teams").headers["Location"] == "http://elsewhere.example/"
    github.order("*", **SECONDARY, after=1, times=1)
    assert [ask(github, PAY).headers["Retry-After"] for _ in range(3)] == [None, "1", None]


def test_a_slow_answer_drips(github):
    """The response arrives byte by byte."""
    github.order(f"{PAY}/actions/permissions", drip=0.002)
    began = time.monotonic()
    assert ask(github, f"{PAY}/actions/permissions").body["enabled"]
    assert time.monotonic() - began > 0.1


def test_pages_can_be_endless(github):
    """There is always a next page with the same entries."""
    github.order(f"{PAY}/branches", endless=True)
    pages = follow(github, f"{PAY}/branches")
    assert [next(pages)[0]["name"] for _ in range(3)] == ["main"] * 3
