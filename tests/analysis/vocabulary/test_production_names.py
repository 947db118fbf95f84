"""Names of production and other environments."""

import pytest

from auditor.analysis.scope.declared import is_other_environment
from auditor.analysis.vocabulary.stages import (
    names_other_environment,
    names_production,
    names_stage,
    resembles_production,
)
from auditor.collectors.kubernetes.used_namespaces import namespaces_in_file
from auditor.model.configuration import Production, Scope
from auditor.readers.text.yaml import TextError


@pytest.mark.parametrize(
    "name",
    [
        "prod",
        "shop-prod",
        "prod_eu",
        "prod2",
        "live",
        "shop.live",
        "Production",
        "shopProd",
        "PROD_KUBECONFIG",
        "prd-1",
        "review-prod",
        "stage-live",
        "prod-eu-west",
    ],
)
def test_a_word_says_production(name: str) -> None:
    """`prod`, `production` and `live` count as whole words. If there are several environments, the last one counts."""
    assert names_production(name)
    assert resembles_production(name)
    assert not names_other_environment(name)


@pytest.mark.parametrize(
    "name", ["", "shop", "product", "products-api", "delivery", "livestream", "reproduction", "alive"]
)
def test_a_word_that_holds_another_says_nothing(name: str) -> None:
    """`product` and `delivery` have no meaning."""
    assert not names_production(name)
    assert not resembles_production(name)
    assert not names_other_environment(name)


@pytest.mark.parametrize(
    "name",
    [
        "nonprod",
        "deploy_testnet",
        "non-prod",
        "pre-prod",
        "preprod",
        "pre_production",
        "not-live",
        "prod-like",
        "shop-staging",
        "qa",
        "dev-2",
        "Sandbox",
        "live-stage",
    ],
)
def test_what_is_not_production_says_so(name: str) -> None:
    """This includes staging, test, development, and negated words for production."""
    assert names_other_environment(name)
    assert not names_production(name)


@pytest.mark.parametrize("name", ["prod-preview", "live-demo"])
def test_a_name_that_begins_with_production_is_undecided(name: str) -> None:
    """It may be a preview, or something called preview, so that it is uncertain."""
    assert resembles_production(name)
    assert not names_production(name)


@pytest.mark.parametrize(
    ("text", "named"),
    [
        ("apiVersion: apps/v1\nkind: Deployment\nmetadata: {name: prod, namespace: shop-prod}\n", {"shop-prod"}),
        ("apiVersion: v1\nkind: List\nitems: [{kind: Namespace, metadata: {name: live}}]\n", {"live"}),
        (
            "apiVersion: kyverno.io/v1\nspec: {rules: [{match: {any: [{resources: {namespaces: ['prod-*', a]}}]}}]}\n",
            {"prod-*", "a"},
        ),
        (
            "apiVersion: policy.sigstore.dev/v1\nspec: {namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: prod}}}\n",
            {"prod"},
        ),
        (
            (
                "apiVersion: admissionregistration.k8s.io/v1\nkind: ValidatingWebhookConfiguration\n"
                "webhooks: [{namespaceSelector: {matchExpressions: [{key: kubernetes.io/metadata.name, operator: In, "
                "values: [prod]}]}}]\n"
            ),
            {"prod"},
        ),
        ("apiVersion: argoproj.io/v1alpha1\nkind: Application\nspec: {destination: {namespace: live}}\n", {"live"}),
        ("apiVersion: v1\nkind: ConfigMap\ndata: {namespace: prod}\n", set()),
        ("apiVersion: v1\n# namespace: prod\nmetadata: {name: prod}\n", set()),
        ("namespace: prod\n", set()),
    ],
)
def test_a_manifest_names_namespaces(text: str, named: set[str]) -> None:
    """Namespaces of workloads, policies and deployments count. Arguments of programs and comments do not."""
    assert namespaces_in_file(text.encode()) == named


