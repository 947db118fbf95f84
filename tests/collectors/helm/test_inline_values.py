"""Inline values reach Helm as a document, in the order of their tool, and their secrets reach no output."""

import base64
import json
import random
import subprocess

import pytest
import yaml

from auditor.evidence import encode
from tests import real
from tests.collectors.helm.shop import (
    DIGEST,
    NAME,
    TEMPLATE,
    VALUES,
    application,
    collect,
    list_questions,
    list_workloads,
)

SHOWS_VALUES = """apiVersion: v1
kind: Pod
metadata: {name: shop}
spec: {containers: [{name: shop, image: "shop:{{ toJson .Values | sha256sum | trunc 20 }}"}]}
"""
SCALARS = [1, 2.5, True, None, "172025368201", "007", "yes", "a,b", "a\\b", "{a}", "one\ntwo\n", "", "é ✓", {}, []]
SETTINGS = ["7", "007", "true", "null", "text", "a,b"]


def generate_values(generator, depth=0):
    def value():
        kind = generator.random()
        if kind < 0.35 and depth < 2:
            return generate_values(generator, depth + 1)
        if kind < 0.6:
            return [generator.choice([*SCALARS, {"a": 1}]) for _ in range(generator.randint(1, 3))]
        return generator.choice(SCALARS)

    return {key: value() for key in generator.sample(["a", "b", "c", "d.e"], generator.randint(1, 4))}


def helm_release(values=None, files=(), references=()):
    chart = {"chart": "./charts/shop", "sourceRef": {"kind": "GitRepository"}, "valuesFiles": list(files)}
    spec = {"chart": {"spec": chart}, "values": values or {}, "valuesFrom": list(references)}
    metadata = {"name": "shop", "namespace": "prod"}
    return {"apiVersion": "helm.toolkit.fluxcd.io/v2", "kind": "HelmRelease", "metadata": metadata, "spec": spec}


def config_map(text):
    return {"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": "more"}, "data": {"values.yaml": text}}


@pytest.mark.parametrize("tool", ["valuesObject", "values", "flux", "kustomize"])
@pytest.mark.parametrize("seed", range(6))
def test_generated_layers_give_the_values_of_the_real_helm(tmp_path, tool, seed):
    """The image shows the hash of all values that the templates get."""
    generator = random.Random(f"{tool}{seed}")
    defaults, file, second, inline = (generate_values(generator) for _ in range(4))
    setting, is_text = generator.choice(SETTINGS), generator.random() < 0.5
    files = {
        "charts/shop/templates/shop.yaml": SHOWS_VALUES,
        "charts/shop/values.yaml": defaults,
        "charts/shop/a.yaml": file,
    }
    layers, options = [file, inline], []
    if tool == "flux":
        listed = ["charts/shop/values.yaml", "charts/shop/a.yaml"]
        files["shop.yaml"] = helm_release(inline, listed, [{"kind": "ConfigMap", "name": "more"}])
        files["more.yaml"], layers = config_map(yaml.dump(second)), [file, second, inline]
    elif tool == "kustomize":
        chart = {"name": "shop", "valuesInline": inline, "additionalValuesFiles": ["charts/shop/a.yaml"]}
        files["kustomization.yaml"], layers = {"helmCharts": [chart]}, [inline, file]
    else:
        parameter = {"name": "z", "value": setting, "forceString": is_text}
        written = inline if tool == "valuesObject" else yaml.dump(inline)
        files["shop.yaml"] = application(valueFiles=["a.yaml"], parameters=[parameter], **{tool: written})
        options = ["--set-string" if is_text else "--set", "z=" + setting.replace(",", "\\,")]
    evidence = collect(tmp_path / "repository", files, [{"path": "charts/shop", "digest_value": ""}])
    for number, layer in enumerate(layers):
        (tmp_path / f"{number}.yaml").write_text(yaml.dump(layer))
        options += ["--values", tmp_path / f"{number}.yaml"]
    command = [real.tool("helm"), "template", tmp_path / "repository/charts/shop", *options]
    output = subprocess.run(command, capture_output=True, text=True, check=True).stdout
    (expected,) = yaml.safe_load(output)["spec"]["containers"]
    assert [line.rpartition(" ")[2] for line in list_workloads(evidence)] == [expected["image"]]


@pytest.mark.parametrize(
    ("listed", "expected"),
    [
        (["values.yaml", "a.yaml"], ["Rollout/shop v2"]),
        (["a.yaml", "values.yaml"], ["Rollout/shop v1"]),
        (["a.yaml"], ["Deployment/shop v2"]),
    ],
)
def test_the_files_of_flux_replace_the_defaults(tmp_path, listed, expected):
    files = {"charts/shop/a.yaml": {"image": {"repository": NAME, "tag": "v2"}, "rollout": {}, "replicas": 1}}
    evidence = collect(tmp_path, files | {"shop.yaml": helm_release(files=[f"charts/shop/{name}" for name in listed])})
    assert [line.removeprefix("prod ").replace(f"{NAME}:", "") for line in list_workloads(evidence)] == expected


