"""A first reading with too few permissions is completed by a later one."""

from tests.cli.conftest import auditor  # noqa: F401 (a fixture)
from tests.runs.register.year import serve  # noqa: F401 (a fixture)
from tests.servers.github import compliant


def test_pull_requests_that_are_read_later_are_no_contradiction(serve):  # noqa: F811
    team = serve(token=compliant.AUDITOR)
    permissions = team.github.world.tokens[compliant.AUDITOR].permissions
    granted = permissions.pop("pull_requests")
    first = team.register()
    permissions["pull_requests"] = granted

    second = team.register()

    assert not any(row.number for row in first.rows)
    assert second.contradictions == []
    assert [row.number for row in second.rows] == [change.number for change in team.year.changes]
