"""An audit parses, renders and analyzes each thing once. This must not change the evidence."""

import json
from contextlib import nullcontext

import pytest

from auditor import api, evidence
from auditor.analysis.kubernetes import partial_templates
from auditor.analysis.kubernetes.data_files import is_json_data
from auditor.analysis.kubernetes.definitions import without_definitions
from auditor.cli import run
from auditor.collectors.github_actions import collecting
from auditor.collectors.helm import render
from auditor.readers.text import memo, yaml
from tests import auditing, real
from tests.compare.check.clones import commit, edit
from tests.discovery.trees import tree
from tests.helpers.counting import count_calls
from tests.helpers.repositories import git

WORKFLOW = ".github/workflows/deploy.yml"
DEPLOYMENT = """\
apiVersion: apps/v1
kind: Deployment
metadata: {name: shop, namespace: prod}
spec: {template: {spec: {containers: [{name: shop, image: "ghcr.io/my-org/shop:1"}]}}}
"""
DEFINITION = """\
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: applications.argoproj.io}
spec: {names: {kind: Application}, description: "argoproj.io/v1alpha1 Rollout, kind: Deployment"}
"""
APPLICATION = """\
apiVersion: argoproj.io/v1alpha1
kind: Application
metadata: {name: shop-prod, namespace: argocd}
spec: {source: {repoURL: "https://github.com/my-org/shop", path: %s}, destination: {namespace: prod}}
"""


def workflow(script: str, secret: str = "KUBECONFIG") -> str:
    return f"""\
on: {{push: {{branches: [main]}}}}
jobs:
  ship:
    runs-on: ubuntu-latest
    env: {{ACCESS: "${{{{ secrets.{secret} }}}}"}}
    steps:
      - uses: actions/checkout@v4
      - run: {script}
"""


def collect(folder) -> bytes:
    return evidence.encode(api.collect(folder, api.Runtime(as_of=auditing.AS_OF, offline=True, jobs=1)))


def test_each_manifest_is_parsed_once_without_its_definitions(tmp_path, monkeypatch):
    texts = {
        "argocd/shop.yaml": APPLICATION % "shop/prod",
        "argocd/install.yaml": f"{DEFINITION}---\n{DEPLOYMENT.replace('shop', 'argo').replace('prod', 'argocd')}",
        "shop/prod/kustomization.yaml": "resources: [shop.yaml]\n",
        "shop/prod/shop.yaml": DEPLOYMENT,
        "data/talks.yaml": "- title: A talk\n",
    }
    parsed = count_calls(monkeypatch, yaml, "_build_documents", lambda text, _: text)
    collect(tree(tmp_path, **texts))
    assert parsed[DEPLOYMENT] == parsed[texts["argocd/shop.yaml"]] == 1
    assert set(parsed.values()) == {1}
    assert not any("applications.argoproj.io" in text or "A talk" in text for text in parsed)


@pytest.mark.parametrize("kind", ["kind:", '"kind":', "'kind' :"])
def test_only_definitions_at_the_top_level_are_skipped(kind):
    definition = DEFINITION.replace("\nkind:", f"\n{kind}").encode()
    nested = b"\nkind: List\nitems:\n  - kind: CustomResourceDefinition\n    text: a --- b\n"
    assert without_definitions(definition + b"---" + nested) == b"\n\n\n\n---" + nested


def test_each_chart_is_rendered_once_with_the_same_values(tmp_path, monkeypatch):
    real.needs_helm()
    texts = {
        "argocd/root.yaml": APPLICATION % "charts/apps",
        "charts/apps/Chart.yaml": "apiVersion: v2\nname: apps\nversion: 1.0.0\n",
        "charts/apps/templates/shop.yaml": APPLICATION % "shop/prod",
        "shop/prod/shop.yaml": DEPLOYMENT,
    }
    rendered = count_calls(monkeypatch, render, "_render_uncached", render._cache_key)
    collect(tree(tmp_path, **texts))
    assert set(rendered.values()) == {1}


OVERRIDE = "[[PackageOverrides]]\nignore = true\neffectiveUntil = 2020-01-01\n"
UNKNOWN_STEP = '      - run: shipit\n        env: {KEY: "${{ secrets.PROD_SSH_KEY }}"}\n'
SMOKE_TEST = "kubectl -n prod apply -f shop.yaml && curl --fail https://shop.example.com"


