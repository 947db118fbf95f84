"""Values of charts without configuration, as helmfile, Terraform and commands in scripts set them."""

from pathlib import Path

import pytest

from auditor.collect.discover import DiscoveryResult, sources
from auditor.collectors.helm import PLACEHOLDER_DIGEST
from tests import real
from tests.collectors.helm.example import FILES, readable, write

DIGEST = f"sha256:{PLACEHOLDER_DIGEST}"
UNREAD = "$values of "


def found(folder: Path, files: dict[str, str]) -> list[dict[str, object]]:
    """Return the entries of the chart, without its path."""
    write(folder, {f"charts/shop/{path}": text for path, text in FILES.items()} | files)
    (source,) = [options for name, options in sources(DiscoveryResult(folder)).items() if name == "helm"]
    return [{key: value for key, value in entry.items() if key != "path"} for entry in readable(source["charts"])]  # type: ignore[index]


@pytest.mark.parametrize(
    ("command", "expected"),
    [
        ("charts/shop --set image.tag=1.2@$X", {"set": {"image.tag": "1.2@${DIGEST}"}}),
        ("./charts/shop --set image.digest=$X", {"set": {"image.digest": "${DIGEST}"}}),
        ("./shop --set image.tag=$(git rev-parse HEAD)", {"set": {"image.tag": "${TAG}"}}),
        ("charts/$APP --set-string image.tag=$X", {"set": {"image.tag": "${TAG}"}}),
        ("charts/shop -f deploy/prod.yaml", {"values": ["deploy/prod.yaml"]}),
        ("charts/shop --set replicas=$COUNT", {"set": {"replicas": "${UNKNOWN}"}}),
        ("charts/shop --set image=$IMAGE:$X", {"set": {"image": "IMAGE:${TAG}"}}),
        ("charts/shop --set image=$BUILD_TAG", {"set": {"image": "${UNKNOWN}"}}),
        ("charts/shop --set image=$DIGEST", {"set": {"image": "${UNKNOWN}"}}),
    ],
)
def test_values_of_another_ci_system(tmp_path: Path, command: str, expected: dict[str, object]) -> None:
    """The key decides what a variable stands for, and its name does not."""
    text = f"sh 'helm upgrade -i shop -n prod {command} --wait'"
    assert found(tmp_path, {"Jenkinsfile": text}) == [{**expected, "release": "shop", "namespace": "prod"}]


@pytest.mark.parametrize(
    "command",
    [
        "helm upgrade -i shop charts/shop -f $VALUES",
        "helm upgrade -i shop charts/shop --reuse-values",
        "yq -i .image.tag=strenv(X) charts/shop/values.yaml && helm upgrade -i shop charts/shop",
        "sed -i s/TAG/$X/ charts/shop/values.yaml; helm upgrade -i shop charts/shop",
    ],
)
def test_values_that_a_script_determines_when_it_runs(tmp_path: Path, command: str) -> None:
    (entry,) = found(tmp_path, {"deploy.sh": command})
    assert str(entry["values"]).startswith(f"['{UNREAD}deploy.sh")


def test_a_script_without_an_environment_is_a_guess(tmp_path: Path) -> None:
    """It needs no suffix."""
    script = "helm upgrade -i shop charts/shop --set image.tag=v2"
    assert found(tmp_path, {"bin/deploy": script}) == [
        {"set": {"image.tag": "v2"}, "release": "shop", "values_assumed": True}
    ]


@pytest.mark.parametrize(
    ("path", "text"),
    [
        ("deploy.sh", "helm lint charts/shop"),
        ("deploy.sh", "helm upgrade -i shop charts/shop -n staging --set image=$IMAGE"),
        ("deploy.sh", "helm upgrade -i other charts/other --set image=$IMAGE"),
        ("deploy.sh", "helm upgrade -i shop oci://ghcr.io/x/charts/shop --set image=$IMAGE"),
        ("deploy.sh", "sed -i s/TAG/$X/ charts/shop/values.yaml; git commit -am x; git push"),
        ("deploy.sh", "kind create cluster && helm upgrade -i shop charts/shop --set image=$IMAGE"),
        (".gitlab-ci.yml", "variables:\n  CHART_DIR: charts/shop\nscript: helm package $CHART_DIR"),
        (".github/workflows/a.yaml", "jobs: {a: {steps: [{run: helm upgrade shop charts/shop -n prod --set a=b}]}}"),
    ],
)
def test_texts_that_give_no_entry(tmp_path: Path, path: str, text: str) -> None:
    """They install nothing in production, or their collector reads them."""
    assert found(tmp_path, {path: text}) == [{"values_assumed": True, "set": {"rollout.enabled": "true"}}]


