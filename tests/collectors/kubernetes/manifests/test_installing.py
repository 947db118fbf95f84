"""An engine with the same settings is judged alike, however it is installed."""

from pathlib import Path

import pytest

from auditor.analysis.kubernetes.installation import controller_of_chart
from tests import auditing

ALLOWED = 'features: {policyExceptions: {enabled: true, namespace: "*"}}'
EXCEPTION = """apiVersion: kyverno.io/v2
kind: PolicyException
metadata: {name: hotfix, namespace: prod}
spec: {exceptions: [{policyName: require-signed-images, ruleNames: [signed]}], match: {any: [{resources: {kinds: [Pod]}}]}}
"""
FLUX = (
    "apiVersion: helm.toolkit.fluxcd.io/v2\nkind: HelmRelease\n"
    "metadata: {name: kyverno, namespace: kyverno}\nspec:\n"
    "  chart: {spec: {chart: kyverno, version: 3.5.2}}\n"
)
ARGO = (
    "apiVersion: argoproj.io/v1alpha1\nkind: Application\nmetadata: {name: engine}\nspec:\n  source:\n"
    "    repoURL: https://charts.example\n    chart: kyverno\n    targetRevision: 3.5.2\n    helm: "
)
HELD = (
    f"apiVersion: v1\nkind: ConfigMap\nmetadata: {{name: more, namespace: kyverno}}\ndata:\n  on: 'true'\n"
    f"  values.yaml: |\n    {ALLOWED}\n"
)
FROM = "  valuesFrom: [{kind: ConfigMap, name: more}]\n"
CHART = (
    "apiVersion: v2\nname: platform\nversion: 1.0.0\ndependencies:\n"
    "  - {name: kyverno, alias: engine, version: 3.5.2, condition: engine.enabled}\n"
)
TERRAFORM = (
    'resource "helm_release" "engine" {{\n  name = "kyverno"\n  chart = "kyverno"\n  version = "3.5.2"\n'
    '  namespace = "kyverno"\n{}\n}}\n'
)
ENCODED = 'features = {policyExceptions = {enabled = true, namespace = "*"}}'
SET = (
    'set {{\n    name = "features.policyExceptions.namespace"\n    value = "*"\n  }}\n  set {{\n'
    '    name = "features.policyExceptions.enabled"\n    value = {}\n  }}'
)
HELMFILE = "releases:\n- name: kyverno\n  namespace: kyverno\n  chart: kyverno/kyverno\n  version: 3.5.2\n"
OFF = "{features: {policyExceptions: {enabled: false}}}"


def install(folder: Path, files: dict[str, str]):
    """The evidence of a compliant cluster with a PolicyException, and the files by which Kyverno is installed."""
    auditing.lay(auditing.FIXTURES / "base" / "kyverno", None, folder)
    for name, text in ({"cluster/exception.yaml": EXCEPTION} | files).items():
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_text(text)
    return auditing.collect(folder)


