"""Check runs, uploads and comments on a simulated GitHub."""

import json
import os
import re

import pytest

from auditor.api.publish import find_target, publish
from auditor.errors import UsageError
from auditor.readers.http import client
from tests.api.publish.keys import pem
from tests.reports import compared, minimal
from tests.servers.github import compliant, history
from tests.servers.github.server import GitHub
from tests.servers.github.wire import SECONDARY
from tests.servers.github.world import App, Token

BOT, CLASSIC, FORK = "ghs_reports", "ghp_reports", "ghs_fork"
WRITES = {"metadata": "read", "contents": "read", "checks": "write", "pull_requests": "write", "security_events": "write"}  # fmt: skip
NAMES = ("GITHUB_", "GH_TOKEN", "CI_", "GOCDNEXT")


@pytest.fixture
def github():
    world = compliant.world()
    world.apps["reporter"] = App("reporter", 7009, "my-org", dict(WRITES))
    world.tokens[BOT] = Token(BOT, app="reporter", permissions=dict(WRITES))
    world.tokens[CLASSIC] = Token(CLASSIC, "bo")
    world.tokens[FORK] = Token(
        FORK, app="reporter", permissions={"metadata": "read", "contents": "read", "pull_requests": "read"}
    )
    history.propose(world.repositories["my-org/pay"], "bo", "ci: faster", {"a": b"0"}, "2026-11-20T10:00:00Z")
    with GitHub(world) as running:
        yield running


@pytest.fixture
def pay(github):
    return github.world.repositories["my-org/pay"]


@pytest.fixture
def run(github, pay, monkeypatch):
    """Return a function that sets the environment of a gocdnext job for a pull request, with these credentials."""

    def prepare(**credentials):
        for name in list(os.environ):
            if name.startswith(NAMES):
                monkeypatch.delenv(name)
        number = max(pay.pulls)
        given = {
            "GOCDNEXT": "true", "CI_COMMIT_SHA": pay.branches[pay.pulls[number].branch], "CI_PULL_REQUEST_KEY": str(number),
            "CI_PULL_REQUEST_URL": f"https://github.com/my-org/pay/pull/{number}", "GITHUB_API_URL": github.url, **credentials,
        }  # fmt: skip
        for name, value in given.items():
            monkeypatch.setenv(name, value)
        return number

    monkeypatch.setattr("time.sleep", lambda _: None)
    monkeypatch.setattr(client, "_pause", lambda _: 0)
    return prepare


def publish_to(report, *places, code=1):
    return list(publish(report, list(places), code))


def test_app_creates_check_run_with_annotations(run, pay):
    run(GITHUB_APP_ID="7009", GITHUB_APP_PRIVATE_KEY=pem())
    (answer,) = publish_to(compared.report(), "github")
    assert answer.done
    (check,) = pay.received["checks"]
    assert check["conclusion"] == "failure"
    assert check["output"]["title"].startswith("2 new findings")
    first = check["output"]["annotations"][0]
    assert (first["path"], first["start_line"], first["annotation_level"]) == (".gocdnext/prod.yaml", 14, "failure")


def test_annotations_are_sent_in_several_requests(run, pay):
    """GitHub accepts 50 annotations per request."""
    run(GITHUB_APP_ID="7009", GITHUB_APP_PRIVATE_KEY=pem())
    assert publish_to(compared.many(120), "github")[0].done
    (check,) = pay.received["checks"]
    assert len({annotation["start_line"] for annotation in check["output"]["annotations"]}) == 120


def test_conclusion_depends_on_exit_code(run, pay):
    """With `--exit-zero`, findings give a neutral conclusion, not a success."""
    run(GITHUB_APP_ID="7009", GITHUB_APP_PRIVATE_KEY=pem())
    report = compared.report()
    sound = minimal.changed(report, comparison=minimal.changed(report.comparison, differences=[], exit_code=0))
    publish_to(sound, "github", code=0)
    publish_to(report, "github", code=0)
    assert [check["conclusion"] for check in pay.received["checks"]] == ["success", "neutral"]


def test_token_uploads_to_code_scanning(run, pay):
    """The upload belongs to the pull request."""
    pay.settings["code_security"] = True
    number = run(GITHUB_TOKEN=CLASSIC)
    (answer,) = publish_to(minimal.complete(), "github")
    assert answer.done
    assert pay.received["uploads"][0]["ref"] == f"refs/pull/{number}/head"
    assert "still" not in answer.text


def test_rejected_upload_is_reported(run, pay):
    """The outcome contains the missing feature and permission."""
    run(GITHUB_TOKEN=CLASSIC)
    (answer,) = publish_to(minimal.complete(), "github")
    assert not answer.done
    assert "Code Security must be enabled" in answer.text
    assert "Code scanning alerts: write" in answer.hint


