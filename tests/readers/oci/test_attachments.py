"""Signatures and attestations are found wherever a tool stores them, and one that cannot be read hides no other."""

import json

import pytest

from auditor.readers.http.errors import RequestError
from auditor.readers.oci import attachments
from auditor.readers.oci.attachments import find_image
from auditor.readers.oci.facts import verify_attachment
from auditor.readers.oci.verification_cache import NO_CACHE
from tests.readers.oci.stores import facts
from tests.readers.oci.writing import CYCLONEDX, EMPTY, MANIFEST, SLSA, TRUST, Shelf, provenance, sbom


class Partial(Shelf):
    """A repository in which some digests, tags and lists cannot be read."""

    refused: set[str] = set()

    def get_manifest(self, reference):
        return super().get_manifest(self._check(reference))

    def get_blob(self, digest):
        return super().get_blob(self._check(digest))

    def list_referrers(self, digest):
        yield from super().list_referrers(self._check(digest, "referrers"))

    def _check(self, reference, kind=""):
        if (kind or reference) in self.refused:
            raise RequestError(f"{reference[:12]} returned status 500.", status=500)
        return reference


def refer(shelf, digest, suffix):
    """Convert the manifest under a tag of cosign 2 to a referrer, as with `--registry-referrers-mode=oci-1-1`."""
    tag = digest.replace(":", "-") + suffix
    manifest = json.loads(shelf.manifests[shelf.tags.pop(tag)][1])
    manifest["config"] = shelf.keep("application/vnd.dev.cosign.artifact.sig.v1+json", {})
    manifest["subject"] = {"mediaType": MANIFEST, "digest": digest, "size": 1}
    shelf.referring.setdefault(digest, []).append({"digest": shelf.put(MANIFEST, manifest), "artifactType": EMPTY})


def read(shelf, digest, **options):
    got, gaps = facts(find_image(shelf, digest, **options), TRUST)
    return list(got.values()), [(gap.kind, gap.reason) for gap in gaps]


def test_referrers_in_the_format_of_cosign_2_are_read():
    """Several signatures can be in one manifest."""
    shelf = Shelf(lists=True)
    digest = shelf.image("v1.0")
    shelf.sign(digest)
    shelf.attest(digest, SLSA, provenance())
    refer(shelf, digest, ".sig")
    refer(shelf, digest, ".att")
    found, gaps = read(shelf, digest)
    assert gaps == []
    assert [(fact.verified, fact.storage) for fact in found] == [(True, "bundle")] * 2
    assert [hasattr(fact, "predicate") for fact in found] == [False, True]


def test_an_unreadable_referrer_does_not_hide_the_others():
    """Neither does unreadable content, an entry without a digest, or a deleted referrer."""
    shelf = Partial(lists=True)
    digest = shelf.image("v1.0")
    for number in range(4):
        shelf.bundle(digest, SLSA, provenance(run=f"run-{number}"))
    first, second, third, _ = (descriptor["digest"] for descriptor in shelf.referring[digest])
    content = json.loads(shelf.manifests[second][1])["layers"][0]["digest"]
    shelf.refused = {first, content}
    del shelf.manifests[third]
    shelf.referring[digest].insert(0, {"digest": "sha256:ABC"})
    found, gaps = read(shelf, digest)
    assert [fact.invocation for fact in found] == ["run-3"]
    reasons = [
        "The list of referrers has an entry without a digest.",
        f"{first[:12]} returned status 500.",
        f"{content[:12]} returned status 500.",
        "The registry lists a referrer that it does not have.",
    ]
    assert gaps == [(kind, reason) for kind in ("image_signature", "image_attestation") for reason in reasons]


@pytest.mark.parametrize("refused", ["referrers", "tag"])
def test_the_list_and_the_fallback_index_do_not_hide_each_other(refused):
    """A client that does not use the list writes the index, although the registry supports the list."""
    shelf = Partial(lists=False)
    digest = shelf.image("v1.0")
    shelf.bundle(digest, SLSA, provenance(run="index"))
    shelf.lists = True
    shelf.referring[digest] = []
    shelf.bundle(digest, SLSA, provenance(run="list"))
    shelf.refused = {"referrers" if refused == "referrers" else digest.replace(":", "-")}
    found, gaps = read(shelf, digest)
    assert [fact.invocation for fact in found] == ["index" if refused == "referrers" else "list"]
    assert [kind for kind, _ in gaps] == ["image_signature", "image_attestation"]


