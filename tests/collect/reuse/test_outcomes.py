"""Checking an earlier result gives the values that were recorded for it."""

from __future__ import annotations

import os
from contextlib import suppress
from functools import partial
from pathlib import Path

import pytest

from auditor.collect.reuse import file_access
from auditor.collect.reuse.outcomes import Folder, Outcomes
from auditor.collect.reuse.recording import Recording
from auditor.evidence.context import CollectContext
from auditor.model.configuration import Scope
from auditor.readers import inputs
from auditor.readers.text import files


def test_stat_is_requested_only_for_links(tmp_path, monkeypatch):
    (tmp_path / "file").write_text("text")
    (tmp_path / "folder").mkdir()
    links = {"to-file": "file", "to-folder": "folder", "broken": "missing", "loop": "loop"}
    for name, target in links.items():
        (tmp_path / name).symlink_to(target)
    context = CollectContext(tmp_path, "", Scope(organization="my-org"))
    outcomes = Outcomes(context, Folder(context))
    names = ["file", "folder", "missing", "file/below", "to-folder/", "loop/below", *links]
    items = [(query, name, "") for name in names for query in ("stat", "lstat")]
    expected, calls, stat = list(map(outcomes.of, items)), [], os.stat
    with monkeypatch.context() as patch:
        patch.setattr(os, "stat", lambda path: calls.append(path) or stat(path))
        found = list(map(outcomes.cached(), items))
    assert found == expected
    assert calls == [str(tmp_path / name) for name in links]


def record(folder, collect):
    """Run `collect`, and return a function that checks whether its result can be reused."""
    context = CollectContext(folder, "", Scope(organization="my-org"))
    outcomes = Outcomes(context, Folder(context))
    recording = Recording(outcomes, Folder(context), context)
    with file_access.watch(recording):
        collect()
    recorded = recording.finish()
    return lambda: recorded is not None and recorded.is_current(outcomes.of, Folder(context))


def attempt(access, path):
    with suppress(OSError, files.Unreadable):
        access(path)


ACCESSES = [files.read, Path.read_bytes, Path.stat, Path.lstat, lambda path: files.list_folder(path.parent)]


@pytest.mark.parametrize("access", [*ACCESSES, files.list_folder, partial(files.read, limit=1)])
@pytest.mark.parametrize("name", ["file", "folder", "missing", "loop", "file/below"])
def test_the_result_of_an_access_equals_the_value_in_the_next_audit(tmp_path, access, name):
    (tmp_path / "file").write_text("text")
    (tmp_path / "folder").mkdir()
    (tmp_path / "loop").symlink_to("loop")
    assert record(tmp_path, lambda: attempt(access, tmp_path / name))()


@pytest.mark.parametrize("exists", [True, False])
@pytest.mark.parametrize("first", ACCESSES)
@pytest.mark.parametrize("is_read_again", [True, False])
def test_a_change_during_a_recording_prevents_reuse(tmp_path, exists, first, is_read_again):
    path = tmp_path / "file"

    def toggle():
        with inputs.unrecorded():
            path.unlink() if path.exists() else path.write_text("text")

    def collect():
        attempt(first, path)
        toggle()
        if is_read_again:
            attempt(first, path)

    if exists:
        toggle()
    is_current = record(tmp_path, collect)
    assert not is_current()
    if is_read_again:  # the result mixes both states, so it is valid for neither
        toggle()
        assert not is_current()
