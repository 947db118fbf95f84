"""The client against a server that is not GitHub."""

import threading
import time
from concurrent.futures import ThreadPoolExecutor

import pytest

from auditor.errors import UsageError
from auditor.readers.http import authentication, client, transport
from auditor.readers.http.errors import RequestError, TransportError
from auditor.readers.http.pagination import next_page_url
from auditor.readers.http.response_store import StoredResponse as Kept
from tests.readers.http import registry as other
from tests.readers.http.registry import BLOB, HANG_UP, TAGS, Exchange, Registry
from tests.servers.github.wire import Answer


@pytest.fixture
def registry():
    server = Registry()
    yield server
    server.close()


@pytest.fixture
def ask(registry, tmp_path):
    """`ask()` makes a client; all keep their answers in one folder."""
    return lambda login=None, **settings: other.client(registry, tmp_path, login, **settings)


@pytest.fixture(autouse=True)
def _impatient(monkeypatch):
    monkeypatch.setattr(client, "_pause", lambda _: 0)


def tags(asking, path=f"{TAGS}?n=2"):
    return [tag for answer in asking.pages(path) for tag in asking.decode(answer)["tags"]]


def test_a_registry_is_read_with_a_token_page_by_page(registry, ask):
    """One token serves all pages, the password is seen only by the host that gives it out, and the links of the pages are paths."""
    assert tags(ask()) == registry.tags
    assert len(registry.asked(registry.realm)) == 1
    assert registry.asked(registry.url) == [
        f"{TAGS}?n=2",
        f"{TAGS}?n=2",
        f"{TAGS}?last=v2&n=2",
        f"{TAGS}?last=v4&n=2",
    ]
    assert all(sent.startswith("Basic") == path.startswith(registry.realm) for _, path, sent in registry.log if sent)


def test_a_login_that_is_refused_is_an_answer(registry, ask):
    """A registry says 401 of single repositories: that ends no run."""
    got = ask(Exchange("wrong"))
    assert [got.get(TAGS).status for _ in range(2)] == [401, 401]


def test_a_token_that_is_refused_ends_the_run(registry, ask):
    """Where one token is for everything, the message says where it came from and does not repeat it."""
    with pytest.raises(UsageError, match="the registry rejected the credentials in REGISTRY_TOKEN") as caught:
        ask(other.token_for(registry)).get(TAGS)
    assert "secret-token" not in str(caught.value) + caught.value.hint


@pytest.mark.parametrize(
    "error",
    [Answer(503, {}, b"busy"), Answer(500, {}, b""), HANG_UP],
    ids=["503", "500", "hangs up"],
)
def test_a_server_that_stumbles_is_asked_again(registry, ask, error):
    """Twice is no loss, and what it said then is not kept."""
    registry.ordered = [error] * 2
    asking = ask()
    assert tags(asking) == registry.tags
    assert tags(ask(replay=True)) == registry.tags


def test_a_server_that_stays_down_is_unanswered(registry, ask):
    """After some attempts, with the reason: what it answers, or that it closes the connection."""
    registry.ordered = [Answer(503, {}, b"")] * client.ATTEMPTS
    with pytest.raises(RequestError, match=r"the registry repeatedly returned status 503 for /v2/my-org/app/tags/list"):
        ask().get(TAGS)
    registry.ordered = [HANG_UP] * client.ATTEMPTS
    with pytest.raises(RequestError, match=r"127\.0\.0\.1:\d+ did not respond to .* \(ConnectionError\)") as caught:
        ask().get(TAGS)
    assert "sources.registry.url" in caught.value.hint
    assert registry.ordered == []


@pytest.mark.parametrize("status", [429, 503])
def test_a_limit_is_waited_for_as_long_as_it_says(registry, ask, status):
    """By all threads: nobody asks meanwhile."""
    asking = ask()
    asking.get(TAGS)
    registry.ordered = [Answer(status, {"Retry-After": "1"}, b"")]
    begun = time.monotonic()
    with ThreadPoolExecutor(4) as pool:
        assert {answer.status for answer in pool.map(asking.get, [f"{TAGS}?n={n}" for n in range(1, 5)])} == {200}
    assert 0.9 < time.monotonic() - begun < 10


@pytest.mark.parametrize("said", ["3600", "99999999999999999999", "1e400", "Fri, 31 Dec 2099 23:59:59 GMT"])
def test_a_limit_that_lasts_ends_the_asking(registry, ask, said):
    """However long the server says."""
    asking = ask()
    registry.ordered = [Answer(429, {"Retry-After": said}, b"")]
    for _ in range(2):
        with pytest.raises(RequestError, match="The rate limit of the registry is exceeded until"):
            asking.get(TAGS)
    assert len(registry.log) == 1


