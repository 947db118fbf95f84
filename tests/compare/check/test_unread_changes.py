"""`auditor check` names changed files that it cannot evaluate, instead of reporting no difference."""

from types import SimpleNamespace

import pytest

from auditor.compare.check.edited_jobs import may_affect_job
from tests.compare.check.clones import check, commit, edit, pay  # noqa: F401 - a fixture
from tests.compare.check.shared_work import create_clone
from tests.discovery.trees import tree
from tests.helpers.repositories import git


@pytest.mark.parametrize(
    ("path", "label"),
    [
        (".gitlab-ci.yml", "GitLab CI"),
        ("deploy/helmfile.yaml", "helmfile"),
        ("infra/web.tf", "Terraform deployments"),
        ("src/Migrations/M1.cs", "database migration"),
    ],
)
def test_new_files_are_named(pay, capfd, path, label):  # noqa: F811
    (pay / path).parent.mkdir(parents=True, exist_ok=True)
    (pay / path).write_text('resource "helm_release" "web" {}\n')
    code, output = check(capfd)
    assert code == (3 if label in {"GitLab CI", "database migration"} else 0)
    assert f"cannot evaluate {path} ({label})." in output.out.partition("\n")[0].replace("Cannot", "cannot")


def test_changed_and_removed_files_are_named(pay, capfd):  # noqa: F811
    git(pay, "switch", "-q", "main")
    for name in ("helmfile.yaml", "skaffold.yaml", "Jenkinsfile"):
        (pay / name).write_text("a: 1\n")
    commit(pay, "more")
    git(pay, "switch", "-q", "-c", "later")
    (pay / "helmfile.yaml").write_text("a: 2\n")
    (pay / "skaffold.yaml").unlink()
    output = check(capfd)[1].out
    assert output.startswith("Cannot evaluate helmfile.yaml (helmfile), skaffold.yaml (Skaffold).")
    assert "Jenkinsfile" not in output


def test_evaluated_migrations_are_not_named(pay, capfd):  # noqa: F811
    (folder,) = {path.parent for path in pay.rglob("*.sql")}
    (folder / "V9999__new.sql").write_text("CREATE TABLE extra (id int);\n")
    (folder / "U9999__new.sql").write_text("DROP TABLE extra;\n")
    assert "Cannot evaluate" not in check(capfd)[1].out


def test_changed_inputs_of_an_unread_workflow_are_named(pay, capfd):  # noqa: F811
    """The results of the job are unknown before and after the change, so they do not differ."""
    path = pay / ".github/workflows/deploy.yml"
    path.parent.mkdir(parents=True, exist_ok=True)
    git(pay, "switch", "-q", "main")
    call = "{uses: my-org/ci/.github/workflows/deploy.yml@v1, with: {target: blue}, secrets: inherit}"
    path.write_text(f"on: workflow_dispatch\njobs: {{deploy: {call}}}\n")
    commit(pay, "deploy")
    git(pay, "switch", "-q", "-c", "later")
    path.write_text(path.read_text().replace("blue", "green"))
    assert check(capfd)[1].out.startswith("Cannot evaluate .github/workflows/deploy.yml (a job with unknown effects).")


WORKFLOW = """\
on: {push: {branches: [main]}}
jobs:
  approve:
    runs-on: ubuntu-24.04
    steps:
      - uses: actions/checkout@v4
      - uses: other/approve@v1
      - run: echo approved
  deploy:
    needs: approve
    uses: my-org/ci/.github/workflows/deploy.yml@v1
    with: {target: blue}
    secrets: inherit
  lint:
    runs-on: ubuntu-24.04
    steps: [{run: echo lint}]
"""


@pytest.mark.parametrize(
    ("old", "new", "is_named"),
    [
        ("echo lint", "echo style", False),
        ("jobs:", "# Jobs\njobs:", False),
        ("deploy.yml@v1", "deploy.yml@v2", True),
        ("blue", "green", True),
        ("echo approved", "echo skipped", True),
        ("[main]", "[main, next]", True),
    ],
)
def test_an_unknown_job_is_named_only_if_the_edit_can_affect_it(tmp_path, monkeypatch, capfd, old, new, is_named):
    name = ".github/workflows/deploy.yml"
    edit(create_clone(tmp_path / "app", monkeypatch, {name: WORKFLOW}) / name, old, new)
    output = " ".join(check(capfd, "--base", "HEAD")[1].out.split())
    assert ("a job with unknown effects" in output, "annot evaluate" in output) == (is_named, is_named), output


@pytest.mark.parametrize(("action", "is_affected"), [("checkout@v4", False), ("approve@v1", True)])
def test_only_the_version_of_the_unknown_action_counts(tmp_path, action, is_affected):
    for side, text in {"old": WORKFLOW, "new": WORKFLOW.replace(action, f"{action}.1")}.items():
        tree(tmp_path / side, **{"deploy.yml": text})
    moves = SimpleNamespace(**{side: SimpleNamespace(folder=tmp_path / side) for side in ("old", "new")})
    line = WORKFLOW.splitlines().index("      - uses: other/approve@v1") + 1
    assert may_affect_job(moves, "deploy.yml", line) is is_affected
