"""Small runs with any date, for the tests of their origin."""

import functools
import tempfile
from pathlib import Path
from unittest import mock

from msgspec.structs import replace

from auditor import collect, config
from auditor.runs import store as stores
from auditor.runs.provenance import describe_all
from tests import auditing


@functools.cache
def documents():
    """Return the evidence and the report of an organization without sources."""
    with tempfile.TemporaryDirectory() as folder:
        file = Path(folder, config.NAME)
        file.write_text("organization: my-org\n")
        evidence = collect.collect(config.load(file), auditing.library(), as_of="2026-11-24T03:00:00Z")
    return evidence, auditing.judge(evidence)


def describe(store, run):
    return describe_all(store, [run])[0]


def add_run(store, as_of, clock="", **fields):
    """Save a run of this date while the clock shows `clock`, or the same date."""
    evidence, report = (replace(document, as_of=as_of) for document in documents())
    with mock.patch.object(stores, "now", lambda: clock or as_of):
        return store.add(stores.NewRun(**{"evidence": evidence, "report": report, "policies": {}} | fields))
