"""Without auditor.yaml, the audit follows releases of helmfile, and Applications in the values of charts."""

from pathlib import Path

import pytest

from auditor.analysis.kubernetes.partial_templates import render, render_text
from auditor.analysis.kubernetes.template_functions import PartialMapping
from auditor.collect.discover import DiscoveryResult, sources
from auditor.readers.text.yaml import TextError
from tests import auditing
from tests.collect.resolve.scope.gitops import results
from tests.collect.resolve.scope.repositories import GIT
from tests.discovery.trees import tree

FIXED = "digests.versions_fixed"
DATA = {"Environment": {"Name": "prod"}, "Values": {"a": {"b": "1.2"}, "on": False, "all": ["x", "y"]}}


@pytest.mark.parametrize(
    ("template", "expected"),
    [
        ("{{ .Values.a.b | quote }}", '"1.2"'),
        ("{{ .Values.missing }}-x", "$()-x"),
        ('{{ .Values | get "a.c" "2" }}', "2"),
        ('{{ .Partial | get "c" "2" }}', "$()"),
        ('{{ env "TAG" | default "1" }}', "$()"),
        ('a {{- if eq .Environment.Name "dev" }}1{{ else if not .Values.on -}} 2{{ else }}3{{ end }}', "a2"),
        ('a{{ if env "X" }}1{{ else }}2{{ end }}', "a$()12"),
        ('{{ and .Values.on (env "X") }}', "false"),
        ("{{ range $i, $x := .Values.all }}{{ $i }}{{ . }}{{ $.Environment.Name }}{{ end }}", "0xprod1yprod"),
        ('{{ $a := "1" }}{{ with .Values.a }}{{ $a = .b }}{{ end }}{{ $a }}', "1.2"),
        ('{{ (index .Values "a").b }}{{/* }} */}}{{`{{ x }}`}}', "1.2{{ x }}"),
        ('a{{ exec "date" (list) }}', "a$()"),
    ],
)
def test_templates_are_evaluated_as_far_as_their_data_is_known(template: str, expected: str) -> None:
    assert render_text(template, DATA | {"Partial": PartialMapping(a=1)}) == expected


def test_values_keep_the_lines_of_the_template() -> None:
    (values,) = render("a: 1\n{{- if .Values.on }}\nb: 2\n{{- end }}\nc: {{ .Values.a.b }}\n", DATA).documents
    assert {key: node.line for key, node in values.pairs()} == {"a": 1, "c": 5}


def test_loops_have_a_limit() -> None:
    with pytest.raises(TextError, match="too large"):
        render("{{ range $.Values.all }}" * 40 + "a" + "{{ end }}" * 40, DATA)


RELEASE = "releases:\n  - name: db\n    namespace: data\n    chart: acme/db\n"
ENVIRONMENTS = "environments: {dev: {values: [{v: '*', on: true}]}, prod: {values: [env/prod.yaml]}}\n"
FROM_VALUES = RELEASE + "    version: {{ .Values.v | quote }}\n"
TEMPLATES = "templates:\n  all: &all {version: 1.2.3}\n"


@pytest.mark.parametrize(
    ("text", "status"),
    [
        (RELEASE + "    version: 1.2.3\n", "pass"),
        (RELEASE + "    version: ~1.2.3\n", "fail"),
        (RELEASE, "fail"),
        (RELEASE + "    installed: false\n", None),
        (RELEASE.replace("acme/db", "../db"), None),
        (RELEASE.replace("acme/db", "git::https://example.com/db?ref=main"), "fail"),
        (RELEASE.replace("acme/db", "git::https://example.com/db?ref=v1.2"), "pass"),
        (FROM_VALUES, "unknown"),
        (f"{ENVIRONMENTS}---\n{FROM_VALUES}", "pass"),
        (f"bases: [base.yaml]\n---\n{FROM_VALUES}", "pass"),
        (f"bases: [missing.yaml]\n---\n{FROM_VALUES}", "unknown"),
        (f"{ENVIRONMENTS.replace('dev', 'prod-us')}---\n{FROM_VALUES}", "fail"),
        (f"{ENVIRONMENTS}---\n{RELEASE}    condition: db.enabled\n", None),
        (TEMPLATES + RELEASE + "    <<: *all\n", "pass"),
        (TEMPLATES + RELEASE + "    inherit: [{template: all}]\n", "pass"),
        (RELEASE + "    inherit: [{template: all}]\n", "unknown"),
        (RELEASE + '{{ if env "X" }}\n    version: 1.2.3\n{{ end }}\n', "unknown"),
        (RELEASE + '{{ readFile "more.yaml" | indent 4 }}\n', "unknown"),
    ],
)
def test_versions_of_charts(tmp_path: Path, text: str, status: str | None) -> None:
    files = {
        "clusters/eu.yaml.gotmpl": text,
        "clusters/base.yaml": ENVIRONMENTS,
        "clusters/env/prod.yaml": "v: 1.2.3\ndb: {enabled: false}\n",
    }
    assert results(tmp_path, files, FIXED).get("db") == status


def test_an_invalid_helmfile_is_unknown(tmp_path: Path) -> None:
    assert set(results(tmp_path, {"helmfile.yaml": RELEASE + "  a: ["}, FIXED).values()) == {"unknown"}


