"""Run a check with and without reuse."""

import contextlib

from auditor.cli import run
from auditor.compare.check import Evaluator
from auditor.compare.check.renames import Moves
from auditor.readers.text import memo


def report(folder, name):
    target = folder.parent / f"{name}.json"
    code = run(["check", "--offline", "--as-of", "2026-11-24T14:30:00Z", "--format", f"json={target}"])
    return code, target.read_text() if target.exists() else ""


def disable_reuse(monkeypatch):
    """Evaluate both sides completely."""
    evaluate = Evaluator.evaluate
    monkeypatch.setattr(Moves, "may_affect_evidence", lambda *_: True)
    monkeypatch.setattr(Evaluator, "evaluate", lambda self, read, library, other=None: evaluate(self, read, library))
    monkeypatch.setattr(memo, "share_caches", contextlib.nullcontext)
