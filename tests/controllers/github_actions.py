"""Run the release workflow as GitHub Actions does. Each job begins in an empty folder."""

import itertools
import re
import shutil
from collections.abc import Container, Iterator, Mapping
from dataclasses import dataclass
from graphlib import TopologicalSorter
from pathlib import Path
from typing import Any

import yaml

from tests.controllers.commit import Commit
from tests.controllers.programs import select_image
from tests.controllers.shell import Shell
from tests.controllers.sigstore.server import create_token
from tests.helpers.composite import EXPRESSION
from tests.helpers.repositories import git

SKIPPED_ACTIONS = {
    *("azure/k8s-set-context", "azure/setup-helm", "docker/login-action", "docker/setup-buildx-action"),
    "aquasecurity/trivy-action",
}
MAIN = "refs/heads/main"
_SHELLS = {None: "", "sh": "", "bash": "set -o pipefail\n"}
"""The value of `shell` -> the start of the script."""
_ATTEST = """\
jq -n --arg source "$GITHUB_SERVER_URL/$GITHUB_REPOSITORY" --arg ref "$GITHUB_REF" --arg commit "$GITHUB_SHA" \\
  --arg builder "$GITHUB_SERVER_URL/$TEST_JOB_WORKFLOW" '{
  "buildDefinition": {
    "buildType": "https://actions.github.io/buildtypes/workflow/v1",
    "externalParameters": {"workflow": {"repository": $source, "ref": $ref}},
    "resolvedDependencies": [{"uri": ("git+" + $source + "@" + $ref), "digest": {"gitCommit": $commit}}]
  },
  "runDetails": {"builder": {"id": $builder}}
}' > provenance.json
TEST_COSIGN_2= cosign attest --yes --type slsaprovenance1 --predicate provenance.json"""
"""The script that replaces `actions/attest`, without the instance of Sigstore and the image."""


@dataclass(frozen=True)
class _Runner:
    """What the steps of one job share."""

    workspace: Path
    variables: dict[str, str]


