"""`auditor export` writes a bundle, and `auditor verify` verifies it."""

import json
import re
import shlex
import zipfile

import pytest

from auditor.runs.bundle import example_key
from tests.runs.bundle import making


@pytest.fixture
def run_store(tmp_path):
    """Return a run store with three runs."""
    from auditor.runs.store import Store

    store = Store(str(tmp_path / "runs"))
    for evidence, report in making.daily_runs():
        making.save_run(store, evidence, report)
    return store


def test_signed_export_can_be_verified(auditor, run_store, tmp_path):
    """The commands are those in docs/guides/soc2.md."""
    (tmp_path / "key.pem").write_bytes(making.KEY)
    (tmp_path / "key.pub").write_bytes(making.PUBLIC)
    got = auditor("export", "--store", "runs", "--period", "2026-11-25..2026-11-26", "--sign-key", "key.pem")
    assert (got.code, got.err.splitlines()[0]) == (0, "Wrote evidence.zip with 2 runs.")
    assert "\nDeviations: " in got.err
    got = auditor("verify", "evidence.zip", "--key", "key.pub")
    assert got.code == 0
    assert got.out.startswith(
        "evidence.zip: valid, but 2 of 10 checks are not proven\nmy-org, soc2-tsc-2017-2022, 2026-11-25.."
    )
    assert "For run 1, the bundle contains only the record." in got.out
    assert all(len(line) <= 100 for line in got.out.splitlines()[:-1])


def test_the_cover_states_whether_the_export_signed_the_bundle(auditor, run_store, tmp_path):
    (tmp_path / "key.pem").write_bytes(making.KEY)
    auditor("export", "--store", "runs", "--period", "2026-11-26..", "-o", "unsigned.zip")
    auditor("export", "--store", "runs", "--period", "2026-11-26..", "--sign-key", "key.pem")
    unsigned, signed = (making.read_zip((tmp_path / name).read_bytes()) for name in ("unsigned.zip", "evidence.zip"))
    assert b"<p>The bundle is not signed" in unsigned["index.html"]
    assert b"<p>The export signed the bundle with a key." in signed["index.html"]
    del signed["signature.json"]
    (tmp_path / "evidence.zip").write_bytes(making.write_zip(signed, anew=False))
    got = auditor("verify", "evidence.zip", "--format", "json")
    assert (got.code, "signed the bundle, but the signature is missing" in got.out) == (3, True)


@pytest.mark.slow
def test_export_of_an_evidence_file(auditor, tmp_path):
    """The same evidence gives the same bytes, also on stdout."""
    from auditor import evidence

    (tmp_path / "evidence.json").write_bytes(evidence.encode(making.daily_runs()[0][0]))
    assert auditor("export", "evidence.json", "-o", "a.zip").code == 0
    assert auditor("export", "evidence.json", "-o", "b.zip").code == 0
    assert (tmp_path / "a.zip").read_bytes() == (tmp_path / "b.zip").read_bytes()
    got = auditor("verify", "a.zip", "--format", "json")
    assert (got.code, json.loads(got.out)["exit_code"]) == (3, 3)


def test_bundle_contains_the_responses(auditor):
    """The bundle contains the responses and the configuration. With the example key, only the times and the responses
    of the cluster remain open."""
    command = re.search(r"run `auditor (verify .*?)`", auditor("export", "--demo").err)[1]
    got = auditor(*shlex.split(command), "--format", "json")
    checks = json.loads(got.out)["checks"]
    assert (got.code, checks[2]["details"]) == (0, [example_key.NOTE])
    assert [check["what"] for check in checks if check["state"] != "proven"] == ["time", "origin", "answers"]
    answers = next(check for check in checks if check["what"] == "answers")
    assert answers["said"].startswith("The recorded responses of 1 run match the evidence")
    assert answers["details"] == ["run 1: a part was not compared: responses of running clusters are not compared"]


def test_the_demo_has_a_register_of_changes(auditor, tmp_path, monkeypatch):
    """The command and the bundle have the same changes, and nothing is saved in the user's folders."""
    monkeypatch.setenv("XDG_DATA_HOME", str(tmp_path / "data"))
    got = auditor("changes", "--demo", "--format", "json")
    register = json.loads(got.out)
    assert got.code == 1
    assert not any(branch.get("unread") or branch.get("not_read") for branch in register["completeness"])
    assert list(tmp_path.iterdir()) == []
    assert f"a register of {len(register['rows'])} changes" in auditor("export", "--demo").err
    refused = auditor("changes", "--demo", "--store", "runs")
    assert (refused.code, "--demo cannot be combined with --store" in refused.err) == (2, True)


