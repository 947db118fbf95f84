"""A repository with changes by coding agents, and with approvals by the second account of an author."""

from tests.servers.github import checks, deployments, history, year
from tests.servers.github.world import App, Repository, World

CONFIGURATION = """\
organization: my-org
scope:
  production: {environments: [production]}
  people: {Bo: [bo, dina], Eli: [eli, sam]}
sources:
  github: {api_url: "URL", repositories: [my-org/payouts], since: 28d}
store: {place: store}
"""
_AGENT, _UNLISTED_AGENT, _REVIEWER = "devin-ai-integration[bot]", "own-agent[bot]", "copilot-pull-request-reviewer[bot]"
CHANGES = {
    "two people": ("bo", "cleo", ""),
    "the second account of the author approves": ("eli", "sam", ""),
    "an agent writes, and one person approves": (_AGENT, "cleo", ""),
    "an agent writes, and its co-author approves": (_AGENT, "cleo", "cleo"),
    "an agent writes, and the second account of its co-author approves": (_AGENT, "sam", "eli"),
    "an agent that is not in the catalog writes": (_UNLISTED_AGENT, "cleo", ""),
    "only an App approves": ("cleo", _REVIEWER, ""),
}
"""Title of a pull request -> author, approver and co-author."""


def build_world() -> World:
    """Return an organization with CHANGES and two deployments. Bo approves both as `dina`, after writing a change of
    the first deployment and starting the second."""
    made = year.start()
    writes = {"contents": "write", "pull_requests": "write", "metadata": "read"}
    for number, login in enumerate((_AGENT, _UNLISTED_AGENT, _REVIEWER), 8000):
        slug = login.removesuffix("[bot]")
        made.world.apps[slug] = App(slug, number, "github" if login == _REVIEWER else "my-org", writes)
    first, *others = CHANGES
    _merge(made.repository, first, "2026-11-09")
    deployments.deploy(made.repository, "ada", "dina", "2026-11-10T09:00:00Z")
    for day, title in enumerate(others, 11):
        _merge(made.repository, title, f"2026-11-{day}")
    deployments.deploy(made.repository, "bo", "dina", "2026-11-20T09:00:00Z")
    return made.world


def _merge(repository: Repository, title: str, date: str) -> None:
    author, approver, coauthor = CHANGES[title]
    pull = history.propose(repository, author, title, {"app.py": date.encode()}, f"{date}T09:00:00Z")
    if coauthor:
        history.amend(repository, pull, author, {"more.py": date.encode()}, f"{date}T09:10:00Z", coauthors=(coauthor,))
    checks.run(repository.commits[pull.head], "test", f"{date}T09:40:00Z", "success")
    history.review(repository, pull, approver, f"{date}T11:00:00Z")
    history.merge(repository, pull, "cleo", f"{date}T13:00:00Z")