def test_production_before_other_environments(tmp_path: Path) -> None:
    commands = [f"helm upgrade -i shop charts/shop -n {name} -f {name}.yaml" for name in ("staging", "production")]
    (entry,) = found(tmp_path, {"deploy.sh": "\n".join(commands)})
    assert entry == {"values": ["production.yaml"], "release": "shop", "namespace": "production"}


def test_a_command_in_several_lines(tmp_path: Path) -> None:
    """YAML folds the lines of this command."""
    text = "script:\n- >\n    helm upgrade -i shop charts/shop\n    --set image.tag=1.2\n    -f prod.yaml\n"
    (entry,) = found(tmp_path, {".gitlab-ci.yml": text})
    assert (entry["set"], entry["values"]) == ({"image.tag": "1.2"}, ["prod.yaml"])


def test_skaffold_deploys_with_unknown_values(tmp_path: Path) -> None:
    text = "deploy:\n  helm:\n    releases:\n    - name: shop\n      chartPath: charts/shop\n"
    (entry,) = found(tmp_path, {"skaffold.yaml": text})
    assert str(entry["values"]).startswith(f"['{UNREAD}")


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
            {"values": [{"image": {"tag": "v2"}}]},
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
    assert entry["set"] == {"image.tag": "${UNKNOWN}"}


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
        (TAG, {"values": [{"image": {"tag": "v2"}}]}),
        (
            '{{ if eq .Environment.Name "prod" }}\nreplicas: 9\n{{ else }}\nreplicas: 1\n{{ end }}',
            {"values": [{"replicas": 9}]},
        ),
        ('db: {user: "{{ requiredEnv "USER" }}"}', {"values": [{"db": {}}], "set": {"db.user": "${UNKNOWN}"}}),
        (
            "name: {{ .Release.Name }}\npassword: Zq8vK2mWx7Lp4Rt9",
            {"values": [{"name": "shop", "password": "redacted"}]},
        ),
    ],
)
def test_templates_are_rendered_for_production(tmp_path: Path, template: str, expected: dict[str, object]) -> None:
    assert rendered(tmp_path, template) == {**expected, "release": "shop"}


def test_a_file_overrides_the_template_before_it(tmp_path: Path) -> None:
    assert rendered(tmp_path, TAG, more=", prod.env")["values"] == [{"image": {"tag": "v2"}}, "prod.env"]


@pytest.mark.parametrize(
    ("template", "head", "more"),
    [
        ('a: {{ exec "date" (list) }}', ENVIRONMENTS, ""),
        ('a: {{ readFile "prod.env" }}', ENVIRONMENTS, ""),
        ("a: {{ .Values.missing }}", ENVIRONMENTS, ""),
        (TAG, ENVIRONMENTS.replace("prod:", "staging:"), ""),
        (TAG, ENVIRONMENTS + "bases: [other.yaml]\n", ""),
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
        ('values = [yamlencode({ image = { tag = "1.2" } })]', {"values": [{"image": {"tag": "1.2"}}]}),
        ("values = [<<EOT\nimage:\n  tag: '1.2'\nEOT\n]", {"values": [{"image": {"tag": "1.2"}}]}),
        ('values = [file("${path.module}/shop.yaml")]', {"values": ["infra/shop.yaml"]}),
        ('set {\n name = "replicas"\n value = var.replicas\n}', {"set": {"replicas": "${UNKNOWN}"}}),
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
    """A variable makes its value unknown, or all values if it can set any key."""
    (entry,) = found(tmp_path, {**terraform(settings), "infra/shop.yaml": "image: {tag: '${tag}'}\n"})
    assert entry.get("set") == {"image.tag": "${UNKNOWN}"} or str(entry["values"]).startswith(f"['{UNREAD}main.tf")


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
