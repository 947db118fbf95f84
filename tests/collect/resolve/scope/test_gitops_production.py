"""Without auditor.yaml, the audit evaluates what Argo CD, Flux and helmfile deploy, or lists it as an assumption."""

from pathlib import Path

import pytest

from auditor.analysis.kubernetes.generators import fill
from auditor.model.report import Report
from tests import real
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

OWN = "ghcr.io/my-org/web:1"
WEB = running(OWN, namespace="")
PROJECT = {"argo/project.yaml": "apiVersion: argoproj.io/v1alpha1\nkind: AppProject\nmetadata: {name: a}\n"}
CHART_CONTROL = "digests.chart_renders_digest"


def chart(folder: str, template: str, values: str = "") -> dict[str, str]:
    name = folder.rpartition("/")[2]
    return {
        f"{folder}/Chart.yaml": f"apiVersion: v2\nname: {name}\nversion: 1.0.0\n",
        f"{folder}/templates/all.yaml": template,
        f"{folder}/values.yaml": values,
    }


def helmfile(*releases: tuple[str, str], environment: str = "production") -> str:
    entries = "".join(
        f"  - {{name: r{n}, chart: {name}, namespace: {namespace}, version: 1.0.0}}\n"
        for n, (name, namespace) in enumerate(releases)
    )
    return f"environments: {{{environment}: {{}}}}\n---\nreleases:\n{entries}"


def assumed(report: Report, what: str) -> str:
    return "".join(entry.value for entry in report.assumed if entry.what.startswith(what))


def test_applications_that_a_chart_renders(tmp_path: Path) -> None:
    real.needs_helm()
    applications = application("web", "'{{ .Values.namespace }}'", "{path: web}") + application(
        "cache", "cache", "{repoURL: 'https://charts.example.com', chart: cache, targetRevision: '*'}"
    )
    files = chart("apps", applications + running("busybox:1.36", namespace="argocd"), "namespace: shop\n")
    report = audit(tmp_path, files | PROJECT | {"web/d.yaml": WEB})
    assert assumed(report, "scope.production.namespaces") == '["cache", "shop"]'
    assert statuses(report, DIGESTS) == statuses(report, VERSIONS) == ["fail"]
    assert set(statuses(report, ADMISSION)) == {"fail"}


@pytest.mark.parametrize(("repository", "expected"), [("website", "fail"), ("cluster-addons", "unknown")])
def test_other_repositories_of_the_owner_do_not_hide_admission(tmp_path: Path, repository: str, expected: str) -> None:
    other = application("other", "shop", f"{{repoURL: 'https://github.com/my-org/{repository}', path: deploy}}")
    files = PROJECT | {"argo/a.yaml": application("web", "shop", "{path: web}") + other, "web/d.yaml": WEB}
    assert statuses(audit(tmp_path, files), ADMISSION) == [expected]


def test_the_chart_of_gatekeeper_contains_no_policies(tmp_path: Path) -> None:
    source = "{repoURL: 'https://charts.example.com', chart: gatekeeper, targetRevision: 3.0.0}"
    files = PROJECT | {"argo/a.yaml": application("opa", "gatekeeper-system", source), "web/d.yaml": running(OWN)}
    assert statuses(audit(tmp_path, files), ADMISSION) == ["fail"]


@pytest.mark.parametrize(("count", "expected"), [(2, ["not_applicable"]), (3, ["fail"])])
def test_a_helmfile_with_cluster_components(tmp_path: Path, count: int, expected: list[str]) -> None:
    real.needs_helm()
    components = [(f"vendor/{name}", name) for name in ("karpenter", "cert-manager", "kube-system")[:count]]
    files = chart("charts/agent", running("grafana/agent:v1", namespace=""))
    releases = helmfile(("vendor/web", "shop"), ("./charts/agent", "karpenter"), *components)
    report = audit(tmp_path, files | {"helmfile.yaml": releases})
    assert assumed(report, "scope.production.namespaces") == '["shop"]'
    assert statuses(report, ADMISSION) == expected


def test_a_production_folder_counts_beside_named_namespaces(tmp_path: Path) -> None:
    files = {
        "pay/d.yaml": running(OWN, namespace="pay-prod"),
        "new/d.yaml": running("ghcr.io/my-org/NAME:latest", namespace="NAME-prod"),
        "agent/site/prod/d.yaml": WEB,
        "argo/a.yaml": application("agent", "ai", "{path: agent/site/prod}")
        + "".join(application(name, name, "{path: pay}") for name in ("pay", "pay-dev", "pay-prod")),
    }
    report = audit(tmp_path, files)
    assert assumed(report, "scope.production.namespaces") == '["ai", "pay-prod"]'
    assert "fail" not in statuses(report, VERSIONS)


@pytest.mark.parametrize(
    "spec",
    [
        "{path: ./apps/web, targetNamespace: shop, sourceRef: {kind: OCIRepository, name: all}}",
        "{serviceAccountName: team, sourceRef: {kind: GitRepository, name: team}}",
    ],
)
def test_namespaces_of_flux_artifacts_and_tenants(tmp_path: Path, spec: str) -> None:
    head = "apiVersion: kustomize.toolkit.fluxcd.io/v1\nkind: Kustomization\nmetadata: {name: a, namespace: shop}\n"
    cluster = "prod" if "serviceAccountName" in spec else "main"
    files = {f"k8s/clusters/{cluster}/a.yaml": f"{head}spec: {spec}\n", "k8s/apps/web/d.yaml": WEB}
    assert assumed(audit(tmp_path, files), "scope.production.namespaces") == '["shop"]'


