"""Read the settings that the jobs of a repository depend on."""

import msgspec
import pytest

from auditor import collect as pipeline
from auditor import config
from auditor.evidence.consistency import inconsistencies
from auditor.readers.http.response_store import ResponseStore
from tests import auditing
from tests.collect.resolve.services.organization import PAY, WITH_ROLE, workflow
from tests.servers.github import compliant
from tests.servers.github.environments import Environment
from tests.servers.github.server import GitHub
from tests.servers.github.settings import RunnerGroup
from tests.servers.github.world import Key, Token

VALUE = "a-value-that-stays-on-github"
PLAIN = workflow(WITH_ROLE, environment="production")


@pytest.fixture
def github(world):
    pay = world.repositories[PAY]
    pay.environments = [Environment("Production", 71, refs=["main"])]
    pay.stored = {
        ("secrets", "organization"): {"PROD_KUBECONFIG": ""},
        ("variables", "production"): {f"NAME_{number}": VALUE for number in range(31)},
        ("variables", "repository"): {"FLAGS": VALUE},
        ("variables", "organization"): {"REGION": VALUE},
    }
    pay.runners, pay.keys = [["self-hosted", "Linux"]] * 2, [Key("release", 1, read_only=False)]
    world.organizations["my-org"].runner_groups = [
        RunnerGroup("Default", 1, hosted=["big"]),
        RunnerGroup("shop", 2, repositories=["my-org/shop"]),
        RunnerGroup("pay", 3, [["prod"]], repositories=[PAY], workflows=[f"{PAY}/.github/workflows/deploy.yml@main"]),
    ]
    world.tokens["limited"] = Token("limited", user="ada", permissions={"contents": "read", "actions": "read"})
    with GitHub(world) as server:
        yield server


@pytest.fixture
def read(github, tmp_path, monkeypatch):
    def run(files, token=compliant.ADMINISTRATOR, reader=None, second="my-org/shop"):
        monkeypatch.setenv("GITHUB_TOKEN", token)
        for name, content in files.items():
            (path := tmp_path / "files/my-org" / name).parent.mkdir(parents=True, exist_ok=True)
            path.write_bytes(content.encode() if isinstance(content, str) else msgspec.json.encode(content))
        sources = {
            "repository": {"path": "my-org/*"},
            "github_actions": {"path": "my-org/*/.github/workflows"},
            "github": {"repositories": [PAY, second], "api_url": github.url, "since": "1d"},
        }
        if any(name.endswith(".tf") for name in files):
            sources["terraform"] = {"paths": ["my-org/pay/infra"]}
        scope = {"production": {"namespaces": ["prod"], "environments": ["production"]}}
        path = tmp_path / "files/auditor.yaml"
        path.write_bytes(msgspec.yaml.encode({"organization": "my-org", "scope": scope, "sources": sources}))
        answers = ResponseStore(tmp_path / "answers")
        evidence = pipeline.collect(
            config.load(path), auditing.library(), as_of=auditing.AS_OF, answers=answers, reader=reader
        )
        assert list(inconsistencies(evidence)) == []
        return evidence

    return run
