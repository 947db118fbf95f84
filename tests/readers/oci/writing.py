"""Create images with signatures and attestations like cosign, also ones that cosign refuses to create.

    shelf = Shelf("ghcr.io/my-org/pay")
    digest = shelf.image("v1.0.0")
    shelf.sign(digest)                                    # a tag `.sig`, like cosign 2
    shelf.attest(digest, CYCLONEDX, sbom(digest))         # a tag `.att`
    shelf.bundle(digest, SIGNATURE_TYPE, {})              # a bundle, like cosign 3
    shelf.answers()                                       # the responses of the registry, for answers.yaml

Keys and signatures are always the same.
"""

import base64
import hashlib
import json
from typing import Any

from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec

from auditor.readers.http.response_store import StoredResponse
from auditor.readers.oci.models import Manifest
from auditor.readers.oci.trust import TrustedSigners, load_key
from auditor.readers.oci.verification import ENVELOPE, IN_TOTO, SIGNATURE_TYPE, SIMPLE_SIGNING
from tests.servers.github.wire import Answer as Wire

INDEX = "application/vnd.oci.image.index.v1+json"
MANIFEST = "application/vnd.oci.image.manifest.v1+json"
BUNDLE = "application/vnd.dev.sigstore.bundle.v0.3+json"
EMPTY = "application/vnd.oci.empty.v1+json"
CYCLONEDX = "https://cyclonedx.org/bom"
SLSA = "https://slsa.dev/provenance/v1"
V01, V1 = "https://in-toto.io/Statement/v0.1", "https://in-toto.io/Statement/v1"
BUILDER = "https://gocdnext.example.com/builders/gocdnext-agent"
BUILD_TYPE = "https://gocdnext.example.com/builds/buildx@v1"
SOURCE = "https://github.com/my-org/my-app"
COMMIT = "c" * 40
RELEASE, ROGUE = ec.derive_private_key(2026, ec.SECP256R1()), ec.derive_private_key(666, ec.SECP256R1())


def pem(key: Any = RELEASE) -> bytes:
    """Return the public key in the format of `cosign.pub`."""
    form = serialization.PublicFormat.SubjectPublicKeyInfo
    return key.public_key().public_bytes(serialization.Encoding.PEM, form)


TRUST = TrustedSigners(keys=[load_key("release", pem())])


def sbom(digest: str, *, components: int = 3, **changed: Any) -> dict:
    """Return an SBOM of an image in CycloneDX format."""
    listed = [{"type": "library", "name": f"part-{n}", "version": "1.0"} for n in range(components)]
    described = {"type": "container", "name": "my-app", "version": digest}
    return {
        "bomFormat": "CycloneDX",
        "specVersion": "1.6",
        "metadata": {"component": described},
        "components": listed,
    } | changed


def provenance(
    *,
    builder: str = BUILDER,
    source: str = SOURCE,
    commit: str = COMMIT,
    build_type: str = BUILD_TYPE,
    run: str = "run-7",
) -> dict:
    """Return SLSA provenance, version 1. Empty arguments are omitted, except the source, which is empty then."""
    resolved = [{"uri": f"git+{source}", "digest": {"gitCommit": commit}}] if commit else []
    return {
        "buildDefinition": {
            "buildType": build_type,
            "externalParameters": {"source": source, "ref": COMMIT},
            "resolvedDependencies": resolved,
        },
        "runDetails": {"builder": {"id": builder} if builder else {}, "metadata": {"invocationId": run}},
    }


def signature(key: Any, data: bytes) -> str:
    made = key.sign(data, ec.ECDSA(hashes.SHA256(), deterministic_signing=True))
    return base64.b64encode(made).decode()


def statement(digest: str, kind: str, predicate: Any, *, version: str = V01, name: str = "my-app") -> bytes:
    subject = [{"name": name, "digest": {"sha256": digest.removeprefix("sha256:")}}]
    return encoded({"_type": version, "predicateType": kind, "subject": subject, "predicate": predicate})


