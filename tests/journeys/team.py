"""The description of a team. Its files are in `fixtures/journeys/NAME`."""

from collections.abc import Callable, Mapping
from dataclasses import dataclass, field
from pathlib import Path

from tests import auditing
from tests.servers.github import history, world
from tests.servers.github.world import App, Organization, Repository, World

ACTIONS = 15368
"""The ID of the App `github-actions`."""
START = "2026-06-01T09:00:00Z"
Edit = str | tuple[str, str] | list[tuple[str, str]]
"""The whole new file, or one or more pairs of an old text that occurs once and its replacement."""


@dataclass(frozen=True)
class Change:
    """A pull request. `cause`: what the failed check must print. A harmless change has none."""

    title: str
    edits: Mapping[str, Edit]
    cause: str = ""


@dataclass(frozen=True)
class Team:
    """A team before its first audit. The first of its `people` owns the account, and the last one will leave.

    - `prepare` adds the settings that the repository has on GitHub.
    - `deploy` records the deployment of the head of `main`. It gets the time, the author and the reviewer.
    - `jobs`: the jobs of GitHub Actions that deploy. They must be able to run after each merge.
    - `checks`: the name of each check of pull requests -> its App. Those of the generated workflows are added.
    - `approvals`: how many people approve each pull request.
    - `has_queue`: whether pull requests are merged through a merge queue.
    """

    name: str
    repository: str
    plan: str
    people: tuple[str, ...] = ("ada", "bo", "cleo", "dan")
    is_personal: bool = False
    prepare: Callable[[World, Repository], object] = lambda *_: None
    deploy: Callable[[Repository, str, str, str], object] = lambda *_: None
    jobs: tuple[str, ...] = ()
    checks: Mapping[str, str] = field(default_factory=lambda: {"test": "github-actions"})
    approvals: int = 1
    has_queue: bool = False

    @property
    def folder(self) -> Path:
        return auditing.ROOT / "fixtures/journeys" / self.name

    @property
    def owner(self) -> str:
        return self.people[0]


def build_world(team: Team) -> World:
    """Return the account with an empty private repository. In an organization, the team `developers` can write."""
    built, account = World(START), team.repository.partition("/")[0]
    history.people(built, *team.people)
    teams = {} if team.is_personal else {"developers": world.Team("developers", 300, set(team.people))}
    built.organizations[account] = Organization(
        account, 500, {team.owner}, set(team.people[1:]), teams, plan=team.plan, personal=team.is_personal
    )
    built.apps["github-actions"] = App("github-actions", ACTIONS, account, {"metadata": "read"})
    team.prepare(built, history.repository(built, team.repository, teams=dict.fromkeys(teams, "write")))
    return built
