"""The small company in AUDITOR_CORPUS, on a fake GitHub."""

import os
import re
import shutil
import subprocess
import sys
from pathlib import Path

import yaml

from auditor.model import Report
from tests import auditing, real
from tests.servers.github import history
from tests.servers.github.compliant import ADMINISTRATOR
from tests.servers.github.environments import Environment
from tests.servers.github.world import App, Organization, Team, Token, World

COMPANY = Path(os.environ.get("AUDITOR_CORPUS", "/nonexistent")) / "company"
NAMES = ("gitops", "infra", "orders")
DEPLOY, TERRAFORM = "orders/.github/workflows/deploy.yml", "infra/.github/workflows/terraform.yml"
TRUST = "infra/aws/github.tf"


class Company:
    """The files of the company, and its settings on a fake GitHub. At first, no branch has rules."""

    def __init__(self, folder: Path) -> None:
        self.folder, self.world = folder, World()
        developers = {"bo", "cleo", "dina"}
        history.people(self.world, "ada", *sorted(developers))
        teams = {"backend": Team("backend", 300, developers)}
        self.world.organizations["acme"] = Organization("acme", 500, owners={"ada"}, members=developers, teams=teams)
        self.world.apps["github-actions"] = App("github-actions", 15368, "acme", {"metadata": "read"})
        self.world.tokens[ADMINISTRATOR] = Token(ADMINISTRATOR, "ada")
        for name in NAMES:
            shutil.copytree(COMPANY / name, folder / name, copy_function=shutil.copyfile)
            history.repository(self.world, f"acme/{name}", self._files(name), teams={"backend": "write"})
            for command in (["init", "-q"], ["remote", "add", "origin", f"https://github.com/acme/{name}.git"]):
                subprocess.run(["git", *command], cwd=folder / name, check=True)
        self.orders = self.world.repositories["acme/orders"]
        self.orders.environments = [Environment("staging", 70)]
        self.orders.stored["secrets", "repository"] = {"PROD_DATABASE_URL": ""}

    def _files(self, name: str) -> dict[str, bytes]:
        paths = (path for path in (self.folder / name).rglob("*") if path.is_file() and ".git" not in path.parts)
        return {path.relative_to(self.folder / name).as_posix(): path.read_bytes() for path in paths}

    def initialize(self, url: str) -> None:
        """Run `auditor init`, and add the fake GitHub."""
        subprocess.run([sys.executable, "-m", "auditor", "init", "--offline"], cwd=self.folder, check=True)
        path = self.folder / "auditor.yaml"
        settings = yaml.safe_load(path.read_text())
        settings["sources"]["github"]["api_url"] = url
        path.write_text(yaml.safe_dump(settings))

    def audit(self) -> Report:
        """Push the files, and return their report after actionlint has accepted the workflows."""
        for made in self.world.repositories.values():
            date, parents = "2026-01-05T10:00:00Z", (made.branches["main"],)
            change = history.commit(made, self._files(made.name), "fix: findings", date, "bo", parents=parents)
            history.push(made, "main", change.sha, "bo", date)
        subprocess.run([real.tool("actionlint"), *self.folder.glob("*/.github/workflows/*")], check=True)
        return auditing.audit(self.folder)

    def replace(self, name: str, pattern: str, text: str) -> None:
        """Replace the first match in a file. `\\g<0>` in the text is the match."""
        path = self.folder / name
        changed, count = re.subn(pattern, text, path.read_text(), count=1)
        assert count, f"{name} does not contain {pattern}"
        path.write_text(changed)

    def add_to_job(self, name: str, example: str) -> None:
        """Paste the keys of the job in an example into the same job of a workflow."""
        _, job, keys = example.split("\n", 2)
        self.replace(name, f"\n{job}\n", f"\\g<0>{keys}\n")
