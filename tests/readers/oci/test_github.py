"""Attestations that are stored only at GitHub, read from a registry, an API and a storage server on this machine."""

import base64
import json
import os
import shutil
import threading
from unittest import mock
from urllib.parse import parse_qsl, urlsplit

import pytest
from cryptography.hazmat.primitives.asymmetric import ec

from auditor import collect, config
from auditor.collectors.github import Config
from auditor.collectors.github.attestations import _Owner
from auditor.evidence import encode
from auditor.evidence.consistency import inconsistencies
from auditor.evidence.context import CollectContext
from auditor.model.configuration import Scope
from auditor.readers.http.response_store import ResponseStore
from auditor.readers.oci.snappy import decompress
from auditor.readers.oci.strict_json import InvalidContent
from auditor.runs.bundle import replay as bundle_replay
from auditor.runs.trace.image_page import trace_image
from tests import auditing
from tests.readers.oci.authority import DER, ISSUER, WORKFLOW, Authority
from tests.readers.oci.serving import Served
from tests.readers.oci.writing import BUNDLE, CYCLONEDX, SLSA, V1, encoded, envelope, provenance, sbom, statement
from tests.servers.github.wire import Answer, listen

TOKEN, SIGNATURE = "token-for-the-api-only", "signature-of-the-link"
ATTESTED, TRUE, COMPLETE = (
    f"attestations.{name}" for name in ("running_images_attested", "provenance_true", "sbom_complete")
)
BUILDER = provenance()["runDetails"]["builder"]["id"]
JOB = """on: push
jobs:
  build:
    runs-on: ubuntu-24.04
    steps:
      - uses: actions/attest@v4
        with: {subject-name: "%s", subject-digest: "${{ steps.push.outputs.digest }}"}
"""


def compressed(data):
    """Return a Snappy block with one literal. The data must have between 128 and 16383 bytes."""
    return bytes([len(data) & 0x7F | 0x80, len(data) >> 7, 61 << 2]) + (len(data) - 1).to_bytes(2, "little") + data


