"""The page of an image: its path from the registry to the change, with each gap and how to fill it."""

import msgspec
import pytest

from auditor.model import Gap
from auditor.runs.trace.html import render
from auditor.runs.trace.image_page import trace_image
from auditor.runs.trace.images import find_images, match_images
from tests.runs.trace import images

GOOD = (images.signature(), images.sbom(), images.provenance())


def sections(evidence, identity=images.ID):
    """Return the page as section -> [(state, text, fills)]."""
    page = trace_image(evidence, identity, find_images(evidence)[identity])
    return {
        section.title: [(line.state, line.text, line.fix) for line in section.statements] for section in page.sections
    }


def states(lines):
    return [state for state, _, _ in lines]


def test_complete_trace():
    """The page contains the digest, tag, signature, SBOM, commit, pull request with reviewers, and pipelines with
    approval gates."""
    page = sections(images.evidence(*GOOD))
    assert page["Image"][0][1] == images.DIGEST
    assert page["Tag"] == [("pass", "v1.4.0 refers to this image", "")]
    assert page["Signatures"] == [("pass", "signature by release (cosign 2 format)", "")]
    assert [text.partition(" by ")[0] for _, text, _ in page["Attestations"]] == [
        "SBOM with 412 components",
        "provenance",
    ]
    assert ("", f"commit {images.MERGED}", "") in page["Built from"]
    assert [(state, text.partition(", merged")[0]) for state, text, _ in page["Approved"]] == [
        ("pass", "#12, by example-bo, approved by example-dina")
    ]
    assert page["Released by"][0][1].startswith("my-org/pay#release: build (builds, publishes), trivy-image (scans)")
    assert page["Released by"][1][1] == "my-org/pay#prod/deploy-prod deploys to prod after approve-prod (3 approvals)"


def test_image_that_only_files_refer_to():
    """A reference in a file does not prove that the image runs."""
    [chart, runs] = sections(images.evidence(*GOOD))["Runs"]
    assert chart[1] == "my-org/pay/charts/pay"
    assert runs[0] == "unknown" and runs[2]
    assert sections(images.evidence(*GOOD, observed=True))["Runs"][1][0] == "pass"


@pytest.mark.parametrize(
    ("tagged", "state"), [("", "fail"), (images.ARM, "fail"), (None, "unknown"), (images.DIGEST, "pass")]
)
def test_tag_that_moved(tagged, state):
    """Deleted and moved tags are known. If the tag could not be read, the page has a gap with the reason."""
    gap = Gap("image.tagged", images.ID, "the registry did not answer", "test.unread", hint="ask again")
    [line] = sections(images.evidence(tagged=tagged, gaps=(gap,)))["Tag"]
    assert line[0] == state
    assert ("the registry did not answer" in line[1], line[2] == "ask again") == (tagged is None, tagged is None)


def test_invalid_signatures_and_attestations():
    """The page contains the reason: another key, only one platform, an untrusted signer or an empty predicate."""
    page = sections(
        images.evidence(
            images.signature(verified=False, signer="", fault="none of the declared signers made it"),
            images.signature(on=images.ARM),
            images.signature(signer="", identity="eve"),
            images.provenance(problems=["its predicate is empty"], commits=[]),
        )
    )
    assert sorted(text.partition("format")[2] for _, text, _ in page["Signatures"]) == [
        "): its signer eve is not in scope.signers",
        "): none of the declared signers made it",
        ", only for linux/arm64)",
    ]
    assert states(page["Attestations"]) == ["fail"]
    assert states(page["Approved"]) == ["unknown"]


def test_missing_and_unreadable_signatures():
    """If the registry has none, this is known. If a location could not be read, it is a gap."""
    assert sections(images.evidence())["Signatures"] == [("fail", "There is no signature", "")]
    gap = Gap("image_signature", images.ID, "403 Forbidden", "test.unread", hint="a token that may read")
    assert sections(images.evidence(gaps=(gap,)))["Signatures"] == [
        ("unknown", "It is unknown whether there are signatures: 403 Forbidden", "a token that may read")
    ]
    assert states(sections(images.evidence(images.signature(), gaps=(gap,)))["Signatures"]) == ["pass", "unknown"]


def test_signature_that_could_not_be_verified():
    """The gap says what is needed."""
    name = f"{images.ID}/ImageSignature/0"
    gap = Gap("image_signature.verified", name, "nobody declares who signs", "test.unread", hint="declare its signer")
    signature = images.signature(verified=None, fault="nobody declares who signs", signer="")
    [line] = sections(images.evidence(signature, gaps=(gap,)))["Signatures"]
    assert line == (
        "unknown",
        "signature (cosign 2 format): nobody declares who signs",
        "declare its signer",
    )


def test_commit_without_a_known_change():
    """It may be older than the audit period, or GitHub was not read."""
    unknown = images.provenance(commits=["c" * 40])
    evidence = images.evidence(unknown)
    assert "2026-10-27 to 2026-11-24" in sections(evidence)["Approved"][0][2]
    alone = msgspec.structs.replace(evidence, readable=[kind for kind in evidence.readable if kind != "change"])
    assert sections(alone)["Approved"][0][2] == "Add a `github` source to auditor.yaml."


def test_deployment_without_known_gates():
    """If everything was read, no approval is required. If a gate may be missing, this is unknown."""
    job = "my-org/pay#prod/deploy-prod"
    evidence = images.evidence(*GOOD)
    jobs = dict(evidence.job) | {job: msgspec.structs.replace(evidence.job[job], gates=[])}
    assert sections(msgspec.structs.replace(evidence, job=jobs))["Released by"][1][0] == "fail"
    gap = Gap("gate", "my-org/pay#prod", "the file cannot be read", "test.unread")
    lost = msgspec.structs.replace(evidence, job=jobs, gaps=[gap])
    assert sections(lost)["Released by"][1][0] == "unknown"


def test_image_without_registry_data():
    """The page has gaps instead of the missing data."""
    [identity] = match_images(find_images(images.demo()), "envoy")
    page = sections(images.demo(), identity)
    assert {title for title, lines in page.items() if "unknown" in states(lines)} == set(page)


@pytest.mark.parametrize(
    "name",
    ["ghcr.io/my-org/pay", "pay", "pay:v1.4.0", "my-org/pay:v1.4.0", images.DIGEST, images.DIGEST[:14], "v1.4.0"],
)
def test_image_names(name):
    """An image can be given by its repository, tag or digest, by the end of one of these, or by a part."""
    two = find_images(images.evidence())
    assert images.ID in match_images(two, name)
    assert match_images(two, "ay") != [] and match_images(two, "other") == []


def test_page_escapes_untrusted_text():
    """Text from a registry or a signer is neither markup nor a link."""
    hostile = '<script>alert(1)</script>"\u202e'
    provenance = images.provenance(invocation='https://x/"><script>', builder=hostile, commits=[])
    evidence = images.evidence(provenance, images.signature(verified=False, fault=hostile), tag="v1")
    html = render(trace_image(evidence, images.ID, find_images(evidence)[images.ID]))
    assert "<script" not in html and "\u202e" not in html
    assert 'href="https://x/%22%3E%3Cscript%3E"' in html
