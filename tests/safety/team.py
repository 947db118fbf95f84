"""A team with a clone of `my-org/pay`, a simulated GitHub, and the people and jobs that run `auditor` there."""

import csv
import hashlib
import io
import json
import os
import zipfile
from unittest import mock

from auditor.readers.text.times import days_before
from tests.helpers.workflows import write_file
from tests.releases import runner
from tests.servers.github import first_run

TOKEN = first_run.TOKENS["owner"]
CONFIG, DEPLOY = "auditor.yaml", ".github/workflows/deploy.yml"
PIPELINE = "when: {event: [push]}\nstages: [test]\njobs:\n  unit: {stage: test, image: node:22, script: [npm test]}\n"
EXPOSED_SECRET = "      - run: curl -u ci:${{ secrets.HOOK }} https://hooks.example.com\n"
"""A step for the end of DEPLOY, which fails `credentials.not_on_argv`."""


class Team:
    """`folder` is the clone, on a clean `main`. `store` is a folder beside it."""

    def __init__(self, auditor, github, home):
        self.auditor, self.github, self.home = auditor, github, home
        self.folder, self.store = first_run.write_checkout(home, github), home / "store"
        self._jobs = 0
        self.merge()

    def git(self, *arguments):
        return runner.git(self.folder, *arguments)

    def read(self, path):
        return (self.folder / path).read_text()

    def write(self, path, text):
        write_file(self.folder, path, text)

    def append(self, path, text):
        self.write(path, self.read(path) + text)

    def replace(self, path, old, new):
        assert old in self.read(path)
        self.write(path, self.read(path).replace(old, new))

    def add_source(self, text):
        self.replace(CONFIG, "sources: {", f"sources: {{{text}, ")

    def keep_runs(self, settings=""):
        """Merge `store.place`, with further settings such as `, keep: 30d`."""
        self.append(CONFIG, f"store: {{place: '{self.store}'{settings}}}\n")
        self.merge()

    def commit(self, branch):
        self.git("checkout", "-B", branch)
        self.git("add", "-A")
        self.git("commit", "--allow-empty", "-m", "ci: change")

    def merge(self):
        """Make the current files the default branch."""
        self.commit("main")
        self.git("update-ref", "refs/remotes/origin/main", "main")

    def run(self, *arguments, days_ago=0, **variables):
        """Run a command in the clone with an owner's token. A variable with the value None is not set."""
        time = days_before(self.github.world.now, days_ago)
        variables = os.environ | {"GITHUB_TOKEN": TOKEN} | variables
        with (
            mock.patch.dict(os.environ, {name: value for name, value in variables.items() if value}, clear=True),
            mock.patch("auditor.readers.text.times.now", lambda: time),
            mock.patch("auditor.runs.store.now", lambda: time),
        ):
            outcome = self.auditor(*arguments)
        assert "Internal error" not in outcome.err
        return outcome

    def audit(self, *arguments, **variables):
        """Audit as an engineer does on a laptop."""
        return self.run("audit", "--jobs", "1", *arguments, **variables)

    def start_job(self, event="schedule"):
        """Return the variables of GitHub Actions for the current branch."""
        self._jobs += 1
        return runner.start_job(self.folder, self.home, self._jobs, event)

    def audit_in_job(self, *arguments, event="schedule", **variables):
        return self.audit(*arguments, **self.start_job(event) | variables)

    def check(self, **variables):
        """Check the uncommitted edits as a pull request. Return the exit code and the entry for auditor.yaml."""
        self.commit("change")
        job = self.start_job("pull_request") | {"GITHUB_REF": "refs/pull/9/merge", "GITHUB_BASE_REF": "main"}
        outcome = self.run("check", "--jobs", "1", "--format", "json", **job | variables)
        settings = json.loads(outcome.out)["comparison"]["settings"] if outcome.out else []
        return outcome.code, next((each for each in settings if each["file"] == CONFIG), None)

    def export(self, table, *arguments):
        """Export the store, and return the rows of a table."""
        outcome = self.run("export", "--store", self.store, "-o", self.home / "evidence.zip", *arguments)
        assert outcome.code == 0, outcome.err
        with zipfile.ZipFile(self.home / "evidence.zip") as bundle:
            return list(csv.DictReader(io.StringIO(bundle.read(f"tables/{table}.csv").decode("utf-8-sig"))))

    def hash_store(self):
        """Return path -> hash for each file in the store."""
        files = (path for path in self.store.rglob("*") if path.is_file())
        return {str(path.relative_to(self.store)): hashlib.sha256(path.read_bytes()).hexdigest() for path in files}

    def count_runs(self, store=None):
        return len(list((store or self.store).glob("runs/*.json")))
