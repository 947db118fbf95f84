"""Actions by the tag of an immutable release count as pinned."""

import pytest

from tests import auditing
from tests.collectors.github_actions.calls.organization import (  # noqa: F401 - fixtures
    JOB,
    WORKFLOW,
    calling,
    file_requests,
    github,
    organization,
    targets,
    using,
)
from tests.servers.github import history

RELEASE = "/repos/actions/setup-go/releases/tags/v6.1.0"
STEP = "{uses: actions/setup-go@v6.1.0}"
IMMUTABLE = {"tag_name": "v6.1.0", "immutable": True}


def pinning(evidence):
    results = auditing.judge(evidence).results
    (result,) = (result for result in results if (result.control, result.subject) == ("digests.plugins_pinned", JOB))
    return result


def publish(server, release):
    repository = history.repository(server.world, "actions/setup-go", {"README.md": b"go"}, private=False)
    repository.releases["v6.1.0"] = release


def release_requests(server):
    return [request.path for request in server.log if "/releases/tags/" in request.path]


def test_an_immutable_release_is_pinned(organization, github, monkeypatch):  # noqa: F811
    """The evidence contains the response, and a replay has the same result."""
    publish(github, IMMUTABLE)
    evidence = organization.collect(using(STEP, STEP), github.sources)
    assert pinning(evidence).status == "pass"
    assert release_requests(github) == [RELEASE]
    (at,) = evidence.job[JOB].images[0].immutable_release
    assert (evidence.sources[at.source].kind, at.pointer) == ("live", "/immutable")
    monkeypatch.delenv("GITHUB_TOKEN")
    assert dict(organization.collect(sources=github.sources, replay=True).job) == dict(evidence.job)


@pytest.mark.parametrize(
    ("release", "status"),
    [
        (IMMUTABLE | {"immutable": False}, None),
        (IMMUTABLE | {"immutable": "true"}, None),
        (IMMUTABLE | {"tag_name": "v6.0.0"}, None),
        (["immutable"], None),
        (IMMUTABLE, 404),
        (IMMUTABLE, 403),
    ],
)
def test_other_responses_keep_the_finding(organization, github, release, status):  # noqa: F811
    publish(github, release)
    github.order(RELEASE, status=status)
    result = pinning(organization.collect(using(STEP), github.sources))
    assert result.status == "fail"
    assert "immutable release" in result.findings[0].fix


def test_no_release_is_requested_without_a_token(organization, github, monkeypatch):  # noqa: F811
    """A recording without the response gives the same finding."""
    publish(github, IMMUTABLE)
    for name in ("GITHUB_TOKEN", "GH_TOKEN"):
        monkeypatch.delenv(name, raising=False)
    assert pinning(organization.collect(using(STEP), github.sources)).status == "fail"
    assert pinning(organization.collect(sources=github.sources, replay=True)).status == "fail"
    assert not release_requests(github)


def test_only_full_versions_are_requested(organization, github):  # noqa: F811
    steps = [f"{{uses: actions/setup-go@{ref}}}" for ref in ("v6", "v6.1", "main", "a" * 40, "v6.1.0")]
    organization.collect(using(*steps, "{uses: docker://ghcr.io/my-org/tool:1.2.3}"), github.sources)
    assert release_requests(github) == [RELEASE]


def test_releases_get_the_requests_that_files_leave(organization, github):  # noqa: F811
    """The file of the second repository is read, although the first one has more versions than the limit."""
    versions = [f"{{uses: actions/setup-go@v6.0.{number}}}" for number in range(110)]
    organization.commit("api", {".github/workflows/ci.yml": using(*versions)})
    evidence = organization.collect(calling(f"vendor/ci/{WORKFLOW}@v1"), github.sources)
    assert targets(evidence.job[f"{JOB}/apply"]) == [("deploy", "prod", "")]
    assert (len(file_requests(github)), len(release_requests(github))) == (2, 98)
