"""Redaction keeps the name of a repository, because IDs consist of it."""

import subprocess

import msgspec

from auditor.evidence.redaction import without_secrets
from auditor.model.gap import Gap
from auditor.words import list_quoted
from tests import auditing
from tests.helpers.workflows import job, step, write


def test_a_password_can_start_with_the_name_of_the_owner(tmp_path):
    for words in (["init", "-q"], ["remote", "add", "origin", "https://github.com/AcmeProductions/shop.git"]):
        subprocess.run(["git", *words], cwd=tmp_path, check=True)
    write(tmp_path, {"deploy": job(step("flyctl deploy"), env={"DB_PASSWORD": "AcmeProductions7x9Qz"})})
    report = auditing.audit(tmp_path)
    assert "AcmeProductions/shop#main.yml/deploy" in {result.subject for result in report.results}
    assert b"7x9Qz" not in msgspec.json.encode(report)


def test_the_values_of_a_gap_lose_the_secrets_of_its_reason():
    reason = "Chart `shop` fails:\npassword: `hunter2hunter2`"
    gap = without_secrets(Gap("chart", "my-org/shop", reason, "helm.error", values=list_quoted(reason)))
    assert "hunter2" not in gap.reason
    assert gap.values == ("shop",)
