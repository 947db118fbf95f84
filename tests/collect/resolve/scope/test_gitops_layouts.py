"""Without auditor.yaml, the audit evaluates what Argo CD, Flux, kustomize and helmfile deploy to production."""

from pathlib import Path

import pytest

from auditor.collect.defaults import assume
from auditor.discovery.base import MAX_FILE
from auditor.readers.text.files import MAX_BYTES
from tests import real
from tests.collect.resolve.scope.gitops import ADMISSION, APPLIES_WEB, DIGESTS, ROOT, WEB, deployment, flux, results
from tests.collect.resolve.scope.repositories import POLICY
from tests.discovery.trees import tree


def commented(text: str) -> str:
    return "".join(f"# {line}\n" for line in text.splitlines())


@pytest.mark.parametrize(
    ("folder", "cluster", "more", "status"),
    [
        ("infra/policies", flux("policies", "infra/policies"), {}, "pass"),
        ("infra/policies", ROOT + flux("infra", "infra"), {}, "pass"),
        (
            "infra/policies",
            ROOT + flux("a", "all"),
            {"all/kustomization.yaml": "resources: [../infra/policies/p.yaml]"},
            "pass",
        ),
        ("policies", "", {}, "unknown"),  # something other than Flux may apply it
        ("infra/policies", commented(flux("policies", "infra/policies")), {}, "fail"),
        ("infra/policies", ROOT, {}, "unknown"),
        ("apps/policies", "", {}, "unknown"),
    ],
)
def test_a_policy_counts_only_if_flux_applies_it(
    tmp_path: Path, folder: str, cluster: str, more: dict[str, str], status: str
) -> None:
    files = WEB | more | {f"{folder}/p.yaml": POLICY, "clusters/prod/sync.yaml": APPLIES_WEB + cluster}
    assert set(results(tmp_path, files, ADMISSION).values()) == {status}


@pytest.mark.parametrize(
    ("cluster", "expected"),
    [
        (commented(flux("beta", "apps/beta")), {"web"}),
        (commented(flux("beta", "apps/beta")) + flux("beta", "apps/beta"), {"web", "beta"}),
        (commented(flux("all", "apps")), {"web", "beta"}),
        ("", {"web", "beta"}),  # a person or a pipeline may apply it
    ],
)
def test_a_workload_that_is_commented_out_is_not_in_production(
    tmp_path: Path, cluster: str, expected: set[str]
) -> None:
    files = WEB | {"apps/beta/beta.yaml": deployment("beta"), "clusters/prod/sync.yaml": APPLIES_WEB + cluster}
    assert set(results(tmp_path, files, DIGESTS)) == expected


@pytest.mark.parametrize(
    ("listed", "cluster", "is_unknown"),
    [
        ("../gone", "", False),
        ("../gone", flux("beta", "apps/beta"), True),
        ("https://github.com/my-org/other", "", True),
    ],
)
def test_a_broken_kustomization_matters_only_if_it_is_applied(
    tmp_path: Path, listed: str, cluster: str, is_unknown: bool
) -> None:
    files = WEB | {
        "apps/beta/beta.yaml": deployment("beta"),
        "apps/beta/kustomization.yaml": f"resources: [beta.yaml, '{listed}']\n",
        "clusters/prod/sync.yaml": APPLIES_WEB + cluster,
    }
    assert ("unknown" in results(tmp_path, files, DIGESTS).values()) is is_unknown


POLICY_CHART = {
    "charts/rules/Chart.yaml": "apiVersion: v2\nname: rules\nversion: 1.0.0\n",
    "charts/rules/values.yaml": "action: Enforce\n",
    "charts/rules/templates/policy.yaml": POLICY.replace("Enforce", "{{ .Values.action }}"),
    "a.yaml.gotmpl": 'action: "{{ .Values.action }}"\n',
}
HELMFILE = "releases:\n  - {name: rules, chart: %s, values: [%s]}\n"
TERRAFORM = 'resource "helm_release" "a" {\n chart = "%s"\n set = [{ name = "action", value = "%s" }]\n}\n'


@pytest.mark.parametrize(
    ("name", "text", "status"),
    [
        ("helmfile.yaml", HELMFILE % ("charts/rules", "{action: Enforce}"), "pass"),
        ("helmfile.yaml", HELMFILE % ("./charts/rules", "{action: Audit}"), "fail"),
        ("helmfile.yaml.gotmpl", HELMFILE % ("charts/rules", "{action: Audit}"), "fail"),
        ("helmfile.yaml", HELMFILE % ("./charts/rules", "a.yaml.gotmpl"), "unknown"),
        ("infra/main.tf", TERRAFORM % ("../charts/rules", "Audit"), "fail"),
        ("main.tf", TERRAFORM % ("charts/rules", "Audit"), "fail"),
    ],
)
def test_values_of_helmfile_and_terraform_change_the_policies_of_a_chart(
    tmp_path: Path, name: str, text: str, status: str
) -> None:
    real.needs_helm()
    assert set(results(tmp_path, WEB | POLICY_CHART | {name: text}, ADMISSION).values()) == {status}


BASE = {"k/base/web.yaml": deployment("web", "shop"), "k/base/kustomization.yaml": "resources: [web.yaml]\n"}
APPLICATION_SET = """apiVersion: argoproj.io/v1alpha1
kind: ApplicationSet
metadata: {name: all}
spec:
  generators: [{git: {directories: [{path: "teams/*/*"}]}}]
  template:
    spec:
      source: {path: "{{ .path.path }}"}
      destination: {namespace: "{{ index .path.segments 1 }}-{{ .path.basename }}"}
"""
NOT_FOUND = ["prod", "production"]


@pytest.mark.parametrize(
    ("files", "expected"),
    [
        (BASE | {"k/overlays/prod/kustomization.yaml": "resources: [../../base]\n"}, ["shop"]),
        (BASE | {"k/prod/kustomization.yaml": "namespace: store\nresources: [../base]\n"}, ["store"]),
        (BASE | {"clusters/production/apps.yaml": flux("apps", "k/base")}, ["shop"]),
        (BASE | {"clusters/staging/apps.yaml": flux("apps", "k/base")}, NOT_FOUND),
        ({"clusters/prod/flux.yaml": deployment("flux", "flux-system")}, NOT_FOUND),
        ({"apps/live-chat/chat.yaml": deployment("chat", "chat")}, NOT_FOUND),
        (
            {"set.yaml": APPLICATION_SET}
            | {f"teams/pay/{name}/web.yaml": deployment("web", "") for name in ("prod", "qa")},
            ["pay-prod"],
        ),
    ],
)
def test_production_namespaces_come_from_the_folders_of_production(
    tmp_path: Path, files: dict[str, str], expected: list[str]
) -> None:
    configuration, _ = assume(tree(tmp_path, **files))
    assert configuration.scope.production.namespaces == expected


@pytest.mark.parametrize(("size", "status"), [(MAX_FILE, "fail"), (MAX_BYTES, "unknown")])
def test_a_workload_in_a_large_file_is_not_ignored(tmp_path: Path, size: int, status: str) -> None:
    pinned = deployment("web").replace(":1", f"@sha256:{'a' * 64}")
    bulk = f"apiVersion: v1\nkind: ConfigMap\nmetadata: {{name: a}}\n#{'x' * size}\n"
    files = {"k/web.yaml": pinned, "k/bulk.yaml": bulk, "all.yaml": f"{bulk}---\n{deployment('other')}"}
    assert status in results(tmp_path, files, DIGESTS).values()
