"""Read the register's data from the fake server."""

import pytest

from auditor.collectors import github as collector
from auditor.evidence.context import CollectContext
from auditor.model.configuration import Scope
from auditor.model.readings import Wanted
from auditor.readers.http.response_store import ResponseStore
from tests.collectors.github.register.reading import START, TICKET, Parts
from tests.servers.github import compliant, year
from tests.servers.github.server import GitHub


@pytest.fixture
def short():
    """The organization of the test year, before its first change."""
    return year.start()


@pytest.fixture
def read(tmp_path, monkeypatch):
    """`read(world)` or `read(server)` returns all parts. The calls share a folder for responses."""

    def run(source, start=START, *, token=compliant.ADMINISTRATOR, names=(year.REPOSITORY,), scope=None, **wanted):
        if not isinstance(source, GitHub):
            with GitHub(source) as server:
                return run(server, start, token=token, names=names, scope=scope, **wanted)
        monkeypatch.setenv("GITHUB_TOKEN", token)
        answers = ResponseStore(tmp_path / "answers")
        context = CollectContext(
            tmp_path, source.world.now, scope or Scope(organization="my-org"), answers=answers, ticket_pattern=TICKET
        )
        config = collector.Config(repositories=list(names), api_url=source.url)
        before = len(source.log)
        items = list(collector.read_changes(config, context, Wanted(start=start, **wanted)))
        return Parts(items, source.log[before:])

    return run