class World:
    """An image, and GitHub with its own Sigstore instance: it has timestamps and no transparency log."""

    def __init__(self, folder):
        self.folder, self.registry, self.authority = folder, Served(), Authority()
        self.shelf = self.registry.shelf()
        self.digest = self.shelf.image("latest")
        self.image = f"{self.registry.name}/my-org/my-app"
        self.stored, self.blobs, self.responses = {}, {}, {}
        self.log = {"api": [], "storage": []}
        self.owner = "Organization"
        self.servers = [listen(self._api), listen(self._storage)]
        self.api, self.storage = (f"http://127.0.0.1:{server.server_port}" for server in self.servers)
        for server in self.servers:
            threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
        self.trust(self.authority)

    def trust(self, authority):
        """Write a trusted root like `gh attestation trusted-root`: the public instance, and the private one."""
        private = authority.document() | {"tlogs": [], "timestampAuthorities": [authority.stamps()]}
        (self.folder / "root.jsonl").write_text(f"{json.dumps(Authority().document())}\n{json.dumps(private)}\n")

    def bundle(self, kind, predicate, digest, **leaf):
        key = ec.generate_private_key(ec.SECP256R1())
        signed = envelope(statement(digest, kind, predicate, version=V1), key)
        stamp = json.loads(self.authority.stamp(base64.b64decode(signed["signatures"][0]["sig"])))
        material = {
            "certificate": {"rawBytes": base64.b64encode(self.authority.leaf(key, **leaf).public_bytes(DER)).decode()},
            "timestampVerificationData": {"rfc3161Timestamps": [{"signedTimestamp": stamp["SignedRFC3161Timestamp"]}]},
        }
        return {"mediaType": BUNDLE, "verificationMaterial": material, "dsseEnvelope": signed}

    def attest(self, kind, *, digest="", about="", predicate=None, inline=False, **leaf):
        """Store an attestation at GitHub."""
        digest = digest or self.digest
        good = sbom(digest) if kind == CYCLONEDX else provenance()
        bundle = self.bundle(kind, good if predicate is None else predicate, about or digest, **leaf)
        path = f"/attestations/1/{len(self.blobs)}.json.sn"
        self.blobs[path] = compressed(encoded(bundle))
        entry = {"bundle": bundle if inline else None, "bundle_url": f"{self.storage}{path}?sig={SIGNATURE}"}
        self.stored.setdefault(digest, []).append(entry)

    def attest_both(self, **options):
        self.attest(SLSA, **options)
        self.attest(CYCLONEDX, **options)

    def _api(self, handler):
        """Return one attestation on each page."""
        self.log["api"].append((handler.path, handler.headers.get("Authorization", "")))
        url = urlsplit(handler.path)
        path, after = url.path, int(dict(parse_qsl(url.query)).get("after", 0))
        start, _, digest = path.partition("/attestations/")
        if digest and start in self.responses:
            status, body = self.responses[start]
            return Answer(status, {}, encoded(body))
        entries = self.stored.get(digest, [])[after:]
        if entries and start.startswith(("/repos/", "/users/" if self.owner == "User" else "/orgs/")):
            link = {"Link": f'<{self.api}{path}?after={after + 1}>; rel="next"'} if entries[1:] else {}
            return Answer(200, link, encoded({"attestations": entries[:1]}))
        if path == "/repos/my-org/my-app" and "settings" not in self.responses:
            return Answer(200, {}, encoded({"full_name": "my-org/my-app", "owner": {"type": self.owner}}))
        return Answer(404, {}, encoded({"message": "Not Found"}))

    def _storage(self, handler):
        self.log["storage"].append((handler.path, handler.headers.get("Authorization", "")))
        path, _, query = handler.path.partition("?")
        is_allowed = query == f"sig={SIGNATURE}" and path in self.blobs
        return Answer(200, {}, self.blobs[path]) if is_allowed else Answer(403, {}, b"<Error/>")

    def collect(self, *, replay=False, signer=None, **sources):
        signer = signer or {"issuer": ISSUER, "identity": WORKFLOW}
        all_sources = {
            "registry": {"images": [f"{self.image}:latest"], "trusted_root": "root.jsonl"},
            "github": {"repositories": ["my-org/my-app"], "api_url": self.api},
        } | sources
        settings = {
            "organization": "my-org",
            "scope": {"signers": [{"name": "release", **signer}], "builders": [BUILDER]},
            "sources": {name: options for name, options in all_sources.items() if options},
        }
        (self.folder / "auditor.yaml").write_text(json.dumps(settings))
        answers = ResponseStore(self.folder / "answers", replay=replay, now=auditing.AS_OF)
        configuration = config.load(self.folder / "auditor.yaml")
        with mock.patch.dict(os.environ, GITHUB_API_URL=self.api):
            evidence = collect.collect(configuration, auditing.library(), as_of=auditing.AS_OF, answers=answers)
        assert not list(inconsistencies(evidence))
        return evidence

    def requested(self):
        return [path for path, _ in self.log["api"] if "/attestations/" in path]


@pytest.fixture
def world(tmp_path, monkeypatch):
    monkeypatch.setenv("GITHUB_TOKEN", TOKEN)
    monkeypatch.setenv("DOCKER_CONFIG", str(tmp_path))
    created = World(tmp_path)
    yield created
    created.registry.close()
    for server in created.servers:
        server.shutdown()
        server.server_close()


def statuses(evidence):
    """Return the statuses for the presence of attestations, the provenance and the SBOM."""
    found = {result.control: result.status for result in auditing.judge(evidence).results}
    return [found[control] for control in (ATTESTED, TRUE, COMPLETE)]


def gaps(evidence):
    return [gap for gap in evidence.gaps if gap.kind.startswith("image_attestation")]


@pytest.mark.parametrize(("inline", "owner"), [(False, "Organization"), (True, "Organization"), (False, "User")])
def test_attestations_at_github_count(world, inline, owner):
    """Bundles on all pages are verified, whether the list contains them or links to them."""
    world.owner = owner
    world.attest_both(inline=inline)
    assert statuses(world.collect()) == ["pass"] * 3
    assert [path.split("/")[1] for path in world.requested()] == ["users" if owner == "User" else "orgs"] * 2
    assert len(world.log["storage"]) == (0 if inline else 2)


def test_result_and_trace_state_that_admission_controllers_cannot_read_them(world):
    """A passed result must not suggest that a cluster can verify the attestations."""
    world.attest_both()
    evidence = world.collect()
    (result,) = [result for result in auditing.judge(evidence).results if result.control == ATTESTED]
    assert "SBOM and provenance only at GitHub (not readable by admission controllers)" in result.about
    page = trace_image(evidence, result.subject, evidence.image[result.subject])
    assert str(page).count("by release (only at GitHub, not readable by admission controllers)") == 2


