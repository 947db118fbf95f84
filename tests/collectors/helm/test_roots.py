"""Charts are evaluated as the roots of a repository apply them. A root that is not understood hides no chart."""

import threading

import pytest

from auditor.collect.discover import DiscoveryResult, notes, sources
from auditor.collectors.helm import loading, render
from auditor.workers import Workers
from tests import auditing
from tests.collect.resolve.scope.gitops import DIGESTS, deployment, flux, results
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
        LISTED,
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
        {"deploy-lock.sh": "./install charts/spare\n"},
        {"deploy.py": "run(['helm', 'upgrade', name, path])\n"},
        LISTED | {"deploy.sh": "kubectl apply -f apps/spare.yaml\n"},
        LISTED | {"deploy.sh": "kubectl apply -f apps\n"},
        LISTED | {"apps/spare.yaml": "", "bootstrap/a.yaml": SPARE},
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
@pytest.mark.parametrize("jobs", [1, 2])
def test_only_applied_charts_are_rendered_and_in_the_background(tmp_path, monkeypatch, jobs):
    rendered, original = set(), render._render_uncached

    def record(request):
        rendered.add((request.chart.name, threading.current_thread() is threading.main_thread()))
        return original(request)

    monkeypatch.setattr(render, "_render_uncached", record)
    monkeypatch.setattr(loading, "CHARTS_PER_PROCESS", 1)
    monkeypatch.setattr(Workers, "jobs", jobs)
    broken = chart("bad") | {"charts/bad/templates/a.yaml": "{{ a }}", "apps/bad.yaml": application("path: charts/bad")}
    assert results(tmp_path, BASE | broken, RENDERS) == {"web": "fail", "bad": "unknown"}
    assert rendered == {("web", jobs == 1), ("bad", jobs == 1)}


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


@pytest.mark.parametrize(
    "generator",
    [
        "{git: {directories: [{path: charts/*}]}}",
        "{matrix: {generators: [{clusters: {}}, {git: {directories: [{path: charts/*}]}}]}}",
    ],
)
def test_charts_manifests_and_namespaces_follow_the_same_applications(tmp_path, generator):
    root = application("path: '{{path}}'", generator=generator)
    files = chart("spare") | {
        "apps/a.yaml": root.replace("namespace: shop", "namespace: '{{path.basename}}'"),
        "charts/ui/a.yaml": deployment("ui", ""),
    }
    assert [entry.get("namespace") for entry in entries(tmp_path, files | GIT)] == ["spare"]
    assert set(DiscoveryResult(tmp_path).tree.mentions.applied_namespaces) == {"spare", "ui"}
    assert [workload.namespace for workload in auditing.collect(tmp_path).workload.values()] == ["ui"]


def test_a_list_generator_sets_the_values_of_a_fixed_chart(tmp_path):
    source = "path: charts/spare, helm: {parameters: [{name: tag, value: '{{tag}}'}]}"
    root = application(source, generator="{list: {elements: [{tag: v1}, {tag: latest}]}}")
    found = entries(tmp_path, BASE | {"apps/a.yaml": root})
    assert [entry["set"] for entry in found] == [{"tag": "v1"}, {"tag": "latest"}]


@needs_helm
@pytest.mark.parametrize(("plugin", "status"), [("null", "pass"), ("{}", "unknown")])
@pytest.mark.parametrize(("folder", "control"), [("charts/web", RENDERS), ("web", DIGESTS)])
def test_an_unnamed_plugin_may_replace_images(tmp_path, folder, control, plugin, status):
    files = chart("web") if control == RENDERS else {"web/a.yaml": deployment("web")}
    files = {name: text.replace("web:1", f"web@sha256:{'a' * 64}") for name, text in files.items()}
    files["apps/web.yaml"] = application(f"path: {folder}, plugin: {plugin}")
    assert set(results(tmp_path, files, control).values()) == {status}


def assumed(root, files):
    report = auditing.audit(tree(root, **files, **GIT))
    return [each.what for each in report.assumed if each.what.startswith("Argo CD")]


def test_each_named_plugin_of_production_is_one_assumption(tmp_path):
    files = {}
    for name, plugin in {"web": "vault", "pay": "vault", "cart": "sops", "web-staging": "debug"}.items():
        files[f"{name}/a.yaml"] = deployment(name)
        files[f"apps/{name}.yaml"] = application(f"path: {name}, plugin: {{name: {plugin}}}").replace("shop", name)
    assert assumed(tmp_path, files) == ["Argo CD plugin `sops`", "Argo CD plugin `vault`"]


TAGGED = "path: charts/spare, helm: {parameters: [{name: tag, value: v1}]}"


@pytest.mark.parametrize(("name", "is_own"), [("other", False), ("{{name}}", True)])
def test_values_for_a_chart_of_another_repository_are_not_used(tmp_path, name, is_own):
    files = chart("spare") | {"apps/a.yaml": application(f"{TAGGED}, repoURL: 'https://github.com/my-org/{name}'")}
    assert ["set" in entry for entry in entries(tmp_path, files | GIT)] == [is_own]
    assert assumed(tmp_path, files) == ([] if is_own else ["Argo CD source `github.com/my-org/other`"])


@pytest.mark.parametrize(
    ("name", "destination", "is_production"),
    [("load-test", "name: prod", True), ("shop", "name: staging", False), ("live-chat", "namespace: staging", False)],
)
def test_the_destination_shows_the_environment_of_a_chart(tmp_path, name, destination, is_production):
    root = application(TAGGED).replace("namespace: shop", destination).replace("shop", name)
    assert any("set" in entry for entry in entries(tmp_path, BASE | {"apps/a.yaml": root})) == is_production


@pytest.mark.parametrize(
    "root",
    [
        application(TAGGED).replace(f"sources: [{{{TAGGED}}}]", f"sourceHydrator: {{drySource: {{{TAGGED}}}}}"),
        application(TAGGED.replace("v1", "'{{values.tag}}'"), generator="{clusters: {values: {tag: v1}}}"),
    ],
)
def test_dry_sources_and_cluster_generators_set_values(tmp_path, root):
    assert [entry.get("set") for entry in entries(tmp_path, BASE | {"apps/a.yaml": root})] == [{"tag": "v1"}]
