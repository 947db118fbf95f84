"""Without `scope.production`, first-party images and production namespaces are derived, or reported as unknown."""

from pathlib import Path

import pytest

from auditor.collect.defaults import assume, initial_text
from auditor.readers.text.images import is_first_party
from tests.collect.resolve.scope.first_party import (
    ADMISSION,
    DIGESTS,
    ROLLOUTS,
    VERSIONS,
    application,
    audit,
    running,
    statuses,
)
from tests.collect.resolve.scope.gitops import flux
from tests.collect.resolve.scope.repositories import GIT, POLICY, release
from tests.discovery.trees import tree


@pytest.mark.parametrize(
    ("owner", "image", "expected"),
    [
        ("Acme-Inc", "gcr.io/acme-prod-1/web", True),
        ("Acme-Inc", "registry.acme.io:5000/web", True),
        ("Acme-Inc", "quay.io/team-acme/web", True),
        ("Acme-Inc", "acmeinc/web", True),
        ("ada-miller", "ghcr.io/ben-miller/web", False),
        ("dockerfan", "grafana/loki", False),
        ("redisfan", "bitnami/redis", False),
        ("home-lab", "ghcr.io/home-assistant/core", False),
    ],
)
def test_spellings_of_the_owner(owner: str, image: str, expected: bool) -> None:
    assert is_first_party(image, owner) is expected


PUSH = "on: push\njobs: {a: {runs-on: x, steps: [{run: 'docker build --push -t %s:${{ github.sha }} .'}]}}\n"


@pytest.mark.parametrize(
    ("images", "files"),
    [
        (["anvil/web:3f9c2ab", "anvil/api:sha-81d07e4"], {}),
        (["anvil/web:1", "anvil/api:1", "anvil/jobs:1"], {}),
        (["anvil/web:1"], {".github/workflows/ci.yml": PUSH % "docker.io/anvil/web"}),
        (["anvil/web:1"], {".github/workflows/ci.yml": PUSH % "${{ secrets.ACCOUNT }}/web"}),
        (["anvil/web:1"], {"Makefile": "IMAGE ?= anvil/api\nimage:\n\tdocker build \\\n -t $(IMAGE):$(TAG) .\n"}),
        (["anvil/web:1"], {"compose.yaml": "services: {web: {build: ., image: anvil/web}, b: {image: other/tool}}\n"}),
        (["anvil/web:1"], {"skaffold.yaml": "build: {artifacts: [{image: anvil/web}]}\n"}),
    ],
    ids=["commits", "majority", "workflow", "variable-account", "makefile", "compose", "skaffold"],
)
def test_derived_images_are_evaluated(tmp_path: Path, images: list[str], files: dict[str, str]) -> None:
    """The report lists the assumption, and the images still need a fixed version."""
    report = audit(tmp_path, {"k/apps.yaml": running(*images, "other/tool:1.0.0", "grafana/loki:3.0.0"), **files})
    assert statuses(report, DIGESTS) == statuses(report, ROLLOUTS) == ["fail"] * len(images)
    assert "anvil/*" in [assumption.value for assumption in report.assumed]
    assert "default/image/anvil/web" in {result.subject for result in report.results if result.control == VERSIONS}


def test_unknown_publishers_give_one_unknown_result(tmp_path: Path) -> None:
    """The hint contains the setting, and the file that `auditor init` writes does not hide the result."""
    report = audit(tmp_path, {"k/apps.yaml": running("anvil/web:1", "anvil/api:1", "other/tool:1", "redis:7")})
    assert statuses(report, DIGESTS) == statuses(report, ROLLOUTS) == ["unknown"]
    assert any('images: ["anvil/*", "other/*"]' in gap.hint for gap in report.gaps)
    assert statuses(audit(tmp_path, {"auditor.yaml": initial_text(tmp_path)}), DIGESTS) == ["unknown"]


def test_the_empty_list_of_an_earlier_init_declares_nothing(tmp_path: Path) -> None:
    line = "    images: []              # images that production can run, such as ghcr.io/my-org/*\n"
    report = audit(tmp_path, {"k/apps.yaml": running("anvil/web:1"), "auditor.yaml": "scope:\n  production:\n" + line})
    assert statuses(report, DIGESTS) == ["unknown"]
    assert any("remove the comment after `images: []`" in gap.hint for gap in report.gaps)


@pytest.mark.parametrize(
    ("images", "declared", "expected"),
    [
        (["traefik/whoami:1", "redis:7", "registry.k8s.io/pause:3"], None, ["not_applicable"]),
        (["grafana/loki:3f9c2ab", "grafana/tempo:81d07e4", "grafana/mimir:1"], None, ["not_applicable"]),
        (["ghcr.io/my-org/web:1", "anvil/a:1", "anvil/b:1", "anvil/c:1"], None, ["fail"]),
        (["anvil/web:3f9c2ab", "anvil/api:81d07e4"], "[]", ["not_applicable"]),
        (["anvil/web:3f9c2ab", "anvil/api:81d07e4"], "[anvil/web]", ["fail"]),
    ],
    ids=["well-known", "well-known-commits", "owner", "none-declared", "declared"],
)
def test_nothing_is_derived(tmp_path: Path, images: list[str], declared: str | None, expected: list[str]) -> None:
    files = {"auditor.yaml": f"scope: {{production: {{images: {declared}}}}}\n"} if declared else {}
    assert statuses(audit(tmp_path, {"k/apps.yaml": running(*images), **files}), DIGESTS) == expected


