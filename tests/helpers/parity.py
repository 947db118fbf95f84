"""Compare the answers of the linked modules with those of the original modules and of OPA. Nothing else of an engine
enters a report."""

import functools
import hashlib
import os
from unittest import mock

import msgspec

from auditor.model.evidence import KINDS
from auditor.policy.engine import open_engine
from tests import auditing, real

DOCUMENTS_PER_PROCESS = 80


class Comparison:
    """Records answers, and compares each control once for each distinct input."""

    def __init__(self, *, with_opa=True):
        self._with_opa = with_opa
        self._recorders = {}  # data document -> recorder

    def recorder(self, name, evidence):
        """Return the policies with which to evaluate the evidence. `name` identifies it in `differences`."""
        recorder = self._recorders.setdefault(auditing.data(evidence), Recorder(auditing.loaded(evidence)))
        recorder.name = name
        return recorder

    def differences(self):
        """Return the engine, the name of the evidence and the control of each answer that differs."""
        found = []
        modules = auditing.library().modules
        for data, recorder in self._recorders.items():
            with open_engine("embedded").load(modules, data) as original:
                found += [("embedded", *item) for item in _differences(recorder.records, original, 1)]
            if self._with_opa:
                with (
                    mock.patch.dict(os.environ, PATH=real.search_path()),
                    open_engine("opa").load(modules, data) as opa,
                ):
                    found += [("opa", *item) for item in _differences(recorder.records, opa, DOCUMENTS_PER_PROCESS)]
        return found


class Recorder:
    """Policies that record their answers. Of each document, they keep only the controls whose input is new, because a
    misconfiguration changes the input of few controls."""

    def __init__(self, policies):
        self.policies, self.name = policies, ""
        self.records = []  # name, document, control -> answer
        self._seen = {}

    def ask_many(self, controls, documents, *, timeout, jobs):
        for container, document in documents:
            answers = self.policies.ask(controls, document, timeout=timeout)
            parts = msgspec.json.decode(document, type=dict[str, msgspec.Raw])
            hashes = [(key, hashlib.sha256(value).digest()) for key, value in parts.items()]
            new = {}
            for control, answer in answers.items():
                unread = _unread_kinds(control)
                key = control, hashlib.sha256(b"".join(value for key, value in hashes if key not in unread)).digest()
                if self._seen.get(key) != answer:  # also if the control reads more than its rules show
                    self._seen[key] = new[control] = answer
            if new:
                self.records.append((self.name, document, new))
            yield container, answers


@functools.cache
def _unread_kinds(control):
    """Return the fact types that neither the rules nor the METADATA of a control name."""
    library = auditing.library()
    declared = {kind.partition(".")[0] for kind in library.controls[control].kinds()}
    return KINDS.keys() - library.rules.kinds(control) - declared


def _differences(records, policies, batch_size):
    """Yield the name and the control of each recorded answer that the policies do not give. Documents with similar
    controls are in the same batch."""
    records = sorted(records, key=lambda record: (len(record[2]), sorted(record[2])))
    for start in range(0, len(records), batch_size):
        batch = records[start : start + batch_size]
        controls = sorted({control for *_, answers in batch for control in answers})
        results = policies.ask_many(controls, [(name, document) for name, document, _ in batch], timeout=600, jobs=1)
        for (name, answers), (*_, expected) in zip(results, batch, strict=True):
            yield from ((name, control) for control in expected if answers[control] != expected[control])
