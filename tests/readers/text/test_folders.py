"""The fast replacements for `Path.parents`."""

from pathlib import Path

import pytest

from auditor.readers.folders import is_below, parents_of

PATHS = [Path(name) for name in (".", "..", "../a", "/", "/a", "/a/b", "/ab/c", "a", "a/b", "a/b/c", "a/../b")]


@pytest.mark.parametrize("path", PATHS, ids=str)
def test_parents_are_those_of_pathlib(path):
    assert parents_of(path) == tuple(path.parents)
    assert [is_below(path, folder) for folder in PATHS] == [folder in path.parents for folder in PATHS]
