"""Pipelines of a CI system that the policies do not know get the same findings as gocdnext, without its advice."""

import json
import re

import msgspec
import pytest

from auditor.policy.shards import Shards
from tests import auditing

GOCDNEXT = re.compile(r"(?<![./])gocdnext|GOCDNEXT|/gocdnext-plugin|approver_groups|key-content|CI_COMMIT|\[manual]")
"""Words of its advice, except in the names of files and servers."""
OF_THE_SERVER = ("gocdnext-server", "gocdnext-documented")
"""Bases whose findings are about the server or a version of gocdnext."""


def first_traps():
    """Return the first misconfiguration of gocdnext for each control, with its base."""
    found = {}
    for path in sorted((auditing.FIXTURES / "traps/gocdnext").glob("*/trap.yaml")):
        text = path.read_text("utf-8")
        base, fails = (re.search(rf"^{key}: (.*)", text, re.MULTILINE) for key in ("base", "fails"))
        if fails and base[1] not in OF_THE_SERVER:
            for control in re.findall(r"\w+\.\w+", fails[1]):
                found.setdefault(control, (base[1], path.parent))
    return sorted(set(found.values()))


def rename_product(monkeypatch):
    """Let the policies see `Other CI` as the product of all pipelines of gocdnext."""
    original = Shards.document

    def document(self, name):
        facts = json.loads(original(self, name))
        for kind in ("pipeline_file", "pipeline", "job", "gate"):
            for fact in facts[kind].values():
                fact["product"] = fact["product"].replace("gocdnext", "Other CI")
        return msgspec.json.encode(facts)

    monkeypatch.setattr(Shards, "document", document)


def failures(evidence):
    """Return the failures of the policies by control, aspect, resource and status."""
    results = auditing.evaluation(evidence).results
    return {
        (own.control.id, own.aspect, row.subject, row.status): row.failures for own in results for row, _ in own.rows
    }


def assert_neutral(evidence, monkeypatch):
    before = failures(evidence)
    rename_product(monkeypatch)
    after = failures(evidence)
    assert {key: len(found) for key, found in after.items()} == {key: len(found) for key, found in before.items()}
    advice = [(key, f"{one.risk} {one.fix} {one.example}") for key, found in after.items() for one in found]
    assert [entry for entry in advice if GOCDNEXT.search(entry[1])] == []


def test_the_example_organization(monkeypatch):
    assert_neutral(auditing.demo(), monkeypatch)


@pytest.mark.slow
@pytest.mark.parametrize(("base", "trap"), first_traps(), ids=lambda value: getattr(value, "name", value))
def test_a_misconfiguration_for_each_control(base, trap, tmp_path, monkeypatch):
    folder = auditing.lay(auditing.FIXTURES / "base" / base, trap, tmp_path / "tree")
    assert_neutral(auditing.collect(folder), monkeypatch)
