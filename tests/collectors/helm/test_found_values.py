"""Values of charts without configuration, as helmfile and commands in pipelines set them."""

from __future__ import annotations

from pathlib import Path

import pytest

from auditor.collect.discover import DiscoveryResult, sources
from auditor.collectors.helm import PLACEHOLDER_DIGEST
from tests import real
from tests.collectors.helm.example import FILES, write

DIGEST = f"sha256:{PLACEHOLDER_DIGEST}"
WORKFLOW = "jobs: {{deploy: {{steps: [{{run: '{}'}}]}}}}\n"
UNREAD = "$values of "


def found(folder: Path, files: dict[str, str]) -> list[dict[str, object]]:
    """Return the entries of the chart, without its path."""
    write(folder, {f"charts/shop/{path}": text for path, text in FILES.items()} | files)
    (source,) = [options for name, options in sources(DiscoveryResult(folder)).items() if name == "helm"]
    return [{key: value for key, value in entry.items() if key != "path"} for entry in source["charts"]]  # type: ignore[index]


@pytest.mark.parametrize(
    ("command", "expected"),
    [
        ("helm upgrade -i shop charts/shop --set image.tag=1.2@$DIGEST", {"set": {"image.tag": f"1.2@{DIGEST}"}}),
        ("helm upgrade -i shop ./charts/shop --set image.digest=$D", {"set": {"image.digest": DIGEST}}),
        ("helm upgrade -i shop ./shop --set image.tag=${{ github.sha }}", {"set": {"image.tag": "1.0.0"}}),
        ("helm upgrade -i shop charts/$APP --set-string image.tag=$TAG", {"set": {"image.tag": "1.0.0"}}),
        ("helm upgrade -i shop charts/shop -f deploy/prod.yaml", {"values": ["deploy/prod.yaml"]}),
        ("helm upgrade -i shop charts/shop --set replicas=$COUNT", {}),
        ("helm upgrade -i shop charts/shop --set image.repository=$REPOSITORY", {}),
        ("helm upgrade -i shop charts/shop --set image=$IMAGE:$TAG", {"set": {"image": "image:1.0.0"}}),
    ],
)
def test_values_of_a_workflow(tmp_path: Path, command: str, expected: dict[str, object]) -> None:
    text = WORKFLOW.format(command.replace("'", "''"))
    assert found(tmp_path, {".github/workflows/deploy.yaml": text}) == [{**expected, "release": "shop"}]


@pytest.mark.parametrize(
    "command",
    [
        "helm upgrade -i shop charts/shop --set image=$IMAGE",
        "helm upgrade -i shop charts/shop -f $VALUES",
        "helm upgrade -i shop charts/shop --reuse-values",
        "yq -i .image.tag=strenv(X) charts/shop/values.yaml && helm upgrade -i shop charts/shop",
        "sed -i s/TAG/$X/ charts/shop/values.yaml; helm upgrade -i shop charts/shop",
    ],
)
def test_values_that_a_workflow_determines_when_it_runs(tmp_path: Path, command: str) -> None:
    (entry,) = found(tmp_path, {".github/workflows/deploy.yaml": WORKFLOW.format(command)})
    assert str(entry["values"]).startswith(f"['{UNREAD}deploy.yaml")


def test_a_deployment_script_needs_no_suffix(tmp_path: Path) -> None:
    script = "helm upgrade -i shop charts/shop --set image.tag=$TAG"
    assert found(tmp_path, {"bin/deploy": script}) == [{"set": {"image.tag": "1.0.0"}, "release": "shop"}]


@pytest.mark.parametrize(
    "text",
    [
        WORKFLOW.format("helm lint charts/shop"),
        WORKFLOW.format("helm upgrade -i shop charts/shop -n staging --set image=$IMAGE"),
        WORKFLOW.format("helm upgrade -i other charts/other --set image=$IMAGE"),
        WORKFLOW.format("helm upgrade -i shop oci://ghcr.io/x/charts/shop --set image=$IMAGE"),
        WORKFLOW.format("sed -i s/TAG/$X/ charts/shop/values.yaml; git commit -am x; git push"),
    ],
)
def test_commands_without_effect_on_production(tmp_path: Path, text: str) -> None:
    assert found(tmp_path, {".github/workflows/deploy.yaml": text}) == [{"set": {"rollout.enabled": "true"}}]


