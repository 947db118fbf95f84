"""The cache in a run store."""

from concurrent.futures import ThreadPoolExecutor

import pytest

from auditor.errors import StoreError
from auditor.runs.store import Store
from auditor.runs.store.cache import StoreCache
from auditor.runs.store.folder import Folder
from tests.benchmarks import bench_organization


def open_cache(folder, organization="my-org"):
    store = Store(str(folder))
    store.claim(organization)
    return StoreCache(store)


def test_damaged_and_foreign_objects_are_ignored(tmp_path):
    own, other = open_cache(tmp_path / "own"), open_cache(tmp_path / "other", "other-org")
    own.save("responses", b"old")
    own.save("responses", b"data")
    other.save("responses", b"data")
    assert own.load("responses") == b"data"
    file = tmp_path / "own/cache/responses.bin"
    for content in (file.read_bytes()[:-1], b"", (tmp_path / "other/cache/responses.bin").read_bytes()):
        file.write_bytes(content)
        assert own.load("responses") is None


@pytest.mark.parametrize("method", ["read", "replace"])
def test_errors_of_the_store_are_ignored(method, tmp_path, monkeypatch):
    def deny(*_):
        raise StoreError("permission denied")

    cache = open_cache(tmp_path)
    monkeypatch.setattr(Folder, method, deny)
    cache.save("responses", b"data")
    assert cache.load("responses") is None


def test_concurrent_audits_read_whole_objects(tmp_path):
    cache, versions = open_cache(tmp_path), [bytes([number]) * 100_000 for number in range(8)]

    def save_and_load(data):
        cache.save("responses", data)
        return cache.load("responses")

    with ThreadPoolExecutor(2) as pool:
        assert set(pool.map(save_and_load, versions)) <= set(versions)


def test_an_audit_ignores_the_facts_and_results_that_1_3_0_cached(tmp_path, auditor, monkeypatch):
    monkeypatch.chdir(bench_organization.create(tmp_path / "organization", 1))
    store = tmp_path / "store"
    audit = ("audit", "--offline", f"--store={store}")
    assert auditor(*audit).code == 1
    cache, loaded = StoreCache(Store(str(store))), []
    for name in ("files", "answers", "merges", "credentials"):
        cache.save(name, b"planted")
    monkeypatch.setattr(StoreCache, "load", lambda _, name: loaded.append(name))
    assert (auditor(*audit).code, loaded) == (1, [])
    assert auditor("store", "verify", f"--store={store}").code == 0
    assert len(Store(str(store)).runs()) == 2
