"""What real cosign 2.5.0 and 3.1.1 wrote is found and verified, whichever of them it was (fixtures/registry/cosign)."""

import pytest

from auditor.readers.oci.attachments import find_image
from tests.readers.oci.stores import BUILDER, GOLDEN, Stored, facts, refs, trust

CASES = {
    "cosign2-good": {"provenance": [], "storage": "tag"},
    "cosign3-good": {"provenance": [], "storage": "bundle"},
    "cosign2-seed": {
        "provenance": ["its predicate contains another statement instead of the content"],
        "storage": "tag",
    },
    "cosign3-seed": {
        "provenance": [
            "its predicate contains another statement instead of the content",
            "its predicate is empty",
        ],
        "storage": "bundle",
    },
}


def image(case):
    repository = Stored(GOLDEN / case)
    return repository, refs(GOLDEN / case)["tags"][f"pre-{case}"]


@pytest.mark.parametrize("case", CASES)
def test_what_cosign_wrote_is_verified(case):
    """One signature, a whole SBOM, and provenance with the problems that it has: in the storage of that version."""
    repository, digest = image(case)
    found = find_image(repository, digest)
    got, gaps = facts(found, trust("release"))
    assert [platform.name for platform in found.platforms] == ["linux/amd64", "linux/arm64"]
    assert gaps == []
    assert {(fact.verified, fact.signer, fact.on, fact.storage) for fact in got.values()} == {
        (True, "release", digest, CASES[case]["storage"])
    }
    signatures = [fact for identity, fact in got.items() if "/signature/" in identity]
    statements = [fact for identity, fact in got.items() if "/attestation/" in identity]
    assert len(signatures) == 1
    [sbom] = [statement for statement in statements if statement.predicate == "sbom"]
    assert (sbom.problems, sbom.components, sbom.described) == ([], 3, digest)
    provenance = [statement for statement in statements if statement.predicate == "provenance"]
    assert sorted(problem for statement in provenance for problem in statement.problems) == CASES[case]["provenance"]
    if case.endswith("good"):
        assert (provenance[0].builder, provenance[0].source, provenance[0].commits) == (
            BUILDER,
            "github.com/my-org/my-app",
            ["c" * 40],
        )


@pytest.mark.parametrize("case", CASES)
def test_of_another_signer_nothing_holds(case):
    """With the key of somebody else every item is there and none is verified."""
    repository, digest = image(case)
    got, gaps = facts(find_image(repository, digest), trust("rogue"))
    assert got
    assert gaps == []
    assert {(fact.verified, fact.fault, fact.signer) for fact in got.values()} == {
        (False, "it was not created by a trusted signer", "")
    }


@pytest.mark.parametrize(
    ("case", "refused", "kinds"),
    [
        ("cosign2-good", "{}.sig", {"image_signature"}),
        ("cosign2-good", "{}.att", {"image_attestation"}),
        ("cosign3-good", "{}", {"image_signature", "image_attestation"}),
        ("cosign3-good", "referrers", {"image_signature", "image_attestation"}),
    ],
)
def test_a_place_that_is_not_shown_is_a_gap(case, refused, kinds):
    """It is not empty; what lies elsewhere is found."""
    repository, digest = image(case)
    repository.refused.add(refused.format(digest.replace(":", "-")))
    got, gaps = facts(find_image(repository, digest), trust("release"))
    assert {gap.kind for gap in gaps} == kinds
    assert {gap.path for gap in gaps} == {"organization/image/r"}
    assert all(fact.verified for fact in got.values())
