"""Fields that GitHub's GraphQL schema allows to be null make a value unknown, and do not stop the reading."""

import pytest

from auditor.collectors.github.repository import GithubRepository
from tests.collectors.github.register.reading import NOVEMBER, add


def clear(value, field):
    if isinstance(value, dict) and field in value:
        value[field] = None
    for part in value.values() if isinstance(value, dict) else value if isinstance(value, list) else ():
        clear(part, field)


@pytest.mark.parametrize("field", ["reviews", "submittedAt", "databaseId"])
def test_a_null_field_makes_only_its_value_unknown(short, read, monkeypatch, field):
    add(short, "2026-11-05")
    short.release("v1.1.0", "2026-11-06T08:00:00Z")
    query = GithubRepository.query

    def query_without_field(*arguments, **options):
        response = query(*arguments, **options)
        clear(response.value, field)
        return response

    monkeypatch.setattr(GithubRepository, "query", query_without_field)
    parts = read(short.world, NOVEMBER)
    assert parts.stops == []
    assert (parts.changes[0].approvals is None) == (field != "databaseId")
    assert (parts.coverage("deployments").unread is not None) == (field == "databaseId")
