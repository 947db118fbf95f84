"""Both engines decide alike: the reports of every base, trap and of the demo are the same byte for byte, and so are the
outcomes of every policy test."""

import functools
import hashlib
import json
import os
import subprocess

import msgspec
import pytest

from auditor.evidence.compressed import encode
from auditor.model.evidence import KINDS
from auditor.policy import testing
from tests import auditing, real
from tests.test_traps import BASES, TRAPS, name

pytestmark = pytest.mark.opa
PARTS = 8
DOCUMENTS_PER_PROCESS = 80


@pytest.fixture(autouse=True, scope="module")
def opa_on_path():
    """The pinned opa first on the PATH."""
    before = os.environ["PATH"]
    os.environ["PATH"] = f"{real.tool('opa').parent}{os.pathsep}{before}"
    yield
    os.environ["PATH"] = before


def same(evidence):
    assert encode(auditing.judge(evidence, "opa")) == encode(auditing.judge(evidence, "embedded"))


@pytest.mark.parametrize("base", BASES, ids=name)
def test_bases_are_judged_alike(base, tmp_path):
    """The real opa gives the same report."""
    same(auditing.collect(auditing.lay(base, None, tmp_path / "tree")))


class Recorder:
    """Policies that record their answers. Of each document, they keep only the controls whose input is new, because a
    misconfiguration changes the input of few controls."""

    def __init__(self, policies):
        self.policies, self.trap = policies, ""
        self.records = []  # trap, document, control -> answer
        self._seen = {}

    def ask_many(self, controls, documents, *, timeout, jobs):
        for container, document in documents:
            answers = self.policies.ask(controls, document, timeout=timeout)
            parts = msgspec.json.decode(document, type=dict[str, msgspec.Raw])
            hashes = {key: hashlib.sha256(value).digest() for key, value in parts.items()}
            new = {}
            for control, answer in answers.items():
                key = control, *(item for item in hashes.items() if item[0] not in unread_kinds(control))
                if self._seen.get(key) != answer:  # also if the control reads more than its rules show
                    self._seen[key] = new[control] = answer
            if new:
                self.records.append((self.trap, document, new))
            yield container, answers


@functools.cache
def unread_kinds(control):
    """Return the fact types that neither the rules nor the METADATA of a control name."""
    library = auditing.library()
    declared = {kind.partition(".")[0] for kind in library.controls[control].kinds()}
    return KINDS.keys() - library.rules.kinds(control) - declared


def differences(records, opa):
    """Yield the trap and the control of each recorded answer that opa does not give. Starting opa is slow, so
    documents with similar controls share a process."""
    records = sorted(records, key=lambda record: (len(record[2]), sorted(record[2])))
    for start in range(0, len(records), DOCUMENTS_PER_PROCESS):
        batch = records[start : start + DOCUMENTS_PER_PROCESS]
        controls = sorted({control for *_, answers in batch for control in answers})
        results = opa.ask_many(controls, [(trap, document) for trap, document, _ in batch], timeout=600, jobs=1)
        for (trap, answers), (*_, expected) in zip(results, batch, strict=True):
            yield from ((trap, control) for control in expected if answers[control] != expected[control])


@pytest.mark.slow
@pytest.mark.parametrize("part", range(PARTS))
def test_traps_are_judged_alike(part, tmp_path):
    """The real opa gives the same answer for each control and each input that it has in any trap. Nothing else of an
    engine enters a report. Neighboring traps have the same bases, so they are in the same part."""
    recorders = {}
    for number, trap in enumerate(TRAPS[len(TRAPS) * part // PARTS : len(TRAPS) * (part + 1) // PARTS]):
        base = auditing.FIXTURES / "base" / msgspec.yaml.decode((trap / "trap.yaml").read_bytes())["base"]
        evidence = auditing.collect(auditing.lay(base, trap, tmp_path / str(number)))
        policies = auditing.loaded(evidence)
        recorder, _ = recorders.setdefault(id(policies), (Recorder(policies), auditing.loaded(evidence, "opa")))
        recorder.trap = name(trap)
        auditing.evaluation(evidence, policies=recorder)
    assert [found for recorder, opa in recorders.values() for found in differences(recorder.records, opa)] == []


def test_the_demo_is_judged_alike():
    """The real opa gives the same report."""
    same(auditing.demo())


@pytest.mark.slow
def test_policy_tests_have_one_outcome(tmp_path):
    """Every test_ rule passes on the real opa too, by its own test command."""
    known = auditing.library()
    (tmp_path / "data.json").write_bytes(testing.data_for(known.controls))
    command = [
        real.tool("opa"),
        "test",
        "--format=json",
        auditing.ROOT / "policies/controls",
        auditing.ROOT / "policies/lib",
        tmp_path / "data.json",
    ]
    done = subprocess.run(command, capture_output=True, text=True, timeout=120, check=False, stdin=subprocess.DEVNULL)
    outcomes = json.loads(done.stdout)
    ours = testing.run_tests({**known.modules, **known.tests}, testing.data_for(known.controls))
    assert sorted(outcome["name"] for outcome in outcomes) == sorted(outcome.name for outcome in ours)
    assert not [outcome["name"] for outcome in outcomes if outcome.get("fail") or outcome.get("error")]
