"""`auditor store`, and runs as arguments of other commands."""

import hashlib
import json
import shutil

import msgspec
import pytest

import auditor.api.store.runs
import auditor.cli.store
import auditor.runs.store
from auditor import package_data
from auditor.errors import StoreError
from auditor.readers.http.response_store import ResponseStore, StoredResponse
from auditor.runs.store import Store


@pytest.fixture
def clock(monkeypatch):
    """Return a function that sets the current time."""

    def set_time(time):
        monkeypatch.setattr(auditor.runs.store, "now", lambda: time)
        monkeypatch.setattr("auditor.cli.store.now", lambda: time)
        monkeypatch.setattr("auditor.api.store.runs.now", lambda: time)

    return set_time


@pytest.fixture
def store(tmp_path):
    return Store(str(tmp_path / "kept"))


def test_list_shows_all_runs(auditor, store, new):
    """Each line contains the result and the changes. The same data is available as JSON."""
    store.add(new())
    store.add(new(changes={"newly failing": 2, "fixed": 1}))
    store.add(new())
    lines = auditor("store", "list", "--store", "kept").out.splitlines()
    assert lines[0].split() == ["run", "time", "result", "changes", "size", "written", "by"]
    assert "failed  first run" in lines[1]
    assert "2 newly failing, 1 fixed" in lines[2]
    assert "none" in lines[3]
    result = json.loads(auditor("store", "list", "--store", "kept", "--format", "json").out)
    assert [run["number"] for run in result] == [1, 2, 3]
    assert result[1]["changes"] == {"newly failing": 2, "fixed": 1}
    assert result[0]["verdict"] == "failed"


def test_store_from_configuration_is_used(auditor, store, new, tmp_path):
    """Its location is relative to `auditor.yaml`."""
    store.add(new())
    (tmp_path / "auditor.yaml").write_text("organization: my-org\nsources: {repository: {}}\nstore: {place: kept}\n")
    assert "failed" in auditor("store", "list").out
    (tmp_path / "auditor.yaml").write_text("organization: my-org\nsources: {repository: {}}\n")
    result = auditor("store", "list")
    assert result.code == 2
    assert "There is no run store." in result.err
    result = auditor("store", "list", "--store", "other")
    assert result.code == 2
    assert "run `auditor audit --store other`" in result.err


@pytest.mark.parametrize(
    ("now", "options", "code", "says"),
    [
        ("2026-12-02T01:59:00Z", [], 0, "run 1 was saved at"),
        ("2026-12-02T02:01:00Z", [], 1, "is 26 hours old"),
        ("2026-12-04T02:01:00Z", [], 1, "3 days old"),
        ("2026-12-04T02:01:00Z", ["--max-age", "4d"], 0, "run 1 was saved at"),
        ("2026-11-30T23:00:00Z", [], 1, "Check the system clocks"),
        ("2026-12-01T00:00:00Z", ["--max-age", "soon"], 2, ""),
    ],
)
def test_check_reports_missing_runs(auditor, store, new, clock, now, options, code, says):
    clock("2026-12-01T00:00:00Z")
    store.add(new(every=86400))
    clock(now)
    result = auditor("store", "check", "--store", "kept", *options)
    assert result.code == code, result.err
    assert says in result.out


def test_check_fails_after_failed_run_and_without_runs(auditor, store, new, demo):
    assert auditor("store", "check", "--store", "kept").code == 1
    store.add(new(report=msgspec.structs.replace(demo[1], exit_code=2)))
    result = auditor("store", "check", "--store", "kept")
    assert result.code == 1
    assert "could not evaluate all controls" in result.out


def test_verify_lists_damaged_files(auditor, store, new):
    """It reports missing, changed and unused files, and the first run since which everything is unchanged."""
    for number in range(4):
        store.add(new(policies={"a.rego": f"package a{number}"}))
    result = auditor("store", "verify", "--store", "kept")
    assert result.code == 0
    assert "complete and unchanged" in result.out
    root = store.objects.root
    gone, changed = (
        root / f"contents/{run.month}/{run.policies[:2]}/{run.policies[2:]}" for run in (store.run(1), store.run(2))
    )
    gone.unlink()
    changed.write_bytes(b"other")
    (root / "contents/stray").write_text("")
    result = auditor("store", "verify", "--store", "kept")
    assert result.code == 1
    assert f"missing: {gone.relative_to(root)}" in result.out
    assert f"changed: {changed.relative_to(root)}: does not match its hash: run 2" in result.out
    assert "left over: contents/stray" in result.out
    assert "Run 3 and all later runs" in result.out
    record = root / "runs/00000003.json"
    record.write_bytes(record.read_bytes().replace(b'"exit_code":1', b'"exit_code":0'))
    result = auditor("store", "verify", "--store", "kept", "--format", "json")
    assert result.code == 1
    assert json.loads(result.out)["sound_from"] == 4