def test_credentials_stay_where_they_belong(world):
    """The token goes only to the API, and the signature of a link reaches neither evidence nor recorded responses."""
    world.attest_both()
    evidence = world.collect()
    assert all(TOKEN in header for _, header in world.log["api"])
    assert [header for _, header in world.log["storage"]] == ["", ""]
    recorded = b"".join(path.read_bytes() for path in (world.folder / "answers").rglob("*") if path.is_file())
    assert b".json.sn" in recorded
    assert SIGNATURE.encode() not in recorded + encode(evidence)


def test_recorded_responses_give_the_same_facts(world):
    """A replay sends no request, and a second audit does not download the bundles again."""
    world.attest_both()
    first = dict(world.collect().image_attestation)
    assert dict(world.collect().image_attestation) == first
    requests = len(world.log["api"])
    assert dict(world.collect(replay=True).image_attestation) == first
    assert (len(first), len(world.log["api"]), len(world.log["storage"])) == (2, requests, 2)


def test_evidence_bundle_is_compared_with_its_responses(world):
    """`auditor verify` finds the same attestations in the responses, and notices if their list is missing."""
    world.attest_both()
    (world.folder / bundle_replay.EVIDENCE).write_bytes(encode(world.collect()))
    (world.folder / bundle_replay.FILES).mkdir()
    for name in ("auditor.yaml", "root.jsonl"):
        shutil.copy(world.folder / name, world.folder / bundle_replay.FILES)
    result = bundle_replay.replay(world.folder)
    assert (result.error, result.examples, result.not_compared) == ("", [], [])
    for path in (world.folder / "answers" / "requests").iterdir():
        if "/attestations/sha256" in path.read_text():
            path.unlink()
    assert bundle_replay.replay(world.folder).unexplained > 0


def test_earlier_recording_keeps_its_result(world):
    """Responses without a list of attestations give the result of the registry."""
    world.collect()
    for path in (world.folder / "answers" / "requests").iterdir():
        if "/attestations/" in path.read_text():
            path.unlink()
    evidence = world.collect(replay=True)
    assert (statuses(evidence)[0], gaps(evidence)) == ("fail", [])


@pytest.mark.parametrize(
    ("options", "expected"),
    [
        (
            {"identity": "https://github.com/other/app/.github/workflows/x.yml@refs/heads/main"},
            ["fail", "not_applicable"],
        ),
        ({"about": "sha256:" + "b" * 64}, ["fail", "not_applicable"]),
        ({"predicate": {}}, ["pass", "fail"]),
    ],
    ids=["other workflow", "other image", "empty"],
)
def test_github_is_not_trusted_for_the_content(world, options, expected):
    """A bundle that GitHub lists for the digest is verified like one in a registry."""
    world.attest(CYCLONEDX)
    world.attest(SLSA, **options)
    assert statuses(world.collect())[:2] == expected


def test_image_without_attestations_fails(world):
    """Status 404 means that there are none."""
    evidence = world.collect()
    assert (statuses(evidence)[0], gaps(evidence)) == ("fail", [])


def test_private_instance_needs_its_trusted_root(world):
    """With the root of another instance, the result is unknown and names the next step."""
    world.attest_both()
    world.trust(Authority())
    evidence = world.collect()
    assert statuses(evidence) == ["unknown"] * 3
    assert all("gh attestation trusted-root" in gap.hint for gap in gaps(evidence))


@pytest.mark.parametrize(
    ("responses", "text"),
    [
        (
            {"/repos/my-org/my-app": (403, {"message": "Resource not accessible by integration"})},
            "Grant the token the permission Attestations: read.",
        ),
        ({"settings": None}, "status 404"),
        ({"/orgs/my-org": (200, {"attestations": None})}, "not a list"),
        ({"/orgs/my-org": (200, {"attestations": [{"bundle": None}]})}, "link to a bundle"),
    ],
    ids=["no permission", "repository not visible", "no list", "no bundle"],
)
def test_unreadable_list_is_unknown(world, responses, text):
    """An empty list of the organization does not prove that there are no attestations."""
    world.responses = responses
    evidence = world.collect()
    (gap,) = gaps(evidence)
    assert (statuses(evidence), text in gap.reason + gap.hint) == (["unknown"] * 3, True)


def test_token_for_one_repository_reads_its_list(world):
    """The list of the organization is not necessary if the repository has the name of the image."""
    world.attest_both()
    world.responses = {"/orgs/my-org": (403, {"message": "Resource not accessible by integration"})}
    assert statuses(world.collect()) == ["pass"] * 3


