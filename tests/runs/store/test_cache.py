"""The cache in a run store."""

from types import SimpleNamespace

import pytest

from auditor.errors import StoreError
from auditor.runs.store import Store
from auditor.runs.store.cache import StoreCache
from auditor.runs.store.folder import Folder

FIRST, SECOND = SimpleNamespace(number=1, writer="a"), SimpleNamespace(number=2, writer="b")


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
    of_other_store = SimpleNamespace(number=1, writer="c")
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
