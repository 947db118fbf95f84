"""A team with its GitHub, its clone, the terminal of its owner, and the runner of its workflows."""

import os
import socket
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager
from pathlib import Path
from unittest import mock

from tests.journeys.clone import Clone
from tests.journeys.runner import Runner
from tests.journeys.team import Team, build_world
from tests.journeys.terminal import Output, Terminal
from tests.servers.github.access import add_cli_token
from tests.servers.github.server import GitHub
from tests.servers.github.world import World

_CLOCKS = (
    "api.alerts",
    "api.notify.overdue",
    "api.store.runs",
    "api.store.timelines",
    "cli.store",
    "collectors.gocdnext.server.api",
    "readers.text.times",
    "runs.register.storing",
    "runs.store",
    "runs.store.pruning",
)
"""The modules that have the function `now`."""


class Journey:
    """`check_workflow` and `nightly_workflow` are the paths of the generated workflows, once they exist.
    `commands` has each command that a person has run, and `night_count` is the number of nightly audits."""

    def __init__(self, team: Team, github: GitHub, folder: Path) -> None:
        self.team, self.github, self.world, self.folder = team, github, github.world, folder
        self.clone = Clone(team, self.world, folder / team.repository.partition("/")[2])
        self.remote = self.clone.remote
        variables = {
            "PATH": os.environ["PATH"],
            "HOME": str(folder / "home"),
            "GIT_CONFIG_GLOBAL": os.devnull,
            "AUDITOR_NO_PROGRESS": "1",
            "COLUMNS": "100",
            "LC_ALL": "C.UTF-8",
        }
        token = add_cli_token(self.world, team.owner)
        self.terminal = Terminal(github, self.clone.folder, variables | {"GITHUB_TOKEN": token})
        self.runner = Runner(github, self.clone, folder / "runner", variables)
        self.check_workflow = self.nightly_workflow = self.export_command = ""
        self.commands: list[str] = []
        self.night_count = 0

    def log_in(self, login: str, *scopes: str) -> None:
        """Give the terminal the token that `gh auth token` prints for a person."""
        self.terminal.variables["GITHUB_TOKEN"] = add_cli_token(self.world, login, *scopes)

    def run(self, command: str, code: int | None = None) -> Output:
        """Run `auditor` in the clone. Until `log_in`, it has the token of the owner."""
        self.commands.append(command)
        self.clone.wait(minutes=1)
        return self.terminal.run(command, code)

    def merge(self, title: str) -> None:
        """Merge the edits in the clone. The owner proposes them, the check passes, and the next people approve."""
        pull = self.clone.propose(title, self.team.owner)
        if self.check_workflow:
            assert self.runner.run(self.check_workflow, pull).code == 0, f"The check blocks the pull request: {title}"
        self.clone.merge(pull, *self.team.people[1:][: self.team.approvals])


@contextmanager
def serve_github(world: World) -> Iterator[GitHub]:
    """Serve a world. The clock shows its time, and no other host can be reached."""
    resolve = socket.getaddrinfo

    def resolve_locally(host: str, *arguments: object, **options: object) -> object:
        if host != "127.0.0.1":
            raise socket.gaierror(socket.EAI_NONAME, "A journey has no network")
        return resolve(host, *arguments, **options)

    with GitHub(world, checked=False) as github, ExitStack() as patches:
        patches.enter_context(mock.patch.object(socket, "getaddrinfo", resolve_locally))
        for module in _CLOCKS:
            patches.enter_context(mock.patch(f"auditor.{module}.now", lambda: github.world.now))
        yield github


@contextmanager
def start(team: Team, folder: Path) -> Iterator[Journey]:
    """Serve the GitHub of a team."""
    with serve_github(build_world(team)) as github:
        yield Journey(team, github, folder)