@pytest.mark.parametrize(
    ("entry", "image"),
    [
        ({"set": {"image.tag": f"v1@{DIGEST}"}}, f"{NAME}:v2"),
        ({"set": {"image.repository": "other"}}, f"{NAME}:v2"),
        ({"set": {"image.repository": "other", "image.tag": "v9"}, "values_assumed": False}, "other:v2"),
    ],
)
def test_a_delivery_outranks_the_configuration(tmp_path, entry, image):
    """Values that are declared as complete apply only where the delivery sets none."""
    files = {"shop.yaml": application(valuesObject={"image": {"tag": "v2"}})}
    assert list_workloads(collect(tmp_path, files, [{"path": "charts/shop"} | entry])) == [f"prod Rollout/shop {image}"]


@pytest.mark.parametrize("text", ["a: [", "- a", "a: 1\n---\nsteps: []"])
def test_invalid_inline_values_give_a_question(tmp_path, text):
    assert list_questions(collect(tmp_path, {"shop.yaml": application(values=text)})) == [
        "The inline values of shop are invalid."
    ]


def test_a_chart_that_fails_leaves_the_analyses_of_others_alone(tmp_path):
    files = {
        "shop.yaml": application(),
        "charts/shop/templates/a.yaml": '{{ fail "x" }}\napiVersion: argoproj.io/v1alpha1\nkind: AnalysisTemplate\n',
    }
    kinds = {gap.kind for gap in collect(tmp_path, files).gaps}
    assert ("rollout" in kinds, "analysis_template" in kinds) == (True, False)


def test_the_configuration_supplies_what_rendering_requires(tmp_path):
    template = TEMPLATE.replace(".Values.host | quote", 'required "Set a host." .Values.host | quote')
    files = {"charts/shop/templates/shop.yaml": template, "shop.yaml": application()}
    (question,) = list_questions(collect(tmp_path, files, [{"path": "charts/shop"}]))
    assert "Set a host." in question
    assert list_questions(collect(tmp_path, files, [{"path": "charts/shop", "set": {"host": "a"}}])) == []


@pytest.mark.parametrize(
    "expression", ["fail .Values.host", "fail (quote .Values.host)", 'fail (print "bad:" .Values.host)']
)
@pytest.mark.parametrize("value", ["correct horse", "one line\nsecond-line", 'with "quotes'])
def test_the_message_of_helm_contains_no_inline_value(tmp_path, expression, value):
    """The other chart keeps its results."""
    files = {
        "charts/shop/templates/check.yaml": f"{{{{ {expression} }}}}",
        "shop.yaml": application(valuesObject={"host": value}),
        "charts/mail/Chart.yaml": {"apiVersion": "v2", "name": "mail", "version": "1.0.0"},
        "mail.yaml": application("mail", "charts/mail"),
        "charts/mail/values.yaml": VALUES,
        "charts/mail/templates/mail.yaml": TEMPLATE,
    }
    evidence = collect(tmp_path, files)
    (question,) = list_questions(evidence)
    assert question.startswith("Helm failed")
    assert not any(word in question for word in ("horse", "second-line", "one line", "quotes"))
    assert f"prod Rollout/mail {NAME}:v1" in list_workloads(evidence)


@pytest.mark.parametrize(
    ("file", "text", "expected"),
    [
        ("templates/a.yaml", "{{ range .Values.seed }}{{ end }}", "<.Values.seed>: range can't iterate over …"),
        ("templates/a.yaml", '{{ fail (printf "bad seed %s" .Values.seed) }}', "a.yaml:1:3): bad seed …"),
        ("templates/a.yaml", "{{ fail (b64enc .Values.seed) }}", "a.yaml:1:3): …"),
        ("templates/a.yaml", "{{ fail (substr 3 8 .Values.seed) }}", "a.yaml:1:3): …"),
        ("templates/a.yaml", "a: {{ tpl .Values.seed . }}", 'function "…" not defined'),
        ("values.schema.json", '{"properties": {"seed": {"pattern": "^x$"}}}', "does not match pattern"),
    ],
)
def test_the_message_of_helm_contains_no_value_of_a_file(tmp_path, file, text, expected):
    files = {
        f"charts/shop/{file}": text,
        "charts/shop/values.yaml": {"seed": "a{{walrus}}", "mode": "range"},
        "charts/shop/templates/shop.yaml": SHOWS_VALUES,
        "shop.yaml": application(),
    }
    evidence = collect(tmp_path, files)
    assert expected in " ".join(list_questions(evidence))
    assert b"walrus" not in encode(evidence)


@pytest.mark.parametrize(
    "values",
    [
        {"password": "Zq8vK2mWx7Lp4Rt9"},
        {"env": [{"name": "DB_PASSWORD", "value": "Zq8vK2mWx7Lp4Rt9"}]},
        {"script": "echo start\npsql postgres://shop:Zq8vK2mWx7Lp4Rt9@db/shop"},
    ],
)
def test_templates_get_no_secret(tmp_path, values):
    """A template can encode a value, so that no later step recognizes it."""
    template = SHOWS_VALUES.replace("toJson .Values | sha256sum | trunc 20", "toJson .Values | b32enc")
    files = {
        "charts/shop/templates/shop.yaml": template,
        "charts/shop/values.yaml": "",
        "shop.yaml": application(valuesObject=values),
    }
    evidence = collect(tmp_path, files, [{"path": "charts/shop", "digest_value": ""}])
    (line,) = list_workloads(evidence)
    assert json.loads(base64.b32decode(line.rpartition(":")[2])) == json.loads(
        json.dumps(values).replace("shop:Zq8", "Zq8").replace("Zq8vK2mWx7Lp4Rt9", "redacted")
    )
    assert b"Zq8vK2mWx7Lp4Rt9" not in encode(evidence)
