"""The templates of a chart that cannot be rendered still decide the results that the missing part cannot change."""

from pathlib import Path
from typing import Any

import pytest

from auditor.collectors.helm import ChartSpec, Config, collect, rendering
from auditor.collectors.helm.chart import load
from auditor.collectors.helm.defaults import default_entries
from auditor.collectors.helm.deployments.command_charts import build_deliveries, find_commands
from auditor.collectors.helm.render import RenderError, Request
from auditor.collectors.helm.subcharts import are_disabled
from auditor.evidence.context import CollectContext, RepositoryRoot
from auditor.model import Gap
from auditor.model.configuration import Scope
from auditor.model.facts.charts import Chart
from tests.collectors.helm.example import write

CHART = "apiVersion: v2\nname: shop\nversion: 1.0.0\nappVersion: 2.0.0\n"
SECRET = "apiVersion: v1\nkind: Secret\nmetadata:\n  name: {{ .Values.name }}\n"
IMAGE = '"{{ .Values.image.repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}"'
DEPLOYMENT = f"""apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{{{ include "name" . }}}}-web
  labels:
    {{{{- include "labels" . | nindent 4 }}}}
spec:
  {{{{- if not .Values.autoscaling }}}}
  replicas: 2
  {{{{- end }}}}
  template:
    spec:
      containers:
        - name: web
          image: {IMAGE}
          {{{{- with .Values.resources }}}}
          resources:
            {{{{- toYaml . | nindent 12 }}}}
          {{{{- end }}}}
"""
FILES = {
    "Chart.yaml": CHART,
    "values.yaml": "image: {repository: ghcr.io/my-org/shop}\nweb: {enabled: true}\n",
    "templates/web.yaml": DEPLOYMENT,
    "templates/NOTES.txt": "{{ .Values.notes }}",
    "templates/_helpers.tpl": """{{- define "name" -}}
{{- if .Values.fullname }}
{{- .Values.fullname | trunc 63 }}
{{- else }}
{{- .Chart.Name }}
{{- end }}
{{- end }}
{{- define "labels" -}}
app: {{ include "name" . }}
{{- end }}
{{- define "canary" }}
kind: Canary
{{- end }}
""",
}
EXTRA = "{{- range .Values.extra }}\n---\n{{ toYaml . }}\n{{- end }}\n"
DATABASE = "dependencies: [{name: postgresql, version: 1.0.0, repository: 'https://charts.example.net'}]\n"


@pytest.fixture(autouse=True)
def without_helm(monkeypatch: pytest.MonkeyPatch) -> None:
    def render(_: Request) -> None:
        raise RenderError("Helm is not installed", not_installed=True)

    monkeypatch.setattr(rendering, "render", render)


def outline(root: Path, files: dict[str, str], **options: Any) -> tuple[Chart, set[str]]:
    """Return the fact of the chart, by default with a missing values file, and the kinds of its gaps."""
    write(root / "shop", FILES | files)
    options.setdefault("values", ["missing.yaml"])
    places = [RepositoryRoot("my-org/app", root, root)]
    context = CollectContext(root=root, as_of="2027-01-01T00:00:00Z", scope=Scope(), places=places)
    found = list(collect(Config(charts=[ChartSpec(path="shop", **options)]), context))
    (chart,) = (item[1] for item in found if isinstance(item, tuple) and isinstance(item[1], Chart))
    return chart, {gap.kind for gap in found if isinstance(gap, Gap)}


@pytest.mark.parametrize(
    "files",
    [
        {},
        {"Chart.yaml": CHART + DATABASE},
        {"templates/a.yaml": "{{- range .Values.all }}\n---\n" + SECRET + "{{- end }}\n"},
        {"templates/a.yaml": SECRET + "data:\n{{ toYaml .Values.data | indent 2 }}\n"},
    ],
)
def test_a_deployment_is_known_if_no_values_can_add_a_rollout(tmp_path: Path, files: dict[str, str]) -> None:
    chart, gaps = outline(tmp_path, files)
    assert [(item.name, item.rolled_out, item.at.line) for item in chart.objects or ()] == [("shop-web", "at_once", 2)]
    assert gaps == {"chart.containers"}


@pytest.mark.parametrize(
    "template",
    [
        "{{ if .Values.a }}\nkind: Rollout\n{{ end }}\n",
        "{{- if .Values.a -}}\nkind: Secret\n{{- else -}}\nkind: Canary\n{{- end -}}\n",
        "kind: {{ if .Values.a }}Rollout{{ else }}Deployment{{ end }}\n",
        'kind: {{ .Values.kind | default "Deployment" }}\n',
        '{{ $kind := "Job" }}\n{{ if .Values.a }}{{ $kind = "Rollout" }}{{ end }}\nkind: {{ $kind }}\n',
        '{{ $a := dict "kind" "Job" }}{{ $_ := set $a "kind" "Rollout" }}\nkind: {{ $a.kind }}\n',
        "kind: List\nitems: []\n",
        '{{ include "canary" . }}\n',
        SECRET + '{{- include "library.all" . }}\n',
        SECRET + "  {{ toYaml .Values.more }}\n",
        SECRET + "---\n{{ toYaml .Values.more | indent 2 }}\n",
        EXTRA,
    ],
)
def test_rollouts_stay_unknown_if_a_template_can_create_one(tmp_path: Path, template: str) -> None:
    chart, gaps = outline(tmp_path, {"templates/a.yaml": template})
    assert chart.objects is None
    assert "rollout" in gaps