def test_few_ask_at_once(registry, ask):
    """However many threads there are."""
    asking, registry.slow = ask(), 0.02
    with ThreadPoolExecutor(12) as pool:
        list(pool.map(asking.get, [f"{TAGS}?n={n}" for n in range(1, 25)]))
    assert registry.most_concurrent == client.MAX_CONCURRENT


def test_a_blob_lies_elsewhere(registry, ask):
    """Its host is asked without credentials, once: a digest stays what it is."""
    path, digest = "/v2/my-org/app/blobs", "sha256:" + "0" * 64
    assert [ask().download(path, digest).body for _ in range(2)] == [BLOB, BLOB]
    assert [sent for _, place, sent in registry.log if place.startswith(registry.storage)] == [""]


def test_a_list_with_its_own_way_to_the_next_page(registry, ask):
    """A cluster gives a token in the body, gocdnext an offset: the collector says how it goes on."""
    asking = ask()

    def following(answer):
        found = asking.decode(answer)["tags"]
        return f"?n=1&last={found[0]}" if found else ""

    pages = list(asking.pages(f"{TAGS}?n=1", following))
    assert [asking.decode(page)["tags"] for page in pages] == [["v1"], ["v2"], ["v3"], ["v4"], ["v5"], []]


def test_the_same_answer_again_is_kept_once(registry, ask, tmp_path):
    """Its time is the later one."""
    for day in ("24", "25"):
        ask(now=f"2026-11-{day}T14:30:00Z").get(TAGS)
        [record] = (tmp_path / "requests").iterdir()
        assert f'"given":"2026-11-{day}' in record.read_text()
    registry.tags.pop()
    ask(now="2026-11-26T14:30:00Z").get(TAGS)
    assert ask(replay=True).get(TAGS).body.count(b"v") == len(registry.tags)


def test_a_next_page_on_another_server_is_not_asked_for(registry, ask):
    """Credentials would go there."""
    for place in (f"{registry.storage}/v2/x", f"{registry.storage}/v2/x".removeprefix("http:")):
        pages = ask().pages(TAGS, lambda _, place=place: place)
        next(pages)
        with pytest.raises(RequestError, match="another server"):
            next(pages)
    assert registry.asked(registry.storage) == []


@pytest.mark.parametrize(
    ("header", "address"),
    [
        ('</v2/_catalog?last=b&n=2>; rel="next"', "/v2/_catalog?last=b&n=2"),
        ('<https://x/1>; rel="prev", <https://x/3>; rel="next", <https://x/9>; rel="last"', "https://x/3"),
        ('<https://x/3>; title="more"; rel=next', "https://x/3"),
        ('<https://x/3>; rel="nextish"', ""),
        ("", ""),
    ],
)
def test_the_next_page_in_a_header(header, address):
    """As registries, GitHub and others write it."""
    assert next_page_url(Kept("GET /", 200, b"", {"link": header})) == address


def test_an_answer_is_bounded_in_size_and_time(registry, ask, monkeypatch):
    """A server that drips or pours does not hold the run, nor one that does so on the way to another place."""
    monkeypatch.setattr(transport, "PATIENCE", 0.2)
    for status in (200, 302):
        registry.ordered = [Answer(status, {"Location": "/"}, b"x" * 5000, drip=0.01)]
        begun = time.monotonic()
        with pytest.raises(RequestError, match="incomplete after"):
            ask().get(TAGS)
        assert time.monotonic() - begun < 5
    monkeypatch.setattr(transport, "MAX_BYTES", 1000)
    registry.ordered = [Answer(200, {}, b"x" * 5000)]
    with pytest.raises(RequestError, match="larger than"):
        ask().get(TAGS)


def test_who_stops_does_not_wait(registry, ask):
    """Once the run is stopped, who waits for a limit wakes, and nothing more is asked."""
    registry.ordered = [Answer(429, {"Retry-After": "60"}, b"")]
    asking = ask()
    threading.Timer(0.3, asking.stopped.set).start()
    with pytest.raises(RequestError, match="interrupted"):
        asking.get(TAGS)
    assert len(registry.log) == 1