def test_verify_reports_different_hash_of_report(auditor, store, new):
    """The exit code is 0, because all files are unchanged."""
    store.add(new(report_sha256="0" * 64))
    result = auditor("store", "verify", "--store", "kept")
    assert result.code == 0
    assert (
        "other hash: runs/00000001.json: the report of this run has another hash than its record states" in result.out
    )


def test_prune_removes_contents_and_keeps_records(auditor, store, new, clock):
    """The runs are still listed. Reading them causes an error with the reason."""
    for month in ("2026-01", "2026-02", "2026-03", "2026-06"):
        clock(f"{month}-15T00:00:00Z")
        store.add(new())
    clock("2026-06-16T00:00:00Z")
    store.add(new())
    output = auditor("store", "prune", "--store", "kept", "--keep", "90d", "--dry-run")
    assert output.out.startswith("2026-01: ")
    assert "2026-03" not in output.out
    assert store.report(store.run(1))
    assert auditor("store", "prune", "--store", "kept", "--keep", "90d").out == output.out
    assert auditor("store", "prune", "--store", "kept", "--keep", "90d").out == ""
    assert sorted(path.name for path in (store.objects.root / "contents").iterdir()) == ["2026-03", "2026-06"]
    result = auditor("store", "list", "--store", "kept")
    assert result.out.count("pruned") == 2
    assert auditor("store", "verify", "--store", "kept").code == 0
    result = auditor("report", "1", "--store", "kept")
    assert result.code == 2
    assert "was pruned" in result.err


def test_prune_ignores_one_wrong_clock(auditor, store, new, clock):
    """The older of the last two runs counts. New runs are never written to a pruned month."""
    for time in ("2026-01-15", "2026-02-15", "2099-01-01"):
        clock(f"{time}T00:00:00Z")
        store.add(new())
    assert auditor("store", "prune", "--store", "kept", "--keep", "90d").out == ""
    clock("2026-06-15T00:00:00Z")
    store.add(new())
    store.add(new())
    assert auditor("store", "prune", "--store", "kept", "--keep", "90d").out.startswith("2026-01")
    clock("2026-01-20T00:00:00Z")
    assert store.add(new()).month == "2026-03"


def test_responses_of_a_run_can_be_replayed(auditor, store, new, tmp_path):
    """They contain no secrets and archives, and unchanged responses are stored once."""
    answers = ResponseStore(tmp_path / "cache", used={})
    body = b'{"name": "pay", "temp_clone_token": "ABCDEFGHIJKLMNOP", "size": 1}'
    for number, answer in enumerate(
        (
            StoredResponse("GET /repos/my-org/pay", 200, body, {"etag": "x", "link": "<y>"}),
            StoredResponse("GET /repos/my-org/pay/tarball", 200, b"\x1f\x8b123"),
            StoredResponse("GET /repos/my-org/pay/rulesets", 404, b"{}"),
        )
    ):
        if number != 2:
            answers.save(answer)  # a folder that cannot be written keeps none
        answers.record_use(answer)
    first = store.add(new(answers=answers))
    assert (first.left_out, store.add(new(answers=answers)).size) == (1, 0)
    result = auditor("store", "answers", "latest", "replayed", "--store", "kept")
    assert result.code == 0, result.err
    assert "1 other response" in result.err
    again = ResponseStore(tmp_path / "replayed", replay=True)
    known = again.find("GET /repos/my-org/pay")
    assert json.loads(known.body) == {"name": "pay", "temp_clone_token": "[redacted]", "size": 1}
    assert known.headers == {"link": "<y>"}
    assert known.given == first.as_of
    assert again.find("GET /repos/my-org/pay/rulesets").status == 404
    assert not any(b"ABCDEFGHIJKLMNOP" in file.read_bytes() for file in (tmp_path / "replayed/bodies").iterdir())
    assert auditor("store", "answers", "latest", "replayed", "--store", "kept").code == 2


