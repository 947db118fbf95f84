"""`auditor changes` with changes from a mock of GitHub and deployments from a mock of gocdnext."""

from datetime import timedelta

import msgspec
import yaml

from auditor.model.register import Register
from auditor.readers.http import client
from auditor.readers.text import times
from tests.cli.conftest import auditor  # noqa: F401 (a fixture)
from tests.servers.github import compliant, history, year
from tests.servers.github.server import GitHub
from tests.servers.github.world import Commit, Pull
from tests.servers.gocdnext.accounts import ADMIN
from tests.servers.gocdnext.auditing import audit
from tests.servers.gocdnext.team import TOKEN_VARIABLE, Team


def mirror(team):
    """Return a GitHub organization in which each commit of the team after the first one is a merged pull request."""
    world = year.start().world
    history.people(world, *team.people)
    repository = history.repository(world, "my-org/my-app", created_at="2025-01-01T00:00:00Z")
    parents = ()
    for number, line in enumerate(team._git("log", "--reverse", "--format=%H %cI %ae").splitlines()):
        commit, date, address = line.split()
        when, author = times.format_time(times.parse_time(date)), address.partition("@")[0]
        repository.commits[commit] = Commit(commit, parents, {"a": commit.encode()}, "feat: x", when, author)
        history.push(repository, "main", commit, author, when, kind="pr_merge" if number else "branch_creation")
        if number:
            pull = repository.pulls[number] = Pull(number, "feat: x", author, "main", "topic", [commit], when, when)
            pull.merged_at, pull.merged_by, pull.merge_commit, pull.closed = when, author, commit, True
        parents = (commit,)
    return world


def test_the_register_agrees_with_the_controls_and_recovers_from_an_error(auditor, tmp_path, monkeypatch):  # noqa: F811
    """An approval by an author is a deviation of all deployed changes. A rollback to a version from before the period
    contains no change, and a run that cannot be read leaves only its own changes open."""
    monkeypatch.setattr(client, "_pause", lambda _: 0)
    monkeypatch.setattr(times, "now", lambda: year.NOW)
    monkeypatch.setenv("GITHUB_TOKEN", compliant.ADMINISTRATOR)
    monkeypatch.setenv(TOKEN_VARIABLE, ADMIN)
    monkeypatch.setenv("XDG_CACHE_HOME", str(tmp_path / "cache"))
    with Team(tmp_path, year.NOW) as team:
        commits, runs = [], []
        for day, author in ((1, "bob"), (11, "bob"), (13, "bob"), (15, "carol"), (17, "bob")):
            team.day(day)
            commits.append(team.merge(author))
            team.release()
            runs.append(team.deploy(voters=["carol", "erin"]))
        team.day(20)
        commits.append(team.merge("bob"))
        team.server.clock.move_to(team.server.clock.now + timedelta(hours=1))
        team.rollback(runs[0])
        assert [name for name in audit(team).having("fail") if "author_exclusion" in name] == [
            "author_exclusion_in_force prod-4"
        ]
        with GitHub(mirror(team), checked=False) as github:
            path = team.write_config(store={"place": str(tmp_path / "store")})
            config = yaml.safe_load(path.read_text())
            config["sources"]["github"] = {"api_url": github.url, "repositories": ["my-org/my-app"]}
            path.write_text(yaml.safe_dump(config))
            monkeypatch.chdir(team.folder)

            def results():
                outcome = auditor("changes", "--since", "25d", "--no-wait", "--format", "json")
                register = msgspec.json.decode(outcome.out, type=Register)
                assert (register.contradictions, register.notices) == ([], [])
                by_commit = {row.commit: row.tests["deployed_with_approval"] for row in register.rows}
                return [by_commit[commit] for commit in commits[1:]]

            team.server.faults.fail(f"/runs/{runs[2].id}")
            partial = results()
            team.server.faults._paths.clear()
            complete = results()
    assert [result.status for result in partial] == ["pass", "unknown", "unknown", "pass", "pending"]
    assert "500" in partial[1].detail
    assert [result.status for result in complete] == ["pass", "pass", "fail", "pass", "pending"]
