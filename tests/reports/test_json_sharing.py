"""Decoded reports share equal values, to save memory."""

from msgspec.structs import replace

from auditor.reports import json
from tests.reports import minimal


def test_equal_texts_are_one_object():
    results = [minimal.result("duties.gate_quorum", "fail", name, findings=[minimal.finding()]) for name in "ab"]
    first, second = json.decode(json.render(minimal.make(results)).encode()).results
    assert [first, second] == results
    assert first.control is second.control
    assert first.findings[0].excerpt[0] is second.findings[0].excerpt[0]


def test_two_reports_share_only_equal_records():
    old = minimal.full()
    sources = old.sources | {"prod": replace(old.sources["prod"], size=1)}
    new = replace(old, results=[replace(old.results[0], about="changed"), *old.results[1:]], sources=sources)
    decoded = json.decode(json.render(new).encode(), beside=old)
    assert decoded == new
    assert decoded.results[1] is old.results[1]
    assert decoded.sources["owners"] is old.sources["owners"]