def envelope(
    payload: bytes, key: Any = RELEASE, *, kind: str = IN_TOTO, pae: bool = True, keyid: str = "", also: Any = None
) -> dict:
    """Return a signed DSSE envelope. `also` is a key for a second signature."""
    signed = b"DSSEv1 %d %b %d %b" % (len(kind), kind.encode(), len(payload), payload) if pae else payload
    return {
        "payloadType": kind,
        "payload": base64.b64encode(payload).decode(),
        "signatures": [
            {"keyid": keyid, "sig": signature(signer, signed)} for signer in (key, also) if signer is not None
        ],
    }


def encoded(value: Any) -> bytes:
    """Encode a value exactly like the responses in answers.yaml."""
    return json.dumps(value, separators=(",", ":"), ensure_ascii=False).encode()


def digest_of(data: bytes) -> str:
    return f"sha256:{hashlib.sha256(data).hexdigest()}"


class Shelf:
    """A repository in memory, such as `ghcr.io/my-org/pay`.

    `lists` means that the registry supports the list of referrers. Otherwise, a tag contains them.
    """

    def __init__(self, name: str = "ghcr.io/my-org/my-app", *, lists: bool = False) -> None:
        self.host, _, self.name = name.partition("/")
        self.lists = lists
        self.blobs: dict[str, bytes] = {}
        self.manifests: dict[str, tuple[str, bytes]] = {}
        self.tags: dict[str, str] = {}
        self.referring: dict[str, list[dict]] = {}
        self.images: list[str] = []

    # what is written

    def image(self, tag: str = "", *, text: str = "") -> str:
        """Add a small image for one platform, and return its digest."""
        config = {"architecture": "amd64", "os": "linux", "config": {"Labels": {"text": text or tag}}}
        digest = self.put(
            MANIFEST, {"config": self.keep("application/vnd.oci.image.config.v1+json", config), "layers": []}, tag
        )
        self.images.append(digest)
        return digest

    def index(self, tag: str, platforms: dict[str, str]) -> str:
        """Add an image index from platform (`linux/amd64`) -> digest."""
        listed = []
        for platform, digest in platforms.items():
            system, _, architecture = platform.partition("/")
            where = {"architecture": architecture, "os": system}
            listed.append(self._described(digest) | {"platform": where})
        self.images.append(self.put(INDEX, {"manifests": listed}, tag))
        return self.images[-1]

    def sign(
        self, digest: str, key: Any = RELEASE, *, on: str = "", kind: str = "", payload: bytes = b"", over: bytes = b""
    ) -> None:
        """Add a signature of `digest` to the tag `.sig` of `on`. `over` is signed instead of the payload."""
        said = {
            "critical": {
                "identity": {"docker-reference": f"{self.host}/{self.name}"},
                "image": {"docker-manifest-digest": digest},
                "type": kind or "cosign container image signature",
            }
        }  # cosign adds `"optional": null`, which a trap's answers.yaml would take away
        payload = payload or encoded(said)
        notes = {"dev.cosignproject.cosign/signature": signature(key, over or payload)}
        self.attach(on or digest, ".sig", self.keep(SIMPLE_SIGNING, payload) | {"annotations": notes})

    def attest(self, digest: str, kind: str, predicate: Any, *, on: str = "", **how: Any) -> None:
        """Add a statement about `digest` to the tag `.att` of `on`."""
        self.enclose(on or digest, envelope(statement(digest, kind, predicate), **how), kind)

    def enclose(self, on: str, enveloped: dict, kind: str) -> None:
        notes = {"dev.cosignproject.cosign/signature": "", "predicateType": kind}
        self.attach(on, ".att", self.keep(ENVELOPE, enveloped) | {"annotations": notes})

    def bundle(
        self,
        digest: str,
        kind: str = SIGNATURE_TYPE,
        predicate: Any = None,
        *,
        on: str = "",
        subject: str = "",
        **how: Any,
    ) -> None:
        """Add a bundle about `digest` to the referrers of `on`. Its manifest refers to `subject`."""
        made = envelope(statement(digest, kind, predicate or {}, version=V1), **how)
        made["signatures"] = [{"sig": signature["sig"]} for signature in made["signatures"]]
        hint = base64.b64encode(bytes(32)).decode()
        content = {"mediaType": BUNDLE, "verificationMaterial": {"publicKey": {"hint": hint}}, "dsseEnvelope": made}
        on = on or digest
        manifest = {
            "artifactType": BUNDLE,
            "config": self.keep(EMPTY, {}),
            "layers": [self.keep(BUNDLE, content)],
            "annotations": {"dev.sigstore.bundle.predicateType": kind},
            "subject": self._described(subject or on),
        }
        listed = self._described(self.put(MANIFEST, manifest)) | {"artifactType": EMPTY}
        self.referring.setdefault(on, []).append(listed)
        if not self.lists:
            self.put(INDEX, {"manifests": self.referring[on]}, on.replace(":", "-"))

    def keep(self, media_type: str, value: Any) -> dict:
        data = value if isinstance(value, bytes) else encoded(value)
        self.blobs[digest_of(data)] = data
        return {"mediaType": media_type, "size": len(data), "digest": digest_of(data)}

    def put(self, media_type: str, value: dict, tag: str = "") -> str:
        data = encoded({"schemaVersion": 2, "mediaType": media_type, **value})
        self.manifests[digest_of(data)] = media_type, data
        if tag:
            self.tags[tag] = digest_of(data)
        return digest_of(data)

    def push(self, reference: str, media_type: str, data: bytes) -> Wire:
        """Store a manifest that a client sends."""
        digest = digest_of(data)
        self.manifests[digest] = media_type, data
        if reference != digest:
            self.tags[reference] = digest
        headers = {"Docker-Content-Digest": digest, "Location": f"/v2/{self.name}/manifests/{digest}"}
        value = json.loads(data)
        if self.lists and (subject := value.get("subject")):
            kind = value.get("artifactType") or value["config"]["mediaType"]
            listed = self._described(digest) | {"artifactType": kind, "annotations": value.get("annotations", {})}
            self.referring.setdefault(subject["digest"], []).append(listed)
            headers["OCI-Subject"] = subject["digest"]
        return Wire(201, headers, b"")

    def attach(self, on: str, suffix: str, layer: dict) -> None:
        """Add a layer to a tag of cosign 2."""
        tag = on.replace(":", "-") + suffix
        layers = json.loads(self.manifests[self.tags[tag]][1])["layers"] if tag in self.tags else []
        config = self.keep("application/vnd.oci.image.config.v1+json", {"architecture": "", "os": ""})
        self.put(MANIFEST, {"config": config, "layers": [*layers, layer]}, tag)

    def _described(self, digest: str) -> dict:
        media_type, data = self.manifests.get(digest, (MANIFEST, b""))
        return {"mediaType": media_type, "size": len(data), "digest": digest}

    def answers(self) -> dict[str, Any]:
        """Return the responses to all requests for these images, in the format of answers.yaml (tests/answering.py)."""
        nothing = {"status": 404, "body": {}}
        start = f"GET {self.host}/v2/{self.name}"
        tags = [tag for tag in self.tags if not tag.startswith("sha256-")]
        found: dict[str, Any] = {f"{start}/tags/list?n=1000": {"name": self.name, "tags": sorted(tags)}}
        for reference, digest in [*self.tags.items(), *((digest, digest) for digest in self.manifests)]:
            found[f"{start}/manifests/{reference}"] = json.loads(self.manifests[digest][1])
        for digest in self.images:
            for suffix in ("", ".sig", ".att"):
                found.setdefault(f"{start}/manifests/{digest.replace(':', '-')}{suffix}", nothing)
            listed = {"schemaVersion": 2, "mediaType": INDEX, "manifests": self.referring.get(digest, [])}
            found[f"{start}/referrers/{digest}"] = listed if self.lists else nothing
        for digest, data in self.blobs.items():
            if not data.startswith(b'{"architecture"') and data != b"{}":
                found[f"{start}/blobs/{digest}"] = json.loads(data)
        return dict(sorted(found.items()))

    # what is read, as auditor.readers.oci.attachments does

    def get_manifest(self, reference: str) -> Manifest | None:
        digest = self.tags.get(reference, reference)
        if digest not in self.manifests:
            return None
        media_type, data = self.manifests[digest]
        answer = StoredResponse(f"GET {reference}", 200, data)
        return Manifest(f"{self.host}/{reference}", digest, media_type, json.loads(data), answer)

    def get_stored_manifest(self, digest: str) -> None:
        """Return None, because nothing was read earlier."""

    def get_blob(self, digest: str) -> bytes:
        return self.blobs[digest]

    def list_referrers(self, digest: str) -> list:
        return self.referring.get(digest, []) if self.lists else []