def test_each_generated_service_gets_its_values(tmp_path: Path) -> None:
    real.needs_helm()
    applications = """apiVersion: argoproj.io/v1alpha1
kind: ApplicationSet
metadata: {name: all}
spec:
  generators: [{git: {directories: [{path: services/*}]}}]
  template:
    metadata: {name: "{{ .path.basename }}"}
    spec:
      destination: {namespace: shop}
      source: {path: charts/service, helm: {valueFiles: ["/{{ .path.path }}/values.yaml"]}}
"""
    files = chart(
        "charts/service", running("{{ .Values.image }}", namespace="").replace("app-0", "{{ .Release.Name }}")
    ) | {"argo/all.yaml": applications}
    files |= {
        "services/a/values.yaml": f"image: {OWN}\n",
        "services/b/values.yaml": f"image: {OWN}\n",
    }
    results = audit(tmp_path, files).results
    assert [row.subject.rpartition("/")[2] for row in results if row.control == ROLLOUTS] == ["a", "b"]


def test_functions_of_parameters() -> None:
    expression = '{{ default .name (dig "namespace" "" .) }}'
    assert fill(expression, {"name": "web"}) == "web"
    assert fill(expression, {"name": "web", "namespace": "shop"}) == "shop"
    assert fill("{{ .path.basename | lower }}", {"path": "a/B", "path.basename": "B"}) == "b"
    assert fill("{{ .cluster | lower }}", {"name": "web"}) == "{{ .cluster | lower }}"


@pytest.mark.parametrize(
    ("images", "files", "expected"),
    [
        (["anvil/web:1"], {}, ["unknown"]),
        (["anvil/web:1", "forge/api:1"], {}, ["unknown"]),
        (["grafana/loki:1"], {}, ["not_applicable"]),
        (["anvil/web:1", OWN], {}, ["fail"]),
        (["anvil/web:1"], {"Makefile": "image:\n\tdocker build -t anvil/web:1 .\n"}, ["fail"]),
    ],
)
def test_charts_with_images_of_another_account(
    tmp_path: Path, images: list[str], files: dict[str, str], expected: list[str]
) -> None:
    real.needs_helm()
    files = files | chart("charts/web", running(*images, namespace=""))
    report = audit(tmp_path, files | {"argo/a.yaml": application("web", "prod", "{path: charts/web}")})
    assert statuses(report, ROLLOUTS) == expected


def test_previews_and_copies_of_other_charts(tmp_path: Path) -> None:
    real.needs_helm()
    files = chart("charts/shop", WEB) | chart("charts/api", WEB) | chart("charts/wiki", WEB)
    releases = helmfile(
        ("../charts/shop", "a"), ("../charts/api", "a"), ("vendor/wiki", "a"), environment="pullpreview"
    )
    files["pullpreview/helmfile.yaml"] = (
        f"{releases}repositories: [{{name: vendor, url: 'https://charts.example.com'}}]\n"
    )
    files["values/links.yaml"] = "help: https://wiki.example.com\n"
    files["argo/a.yaml"] = application("api", "prod", "{path: charts/api}")
    results = audit(tmp_path, files).results
    assert [row.subject.rpartition("/")[2] for row in results if row.control == CHART_CONTROL] == ["api"]


@pytest.mark.parametrize(("namespace", "count", "ignored"), [("shop", 2, ""), ("other", 1, "apps/dev-portal")])
def test_a_name_with_dev_can_be_another_application(tmp_path: Path, namespace: str, count: int, ignored: str) -> None:
    files = {
        "apps/portal/d.yaml": WEB,
        "apps/dev-portal/d.yaml": WEB.replace("app-0", "dev-portal"),
        "argo/a.yaml": application("portal", "shop", "{path: apps/portal}")
        + application("dev-portal", namespace, "{path: apps/dev-portal}"),
    }
    report = audit(tmp_path, files)
    assert statuses(report, DIGESTS) == ["fail"] * count
    assert assumed(report, "folders outside of production") == ignored


@pytest.mark.parametrize(
    ("folder", "scope", "is_evaluated"),
    [
        ("eu/prod", "", True),
        ("eu/site", "", False),
        ("eu/site", "{namespaces: [shop], environments: [web/eu/site/]}", True),
    ],
)
def test_an_overlay_that_another_repository_may_apply(
    tmp_path: Path, folder: str, scope: str, is_evaluated: bool
) -> None:
    files = {
        "web/base/kustomization.yaml": "resources: [d.yaml]\n",
        "web/base/d.yaml": WEB,
        "web/main/kustomization.yaml": "resources: [../base]\nnamespace: shop\n",
        f"web/{folder}/kustomization.yaml": "resources: [../../base]\nnamespace: shop\nnamePrefix: eu-\n",
        "argo/a.yaml": application("web", "shop", "{path: web/main}"),
    }
    if scope:
        files["auditor.yaml"] = f"scope: {{production: {scope}}}\nsources: {{kubernetes: {{manifests: [web, argo]}}}}\n"
    report = audit(tmp_path, files)
    assert statuses(report, DIGESTS) == ["fail"] * (1 + is_evaluated)
    assert assumed(report, "folders outside of production") == ("" if is_evaluated else f"web/{folder}")


@pytest.mark.parametrize(("image", "expected"), [("busybox:latest", ["fail"]), ("app:latest", ["not_applicable"])])
def test_official_images_are_no_placeholders(tmp_path: Path, image: str, expected: list[str]) -> None:
    assert statuses(audit(tmp_path, {"k8s/d.yaml": running(image)}), VERSIONS) == expected
