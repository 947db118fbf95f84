"""A cache of a compliant base must not hide a misconfiguration."""

from __future__ import annotations

import functools
import tempfile
from pathlib import Path

import msgspec
import pytest

from tests import auditing
from tests.collect.reuse.audits import Audits

STEP = 120
TRAPS = sorted((auditing.FIXTURES / "traps").glob("*/*/trap.yaml"))[::STEP]


@functools.cache
def cache_of(base: Path) -> dict[str, bytes]:
    audits = Audits()
    with tempfile.TemporaryDirectory() as name:
        audits.collect(auditing.lay(base, None, Path(name).resolve() / "tree"))
    return audits.objects


@pytest.mark.slow
@pytest.mark.parametrize("trap", TRAPS, ids=lambda trap: f"{trap.parent.parent.name}/{trap.parent.name}")
def test_the_evidence_is_the_same(trap, tmp_path):
    base = auditing.FIXTURES / "base" / msgspec.yaml.decode(trap.read_bytes())["base"]
    audits, folder = Audits(), auditing.lay(base, trap.parent, tmp_path / "tree")
    audits.objects = dict(cache_of(base))
    audits.compare(folder)
    audits.compare(folder)