class GitHubActions:
    """Runs the workflow at `path` for `ref`. The default is the only workflow that calls Helm.

    `remotes`: OWNER/NAME -> the folder of another repository that jobs check out and push to.
    """

    def __init__(
        self,
        shell: Shell,
        commit: Commit,
        path: str = "",
        ref: str = MAIN,
        visibility: str = "private",
        *,
        remotes: Mapping[str, Path] | None = None,
    ) -> None:
        self._shell, self._commit, self._visibility, self._remotes = shell, commit, visibility, remotes or {}
        self._artifacts = commit.create_workspace()
        if not path:
            [found] = (each for each in commit.folder.glob(".github/workflows/*") if "helm upgrade" in each.read_text())
            path = str(found.relative_to(commit.folder))
        self._workflow = yaml.safe_load((commit.folder / path).read_text())
        self._identity = f"{commit.repository}/{path}@{ref}"
        self._github = {"repository": commit.repository, "ref": ref, "sha": commit.sha, "workflow_ref": self._identity}
        self._github |= {"server_url": "https://github.com", "ref_name": ref.split("/", 2)[2]}
        self._outputs: dict[str, dict[str, str]] = {}

    def release(self, skipped_jobs: Container[str] = ()) -> bool:
        """Run the jobs, and return whether all succeed."""
        jobs, failed = self._workflow["jobs"], set()
        for name in TopologicalSorter({name: _list_needs(job) for name, job in jobs.items()}).static_order():
            job, needs = jobs[name], _list_needs(jobs[name])
            context = _prefix("github", self._github)
            context["secrets.COSIGN_PRIVATE_KEY"] = self._shell.key.read_text()
            for need in needs:
                context |= _prefix(f"needs.{need}.outputs", self._outputs.get(need, {}))
            has_failed = not failed.isdisjoint(needs)
            is_due = name not in skipped_jobs and _is_due(job, context, has_failed)
            run = self._call_workflow if "uses" in job else self._run_job
            if (is_due and not all(run(name, job, context | each) for each in _list_matrix(job))) or has_failed:
                failed.add(name)
        return not failed

    def sign(self) -> bool:
        """Sign the image as the release does, but attest nothing."""
        token = {"COSIGN_IDENTITY_TOKEN": create_token(self._identity)}
        return self._shell.run(f"cosign sign --yes {self._commit.image}", self._shell.folder, token)[0]

    def _call_workflow(self, name: str, job: dict[str, Any], context: dict[str, str]) -> bool:
        """Run a workflow of the same repository without inputs. Its jobs have the identity of the called file."""
        path = job["uses"].removeprefix("./")
        called = GitHubActions(self._shell, self._commit, path, self._github["ref"], self._visibility)
        called._github, called._artifacts, called._remotes = self._github, self._artifacts, self._remotes
        has_passed = called.release()
        for each, outputs in called._outputs.items():
            context |= _prefix(f"jobs.{each}.outputs", outputs)
        declared = called._workflow["on"]["workflow_call"]["outputs"]
        self._outputs[name] = _expand({key: output["value"] for key, output in declared.items()}, context)
        return has_passed

    def _run_job(self, name: str, job: dict[str, Any], context: dict[str, str]) -> bool:
        context["runner.temp"] = str(self._commit.create_workspace())
        variables = {f"GITHUB_{key.upper()}": value for key, value in self._github.items()}
        variables["RUNNER_TEMP"] = context["runner.temp"]
        variables |= _expand(self._workflow.get("env", {}) | job.get("env", {}), context)
        if job.get("permissions", self._workflow.get("permissions", {})).get("id-token") == "write":
            variables |= {"COSIGN_IDENTITY_TOKEN": create_token(self._identity), "TEST_JOB_WORKFLOW": self._identity}
        context |= _prefix("env", variables)
        has_passed = self._run_steps(job["steps"], context, _Runner(self._commit.create_workspace(), variables))
        self._outputs[name] = _expand(job.get("outputs", {}), context)
        return has_passed

    def _run_steps(self, steps: list[dict[str, Any]], context: dict[str, str], runner: _Runner) -> bool:
        """Run the steps of a job or a composite action, and add their outputs to the context."""
        has_failed = False
        for step in steps:
            if _is_due(step, context, has_failed):
                run = self._call_action if step.get("uses", "").startswith("./") else self._run_step
                has_passed, outputs = run(step, context, runner)
                context |= _prefix(f"steps.{step.get('id')}.outputs", outputs)
                context[f"steps.{step.get('id')}.outcome"] = "success" if has_passed else "failure"
                has_failed |= not has_passed
            else:
                context[f"steps.{step.get('id')}.outcome"] = "skipped"
        return not has_failed

    def _run_step(self, step: dict[str, Any], context: dict[str, str], runner: _Runner) -> tuple[bool, dict[str, str]]:
        if "uses" in step:
            inputs = _expand(step.get("with", {}), context)
            script = self._replace_action(step["uses"], inputs, runner.workspace, runner.variables)
        else:
            script = _SHELLS[step.get("shell")] + _expand(step, context)["run"]
        folder = runner.workspace / _expand(step, context).get("working-directory", "")
        return self._shell.run(script, folder, runner.variables | _expand(step.get("env", {}), context))

    def _call_action(
        self, step: dict[str, Any], context: dict[str, str], runner: _Runner
    ) -> tuple[bool, dict[str, str]]:
        """Run a composite action of the checked-out repository. It cannot read the job's secrets, needs or steps."""
        action = yaml.safe_load((runner.workspace / step["uses"] / "action.yml").read_text())
        declared, steps = action.get("inputs", {}), action["runs"]["steps"]
        defaults = {name: each.get("default", "") for name, each in declared.items() if not each.get("required")}
        inputs = _expand(defaults | step.get("with", {}), context)
        assert inputs.keys() == declared.keys(), f"`{step['uses']}` has the inputs {list(declared)}."
        assert all("shell" in each for each in steps if "run" in each), f"A step of `{step['uses']}` lacks `shell`."
        own = {key: value for key, value in context.items() if not key.startswith(("secrets.", "needs.", "steps."))}
        own |= _prefix("inputs", inputs)
        variables = runner.variables | _expand(step.get("env", {}), context)
        has_passed = self._run_steps(steps, own, _Runner(runner.workspace, variables))
        return has_passed, _expand({name: each["value"] for name, each in action.get("outputs", {}).items()}, own)

    def _replace_action(
        self, reference: str, inputs: dict[str, str], workspace: Path, variables: dict[str, str]
    ) -> str:
        """Return the script that runs instead of an action. An installer changes the `variables` of the job."""
        name = reference.partition("@")[0]
        match name:
            case "actions/checkout" if inputs.get("repository") in self._remotes:
                git(workspace, "clone", "-q", str(self._remotes[inputs["repository"]]), inputs.get("path", "."))
                return "# checked out"
            case "actions/checkout":
                self._commit.check_out(workspace)
                return "# checked out"
            case "peter-evans/create-pull-request":  # and somebody merges it
                return "git -c user.name=bot -c user.email=bot@example.com commit -qam Release; git push -q"
            case "actions/upload-artifact":  # only one file
                (self._artifacts / inputs["name"]).mkdir()
                shutil.copy(workspace / inputs["path"], self._artifacts / inputs["name"])
                return "# uploaded"
            case "actions/download-artifact":
                return self._download_artifacts(inputs, workspace / inputs.get("path", ""))
            case "docker/build-push-action":
                tags = inputs["tags"].split()
                options, image = " ".join(f"--tag {tag}" for tag in tags), select_image(self._commit.images, tags[0])
                return f'docker buildx build {options}; echo digest={image.partition("@")[2]} >>"$GITHUB_OUTPUT"'
            case "docker/metadata-action":  # only the tag of a version
                version = self._commit.version
                return f'printf "%s\\n" version={version} tags={inputs["images"]}:{version} >>"$GITHUB_OUTPUT"'
            case "anchore/sbom-action":
                return "syft {image} -o {format}={output-file}".format(**inputs)
            case "sigstore/cosign-installer":
                variables["TEST_COSIGN_2"] = "1" if inputs.get("cosign-release", "").startswith("v2.") else ""
                return "# installed cosign"
            case "actions/attest" if inputs["push-to-registry"].lower() == "true":
                sigstore = self._shell.sigstore
                instance = sigstore.public if self._visibility == "public" else sigstore.github
                options = f"--signing-config {instance.signing_config} --trusted-root {instance.trusted_root}"
                return f"{_ATTEST} {options} {inputs['subject-name']}@{inputs['subject-digest']}"
        assert name in SKIPPED_ACTIONS, f"Action `{name}` has no substitute."
        return f"# skipped: {name}"

    def _download_artifacts(self, inputs: dict[str, str], folder: Path) -> str:
        """Copy the artifacts. As on GitHub, each gets a subfolder only if there are several."""
        artifacts = sorted(self._artifacts.glob(inputs.get("name") or inputs.get("pattern", "*")))
        is_merged = len(artifacts) == 1 or inputs.get("merge-multiple", "").lower() == "true"
        for artifact in artifacts:
            shutil.copytree(artifact, folder if is_merged else folder / artifact.name, dirs_exist_ok=True)
        return "false # the artifact does not exist" if "name" in inputs and not artifacts else "# downloaded"