def test_production_before_other_environments(tmp_path: Path) -> None:
    commands = [f"helm upgrade -i shop charts/shop -n {name} -f {name}.yaml" for name in ("staging", "production")]
    (entry,) = found(tmp_path, {"deploy.sh": "\n".join(commands)})
    assert entry == {"values": ["production.yaml"], "release": "shop", "namespace": "production"}


def test_a_command_in_several_lines(tmp_path: Path) -> None:
    """YAML folds the lines of this command."""
    text = "steps:\n- run: >\n    helm upgrade -i shop charts/shop\n    --set image.tag=1.2@$DIGEST\n    -f prod.yaml\n"
    (entry,) = found(tmp_path, {".github/workflows/deploy.yaml": text})
    assert (entry["set"], entry["values"]) == ({"image.tag": f"1.2@{DIGEST}"}, ["prod.yaml"])


@pytest.mark.parametrize(
    ("path", "text"),
    [
        (".github/workflows/deploy.yaml", "steps:\n- uses: acme/helm-deploy@v1\n  with:\n    chart: ./charts/shop\n"),
        ("skaffold.yaml", "deploy:\n  helm:\n    releases:\n    - name: shop\n      chartPath: charts/shop\n"),
    ],
)
def test_steps_that_deploy_a_chart_without_a_command(tmp_path: Path, path: str, text: str) -> None:
    (entry,) = found(tmp_path, {path: text})
    assert str(entry["values"]).startswith(f"['{UNREAD}")


def test_a_cluster_for_tests_is_not_production(tmp_path: Path) -> None:
    text = WORKFLOW.format("kind create cluster && helm upgrade -i shop charts/shop --set image=$IMAGE")
    assert found(tmp_path, {".github/workflows/check.yaml": text}) == [{"set": {"rollout.enabled": "true"}}]


def test_a_production_deployment_beside_a_cluster_for_tests(tmp_path: Path) -> None:
    """The deployment to the cluster for tests is ignored, not the whole file."""
    text = """
jobs:
  e2e:
    steps:
    - run: kind create cluster && helm upgrade -i shop charts/shop --set image.digest=$DIGEST
  deploy:
    steps:
    - run: helm upgrade -i shop charts/shop -n production --set image.tag=${{ github.sha }}
"""
    (entry,) = found(tmp_path, {".github/workflows/main.yaml": text})
    assert entry == {"set": {"image.tag": "1.0.0"}, "release": "shop", "namespace": "production"}


HELMFILE = "releases:\n  - {{name: shop, chart: {chart}, {more}}}\n"


@pytest.mark.parametrize(
    ("path", "text", "expected"),
    [
        ("helmfile.yaml", HELMFILE.format(chart="./charts/shop", more="values: [a.yaml]"), {"values": ["a.yaml"]}),
        (
            "ops/helmfile.yaml",
            HELMFILE.format(chart="../charts/shop", more="values: [a.yaml]"),
            {"values": ["ops/a.yaml"]},
        ),
        (
            "helmfile.yaml",
            HELMFILE.format(chart="./charts/shop", more="values: [{image: {tag: v2}}], secrets: [s.yaml]"),
            {"set": {"image.tag": "v2"}},
        ),
        (
            "helmfile.yaml.gotmpl",
            "environments:\n  staging: {}\n  production: {}\n---\n"
            + HELMFILE.format(chart="./charts/shop", more='values: ["{{ .Environment.Name }}.yaml"]'),
            {"values": ["production.yaml"]},
        ),
    ],
)
def test_values_of_helmfile(tmp_path: Path, path: str, text: str, expected: dict[str, object]) -> None:
    assert found(tmp_path, {path: text}) == [{**expected, "release": "shop"}]


def test_values_that_helmfile_computes(tmp_path: Path) -> None:
    text = HELMFILE.format(chart="./charts/shop", more='set: [{name: image.tag, value: "{{ .Values.tag }}"}]')
    (entry,) = found(tmp_path, {"helmfile.yaml": text})
    assert str(entry["values"]).startswith(f"['{UNREAD}helmfile.yaml")


@pytest.mark.parametrize(
    ("values", "expected"),
    [("image: {tag: v2}", "a.yaml.gotmpl"), ('image: {tag: "{{ .Values.tag }}"}', f"{UNREAD}helmfile.yaml")],
)
def test_templates_of_values_for_a_chart_without_a_leading_dot(tmp_path: Path, values: str, expected: str) -> None:
    text = HELMFILE.format(chart="charts/shop", more="values: [a.yaml.gotmpl]")
    (entry,) = found(tmp_path, {"helmfile.yaml": text, "a.yaml.gotmpl": values})
    assert str(entry["values"]).startswith(f"['{expected}")


