"""A local Sigstore: identities of GitHub, a certificate authority with its log, and the log of signatures.

The tests use the real client, which verifies all certificates and proofs. `configuration` returns the trust
configuration for it.
"""

import base64
import datetime as dt
import hashlib
import json
import struct
import threading
import time
from types import SimpleNamespace as Answer

import jwt
from cryptography import x509
from cryptography.hazmat.primitives import hashes
from cryptography.hazmat.primitives.asymmetric import ec
from cryptography.hazmat.primitives.serialization import Encoding, PublicFormat
from cryptography.x509.oid import ExtendedKeyUsageOID, NameOID

from tests.servers.github.wire import listen

ISSUER = "https://token.actions.githubusercontent.com"
WORKFLOW = "my-org/infra/.github/workflows/audit.yml@refs/heads/main"
IDENTITY = f"https://github.com/{WORKFLOW}"
SHA256 = ec.ECDSA(hashes.SHA256())
USAGES = dict.fromkeys(
    [
        "content_commitment",
        "key_encipherment",
        "data_encipherment",
        "key_agreement",
        "crl_sign",
        "encipher_only",
        "decipher_only",
    ],
    False,
)


def text(data: bytes) -> str:
    return base64.b64encode(data).decode()


def spki(key) -> bytes:
    return key.public_key().public_bytes(Encoding.DER, PublicFormat.SubjectPublicKeyInfo)


