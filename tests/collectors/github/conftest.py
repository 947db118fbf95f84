"""The fake server with the demo organization, and the API client of the collector."""

import pytest

from auditor import collect as pipeline
from auditor import config
from auditor.collectors.github.api import Api
from auditor.collectors.github.credentials.auth import Credentials
from auditor.evidence.context import CollectContext
from auditor.model.configuration import Scope
from auditor.readers.http.response_store import ResponseStore
from tests import auditing
from tests.servers.github import compliant
from tests.servers.github.server import GitHub


@pytest.fixture
def github():
    with GitHub(compliant.world()) as server:
        yield server


@pytest.fixture
def api(github, tmp_path):
    """`api()` uses the token of the auditor's App, `api(token)` another one. All clients share a folder for recorded
    responses."""

    def make(token=compliant.AUDITOR, **settings):
        context = CollectContext(
            tmp_path,
            "2026-11-24T14:30:00Z",
            Scope(organization="my-org"),
            answers=ResponseStore(tmp_path / "answers", **settings),
        )
        return Api(github.url, Credentials(token, name="GITHUB_TOKEN"), context)

    return make


@pytest.fixture
def world():
    return compliant.world()


@pytest.fixture
def collect(tmp_path, monkeypatch):
    """`collect(github)` returns the evidence of both repositories, without recorded responses."""

    def run(github, token=compliant.ADMINISTRATOR, since="90d", repositories=("my-org/pay", "my-org/shop"), scope=""):
        monkeypatch.setenv("GITHUB_TOKEN", token)
        text = (
            f"organization: my-org\nsources: {{github: {{repositories: [{', '.join(repositories)}], api_url: "
            f"'{github.url}', since: {since}}}}}\n{scope}"
        )
        (tmp_path / "auditor.yaml").write_text(text)
        answers = ResponseStore(tmp_path / f"answers-{github.host.rpartition(':')[2]}-{len(github.log)}")
        return pipeline.collect(
            config.load(tmp_path / "auditor.yaml"), auditing.library(), as_of=auditing.AS_OF, answers=answers
        )

    return run