@pytest.mark.parametrize(
    ("texts", "analyses"),
    [
        ({WORKFLOW: workflow(SMOKE_TEST)}, 1),
        ({WORKFLOW: workflow("kubectl -n shop apply -f shop.yaml")}, 1),
        ({WORKFLOW: workflow("kubectl -n $TARGET apply -f shop.yaml", "PROD_KUBECONFIG")}, 1),
        ({WORKFLOW: workflow("bash ship.sh"), "ship.sh": f"export DB_PASSWORD=x7Kq2mZp9Lw4\n{SMOKE_TEST}\n"}, 1),
        ({WORKFLOW: workflow("docker -H ssh://shop.example.com compose up", "PROD_ACCESS")}, 2),
        ({WORKFLOW: workflow("kubectl -n stage apply -f shop.yaml") + UNKNOWN_STEP}, 2),
        ({WORKFLOW: workflow("osv-scanner scan -r ."), "osv-scanner.toml": OVERRIDE}, 2),
    ],
)
def test_workflows_are_analyzed_again_only_if_the_scope_or_date_changes_them(tmp_path, monkeypatch, texts, analyses):
    analyzed = count_calls(monkeypatch, collecting, "analyze_jobs")
    shared = collect(tree(tmp_path, **texts))
    assert analyzed.total() == analyses
    monkeypatch.setattr(memo, "share_caches", nullcontext)
    assert shared == collect(tmp_path)


@pytest.mark.parametrize(
    ("file", "old", "new", "analyses"),
    [
        ("shop/prod/shop.yaml", "\n", "\n\n", 1),
        ("other.yaml", "Service", "Rollout", 2),
        ("ship.sh", "\n", "\n\n", 2),
        (WORKFLOW, "\n", "\n\n", 2),
    ],
)
def test_a_check_analyzes_workflows_again_only_if_the_change_affects_them(
    tmp_path, monkeypatch, file, old, new, analyses
):
    """The effect of `kubectl rollout status` depends on whether any file contains a Rollout."""
    script = "kubectl -n prod set image deployment/shop shop=shop:2\nkubectl -n prod rollout status deployment/shop\n"
    texts = {
        WORKFLOW: workflow("bash ship.sh"),
        "ship.sh": script,
        "shop/prod/shop.yaml": DEPLOYMENT,
        "other.yaml": "kind: Service\n",
    }
    git(tree(tmp_path, **texts), "init", "-q", "-b", "main")
    commit(tmp_path, "begin")
    edit(tmp_path / file, old, new)
    monkeypatch.chdir(tmp_path)
    analyzed = count_calls(monkeypatch, collecting, "analyze_jobs")
    assert run(["check", "--offline", "--base", "main"]) in {0, 1, 3}
    assert analyzed.total() == analyses


def test_the_cache_keeps_the_newest_results_within_its_limit():
    def is_kept(number):
        return memo.remember(("test", number), lambda: False, lambda _: 10**6)

    with memo.share_caches(100_000):
        for number in range(1000):
            memo.remember(("test", number), lambda: True, lambda _: 1000)
        kept = [number for number in range(1000) if is_kept(number)]
    assert 50 < len(kept) < 100
    assert kept[-1] == 999
    assert not is_kept(999)


def test_invalid_yaml_is_parsed_once_and_keeps_its_error(monkeypatch):
    parsed = count_calls(monkeypatch, yaml, "_build_documents")
    errors = []
    with memo.share_caches():
        for _ in range(2):
            with pytest.raises(yaml.TextError) as raised:
                yaml.parse("a: 1\nb: [\n")
            errors.append(vars(raised.value))
    assert errors[0] == errors[1]
    assert errors[0]["line"] > 1
    assert parsed.total() == 1


def test_a_template_does_not_change_the_shared_nodes():
    with memo.share_caches():
        parsed = [yaml.parse(text)[0] for text in ("a: 1\nb: 2\n", "a: 1\nb: 2")]
        rendered = partial_templates.render("a: 1\n{{- if .Values.x }}\nb: 2\n{{- end }}\n", {})
    assert rendered.documents[0].text_at("b") != "2"
    assert [document.text_at("b") for document in parsed] == ["2", "2"]


def test_a_result_above_the_limit_is_kept_for_one_use():
    with memo.share_caches(1000):
        for name, size in (("first", 2000), ("small", 10), ("last", 2000)):
            memo.keep((name,), name, size)
        assert [memo.take((name,)) for name in ("first", "small", "last", "last")] == [None, "small", "last", None]


def test_readers_of_the_first_document_share_the_only_document():
    with memo.share_caches():
        assert yaml.parse("---\na: 1\n", documents=1)[0] is yaml.parse("---\na: 1\n")[0]
        assert len(yaml.parse("a: 1\n---\nb: [\n", documents=1)) == 1


def test_json_that_only_quotes_manifests_is_not_parsed_as_yaml(tmp_path, monkeypatch):
    quotes = json.dumps({"examples": [DEFINITION, DEPLOYMENT, "kyverno.io/v1"]})
    manifest = json.dumps(yaml.parse(DEPLOYMENT)[0].plain())
    parses = count_calls(monkeypatch, yaml, "_parse_text", lambda text, _: text)
    assert b"ghcr.io/my-org/shop:1" in collect(tree(tmp_path, **{"docs/api.json": quotes, "prod/shop.json": manifest}))
    assert (parses[quotes], parses[manifest]) == (0, 1)