@pytest.mark.parametrize(
    "fault",
    [
        {"status": 422, "message": "Invalid request."},
        {"status": 502},
        {"status": 403, "message": "API rate limit exceeded", "headers": {"Retry-After": "4000"}},
    ],
)
def test_server_errors_are_reported(run, github, fault):
    run(GITHUB_TOKEN=BOT)
    github.order("*/comments", **fault)
    (answer,) = publish_to(compared.report(), "comment")
    assert not answer.done
    assert answer.text.startswith("The comment was not published on GitHub: ")


def test_short_rate_limit_is_awaited(run, github, pay):
    run(GITHUB_TOKEN=BOT)
    github.order("*/comments", **SECONDARY, times=2)
    assert publish_to(compared.report(), "comment")[0].done
    assert len(pay.received["comments"]) == 1


def test_comment_is_updated(run, github, pay):
    """An unchanged result does not change the comment."""
    run(GITHUB_TOKEN=BOT)
    report = compared.report()
    sound = minimal.changed(report, comparison=minimal.changed(report.comparison, differences=[], exit_code=0))
    assert publish_to(sound, "comment")[0].text == "No comment was posted, because the results did not change."
    for published in (report, sound, sound):
        assert publish_to(published, "comment")[0].done
    (comment,) = pay.received["comments"]
    assert "No differences" in comment["body"]
    assert [request.method for request in github.log].count("PATCH") == 1


@pytest.mark.parametrize("token", [BOT, CLASSIC])
def test_comments_of_others_are_not_updated(run, pay, token):
    """Anyone can copy the marker, and could then edit the report."""
    run(GITHUB_TOKEN=token)
    publish_to(compared.report(), "comment")
    stranger = {**pay.received["comments"][0], "author": "dina"}
    pay.received["comments"] = [stranger]
    before = stranger["body"]
    publish_to(compared.many(3), "comment")
    assert [comment["author"] == "dina" for comment in pay.received["comments"]] == [True, False]
    assert pay.received["comments"][0]["body"] == before


def test_token_of_a_fork_is_read_only(run, pay):
    run(GITHUB_TOKEN=FORK)
    (answer,) = publish_to(compared.report(), "comment")
    assert not answer.done
    assert "403" in answer.text
    assert "from a fork is always read-only" in answer.hint


def test_names_are_escaped(run, pay):
    run(GITHUB_APP_ID="7009", GITHUB_APP_PRIVATE_KEY=pem())
    answers = publish_to(compared.hostile(), "github", "comment")
    assert all(response.done for response in answers)
    for output in (pay.received["comments"][0]["body"], pay.received["checks"][0]["output"]["summary"]):
        assert not re.search(r"@everyone|<img", compared.outside_code(output))
    assert "::error" not in [line[:7] for line in output.splitlines()]


def test_target_in_github_actions(run, github, pay, tmp_path, monkeypatch):
    """The check run belongs to the head of the pull request, and the upload to the merge commit."""
    run(GITHUB_TOKEN=BOT)
    event = tmp_path / "event.json"
    event.write_text(json.dumps({"number": 7, "pull_request": {"number": 7, "title": "x", "head": {"sha": "a" * 40}}}))
    for name, value in {
        "GITHUB_ACTIONS": "true", "GITHUB_REPOSITORY": "my-org/pay", "GITHUB_EVENT_PATH": str(event), "GITHUB_SHA": "b" * 40,
        "GITHUB_REF": "refs/pull/7/merge",
    }.items():  # fmt: skip
        monkeypatch.setenv(name, value)
    result = find_target(minimal.full())
    assert (result.commit, result.number, result.ref, result.analysed) == ("a" * 40, 7, "refs/pull/7/merge", "b" * 40)


@pytest.mark.parametrize(
    ("given", "said"),
    [
        ({"CI_COMMIT_SHA": "HEAD"}, "determine the commit"),
        ({"GITHUB_REPOSITORY": "my-org/pay/../../x"}, "determine the GitHub repository"),
        ({"GITHUB_API_URL": "http://github.example.com"}, "must begin with https://"),
        ({"GITHUB_TOKEN": ""}, "requires credentials"),
        (
            {"GITHUB_API_URL": "", "CI_PULL_REQUEST_URL": "https://git.example.com/my-org/pay/pull/7"},
            "the Git remote names git.example.com",
        ),
        (
            {"GITHUB_API_URL": "", "CI_PULL_REQUEST_URL": "https://my.ghe.com/a/b/pull/7", "GITHUB_REPOSITORY": "a/b"},
            "the Git remote names my.ghe.com",
        ),
        ({"GITHUB_API_URL": "", "CI_PULL_REQUEST_URL": "https://gitlab.com/a/b"}, "determine the GitHub repository"),
    ],
)
def test_invalid_targets_are_rejected(run, github, monkeypatch, given, said):
    monkeypatch.setattr("auditor.readers.http.transport.HttpTransport.send", lambda *_: pytest.fail("request sent"))
    run(**({"GITHUB_TOKEN": BOT} | given))
    with pytest.raises(UsageError, match=said):
        publish_to(compared.report(), "comment")
    assert github.log == []
