"""A registry is asked as it wants to be, and believed only in what its digests prove."""

import base64
import json
import os
import re

import pytest

from auditor.readers.http import client as http
from auditor.readers.http.address import is_internal
from auditor.readers.http.errors import RequestError, TransportError
from auditor.readers.http.response_store import ResponseStore
from auditor.readers.oci import accounts, attachments, client
from auditor.readers.oci.accounts import NO_ACCOUNT, Account
from auditor.readers.oci.attachments import find_image
from auditor.readers.oci.client import Registry
from auditor.readers.oci.login import Host, Login
from tests.readers.oci.serving import IDENTITY, PASSWORD, USER, Served
from tests.readers.oci.stores import facts
from tests.readers.oci.writing import CYCLONEDX, INDEX, SLSA, TRUST, digest_of, provenance, sbom
from tests.servers.github.wire import Answer

MEMBER = Account(USER, PASSWORD)


@pytest.fixture
def served():
    made = []

    def serve(**how):
        made.append(Served(**how))
        return made[-1]

    yield serve
    for item in made:
        item.close()


@pytest.fixture(autouse=True)
def _impatient(monkeypatch):
    monkeypatch.setattr(http, "_pause", lambda _: 0)


def filled(registry, *, lists=True):
    """An image with one signature and one attestation in each storage."""
    shelf = registry.shelf(lists=lists)
    digest = shelf.image("v1.0")
    shelf.sign(digest)
    shelf.attest(digest, CYCLONEDX, sbom(digest))
    shelf.bundle(digest)
    shelf.bundle(digest, SLSA, provenance())
    return digest


def look(registry, folder, account=NO_ACCOUNT, reference="v1.0", host=None, **how):
    """(how many signatures and attestations hold, reasons of gaps)"""
    asked = Registry(registry.name, ResponseStore(folder, **how), account, host)
    got, gaps = facts(find_image(asked.repository("my-org/my-app"), reference), TRUST)
    return sum(fact.verified for fact in got.values()), [gap.reason for gap in gaps]


@pytest.mark.parametrize("lists", [True, False], ids=["lists referrers", "lists none"])
def test_both_storages_are_read(served, tmp_path, lists):
    """With and without a list of referrers; the second time nothing is downloaded and what is there costs a 304 each."""
    registry = served()
    digest = filled(registry, lists=lists)
    assert look(registry, tmp_path) == (4, [])
    first = registry.asked()
    assert len(first) == len(set(first))
    assert look(registry, tmp_path) == (4, [])
    tag = digest.replace(":", "-")
    again = registry.asked()
    assert not [path for path in again if "/blobs/" in path]
    assert {
        f"/v2/my-org/my-app/{path}" for path in ("manifests/v1.0", f"manifests/{tag}.sig", f"manifests/{tag}.att")
    } <= {*again}


def test_a_token_is_shown_to_the_registry_alone(served, tmp_path):
    """One token for each repository; the password goes to who gives tokens out, and nothing to where content lies."""
    registry = served(private=True, moved=True)
    filled(registry)
    assert look(registry, tmp_path, MEMBER) == (4, [])
    assert len(registry.tokens) == 1
    assert {sent.split()[0] for _, sent in registry.log if sent} == {"Bearer"}


def test_an_identity_token_is_exchanged(served, tmp_path):
    """As `az acr login` leaves one."""
    registry = served(private=True)
    filled(registry)
    assert look(registry, tmp_path, Account("<token>", IDENTITY, is_token=True)) == (4, [])


@pytest.mark.parametrize(
    "account", [NO_ACCOUNT, Account(USER, "wrong"), Account(problem="The Docker configuration is not valid JSON.")]
)
def test_who_may_not_look_finds_no_absence(served, tmp_path, account):
    """It is unread, with the next step, and no secret in it."""
    registry = served(private=True)
    filled(registry)
    with pytest.raises(RequestError) as caught:
        look(registry, tmp_path, account)
    assert caught.value.status == 401
    assert account.problem in caught.value.hint
    assert "wrong" not in caught.value.reason + caught.value.hint


def test_credentials_go_to_no_other_host(served, tmp_path):
    """Another token server is only asked for an anonymous token, unless the configuration contains it."""
    registry = served(private=True)
    filled(registry)
    registry.realm = f"http://localhost:{registry.giver.partition(':')[2]}/token"
    with pytest.raises(RequestError) as caught:
        look(registry, tmp_path, MEMBER)
    assert "set `tokens: localhost` in `sources.registry.hosts`" in caught.value.hint
    assert {sent for _, sent in registry.tokens} == {""}
    assert look(registry, tmp_path, MEMBER, host=Host(tokens="localhost")) == (4, [])


