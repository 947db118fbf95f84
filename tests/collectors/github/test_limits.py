"""The limits in GitHub's documentation are respected by all threads, and not confused with other errors."""

import threading
import time

import msgspec
import pytest

from auditor import collect as pipeline
from auditor import config
from auditor.collectors.github.credentials import limits
from auditor.readers.http.response_store import Response, ResponseStore
from tests import auditing
from tests.servers.github import compliant
from tests.servers.github.server import GitHub
from tests.servers.github.wire import SECONDARY
from tests.servers.github.world import Token

PAY = "/repos/my-org/pay"
QUESTION = "query($o:String!){organization(login:$o){login}}"


@pytest.fixture
def collect(tmp_path, monkeypatch):
    """The evidence of `my-org/pay`, with a token. Responses are recorded below `name`."""

    def run(github, name="answers", token=compliant.ADMINISTRATOR, *, replay=False):
        monkeypatch.setenv("GITHUB_TOKEN", token)
        (tmp_path / "auditor.yaml").write_text(
            f"organization: my-org\nsources: {{github: {{repositories: [my-org/pay], api_url: '{github.url}'}}}}\n"
        )
        answers = ResponseStore(tmp_path / name, replay=replay)
        return pipeline.collect(
            config.load(tmp_path / "auditor.yaml"), auditing.library(), as_of=auditing.AS_OF, answers=answers
        )

    return run


def test_graphql_says_a_limit_with_status_200(github, api):
    """The client waits as for a limit of the REST API, and does not report a missing permission."""
    github.order("/graphql", **SECONDARY | {"status": 200}, times=1)
    begun = time.monotonic()
    assert api().query("who", QUESTION, o="my-org").value["data"]
    assert time.monotonic() - begun > 0.9


def test_nobody_asks_while_one_waits(github, api):
    """A limit applies to all threads."""
    github.order(PAY, **SECONDARY, times=1)
    client = api()
    first = threading.Thread(target=client.get, args=(PAY,))
    first.start()
    while not (github.log and github.log[0].status):
        time.sleep(0.01)
    time.sleep(0.1)
    begun = time.monotonic()
    client.get("/repos/my-org/shop")
    assert time.monotonic() - begun > 0.5
    first.join()


@pytest.mark.parametrize(
    ("status", "headers", "body", "seconds"),
    [
        (429, {}, b"{}", 60),
        (403, {"retry-after": "7"}, b"{}", 7),
        (403, {}, b'{"message": "Resource not accessible by integration"}', 0),
        (403, {}, b'{"message": "You have exceeded a secondary rate limit."}', 60),
        (503, {"retry-after": "30"}, b"", 30),
        (200, {"x-ratelimit-remaining": "0"}, b'{"data": {"title": "rate limit"}}', 0),
        (200, {}, b'{"errors": [{"type": "RATE_LIMITED"}]}', 60),
        (200, {}, b'{"errors": [{"type": "FORBIDDEN", "message": "no"}], "data": {"title": "rate limit"}}', 0),
    ],
)
def test_what_is_a_limit(status, headers, body, seconds):
    """Limits are recognized by status, headers and errors, but never by text in a pull request."""
    assert limits.delay(Response(status, headers, body)) == seconds


def test_a_query_that_is_too_heavy_is_asked_for_less(collect):
    """Smaller pages result in the same facts, which can be replayed."""
    world = compliant.world()
    with GitHub(world) as github:
        whole = collect(github, "whole")
    with GitHub(world, entries=3000) as github:
        smaller = collect(github, "smaller")
        again = collect(github, "smaller", replay=True)
    assert whole.change
    for attempt in (smaller, again):
        assert [
            msgspec.structs.replace(change, at=whole.change[name].at, page=whole.change[name].page)
            for name, change in attempt.change.items()
        ] == list(whole.change.values())
        assert not [gap for gap in attempt.gaps if gap.kind.startswith("change")]


def test_a_query_that_stays_too_heavy_needs_no_permission(collect):
    """If the smallest page is still too large, the gap contains this reason."""
    with GitHub(compliant.world(), entries=10) as github:
        hints = {gap.hint for gap in collect(github).gaps if "Resource limits" in gap.reason}
    assert hints == {"Run the command again later."}


def test_few_ask_at_once(github, tmp_path, monkeypatch):
    """The number of parallel requests does not depend on the number of repositories."""
    compliant.copies(github.world, "my-org/pay", 6)
    monkeypatch.setenv("GITHUB_TOKEN", compliant.ADMINISTRATOR)
    (tmp_path / "auditor.yaml").write_text(
        f"organization: my-org\nsources: {{github: {{repositories: [my-org/*], api_url: '{github.url}'}}}}\n"
    )
    pipeline.collect(
        config.load(tmp_path / "auditor.yaml"),
        auditing.library(),
        as_of=auditing.AS_OF,
        answers=ResponseStore(tmp_path / "answers"),
    )
    assert github.most_concurrent <= 2


def test_a_fine_grained_token_is_not_told_to_get_what_it_cannot(github, collect):
    """Such a token can read neither checks nor rule suites. The hint names a type of token that can."""
    token = "github_pat_" + "f" * 40
    github.world.tokens[token] = Token(token, "ada", permissions={**compliant.READS, "administration": "read"})
    hints = {gap.kind: gap.hint for gap in collect(github, token=token).gaps}
    assert "Use a GitHub App, or a classic token" in hints["branch.reports"]
    assert "Use a GitHub App, or a classic token" in hints["bypass_use"]
    assert "change" not in hints
