"""The cache in a run store."""

import pytest
from msgspec.structs import replace

from auditor.errors import StoreError
from auditor.runs.store import Store
from auditor.runs.store.cache import StoreCache
from auditor.runs.store.folder import Folder
from tests.runs.store.test_official import NAMED, create_runs

FIRST, SECOND = create_runs((NAMED, "main"), (NAMED, "main"))


@pytest.fixture
def store(tmp_path):
    return Store(str(tmp_path))


def write(store, data, run=FIRST, name="responses"):
    cache = StoreCache(store, b"token", None)
    cache.save(name, data)
    cache.release(run)


def read(store, last=FIRST, secret=b"token"):
    return StoreCache(store, secret, last).load("responses")


def test_only_the_next_run_with_the_same_credentials_reads_an_object(store):
    write(store, b"old")
    write(store, b"data")
    of_other_store = replace(FIRST, writer="another")
    assert read(store) == b"data"
    assert [read(store, secret=b"other"), read(store, SECOND), read(store, of_other_store), read(store, None)] == [
        None
    ] * 4


def test_changed_and_renamed_objects_are_ignored(store, tmp_path):
    write(store, b"data")
    write(store, b"data", name="other")
    file = tmp_path / "cache/responses.bin"
    for content in (file.read_bytes()[:-1], b"", (tmp_path / "cache/other.bin").read_bytes()):
        file.write_bytes(content)
        assert read(store) is None


@pytest.mark.parametrize("method", ["read", "replace"])
def test_errors_of_the_store_are_ignored(method, store, monkeypatch):
    def deny(*_):
        raise StoreError("permission denied")

    monkeypatch.setattr(Folder, method, deny)
    write(store, b"data")
    assert read(store) is None
