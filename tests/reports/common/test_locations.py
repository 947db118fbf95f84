"""Locations that a person can open or run, instead of the addresses of API responses."""

from collections import Counter

import pytest

from auditor import sources
from auditor.collectors.kubernetes.resources import RESOURCES
from auditor.model.place import At
from auditor.reports.common import shared
from auditor.reports.common.fallback_locations import PIPELINE_FOLDERS
from auditor.reports.common.locations import AMBIGUOUS_KINDS
from tests.reports import minimal

DIGEST = "sha256:" + "a5" * 32
ATTACHED = DIGEST.replace(":", "-")
KUBERNETES = "kubernetes://production"
GITHUB = "https://api.github.com"


def shown(uri: str, collector: str, object_id: str = "", **fields: str) -> str:
    """Return the location of a finding in a recorded response."""
    report = minimal.make([], sources={"s": minimal.source(uri, "live", collector=collector, **fields)}, gaps=[])
    return shared.location(report, minimal.finding(source="s", line=234, object_id=object_id))


@pytest.mark.parametrize(
    ("uri", "object_id", "command"),
    [
        (
            "/apis/kyverno.io/v1/clusterpolicies?limit=500",
            "ClusterPolicy/require-signature",
            "clusterpolicy require-signature",
        ),
        ("/apis/apps/v1/deployments?limit=500", "prod/Deployment/pay", "deployment pay -n prod"),
        ("/apis/apps/v1/deployments?limit=500#2", "prod/Deployment/pay", "deployment pay -n prod"),
        ("/api/v1/pods?limit=500", "prod/Pod/a b;reboot", "pod 'a b;reboot' -n prod"),
        (
            "/apis/kyverno.io/v2/policyexceptions?limit=500",
            "prod/PolicyException/x",
            "policyexception.kyverno.io x -n prod",
        ),
        ("/apis/apps/v1/deployments?limit=500", "", "deployments.apps -A"),
        (
            "/api/v1/configmaps?limit=500&fieldSelector=metadata.name%3Dkyverno",
            "",
            "configmaps -A --field-selector=metadata.name=kyverno",
        ),
        ("/apis/kyverno.io/v1", "", "--raw /apis/kyverno.io/v1"),
    ],
)
def test_an_object_of_a_cluster(uri: str, object_id: str, command: str) -> None:
    """`kubectl` shows the object by name and namespace; the list if the name is not known."""
    full_id = f"production/{object_id}" if object_id else ""
    assert shown(f"{KUBERNETES}{uri}", "kubernetes", full_id) == f"kubectl get {command}"


@pytest.mark.parametrize(
    ("path", "expected"),
    [
        ("manifests/v1.4.0", "ghcr.io/my-org/shop:v1.4.0"),
        (f"manifests/{DIGEST}", f"ghcr.io/my-org/shop@{DIGEST}"),
        (f"manifests/{ATTACHED}.sig", f"cosign download signature ghcr.io/my-org/shop@{DIGEST}"),
        (f"manifests/{ATTACHED}.att", f"cosign download attestation ghcr.io/my-org/shop@{DIGEST}"),
        (f"manifests/{ATTACHED}", f"cosign tree ghcr.io/my-org/shop@{DIGEST}"),
        (f"referrers/{DIGEST}", f"cosign tree ghcr.io/my-org/shop@{DIGEST}"),
        (f"blobs/{DIGEST}", f"crane blob ghcr.io/my-org/shop@{DIGEST}"),
        ("tags/list?n=1000", "crane ls ghcr.io/my-org/shop"),
    ],
)
def test_an_image_in_a_registry(path: str, expected: str) -> None:
    """The image reference, or the command that shows what is attached to the image."""
    assert shown(f"https://ghcr.io/v2/my-org/shop/{path}", "registry") == expected


def test_docker_hub_has_its_usual_name() -> None:
    """`docker.io`, not the host that serves its API."""
    uri = "https://registry-1.docker.io/v2/library/nginx/manifests/1.29"
    assert shown(uri, "registry") == "docker.io/library/nginx:1.29"


@pytest.mark.parametrize(
    ("uri", "page", "expected"),
    [
        (
            f"{GITHUB}/repos/my-org/shop/branches/main/protection",
            "https://github.com/my-org/shop/settings/branches",
            "https://github.com/my-org/shop/settings/branches",
        ),
        (f"{GITHUB}/orgs/my-org/repos?per_page=100", "", "gh api 'orgs/my-org/repos?per_page=100'"),
        ("https://ghe.corp/api/v3/repos/a/b/keys", "", "gh api --hostname ghe.corp repos/a/b/keys"),
        (f'{GITHUB}/graphql#checks {{"owner":"my-org","repository":"shop"}}', "", "https://github.com/my-org/shop"),
        ('https://ghe.corp/api/graphql#checks {"owner":"a","repository":"b"}', "", "https://ghe.corp/a/b"),
    ],
)
def test_a_setting_on_github(uri: str, page: str, expected: str) -> None:
    """The page of the setting, also on GitHub Enterprise Server; the `gh` command if there is no page."""
    assert shown(uri, "github", page=page) == expected


def test_other_locations_stay_as_recorded() -> None:
    """Files have their line, and so do responses for which there is neither a page nor a command."""
    report = minimal.full()
    assert shared.evidence_location(report, At(source="prod", line=12)) == ".gocdnext/prod.yaml:12"
    for collector in ("github", "registry", "kubernetes", "schedule"):
        assert shown("runs/12", collector) == "runs/12:234"


def test_the_recorded_response_can_be_found() -> None:
    """Data formats name the response and the line in it."""
    uri = f"{KUBERNETES}/api/v1/pods?limit=500"
    report = minimal.make([], sources={"s": minimal.source(uri, "live", collector="kubernetes")}, gaps=[])
    assert shared.recorded_location(report, At(source="s", line=234)) == f"{uri}:234"


def test_the_constants_of_reports_match_the_collectors():
    """Reports do not load collectors, so a new CI system or ambiguous kind must be added to these constants."""
    counts = Counter(resource.kind for resource in RESOURCES)
    assert {kind for kind, count in counts.items() if count > 1} == AMBIGUOUS_KINDS
    assert {name: sources.describe()[name].pipelines for name in sources.readers()["pipeline"]} == PIPELINE_FOLDERS
