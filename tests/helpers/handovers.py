"""Audit an organization in which `my-org/pay` deploys through `my-org/gitops`."""

from pathlib import Path
from textwrap import dedent, indent

import msgspec

from tests import auditing
from tests.helpers import patching

BUILD = """\
on: {on}
permissions: {{contents: read}}
jobs:
  build:
    runs-on: ubuntu-latest
    outputs: {{digest: "${{{{ steps.push.outputs.digest }}}}"}}
    steps:
      - id: push
        uses: docker/build-push-action@v7
        with: {{push: true, tags: "ghcr.io/my-org/pay:${{{{ github.sha }}}}"}}
  deploy:
    needs: build
    runs-on: ubuntu-latest
    env: {{DIGEST: "${{{{ needs.build.outputs.digest }}}}", GH_TOKEN: "${{{{ secrets.GITOPS_TOKEN }}}}"}}
"""
PIPELINE = "my-org/pay#deploy.yml"
JOB = f"{PIPELINE}/deploy"
RULES = "GET /repos/my-org/gitops/rules/branches/main?per_page=100"


def workflow(steps: str, on: str = "{push: {branches: [main]}}", job: str = "") -> str:
    """Return a workflow that builds an image, and then runs these steps. `job`: another line of the job."""
    return BUILD.format(on=on) + f"    {job}\n    steps:\n" + indent(dedent(steps), " " * 6)


def script(text: str) -> str:
    """Return a step that runs a script."""
    return "- run: |\n" + indent(dedent(text).strip(), "    ") + "\n"


def reviews(approvals: int, *, code_owners: bool = False) -> dict:
    """Return the change of GitHub's responses with which `main` of my-org/gitops requires approvals."""
    parameters = {"required_approving_review_count": approvals, "require_code_owner_review": code_owners}
    return {RULES: {3: {"parameters": parameters | {"require_last_push_approval": False}}}}


class Audit:
    """The evidence and report of an organization. `answers`: changes of GitHub's responses, None to not read GitHub."""

    def __init__(self, folder: Path, deploy: str, files=None, *, answers=None, sources=None, production=None) -> None:
        configured = {"github_actions": {"path": "my-org/*/.github/workflows"}, **(sources or {})}
        if answers is not None:
            configured["github"] = {"repositories": ["my-org/pay", "my-org/gitops"]}
            text = (auditing.FIXTURES / "base/github/answers.yaml").read_text()
            recorded = msgspec.yaml.decode(text) | msgspec.yaml.decode(text.replace("pay", "gitops"))
            (folder / "answers.yaml").write_bytes(msgspec.yaml.encode(patching.patched(recorded, answers)))
        configuration = {"organization": "my-org", "scope": {"production": production or {}}, "sources": configured}
        (folder / "auditor.yaml").write_bytes(msgspec.yaml.encode(configuration))
        for name, content in {"pay/.github/workflows/deploy.yml": deploy, **(files or {})}.items():
            (folder / "my-org" / name).parent.mkdir(parents=True, exist_ok=True)
            (folder / "my-org" / name).write_text(dedent(content))
        self.evidence = auditing.collect(folder)
        assert not list(auditing.inconsistencies(self.evidence))
        self.report = auditing.judge(self.evidence)

    def result(self, control: str, subject: str = JOB):
        """Return the result of a control for a resource, None if it is not evaluated."""
        results = (result for result in self.report.results if result.control == control and result.subject == subject)
        return next(results, None)

    def status(self, control: str, subject: str = JOB) -> str:
        result = self.result(control, subject)
        return result.status if result is not None else "absent"

    def text(self, control: str, subject: str = JOB) -> str:
        """Return a result with its gaps as JSON."""
        result = self.result(control, subject)
        gaps = [gap for gap in self.report.gaps if gap.path.startswith(subject)]
        return msgspec.json.encode([result, gaps]).decode()
