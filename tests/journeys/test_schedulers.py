"""A team runs its nightly audit with cron or gocdnext. Each night is saved, or the job fails."""

import pytest

from tests.helpers.repositories import git
from tests.journeys import journey
from tests.journeys.team import Team
from tests.journeys.terminal import Terminal

TEAM = Team("vercel", "acme/site", "team")
CRON = {"AUDITOR_JOB_NAME": "nightly", "LOGNAME": "audit"}
GOCDNEXT = {"CI": "true", "GOCDNEXT": "true", "CI_JOB_NAME": "auditor", "CI_BRANCH": "main", "CI_CAUSE": "cron"}


@pytest.mark.slow
@pytest.mark.parametrize(
    ("job", "by_hand", "mistake"),
    [
        (CRON, {"AUDITOR_STARTING_POINT": "true"}, {"AUDITOR_JOB_NAME": ""}),
        (GOCDNEXT, {"CI_CAUSE": "manual"}, {"CI_BRANCH": "fix"}),
    ],
    ids=["cron", "gocdnext"],
)
def test_each_night_is_saved_or_fails(tmp_path, job, by_hand, mistake):
    store, checkout = tmp_path / "runs", tmp_path / "job/site"
    with journey.start(TEAM, tmp_path) as team:

        def run_night(code, **variables):
            team.clone.wait(days=1)
            terminal = Terminal(team.github, checkout, team.terminal.variables | job | variables)
            return terminal.run("auditor audit --quiet", code)

        def fetch():
            git(checkout, "fetch", "-q", "--depth", "1", team.clone.folder.as_uri(), "+main:refs/remotes/origin/main")
            git(checkout, "checkout", "-q", "--detach", "origin/main")

        team.run("auditor init", 0)
        team.clone.append("auditor.yaml", f"store: {{place: '{store}'}}\nfail_for: regressions\n")
        team.merge("chore: audit every night")
        team.run("auditor changes --since 30d")
        git(tmp_path, "clone", "-q", "--depth", "1", team.clone.folder.as_uri(), str(checkout))
        git(checkout, "remote", "set-url", "origin", f"https://github.com/{TEAM.repository}")
        run_night(0, **by_hand)

        team.clone.append("README.md", "A note.\n")
        team.merge("docs: add a note")
        assert "the checkout is not at the latest commit" in run_night(2)
        fetch()
        run_night(None)
        assert "The same account or job saved the last run" in run_night(2, **mistake)

        team.run("auditor audit")  # an engineer's audit only reads the store
        assert "with 2 runs" in team.run("auditor export -o ../evidence.zip", 0)