@pytest.mark.parametrize(
    "files",
    [
        {"Chart.yaml": CHART + "dependencies: [{name: base, version: 1.0.0, repository: 'oci://ghcr.io/my-org'}]\n"},
        {"Chart.yaml": CHART + DATABASE, "templates/web.yaml": SECRET},
        {"charts/part/Chart.yaml": "name: part\n", "charts/part/templates/a.yaml": "kind: Canary\n"},
    ],
)
def test_rollouts_stay_unknown_if_a_dependency_can_hold_the_application(tmp_path: Path, files: dict[str, str]) -> None:
    assert {"rollout", "chart.objects"} <= outline(tmp_path, files)[1]


def test_a_deployment_that_unknown_values_can_disable_stays_unknown(tmp_path: Path) -> None:
    files = {"templates/web.yaml": "{{- if .Values.web.enabled }}\n" + DEPLOYMENT + "{{- end }}\n"}
    chart, gaps = outline(tmp_path, files)
    assert (chart.objects, gaps) == ([], {"chart.containers", "chart.objects"})
    chart, gaps = outline(tmp_path, files, set={"web.enabled": "true"})
    assert (len(chart.objects or ()), gaps) == (1, {"chart.containers"})


def test_known_values_decide_without_helm(tmp_path: Path) -> None:
    chart, gaps = outline(tmp_path, {"templates/a.yaml": EXTRA}, values=[])
    assert [(item.image, item.at.line) for item in chart.containers or ()] == [("ghcr.io/my-org/shop:2.0.0", 15)]
    assert gaps == {"chart.containers"}


@pytest.mark.parametrize(
    ("image", "options", "expected"),
    [
        (IMAGE, {"set": {"image.tag": "v1"}}, ["ghcr.io/my-org/shop:v1"]),
        (IMAGE, {"values": ["missing.yaml", "tag.yaml"]}, ["ghcr.io/my-org/shop:v2"]),
        ("busybox", {}, ["busybox"]),
        (IMAGE, {}, []),
        (IMAGE, {"values": ["tag.yaml", "missing.yaml"]}, []),
        (IMAGE, {"set": {"image.tag": "a" * 64}}, []),
        ("shop:v1{{ with .Values.image.digest }}@{{ . }}{{ end }}", {"values": []}, []),
        ("busybox", {"values": ["$values of deploy.sh, which uses a post-renderer"]}, []),
    ],
)
def test_an_image_is_known_only_if_it_cannot_have_a_digest(
    tmp_path: Path, image: str, options: dict[str, Any], expected: list[str]
) -> None:
    files = {"templates/web.yaml": DEPLOYMENT.replace(IMAGE, image), "tag.yaml": "image: {tag: v2}\n"}
    chart, gaps = outline(tmp_path, files, **options)
    assert [item.image for item in chart.containers or ()] == expected
    assert "chart.containers" in gaps


@pytest.mark.parametrize(("enabled", "expected"), [("false", True), ("true", False)])
def test_a_condition_shows_that_a_subchart_is_disabled(tmp_path: Path, enabled: str, expected: bool) -> None:
    metadata = CHART + "dependencies: [{name: db, alias: store, condition: store.enabled}]\n"
    chart = load(write(tmp_path, FILES | {"Chart.yaml": metadata, "charts/db/Chart.yaml": "name: db\n"}))
    request = Request(chart, (f"store: {{enabled: {enabled}}}",), (), "shop", "prod")
    assert are_disabled(request, ("shop/charts/store/",)) is expected


def test_a_chart_without_pods_has_no_gaps(tmp_path: Path) -> None:
    assert outline(tmp_path, {"templates/web.yaml": SECRET})[1] == set()


def test_a_chart_outside_of_production_hides_no_rollouts(tmp_path: Path) -> None:
    assert "rollout" not in outline(tmp_path, {"templates/a.yaml": EXTRA}, production=False)[1]


def test_values_files_override_reused_values(tmp_path: Path) -> None:
    commands = list(find_commands(b"helm upgrade shop ./shop --reuse-values -f prod.yaml", tmp_path / "deploy.sh"))
    (delivery,) = build_deliveries(tmp_path / "shop", commands, tmp_path)
    assert delivery.values == ["$values of deploy.sh, which sets them when it runs", "prod.yaml"]


@pytest.mark.parametrize(
    ("files", "expected"),
    [
        ({"README.md": "", "values.example.yaml": ""}, "if_deployed"),
        ({"Chart.yaml": CHART + "annotations: {artifacthub.io/license: MIT}\n"}, None),
        ({"README.md": "", "values.example.yaml": "", "values-prod.yaml": ""}, None),
        ({"README.md": ""}, None),
    ],
)
def test_a_chart_for_self_hosting_needs_a_deployment(
    tmp_path: Path, files: dict[str, str], expected: str | None
) -> None:
    chart = write(tmp_path / "shop", FILES | files)
    assert default_entries(chart, [], [], tmp_path, tmp_path)[0].get("production") == expected


def test_unknown_values_can_replace_the_image_of_another_publisher(tmp_path: Path) -> None:
    chart, _ = outline(tmp_path, {"values.yaml": "image: {repository: docker.io/library/nginx}\n"})
    assert chart.objects is None
