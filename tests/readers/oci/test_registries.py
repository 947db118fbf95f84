"""Registries and proxies differ from the specification, and their images can be read nevertheless."""

import json

import pytest

from auditor.readers.http import client as http
from auditor.readers.http.errors import RequestError
from auditor.readers.http.response_store import ResponseStore
from auditor.readers.oci.accounts import NO_ACCOUNT, Account
from auditor.readers.oci.attachments import find_image
from auditor.readers.oci.client import Registry
from auditor.readers.oci.login import parse_challenges
from tests.readers.oci.serving import PASSWORD, USER, Served
from tests.servers.github.wire import Answer

NAME = "my-org/my-app"
MEMBER = Account(USER, PASSWORD)


@pytest.fixture
def registry(monkeypatch):
    monkeypatch.setattr(http, "_pause", lambda _: 0)
    server = Served()
    yield server
    server.close()


def repository(registry, folder, account=NO_ACCOUNT):
    return Registry(registry.name, ResponseStore(folder), account).repository(NAME)


@pytest.mark.parametrize(
    ("header", "challenges"),
    [
        ('Basic realm="a, b"', {"basic": {"realm": "a, b"}}),
        (
            'Negotiate, Basic realm="x", BEARER Realm="https://a/token",service=reg,scope="repository:a:pull,push"',
            {
                "negotiate": {},
                "basic": {"realm": "x"},
                "bearer": {"realm": "https://a/token", "service": "reg", "scope": "repository:a:pull,push"},
            },
        ),
        ('Bearer realm = "a\\"b" , service = "c"', {"bearer": {"realm": 'a"b', "service": "c"}}),
        ('Bearer realm="first", Bearer realm="second"', {"bearer": {"realm": "first"}}),
        ("", {}),
    ],
)
def test_several_challenges_are_parsed(header, challenges):
    """A comma separates challenges as well as their parameters."""
    assert parse_challenges(header) == challenges


@pytest.mark.parametrize("other", ["Negotiate", 'Basic realm="registry"', 'Digest realm="x", nonce="y"'])
@pytest.mark.parametrize("is_first", [True, False])
def test_a_token_is_requested_whatever_else_the_registry_offers(registry, tmp_path, other, is_first):
    """Each challenge can have its own header."""
    registry.private = True
    digest = registry.shelf().image("v1.0")
    bearer = f'Bearer realm="http://{registry.giver}/token",service="toy"'
    challenges = (other, bearer) if is_first else (bearer, other)
    respond = registry._registry

    def offer(handler):
        answer = respond(handler)
        if answer.status == 401:
            answer.headers = dict(zip(("WWW-Authenticate", "www-authenticate"), challenges, strict=True))
        return answer

    registry.respond = offer
    assert repository(registry, tmp_path, MEMBER).get_manifest("v1.0").digest == digest


def test_a_password_is_sent_if_the_token_server_is_not_allowed(registry, tmp_path):
    """The registry itself accepts it."""
    digest = registry.shelf().image("v1.0")
    respond = registry._registry

    def offer(handler):
        if handler.headers.get("Authorization", "").startswith("Basic "):
            return respond(handler)
        realm = f"http://localhost:{registry.giver.partition(':')[2]}/token"
        headers = {"WWW-Authenticate": f'Bearer realm="{realm}"', "www-authenticate": "Basic"}
        return Answer(401, headers, b"{}")

    registry.respond = offer
    assert repository(registry, tmp_path, MEMBER).get_manifest("v1.0").digest == digest
    assert registry.tokens == []
    with pytest.raises(RequestError, match="returned status 401"):
        repository(registry, tmp_path / "anonymous").get_manifest("v1.0")


@pytest.mark.parametrize("stated", ["sha256:" + "a" * 64, "sha512:" + "a" * 128, "v1.0"])
def test_a_wrong_digest_header_does_not_matter(registry, tmp_path, stated):
    """For a digest, the content decides."""
    shelf = registry.shelf()
    digest = shelf.image("v1.0")
    media_type, body = shelf.manifests[digest]
    headers = {"Content-Type": media_type, "Docker-Content-Digest": stated}
    registry.faults["/manifests/"] = lambda: Answer(200, headers, body)
    found = repository(registry, tmp_path)
    assert found.get_manifest("v1.0").digest == digest
    assert found.get_manifest(digest).digest == digest
    with pytest.raises(RequestError, match="does not match its digest"):
        found.get_manifest("sha256:" + "a" * 64)


@pytest.mark.parametrize("status", [301, 302, 307, 308])
def test_redirected_manifests_are_read(registry, tmp_path, status):
    """From another server without credentials, but with the accepted types."""
    other = Served()
    try:
        shelf = other.shelf()
        digest = shelf.image("v1.0")
        shelf.sign(digest)
        registry.private = True
        respond = registry._registry

        def redirect(handler):
            answer = respond(handler)
            is_redirected = answer.status != 401 and "/manifests/" in handler.path
            headers = {"Location": f"http://{other.name}{handler.path}"}
            return Answer(status, headers, b"") if is_redirected else answer

        registry.respond, registry.shelves = redirect, other.shelves
        for _ in range(2):  # the second time, the response is unchanged
            found = find_image(repository(registry, tmp_path, MEMBER), "v1.0")
            assert found.manifest.digest == digest
            assert (len(found.attachments), found.errors) == (1, [])
        assert {authorization for _, authorization in other.log} == {""}
    finally:
        other.close()


def test_a_redirect_within_the_registry_keeps_the_credentials(registry, tmp_path):
    """The target needs a token of its own repository."""
    registry.private = True
    digest = registry.shelf("moved/app").image("v1.0")
    registry.faults[f"/{NAME}/"] = lambda: Answer(307, {"Location": "/v2/moved/app/manifests/v1.0"}, b"")
    assert repository(registry, tmp_path, MEMBER).get_manifest("v1.0").digest == digest
    registry.faults[f"/{NAME}/"] = lambda: Answer(307, {"Location": f"/v2/{NAME}/manifests/v1.0"}, b"")
    with pytest.raises(RequestError, match="redirects too many times"):
        repository(registry, tmp_path / "loop", MEMBER).get_manifest("v1.0")


def tag_pages(registry, start, *, size=100, count=2500):
    """Return tags in pages of at most 100, as Quay does."""

    def respond(handler):
        registry.log.append((handler.path, ""))
        query = dict(part.split("=") for part in handler.path.partition("?")[2].split("&") if part)
        if size == 0 and query.get("n") == "1000":
            return Answer(400, {}, b'{"errors": [{"code": "PAGINATION_NUMBER_INVALID"}]}')
        first = int(query.get("next_page", 0))
        tags = [f"v1.{number}" for number in range(first, min(first + (size or 100), count))]
        link = f'<{start}/v2/{NAME}/tags/list?next_page={first + 100}&n=100>; rel="next"'
        headers = {"Link": link} if first + 100 < count else {}
        return Answer(200, headers, json.dumps({"name": NAME, "tags": tags}).encode())

    return respond


@pytest.mark.parametrize("start", ["", "https://127.0.0.1", "http://127.0.0.1"], ids=["path", "https", "http"])
@pytest.mark.parametrize("size", [100, 0], ids=["smaller pages", "size refused"])
def test_thousands_of_tags_are_listed(registry, tmp_path, start, size):
    """In small pages, also if the links have the scheme in front of a proxy."""
    registry.respond = tag_pages(registry, start, size=size)
    tags = repository(registry, tmp_path).list_tags()
    assert len(tags) == len(set(tags)) == 2500
    assert len(registry.log) == 25 + (size == 0)
