"""The timestamps, notifications, pruned runs and evidence bundles of a release's nightly job stay usable."""

import json
import shutil
from pathlib import Path

import msgspec
import pytest

from auditor import api
from auditor.runs.outbox import Outbox
from auditor.runs.store import Store
from tests.cli.conftest import auditor  # noqa: F401 (a fixture)
from tests.releases import nightly
from tests.releases.documents import STORED, list_lost, list_values

# ruff: noqa: F811


@pytest.fixture(autouse=True, params=sorted(path.parent.name for path in STORED.glob(f"*/{nightly.ARCHIVE}")))
def _sample(request, monkeypatch, tmp_path):
    """Unpack the sample of each release to the current folder."""
    monkeypatch.chdir(tmp_path)
    shutil.unpack_archive(STORED / request.param / nightly.ARCHIVE, filter="data")


def verify(auditor, *arguments, code=0):
    """Return the state of each check of a bundle, which must give this exit code."""
    outcome = auditor("verify", *arguments, "--format", "json")
    assert outcome.code == code, outcome.out
    return {check["what"]: check["state"] for check in json.loads(outcome.out)["checks"]}


def test_a_store_with_a_pruned_run_and_timestamps_is_complete(auditor):
    store = Store("store")
    assert store.pruned_months() == [store.run(1).month]
    assert len(store.runs()) == 3
    assert auditor("store", "verify", "--store", "store").code == 0
    assert auditor("history", "--store", "store").code == 0


def test_stored_notifications_keep_every_value_and_only_the_undelivered_one_is_pending():
    outbox = Outbox(Store("store"))
    assert list(outbox.pending()) == outbox.names[1:]
    for name, notification in zip(outbox.names, [*outbox.since(2), *outbox.since(3)], strict=True):
        stored = json.loads(Path("store", f"{name}.json").read_bytes())
        assert list_values(stored) - list_values(json.loads(msgspec.json.encode(notification))) == set()


def test_public_evidence_keeps_every_value():
    api.write_evidence(api.read_evidence("public.json"), "again.json")
    stored, again = (json.loads(Path(name).read_bytes()) for name in ("public.json", "again.json"))
    assert list_lost(stored, again) == set()


@pytest.mark.slow
def test_the_keyless_signature_and_the_timestamps_of_a_stored_bundle_are_proven(auditor):
    pytest.importorskip("sigstore")
    from tests.runs.bundle.sigstore import IDENTITY, ISSUER

    signer = ("--identity", IDENTITY, "--issuer", ISSUER, "--sigstore", "sigstore.json")
    states = verify(auditor, "keyless.zip", *signer, "--timestamp-ca", "timestamp-ca.pem")
    assert [states[name] for name in ("signature", "time", "runs", "answers", "judgement")] == ["proven"] * 5


@pytest.mark.slow
@pytest.mark.parametrize("bundle", ["pseudonyms.zip", "from-evidence.zip"])
def test_the_results_of_a_stored_unsigned_bundle_are_proven(auditor, bundle):
    states = verify(auditor, bundle, code=3)
    assert (states["signature"], states["judgement"], states["pages"]) == ("not proven", "proven", "proven")