@pytest.mark.parametrize("account", [NO_ACCOUNT, MEMBER, Account("<token>", IDENTITY, is_token=True)])
def test_public_images_need_no_configured_token_server(served, tmp_path, account):
    """Any token server is asked for an anonymous token. It receives no credentials."""
    registry = served(private=True)
    registry.grants_anonymous = True
    filled(registry)
    registry.realm = f"http://localhost:{registry.giver.partition(':')[2]}/token"
    assert look(registry, tmp_path, account) == (4, [])
    assert {sent for _, sent in registry.tokens} == {""}
    assert not any(IDENTITY in path for path, _ in registry.tokens)


def test_public_registries_name_no_internal_token_servers(served):
    """No request is sent to them."""
    registry = served(private=True)
    login = Login("https://registry.example.com", NO_ACCOUNT, Host())
    login.authorization("/v2/my-org/my-app/manifests/v1")
    with pytest.raises(TransportError, match="is in an internal network"):
        login.renew("/v2/my-org/my-app/manifests/v1", f'Bearer realm="http://{registry.giver}/token"')
    assert registry.tokens == []


@pytest.mark.parametrize(
    ("host", "expected"),
    {"127.0.0.1": True, "localhost": True, "10.0.0.1": True, "fd00::1": True, "::1": True, "ghcr.io": False}.items(),
)
def test_internal_addresses(host, expected):
    assert is_internal(host) == expected


def page():
    return Answer(200, {"Content-Type": "text/html"}, b"<html>log in</html>")


def status(number, **headers):
    return lambda: Answer(number, headers, b"{}")


@pytest.mark.parametrize(
    "fault",
    [page, *(status(code) for code in (303, 400, 404, 405, 406, 501)), lambda: Answer(200, {}, b'{"manifests": []}')],
)
def test_registries_without_a_list_say_so_in_many_ways(served, tmp_path, fault):
    """Then the tag that stands in for it is read."""
    registry = served()
    filled(registry, lists=False)
    registry.faults["/referrers/"] = fault
    assert look(registry, tmp_path) == (4, [])


@pytest.mark.parametrize("number", [401, 403, 500])
@pytest.mark.parametrize(
    ("place", "left", "gaps"), [("/referrers/", 2, 2), (".sig", 3, 1), (".att", 3, 1)], ids=["list", "sig", "att"]
)
def test_a_refused_place_is_not_empty(served, tmp_path, place, left, gaps, number):
    """What lies elsewhere counts, and what may lie there is a gap."""
    registry = served()
    filled(registry)
    registry.faults[place] = status(number)
    holds, reasons = look(registry, tmp_path)
    assert (holds, len(reasons)) == (left, gaps)
    assert all(f"returned status {number}" in reason for reason in reasons)


def listing(entries, **headers):
    body = json.dumps({"mediaType": INDEX, "manifests": entries}).encode()
    return lambda: Answer(200, {"Content-Type": INDEX, **headers}, body)


@pytest.mark.parametrize(
    ("fault", "reason"),
    [
        (listing([], Link='</v2/my-org/my-app/referrers/x?n=1>; rel="next"'), "more than 20 pages"),
        (listing([], Link='<http://127.0.0.2/v2/x>; rel="next"'), "to another server"),
        (listing([{"digest": "sha256:ABC"}]), "without a digest"),
        (listing([{"digest": "sha256:" + "e" * 64}]), "lists a referrer that it does not have"),
    ],
)
def test_a_list_that_cannot_be_true_is_unread(served, tmp_path, monkeypatch, fault, reason):
    """Paging without end, to another server, and entries that lead nowhere: gaps of both kinds."""
    monkeypatch.setattr(http, "MAX_PAGES", 20)
    registry = served()
    filled(registry)
    registry.faults["/referrers/"] = fault
    holds, reasons = look(registry, tmp_path)
    assert holds == 2
    assert len(reasons) == 2
    assert all(reason in text for text in reasons)


def test_what_is_not_what_its_digest_says_does_not_count(served, tmp_path):
    """Neither a manifest nor content, and no other image by a digest."""
    registry = served()
    digest = filled(registry)
    shelf = registry.shelves["my-org/my-app"]
    envelope = next(blob_digest for blob_digest, data in shelf.blobs.items() if data.startswith(b'{"payloadType'))
    shelf.blobs[envelope] = shelf.blobs[envelope].replace(b"payloadType", b"payloadtype")
    holds, [reason] = look(registry, tmp_path)
    assert (holds, reason.partition(" ")[2]) == (3, "does not match its digest.")
    shelf.blobs[envelope] = shelf.blobs[envelope].replace(b"payloadtype", b"payloadType")
    assert look(registry, tmp_path) == (4, [])  # it is asked for again
    shelf.manifests[digest] = INDEX, b"{}"
    with pytest.raises(RequestError, match="does not match its digest"):
        look(registry, tmp_path / "new", reference=digest)