@pytest.mark.parametrize(
    ("files", "allowed"),
    [
        ({}, None),
        ({"cluster/a.yaml": FLUX}, False),
        ({"cluster/a.yaml": FLUX.replace("3.5.2", "3.2.0")}, True),
        ({"cluster/a.yaml": f"{FLUX}  values: {{{ALLOWED}}}\n"}, True),
        (
            {"cluster/a.yaml": f"{FLUX}  values: {{features: {{policyExceptions: {{enabled: '${{allowed}}'}}}}}}\n"},
            None,
        ),
        ({"cluster/a.yaml": FLUX + FROM}, None),
        ({"cluster/a.yaml": FLUX + FROM, "cluster/b.yaml": HELD}, True),
        ({"cluster/a.yaml": f"{FLUX}{FROM}  values: {OFF}\n", "cluster/b.yaml": HELD}, False),
        ({"cluster/a.yaml": f"{FLUX}{FROM}  values: {{{ALLOWED}}}\n"}, True),
        ({"cluster/a.yaml": f"{FLUX}{FROM}  postRenderers: [{{kustomize: {{}}}}]\n", "cluster/b.yaml": HELD}, None),
        (
            {
                "cluster/a.yaml": (
                    f"{FLUX}  valuesFrom: [{{kind: ConfigMap, name: more, valuesKey: on, targetPath: "
                    f"admissionController.container.extraArgs.enablePolicyException}}]\n"
                ),
                "cluster/b.yaml": HELD,
            },
            False,
        ),
        (
            {
                "cluster/in/a.yaml": FLUX + FROM,
                "cluster/in/kustomization.yaml": "resources: [a.yaml]\nconfigMapGenerator: [{name: more, files: [values.yaml=v.txt]}]\n",
                "cluster/in/v.txt": ALLOWED,
            },
            True,
        ),
        ({"cluster/a.yaml": f"{ARGO}{{valuesObject: {{{ALLOWED}}}}}\n"}, True),
        ({"cluster/a.yaml": f"{ARGO}\n      values: |\n        {ALLOWED}\n"}, True),
        ({"cluster/a.yaml": f"{ARGO}{{valuesObject: {OFF}, values: '{ALLOWED}'}}\n"}, False),
        (
            {
                "cluster/a.yaml": (
                    f"{ARGO}{{valuesObject: {{{ALLOWED}}}, parameters: [{{name: features.policyExceptions.enabled, value: "
                    f"'false'}}]}}\n"
                )
            },
            False,
        ),
        ({"cluster/a.yaml": f"{ARGO}{{valueFiles: [$own/more/v.txt]}}\n", "more/v.txt": ALLOWED}, True),
        ({"cluster/a.yaml": f"{ARGO}{{valueFiles: [$own/more/v.txt]}}\n"}, None),
        ({"cluster/in/Chart.yaml": CHART, "cluster/in/values.yaml": f"engine: {{{ALLOWED}}}\n"}, True),
        ({"cluster/in/Chart.yaml": CHART, "cluster/in/values.yaml": f"engine: {{enabled: false, {ALLOWED}}}\n"}, None),
        (
            {
                "more/Chart.yaml": CHART,
                "cluster/a.yaml": f"{ARGO.replace('chart: kyverno', 'path: more')}{{valuesObject: {{engine: {{{ALLOWED}}}}}}}\n",
            },
            True,
        ),
        ({"cluster/a.yaml": f"{ARGO.replace('chart: kyverno', 'path: apps/kyverno')}{{}}\n"}, None),
        (
            {
                "cluster/a.yaml": f"{ARGO.replace('chart: kyverno', 'path: cluster/kyverno')}{{}}\n",
                "cluster/kyverno/a.yaml": f"{FLUX}  values: {{{ALLOWED}}}\n",
            },
            True,
        ),
        (
            {
                "cluster/in/kustomization.yaml": f"helmCharts: [{{name: kyverno, version: 3.5.2, valuesInline: {{{ALLOWED}}}}}]\n"
            },
            True,
        ),
        (
            {
                "cluster/in/kustomization.yaml": f"helmCharts: [{{name: kyverno, version: 3.5.2, valuesInline: {OFF}, valuesFile: v.txt}}]\n",
                "cluster/in/v.txt": ALLOWED,
            },
            False,
        ),
        (
            {
                "cluster/in/kustomization.yaml": (
                    f"helmCharts: [{{name: kyverno, version: 3.5.2, valuesInline: {OFF}, valuesFile: v.txt, valuesMerge: "
                    f"merge}}]\n"
                ),
                "cluster/in/v.txt": ALLOWED,
            },
            True,
        ),
        ({"cluster/a.yaml": f"{FLUX}  values: {{features: '${{features}}'}}\n"}, None),
        ({"cluster/a.tf": TERRAFORM.format("")}, False),
        ({"cluster/a.tf": TERRAFORM.format("count = 0")}, None),
        ({"cluster/a.tf": TERRAFORM.format(f"values = [yamlencode({{{ENCODED}}})]")}, True),
        ({"cluster/a.tf": TERRAFORM.format(f"values = [<<-EOT\n    {ALLOWED}\n  EOT\n  ]")}, True),
        ({"cluster/a.tf": TERRAFORM.format('values = [file("${path.module}/v.txt")]'), "cluster/v.txt": ALLOWED}, True),
        ({"cluster/a.tf": TERRAFORM.format('values = [file("${var.env}.yaml")]')}, None),
        ({"cluster/a.tf": TERRAFORM.format("values = var.values")}, None),
        ({"cluster/a.tf": TERRAFORM.format("values = [yamlencode({features = var.features})]")}, None),
        ({"cluster/a.tf": TERRAFORM.format("values = [yamlencode({replicas = var.replicas})]")}, False),
        ({"cluster/a.tf": TERRAFORM.format(SET.format("true"))}, True),
        ({"cluster/a.tf": TERRAFORM.format(SET.format("var.allowed"))}, None),
        ({"cluster/a.tf": TERRAFORM.format('dynamic "set" {\nfor_each = var.set\n}')}, None),
        (
            {
                "cluster/a.tf": TERRAFORM.format(
                    'set = [{name = "features.policyExceptions.enabled", value = "true"},'
                    '{name = "features.policyExceptions.namespace", value = "*"}]'
                )
            },
            True,
        ),
        ({"cluster/a.tf": TERRAFORM.format("").replace('chart = "kyverno"', "chart = var.chart")}, None),
        ({"cluster/a.tf": TERRAFORM.format("values = [")}, None),
        ({"cluster/a.tf": TERRAFORM.format("").replace("kyverno", "grafana") + "}"}, None),
        ({"cluster/helmfile.yaml": HELMFILE}, False),
        ({"cluster/other.yaml": f"{HELMFILE}  values: [{{{ALLOWED}}}]\n"}, True),
        ({"cluster/helmfile.yaml": f"{HELMFILE}  values: [v.txt]\n", "cluster/v.txt": ALLOWED}, True),
        ({"cluster/helmfile.yaml": f"{HELMFILE}  values: [v.txt, {OFF}]\n", "cluster/v.txt": ALLOWED}, False),
        ({"cluster/helmfile.yaml": f"{HELMFILE}  installed: false\n"}, None),
        (
            {
                "more/Chart.yaml": CHART,
                "cluster/helmfile.yaml": HELMFILE.replace("kyverno/kyverno", "../more")
                + f"  values: [{{engine: {{{ALLOWED}}}}}]\n",
            },
            True,
        ),
        (
            {
                "more/Chart.yaml": CHART,
                "cluster/a.tf": TERRAFORM.format(f"values = [yamlencode({{engine = {{{ENCODED}}}}})]").replace(
                    'chart = "kyverno"', 'chart = "${path.module}/../more"'
                ),
            },
            True,
        ),
        ({"cluster/helmfile.yaml": f"{HELMFILE}  secrets: [s.yaml]\n"}, None),
        (
            {
                "cluster/helmfile.yaml": f"{HELMFILE}  set: [{{name: features.policyExceptions.enabled, value: {{{{ .Values.on }}}}}}]\n"
            },
            None,
        ),
        (
            {
                "cluster/helmfile.yaml.gotmpl": (
                    f"{{{{- $env := .Environment.Name }}}}\n{HELMFILE}  labels: {{env: {{{{ $env }}}}}}\n"
                    f"  values: [{{{ALLOWED}}}]\n"
                )
            },
            True,
        ),
        (
            {
                "cluster/helmfile.yaml": f"{HELMFILE}  values:\n{{{{ if .Values.on }}}}\n  - {{{ALLOWED}}}\n{{{{ end }}}}\n"
            },
            None,
        ),
    ],
)
def test_the_values_of_its_chart_decide_wherever_they_stand(
    tmp_path: Path, files: dict[str, str], allowed: bool | None
) -> None:
    """Whether exceptions work is known from what the release says last, and not known where something that may say it is not seen."""
    evidence = install(tmp_path / "tree", files)
    assert evidence.exemption["default/prod/PolicyException/hotfix"].in_force is allowed


