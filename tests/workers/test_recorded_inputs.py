"""A Dask worker's own file access is not an input of the repository that it reads."""

import gc
from types import SimpleNamespace

import pytest

from auditor.collect.reuse import file_access


@pytest.mark.skipif(not file_access.IS_SUPPORTED, reason="repositories are not reused on this system")
def test_memory_measurement_during_garbage_collection_is_no_input(tmp_path):
    diagnosis = pytest.importorskip("distributed.gc").GCDiagnosis()
    path = tmp_path / "pipeline.yaml"
    path.touch()
    seen = []
    recorder = SimpleNamespace(is_repeatable=True, add=lambda _query, subject, _detail: seen.append(subject))
    with diagnosis, file_access.watch(recorder):
        gc.collect()
        path.read_bytes()
    assert seen == [str(path)]