@pytest.mark.parametrize(
    "content", [None, b"\x05\x00a", compressed(b"x" * 200)], ids=["missing", "cut off", "not JSON"]
)
def test_unreadable_bundle_is_unknown(world, content):
    """The other bundle is still read, and the reason does not contain the signature of the link."""
    world.attest_both()
    path = next(iter(world.blobs))
    world.blobs.pop(path) if content is None else world.blobs.update({path: content})
    evidence = world.collect()
    assert (statuses(evidence)[0], len(evidence.image_attestation)) == ("unknown", 1)
    assert SIGNATURE.encode() not in encode(evidence)


def test_public_server_cannot_link_to_this_machine(world):
    """The link is rejected before a request is sent."""
    context = CollectContext(world.folder, auditing.AS_OF, Scope(), answers=ResponseStore(world.folder, offline=True))
    owner = _Owner("my-org", [], Config(), context)
    assert "internal address" in owner._find_link_problem(f"{world.storage}/bundle")


def test_attestations_of_each_platform_count(world):
    """An SBOM for each platform covers the image index."""
    platforms = {name: world.shelf.image(text=name) for name in ("linux/amd64", "linux/arm64")}
    world.attest(SLSA, digest=world.shelf.index("latest", platforms))
    for digest in platforms.values():
        world.attest(CYCLONEDX, digest=digest)
    assert statuses(world.collect()) == ["pass"] * 3


def test_attestation_in_both_locations_is_that_of_the_registry(world):
    """With `push-to-registry`, GitHub has a copy. If the registry has both attestations, GitHub is not contacted."""
    world.attest_both(inline=True)

    def push(entry):
        layer = world.shelf.keep(BUNDLE, dict(reversed(entry["bundle"].items())))
        manifest = world.shelf.put("application/vnd.oci.image.manifest.v1+json", {"layers": [layer]})
        world.shelf.referring.setdefault(world.digest, []).append({"digest": manifest})

    push(world.stored[world.digest][0])
    evidence = world.collect()
    storage = {found.predicate: found.storage for found in evidence.image_attestation.values()}
    assert (storage, len(evidence.image_attestation)) == ({"provenance": "bundle", "sbom": "github"}, 2)
    assert [image.only_at_github for image in evidence.image.values()] == [["sbom"]]
    push(world.stored[world.digest][1])
    world.log["api"].clear()
    assert (statuses(world.collect()), world.requested()) == (["pass"] * 3, [])


def test_github_is_not_contacted_for_other_signers(world):
    """An attestation of GitHub Actions cannot count if only another issuer is trusted."""
    world.attest_both()
    evidence = world.collect(signer={"issuer": "https://gitlab.com", "identity": WORKFLOW})
    assert (statuses(evidence)[0], world.requested()) == ("fail", [])


def test_without_the_source_github_a_workflow_makes_the_result_unknown(world):
    """The registry alone gives a failure, unless a workflow shows that GitHub has the attestation."""
    world.attest_both()
    assert statuses(world.collect(github=None))[0] == "fail"
    workflow = world.folder / ".github" / "workflows" / "build.yml"
    workflow.parent.mkdir(parents=True)
    workflow.write_text(JOB % world.image)
    evidence = world.collect(github=None, github_actions={"path": ".github/workflows"})
    assert (statuses(evidence), [gap.unconfigured for gap in gaps(evidence)]) == (["unknown"] * 3, [True])


@pytest.mark.parametrize(
    ("block", "content"),
    [
        (b"\x00", b""),
        (b"\x07\x04ab\x05\x02", b"abababa"),
        (b"\x05\x08abc\x06\x03\x00", b"abcab"),
        (b"\x04\x08abc\x03\x02\x00\x00\x00", b"abcb"),
    ],
)
def test_snappy_copies_are_expanded(block, content):
    """Copies have offsets of one, two or four bytes, and can overlap their source."""
    assert decompress(block, 100) == content


@pytest.mark.parametrize("block", [b"", b"\x04\x01\x01", b"\x01\x04ab", b"\x03\x04ab", b"\x05\x00a\x01", b"\xff\x7f"])
def test_invalid_snappy_block_is_rejected(block):
    """Wrong sizes and offsets, missing bytes and content above the limit are errors."""
    with pytest.raises(InvalidContent):
        decompress(block, 100)
