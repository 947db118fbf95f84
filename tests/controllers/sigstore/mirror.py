"""Write the files of a TUF mirror, from which cosign and Kyverno download the trust root."""

import hashlib
from collections.abc import Mapping
from datetime import UTC, datetime, timedelta
from pathlib import Path
from typing import Any

from cryptography.hazmat.primitives.asymmetric import ed25519

from tests.controllers.sigstore.encoding import encode_json, sha256


def write_mirror(folder: Path, targets: Mapping[str, bytes]) -> None:
    """One new key signs for all roles. Clients need `root.json` in advance."""
    key = ed25519.Ed25519PrivateKey.generate()
    public = {
        "keytype": "ed25519",
        "scheme": "ed25519",
        "keyval": {"public": key.public_key().public_bytes_raw().hex()},
    }
    key_id, expires = sha256(encode_json(public)).hex(), f"{datetime.now(UTC) + timedelta(days=1):%FT%TZ}"

    def write_role(role: str, **content: Any) -> dict[str, Any]:
        signed = {"_type": role, "spec_version": "1.0", "version": 1, "expires": expires, **content}
        signature = {"keyid": key_id, "sig": key.sign(encode_json(signed)).hex()}
        data = encode_json({"signed": signed, "signatures": [signature]})
        (folder / f"{role}.json").write_bytes(data)
        return {f"{role}.json": _describe(data) | {"version": 1}}

    (folder / "targets").mkdir(parents=True)
    for name, data in targets.items():
        (folder / "targets" / name).write_bytes(data)
    listed = write_role("targets", targets={name: _describe(data) for name, data in targets.items()})
    write_role("timestamp", meta=write_role("snapshot", meta=listed))
    roles = {role: {"keyids": [key_id], "threshold": 1} for role in ("root", "targets", "snapshot", "timestamp")}
    write_role("root", consistent_snapshot=False, keys={key_id: public}, roles=roles)


def _describe(data: bytes) -> dict[str, Any]:
    return {"length": len(data), "hashes": {name: hashlib.new(name, data).hexdigest() for name in ("sha256", "sha512")}}