@pytest.mark.parametrize(("other", "allowed"), [("cluster/second", None), ("cluster/staging", False)])
def test_what_several_installations_do_not_agree_upon_is_not_known(
    tmp_path: Path, other: str, allowed: bool | None
) -> None:
    """Unless all but one are of another environment, as their folders say."""
    evidence = install(
        tmp_path / "tree", {"cluster/first/a.yaml": FLUX, f"{other}/a.yaml": f"{FLUX}  values: {{{ALLOWED}}}\n"}
    )
    assert evidence.exemption["default/prod/PolicyException/hotfix"].in_force is allowed


@pytest.mark.parametrize(("more", "policy"), [("", "Ignore"), ("args: [--forceFailurePolicyIgnore=false]", "Fail")])
def test_a_flag_may_be_given_by_a_variable(tmp_path: Path, more: str, policy: str) -> None:
    """Where the container's arguments do not give it."""
    container = (
        "name: kyverno\n          image: kyverno/kyverno:v1.19.1\n"
        f"          env: [{{name: FLAG_FORCE_FAILURE_POLICY_IGNORE, value: 'true'}}]\n          {more}"
    )
    text = (
        f"apiVersion: apps/v1\nkind: Deployment\nmetadata: {{name: a}}\nspec:\n  template:\n    spec:\n"
        f"      containers:\n        - {container}\n"
    )
    evidence = install(tmp_path / "tree", {"cluster/a.yaml": text})
    assert evidence.admission_policy["default/ClusterPolicy/require-signed-images"].failure_policy == policy


def test_a_setting_is_shown_where_it_stands(tmp_path: Path) -> None:
    """In the file and line that holds the value, also within a block of text."""
    evidence = install(
        tmp_path / "tree",
        {
            "cluster/a.yaml": FLUX + FROM,
            "cluster/b.yaml": HELD.replace(ALLOWED, "config:\n      resourceFilters:\n        - '[Pod,prod,*]'"),
        },
    )
    (at,) = [exemption.at for exemption in evidence.exemption.values() if exemption.what == "resourceFilters"]
    assert (evidence.sources[at.source].uri, at.line) == ("cluster/b.yaml", 9)


@pytest.mark.parametrize(
    ("chart", "engine"),
    [
        ("kyverno", "kyverno"),
        ("kyverno-policies", ""),
        ("oci://ghcr.io/kyverno/charts/kyverno", "kyverno"),
        ("sigstore/policy-controller", "policy-controller"),
        ("charts/connaisseur/", "connaisseur"),
    ],
)
def test_a_chart_is_known_by_its_name(chart: str, engine: str) -> None:
    """Not by that of the repository that it comes from."""
    assert controller_of_chart(chart) == engine