@pytest.mark.parametrize(
    ("kind", "rest", "named"),
    [
        ("argoproj.io/v1alpha1 ApplicationSet", "spec: {template: {spec: {destination: {namespace: web}}}}", {"web"}),
        ("argoproj.io/v1alpha1 AppProject", "spec: {destinations: [{namespace: live}]}", {"live"}),
        ("argoproj.io/v1alpha1 Rollout", "spec: {}", {"prod"}),
        ("argoproj.io/v1alpha1 AnalysisTemplate", "spec: {}", {"prod"}),
        ("source.toolkit.fluxcd.io/v1 GitRepository", "spec: {secretRef: {name: a}}", set()),
        ("kustomize.toolkit.fluxcd.io/v1 Kustomization", "spec: {sourceRef: {namespace: live}}", set()),
        ("kustomize.toolkit.fluxcd.io/v1 Kustomization", "spec: {targetNamespace: live}", {"live"}),
        ("helm.toolkit.fluxcd.io/v2 HelmRelease", "spec: {chart: {spec: {sourceRef: {namespace: flux}}}}", {"prod"}),
        ("helm.toolkit.fluxcd.io/v2 HelmRelease", "spec: {targetNamespace: live}", {"live"}),
        ("helm.cattle.io/v1 HelmChart", "spec: {targetNamespace: live}", {"live"}),
        ("external-secrets.io/v1 ClusterSecretStore", "spec: {conditions: [{namespaces: [live]}]}", set()),
        ("v1 Secret", "type: Opaque", set()),
        ("rbac.authorization.k8s.io/v1 RoleBinding", "subjects: [{namespace: live}]", set()),
        ("v1 Service", "spec: {selector: {app: web}}", {"prod"}),
        ("monitoring.coreos.com/v1 ServiceMonitor", "spec: {namespaceSelector: {matchNames: [live]}}", {"prod"}),
        ("postgresql.cnpg.io/v1 Cluster", "spec: {instances: 3}", {"prod"}),
        ("kyverno.io/v1 Policy", "spec: {rules: []}", {"prod"}),
    ],
)
def test_a_namespace_is_one_where_something_runs(kind: str, rest: str, named: set[str]) -> None:
    """It must contain or receive workloads. Settings and conditions are not sufficient."""
    version, _, name = kind.partition(" ")
    text = f"apiVersion: {version}\nkind: {name}\nmetadata: {{name: a, namespace: prod}}\n{rest}\n"
    assert namespaces_in_file(text.encode()) == named
    inner = (
        f"apiVersion: v1\nkind: List\nitems: [{{apiVersion: {version}, kind: {name}, metadata: {{name: a, "
        f"namespace: prod}}, {rest}}}]\n"
    )
    assert namespaces_in_file(inner.encode()) == named


def test_a_kustomization_names_one_without_saying_what_it_is() -> None:
    """Its `apiVersion` is optional."""
    assert namespaces_in_file(b"namespace: prod\n", kustomization=True) == {"prod"}


def test_what_cannot_be_parsed_is_told() -> None:
    """Templates are ignored. Other invalid files may contain a namespace."""
    assert namespaces_in_file(b"apiVersion: v1\nnamespace: prod\n{{ if .x }}\n") == set()
    with pytest.raises(TextError):
        namespaces_in_file(b"apiVersion: v1\nnamespace: prod\n\t- x: [\n")


@pytest.mark.parametrize(
    ("name", "stage"),
    [
        ("shop-stage", True),
        ("staging_eu", True),
        ("stg", True),
        ("backstage", False),
        ("stage-live", False),
        ("shop-test", False),
    ],
)
def test_a_word_says_stage(name: str, stage: bool) -> None:
    """`stage`, `staging` and `stg` count as whole words, unless the name is production."""
    assert names_stage(name) == stage


@pytest.mark.parametrize(
    ("names", "expected"),
    [
        (["apps", "shop", "overlays", "dev"], True),
        (["clusters", "prod", "test"], False),
        (["apps", "shop"], None),
        (["clusters", "uat"], False),
        (["clusters", "qa-eu"], False),
        (["clusters", "integration"], False),
    ],
)
def test_folders_say_in_which_environment_something_is(names, expected):
    """Configured production names, and the name of the current cluster, are not another environment."""
    production = Production(namespaces=["shop"], environments=["uat"], clusters=["qa-*"])
    assert is_other_environment(names, Scope(production=production), "integration") is expected
