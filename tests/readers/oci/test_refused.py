"""Whatever a registry refuses to show turns answers to unknown, and to nothing else."""

import pytest

from auditor.readers.http.response_store import StoredResponse
from tests import answering, auditing
from tests.policies.bases import base_report
from tests.readers.oci import recipes

BASE = auditing.FIXTURES / "base/registry"
ASKED = sorted(recipes.answers(BASE / recipes.NAME))


@pytest.mark.parametrize("question", ASKED, ids=lambda request: request.partition("/my-org/")[2])
def test_a_refusal_turns_to_unknown_only(question, tmp_path, monkeypatch):
    """Of any one question: nothing passes, fails or does not apply that did not before."""
    before = auditing.statuses(base_report(BASE))
    folder = auditing.lay(BASE, None, tmp_path / "tree")
    store = answering.recorded(folder)
    store.save(StoredResponse(question, 403, b"{}"))
    monkeypatch.setattr(answering, "recorded", lambda _: store)
    after = auditing.statuses(auditing.audit(folder))
    assert {row: status for row, status in after.items() if before.get(row) != status and status != "unknown"} == {}
    assert before.keys() <= after.keys()


def test_a_signature_that_was_found_counts(tmp_path):
    """Whatever another place may hold, and the registry does not show."""
    folder = auditing.lay(BASE, None, tmp_path / "tree")
    steps = (folder / recipes.NAME).read_text().replace("{sign: v1.4.0}", "{sign: v1.4.0, bundle: true}")
    (folder / recipes.NAME).write_text(steps + "  - {refuse: .sig, of: v1.4.0}\n")
    report = auditing.audit(folder)
    assert [gap.kind for gap in report.gaps] == ["image_signature"]
    assert "signatures.running_images_signed" in auditing.controls_with(report, "pass")