ENVIRONMENTS = "environments:\n  dev: {values: [{tag: v1}]}\n  prod: {values: [prod.env]}\n---\n"
TAG = 'image: {tag: "{{ .StateValues.tag }}"}\n'


def rendered(folder: Path, template: str, head: str = ENVIRONMENTS, more: str = "") -> dict[str, object]:
    """Return the entry of a chart that gets a template of values from helmfile."""
    real.needs_helm()
    text = head + HELMFILE.format(chart="charts/shop", more=f"values: [a.yaml.gotmpl{more}]")
    (entry,) = found(folder, {"helmfile.yaml": text, "a.yaml.gotmpl": template, "prod.env": "tag: v2\n"})
    return entry


@pytest.mark.parametrize(
    ("template", "expected"),
    [
        (TAG, {"image.tag": "v2"}),
        ('{{ if eq .Environment.Name "prod" }}\nreplicas: 9\n{{ else }}\nreplicas: 1\n{{ end }}', {"replicas": "9"}),
        ('db: {user: "{{ requiredEnv "USER" }}"}', {"db.user": "unknown"}),
        ("name: {{ .Release.Name }}\npassword: Zq8vK2mWx7Lp4Rt9", {"name": "shop", "password": "unknown"}),
    ],
)
def test_templates_are_rendered_for_production(tmp_path: Path, template: str, expected: dict[str, str]) -> None:
    assert rendered(tmp_path, template) == {"set": expected, "release": "shop"}


@pytest.mark.parametrize(
    ("template", "head", "more"),
    [
        ('image: {tag: "{{ requiredEnv "TAG" }}"}', ENVIRONMENTS, ""),
        ('a: {{ exec "date" (list) }}', ENVIRONMENTS, ""),
        ('a: {{ readFile "prod.env" }}', ENVIRONMENTS, ""),
        ("a: {{ .Values.missing }}", ENVIRONMENTS, ""),
        (TAG, ENVIRONMENTS.replace("prod:", "staging:"), ""),
        (TAG, ENVIRONMENTS + "bases: [other.yaml]\n", ""),
        (TAG, ENVIRONMENTS, ", prod.env"),  # this file overrides the template
    ],
)
def test_templates_that_cannot_be_rendered_are_unknown(tmp_path: Path, template: str, head: str, more: str) -> None:
    assert str(rendered(tmp_path, template, head, more)["values"]).startswith(f"['{UNREAD}helmfile.yaml")


@pytest.mark.parametrize(
    ("applications", "expected"),
    [
        (["shop"], "shop"),
        (["shop-dev", "shop-prod"], "shop-prod"),
        (["shop-dev"], None),
        (["prod-eu", "prod-us"], None),
    ],
)
def test_overrides_of_an_application_in_another_repository(
    tmp_path: Path, applications: list[str], expected: str | None
) -> None:
    text = "helm: {parameters: [{name: image.tag, value: %s}]}\n"
    (entry,) = found(tmp_path, {f"charts/shop/.argocd-source-{name}.yaml": text % name for name in applications})
    assert entry["set"] == {"rollout.enabled": "true"} | ({"image.tag": expected} if expected else {})


def terraform(settings: str, name: str = "infra/main.tf") -> dict[str, str]:
    """Return a Terraform file that deploys the chart."""
    text = f"""resource "helm_release" "shop" {{
  name      = "shop"
  namespace = "production"
  chart     = "${{path.module}}/../charts/shop"
{settings}
}}
"""
    return {name: text}


@pytest.mark.parametrize(
    ("settings", "expected"),
    [
        ("", {}),
        (f'set {{\n name = "image.tag"\n value = "1.2@{DIGEST}"\n}}', {"set": {"image.tag": f"1.2@{DIGEST}"}}),
        ('set = [{ name = "image.tag", value = "1.2" }]', {"set": {"image.tag": "1.2"}}),
        ('values = [yamlencode({ image = { tag = "1.2" } })]', {"set": {"image.tag": "1.2"}}),
        ("values = [<<EOT\nimage:\n  tag: '1.2'\nEOT\n]", {"set": {"image.tag": "1.2"}}),
        ('values = [file("${path.module}/shop.yaml")]', {"values": ["infra/shop.yaml"]}),
        ('set {\n name = "replicas"\n value = var.replicas\n}', {}),
        ('values = [templatefile("${path.module}/shop.yaml", {})]', {"values": ["infra/shop.yaml"]}),
    ],
)
def test_values_of_terraform(tmp_path: Path, settings: str, expected: dict[str, object]) -> None:
    """Literal values replace those of the chart."""
    files = {**terraform(settings), "infra/shop.yaml": "image: {tag: '1.2'}\n"}
    assert found(tmp_path, files) == [{**expected, "release": "shop", "namespace": "production"}]