def test_a_registry_with_server_errors_is_not_asked_for_each_referrer(monkeypatch):
    """Every request takes several attempts. Different errors are summarized."""
    shelf = Partial(lists=True)
    digest = shelf.image("v1.0")
    for number in range(20):
        shelf.bundle(digest, SLSA, provenance(run=f"run-{number}"))
    shelf.refused = {descriptor["digest"] for descriptor in shelf.referring[digest]}
    requests = []
    monkeypatch.setattr(shelf, "_check", lambda *names: requests.append(names[0]) or Partial._check(shelf, *names))
    _, gaps = read(shelf, digest)
    assert len(shelf.refused.intersection(requests)) == attachments.MAX_SERVER_ERRORS
    assert len(gaps) == 2 * attachments.MAX_SERVER_ERRORS
    monkeypatch.setattr(attachments, "MAX_SERVER_ERRORS", 100)
    _, gaps = read(shelf, digest)
    assert len(gaps) == 2 * (attachments.MAX_REASONS + 1)
    assert gaps[-1] == ("image_attestation", "15 more errors occurred while reading attachments.")


def test_an_unreadable_layer_does_not_hide_the_others():
    """An attestation that cannot be read says nothing about signatures."""
    shelf = Partial()
    digest = shelf.image("v1.0")
    for number in range(3):
        shelf.attest(digest, SLSA, provenance(run=f"run-{number}"))
    manifest = json.loads(shelf.manifests[shelf.tags[digest.replace(":", "-") + ".att"]][1])
    shelf.refused = {manifest["layers"][1]["digest"]}
    found, gaps = read(shelf, digest)
    assert [fact.invocation for fact in found] == ["run-0", "run-2"]
    assert [kind for kind, _ in gaps] == ["image_attestation"]


@pytest.mark.parametrize("stored_as", ["layers", "referrers"])
def test_an_image_can_have_hundreds_of_attestations(stored_as):
    """A pipeline adds one each day. Beyond the limit, the latest layers are read."""
    shelf = Shelf(lists=True)
    digest = shelf.image("v1.0")
    for number in range(150):
        add = shelf.attest if stored_as == "layers" else shelf.bundle
        add(digest, SLSA, provenance(run=f"run-{number}"))
    found, gaps = read(shelf, digest)
    assert (len(found), gaps) == (150, [])


def test_the_limit_is_a_gap(monkeypatch):
    """For the kind of facts that can be missing."""
    monkeypatch.setattr(attachments, "MAX_LAYERS", 2)
    monkeypatch.setattr(attachments, "MAX_REFERRERS", 2)
    shelf = Shelf(lists=True)
    digest = shelf.image("v1.0")
    for number in range(3):
        shelf.attest(digest, SLSA, provenance(run=f"layer-{number}"))
        shelf.bundle(digest, SLSA, provenance(run=f"referrer-{number}"))
    found, gaps = read(shelf, digest)
    assert [fact.invocation for fact in found] == ["layer-1", "layer-2", "referrer-0", "referrer-1"]
    assert [kind for kind, _ in gaps] == ["image_signature", "image_attestation", "image_attestation"]
    assert "has 3 layers, more than the limit of 2" in gaps[1][1]
    assert gaps[0][1] == "3 manifests refer to the image, more than the limit of 2."


def test_verified_content_is_not_kept_in_memory():
    """The result is the same as without `verify`."""
    shelf = Shelf()
    digest = shelf.image("v1.0")
    shelf.sign(digest)
    shelf.attest(digest, CYCLONEDX, sbom(digest))
    found = find_image(
        shelf, digest, verify=lambda request, digests: verify_attachment(request, digests, TRUST, NO_CACHE)
    )
    assert [attachment.data for attachment in found.attachments] == [b"", b""]
    assert facts(found, TRUST) == facts(find_image(shelf, digest), TRUST)
