"""An audit whose production environment is only assumed, and does not exist, passes nothing that depends on it."""

from pathlib import Path

import pytest

from auditor.evidence.consistency import inconsistencies
from auditor.model.report import Report
from auditor.reports import markdown, text
from auditor.reports.common import no_production
from tests import auditing
from tests.collect.resolve.scope.repositories import DEPLOYMENT, GIT, OWNERS, POLICY, deployment, release
from tests.discovery.trees import tree

CHART = {
    "charts/web/Chart.yaml": "apiVersion: v2\nname: web\nversion: 1.0.0\n",
    "charts/web/templates/web.yaml": DEPLOYMENT % "",
}
WORKFLOW = """on: push
jobs:
  deploy: {runs-on: ubuntu-latest, environment: {name: eu-west}, steps: [{run: kubectl apply -f k}]}
  other: {runs-on: ubuntu-latest, environment: "${{ inputs.target }}", steps: [{run: make}]}
"""
CREATE = "Add `scope.production` to `auditor.yaml`."


def audit(folder: Path, files: dict[str, str]) -> Report:
    return auditing.audit(tree(folder, **files))


@pytest.mark.parametrize(
    ("files", "namespaces", "environments"),
    [
        ({"k/web.yaml": deployment("online-boutique")}, ["online-boutique"], []),
        ({"k/web.yaml": deployment()}, ["default"], []),
        ({"k/a.yaml": deployment("shop"), "k/b.yaml": deployment("pay", "-b")}, ["pay", "shop"], []),
        ({"k/a.yaml": deployment("shop"), "k/b.yaml": deployment("shop-staging")}, ["shop"], []),
        ({"k/a.yaml": deployment("shop"), "k/b.yaml": deployment("monitoring")}, ["shop"], []),
        ({"k/a.yaml": deployment("staging")}, ["staging"], []),
        ({"k/a.yaml": deployment("shop"), **CHART}, ["shop"], []),
        ({"k/a.yaml": deployment("shop"), "k/policy.yaml": POLICY}, ["shop"], []),
    ],
    ids=["usual", "default", "several", "staging", "platform", "only-staging", "chart", "policy"],
)
def test_nothing_passes_if_production_was_not_found(
    tmp_path: Path, files: dict[str, str], namespaces: list[str], environments: list[str]
) -> None:
    """The exit code is 4, families with controls that depend on production have no status, and existing names are listed."""
    report = audit(tmp_path, {**files, **OWNERS})
    assert report.no_production is not None
    assert (report.no_production.namespaces, report.no_production.environments) == (namespaces, environments)
    assert report.no_production.at is None
    statuses = {result.control: result.status for result in report.results}
    assert "digests.workloads_by_digest" not in statuses
    assert statuses.get("signatures.admission_policy") is None
    assert report.prerequisites["2"].status is None or report.prerequisites["2"].status == "fail"
    assert report.exit_code == (1 if "fail" in statuses.values() else 4)
    for page in (text.render(report), markdown.render(report)):
        assert f"No production environment found. {CREATE}" in page
        assert f"namespaces: [{', '.join(namespaces)}]" in page


def unread_part(page: str) -> str:
    """Return the part `Not read`."""
    return " ".join(page.partition("\nNot read:")[2].partition("\nNext:")[0].split())


def application(namespace: str) -> str:
    """An Application of Argo CD with a chart of another publisher."""
    return f"""apiVersion: argoproj.io/v1alpha1
kind: Application
metadata: {{name: redis, namespace: argocd}}
spec:
  source: {{repoURL: https://charts.example.com, chart: redis, targetRevision: 1.2.3}}
  destination: {{namespace: {namespace}}}
"""


FLUX = """apiVersion: kustomize.toolkit.fluxcd.io/v1
kind: Kustomization
metadata: {name: apps, namespace: default}
spec: {path: ./apps, prune: true, sourceRef: {kind: GitRepository, name: a}}
"""
HELMFILE = "releases:\n  - name: redis\n    namespace: shop\n    chart: bitnami/redis\n    version: 1.2.3\n"
OCI = """---
apiVersion: source.toolkit.fluxcd.io/v1
kind: OCIRepository
metadata: {name: redis, namespace: shop}
spec: {url: oci://ghcr.io/other/redis, ref: {tag: 1.2.3}}
---
apiVersion: helm.toolkit.fluxcd.io/v2
kind: HelmRelease
metadata: {name: redis, namespace: shop}
spec: {chartRef: {kind: OCIRepository, name: redis}}
"""


