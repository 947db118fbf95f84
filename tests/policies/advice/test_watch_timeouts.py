"""A pipeline must wait longer than the steps of its Rollout take, and the fix prints a timeout that is sufficient."""

import pytest
import yaml

from tests import auditing
from tests.helpers.workflows import write_file

STATUS = "kubectl argo rollouts status web -n prod"
SHORT = f"{STATUS} --timeout 10m"
MANIFEST = """\
apiVersion: argoproj.io/v1alpha1
kind: Rollout
metadata: {name: web, namespace: prod}
spec:
  strategy: {canary: {steps: [{setWeight: 10}, {pause: {duration: 5m}}, {analysis: {templates: [{templateName: a}]}}]}}
---
apiVersion: argoproj.io/v1alpha1
kind: AnalysisTemplate
metadata: {name: a, namespace: prod}
spec:
  metrics: [{name: errors, initialDelay: 1m, interval: 1m, count: 5}, {name: latency, interval: 1m, count: 2}]
"""
CONFIGURATION = """\
organization: my-org
scope: {production: {namespaces: [prod]}}
sources: {github_actions: {path: .github/workflows}, kubernetes: {manifests: [web.yaml]}}
"""
DEPLOY = {"run": "kubectl apply -n prod -f web.yaml"}


def list_fixes(folder, jobs, manifest=MANIFEST):
    workflow = {"on": "push", "jobs": {name: {"runs-on": "ubuntu-latest"} | job for name, job in jobs.items()}}
    (folder / ".github/workflows").mkdir(parents=True)
    (folder / ".github/workflows/deploy.yml").write_text(yaml.safe_dump(workflow))
    (folder / "web.yaml").write_text(manifest)
    (folder / "auditor.yaml").write_text(CONFIGURATION)
    (result,) = auditing.audit_control(folder, "rollouts.watched")
    assert result.status in {"pass", "fail"}
    return [finding.fix for finding in result.findings]


@pytest.mark.parametrize(
    ("script", "is_short"),
    [
        (SHORT, True),
        ("kubectl argo rollouts status -t 90s web -n prod", True),
        ("kubectl wait rollout/web -n prod --for=condition=Healthy", True),
        (f"{SHORT} || {{ kubectl argo rollouts abort web -n prod; exit 1; }}", True),
        (f"{STATUS} --timeout 601s", False),
        (f"{STATUS} --timeout 0", False),
        (f'{STATUS} --timeout "$LIMIT"', False),
        (f"sleep 300; {SHORT}", False),
        (f"npm test; {SHORT}", False),
        (f"{SHORT} || true; {SHORT}", False),
        (f"for i in 1 2 3; do {SHORT} && exit 0; done; exit 1", False),
        (f"kubectl argo rollouts status other -n prod; {SHORT}", False),
        (f"kubectl argo rollouts promote web -n prod; {SHORT}", False),
    ],
)
def test_timeout_of_the_command(tmp_path, script, is_short):
    fixes = list_fixes(tmp_path, {"deploy": {"steps": [DEPLOY, {"run": script}]}})
    assert fixes == ["Set `--timeout 30m` in the command."] * is_short


def test_timeouts_of_the_step_and_the_job(tmp_path):
    job = {"timeout-minutes": 10, "steps": [DEPLOY, {"run": STATUS, "timeout-minutes": 5}]}
    assert sorted(list_fixes(tmp_path, {"deploy": job})) == [
        "Set `timeout-minutes: 35` in the step.",
        "Set `timeout-minutes: 40` in the job.",
    ]


@pytest.mark.parametrize(("needs", "count"), [("deploy", 1), ("other", 0)])
def test_the_rollout_advances_during_another_job(tmp_path, needs, count):
    jobs = {
        "deploy": {"steps": [DEPLOY]},
        "other": {"needs": "deploy", "steps": [{"run": "sleep 600"}]},
        "watch": {"needs": needs, "steps": [{"run": SHORT}]},
    }
    assert len(list_fixes(tmp_path, jobs)) == count


def test_consecutive_successes_end_an_analysis_early(tmp_path):
    manifest = MANIFEST.replace("count: 5", "count: 5, consecutiveSuccessLimit: 2")
    assert not list_fixes(tmp_path, {"deploy": {"steps": [DEPLOY, {"run": SHORT}]}}, manifest)


@pytest.mark.parametrize(("pause", "count"), [("300", 1), ("'300'", 1), ("0.1h", 1), ("4m59s", 0), ("300ms", 0)])
def test_formats_of_a_pause(tmp_path, pause, count):
    jobs = {"deploy": {"steps": [DEPLOY, {"run": f"{STATUS} --timeout=0h9m60s"}]}}
    assert len(list_fixes(tmp_path, jobs, MANIFEST.replace("5m", pause))) == count


@pytest.mark.parametrize(("setting", "count"), [("soak=$VALUE", 0), ("commit=$VALUE", 1), ("image.tag=$VALUE", 1)])
def test_a_pause_that_the_command_overrides_is_not_certain(tmp_path, monkeypatch, setting, count):
    chart = "helm: {charts: [{path: chart, namespace: prod, production: true}]}"
    monkeypatch.setitem(globals(), "CONFIGURATION", CONFIGURATION.replace("kubernetes: {manifests: [web.yaml]}", chart))
    pods = "  template: {spec: {containers: [{name: web, image: 'web:{{ .Values.image.tag }}'}]}}\n  strategy:"
    template = MANIFEST.replace("5m", "'{{ .Values.soak }}'").replace("  strategy:", pods)
    write_file(tmp_path, "chart/Chart.yaml", "{apiVersion: v2, name: web, version: 1.0.0}")
    write_file(tmp_path, "chart/values.yaml", "{soak: 20m, commit: none, image: {tag: 1}}")
    write_file(tmp_path, "chart/templates/web.yaml", template)
    deploy = {"run": f"helm upgrade web ./chart -n prod --set {setting}", "env": {"VALUE": "${{ vars.VALUE }}"}}
    assert len(list_fixes(tmp_path, {"deploy": {"steps": [deploy, {"run": SHORT}]}})) == count
