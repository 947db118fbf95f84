"""A Git repository with a pipeline and a weekly audit of few controls."""

import os
import shutil
import subprocess
from datetime import date, timedelta

from tests import auditing

QUORUM = "duties.gate_quorum"
SETTINGS = f"""\
organization: my-org
store:
  place: ../runs
  every: 7d
sources:
  gocdnext: {{path: .gocdnext, version: "0.93"}}
controls:
  select: [{QUORUM}, audit.ran_on_schedule]
"""
WAIVER = f"""\
waivers:
  - control: {QUORUM}
    subjects: ["*"]
    items: [too-few-approvals]
    amount: 1
    reason: One approver is on leave.
    requested_by: ana
    approved_by: ben
    expires: 2026-12-31
"""


class Organization:
    """The repository `my-org/shop` in `folder`, with its store beside it."""

    def __init__(self, folder, auditor, webhook):
        self.folder, self.store, self.auditor, self.webhook = folder / "shop", folder / "runs", auditor, webhook
        self.day = date(2026, 7, 1)
        self.outcome = None
        """Exit code and output of the last command."""
        shutil.copytree(auditing.FIXTURES / "base/gocdnext-0.93/.gocdnext", self.folder / ".gocdnext")
        (self.folder / "auditor.yaml").write_text(SETTINGS)
        self._git("init", "-q", "-b", "main")
        self._git("remote", "add", "origin", "https://github.com/my-org/shop")
        self._commit("ben")

    def edit(self, name, old, new, author="ana"):
        """Replace a text in a file, and return the commit."""
        path = self.folder / name
        assert old in path.read_text()
        path.write_text(path.read_text().replace(old, new, 1))
        return self._commit(author)

    def skip_run(self):
        self.day += timedelta(days=7)

    def next_run(self, *options):
        """Run the next scheduled audit, and return its messages."""
        self.skip_run()
        return self.command("audit", self.folder, "--as-of", f"{self.day}T03:00:00Z", *options)

    def command(self, *arguments):
        """Run a command, and return its messages."""
        self.webhook.got.clear()
        self.outcome = self.auditor(*arguments)
        return list(self.webhook.got)

    def _commit(self, author):
        self._git("add", ".")
        self._git("-c", f"user.name={author}", "-c", f"user.email={author}@example.com", "commit", "-qm", "Change")
        return self._git("rev-parse", "HEAD")

    def _git(self, *arguments):
        time = f"{self.day}T12:00:00Z"
        variables = {"GIT_CONFIG_GLOBAL": os.devnull, "GIT_AUTHOR_DATE": time, "GIT_COMMITTER_DATE": time}
        environment = {"PATH": os.environ["PATH"], **variables}
        command = ["git", *arguments]
        return subprocess.check_output(command, cwd=self.folder, env=environment, text=True).strip()
