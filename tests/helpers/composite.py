"""Runs the steps of a composite action as GitHub's runner does: inputs with their defaults, `env`, `if`, outputs and
the job summary.

Known are what such an action uses here: `inputs.X`, `github.X`, `steps.X.outputs.Y`, texts, `==`, `!=`, `&&`,
`success()`, `failure()` and `always()`.
"""

import os
import re
import subprocess
from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

import yaml

SHELLS = {"bash": ["bash", "--noprofile", "--norc", "-e", "-o", "pipefail"], "sh": ["sh", "-e"]}
EXPRESSION = re.compile(r"\$\{\{(.*?)\}\}")


@dataclass
class Ended:
    """`log` is what all steps wrote."""

    failed: bool = False
    log: str = ""
    summary: str = ""
    outputs: dict[str, str] = field(default_factory=dict)

    @property
    def annotations(self) -> list[str]:
        """The lines that the runner takes for a command, wherever they came from."""
        return [line.strip() for line in self.log.splitlines() if line.strip().startswith("::") or "##[" in line]


class Action:
    """`github`: what the expressions of that name give. `skip`: names of steps that the test has done itself."""

    def __init__(self, folder: Path, github: Mapping[str, str], skip: Iterable[str] = ()) -> None:
        self.folder, self.skip = folder, set(skip)
        self.described = yaml.safe_load((folder / "action.yml").read_text(encoding="utf-8"))
        self.contexts: dict[str, Any] = {"github": dict(github), "steps": {}}

    def run(self, workspace: Path, temporary: Path, environment: Mapping[str, str], **inputs: str) -> Ended:
        """In the checkout `workspace`; what is written for later steps lies in `temporary`."""
        ended, self.caches = Ended(), temporary.parent
        declared = {name: definition.get("default", "") for name, definition in self.described["inputs"].items()}
        given = {name.replace("_", "-"): value for name, value in inputs.items()}
        assert given.keys() <= declared.keys()
        self.contexts["inputs"] = {name: self.text(value) for name, value in (declared | given).items()}
        self.contexts["runner"] = {"temp": str(temporary)}
        base = {**environment, "GITHUB_ACTION_PATH": str(self.folder), "RUNNER_TEMP": str(temporary)}
        for number, step in enumerate(self.described["runs"]["steps"]):
            if step["name"] in self.skip or not self._wanted(step.get("if", "success()"), ended):
                continue
            if "uses" in step:
                outputs = self.used(step["uses"], self._filled(step, "with"), {**base, **self._filled(step, "env")})
                self.contexts["steps"][step.get("id", "")] = {"outputs": outputs}
                continue
            files = {name: temporary / f"{name}-{number}" for name in ("GITHUB_OUTPUT", "GITHUB_STEP_SUMMARY")}
            for path in files.values():
                path.touch()
            script = temporary / f"step-{number}.sh"
            script.write_text(self.text(step["run"]), encoding="utf-8")
            got = subprocess.run(
                [*SHELLS[step["shell"]], str(script)],
                cwd=workspace / self.text(step.get("working-directory", ".")),
                env={**base, **{n: str(p) for n, p in files.items()}, **self._filled(step, "env")},
                stdin=subprocess.DEVNULL,
                stdout=subprocess.PIPE,
                stderr=subprocess.STDOUT,
                text=True,
                check=False,
                timeout=300,
            )
            ended.log += got.stdout
            ended.summary += files["GITHUB_STEP_SUMMARY"].read_text(encoding="utf-8")
            lines = files["GITHUB_OUTPUT"].read_text(encoding="utf-8").splitlines()
            self.contexts["steps"][step.get("id", "")] = {"outputs": dict(line.split("=", 1) for line in lines)}
            ended.failed = ended.failed or got.returncode != 0
        ended.outputs = {
            name: self.text(definition["value"]) for name, definition in self.described.get("outputs", {}).items()
        }
        return ended

    def used(self, action: str, inputs: dict[str, str], environment: dict[str, str]) -> dict[str, str]:
        """Run `actions/cache/restore` or `save` with the arguments that they pass to tar, and return the outputs."""
        archive, name = self.caches / inputs["key"], action.partition("@")[0]
        assert name in {"actions/cache/restore", "actions/cache/save"}
        if name.endswith("save"):
            subprocess.run(["tar", "-cf", archive, "-P", inputs["path"]], env=environment, check=True)
        elif archive.exists():
            got = subprocess.run(["tar", "-xf", archive, "-P", "-C", self.caches], env=environment, check=False)
            return {} if got.returncode else {"cache-hit": "true"}
        return {}

    def _filled(self, step: dict[str, Any], key: str) -> dict[str, str]:
        return {name: self.text(str(value)) for name, value in step.get(key, {}).items()}

    def text(self, value: str) -> str:
        """A text with its expressions filled in; what is not there is empty."""
        return EXPRESSION.sub(lambda match: str(self._value(match[1].strip())), value)

    def _value(self, path: str) -> Any:
        if " || " in path:
            return next(filter(None, map(self._value, path.split(" || "))), "")
        if path.startswith("'"):
            return path.strip("'")
        found: Any = self.contexts
        for name in path.split("."):
            found = found.get(name, "") if isinstance(found, dict) else ""
        return found

    def _wanted(self, condition: str, ended: Ended) -> bool:
        """Without a status function only while nothing has failed."""
        bare = condition.strip().removeprefix("${{").removesuffix("}}").strip()
        parts = [part.strip() for part in bare.split("&&")]
        states = {"always()": True, "success()": not ended.failed, "failure()": ended.failed}
        if not states.keys() & set(parts) and ended.failed:
            return False
        return all(states[part] if part in states else self._holds(part) for part in parts)

    def _holds(self, part: str) -> bool:
        left, sign, right = re.fullmatch(r"(\S+) (==|!=) (\S+)", part).groups()  # type: ignore[union-attr]
        return (self._value(left) == self._value(right)) == (sign == "==")


def environment(**given: str) -> dict[str, str]:
    """What a step sees of this machine, and what is given."""
    kept = ("PATH", "HOME", "LANG", "XDG_CACHE_HOME", "PIP_", "UV_", "SSL_", "REQUESTS_", "AUDITOR_NO_PROGRESS")
    return {name: value for name, value in os.environ.items() if name.startswith(kept)} | given