def test_credentials_do_not_come_from_netrc(registry, ask, tmp_path, monkeypatch):
    """Who asks as a stranger is one."""
    (tmp_path / "netrc").write_text("machine 127.0.0.1 login ana password secret\n")
    monkeypatch.setenv("NETRC", str(tmp_path / "netrc"))
    assert ask(authentication.ANONYMOUS).get(TAGS).status == 401
    assert registry.log[0][2] == ""


@pytest.mark.parametrize(
    ("scheme", "slow", "failure"), [("https", 0, "SSLError"), ("http", 0.5, "ReadTimeout"), ("http", 0, "")]
)
def test_the_message_says_what_went_wrong_on_the_way(registry, monkeypatch, scheme, slow, failure):
    """A server without TLS, one that is silent, and one that answers."""
    monkeypatch.setattr(transport, "TIMEOUT", 0.2)
    registry.slow = slow
    sending = transport.HttpTransport(registry.url.replace("http", scheme, 1), authentication.ANONYMOUS)
    try:
        assert sending.send("GET", TAGS, {}).status == 401
        said = ""
    except TransportError as error:
        said = str(error)
    assert f"({failure})" in said if failure else not said


def test_a_proxy_is_told_the_whole_address(registry, monkeypatch):
    """Both are servers of this test."""
    for name, value in {"http_proxy": registry.url, "no_proxy": ""}.items():
        monkeypatch.setenv(name, value)
        monkeypatch.setenv(name.upper(), value)
    registry.ordered = [Answer(200, {}, b"{}")]
    asking = transport.HttpTransport(f"{registry.storage}/base/", authentication.ANONYMOUS)
    assert asking.send("GET", "/v2/a b?n=1", {}).status == 200
    assert [path for _, path, _ in registry.log] == [f"{registry.url}{registry.storage}/base/v2/a%20b?n=1"]


HOOK = "/hooks/s3cret"


def test_what_changes_something_is_sent_and_not_kept(registry, ask, tmp_path):
    """With its body, and the same answer is asked for anew."""
    registry.ordered = [Answer(201, {}, b"made"), Answer(202, {}, b"")]
    asking = ask()
    assert asking.send("POST", HOOK, {"text": "x"}).body == b"made"
    assert asking.send("POST", HOOK, {"text": "x"}).status == 202
    assert not list(tmp_path.rglob("*.json"))


@pytest.mark.parametrize(("method", "sent"), [("POST", 1), ("PATCH", 3)])
@pytest.mark.parametrize("error", [Answer(502, {}, b""), HANG_UP], ids=["502", "hangs up"])
def test_what_may_have_arrived_is_sent_again_only_if_that_does_no_harm(registry, ask, method, sent, error):
    """A second POST would leave a second comment."""
    registry.ordered = [error] * 2 + [Answer(200, {}, b"")]
    try:
        status = ask().send(method, HOOK, {}).status
    except RequestError:
        status = 0
    assert len(registry.log) == sent
    assert status == (200 if method == "PATCH" else error.status)


def test_what_a_limit_kept_out_is_sent_again(registry, ask):
    """A POST too: nobody took it in."""
    registry.ordered = [Answer(429, {"Retry-After": "1"}, b""), Answer(200, {}, b"")]
    assert ask().send("POST", HOOK, {}).status == 200
    assert len(registry.log) == 2


@pytest.mark.parametrize("status", [301, 302, 307, 308])
def test_what_is_sent_follows_no_redirect(registry, ask, status):
    """Neither the body nor a credential goes anywhere else."""
    registry.ordered = [Answer(status, {"Location": f"{registry.storage}/elsewhere"}, b"")]
    got = ask(other.token_for(registry)).send("POST", HOOK, {"text": "x"})
    assert got.status == status
    assert [path for _, path, _ in registry.log] == [registry.url + HOOK]


@pytest.mark.parametrize(
    "error",
    [HANG_UP, Answer(503, {}, b""), Answer(429, {"Retry-After": "4000"}, b"")],
    ids=["hangs up", "503", "429"],
)
def test_an_address_that_is_a_secret_stands_in_no_message(registry, error):
    """Whoever reads a log could use it."""
    registry.ordered = [error] * client.ATTEMPTS
    server = client.Server(registry.url, "the receiver", option="NOTIFY_URL", has_secret_url=True)
    asking = client.Client(
        server, authentication.ANONYMOUS, None, lambda: transport.HttpTransport(server.url, authentication.ANONYMOUS)
    )
    with pytest.raises(RequestError) as caught:
        asking.send("PATCH", HOOK, {})
    assert "the receiver" in str(caught.value)
    assert not any(part in str(caught.value) + caught.value.hint for part in ("s3cret", "127.0.0.1"))
