"""A daily run reads only the parts of the previous run that changed, and divides its own documents once."""

import random

import pytest
from msgspec.structs import replace

from auditor import evidence as documents
from auditor.evidence.chunks import hash_content
from auditor.model.gap import Gap
from auditor.runs import store as stores
from auditor.runs.store import NewRun, Store
from tests import auditing

LATER = "2026-11-25T14:30:00Z"


def _run(evidence, report, **fields):
    return NewRun(evidence=evidence, report=report, policies={}, **{"written_at": evidence.as_of} | fields)


def _next_day(evidence):
    sources = {
        name: replace(source, read_at=LATER) if source.read_at == evidence.as_of else source
        for name, source in evidence.sources.items()
    }
    return replace(evidence, as_of=LATER, sources=sources)


def _changed(evidence, seed):
    """Return the evidence of the next day, with fewer facts and a gap that changes the numbers of all others."""
    chance = random.Random(seed)
    kind = chance.choice(["job", "branch_rule", "pipeline"])
    facts, live = dict(getattr(evidence, kind)), dict(evidence.live.workload)
    del facts[chance.choice(sorted(facts))]
    if seed % 2:
        del live[chance.choice(sorted(live))]
    gaps = [Gap(kind="gate", path=chance.choice(sorted(evidence.containers)), reason="New.")] * (1 + seed // 3)
    live_facts = replace(evidence.live, workload=live)
    return replace(_next_day(evidence), **{kind: facts}, live=live_facts, gaps=[*gaps, *evidence.gaps])


@pytest.mark.parametrize("seed", range(4))
def test_documents_equal_the_stored_ones(tmp_path, demo, seed):
    """In both directions, so that facts and gaps are added and removed. The last seed has two equal gaps."""
    changed = _changed(demo[0], seed)
    pair = [demo, (changed, auditing.judge(changed))]
    for number, (old, new) in enumerate((pair, pair[::-1])):
        store = Store(str(tmp_path / str(number)))
        run = store.add(_run(*old))
        evidence, report, _ = store.documents_before(run, *new)
        assert report == store.report(run)
        assert dict(evidence.sources) == dict(old[0].sources)
        assert documents.encode(replace(evidence, sources=old[0].sources)) == documents.encode(old[0])


def test_unchanged_repositories_are_not_read(tmp_path, demo, monkeypatch):
    store = Store(str(tmp_path))
    run = store.add(_run(*demo))
    evidence, read, original = _next_day(demo[0]), [], store.contents
    monkeypatch.setattr(store, "contents", lambda month, names: read.extend(names) or original(month, names))
    *_, divided = store.documents_before(run, evidence, auditing.judge(evidence))
    assert read
    assert not {one.parts.tree.pieces["my-org/shop"] for one in divided} & set(read)


@pytest.mark.parametrize(("written_at", "divisions"), [(LATER, 0), ("2026-12-01T00:00:00Z", 2)])
def test_saved_run_is_the_same(tmp_path, demo, monkeypatch, written_at, divisions):
    """A new month needs all contents again, so the documents are divided a second time."""
    evidence = _changed(demo[0], 1)
    report = auditing.judge(evidence)
    plain, store = Store(str(tmp_path / "a")), Store(str(tmp_path / "b"))
    plain.add(_run(*demo))
    expected = plain.add(_run(evidence, report, written_at=written_at))
    *_, divided = store.documents_before(store.add(_run(*demo)), evidence, report)
    calls, divide = [], stores.divide
    monkeypatch.setattr(stores, "divide", lambda *arguments: calls.append(1) or divide(*arguments))
    run = store.add(_run(evidence, replace(report), written_at=written_at, divided=divided))
    assert (run, len(calls)) == (expected, divisions)
    assert documents.encode(store.evidence(run)) == documents.encode(evidence)
    assert store.report(run) == plain.report(expected)


def test_hash_of_the_evidence_file(demo):
    first, second = demo[0], _next_day(demo[0])
    hashes = [documents.sha256(evidence) for evidence in (first, second)]
    assert documents.file_sha256(second, hashes[1]) == hash_content(documents.encode(second))
    assert documents.file_sha256(first, hashes[0]) == hash_content(documents.encode(first))
