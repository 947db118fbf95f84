"""The command line, and a GitHub server with repositories that have no checkout."""

import pytest

from tests import auditing
from tests.cli.conftest import auditor  # noqa: F401
from tests.collectors.github_actions.calls.organization import SHARED, WORKFLOW, calling
from tests.servers.github import compliant, history
from tests.servers.github.server import GitHub

CALLERS = ("my-org/a", "my-org/b")


@pytest.fixture
def hosted(tmp_path, monkeypatch):
    """The server that `tmp_path/auditor.yaml` names. Two repositories call a workflow of another owner, one has
    manifests, and `my-org/missing` does not exist."""
    monkeypatch.setenv("GITHUB_TOKEN", compliant.ADMINISTRATOR)
    monkeypatch.setenv("XDG_CACHE_HOME", str(tmp_path / "cache"))
    world = compliant.world()
    history.repository(world, "vendor/ci", {path: text.encode() for path, text in SHARED.items()}, private=False)
    for name in CALLERS:
        files = {".github/workflows/release.yml": calling(f"vendor/ci/{WORKFLOW}@main").encode()}
        history.repository(world, name, files | {"Jenkinsfile": b"pipeline { sh 'kubectl set image a=b' }"})
    base = auditing.FIXTURES / "base/rollouts"
    manifests = {str(path.relative_to(base)): path.read_bytes() for path in base.glob("*/**/*.yaml")}
    history.repository(world, "my-org/gitops", manifests)
    with GitHub(world, checked=False) as server:
        names = ", ".join([*CALLERS, "my-org/missing", "my-org/gitops"])
        source = f"{{repositories: [{names}], files: true, api_url: '{server.url}'}}"
        (tmp_path / "auditor.yaml").write_text(f"organization: my-org\nsources: {{github: {source}}}\n")
        yield server