@pytest.mark.parametrize(
    ("files", "namespaces"),
    [
        ({"apps/redis.yaml": release("shop")}, ["shop"]),
        ({"apps/redis.yaml": release("flux-system", "shop")}, ["shop"]),
        ({"apps/redis.yaml": application("shop")}, ["shop"]),
        ({"apps/redis.yaml": OCI}, ["shop"]),
        ({"apps/a.yaml": release("shop"), "apps/b.yaml": release("cert-manager")}, ["shop"]),
        ({"clusters/home.yaml": FLUX, "apps/app.yaml": "apiVersion: example.com/v1\nkind: App\n"}, []),
        ({"helmfile.yaml": HELMFILE}, ["shop"]),
        ({"clusters/eu.yaml": HELMFILE}, ["shop"]),
    ],
    ids=["flux", "target", "argocd", "oci", "platform", "folders", "helmfile", "helmfile-by-content"],
)
def test_charts_of_others_are_deployments(tmp_path: Path, files: dict[str, str], namespaces: list[str]) -> None:
    """A repository that only installs charts has no production environment either, and the exit code is 4."""
    report = audit(tmp_path, {**files, **OWNERS})
    assert report.no_production is not None
    assert report.no_production.namespaces == namespaces
    assert report.exit_code == (1 if auditing.controls_with(report, "fail") else 4)
    assert f"No production environment found. {CREATE}" in unread_part(text.render(report))


@pytest.mark.parametrize(
    "files",
    [
        {"apps/redis.yaml": release("production")},
        {"apps/redis.yaml": release("flux-system", "shop-prod")},
        {"apps/redis.yaml": application("prod")},
        {"clusters/production/helmfile.yaml": HELMFILE},
        {
            "helmfile.yaml": HELMFILE,
            "auditor.yaml": "scope: {production: {namespaces: [shop]}}\nsources: {repository: {}}\n",
        },
    ],
    ids=["flux", "target", "argocd", "helmfile", "configured"],
)
def test_charts_in_production(tmp_path: Path, files: dict[str, str]) -> None:
    """Nothing is missing if a chart is installed in production, or if the scope is configured."""
    assert audit(tmp_path, {**files, **OWNERS}).no_production is None


@pytest.mark.parametrize(
    "files",
    [
        {"src/main.py": "print(1)\n"},
        {"k/web.yaml": deployment("production")},
        {"k/web.yaml": deployment("shop-live"), "k/other.yaml": deployment("shop", "-other")},
        CHART,
        {".github/workflows/deploy.yaml": WORKFLOW},
    ],
    ids=["library", "production", "live", "chart", "workflow"],
)
def test_nothing_is_missing(tmp_path: Path, files: dict[str, str]) -> None:
    """Without deployments, or with a deployment to production, the report does not ask for a scope."""
    report = audit(tmp_path, files)
    assert report.no_production is None
    assert "No production" not in text.render(report)


def test_a_configuration_without_a_scope(tmp_path: Path) -> None:
    """The report names the setting to add to the existing file."""
    report = audit(
        tmp_path, {"auditor.yaml": "sources: {kubernetes: {manifests: [k]}}\n", "k/a.yaml": deployment("shop")}
    )
    first = "No production environment found. Add `scope.production` to `auditor.yaml`."
    assert first in unread_part(text.render(report))


@pytest.mark.parametrize("namespace", ["shop", "staging"])
def test_a_configured_scope_that_matches_nothing(tmp_path: Path, namespace: str) -> None:
    """The report names the line in auditor.yaml."""
    configuration = (
        "organization: my-org\nscope:\n  production:\n    namespaces: [prdo]\nsources: {kubernetes: {manifests: [k]}}\n"
    )
    report = audit(tmp_path, {"auditor.yaml": configuration, "k/web.yaml": deployment(namespace), **OWNERS})
    assert "No production environment found. `auditor.yaml:4`" in unread_part(text.render(report))
    assert report.exit_code == 4