class Sigstore:
    """Use as a context manager; `environment` is that of a job of GitHub Actions."""

    def __init__(self) -> None:
        self.root, self.certificates, self.signatures = (ec.generate_private_key(ec.SECP256R1()) for _ in range(3))
        self.name = x509.Name([x509.NameAttribute(NameOID.COMMON_NAME, "Example authority")])
        self.start = dt.datetime.now(dt.UTC) - dt.timedelta(hours=1)
        key = x509.SubjectKeyIdentifier.from_public_key(self.root.public_key())
        self.authority = (
            self._builder(self.root.public_key(), self.name, days=365)
            .add_extension(x509.BasicConstraints(ca=True, path_length=0), critical=True)
            .add_extension(x509.KeyUsage(digital_signature=False, key_cert_sign=True, **USAGES), critical=True)
            .add_extension(key, critical=False)
            .sign(self.root, hashes.SHA256())
        )
        self.server = listen(self._answer)
        self.url = f"http://127.0.0.1:{self.server.server_address[1]}"
        self.environment = {
            "GITHUB_ACTIONS": "true",
            "ACTIONS_ID_TOKEN_REQUEST_URL": f"{self.url}/token",
            "ACTIONS_ID_TOKEN_REQUEST_TOKEN": "example",
        }

    def __enter__(self):
        threading.Thread(target=self.server.serve_forever, daemon=True).start()
        return self

    def __exit__(self, *_: object) -> None:
        self.server.shutdown()
        self.server.server_close()

    def configuration(self) -> bytes:
        """What clients are told of this instance."""
        valid = {"start": self.start.strftime("%Y-%m-%dT%H:%M:%SZ")}

        def log(key) -> dict:
            public = {"rawBytes": text(spki(key)), "keyDetails": "PKIX_ECDSA_P256_SHA_256", "validFor": valid}
            return {
                "baseUrl": self.url,
                "hashAlgorithm": "SHA2_256",
                "publicKey": public,
                "logId": {"keyId": text(hashlib.sha256(spki(key)).digest())},
            }

        service = {"url": self.url, "majorApiVersion": 1, "validFor": valid, "operator": "example"}
        chain = {"certificates": [{"rawBytes": text(self.authority.public_bytes(Encoding.DER))}]}
        authority = {
            "subject": {"organization": "example", "commonName": "Example"},
            "uri": self.url,
            "certChain": chain,
            "validFor": valid,
        }
        return json.dumps(
            {
                "mediaType": "application/vnd.dev.sigstore.clienttrustconfig.v0.1+json",
                "trustedRoot": {
                    "mediaType": "application/vnd.dev.sigstore.trustedroot+json;version=0.1",
                    "tlogs": [log(self.signatures)],
                    "ctlogs": [log(self.certificates)],
                    "certificateAuthorities": [authority],
                    "timestampAuthorities": [],
                },
                "signingConfig": {
                    "mediaType": "application/vnd.dev.sigstore.signingconfig.v0.2+json",
                    "caUrls": [service],
                    "oidcUrls": [service],
                    "rekorTlogUrls": [service],
                    "tsaUrls": [],
                    "rekorTlogConfig": {"selector": "ANY"},
                    "tsaConfig": {"selector": "ANY"},
                },
            }
        ).encode()

    def _answer(self, request) -> Answer:
        body = json.loads(request.rfile.read(int(request.headers.get("Content-Length") or 0)) or b"null")
        path = request.path.partition("?")[0]
        found = {"/token": self.token, "/api/v2/signingCert": self._certify, "/api/v1/log/entries": self._log}[path](
            body
        )
        return Answer(status=200, headers={"Content-Type": "application/json"}, body=json.dumps(found).encode(), drip=0)

    def token(self, _: None = None) -> dict:
        now = int(time.time())
        claims = {
            "iss": ISSUER,
            "aud": "sigstore",
            "sub": "x",
            "iat": now,
            "exp": now + 300,
            "job_workflow_ref": WORKFLOW,
        }
        return {"value": jwt.encode(claims, "example " * 8, algorithm="HS256")}

    def _builder(self, key, subject: x509.Name, days: float) -> x509.CertificateBuilder:
        return (
            x509.CertificateBuilder()
            .subject_name(subject)
            .issuer_name(self.name)
            .public_key(key)
            .serial_number(x509.random_serial_number())
            .not_valid_before(self.start)
            .not_valid_after(self.start + dt.timedelta(days=days))
        )

    def _certify(self, body: dict) -> dict:
        """A certificate for whoever has a token, with the promise of the log that it will be there."""
        asked = x509.load_pem_x509_csr(base64.b64decode(body["certificateSigningRequest"]))
        usage = x509.ExtendedKeyUsage([ExtendedKeyUsageOID.CODE_SIGNING])
        issuer = x509.UnrecognizedExtension(x509.ObjectIdentifier("1.3.6.1.4.1.57264.1.1"), ISSUER.encode())
        above = x509.AuthorityKeyIdentifier.from_issuer_public_key(self.root.public_key())
        builder = (
            self._builder(asked.public_key(), x509.Name([]), days=1)
            .add_extension(x509.SubjectAlternativeName([x509.UniformResourceIdentifier(IDENTITY)]), critical=True)
            .add_extension(x509.KeyUsage(digital_signature=True, key_cert_sign=False, **USAGES), critical=True)
            .add_extension(usage, critical=False)
            .add_extension(issuer, critical=False)
            .add_extension(above, critical=False)
        )
        bare = builder.sign(self.root, hashes.SHA256()).tbs_certificate_bytes
        moment = int(time.time() * 1000)
        entry = hashlib.sha256(spki(self.root)).digest() + len(bare).to_bytes(3, "big") + bare
        signature = self.certificates.sign(struct.pack("!BBQH", 0, 0, moment, 1) + entry + b"\0\0", SHA256)
        promise = (
            b"\0"
            + hashlib.sha256(spki(self.certificates)).digest()
            + struct.pack("!QHBBH", moment, 0, 4, 3, len(signature))
        )
        promise += signature
        listed = struct.pack("!HH", len(promise) + 2, len(promise)) + promise
        value = b"\x04" + (bytes([len(listed)]) if len(listed) < 128 else bytes([0x81, len(listed)])) + listed
        oid = x509.ObjectIdentifier("1.3.6.1.4.1.11129.2.4.2")
        leaf = builder.add_extension(x509.UnrecognizedExtension(oid, value), critical=False).sign(
            self.root, hashes.SHA256()
        )
        chain = [certificate.public_bytes(Encoding.PEM).decode() for certificate in (leaf, self.authority)]
        return {"signedCertificateEmbeddedSct": {"chain": {"certificates": chain}}}

    def _log(self, body: dict) -> dict:
        """The second entry of a log."""
        proposed = body["spec"]["proposedContent"]
        envelope = json.loads(proposed["envelope"])
        digest = hashlib.sha256(base64.b64decode(envelope["payload"])).hexdigest()
        spec = {
            "envelopeHash": {"algorithm": "sha256", "value": hashlib.sha256(proposed["envelope"].encode()).hexdigest()},
            "payloadHash": {"algorithm": "sha256", "value": digest},
            "signatures": [{"signature": envelope["signatures"][0]["sig"], "verifier": proposed["verifiers"][0]}],
        }
        entry = json.dumps({"apiVersion": "0.0.1", "kind": "dsse", "spec": spec}, separators=(",", ":")).encode()
        log, first = hashlib.sha256(spki(self.signatures)).digest(), hashlib.sha256(b"\0first").digest()
        root = hashlib.sha256(b"\1" + first + hashlib.sha256(b"\0" + entry).digest()).digest()
        note = f"example - 1\n2\n{text(root)}\n"
        signed = f"{note}\n\u2014 example {text(log[:4] + self.signatures.sign(note.encode(), SHA256))}\n"
        said = {"body": text(entry), "integratedTime": int(time.time()), "logID": log.hex(), "logIndex": 1}
        promise = self.signatures.sign(json.dumps(said, separators=(",", ":"), sort_keys=True).encode(), SHA256)
        proof = {"checkpoint": signed, "hashes": [first.hex()], "logIndex": 1, "rootHash": root.hex(), "treeSize": 2}
        return {"0" * 80: {**said, "verification": {"inclusionProof": proof, "signedEntryTimestamp": text(promise)}}}
