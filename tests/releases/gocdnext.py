"""Write the sample of a project that audits a gocdnext server with the file of an administrator."""

import contextlib
import shutil
import tempfile
from functools import partial
from pathlib import Path

from tests.releases.commands import run_auditor
from tests.servers.github import compliant
from tests.servers.github.server import GitHub
from tests.servers.gocdnext.accounts import ADMIN, VIEWER
from tests.servers.gocdnext.team import Team

ARCHIVE = "gocdnext-project.zip"
AS_OF = "2026-11-24T14:30:00Z"


def write_gocdnext(output: Path) -> None:
    """Write ARCHIVE to a folder."""
    with tempfile.TemporaryDirectory() as scratch, GitHub(compliant.world()) as github:
        with Team(Path(scratch), AS_OF) as team, contextlib.chdir(team.folder):
            team.day(3)
            team.release()
            team.deploy(by="carol")
            server = {"path": ".gocdnext", "url": team.server.url, "since": "30d", "admin_file": "admin.json"}
            team.write_config(
                sources={"gocdnext": server, "github": {"api_url": github.url, "repositories": ["my-org/pay"]}}
            )
            servers = {"GITHUB_API_URL": github.url, "GOCDNEXT_SERVER_URL": team.server.url}
            run = partial(run_auditor, "collect", "--source", "gocdnext", "--as-of", AS_OF, **servers)
            run("--admin-only", "--output", "admin.json", GOCDNEXT_TOKEN=ADMIN)
            run("--record", "answers", "--output", "evidence.json", GOCDNEXT_TOKEN=VIEWER)
        shutil.rmtree(team.folder / ".git/hooks", ignore_errors=True)  # the examples of this machine's Git
        shutil.make_archive(str(output / ARCHIVE.removesuffix(".zip")), "zip", team.folder)
