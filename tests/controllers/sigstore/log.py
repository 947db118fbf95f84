"""A substitute for version 1 of Rekor. Each entry is the only leaf of its own tree."""

import base64
import json
import time
from typing import Any

from tests.controllers.sigstore.encoding import compute_key_id, create_key, encode_base64, encode_json, sha256, sign


class Log:
    def __init__(self, name: str) -> None:
        self._name, self.key = name, create_key()

    def record(self, entry: dict[str, Any]) -> dict[str, Any]:
        """Return ID -> the recorded entry with its proofs."""
        if proposed := entry["spec"].get("proposedContent"):
            entry = entry | {"spec": _summarize_envelope(proposed)}
        body, log_id = encode_json(entry), compute_key_id(self.key)
        leaf = sha256(b"\0" + body)
        recorded = {
            "body": encode_base64(body),
            "integratedTime": int(time.time()),
            "logID": log_id.hex(),
            "logIndex": 0,
        }
        note = f"{self._name} - 1\n1\n{encode_base64(leaf)}\n"
        checkpoint = f"{note}\n\N{EM DASH} {self._name} {encode_base64(log_id[:4] + sign(self.key, note.encode()))}\n"
        proof = {"checkpoint": checkpoint, "hashes": [], "logIndex": 0, "rootHash": leaf.hex(), "treeSize": 1}
        promise = encode_base64(sign(self.key, encode_json(recorded)))
        return {leaf.hex(): recorded | {"verification": {"signedEntryTimestamp": promise, "inclusionProof": proof}}}


def _summarize_envelope(proposed: dict[str, Any]) -> dict[str, Any]:
    """Return what Rekor keeps of a DSSE envelope."""
    envelope = json.loads(proposed["envelope"])
    return {
        "envelopeHash": {"algorithm": "sha256", "value": sha256(proposed["envelope"].encode()).hex()},
        "payloadHash": {"algorithm": "sha256", "value": sha256(base64.b64decode(envelope["payload"])).hex()},
        "signatures": [{"signature": envelope["signatures"][0]["sig"], "verifier": proposed["verifiers"][0]}],
    }
