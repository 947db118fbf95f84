"""The second audit of an image rests on kept answers, and of what was found before only on what still holds."""

import hashlib
import json

import pytest

from auditor.readers.http.response_store import ResponseStore
from auditor.readers.oci import trusted_root
from auditor.readers.oci.attachments import find_image
from auditor.readers.oci.client import Registry
from auditor.readers.oci.trust import TrustedSigners, load_key
from auditor.readers.oci.verification_cache import VerificationCache
from tests.readers.oci.authority import Authority, sign
from tests.readers.oci.serving import Served
from tests.readers.oci.stores import facts
from tests.readers.oci.writing import CYCLONEDX, ROGUE, TRUST, pem, sbom


@pytest.fixture
def registry():
    served = Served()
    yield served
    served.close()


@pytest.fixture(params=[False, True], ids=["judged anew", "kept"])
def look(request, registry, tmp_path):
    """What is attached to my-app:v1.0, each with whether it holds."""

    def looking(trust=TRUST):
        answers = ResponseStore(tmp_path, own=request.param)
        repository, kept = (
            Registry(registry.name, answers).repository("my-org/my-app"),
            VerificationCache(answers, trust),
        )
        got, _ = facts(find_image(repository, "v1.0", cache=kept), trust, kept)
        return [fact.verified for fact in got.values()]

    return looking


def signed(registry):
    """An image with a signature and an SBOM."""
    shelf = registry.shelf()
    digest = shelf.image("v1.0")
    shelf.sign(digest)
    shelf.attest(digest, CYCLONEDX, sbom(digest))
    return shelf, digest


def test_another_key_counts_at_once(registry, look):
    """In place of the one that was declared."""
    signed(registry)
    assert look() == [True, True]
    assert look(TrustedSigners(keys=[load_key("release", pem(ROGUE))])) == [False, False]


def test_a_tag_that_moved_is_followed(registry, look):
    """The other image has no signature."""
    shelf, _ = signed(registry)
    assert look() == [True, True]
    shelf.image("v1.0", text="another")
    assert look() == []


def test_a_signature_that_is_gone_or_new_is_seen(registry, look):
    """Though the digest is the same."""
    shelf, digest = signed(registry)
    assert look() == [True, True]
    shelf.sign(digest, ROGUE)
    assert look() == [True, False, True]
    del shelf.tags[digest.replace(":", "-") + ".sig"]
    assert look() == [True]


@pytest.mark.parametrize("look", [False], indirect=True, ids=["judged anew"])
def test_a_changed_answer_is_asked_for_anew(registry, look, tmp_path):
    """One whose bytes have another hash is as good as none."""
    signed(registry)
    assert look() == [True, True]
    registry.asked()
    for body in (tmp_path / "bodies").iterdir():
        body.write_bytes(body.read_bytes()[:-1] + b" ")
    assert look() == [True, True]
    assert len([path for path in registry.asked() if "/blobs/" in path]) == 2


def test_a_forged_answer_makes_nothing_hold(registry, look, tmp_path):
    """Whoever writes to the folder can give an answer the hash that it has, and is not the signer."""
    shelf, digest = signed(registry)
    shelf.attest(digest, CYCLONEDX, sbom(digest, components=9), key=ROGUE)
    assert look() == [True, True, False]
    forged = 0
    for record in (tmp_path / "requests").iterdir():
        said = json.loads(record.read_bytes())
        body = (tmp_path / "bodies" / said["sha256"]).read_bytes()
        if b"docker-manifest-digest" in body:
            body = body.replace(b"docker-reference", b"docker-referencE")
            said["sha256"] = hashlib.sha256(body).hexdigest()
            (tmp_path / "bodies" / said["sha256"]).write_bytes(body)
            record.write_text(json.dumps(said))
            forged += 1
    assert forged == 1
    assert look() == [True, True, False]  # the content has another digest than its manifest says, and is asked for anew


def test_another_trusted_root_counts_at_once(registry, look):
    """One that names other authorities, and one whose authority was not in use any more when it signed."""
    toy = Authority()
    shelf = registry.shelf()
    sign(shelf, shelf.image("v1.0"), toy)
    assert look(toy.trust()) == [True]
    assert look(toy.trust(root=Authority("other").trust().root)) != [True]
    ended = toy.document()
    ended["certificateAuthorities"][0]["validFor"]["end"] = "2026-01-02T00:00:00Z"
    assert look(toy.trust(root=trusted_root.parse_trusted_root(json.dumps(ended).encode()))) == [False]
