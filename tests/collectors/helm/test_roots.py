"""Charts are evaluated as the roots of a repository apply them. A root that is not understood hides no chart."""

from __future__ import annotations

import threading

import pytest

from auditor.collect.discover import DiscoveryResult, notes, sources
from auditor.collectors.helm import loading, render
from tests import auditing
from tests.collect.resolve.scope.gitops import deployment, flux, results
from tests.collect.resolve.scope.repositories import GIT
from tests.discovery.trees import tree

needs_helm = pytest.mark.skipif(render.find_sdk() is None, reason="needs the extra `helm`")
RENDERS, FIXED = "digests.chart_renders_digest", "digests.versions_fixed"


def chart(name, dependency=""):
    return {
        f"charts/{name}/Chart.yaml": f"apiVersion: v2\nname: {name}\nversion: 1.0.0\ndependencies: [{dependency}]\n",
        f"charts/{name}/templates/a.yaml": deployment(name),
    }


def application(*sources, generator=""):
    spec = f"{{destination: {{namespace: shop}}, sources: [{', '.join(f'{{{source}}}' for source in sources)}]}}"
    spec = f"{{generators: [{generator}], template: {{spec: {spec}}}}}" if generator else spec
    kind = "ApplicationSet" if generator else "Application"
    return f"apiVersion: argoproj.io/v1alpha1\nkind: {kind}\nmetadata: {{name: shop}}\nspec: {spec}\n"


def entries(root, files):
    charts = sources(DiscoveryResult(tree(root, **files)))["helm"]["charts"]
    return [entry for entry in charts if entry["path"] == "charts/spare"]


BASE = chart("web") | chart("spare") | {"apps/web.yaml": application("path: charts/web")}
SPARE = application("path: charts/spare")
LISTED = {
    "apps/kustomization.yaml": "resources: [web.yaml, eu.yaml]\n",
    "apps/eu.yaml": application("path: charts/web"),
    "apps/spare.yaml": SPARE,
}
UMBRELLA = chart("web", "{name: spare, version: 1.0.0, repository: 'file://../spare'}")
RELEASE = "apiVersion: helm.toolkit.fluxcd.io/v2\nkind: HelmRelease\nmetadata: {name: a}\nspec: {chart: {spec: {chart: '%s'}}}\n"


@pytest.mark.parametrize(
    "more",
    [
        {},
        {"README.md": "helm install a charts/spare", "k8s/a.yaml": deployment("spare")},
        {"apps/old.yaml": "#    path: charts/spare\n"},
        {"apps/web.yaml": application("path: 'charts/{{a}}'", generator="{list: {elements: [{a: web}]}}")},
        {"apps/web.yaml": "", "deploy.sh": "helm upgrade web charts/web\n"},
        {"apps/web.yaml": RELEASE % "./charts/web"},
        UMBRELLA | {"lint.sh": "helm lint charts/spare\n"},
        UMBRELLA | {"apps/web.yaml": "", "deploy.sh": "cd charts/web\nhelm upgrade web .\n"},
    ],
)
def test_an_unreached_chart_is_listed(tmp_path, more):
    assert [entry.get("production") for entry in entries(tmp_path, BASE | more)] == ["if_deployed"]
    assert "deployment of charts/spare to production" in [note.what for note in notes(DiscoveryResult(tmp_path))]


@pytest.mark.parametrize(
    "more",
    [
        {"apps/web.yaml": ""},
        {"apps/a.yaml": application("path: '{{a}}'", generator="{plugin: {}}")},
        {
            "apps/a.yaml": application(
                "path: 'charts/{{a}}'", generator="{list: {elements: [{a: web}]}}, {clusters: {}}"
            )
        },
        {"apps/a.yaml": application("path: '{{a}}', helm: {valueFiles: ['{{b}}']}", generator="{clusters: {}}")},
        {"apps/a.yaml": application("chart: '{{a}}'", generator="{clusters: {}}")},
        {"apps/a.yaml": application("path: charts, plugin: {name: a}")},
        {"apps/a.yaml": application("chart: spare")},
        {"apps/a.yaml": RELEASE % "./charts/${NAME}"},
        {"apps/a.yaml": RELEASE % "${CHART}"},
        {"apps/a.yaml": RELEASE % "spare"},
        {"apps/a.yaml": SPARE + "a: [\n"},
        {"apps/a.jsonnet": "{repoURL: url, path: 'charts/' + name}"},
        {"apps/a.jsonnet": "app('spare')"},
        {"main.tf": 'resource "helm_release" "a" {\n  chart = var.chart\n}\n'},
        {"charts/web/templates/b.yaml": SPARE.replace("charts/spare", '{{ required "a" .Values.a }}')},
        {"charts/spare/fleet.yaml": "defaultNamespace: a\n"},
        {"charts/spare/Makefile": "a:\n\thelm upgrade a .\n"},
        {"charts/spare/Makefile": "a:\n\thelm template . | kubectl apply -f -\n"},
        {"deploy.sh": "helm template $1 | kubectl apply -f -\n"},
        {"deploy.py": "run(['helm', 'upgrade', name, path])\n"},
        LISTED,
        {"deploy-lock.sh": "./install charts/spare\n"},
        UMBRELLA | {"apps/spare.yaml": SPARE},
        UMBRELLA | {"deploy.sh": "cd charts/spare\nhelm upgrade a .\n"},
        UMBRELLA | {"deploy.sh": "helm template charts/spare | kubectl apply -f -\n"},
    ],
)
def test_a_chart_that_may_be_deployed_is_evaluated(tmp_path, more):
    assert {entry.get("production") for entry in entries(tmp_path, BASE | more)} in ({None}, {"unknown"})


