"""The run store, in a folder and in a bucket."""

import subprocess
import sys
import threading
from pathlib import Path

import msgspec
import pytest

from auditor import evidence, package_data
from auditor.errors import StoreError
from auditor.reports import json as report_format
from auditor.runs.store import Store, contents, next_month
from auditor.runs.store.verifying import verify


def test_saved_run_can_be_read(place, demo, new):
    run = Store(place).add(new())
    store = Store(place)
    assert store.runs() == [run]
    assert store.latest_run() == run
    assert evidence.encode(store.evidence(run)) == evidence.encode(demo[0])
    assert report_format.render(store.report(run)) == report_format.render(demo[1])
    assert store.policies(run) == {"a.rego": "package a"}


def test_unchanged_contents_are_stored_once(tmp_path, new):
    """The second run adds less than a hundredth of the first one."""

    def size():
        return sum(file.stat().st_size for file in tmp_path.rglob("*") if file.is_file())

    store = Store(str(tmp_path / "store"))
    first = store.add(new())
    before = size()
    second = store.add(new())
    assert size() - before < before / 100
    assert first.size > 100_000
    assert second.size == 0


def test_simultaneous_writers_save_all_runs(place, new):
    """Each run has its own number."""
    Store(place).add(new())
    stores = [Store(place) for _ in range(4)]
    start = threading.Barrier(len(stores))
    errors = []

    def write(store, every):
        start.wait()
        try:
            for _ in range(3):
                store.add(new(every=every))
        except StoreError as error:
            errors.append(error)

    threads = [threading.Thread(target=write, args=(store, 1 + n)) for n, store in enumerate(stores)]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join()
    assert not errors
    runs = Store(place).runs()
    assert [run.number for run in runs] == list(range(1, 14))
    assert sorted(run.every for run in runs[1:]) == sorted([1, 2, 3, 4] * 3)


def test_month_pruned_during_write_is_not_used(tmp_path, new, monkeypatch):
    """The run is written again, to the following month."""
    store = Store(str(tmp_path / "store"))
    flush = contents.ContentWriter.flush

    def pruned(writing):
        flush(writing)
        if not store.pruned_months():
            store.objects.create(f"pruned/{writing.month}.json", b"{}")
            store.objects.remove(list(store.objects.names(f"contents/{writing.month}")))

    monkeypatch.setattr(contents.ContentWriter, "flush", pruned)
    run = store.add(new())
    assert [run.month] == [next_month(month) for month in store.pruned_months()]
    assert store.report(run)


WRITER = """
import sys, time
from auditor import evidence
from auditor.reports import json
from auditor.runs.store import NewRun, Store
documents = [open(name, "rb").read() for name in sys.argv[2:4]]
store = Store(sys.argv[1])
run = NewRun(evidence=evidence.decode(documents[0]), report=json.decode(documents[1]), policies={})
print("ready", flush=True)
sys.stdin.readline()
for _ in range(1000):
    store.add(run)
"""


@pytest.mark.parametrize("delay", [0.0, 0.05, 0.2, 0.6])
def test_killed_writer_leaves_complete_runs(place, tmp_path, demo, new, delay):
    """The next run continues after the last complete one."""
    (tmp_path / "evidence.json").write_bytes(evidence.encode(demo[0]))
    (tmp_path / "report.json").write_text(report_format.render(demo[1]))
    files = [str(tmp_path / "evidence.json"), str(tmp_path / "report.json")]
    with subprocess.Popen(
        [sys.executable, "-c", WRITER, place, *files],
        stdin=subprocess.PIPE,
        stdout=subprocess.PIPE,
        cwd=Path(__file__).parents[3],
        text=True,
    ) as writer:
        assert writer.stdout.readline() == "ready\n"
        writer.stdin.write("\n")
        writer.stdin.flush()
        try:
            writer.wait(delay)
        except subprocess.TimeoutExpired:
            writer.kill()
    store = Store(place)
    before = len(store.runs())
    run = store.add(new())
    assert run.number == before + 1
    result = verify(Store(place), "", report_format.pieces)
    assert result.is_intact
    assert result.runs == run.number


@pytest.mark.slow
def test_more_than_a_thousand_records_are_listed(place, new):
    """A bucket returns at most a thousand names at once."""
    store = Store(place)
    run = store.add(new())
    before, records = run, []
    for number in range(2, 1102):
        record = msgspec.structs.replace(run, number=number, previous=_hash(before))
        records.append((f"runs/{number:08}.json", _encode(record)))
        before = record
    store.objects.create_all(records)
    assert store.latest_run().number == 1101
    assert len(store.runs()) == 1101


def _encode(run):
    return msgspec.json.encode(run, order="sorted") + b"\n"


def _hash(run):
    import hashlib

    return hashlib.sha256(_encode(run)).hexdigest()


def test_verify_accepts_unchanged_store(place, new):
    store = Store(place)
    store.add(new())
    store.add(new())
    result = verify(store, package_data.build_hash(), report_format.pieces)
    assert result.is_intact, result.problems
    assert (result.runs, result.sound_from, result.problems) == (2, 1, [])


def test_a_run_of_a_later_format_names_the_release_to_install(tmp_path, new):
    Store(str(tmp_path)).add(new())
    [record] = (tmp_path / "runs").iterdir()
    later = msgspec.json.decode(record.read_bytes()) | {"format": "4", "tool": {"version": "4.1.0"}}
    record.write_bytes(msgspec.json.encode(later))
    with pytest.raises(StoreError, match="it has format 4") as raised:
        Store(str(tmp_path)).runs()
    assert raised.value.hint == "Install `auditor` 4.1.0 or later."
