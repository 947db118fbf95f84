"""Collect the cloud trust policies of Terraform files."""

from pathlib import Path

import pytest

from auditor.collectors import terraform
from auditor.evidence.context import CollectContext, RepositoryRoot
from auditor.model import Gap
from auditor.model.configuration import Scope

ROLE = """
resource "aws_iam_role" "r" {
  assume_role_policy = jsonencode({
    Statement = [{ Effect = "Allow", Action = "sts:AssumeRoleWithWebIdentity",
      Principal = { Federated = "arn:aws:iam::1:oidc-provider/gocdnext.example.com" },
      Condition = { StringEquals = { "gocdnext.example.com:sub" = %s } } }]
  })
}
"""
SUB = "project:shop:pipeline:prod:ref_type:branch:ref:main"


@pytest.fixture
def collect(tmp_path: Path):
    def run(files: dict[str, str | bytes], **options):
        for name, text in files.items():
            path = tmp_path / name
            path.parent.mkdir(parents=True, exist_ok=True)
            path.write_bytes(text if isinstance(text, bytes) else text.encode())
        place = RepositoryRoot("my-org", tmp_path, tmp_path)
        context = CollectContext(tmp_path, "2026-11-24T00:00:00Z", Scope(), [place], place)
        found = list(terraform.collect(terraform.Config(**options), context))
        return dict(item for item in found if not isinstance(item, Gap)), [
            item for item in found if isinstance(item, Gap)
        ]

    return run


def pins(fact):
    return {(pin.claim, pin.how, tuple(pin.values)) for pin in fact.pins}
