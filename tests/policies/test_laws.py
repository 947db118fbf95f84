"""The laws: replacing a fact by its gap, or making an input unreadable, adds no pass, no waived, no not_applicable and no fail."""

from pathlib import Path

import pytest

from tests import auditing
from tests.analysis.readiness.teams import Team
from tests.helpers.losing import SETTLED, greened, record_reads, rows
from tests.policies.bases import BASES, name
from tests.policies.laws import list_errors, named_kinds, rotate_nulls, wrongly_settled


@pytest.mark.parametrize("base", BASES, ids=name)
def test_losing_a_fact_settles_nothing(base, tmp_path):
    """For each fact and field that controls may read, replaced by its gap: no status turns into one that settles something."""
    evidence = auditing.collect(auditing.lay(base, None, tmp_path / "tree"))
    wrong = wrongly_settled(evidence, named_kinds())
    assert not wrong, "\n".join(map(str, wrong[:20])) + f"\n{len(wrong)} in all"


FAULTY_FILES = {
    ".github/workflows/publish.yml": """
on: {push: {tags: ["v*"]}}
jobs:
  build:
    runs-on: ubuntu-24.04
    steps: [run: docker build -t ghcr.io/my-org/web:$GITHUB_REF_NAME . && docker push ghcr.io/my-org/web:$GITHUB_REF_NAME]
  scan:
    uses: other/workflows/.github/workflows/scan.yml@v1
    permissions: {id-token: write}
    secrets: {SCAN_TOKEN: "${{ secrets.SCAN_TOKEN }}"}
""",
    ".github/workflows/deploy.yml": """
on: workflow_dispatch
jobs:
  deploy:
    runs-on: ubuntu-24.04
    environment: production
    steps: [run: kubectl set image deployment/web web=ghcr.io/my-org/web:$GITHUB_REF_NAME -n prod]
""",
    "trust.tf": """
resource "aws_iam_role" "deploy" {
  assume_role_policy = jsonencode({Statement = [{
    Effect = "Allow", Action = "sts:AssumeRoleWithWebIdentity"
    Principal = {Federated = "arn:aws:iam::123456789012:oidc-provider/token.actions.githubusercontent.com"}
  }]})
}
""",
}
"""A repository that reaches the rules for failures, and calls a workflow that is not read."""


def test_each_control_gives_a_result_with_any_optional_field_null(tmp_path):
    """The embedded engine stops at `count(null)` and `some x in null`, where OPA has no value."""
    team = Team(tmp_path)
    for path, text in FAULTY_FILES.items():
        team.write(f"my-org/web/{path}", text)
    team.edit("auditor.yaml", "sources:\n", "sources:\n  terraform: {paths: [my-org/web]}\n")
    assert {error for evidence in rotate_nulls(auditing.collect(tmp_path)) for error in list_errors(evidence)} == set()


@pytest.mark.slow
@pytest.mark.parametrize("base", ["github", "gocdnext-server", "cluster-live"])
def test_each_control_gives_a_result_with_any_optional_field_of_a_server_null(base, tmp_path):
    evidence = auditing.collect(auditing.lay(auditing.FIXTURES / "base" / base, None, tmp_path / "tree"))
    assert {error for each in rotate_nulls(evidence) for error in list_errors(each)} == set()


def inputs(folder: Path) -> list[Path]:
    return sorted(
        path
        for path in folder.rglob("*")
        if path.is_file() and path.name != "auditor.yaml" and ".git" not in path.parts
    )


@pytest.mark.parametrize("base", BASES, ids=name)
@pytest.mark.parametrize("how", ["unreadable", "not text"])
def test_an_unreadable_input_greens_nothing(base, how, tmp_path):
    """For each input file, made unreadable or undecodable: no pass and no not_applicable that was not there. Of traps,
    tests/policies/test_traps.py asks the same."""
    folder = auditing.lay(base, None, tmp_path / "tree")
    paths = inputs(folder)
    with record_reads() as read:
        before = rows(auditing.collect(folder))
    wrong = greened(folder, [path for path in paths if path in read], before, how)
    assert not wrong, "\n".join(map(str, wrong[:20])) + f"\n{len(wrong)} in all"


UNDECLARED = {
    "release-to-cluster": {},
    "helm": {},
    "kyverno": {
        "prod*": "shop",
        "namespace: prod": "namespace: shop",
        "name: prod\n": "name: shop\n",
        "stage: production": "team: shop",
    },
}
"""Bases that are audited without auditor.yaml too, with what is said there in place of something else."""
PIPELINES = {
    "prod.yaml": (
        "name: prod\nwhen: {event: [manual]}\nstages: [gate, deploy]\njobs:\n"
        "  approve: {stage: gate, approval: {approver_groups: [a, b], required: 2}}\n"
    ),
    "main.yaml": "name: main\nwhen: {event: [push]}\nstages: [gate, deploy]\njobs:\n",
}
DEPLOY = (
    "  deploy: {stage: deploy, image: alpine, secrets: [KUBECONFIG], script: ['kubectl apply -n shop -f a.yaml']}\n"
)


def undeclared(name: str, target: Path) -> Path:
    """A base without its auditor.yaml. In that of `kyverno` production is called `shop`, and only the gate of a
    pipeline says that this is production."""
    folder = auditing.lay(auditing.FIXTURES / "base" / name, None, target)
    (folder / "auditor.yaml").unlink()
    for path in folder.glob(".gocdnext/*"):  # only auditor.yaml stated the release of the pinned plugins
        path.write_text(path.read_text().replace("plugin-cosign@", "plugin-cosign:0.93.0@"))
    if UNDECLARED[name]:
        for path in (folder / "cluster").iterdir():
            text = path.read_text(encoding="utf-8")
            for old, new in UNDECLARED[name].items():
                text = text.replace(old, new)
            path.write_text(text, encoding="utf-8")
        (folder / ".gocdnext").mkdir()
        for path, text in PIPELINES.items():
            (folder / ".gocdnext" / path).write_text(text + DEPLOY, encoding="utf-8")
    return folder


@pytest.mark.parametrize("base", UNDECLARED)
def test_an_unreadable_input_settles_nothing_without_a_configuration(base, tmp_path):
    """What is production is then read from the same files: an unreadable one adds no pass, no waived, no not_applicable and no fail."""
    folder = undeclared(base, tmp_path / "tree")
    wrong = greened(folder, inputs(folder), rows(auditing.collect(folder)), settled=SETTLED)
    # a policy that verifies every image passes, whichever images the pipelines publish
    wrong = [row for row in wrong if not (row[1][2].endswith("|*") and row[3] == "pass" and row[0] == "release.yaml")]
    assert not wrong, "\n".join(map(str, wrong[:20])) + f"\n{len(wrong)} in all"


@pytest.mark.parametrize("base", UNDECLARED)
def test_losing_a_fact_settles_nothing_without_a_configuration(base, tmp_path):
    """The same for each fact and field, replaced by its gap."""
    wrong = wrongly_settled(auditing.collect(undeclared(base, tmp_path / "tree")), named_kinds())
    assert not wrong, "\n".join(map(str, wrong[:20])) + f"\n{len(wrong)} in all"
