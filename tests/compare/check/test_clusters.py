"""A ✓ rests only on the policies, analysis templates and controllers that a production cluster gets."""

import shutil
from pathlib import Path

import pytest

from auditor import api
from auditor.cli import run
from tests import real
from tests.compare.check.clones import PAY, check, commit, edit
from tests.helpers.repositories import git

ORDERS = PAY.with_name("orders")
POLICY = (ORDERS / "cluster/admission-policy.yaml").read_text()
NAMESPACE = "prod-orders"
OWN, EUROPE, GENERATED = "server: 'https://kubernetes.default.svc'", "name: prod-eu", "server: '{{server}}'"
ROLLOUT = f"""apiVersion: argoproj.io/v1alpha1
kind: Rollout
metadata: {{name: orders}}
spec:
  replicas: 10
  selector: {{matchLabels: {{app: orders}}}}
  template:
    metadata: {{labels: {{app: orders}}}}
    spec: {{containers: [{{name: orders, image: "ghcr.io/my-org/orders@sha256:{"9f" * 32}"}}]}}
  strategy:
    canary:
      steps:
        - setWeight: 10
        - pause: {{duration: 5m}}
        - analysis: {{templates: [{{templateName: errors, clusterScope: true}}]}}
"""
TEMPLATE = """apiVersion: argoproj.io/v1alpha1
kind: ClusterAnalysisTemplate
metadata: {name: errors}
spec:
  metrics:
    - name: errors
      interval: 30s
      count: 4
      successCondition: len(result) > 0 && result[0] < 0.01
      provider: {prometheus: {address: 'http://prometheus.monitoring:9090', query: 'orders:errors:ratio1m'}}
"""
CHART = "apiVersion: v2\nname: a\nversion: 1.0.0\n"
SIGNATURES, ANALYSIS = "signatures.admission_policy", "rollouts.analysis_can_fail"


def write(name, text):
    Path(name).parent.mkdir(parents=True, exist_ok=True)
    Path(name).write_text(text)


def deliver(name, source, cluster=OWN, namespace="platform"):
    """Write an Application for a folder or, without a slash, for a published chart."""
    local = f"repoURL: 'https://github.com/my-org/orders.git', targetRevision: main, path: {source}"
    origin = (
        local if "/" in source else f"repoURL: 'https://charts.example.com', chart: {source}, targetRevision: 3.9.1"
    )
    body = f"metadata: {{name: {name}}}, spec: {{source: {{{origin}}}, destination: {{{cluster}, namespace: {namespace}}}}}"
    if cluster == GENERATED:
        body = f"metadata: {{name: {name}}}, spec: {{generators: [{{clusters: {{}}}}], template: {{{body}}}}}"
    kind = "ApplicationSet" if cluster == GENERATED else "Application"
    write(f"argocd/{name}.yaml", f"{{apiVersion: argoproj.io/v1alpha1, kind: {kind}, {body}}}\n")


@pytest.fixture(autouse=True)
def fleet(tmp_path, monkeypatch):
    """Create a repository from which Argo CD applies a Rollout, its template, a policy and both controllers."""
    monkeypatch.chdir(tmp_path)
    monkeypatch.delenv("GITHUB_BASE_REF", raising=False)
    write("auditor.yaml", (ORDERS / "auditor.yaml").read_text().partition("sources:")[0])
    write("apps/orders/rollout.yaml", ROLLOUT)
    write("apps/orders/namespace.yaml", (ORDERS / "cluster/namespace.yaml").read_text())
    write("security/admission/policy.yaml", POLICY)
    write("delivery/analysis/errors.yaml", TEMPLATE)
    deliver("root", "./argocd")
    deliver("orders", "apps/orders", namespace=NAMESPACE)
    deliver("admission", "security/admission")
    deliver("analysis", "delivery/analysis")
    deliver("kyverno", "kyverno")
    deliver("rollouts", "argo-rollouts")
    git(tmp_path, "init", "-q", "-b", "main")
    git(tmp_path, "remote", "add", "origin", "https://github.com/my-org/orders.git")
    commit(tmp_path, "begin")


def audit():
    return api.audit(runtime=api.Runtime(offline=True))


def statuses():
    """Return the statuses for the admission of the image, and for the analysis."""
    results = audit().results
    return tuple("|".join(sorted({r.status for r in results if r.control == name})) for name in (SIGNATURES, ANALYSIS))


def assumed():
    return [each.id.rpartition("/")[2] for each in audit().questions if each.id.startswith("assumed/controller/")]


def package_policy():
    real.needs_helm()
    shutil.rmtree("security/admission")
    write("security/admission/Chart.yaml", CHART)
    write("security/admission/templates/policy.yaml", POLICY)


@pytest.mark.parametrize("in_chart", [False, pytest.param(True, marks=pytest.mark.helm)])
def test_a_second_cluster_needs_the_policy_and_the_template(in_chart):
    if in_chart:
        package_policy()
    assert statuses() == ("pass", "pass")
    deliver("orders-eu", "apps/orders", EUROPE, NAMESPACE)
    assert statuses() == ("fail", "unknown")
    deliver("admission-eu", "security/admission", EUROPE)
    deliver("analysis-eu", "delivery/analysis", EUROPE)
    assert statuses() == ("pass", "pass")