@pytest.mark.parametrize(
    "more",
    [
        {"charts/spare/application.yaml": application("path: charts/spare, helm: {valueFiles: [eu.yaml]}")},
        {
            "apps/a.yaml": application(
                "path: '{{path}}', helm: {valueFiles: [eu.yaml]}", generator="{git: {directories: [{path: charts/*}]}}"
            )
        },
        {
            ".git/config": '[remote "origin"]\nurl = https://github.com/my-org/a.git\n',
            "apps/a.yaml": application(
                "repoURL: ghcr.io/my-org/charts, chart: spare, helm: {valueFiles: [$v/charts/spare/eu.yaml]}",
                "repoURL: 'https://github.com/my-org/a.git', ref: v",
            ),
        },
    ],
)
def test_a_chart_gets_the_values_of_its_root(tmp_path, more):
    assert [entry.get("values") for entry in entries(tmp_path, BASE | GIT | more)] == [["charts/spare/eu.yaml"]]


@needs_helm
def test_another_system_may_deploy_any_chart(tmp_path):
    configuration = "services: {my-org/a: {deployed_by: Spinnaker}}\n"
    remote = {".git/config": '[remote "origin"]\nurl = https://github.com/my-org/a.git\n'}
    report = auditing.audit(tree(tmp_path, **BASE | GIT | remote | {"auditor.yaml": configuration}))
    assert len([row for row in report.results if row.control == RENDERS and row.status == "fail"]) == 2


@needs_helm
def test_only_applied_charts_are_rendered_and_in_the_background(tmp_path, monkeypatch):
    rendered, original = set(), render._render_uncached

    def record(request):
        rendered.add((request.chart.name, threading.current_thread() is threading.main_thread()))
        return original(request)

    monkeypatch.setattr(render, "_render_uncached", record)
    monkeypatch.setattr(loading, "CHARTS_PER_PROCESS", 1)
    monkeypatch.setattr(loading, "usable_jobs", lambda: 2)
    broken = chart("bad") | {"charts/bad/templates/a.yaml": "{{ a }}", "apps/bad.yaml": application("path: charts/bad")}
    assert results(tmp_path, BASE | broken, RENDERS) == {"web": "fail", "bad": "unknown"}
    assert rendered == {("web", False), ("bad", False)}


@pytest.mark.parametrize(
    ("helm", "status"),
    [
        ("", "fail"),
        ("valueFiles: [eu.yaml]", "pass"),
        ("valueFiles: [$other/a.yaml]", "unknown"),
        ("valuesObject: {db: {enabled: false}}", None),
    ],
)
def test_an_image_in_the_values_of_a_dependency(tmp_path, helm, status):
    files = chart("web", "{name: db, version: 1.0.0, repository: 'https://a.example', condition: db.enabled}") | {
        "charts/web/values.yaml": "db: {image: {repository: other/db, tag: latest}}\n",
        "charts/web/eu.yaml": "db: {image: {tag: 1.2.3}}\n",
        "apps/web.yaml": application(f"path: charts/web, helm: {{{helm}}}"),
    }
    assert results(tmp_path, files, FIXED).get("db") == status


@pytest.mark.parametrize(("kind", "status"), [("ListGithubPullRequests", None), ("ConfigMap", "fail")])
def test_a_folder_that_a_template_applies_for_pull_requests(tmp_path, kind, status):
    inner = flux("a", "apps/ui").removeprefix("---").replace("\n", "\n      ")
    head = "apiVersion: templates.kluctl.io/v1alpha1\nkind: ObjectTemplate\nmetadata: {name: a}\nspec:\n"
    files = {
        "sync/a.yaml": f"{head}  matrix: [{{object: {{ref: {{kind: {kind}}}}}}}]\n  templates:\n  - object:{inner}",
        "apps/ui/a.yaml": deployment("ui", "").replace("my-org/ui:1", "other/ui:latest"),
        "web/a.yaml": deployment("web"),
    }
    assert results(tmp_path, files, FIXED).get("ui") == status
