"""Timestamps of a real authority: `openssl ts` behind a local server."""

import json
import shutil
import ssl
import subprocess
import threading
from types import SimpleNamespace as Answer

import pytest

from auditor.cli import cli
from auditor.cli.execution import run_guarded
from auditor.errors import BundleError
from auditor.readers.text.times import days_before, now
from auditor.runs.bundle import provenance, timestamp, verifying
from auditor.runs.bundle.archive import InvalidBundle
from auditor.runs.store import Store
from auditor.runs.store.timestamps import read_time, timestamp_path
from auditor.runs.store.verifying import verify as verify_store
from tests import real
from tests.runs.bundle import making
from tests.runs.bundle.stamping import answer_query, folder  # noqa: F401 (fixtures)
from tests.runs.store.dated import add_run, describe
from tests.servers.github.wire import listen

pytestmark = pytest.mark.usefixtures("any_audit_saves")

# ruff: noqa: F811


@pytest.fixture
def authority(folder):
    """Start the server and return its URL."""
    yield from serve(lambda request: answer_query(folder, request))


def serve(answer):
    server = listen(answer)
    threading.Thread(target=server.serve_forever, daemon=True).start()
    yield f"http://127.0.0.1:{server.server_address[1]}/"
    server.shutdown()
    server.server_close()


def test_timestamp_is_verified(folder, authority, tmp_path):
    """OpenSSL accepts the same timestamp."""
    stamp = timestamp.request_timestamp(b"manifest", authority)
    moment, who = timestamp.verify_timestamp(stamp, b"manifest", (folder / "root.crt").read_bytes())
    assert moment.endswith("Z")
    assert who == "CN=Example"
    (tmp_path / "manifest").write_bytes(b"manifest")
    (tmp_path / "stamp").write_bytes(stamp)
    command = [
        real.tool("openssl"),
        "ts",
        "-verify",
        "-data",
        "manifest",
        "-in",
        "stamp",
        "-CAfile",
        folder / "root.crt",
    ]
    assert b"OK" in subprocess.run(command, cwd=tmp_path, check=True, capture_output=True).stdout


def test_invalid_timestamps_are_rejected(folder, authority):
    stamp = timestamp.request_timestamp(b"manifest", authority)
    with pytest.raises(InvalidBundle, match="belongs to another file"):
        timestamp.verify_timestamp(stamp, b"other", b"")
    with pytest.raises(InvalidBundle, match="not signed by a trusted authority"):
        timestamp.verify_timestamp(stamp, b"manifest", (folder / "authority.crt").read_bytes())
    with pytest.raises(InvalidBundle, match="cannot be read"):
        timestamp.verify_timestamp(stamp[:-9], b"manifest", b"")
    with pytest.raises(BundleError, match="no certificates"):
        timestamp.verify_timestamp(stamp, b"manifest", b"PEM")


@pytest.mark.parametrize(
    ("status", "body", "reason"), [(200, b"<html>", "not a valid timestamp"), (404, b"", "returned status 404")]
)
def test_other_servers_cause_an_error(status, body, reason):
    for address in serve(lambda _: Answer(status=status, headers={}, body=body, drip=0)):
        with pytest.raises(BundleError, match=reason):
            timestamp.request_timestamp(b"manifest", address)


def test_unreachable_authority_causes_an_error():
    [address] = serve(lambda _: None)
    with pytest.raises(BundleError, match="could not be reached"):
        timestamp.request_timestamp(b"manifest", address)


def test_timestamp_in_a_bundle(folder, authority, tmp_path):
    """The time is proven only if the root certificate is specified."""
    files = making.read_zip(making.make_bundle())
    stamp = timestamp.request_timestamp(files["signature.json"], authority)

    def time(data, **trusted):
        path = tmp_path / "evidence.zip"
        path.write_bytes(making.write_zip({**files, "timestamp.tsr": data}, anew=False))
        checks = {check.what: check for check in verifying.verify(path, verifying.TrustAnchors(**trusted)).checks}
        return checks["time"]

    root = (folder / "root.crt").read_bytes()
    assert time(stamp).state == "not proven"
    assert time(stamp, authorities=root).state == "proven"
    assert time(timestamp.request_timestamp(b"other", authority)).said == "The timestamp belongs to another file."
    path = tmp_path / "evidence.zip"
    path.write_bytes(making.make_bundle())
    assert verifying.verify(path, verifying.TrustAnchors(authorities=root)).exit_code == 1


def stamped_store(path, authority, *days_ago, stamped=None):
    """Return a store whose records state that each run was written at its date. All timestamps are from now."""
    store = Store(str(path / "runs"))
    for days in days_ago:
        run = add_run(store, days_before(now(), days))
        if stamped is None or run.number in stamped:
            timestamp.stamp_run(store, run, authority)
    return store