def test_verify_exit_codes(auditor, tmp_path):
    (tmp_path / "changed.zip").write_bytes(making.make_bundle() + b"\n")
    got = auditor("verify", "changed.zip")
    assert got.code == 1
    assert "do not rely on this bundle" in got.out
    (tmp_path / "other.zip").write_bytes(b"PK")
    got = auditor("verify", "other.zip")
    assert (got.code, got.out) == (2, "")
    assert "other.zip: not an evidence bundle" in got.err
    assert auditor("verify", "nowhere.zip").code == 2


@pytest.mark.parametrize(("signer", "step"), [((), "sign the bundle"), (("--sign-key", "key.pem"), "with --key")])
def test_without_a_proven_signature_verify_exits_with_3_and_names_the_step(auditor, tmp_path, signer, step):
    from auditor.runs.store import Store

    Store(str(tmp_path / "runs")).claim("my-org")
    (tmp_path / "key.pem").write_bytes(making.KEY)
    assert auditor("export", "--store", "runs", *signer).code == 0
    got = auditor("verify", "evidence.zip")
    verdict, _, next_step = got.out.splitlines()[:3]
    assert (got.code, verdict) == (3, "evidence.zip: not proven: do not rely on this bundle yet")
    assert next_step.startswith("Next step: ")
    assert step in next_step


def test_period_without_runs(auditor, run_store):
    """The bundle is still written, because it shows that there were no runs."""
    got = auditor("export", "--store", "runs", "--period", "2025-01-01..2025-12-31")
    assert got.code == 0
    assert (
        "There are no runs in the period 2025-01-01..2025-12-31. The run store has runs from 2026-11-24 to 2026-11-26."
        in got.err
    )


def test_run_store_without_runs(auditor, tmp_path):
    """A run store is created before its first run. If this run fails, the store is empty."""
    from auditor.runs.store import Store

    Store(str(tmp_path / "runs")).claim("my-org")
    got = auditor("export", "--store", "runs")
    assert got.code == 0, got.err
    assert "There are no runs in the run store." in got.err


def test_pruned_runs_are_reported(auditor, tmp_path):
    """The bundle contains their records, even if nothing else from the period is left."""
    from auditor.runs.store import Store
    from auditor.runs.store.pruning import prune

    store = Store(str(tmp_path / "runs"))
    for (evidence, report), month in zip(making.daily_runs(), ("09", "11", "11"), strict=True):
        making.save_run(store, evidence, report, at=f"2026-{month}-24T14:30:00Z")
    assert prune(store, 86400)
    got = auditor("export", "--store", "runs")
    assert got.err.startswith("1 run of this period was pruned.")
    assert auditor("verify", "evidence.zip").code == 3  # unsigned
    assert "with 0 runs." in auditor("export", "--store", "runs", "--period", "..2026-11-24").err
    got = auditor("verify", "evidence.zip")
    assert (got.code, "Only the record is left of run 1 of 2026-11-24" in got.out) == (3, True)


@pytest.mark.parametrize(
    ("arguments", "reason"),
    [
        (["--period", "2026-11"], "not a valid period"),
        (["--period", "2026-11-31.."], "not a valid period"),
        (["--period", "2026-12-01..2026-11-01"], "the end is before the start"),
        (["--framework", "hipaa"], "There is no framework `hipaa`."),
        (["--demo", "--store", "runs"], "--demo, EVIDENCE and --store cannot be combined."),
        (["--sign-key", "key", "--sign-command", "sign"], "cannot be combined"),
        (["--sign-command", "sign"], "requires --key"),
        (["--sign-key", "key"], "not a private key"),
        ([], "There is no run store."),
        (["--store", "empty"], "empty: there is no run store"),
        (["nowhere.json"], "nowhere.json"),
    ],
    ids=" ".join,
)
def test_failed_export_writes_no_file(arguments, reason, auditor, tmp_path):
    (tmp_path / "key").write_text("no key")
    got = auditor("export", *arguments)
    assert got.code == 2
    assert reason in got.err
    assert not (tmp_path / "evidence.zip").exists()


def test_sample_and_pseudonyms(auditor, run_store, tmp_path):
    """The manifest lists both options, the bundle can be verified, and the run store is unchanged."""
    before = sorted(path.name for path in (tmp_path / "runs").rglob("*"))
    got = auditor("export", "--store", "runs", "--sample", "2", "--seed", "7", "--pseudonyms")
    assert (got.code, got.err.splitlines()[0]) == (0, "Wrote evidence.zip with 3 runs. The bundle is not signed.")
    with zipfile.ZipFile(tmp_path / "evidence.zip") as file:
        selection = json.loads(file.read("manifest.json"))["asked"]
        assert (selection["sample"], selection["pseudonyms"]) == ("sample of 2, seed 7", "names of people replaced")
        assert file.read("original-records.txt").count(b"\n") == 3
        assert b"Names of people are replaced by pseudonyms" in file.read("index.html")
    assert auditor("verify", "evidence.zip").code == 3  # unsigned
    assert sorted(path.name for path in (tmp_path / "runs").rglob("*")) == before
