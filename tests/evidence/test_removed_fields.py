"""Stored evidence opens without the fields that facts no longer have."""

import gzip
import json

from auditor.evidence import decode, encode
from tests import auditing


def test_the_fields_are_left_out_and_the_gaps_keep_their_positions():
    stored = json.loads(gzip.decompress((auditing.FIXTURES / "formats/2.0.0/evidence.json.gz").read_bytes()))
    name, repository = next(iter(stored["hosted_repository"].items()))
    repository["has_pipelines"] = None
    stored["gaps"].append(stored["gaps"][0] | {"kind": "hosted_repository.has_pipelines", "path": name})
    assert all("overrides" in gate for gate in stored["gate"].values())

    opened = json.loads(encode(decode(json.dumps(stored).encode())))

    assert opened["gaps"] == stored["gaps"]
    assert (opened["schema_version"], opened["release"]) == ("3", "3.0.0")
    assert "has_pipelines" not in opened["hosted_repository"][name]
    assert {"overrides" in gate for gate in opened["gate"].values()} == {False}
