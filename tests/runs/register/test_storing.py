"""Readings in a run store."""

from pathlib import Path

import pytest

from auditor.errors import StoreError
from auditor.readers.http.response_store import ResponseStore, StoredResponse
from auditor.readers.text.excluded_store import is_store_file
from auditor.runs.register import has_register, load_readings
from auditor.runs.register.storing import ReadingWriter
from auditor.runs.store import Store
from auditor.runs.store.pruning import prune
from tests.cli.conftest import auditor  # noqa: F401 (a fixture)
from tests.runs.register.samples import change, reading
from tests.runs.store.conftest import _isolated_environment, demo, new, place, s3  # noqa: F401 (fixtures)

# ruff: noqa: F811

READINGS = [reading(change(5), change(), day=day) for day in (20, 21, 22)]


def fill(location):
    store = Store(str(location))
    store.claim("my-org")
    writer, answers = ReadingWriter(store), ResponseStore(Path(location, "no-cache"), used={})
    answers.record_use(StoredResponse("GET /repos/my-org/pay", 200, b'{"name": "pay"}'))
    for one in READINGS:
        writer.add(one, answers)
    return store


def test_two_writers_keep_all_readings_in_order(place):
    store = Store(place)
    store.claim("my-org")
    assert not has_register(store)
    writers = [ReadingWriter(Store(place)) for _ in range(2)]
    for number, one in enumerate(READINGS):
        writers[number % 2].add(one)
    assert has_register(store)
    assert load_readings(store) == READINGS


def test_unchanged_data_is_stored_once(tmp_path):
    store = fill(tmp_path)
    contents = list(store.objects.names("register/contents"))
    assert len(contents) == 7  # two days of changes, rules, deployments, and a response with its group and index
    assert all(is_store_file(path, [tmp_path]) for path in tmp_path.rglob("*") if path.is_file())


def test_the_store_commands_work_without_runs(auditor, tmp_path):
    fill(tmp_path / "store")
    outcomes = {name: auditor("store", name, "--store", "store") for name in ("list", "verify", "prune", "check")}
    assert [outcome.code for outcome in outcomes.values()] == [0, 0, 0, 1]
    assert "3 readings" in outcomes["list"].err
    assert "3 readings" in outcomes["check"].out
    assert "left over" not in outcomes["verify"].out


@pytest.mark.parametrize(
    ("pattern", "damage"),
    [
        ("readings/00000002.json", Path.unlink),
        ("readings/00000002.json", lambda path: path.write_text(path.read_text().replace("my-org/pay", "my-org/x"))),
        ("readings/00000003.json", lambda path: path.write_text("{")),
        ("contents/*/*", Path.unlink),
        ("contents/*/*", lambda path: path.write_text("other")),
    ],
)
def test_damage_is_found(auditor, tmp_path, pattern, damage):
    store = fill(tmp_path / "store")
    paths = list((tmp_path / "store/register").glob(pattern))
    for path in paths:
        damage(path)
    outcome = auditor("store", "verify", "--store", "store")
    assert (outcome.code, "The register of changes is damaged." in outcome.out) == (1, True)
    assert any(path.name in outcome.out for path in paths)
    with pytest.raises(StoreError):
        load_readings(store)


@pytest.mark.slow
def test_pruning_keeps_the_readings(tmp_path, new):
    store = fill(tmp_path)
    for month in ("2020-01", "2030-01", "2030-02"):
        store.add(new(written_at=f"{month}-01T00:00:00Z"))
    assert [month.month for month in prune(store, 86400)] == ["2020-01"]
    assert load_readings(store) == READINGS