def check_origin(store, authorities=b""):
    return provenance.check(store, store.runs(), authorities)


def test_timestamp_proves_its_run_and_earlier_ones(folder, authority, tmp_path):
    store = stamped_store(tmp_path, authority, 0, 0, stamped={2})
    check = check_origin(store, (folder / "root.crt").read_bytes())
    assert check.state == "proven"
    assert check.details[:2] == ["independent timestamp: run 2", "covered only by the timestamp of a later run: run 1"]
    assert check_origin(store).state == "not proven"
    with pytest.raises(InvalidBundle, match="Run 2: the timestamp was not signed by a trusted authority"):
        check_origin(store, (folder / "authority.crt").read_bytes())
    add_run(store, now())
    assert "no independent timestamp: run 3" in check_origin(store).details


@pytest.mark.parametrize(
    ("days", "side", "conclusion"), [(30, "after", "afterwards"), (-30, "before", "in advance")], ids=["past", "future"]
)
def test_timestamp_reveals_a_false_clock(folder, authority, tmp_path, days, side, conclusion):
    store = stamped_store(tmp_path, authority, days)
    check = check_origin(store, (folder / "root.crt").read_bytes())
    assert check.state == "not proven"
    assert check.said.endswith(f"{side} the date of the run, and could have been created {conclusion}.")
    assert describe(store, store.run(1)).warning.endswith(f" days {side} its date")


def test_timestamp_of_another_record_is_wrong(authority, tmp_path):
    store = stamped_store(tmp_path, authority, 0, 0)
    assert verify_store(store, "", list).problems == []
    first, second = (tmp_path / "runs" / timestamp_path(number) for number in (1, 2))
    second.unlink()
    shutil.copy(first, second)
    with pytest.raises(InvalidBundle, match="Run 2: its timestamp belongs to another record"):
        check_origin(store)
    assert [(found.what, found.path) for found in verify_store(store, "", list).problems] == [
        ("changed", timestamp_path(2))
    ]
    assert describe(store, store.run(2)).timestamp == ""
    second.rename(second.with_name("00000003.tsr"))
    with pytest.raises(InvalidBundle, match="belongs to no run"):
        check_origin(store)


def test_time_is_read_without_the_library(authority):
    stamp = timestamp.request_timestamp(b"record", authority)
    assert read_time(stamp, b"record") == timestamp.verify_timestamp(stamp, b"record", b"")[0]
    for length in range(len(stamp)):
        with pytest.raises(ValueError, match="is not a valid timestamp"):
            read_time(stamp[:length], b"record")


def test_audit_export_and_verify_with_timestamps(folder, authority, tmp_path, monkeypatch, capfd):
    """A failed request loses no run, and the next timestamp covers it."""
    monkeypatch.chdir(tmp_path)

    def run(*arguments):
        return run_guarded(cli, list(arguments)), *capfd.readouterr()

    def audit(address):
        (tmp_path / "auditor.yaml").write_text(
            f"organization: my-org\nstore: {{place: runs, timestamp_url: '{address}'}}"
        )
        return run("audit")

    assert "auditor.yaml:2" in audit("timestamp.example.com")[2]
    for address in serve(lambda _: Answer(status=404, headers={}, body=b"", drip=0)):
        code, _, errors = audit(address)
    assert "Run 1 was saved without a timestamp: store.timestamp_url: the server returned status 404" in errors
    assert audit(authority)[0] == code
    assert run("store", "list")[1].splitlines()[-1].endswith("(timestamped)")
    assert run("export")[0] == 0
    code, output, _ = run("verify", "evidence.zip", "--timestamp-ca", str(folder / "root.crt"), "--format", "json")
    states = {check["what"]: check["state"] for check in json.loads(output)["checks"]}
    assert (code, states["origin"], states["time"]) == (3, "proven", "not proven")


def test_certificates_in_any_order_are_accepted(folder):
    """Some authorities do not sort their certificates, although DER requires it."""

    def answer(request):
        (folder / "query").write_bytes(request.rfile.read(int(request.headers["Content-Length"])))
        command = [real.tool("openssl"), "ts", "-reply", "-config", "settings", "-queryfile", "query"]
        command += ["-chain", "root.crt"]
        body = subprocess.run(command, cwd=folder, check=True, capture_output=True).stdout
        low, high = sorted(
            ssl.PEM_cert_to_DER_cert(path.read_text()) for path in (folder / "root.crt", folder / "authority.crt")
        )
        body = body.replace(low + high, high + low)
        assert high + low in body
        return Answer(status=200, headers={"Content-Type": "application/timestamp-reply"}, body=body, drip=0)

    for address in serve(answer):
        stamp = timestamp.request_timestamp(b"manifest", address)
    assert timestamp.verify_timestamp(stamp, b"manifest", (folder / "root.crt").read_bytes())[1] == "CN=Example"
