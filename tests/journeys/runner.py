"""Run a generated workflow as GitHub Actions does, with its permissions, inputs, variables and secrets.

The script of action.yml runs in Bash. It starts a substitute for Python that records its arguments and variables, with
which `auditor` then runs in this process. The upload of the store and its download by the next run are a copy.
"""

import json
import os
import re
import shlex
import shutil
import tempfile
from pathlib import Path
from typing import Any

import yaml

from tests import auditing
from tests.helpers.composite import Action
from tests.helpers.repositories import git
from tests.journeys.clone import Clone
from tests.journeys.terminal import Output, Terminal
from tests.servers.github.access import add_workflow_token
from tests.servers.github.server import GitHub
from tests.servers.github.world import Pull

_RECORDER = '#!/bin/sh\nprintf "%s\\0" "$@" >"$RUNNER_TEMP/arguments"\nenv -0 >"$RUNNER_TEMP/variables"\n'


class Runner:
    """`secrets`: the values of the secrets that the workflows use. `artifacts`: a folder for each uploaded store.
    `reports`: the folder with the reports of the latest nightly audit. `count`: the number of runs so far."""

    def __init__(self, github: GitHub, clone: Clone, folder: Path, variables: dict[str, str]) -> None:
        self.github, self.clone, self.folder, self.variables = github, clone, folder, variables
        self.secrets: dict[str, str] = {}
        self.count = 0
        self.artifacts = folder / "artifacts"
        self.artifacts.mkdir(parents=True)
        self.reports = folder / "reports"

    def run(self, path: str, pull: Pull | None = None, *, by_hand: bool = False) -> Output:
        """Run the workflow for a pull request, which gets the result as a check, or else on its schedule or by hand."""
        self.count += 1
        event = "pull_request" if pull else "workflow_dispatch" if by_hand else "schedule"
        workflow = yaml.safe_load(self.clone.read(path))
        assert event in workflow[True]  # YAML reads the key `on` as a Boolean
        [(name, job)] = workflow["jobs"].items()
        [step] = [step for step in job["steps"] if step.get("id") == "auditor"]
        temporary = Path(tempfile.mkdtemp(dir=self.folder))
        workspace = self._check_out(temporary, pull)
        permissions = {key.replace("-", "_"): level for key, level in job["permissions"].items()}
        token = add_workflow_token(self.github.world, self.clone.team.repository, **permissions)
        action = Action(auditing.ROOT, {"token": token, "event": {"repository": {"default_branch": "main"}}})
        action.skip = {each["name"] for each in action.described["runs"]["steps"] if each.get("id") != "check"}
        action.contexts |= {"secrets": self._select_secrets(job), "runner": {"temp": str(temporary)}}
        inputs, given = (
            {key: action.text(text) for key, text in step.get(part, {}).items()} for part in ("with", "env")
        )
        python = temporary / "auditor/env/bin/python"
        python.parent.mkdir(parents=True)
        python.write_text(_RECORDER)
        python.chmod(0o700)
        given["GITHUB_EVENT_NAME"] = event
        ended = action.run(workspace, temporary, self._list_variables(workspace, pull) | given, **inputs)
        assert not ended.failed, ended.log
        arguments, variables = ((temporary / each).read_text().split("\0")[:-1] for each in ("arguments", "variables"))
        store = Path(given["AUDITOR_STORE"]) if "AUDITOR_STORE" in given else None
        if store and (self.artifacts / store.name).exists():
            shutil.move(self.artifacts / store.name, store)
        terminal = Terminal(self.github, workspace, dict(each.split("=", 1) for each in variables))
        output = terminal.run(shlex.join(arguments[arguments.index("auditor") :]))
        if store and store.exists():
            shutil.copytree(store, self.artifacts / store.name, ignore=shutil.ignore_patterns("cache"))
        if pull:
            self.clone.report_check(pull, name, "github-actions", has_passed=output.code == 0)
        else:
            self._upload_reports(arguments)
        return output

    def _upload_reports(self, arguments: list[str]) -> None:
        """Keep the files of the formats HTML and JSON, as the artifact `audit` does."""
        shutil.rmtree(self.reports, ignore_errors=True)
        self.reports.mkdir()
        for path in map(Path, re.findall(r"(?:html|json)=(.+)", "\n".join(arguments))):
            if path.exists():
                shutil.copy(path, self.reports)

    def _select_secrets(self, job: dict[str, Any]) -> dict[str, str]:
        """Return the secrets that GitHub stores for the repository or for the environment of the job."""
        places = ("repository", job.get("environment", "").lower())
        names = {name for place in places for name in self.clone.remote.stored.get(("secrets", place), {})}
        return {name: value for name, value in self.secrets.items() if name in names}

    def _check_out(self, temporary: Path, pull: Pull | None) -> Path:
        """Check out `main`, or the merge commit of a pull request."""
        workspace = temporary / "work" / self.clone.remote.name
        git(temporary, "clone", "-q", "--branch", "main", str(self.clone.folder), str(workspace))
        git(workspace, "remote", "set-url", "origin", f"https://github.com/{self.clone.team.repository}")
        if pull:
            git(workspace, "switch", "-q", "--detach")
            git(workspace, "branch", "-q", "-D", "main")
            git(workspace, "merge", "-q", "--no-ff", "--no-edit", pull.head)
        return workspace

    def _list_variables(self, workspace: Path, pull: Pull | None) -> dict[str, str]:
        event = workspace.parent / "event.json"
        details = pull and {
            "number": pull.number,
            "user": {"login": pull.author},
            "head": {"sha": pull.head, "repo": {"full_name": self.clone.team.repository}},
            "base": {"sha": self.clone.remote.branches[pull.base], "ref": pull.base},
        }
        repository = {"default_branch": "main", "private": self.clone.remote.private}
        event.write_text(json.dumps({"repository": repository} | ({"pull_request": details} if pull else {})))
        return self.variables | {
            "CI": "true",
            "GITHUB_ACTIONS": "true",
            "GITHUB_ACTOR": pull.author if pull else self.clone.team.owner,
            "GITHUB_API_URL": self.github.url,
            "GITHUB_BASE_REF": pull.base if pull else "",
            "GITHUB_EVENT_PATH": os.fspath(event),
            "GITHUB_REF": f"refs/pull/{pull.number}/merge" if pull else "refs/heads/main",
            "GITHUB_REPOSITORY": self.clone.team.repository,
            "GITHUB_RUN_ID": str(9000 + self.count),
            "GITHUB_SHA": git(workspace, "rev-parse", "HEAD").strip(),
            "GITHUB_WORKSPACE": os.fspath(workspace),
            "XDG_CACHE_HOME": os.fspath(workspace.parent / "cache"),
        }
