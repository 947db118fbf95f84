"""SBOMs in the format SPDX 3, whose elements refer to each other."""

import json

import pytest

from auditor.readers.oci.facts import read_predicate

DIGEST, OTHER = "sha256:" + "a" * 64, "sha256:" + "b" * 64
SPDX_3 = "https://spdx.dev/Document/v3"
HASH = {"type": "Hash", "algorithm": "sha256", "hashValue": DIGEST.removeprefix("sha256:")}
PACKAGE_URL = f"pkg:oci/my-app@{DIGEST.replace(':', '%3A')}?repository_url=ghcr.io/my-org/my-app"
LIBRARY = {"type": "software_Package", "spdxId": "urn:library", "name": "library"}
FILE = {"type": "software_File", "spdxId": "urn:file", "name": "main.py"}


def document(*elements, root=None, **image):
    """Return a document with an SBOM that describes an image."""
    return {
        "@context": "https://spdx.org/rdf/3.0.1/spdx-context.jsonld",
        "@graph": [
            {"type": "CreationInfo", "@id": "_:creation", "specVersion": "3.0.1"},
            {"type": "SpdxDocument", "spdxId": "urn:document", "rootElement": ["urn:sbom"]},
            {"type": "software_Sbom", "spdxId": "urn:sbom", "rootElement": ["urn:image"]} if root is None else root,
            {"type": "software_Package", "spdxId": "urn:image", "name": "my-app"} | image,
            *elements,
        ],
    }


@pytest.mark.parametrize("predicate_type", [SPDX_3, "https://spdx.dev/Document"])
@pytest.mark.parametrize(
    "image",
    [
        {"software_packageVersion": DIGEST},
        {"software_packageUrl": PACKAGE_URL},
        {"verifiedUsing": [{"type": "Hash", "algorithm": "sha1", "hashValue": "c" * 40}, HASH]},
        {"externalIdentifier": [{"externalIdentifierType": "packageUrl", "identifier": PACKAGE_URL}]},
    ],
)
def test_the_described_image_is_found(predicate_type, image):
    """In each field that can contain its digest. The image itself is not a component."""
    content = read_predicate(predicate_type, document(LIBRARY, FILE, **image), [DIGEST])
    assert (content.predicate, content.problems) == ("sbom", [])
    assert (content.components, content.described) == (2, DIGEST)


def test_a_document_can_describe_the_image_in_other_ways():
    """Directly, with a relationship, or as text."""
    relationship = {
        "type": "Relationship",
        "from": "urn:document",
        "relationshipType": "describes",
        "to": ["urn:image"],
    }
    direct = {"type": "SpdxDocument", "spdxId": "urn:second", "rootElement": ["urn:image", "urn:missing", 7]}
    for root in (relationship, direct):
        described = document(LIBRARY, root=root, software_packageVersion=DIGEST)
        assert read_predicate(SPDX_3, described, [DIGEST]).problems == []
        assert read_predicate(SPDX_3, json.dumps(described), [DIGEST]).problems == []


@pytest.mark.parametrize(
    ("predicate", "problems"),
    [
        (document(LIBRARY), ["it does not specify which image it describes"]),
        (document(LIBRARY, software_packageVersion=OTHER), [f"it describes another image: {OTHER}"]),
        (document(software_packageVersion=DIGEST), ["it lists no components"]),
        (document(FILE, software_packageVersion=DIGEST), ["none of its components is a package"]),
        (
            document(LIBRARY, externalIdentifier=[{"identifier": f"gitoid:blob:{OTHER}"}]),
            ["it does not specify which image it describes"],
        ),
        ({"@context": "x", "@graph": []}, ["it is not valid SPDX in JSON format"]),
        (
            {"@graph": [1, None, {"rootElement": {}}]},
            ["it lists no components", "it does not specify which image it describes"],
        ),
    ],
    ids=["no digest", "other image", "empty", "only files", "ID of a file", "no elements", "invalid"],
)
def test_incomplete_documents_are_reported(predicate, problems):
    """As with SPDX 2 and CycloneDX."""
    assert read_predicate(SPDX_3, predicate, [DIGEST]).problems == problems


def test_elements_can_refer_to_each_other():
    """A cycle ends."""
    cycle = {"type": "software_Sbom", "spdxId": "urn:sbom", "rootElement": ["urn:document", "urn:sbom", "urn:image"]}
    assert (
        read_predicate(SPDX_3, document(LIBRARY, root=cycle, software_packageVersion=DIGEST), [DIGEST]).problems == []
    )