def test_a_variable_version_affects_only_its_image(tmp_path: Path) -> None:
    report = audit(tmp_path, {"k/apps.yaml": running("grafana/loki:${VERSION}", "grafana/tempo:2.0.0")})
    assert statuses(report, VERSIONS) == ["pass", "unknown"]


WEB = running("ghcr.io/my-org/web:1", namespace="")
REPOSITORY = "repoURL: 'https://github.com/my-org/shop'"


@pytest.mark.parametrize(
    ("files", "namespaces"),
    [
        (
            {
                "clusters/home/apps.yaml": flux("apps", "apps"),
                "apps/media/kustomization.yaml": "namespace: media\nresources: [ks.yaml]\n",
                "apps/media/ks.yaml": flux("player", "player") + "  targetNamespace: media\n",
                "player/release.yaml": release("default"),
                "apps/other.yaml": release("cert-manager") + running("redis:7", namespace="cache"),
                "unused/release.yaml": release("unused"),
            },
            ["cache", "media"],
        ),
        (
            {
                "argo/apps.yaml": application("root", "default", f"{{{REPOSITORY}, path: argo}}")
                + application("web", "shop", f"{{{REPOSITORY}, path: web}}")
                + application("web-staging", "trial", f"{{{REPOSITORY}, path: web}}")
                + application("cache", "cache", "{repoURL: 'https://charts.example.com', chart: redis}"),
                "web/web.yaml": WEB,
            },
            ["cache", "shop"],
        ),
        (
            {
                "clusters/staging/apps.yaml": flux("apps", "apps"),
                "apps/ks.yaml": flux("web", "web") + "  targetNamespace: shop\n",
                "web/web.yaml": WEB,
            },
            ["prod", "production"],
        ),
        (
            {
                "clusters/prod/apps.yaml": flux("apps", "apps"),
                "clusters/perf/load.yaml": flux("load", "load"),
                "apps/ks.yaml": flux("web", "web") + "  targetNamespace: shop\n",
                "web/web.yaml": WEB,
                "load/load.yaml": running("redis:7", namespace="load"),
            },
            ["shop"],
        ),
        (
            {
                "clusters/home/apps.yaml": flux("apps", "apps"),
                "apps/a.yaml": running("redis:7") + "---\n" + release("b"),
            },
            ["prod"],
        ),
    ],
    ids=["flux", "argocd", "only-staging", "production-cluster", "named"],
)
def test_production_is_what_argocd_and_flux_apply(tmp_path: Path, files: dict[str, str], namespaces: list[str]) -> None:
    assert assume(tree(tmp_path, **files, **GIT))[0].scope.production.namespaces == namespaces


CLUSTER = {
    "clusters/home/apps.yaml": flux("apps", "apps"),
    "apps/apps.yaml": running("traefik/whoami:1", namespace="a") + running("redis:7", namespace="b"),
}


@pytest.mark.parametrize(
    ("policy", "expected"),
    [
        ("", ["fail", "fail"]),
        (POLICY.replace("failureAction: Enforce", "mutateDigest: false"), ["fail", "fail"]),
        (POLICY.replace("ghcr.io/my-org/*", "*"), ["pass", "pass"]),
        (POLICY, ["unknown"]),
    ],
    ids=["none", "audit", "all-images", "some-images"],
)
def test_admission_without_first_party_images(tmp_path: Path, policy: str, expected: list[str]) -> None:
    """Only a policy for some images needs the patterns, and all namespaces then share one result."""
    assert statuses(audit(tmp_path, {**CLUSTER, "apps/policy.yaml": policy}), ADMISSION) == expected


def test_namespaces_without_first_party_images_pass_for_those_of_others(tmp_path: Path) -> None:
    files = {**CLUSTER, "apps/policy.yaml": POLICY, "apps/web.yaml": running("ghcr.io/my-org/web:1", namespace="c")}
    assert statuses(audit(tmp_path, files), ADMISSION) == ["pass"] * 3


def test_the_chart_of_argocd_shows_that_manifests_configure_the_cluster(tmp_path: Path) -> None:
    """A repository that only provides values files deploys no policies."""
    sources = (
        "{repoURL: 'https://charts.example.com', chart: argo-cd}, {repoURL: 'https://github.com/my-org/values', ref: v}"
    )
    files = {"argo/argocd.yaml": application("argocd", "argocd", sources), "k/web.yaml": running("redis:7")}
    assert statuses(audit(tmp_path, files), ADMISSION) == ["fail"]
