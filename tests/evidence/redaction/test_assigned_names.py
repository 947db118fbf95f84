"""A value that is assigned to a name by mistake, as in `DB=VALUE`, is not stored with the name."""

import pytest

from auditor.evidence import encode
from tests import auditing
from tests.helpers.workflows import write_file

GOCDNEXT = "name: a\nstages: [a]\njobs: {a: {stage: a, image: alpine, script: [echo], %s}}\n"
WORKFLOW = "on: push\njobs: {a: {runs-on: ubuntu-24.04, steps: [{run: echo}], %s}}\n"


@pytest.mark.parametrize(
    ("file", "text"),
    [
        (".gocdnext/a.yaml", GOCDNEXT % "secrets: [DB=walrus]"),
        (".gocdnext/a.yaml", GOCDNEXT % "DB=walrus"),
        (".github/workflows/a.yml", WORKFLOW % "DB=walrus"),
    ],
)
def test_a_name_is_stored_without_its_value(tmp_path, file, text):
    write_file(tmp_path, file, text)
    evidence = encode(auditing.consistent_evidence(tmp_path)).decode()
    assert "DB=…" in evidence
    assert "walrus" not in evidence
