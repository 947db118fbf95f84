"""Run the pipelines `release` and `prod` as gocdnext does. Each job has its own checkout and only its own secrets."""

import re
import shlex
import shutil
from graphlib import TopologicalSorter
from pathlib import Path
from typing import Any

import yaml

from tests.controllers.commit import Commit
from tests.controllers.shell import Shell

SKIPPED_PLUGINS = {"check-pipeline-run", "trivy", "github-release", "goose", "flyway", "liquibase"}
_COSIGN_2 = "TEST_COSIGN_2=1 cosign"


class Gocdnext:
    """The cosign plugin of gocdnext 0.93 contains cosign 2, so its substitute writes the same format."""

    def __init__(self, shell: Shell, commit: Commit) -> None:
        self._shell, self._commit = shell, commit
        self._outputs: dict[str, str] = {}
        self._workspaces: dict[str, Path] = {}

    def release(self) -> bool:
        """Run both pipelines, and return whether they succeed."""
        return self.build() and self.deploy()

    def build(self) -> bool:
        """Run only `release`, and return whether it succeeds."""
        return self._run_pipeline("release", {"TAG": f"v{self._commit.version}"})

    def deploy(self) -> bool:
        """Run only `prod`, with the variables that the team sets for each release. Return whether it succeeds."""
        digests = {"RELEASED_DIGEST": self._commit.digest}
        for name, _, digest in (image.rpartition("/")[2].partition("@") for image in self._commit.images):
            digests[f"RELEASED_DIGEST_{name.upper().replace('-', '_')}"] = digest
        declared = {key: digests[key] for key in self._read_pipeline("prod")["variables"] if key in digests}
        return self._run_pipeline("prod", {"TAG": f"v{self._commit.version}"} | declared)

    def sign(self) -> bool:
        """Sign the image as the release does, but attest nothing."""
        script = f"cosign sign --yes --key {self._shell.key} {self._commit.image}"
        return self._shell.run(script, self._shell.folder, {})[0]

    def _read_pipeline(self, name: str) -> dict[str, Any]:
        return yaml.safe_load((self._commit.folder / f".gocdnext/{name}.yaml").read_text())

    def _run_pipeline(self, name: str, values: dict[str, str]) -> bool:
        pipeline = self._read_pipeline(name)
        assert values.keys() <= pipeline["variables"].keys()
        variables = pipeline["variables"] | values | {"CI_COMMIT_SHA": self._commit.sha, "CI_RUN_ID": "1"}
        jobs = pipeline["jobs"]
        order = TopologicalSorter({name: job.get("needs", ()) for name, job in jobs.items()}).static_order()
        order = sorted(order, key=lambda name: pipeline["stages"].index(jobs[name]["stage"]))
        due = (name for name in order if "approval" not in jobs[name])
        return all(self._run_job(name, jobs[name], variables) for name in due)

    def _run_job(self, name: str, job: dict[str, Any], variables: dict[str, str]) -> bool:
        secrets = {secret: self._read_secret(secret) for secret in job.get("secrets", ())}
        outputs = {key: value for key, value in self._outputs.items() if key.split(".")[1] in job.get("needs", ())}
        known = variables | secrets | outputs

        def expand(key: str) -> dict[str, str]:
            reference = re.compile(r"\$\{\{? *([\w.-]+) *\}?\}")
            return {name: reference.sub(lambda m: known[m[1]], str(text)) for name, text in job.get(key, {}).items()}

        inputs = expand("with")
        script = _replace_plugin(job["uses"], inputs) if "uses" in job else "\n".join(job["script"])
        settings = {f"PLUGIN_{key.upper().replace('-', '_')}": value for key, value in inputs.items()}
        self._workspaces[name] = workspace = self._prepare_workspace(job)
        has_passed, written = self._shell.run(script, workspace, variables | secrets | settings | expand("variables"))
        if has_passed:
            self._outputs |= {f"needs.{name}.outputs.{key}": written[v] for key, v in job.get("outputs", {}).items()}
        return has_passed

    def _prepare_workspace(self, job: dict[str, Any]) -> Path:
        workspace = self._commit.check_out()
        for artifact in job.get("needs_artifacts", ()):
            for path in artifact["paths"]:
                (workspace / path).parent.mkdir(parents=True, exist_ok=True)
                shutil.copy(self._workspaces[artifact["from_job"]] / path, workspace / path)
        return workspace

    def _read_secret(self, name: str) -> str:
        if name.endswith("KUBECONFIG"):
            return Path(self._shell.variables["KUBECONFIG"]).read_text()
        return self._shell.key.read_text() if name == "COSIGN_PRIVATE_KEY" else ""


def _replace_plugin(image: str, inputs: dict[str, str]) -> str:
    """Return the script that runs instead of a plugin."""
    name = re.split("[@:]", image.partition("gocdnext-plugin-")[2])[0]
    match name:
        case "helm":
            words = inputs["command"].split()
            skipped = {"--atomic", "--wait"} if "--atomic" in words else set()  # only Helm 4 would wait for a Rollout
            return shlex.join(["helm", *(word for word in words if word not in skipped)])
        case "buildx":
            return "docker buildx build --tag {image}:{tags} {context}".format(**inputs)
        case "cosign":
            predicate = "--type {predicate-type} --predicate {predicate}" if inputs["action"] == "attest" else ""
            return f"{_COSIGN_2} {{action}} --yes --key env://PLUGIN_KEY_CONTENT {predicate} {{image}}".format(**inputs)
        case "release-notes":
            return f"mkdir -p {Path(inputs['output']).parent}; echo Notes >{inputs['output']}"
    assert name in SKIPPED_PLUGINS, f"Plugin `{image}` has no substitute."
    return f"# skipped: {name}"
