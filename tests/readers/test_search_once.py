"""A search of a folder is shared only while its result cannot change."""

from contextlib import nullcontext
from pathlib import Path

import pytest

from auditor.readers.folders import list_once, search_once
from auditor.readers.text import files


def search(folder: Path) -> list[bytes]:
    return [files.read(folder / "a.yaml")]


@pytest.fixture
def folder(tmp_path):
    (tmp_path / "a.yaml").write_text("a")
    return tmp_path


@pytest.mark.parametrize(("is_listed", "is_tracked"), [(True, False), (False, False), (True, True)])
def test_a_search_is_shared_in_an_unchanged_folder_unless_files_are_tracked(folder, is_listed, is_tracked):
    with (
        list_once(folder) if is_listed else nullcontext(),
        files.track_opened_files() if is_tracked else nullcontext(),
    ):
        is_shared = search_once(search, folder) is search_once(search, folder)
    assert is_shared == (is_listed and not is_tracked)