@pytest.mark.parametrize(
    "text",
    [
        '{"spec": {"long": "%s"}, "Kind": "ClusterPolicy"}' % ("x" * 10_000),
        '{"\\u006bind": "Pod"}',
        '{"name": "a"} {"kind": "Pod"}',
        '{"name": "a"}\n---\n{"kind": "Pod"}',
        '{"<<": {"kind": "Pod"}}',
        '{"application": {"policy": [], "validators": []}}',
        '{"apps": {"applications": [{"source": {"repoURL": "a"}}]}}',
        '{"a": %s' % ("[" * 100_000),
    ],
    ids=range(8),
)
def test_json_that_may_declare_something_is_not_skipped(text):
    assert not is_json_data("a.json", text.encode())


def test_readers_of_the_first_document_and_templates_share_the_parsed_text(monkeypatch):
    text = "---\nrun: echo waiting... ---\n"
    parses = count_calls(monkeypatch, yaml, "_parse_text")
    with memo.share_caches():
        assert yaml.parse(text) == yaml.parse(text, documents=1) == partial_templates.render(text, {}).documents
    assert parses.total() == 1


@pytest.mark.parametrize(("encode", "is_source"), [(dict, True), (json.dumps, False)])
def test_json_is_a_source_if_it_contains_a_release_outside_of_strings(tmp_path, encode, is_source):
    text = json.dumps({"release": encode({"apiVersion": "helm.toolkit.fluxcd.io/v2", "kind": "HelmRelease"})})
    assert (
        b"releases.json" in collect(tree(tmp_path, **{"releases.json": text, "shop.yaml": DEPLOYMENT}))
    ) is is_source


def json_text(form: str) -> str:
    """Return a text with a Deployment instead of `OBJECT`. Its first key is `spec`."""
    return form.replace("OBJECT", json.dumps(dict(reversed(yaml.parse(DEPLOYMENT)[0].plain().items()))))


@pytest.mark.parametrize(
    "form",
    [
        "OBJECT\nOBJECT",
        '{"note": "\\"{ #"}OBJECT',
        "# [\nOBJECT\nOBJECT",
        "// {\nOBJECT",
        '{}{"items": [OBJECT], "kind": "List"}',
    ],
)
def test_a_json_manifest_that_cannot_be_parsed_is_a_gap(tmp_path, form):
    document = json.loads(collect(tree(tmp_path, **{"more.json": json_text(form), "shop.yaml": DEPLOYMENT})))
    assert any(gap["kind"] == "workload" and "more.json" in gap["reason"] for gap in document["gaps"])


@pytest.mark.parametrize(
    "form",
    ["# a\nOBJECT", '{"items": [OBJECT], "kind": "List"}', '{"apiVersion": "v1", "kind": "All", "items": [OBJECT]}'],
)
def test_json_that_kubectl_applies_is_read(tmp_path, form):
    assert b"ghcr.io/my-org/shop:1" in collect(tree(tmp_path, **{"prod/shop.json": json_text(form)}))


@pytest.mark.parametrize("form", ["[OBJECT]", '{"items": [OBJECT]}', '{\n"body": OBJECT\n}\n' * 2])
def test_json_without_a_top_level_kind_is_data(form):
    assert is_json_data("a.json", json_text(form).encode())


@pytest.mark.parametrize(
    "form",
    ['// a\n{"body": OBJECT}', '{"kind": "log", "body": OBJECT}{"items": []}', "[OBJECT%s]" % (" " * 3_000_000)],
    ids=["comment", "stream", "large"],
)
def test_json_that_only_quotes_objects_is_no_source(tmp_path, form):
    assert b"more.json" not in collect(tree(tmp_path, **{"more.json": json_text(form), "shop.yaml": DEPLOYMENT}))


@pytest.mark.parametrize("rest", ["", "OBJECT"])
def test_an_audit_log_is_no_source_unless_it_contains_a_manifest(tmp_path, rest):
    log = '{"apiVersion": "audit.k8s.io/v1", "kind": "Event", "requestObject": OBJECT}\n' * 2
    evidence = collect(tree(tmp_path, **{"log.json": json_text(log + rest), "shop.yaml": DEPLOYMENT}))
    assert (b"log.json" in evidence) is (b"log.json contains several JSON documents" in evidence) is bool(rest)


def test_a_list_with_only_policies_is_a_source(tmp_path):
    policy = "{apiVersion: kyverno.io/v1, kind: ClusterPolicy, metadata: {name: signed}, spec: {rules: []}}"
    assert b"export.yaml" in collect(
        tree(tmp_path, **{"export.yaml": f"apiVersion: v1\nkind: List\nitems: [{policy}]"})
    )