@pytest.mark.parametrize(("namespace", "status"), [(NAMESPACE, "fail|unknown"), ("runners", "pass")])
def test_a_chart_makes_a_cluster_production_only_in_a_production_namespace(namespace, status):
    """The namespace in the second cluster fails. It is unknown whether the chart runs the image `orders` there."""
    deliver("other", "worker", "name: second", namespace)
    assert statuses() == (status, "pass")


@pytest.mark.parametrize(
    ("workload", "platform", "status"),
    [
        (EUROPE, EUROPE, "pass"),
        (EUROPE, GENERATED, "pass"),
        (GENERATED, GENERATED, "pass"),
        (GENERATED, OWN, "unknown"),
    ],
)
def test_a_management_cluster_and_generators_give_no_finding(workload, platform, status):
    deliver("orders", "apps/orders", workload, NAMESPACE)
    deliver("admission", "security/admission", platform)
    deliver("analysis", "delivery/analysis", platform)
    assert statuses() == (status, status)


@pytest.mark.parametrize("in_chart", [False, pytest.param(True, marks=pytest.mark.helm)])
def test_objects_in_a_folder_that_nothing_applies_are_unknown(in_chart):
    if in_chart:
        package_policy()
    Path("argocd/admission.yaml").unlink()
    Path("argocd/analysis.yaml").unlink()
    assert statuses() == ("unknown", "unknown")


def test_a_script_can_apply_the_template_and_an_unused_one_is_harmless():
    Path("argocd/analysis.yaml").unlink()
    write("install.sh", "kubectl apply -f delivery/analysis\n")
    write("archive/analysis/old.yaml", TEMPLATE.replace("{name: errors}", "{name: old}"))
    deliver("cache", "redis", namespace=NAMESPACE)
    assert statuses() == ("pass", "pass")


@pytest.mark.parametrize("cluster", [None, "name: staging", EUROPE])
def test_a_mark_names_the_controller_that_its_cluster_does_not_get(capfd, cluster):
    write("auditor.yaml", Path("auditor.yaml").read_text() + "controls: {ignore: [rollouts.deployments_forbidden]}\n")
    assert assumed() == []
    Path("argocd/rollouts.yaml").unlink()
    if cluster:
        deliver("rollouts", "argo-rollouts", cluster)
    assert assumed() == ["argo-rollouts"]
    run(["explain", "--offline", "my-org/orders"])
    output = " ".join(capfd.readouterr().out.split())
    assert "✓ rollouts" in output
    assert output.count("Argo Rollouts is assumed to run in production") == 1


@pytest.mark.parametrize(("name", "title"), [("kyverno", "Kyverno"), ("rollouts", "Argo Rollouts")])
def test_the_check_fails_if_a_controller_is_removed(capfd, name, title):
    Path(f"argocd/{name}.yaml").unlink()
    code, output = check(capfd)
    assert code == 3
    assert output.out.startswith(f"{title} is no longer installed")
    assert f"argocd/{name}.yaml:1" in output.out


@pytest.mark.parametrize(
    "files",
    [
        {
            "kustomization.yaml": "resources: ['https://github.com/argoproj/argo-rollouts/releases/download/v1.8.0/install.yaml']"
        },
        {"Chart.yaml": f"{CHART}dependencies: [{{name: argo-rollouts, version: 2.41.0}}]\n"},
        {
            "controller.yaml": "apiVersion: apps/v1\nkind: Deployment\nmetadata: {name: a}\n"
            "spec: {template: {spec: {containers: [{name: a, image: 'quay.io/argoproj/argo-rollouts:v1.8.0'}]}}}\n"
        },
    ],
)
def test_an_installation_can_move_but_must_stay_applied(tmp_path, files):
    for name, text in files.items():
        write(f"addons/canaries/{name}", text)
    deliver("rollouts", "addons/canaries")
    edit(Path("argocd/kyverno.yaml"), "3.9.1", "3.9.2")
    assert not api.check(runtime=api.Runtime(offline=True)).comparison.lost_evidence
    commit(tmp_path, "Move the controller")
    Path("argocd/rollouts.yaml").unlink()
    losses = api.check(runtime=api.Runtime(offline=True)).comparison.lost_evidence
    assert {(loss.controller, loss.prerequisite) for loss in losses} == {("Argo Rollouts", "rollouts")}


def test_a_controller_that_nothing_needs_can_be_removed(tmp_path, capfd):
    deliver("flagger", "flagger")
    commit(tmp_path, "Install Flagger")
    Path("argocd/flagger.yaml").unlink()
    assert check(capfd)[0] == 0


@pytest.mark.parametrize(("file", "title"), [("kyverno", "Kyverno"), ("rollouts", "Argo Rollouts")])
def test_a_removed_controller_needs_no_passed_result(tmp_path, capfd, file, title):
    write("security/admission/policy.yaml", POLICY.replace("my-org/", "another-org/"))
    write("apps/orders/rollout.yaml", ROLLOUT.partition("    canary:")[0] + "    canary: {}\n")
    commit(tmp_path, "lose the passed results")
    Path(f"argocd/{file}.yaml").unlink()
    code, output = check(capfd)
    assert (code, f"removes the installation of {title}" in " ".join(output.out.split())) == (3, True)
