"""One instance of Sigstore: its services, and the files that describe them to clients."""

from pathlib import Path
from typing import Any

from cryptography import x509
from cryptography.hazmat.primitives.asymmetric import ec
from cryptography.hazmat.primitives.serialization import Encoding

from tests.controllers.sigstore.authority import Authority
from tests.controllers.sigstore.encoding import compute_key_id, encode_base64, encode_json, encode_public_key
from tests.controllers.sigstore.log import Log

_VALIDITY = {"validFor": {"start": "2020-01-01T00:00:00Z"}}


class Instance:
    """`trusted_root` is the file for verifying, `signing_config` the one for signing. Without logs, `log` is None."""

    def __init__(self, folder: Path, url: str, *, has_logs: bool) -> None:
        folder.mkdir(parents=True)
        self.name, self.url = folder.name, url
        self.authority, self.log = Authority(folder, has_log=has_logs), Log(self.name) if has_logs else None
        self.trusted_root, self.signing_config = folder / "trusted_root.json", folder / "signing_config.v0.2.json"
        self.trusted_root.write_bytes(encode_json(self._describe_trust()))
        self.signing_config.write_bytes(encode_json(self._describe_services()))

    def list_targets(self) -> dict[str, bytes]:
        """Return the files for a TUF mirror, including those that only the format of cosign 2 needs."""
        return {
            **{path.name: path.read_bytes() for path in (self.trusted_root, self.signing_config)},
            "fulcio_v1.crt.pem": self.authority.root.public_bytes(Encoding.PEM),
            "rekor.pub": encode_public_key(self.log.key, Encoding.PEM),
            "ctfe.pub": encode_public_key(self.authority.log_key, Encoding.PEM),
        }

    def _describe_trust(self) -> dict[str, Any]:
        return {
            "mediaType": "application/vnd.dev.sigstore.trustedroot+json;version=0.1",
            "tlogs": [self._describe_log(self.log.key)] if self.log else [],
            "ctlogs": [self._describe_log(self.authority.log_key)] if self.log else [],
            "certificateAuthorities": [self._describe_chain(self.authority.root)],
            "timestampAuthorities": [self._describe_chain(self.authority.clock, self.authority.root)],
        }

    def _describe_log(self, key: ec.EllipticCurvePrivateKey) -> dict[str, Any]:
        public = {"rawBytes": encode_base64(encode_public_key(key)), "keyDetails": "PKIX_ECDSA_P256_SHA_256"}
        log_id = {"keyId": encode_base64(compute_key_id(key))}
        return {"baseUrl": self.url, "hashAlgorithm": "SHA2_256", "logId": log_id, "publicKey": public | _VALIDITY}

    def _describe_chain(self, *certificates: x509.Certificate) -> dict[str, Any]:
        chain = [{"rawBytes": encode_base64(each.public_bytes(Encoding.DER))} for each in certificates]
        return {"uri": self.url, "subject": {"commonName": self.name}, "certChain": {"certificates": chain}} | _VALIDITY

    def _describe_services(self) -> dict[str, Any]:
        service = {"url": self.url, "majorApiVersion": 1, "operator": self.name} | _VALIDITY
        return {
            "mediaType": "application/vnd.dev.sigstore.signingconfig.v0.2+json",
            "caUrls": [service],
            "oidcUrls": [service],
            "tsaUrls": [service | {"url": f"{self.url}/api/v1/timestamp"}],
            "tsaConfig": {"selector": "ANY"},
            "rekorTlogUrls": [service] if self.log else [],
            "rekorTlogConfig": {"selector": "ANY"},
        }