@pytest.mark.parametrize(
    ("body", "reason"),
    [
        (b'{"manifests": [], "layers": []}', "an image or an image index"),
        (b'{"mediaType": "%b", "layers": []}' % INDEX.encode(), "an image or an image index"),
        (b'{"layers": [], "layers": []}', "duplicate key"),
        (b"[" * 100_000, "is not a valid manifest"),
        (b'{"a": "' + b"x" * 5_000_000 + b'"}', "more than the limit of 4194304"),
    ],
    ids=["both", "other type", "key twice", "deep", "large"],
)
def test_a_manifest_that_can_be_read_in_two_ways_is_unread(served, tmp_path, body, reason):
    """And one that is none, or too large."""
    registry = served()
    filled(registry)
    registry.faults["/manifests/v1.0"] = lambda: Answer(200, {"Docker-Content-Digest": digest_of(body)}, body)
    with pytest.raises(RequestError, match=reason):
        look(registry, tmp_path)


def test_what_does_not_fit_is_unread(served, tmp_path, monkeypatch):
    """What was read until then counts."""
    monkeypatch.setattr(attachments, "MAX_TOTAL", 2000)
    registry = served()
    filled(registry)
    holds, reasons = look(registry, tmp_path)
    assert 0 < holds < 4
    assert reasons
    assert all("More than 2000 bytes are attached" in reason for reason in reasons)


def test_a_registry_that_is_down_is_asked_once(served, tmp_path):
    """Not for every place of every image again."""
    registry = served()
    registry.close()
    asked = Registry(registry.name, ResponseStore(tmp_path))
    for number in range(3):
        with pytest.raises(RequestError, match="could not be reached"):
            find_image(asked.repository(f"my-org/app-{number}"), "v1.0")
        assert asked._last_error is not None


def test_answers_are_replayed_without_the_registry(served, tmp_path):
    """By the name of the registry: another may have an image of the same name."""
    registry = served()
    filled(registry)
    look(registry, tmp_path)
    registry.asked()
    assert look(registry, tmp_path, replay=True) == (4, [])
    assert registry.asked() == []
    registry.name = "127.0.0.1:1"
    with pytest.raises(RequestError, match=re.escape("do not contain 127.0.0.1:1/v2/my-org/my-app/manifests/v1.0")):
        look(registry, tmp_path, replay=True)


def found(registry, folder, digest):
    """What an audit finds of an image that is named by its digest."""
    return find_image(Registry(registry.name, ResponseStore(folder)).repository("my-org/my-app"), digest)


def test_an_unchanged_image_costs_a_question_for_each_place(served, tmp_path):
    """Where signatures and attestations can lie; what has a digest stays as it is."""
    registry = served()
    digest = filled(registry)
    first = found(registry, tmp_path, digest)
    registry.asked()
    assert [attachment.data for attachment in found(registry, tmp_path, digest).attachments] == [
        attachment.data for attachment in first.attachments
    ]
    tag = digest.replace(":", "-")
    places = [f"manifests/{tag}.sig", f"manifests/{tag}.att", f"referrers/{digest}", f"manifests/{tag}"]
    assert registry.asked() == [f"/v2/my-org/my-app/{location}" for location in places]


@pytest.mark.parametrize("status", [404, 403])
def test_an_image_that_is_gone_is_not_one_without_signatures(served, tmp_path, status):
    """Though its manifest was read before: what was attached to it went with it, or is not shown any more."""
    registry = served()
    digest = filled(registry)
    assert found(registry, tmp_path, digest) is not None
    registry.faults["/"] = lambda: Answer(status, {}, b"{}")
    if status == 404:
        assert found(registry, tmp_path, digest) is None
    else:
        with pytest.raises(RequestError, match="returned status 403"):
            found(registry, tmp_path, digest)


def owned(registry, owners, *, lists):
    """An image with a bundle for each of the names, by name."""
    held = {}
    for name in owners:
        shelf = registry.shelf(name, lists=lists)
        held[name] = shelf.image("v1.0", text=name)
        shelf.bundle(held[name])
    return held


def attached_to(asked, held):
    return {name: len(find_image(asked.repository(name), digest).attachments) for name, digest in held.items()}