def test_runs_can_replace_file_arguments(auditor, store, new, demo):
    """Runs are specified by number, day, `latest` or `previous`. A file with the same name has priority."""
    better = msgspec.structs.replace(demo[1], as_of="2026-11-25T14:30:00Z")
    store.add(new())
    store.add(new(report=better))
    result = auditor("diff", "previous", "latest", "--store", "kept", "--format", "json")
    assert json.loads(result.out)["comparison"]["old"]["name"] == "run 1"
    assert (
        json.loads(auditor("report", "2026-11-24", "--store", "kept", "--format", "json").out)["as_of"][:10]
        == "2026-11-24"
    )
    assert json.loads(auditor("report", "2", "--store", "kept", "--format", "json").out)["as_of"][:10] == "2026-11-25"
    assert "nothing.json: no such file" in auditor("diff", "1", "nothing.json", "--store", "kept").err
    for name, says in (
        ("2026-11-26", "The last run before this date is run 2"),
        ("7", "there is no run 7"),
        ("2026-13-01", "not a valid date"),
    ):
        result = auditor("report", name, "--store", "kept")
        assert result.code == 2
        assert says in result.err


def test_audit_is_saved_and_compared(auditor, store, tmp_path):
    assert auditor("audit", "--demo", "--store", "kept", "--format", "json=first.json").code == 1
    result = auditor("audit", "--demo", "--store", "kept", "--format", "json=second.json")
    assert "Saved as run 2 in kept" in result.err
    assert json.loads((tmp_path / "second.json").read_text())["comparison"]["differences"] == []
    assert hashlib.sha256((tmp_path / "first.json").read_bytes()).hexdigest() == store.run(1).report.sha256
    assert store.run(2).answers == store.run(1).answers != ""
    assert store.run(2).configuration == store.run(1).configuration
    assert {"auditor.yaml", "keys/cosign.pub"} == store.configuration(store.run(1)).keys()


def test_replay_gives_the_same_results(auditor, store, tmp_path):
    with package_data.unpacked_demo() as demo:
        shutil.copytree(demo, tmp_path / "demo")
    answers = ["--replay", tmp_path / "demo" / package_data.RESPONSES]
    assert auditor("audit", "demo", "--store", "kept", *answers, "--format", "json=first.json").code == 1
    assert auditor("store", "answers", "1", "replayed", "--store", "kept").code == 0
    shutil.rmtree(tmp_path / "demo" / package_data.RESPONSES)
    assert auditor("audit", "demo", "--replay", "replayed", "--format", "json=second.json").code == 1
    first, second = (json.loads((tmp_path / name).read_text()) for name in ("first.json", "second.json"))
    assert second["results"] == first["results"]
    assert second["as_of"] == first["as_of"]


def test_report_is_written_if_the_run_cannot_be_saved(auditor, monkeypatch, tmp_path):
    """The exit code is 2."""

    def refuse(*_):
        raise StoreError("the store is full", "free some space")

    monkeypatch.setattr(Store, "add", refuse)
    result = auditor("audit", "--demo", "--store", "kept", "--format", "json=report.json")
    assert result.code == 2
    assert "This run was not saved: the store is full" in result.err
    assert json.loads((tmp_path / "report.json").read_text())["results"]


def test_audit_without_store(auditor, store, tmp_path):
    """Developers can run an audit without access to the configured bucket."""
    (tmp_path / "kept").write_text("")
    text = "organization: my-org\nsources: {repository: {}}\nstore: {place: PLACE}\n"
    (tmp_path / "auditor.yaml").write_text(text.replace("PLACE", "kept"))
    result = auditor("audit")
    assert result.code == 2
    assert "Use another location. To run the audit without the run store, add --no-store." in result.err
    assert auditor("audit", "--no-store").code != 2
    (tmp_path / "auditor.yaml").write_text(text.replace("PLACE", "s3://runs"))
    result = auditor("audit", "--offline")
    assert result.code != 2
    assert "not saved in s3://runs, because of --offline" in result.err


def test_clock_that_was_set_back_is_reported(auditor, store, new, clock):
    """The run is saved nevertheless."""
    clock("2026-12-24T00:00:00Z")
    store.add(new())
    clock("2026-12-23T00:00:00Z")
    result = auditor("audit", "--demo", "--store", "kept")
    assert result.code == 1
    assert "Check the system clocks" in result.err
    assert [run.number for run in store.runs()] == [1, 2]


def test_audit_continues_if_previous_run_is_unreadable(auditor, store, new):
    """The report states that the comparison is missing."""
    store.add(new())
    shutil.rmtree(store.objects.root / "contents")
    result = auditor("audit", "--demo", "--store", "kept")
    assert result.code == 1
    assert "The report does not include earlier runs" in result.err
    assert store.latest_run().number == 2