@pytest.mark.parametrize(
    "settings",
    [
        'set {\n name = "image.tag"\n value = var.tag\n}',
        "values = [var.values]",
        "values = var.values",
        "values = [yamlencode({ image = { tag = var.tag } })]",
        'values = [yamlencode(merge(local.defaults, { a = "b" }))]',
        "values = [<<EOT\nimage:\n  tag: ${var.tag}\nEOT\n]",
        'values = [templatefile("${path.module}/shop.yaml", { tag = var.tag })]',
        'dynamic "set" {\n for_each = var.values\n content {\n name = set.key\n value = set.value\n }\n}',
        'set {\n name = var.name\n value = "1"\n}',
    ],
)
def test_values_that_terraform_determines_when_it_runs(tmp_path: Path, settings: str) -> None:
    """Variables that may change an image make the values unknown."""
    (entry,) = found(tmp_path, {**terraform(settings), "infra/shop.yaml": "image: {tag: '${tag}'}\n"})
    assert str(entry["values"]).startswith(f"['{UNREAD}main.tf")


def test_terraform_for_another_environment(tmp_path: Path) -> None:
    """The values of staging do not replace those of production."""
    staging = {path: text.replace('"production"', '"staging"') for path, text in terraform("", "staging/a.tf").items()}
    production = terraform('set {\n name = "image.tag"\n value = "1.2"\n}')
    assert found(tmp_path, {**staging, **production}) == [
        {"set": {"image.tag": "1.2"}, "release": "shop", "namespace": "production"}
    ]


@pytest.mark.parametrize(
    ("file", "others", "expected"),
    [
        (
            "values-{{ .Values.environment }}.yaml",
            ["values-production.yaml", "values-staging.yaml"],
            "values-production.yaml",
        ),
        ("{{ .Values.environment }}.yaml", ["prod.yaml"], "prod.yaml"),
        ("values_{{ .Values.environment }}.yaml", ["values_prod.yaml", "values_test.yaml"], "values_prod.yaml"),
        ("values-{{ .Values.environment }}.yaml", ["values-staging.yaml"], "values-.yaml"),
        ("values-{{ .Values.environment }}.yaml", ["values-prod-eu.yaml", "values-prod-us.yaml"], "values-.yaml"),
    ],
)
def test_an_environment_from_outside(tmp_path: Path, file: str, others: list[str], expected: str) -> None:
    """A chart renders an Application whose values file depends on the environment, which only the cluster sets."""
    real.needs_helm()
    application = f"""apiVersion: argoproj.io/v1alpha1
kind: Application
metadata: {{name: shop}}
spec: {{source: {{path: charts/shop, helm: {{valueFiles: ["{file}"]}}}}, destination: {{namespace: shop}}}}
"""
    files = {f"charts/shop/{name}": "image: {tag: '1.2'}\n" for name in others}
    files |= {"root/Chart.yaml": "apiVersion: v2\nname: root\nversion: 1.0.0\n", "root/templates/a.yaml": application}
    write(tmp_path, {f"charts/shop/{path}": text for path, text in FILES.items()} | files)
    entries = sources(DiscoveryResult(tmp_path))["helm"]["charts"]  # type: ignore[index]
    assert [entry["values"] for entry in entries if entry["path"] == "charts/shop"] == [[f"charts/shop/{expected}"]]


def test_an_app_of_apps_is_rendered_without_a_schema_that_refers_to_another_file(tmp_path: Path) -> None:
    real.needs_helm()
    application = (
        "apiVersion: argoproj.io/v1alpha1\nkind: Application\nmetadata:\n  name: {{ .Chart.Name }}\n"
        "spec: {source: {path: charts/shop}, destination: {namespace: prod}}\n"
    )
    files = {
        "apps/Chart.yaml": "apiVersion: v2\nname: apps\nversion: 1.0.0\n",
        "apps/values.schema.json": '{"$ref": "missing.json"}',
        "apps/templates/shop.yaml": application,
    }
    assert {"release": "apps", "namespace": "prod"} in found(tmp_path, files)