def test_a_registry_without_lists_is_not_asked_for_them_for_ever(served, tmp_path):
    """For an owner it is asked a few times, and a replay finds the same in any order."""
    registry = served()
    held = owned(registry, [f"my-org/app-{number}" for number in range(6)], lists=False)
    other = owned(registry, ["other/app"], lists=True)
    asked = Registry(registry.name, ResponseStore(tmp_path))
    assert set(attached_to(asked, held | other).values()) == {1}
    lists = [path for path in registry.asked() if "/referrers/" in path]
    assert len([path for path in lists if "/my-org/" in path]) == client.MAX_MISSING_LISTS
    assert len([path for path in lists if "/other/" in path]) == 1
    again = ResponseStore(tmp_path, used={})
    attached_to(Registry(registry.name, again), held | other)
    for response in again.used.values():  # what a run that is kept holds of them
        ResponseStore(tmp_path / "run").save(
            http.StoredResponse(response.request, response.status, again.read_body(response), response.headers)
        )
    for folder in (tmp_path, tmp_path / "run"):
        replayed = Registry(registry.name, ResponseStore(folder, replay=True))
        assert set(attached_to(replayed, dict(reversed((held | other).items()))).values()) == {1}


@pytest.mark.parametrize("first", [[], ["my-org/lists"]], ids=["says so of images", "has lists too"])
def test_a_registry_that_may_have_lists_is_asked_each_time(served, tmp_path, first):
    """One that knows no such image says so in JSON; and one that had a list for one image has them for others."""
    registry = served()
    held = owned(registry, first, lists=True)
    held |= owned(registry, [f"my-org/app-{number}" for number in range(5)], lists=False)
    if not first:
        registry.faults["/referrers/"] = lambda: Answer(404, {}, b'{"errors": [{"code": "NAME_UNKNOWN"}]}')
    assert set(attached_to(Registry(registry.name, ResponseStore(tmp_path)), held).values()) == {1}
    assert len([path for path in registry.asked() if "/referrers/" in path]) == len(held)


def configured(folder, **said):
    (folder / "config.json").write_text(json.dumps(said))
    return accounts.Accounts({"DOCKER_CONFIG": str(folder), "HOME": str(folder)}).find("https://ghcr.io")


PACKED = base64.b64encode(f"{USER}:{PASSWORD}".encode()).decode()


@pytest.mark.parametrize(
    ("entry", "expected"),
    [
        ({"ghcr.io": {"auth": PACKED}}, MEMBER),
        ({"https://ghcr.io/v2/": {"username": USER, "password": PASSWORD}}, MEMBER),
        ({"ghcr.io": {"identitytoken": IDENTITY}}, Account("<token>", IDENTITY, is_token=True)),
        ({"ghcr.io.evil.example": {"auth": PACKED}}, NO_ACCOUNT),
        ({"ghcr.io": {}}, NO_ACCOUNT),
        ({"ghcr.io": {"auth": "%"}}, Account(problem="The credentials in the Docker configuration are invalid.")),
    ],
)
def test_docker_s_configuration_is_read(tmp_path, entry, expected):
    """Under each name that docker gives a registry, and under no other."""
    assert configured(tmp_path, auths=entry) == expected
    assert PASSWORD not in repr(expected)


def program(folder, name, text):
    (folder / f"docker-credential-{name}").write_text(f"#!/bin/sh\nread host\n{text}\n")
    (folder / f"docker-credential-{name}").chmod(0o755)


def test_programs_for_credentials_are_asked(tmp_path, monkeypatch):
    """That of the registry before the one for all; a broken one is named, and what it prints is not."""
    monkeypatch.setenv("PATH", f"{tmp_path}{os.pathsep}{os.environ['PATH']}")
    program(tmp_path, "own", f'echo "{{\\"Username\\": \\"$host\\", \\"Secret\\": \\"{PASSWORD}\\"}}"')
    program(tmp_path, "empty", "echo credentials not found in native keychain; exit 1")
    program(tmp_path, "broken", f"echo {PASSWORD}; exit 3")
    program(tmp_path, "chatty", f"echo {PASSWORD}")
    stored = {"auths": {"ghcr.io": {"auth": PACKED}}}
    assert configured(tmp_path, credHelpers={"ghcr.io": "own"}, credsStore="broken") == Account("ghcr.io", PASSWORD)
    assert configured(tmp_path, credsStore="empty", **stored) == NO_ACCOUNT
    assert configured(tmp_path, credsStore="broken").problem == "docker-credential-broken failed with exit code 3."
    assert configured(tmp_path, credsStore="chatty").problem.endswith("returned no credentials.")
    assert configured(tmp_path, credsStore="gone").problem.endswith("could not be started.")
    assert configured(tmp_path, credsStore="../own").problem.endswith("an invalid name for a credential helper.")