def test_the_configured_scope_is_evaluated(tmp_path: Path) -> None:
    """With the names that the report suggests, the same resources fail."""
    configuration = (
        "organization: my-org\nscope: {production: {namespaces: [shop]}}\nsources: {kubernetes: {manifests: [k]}}\n"
    )
    report = audit(tmp_path, {"auditor.yaml": configuration, "k/web.yaml": deployment("shop"), **GIT})
    assert report.no_production is None
    assert "digests.workloads_by_digest" in auditing.controls_with(report, "fail")


def test_existing_results_of_policies_remain_for_a_configured_scope(tmp_path: Path) -> None:
    """A repository with policies for production namespaces in other repositories is evaluated."""
    configuration = "scope: {production: {namespaces: [prod], images: ['ghcr.io/my-org/*']}}\nsources: {kubernetes: {manifests: [k]}}\n"
    files = {"auditor.yaml": configuration, "k/policy.yaml": POLICY, "k/kyverno.yaml": deployment("kyverno"), **OWNERS}
    report = audit(tmp_path, files)
    assert "signatures.admission_policy" in auditing.controls_with(report, "pass")
    assert report.exit_code != 4


@pytest.mark.parametrize("namespace", ["prod", "prod-*"])
def test_policies_for_a_production_namespace_are_evaluated(tmp_path: Path, namespace: str) -> None:
    """A repository with only policies has no workloads. Production exists if a policy names it."""
    policy = POLICY.replace("kinds: [Pod]", f"kinds: [Pod], namespaces: ['{namespace}']")
    report = audit(tmp_path, {"policies/signed.yaml": policy, "policies/kyverno.yaml": deployment("kyverno"), **OWNERS})
    assert report.no_production is None
    assert "attestations.admission_requires" in auditing.controls_with(report, "fail")


def test_policies_without_a_namespace_do_not_name_production(tmp_path: Path) -> None:
    """Policies for all namespaces do not show which of them is production."""
    report = audit(tmp_path, {"policies/signed.yaml": POLICY, **OWNERS})
    assert report.no_production is not None
    assert report.exit_code == 4


def test_the_suggested_lines_work_as_a_new_file(tmp_path: Path) -> None:
    """Without the key `sources`, they are detected."""
    example = no_production.example(audit(tmp_path, {"k/web.yaml": deployment("shop"), **GIT}))
    report = audit(tmp_path, {"auditor.yaml": example})
    assert report.no_production is None
    assert [result.status for result in report.results if result.control == "digests.workloads_by_digest"] == ["fail"]


def test_the_most_likely_namespaces_are_suggested_first(tmp_path: Path) -> None:
    """Names that indicate production come before the most used ones. Namespaces of charts are included."""
    files = {f"k/{number}.yaml": deployment(f"app-{number}") for number in range(no_production.MOST_NAMES)}
    files |= {"k/a.yaml": deployment("web"), "k/b.yaml": deployment("web", "-b"), "k/c.yaml": deployment("zoo-prod")}
    configuration = "scope: {production: {namespaces: [prdo]}}\n"
    sources = "{kubernetes: {manifests: [k]}, helm: {charts: [{path: charts/web, namespace: shop}]}}"
    report = audit(tmp_path, {**files, "k/redis.yaml": release("cache"), "auditor.yaml": configuration})
    assert "namespaces: [zoo-prod, web, app-0," in no_production.example(report)
    assert report.no_production is not None
    assert "cache" in report.no_production.namespaces
    report = audit(tmp_path, {**CHART, "auditor.yaml": f"sources: {sources}\n"})
    assert report.no_production is not None
    assert "shop" in report.no_production.namespaces


def test_evidence_with_guessed_namespaces_can_be_read_again(tmp_path: Path) -> None:
    """`auditor evaluate` and stored runs reject inconsistent evidence. The scanner and `$IMAGE` add gaps for fields."""
    steps = "[{uses: vendor/scan@v1}, {run: docker build --push -t ghcr.io/my-org/web:v1.0.0 -t $IMAGE .}]"
    workflow = f"on: push\njobs: {{image: {{runs-on: ubuntu-24.04, steps: {steps}}}}}\n"
    evidence = auditing.collect(tree(tmp_path, **{".github/workflows/ci.yml": workflow, "k/policy.yaml": POLICY}))
    assert list(evidence.admission_coverage) == ["default/prod|ghcr.io/my-org/web"]
    assert {"job.checks.of", "job.publishes.tag"} <= {gap.kind for gap in evidence.gaps}
    assert not list(inconsistencies(evidence))


