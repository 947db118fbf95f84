"""The cache in a run store."""

from __future__ import annotations

from concurrent.futures import ThreadPoolExecutor

import pytest

from auditor.errors import StoreError
from auditor.runs.store import Store
from auditor.runs.store.cache import StoreCache
from auditor.runs.store.folder import Folder


def open_cache(folder, organization="my-org"):
    store = Store(str(folder))
    store.claim(organization)
    return StoreCache(store)


def test_damaged_and_foreign_objects_are_ignored(tmp_path):
    own, other = open_cache(tmp_path / "own"), open_cache(tmp_path / "other", "other-org")
    own.save("files", b"old")
    own.save("files", b"data")
    other.save("files", b"data")
    assert own.load("files") == b"data"
    file = tmp_path / "own/cache/files.bin"
    for content in (file.read_bytes()[:-1], b"", (tmp_path / "other/cache/files.bin").read_bytes()):
        file.write_bytes(content)
        assert own.load("files") is None


@pytest.mark.parametrize("method", ["read", "replace"])
def test_errors_of_the_store_are_ignored(method, tmp_path, monkeypatch):
    def deny(*_):
        raise StoreError("permission denied")

    cache = open_cache(tmp_path)
    monkeypatch.setattr(Folder, method, deny)
    cache.save("files", b"data")
    assert cache.load("files") is None


def test_concurrent_audits_read_whole_objects(tmp_path):
    cache, versions = open_cache(tmp_path), [bytes([number]) * 100_000 for number in range(8)]

    def save_and_load(data):
        cache.save("files", data)
        return cache.load("files")

    with ThreadPoolExecutor(2) as pool:
        assert set(pool.map(save_and_load, versions)) <= set(versions)
