"""The Action writes SARIF with the token of a workflow, and closes no alerts by mistake."""

import json
import shutil
import sys
import tempfile
from pathlib import Path

import pytest

from tests.helpers.composite import Action, environment
from tests.helpers.repositories import git
from tests.reports import schema
from tests.servers.github import access, compliant
from tests.servers.github.server import GitHub

pytestmark = pytest.mark.skipif(shutil.which("mktemp") is None, reason="GitHub's runners have coreutils")
ROOT = Path(__file__).parents[3]
INSTALL = ("Restore the wheels", "Install from this checkout, with the locked versions", "Save the wheels")
DEFAULT = ("contents",)
GENERATED = ("contents", "actions", "checks", "deployments", "statuses", "pull_requests")
"""The permissions in the workflow of `auditor init --github-check`."""
WORKFLOW = """\
on: {push: {branches: [main]}}
jobs:
  deploy:
    runs-on: ubuntu-latest
    environment: production
    steps:
      - run: kubectl set image -n production deployment/pay pay=ghcr.io/my-org/pay:latest
        env: {KUBE_TOKEN: "${{ secrets.KUBE_TOKEN }}"}
"""
SERVICES = "services:\n  my-org/pay: {jobs: [deploy.yml/deploy]}\n"


@pytest.fixture
def github():
    with GitHub(compliant.world(), checked=False) as running:
        yield running


@pytest.fixture
def act(github, tmp_path):
    def run(token, *, command="check", workflow=WORKFLOW, settings="", repositories="my-org/pay"):
        """Run the Action. `token` is a token, or the permissions of the workflow."""
        if isinstance(token, tuple):
            token = access.add_workflow_token(github.world, "my-org/pay", **dict.fromkeys(token, "read"))
        temporary = Path(tempfile.mkdtemp(dir=tmp_path))
        (temporary / "auditor").mkdir()
        (temporary / "auditor/env").symlink_to(sys.prefix)
        folder = temporary / "pay"
        (folder / ".github/workflows").mkdir(parents=True)
        (folder / ".github/workflows/deploy.yml").write_text(workflow)
        (folder / "auditor.yaml").write_text(
            f"organization: my-org\n{settings}sources:\n  github_actions: {{}}\n  repository: {{path: .}}\n"
            f"  github: {{repositories: [{repositories}], api_url: '{github.url}'}}\n"
        )
        git(folder, "init", "-q", "-b", "main")
        git(folder, "remote", "add", "origin", "https://github.com/my-org/pay.git")
        git(folder, "add", "-A")
        git(folder, "commit", "-q", "-m", "begin")
        git(folder, "update-ref", "refs/remotes/origin/main", "HEAD")
        given = environment(
            GITHUB_ACTIONS="true",
            GITHUB_BASE_REF="main",
            GITHUB_API_URL=github.url,
            AUDITOR_AS_OF=github.world.now,
            XDG_CACHE_HOME=str(temporary / "cache"),
        )
        return Action(ROOT, {"token": token}, INSTALL).run(folder, temporary, given, command=command)

    return run


def category(ended) -> str:
    assert ended.outputs.get("sarif"), ended.log
    text = Path(ended.outputs["sarif"]).read_text()
    assert schema.validate(text)
    (run,) = json.loads(text)["runs"]
    assert any(result["level"] == "error" for result in run["results"])
    return run["automationDetails"]["id"].rpartition("/")[0]


def test_a_weaker_token_does_not_replace_the_upload_of_a_stronger_one(act):
    owner, *others = (category(act(token, command="audit")) for token in (compliant.ADMINISTRATOR, DEFAULT, GENERATED))
    assert owner == "auditor/my-org"
    assert len({owner, *others}) == 3


def test_the_same_token_replaces_its_upload_after_a_change(act):
    changed = WORKFLOW.replace("jobs:", "permissions: {}\njobs:")
    before, after = (act(GENERATED, settings=SERVICES, workflow=text) for text in (WORKFLOW, changed))
    assert category(before) == category(after)


def test_the_token_cannot_read_another_repository(act):
    assert "limited-access" in category(act(DEFAULT, settings=SERVICES, repositories="my-org/pay, my-org/shop"))


def test_a_rate_limit_gives_no_file(act, github):
    github.order("*/environments", status=403, message="API rate limit exceeded", headers={"Retry-After": "3000"})
    ended = act(GENERATED)
    assert not ended.outputs.get("sarif")
    assert "No file was written" in ended.log


def test_a_workflow_beyond_the_limits_gives_no_file(act):
    ended = act(
        GENERATED,
        workflow=WORKFLOW + "".join(f"  job{number}: {{runs-on: a, steps: [run: b]}}\n" for number in range(1200)),
    )
    assert not ended.outputs.get("sarif")
    assert "No file was written" in ended.log