def test_a_released_image_is_evaluated_without_production(tmp_path):
    step = "docker buildx build --push -t ghcr.io/my-org/tool:v1.0.0 ."
    workflow = "on: {push: {tags: [v*]}}\njobs: {image: {runs-on: ubuntu-latest, steps: [{run: %s}]}}\n"
    report = audit(tmp_path, {".github/workflows/release.yml": workflow % step, "k/web.yaml": deployment()})
    assert {"signatures.release_signs_digest", "attestations.sbom_attested"} <= auditing.controls_with(report, "fail")


@pytest.mark.parametrize(
    ("folder", "namespace", "is_production"),
    [
        ("k8s/prod", "", True),
        ("k8s/prod", "shop", True),
        ("k8s/prod", "shop-staging", False),
        ("k8s/pre-prod", "", False),
        ("k8s/live-chat", "", False),
    ],
)
def test_a_production_folder_needs_no_namespace(tmp_path: Path, folder: str, namespace: str, is_production: bool):
    files = {f"{folder}/web.yaml": deployment(namespace), "k8s/staging/other.yaml": deployment(name="other")}
    results = audit(tmp_path, files | GIT).results
    failed = [each for each in results if (each.control, each.status) == ("digests.workloads_by_digest", "fail")]
    assert len(failed) == is_production


@pytest.mark.parametrize(
    ("files", "status"),
    [
        ({}, "unknown"),
        ({"auditor.yaml": "scope: {production: {images: [ghcr.io/my-org/web]}}"}, "fail"),
        ({"k/policy.yaml": POLICY.replace("Enforce", "Audit")}, "fail"),
        ({"k/project.yaml": "apiVersion: argoproj.io/v1alpha1\nkind: AppProject\nmetadata: {name: a}\n"}, "fail"),
    ],
)
def test_an_inferred_image_does_not_prove_a_missing_policy(tmp_path: Path, files: dict[str, str], status: str):
    rollout = deployment("prod").replace("apps/v1", "argoproj.io/v1alpha1").replace("Deployment", "Rollout")
    push = "docker buildx build --push -t ghcr.io/my-org/web:$GITHUB_REF_NAME ."
    workflow = f"on: {{push: {{tags: ['v*']}}}}\njobs: {{build: {{runs-on: ubuntu-latest, steps: [run: '{push}']}}}}"
    report = audit(tmp_path, {"k/web.yaml": rollout, ".github/workflows/release.yml": workflow} | files | GIT)
    assert {each.status for each in report.results if each.control == "signatures.admission_policy"} == {status}


@pytest.mark.parametrize(
    ("image", "rollout"),
    [
        ("$(IMAGE)", "fail"),
        ("${APP_IMAGE}:v1", "fail"),
        ("$(CACHE_IMAGE)", "unknown"),
        ("${IMAGE_PROXY}", "not_applicable"),
    ],
)
def test_a_variable_for_the_application_hides_only_its_digest(tmp_path: Path, image: str, rollout: str):
    files = {
        "k/web.yaml": deployment("prod").replace("ghcr.io/my-org/web:v1", image),
        "k/kustomization.yaml": "resources: [web.yaml]\nvars: [{name: IMAGE}, {name: CACHE_IMAGE}]\n",
    }
    statuses = {each.control: each.status for each in audit(tmp_path, files | GIT).results}
    assert statuses["rollouts.production_uses_rollouts"] == rollout
    assert statuses["digests.workloads_by_digest"] == "unknown"


@pytest.mark.parametrize(("files", "status"), [({}, "not_applicable"), ({"charts/web/prod.yaml": "a: b"}, "unknown")])
def test_a_chart_without_a_deployment_needs_no_rollout_if_helm_fails(
    tmp_path: Path, files: dict[str, str], status: str
):
    template = '{{ if required "missing" .Values.web }}\n' + DEPLOYMENT % "" + "{{ end }}\n"
    results = audit(tmp_path, CHART | {"charts/web/templates/web.yaml": template} | files | GIT).results
    assert {each.status for each in results if each.control == "rollouts.production_uses_rollouts"} == {status}
