"""The rows of the register for histories that differ from the test year."""

import pytest

from tests.cli.conftest import auditor  # noqa: F401 (a fixture)
from tests.collectors.github.register.histories import STORIES, Story, at
from tests.runs.register.year import CONFIG, serve  # noqa: F401 (a fixture)
from tests.servers.github import history, year


@pytest.mark.parametrize("name", STORIES)
def test_each_change_has_the_expected_row(serve, tmp_path, name):  # noqa: F811
    story = Story()
    STORIES[name](story)
    team = serve(story.made, story.token)
    changes = "" if story.settings.startswith("changes:") else year.SETTINGS
    (tmp_path / "auditor.yaml").write_text(CONFIG.format(url=team.github.url) + changes + story.settings)
    register = team.register()
    symbols = {status: symbol for symbol, (status,) in year.STATUSES.items()}
    rows = [
        (row.branch, row.commit, "".join(symbols[row.tests[test].status] for test in year.TESTS))
        for row in register.rows
    ]
    details = [
        f"{row.id} {results}: " + " ".join(test.detail for test in row.tests.values())
        for row, results in zip(register.rows, rows, strict=True)
        if results not in story.rows
    ]
    assert sorted(rows) == sorted(story.rows), "\n".join(details)
    assert sum(len(sources.mismatches) for sources in register.completeness) == story.mismatches


def test_replaced_commits_need_no_request_for_each_pull_request(read):
    story = Story()
    STORIES["approver_in_a_replaced_push"](story)
    parts = read(story.made.world)
    assert [change.approvals.contributors[-1].name for change in parts.changes] == ["cleo", "eli", "cleo"]
    assert not [request.path for request in parts.requests if "/compare/" in request.path]


def test_deployed_commits_on_no_branch_need_no_request_each(read):
    story, tips = Story(), []
    for day in range(2, 20):
        tips.append(story.change(day).merge_commit)
        tagged = history.commit(
            story.repository, {"v": b""}, "Set the version", at(day, "14:00"), "ada", parents=(tips[-1],)
        )
        story.deploy(at(day, "15:00"), commit=tagged.sha)
    parts = read(story.made.world)
    assert [deployment.bases["main"].commit for deployment in parts.of("deployments")] == tips
    assert sum("graphql" in request.path for request in parts.requests) < len(tips)