def _list_matrix(job: dict[str, Any]) -> Iterator[dict[str, str]]:
    """Yield the context `matrix` for each run of a job."""
    matrix = job.get("strategy", {}).get("matrix", {})
    assert matrix.keys().isdisjoint({"include", "exclude"}), f"Matrix `{matrix}` is not supported."
    for values in itertools.product(*matrix.values()):
        yield _prefix("matrix", dict(zip(matrix, map(str, values), strict=True)))


def _list_needs(job: dict[str, Any]) -> list[str]:
    needs = job.get("needs", [])
    return [needs] if isinstance(needs, str) else needs


def _prefix(prefix: str, values: dict[str, str]) -> dict[str, str]:
    return {f"{prefix}.{key}": value for key, value in values.items()}


def _expand(texts: dict[str, Any], context: dict[str, str]) -> dict[str, str]:
    """Fill in the expressions. As on GitHub, a value that is not set is empty."""
    return {key: EXPRESSION.sub(lambda m: context.get(m[1].strip(), ""), str(text)) for key, text in texts.items()}


def _is_due(step: dict[str, Any], context: dict[str, str], has_failed: bool) -> bool:
    """Evaluate the `if` of a job or step: `failure()`, `!cancelled()` and comparisons with a text, joined by `&&`."""
    parts = {part.strip() for part in EXPRESSION.sub(r"\1", step.get("if", "")).split("&&")} - {""}
    comparisons = [re.fullmatch(r"(\S+) ([=!])= '(.*)'", part) for part in parts - {"failure()", "!cancelled()"}]
    assert all(comparisons), f"Condition `{step['if']}` is not supported."
    are_true = all((context.get(m[1], "") == m[3]) == (m[2] == "=") for m in comparisons)
    return ("!cancelled()" in parts or ("failure()" in parts) == has_failed) and are_true
