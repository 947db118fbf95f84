"""Checking an earlier result gives the values that were recorded for it."""

from __future__ import annotations

import os

from auditor.collect.reuse.outcomes import Folder, Outcomes
from auditor.evidence.context import CollectContext
from auditor.model.configuration import Scope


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