def test_images_in_the_merged_values_of_production(tmp_path: Path) -> None:
    values = '    values: [all.yaml, "{{`{{ .Release.Name }}`}}-{{ .Environment.Name }}.yaml.gotmpl", missing.yaml]\n'
    files = {
        "helmfile.yaml": f"environments: {{dev: {{}}, prod: {{values: [{{v: 1.2.3}}]}}}}\n---\n{RELEASE}{values}",
        "all.yaml": "image: {repository: acme/server, tag: latest}\ninitContainers:\n  - {name: a, image: busybox}\n",
        "db-prod.yaml.gotmpl": "image:\n  tag: {{ .Values.v }}\n",
    }
    report = auditing.audit(tree(tmp_path, **files, **GIT))
    rows = {row.subject.rpartition("/")[2]: row for row in report.results if row.control == FIXED}
    statuses = {name: row.status for name, row in rows.items()}
    assert statuses == {"db": "fail", "server": "pass", "busybox": "fail", "values of db": "unknown"}
    at = rows["busybox"].findings[0].at
    assert (report.sources[at.source].uri, at.line) == ("all.yaml", 3)
    assert not report.unsupported


def application(name: str, source: str, generator: str = "") -> str:
    spec = f"{{project: a, destination: {{namespace: {name}}}, source: {{repoURL: 'https://a.example', {source}}}}}"
    spec = f"{{generators: [{generator}], template: {{spec: {spec}}}}}" if generator else spec
    kind = "ApplicationSet" if generator else "Application"
    return f"apiVersion: argoproj.io/v1alpha1\nkind: {kind}\nmetadata: {{name: {name}}}\nspec: {spec}\n"


def indented(text: str, width: int = 4) -> str:
    return "".join(f"{' ' * width}{line}\n" for line in text.splitlines())


MOVING = application("shop-prod", "chart: db, targetRevision: '*'")
SPEC = MOVING.rpartition("spec: ")[2]
SET = application("shop-prod", "chart: db, targetRevision: '*'", "{clusters: {}}").partition("spec: ")[2]
FLUX = "apiVersion: helm.toolkit.fluxcd.io/v2\nkind: HelmRelease\nmetadata: {name: apps}\nspec:\n  values:\n"


@pytest.mark.parametrize(
    ("files", "status"),
    [
        ({"argocd/values.yaml": f"applications:\n  db: {SPEC}"}, "fail"),
        ({"argocd/values.yaml": f"applicationsets:\n  - {SET}"}, "fail"),
        ({"argocd/values.yaml": f"extraObjects:\n  -\n{indented(MOVING)}"}, "fail"),
        ({"argocd/values.yaml": f"extraObjects:\n  - |\n{indented(MOVING)}"}, "fail"),
        (
            {"a/Chart.yaml": "name: a\nversion: 1.0.0\n", "a/values.yaml": f"apps:\n  applications:\n    db: {SPEC}"},
            "fail",
        ),
        ({"apps.yaml": f"{FLUX}    applications:\n      db: {SPEC}"}, "fail"),
        ({"helmfile.yaml": f"releases:\n- chart: a/apps\n  values:\n  - applications:\n      db: {SPEC}"}, "fail"),
        ({"playbook.yaml": f"definition:\n{indented(MOVING)}"}, None),
    ],
)
def test_applications_in_values(tmp_path: Path, files: dict[str, str], status: str | None) -> None:
    assert results(tmp_path, files, FIXED).get("db") == status


def chart_entries(root: Path, files: dict[str, str]) -> list[dict[str, object]]:
    files = files | {"charts/ui/Chart.yaml": "apiVersion: v2\nname: ui\nversion: 1.0.0\n"}
    return sources(DiscoveryResult(tree(root, **files)))["helm"]["charts"]  # type: ignore[index,no-any-return]


def test_an_application_in_values_sets_the_values_of_a_chart(tmp_path: Path) -> None:
    spec = application("ui-prod", "path: charts/ui, helm: {valueFiles: [eu.yaml]}").rpartition("spec: ")[2]
    (entry,) = chart_entries(tmp_path, {"argocd/values.yaml": f"applications:\n  ui: {spec}"})
    assert (entry["values"], entry["namespace"]) == (["charts/ui/eu.yaml"], "ui-prod")


PREVIEW = {"apps/preview.yaml": application("ui", "path: charts/ui", "{pullRequest: {}}")}
SHOP = {"apps/shop.yaml": application("shop", "path: shop")}


def folders(pattern: str) -> dict[str, str]:
    return {"apps/all.yaml": application("a", "path: '{{path}}'", f"{{git: {{directories: [{{path: '{pattern}'}}]}}}}")}


@pytest.mark.parametrize(
    ("files", "is_unused"),
    [
        (PREVIEW | SHOP, True),
        (PREVIEW | SHOP | {"renovate.json": '{"ignorePaths": ["charts/**"]}'}, True),
        ({"apps/ui.yaml": application("ui-staging", "path: charts/ui")} | SHOP, True),
        (PREVIEW | folders("*"), True),
        (PREVIEW | folders("charts/*"), False),
        (PREVIEW, False),  # another repository may deploy production
        (PREVIEW | SHOP | {"charts/ui/values-prod.yaml": "a: 1\n"}, False),
        (PREVIEW | SHOP | {"release.sh": "helm push $PACKAGE\n"}, False),
        (PREVIEW | {"apps/ui.yaml": application("ui", "path: charts/ui")}, False),
    ],
)
def test_a_chart_for_previews(tmp_path: Path, files: dict[str, str], is_unused: bool) -> None:
    assert {entry.get("production") for entry in chart_entries(tmp_path, files)} == {
        "if_deployed" if is_unused else None
    }
