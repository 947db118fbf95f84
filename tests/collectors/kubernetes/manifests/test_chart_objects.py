"""Policies and Applications that charts create."""

from pathlib import Path

import pytest

from auditor.collectors import chart_renderer
from auditor.collectors.kubernetes.manifests.installing import expand_charts
from auditor.collectors.kubernetes.manifests.reading import read_manifests
from auditor.evidence.context import CollectContext, RepositoryRoot
from auditor.model.configuration import Scope
from tests import real

POLICY = "apiVersion: kyverno.io/v1\nkind: ClusterPolicy\nmetadata: {name: signed}\nspec: {rules: []}\n"
CHART = "apiVersion: v2\nname: x\nversion: 1.0.0\n"
APPLICATION = """apiVersion: argoproj.io/v1alpha1
kind: Application
metadata: {name: NAME}
spec:
  destination: {namespace: kyverno}
  source: {repoURL: https://github.com/my-org/app, path: PATH, helm: {valuesObject: VALUES}}
"""


def application(name: str, path: str, values: str = "{}") -> str:
    return APPLICATION.replace("NAME", name).replace("PATH", path).replace("VALUES", values)


def installed(folder: Path, files: dict[str, str]) -> tuple[set[str], set[str]]:
    """Return the policies of a cluster and the reasons of gaps."""
    for path, text in files.items():
        (folder / path).parent.mkdir(parents=True, exist_ok=True)
        (folder / path).write_text(text)
    place = RepositoryRoot("my-org/app", folder, folder)
    context = CollectContext(folder, "2027-01-01T00:00:00Z", Scope(), [place], place, render_chart=chart_renderer())
    manifests = read_manifests(["cluster"], context)
    expand_charts(manifests, context)
    policies = {obj.name for obj in manifests.objects if obj.kind == "ClusterPolicy"}
    return policies, {manifest_gap.reason for manifest_gap in manifests.unread}


@pytest.fixture(autouse=True)
def _helm() -> None:
    real.needs_helm()


def test_a_chart_with_policies(tmp_path: Path) -> None:
    """The values of the Application determine what it renders."""
    template = "{{ if .Values.on }}\n" + POLICY + "{{ end }}\n"
    chart = {"policies/Chart.yaml": CHART, "policies/templates/p.yaml": template}
    assert installed(tmp_path, chart | {"cluster/a.yaml": application("a", "policies")}) == (set(), set())
    assert installed(tmp_path, {"cluster/a.yaml": application("a", "policies", "{on: true}")}) == ({"signed"}, set())


def test_a_chart_that_cannot_be_rendered(tmp_path: Path) -> None:
    """Its policies are a gap."""
    files = {"policies/Chart.yaml": CHART, "policies/templates/p.yaml": POLICY + "{{ fail `no` }}\n"}
    policies, reasons = installed(tmp_path, files | {"cluster/a.yaml": application("a", "policies")})
    assert policies == set()
    assert [reason.partition(":")[0] for reason in reasons] == [
        "chart policies contains admission policies, but cannot be rendered"
    ]


@pytest.mark.parametrize("path", ["cluster/policies", "cluster", "."])
def test_a_folder_of_manifests(tmp_path: Path, path: str) -> None:
    """It is not a chart, so that there is nothing to render."""
    recursive = application("a", path).replace("helm: {valuesObject: {}}", "directory: {recurse: true}")
    files = {"cluster/a.yaml": recursive, "cluster/policies/p.yaml": POLICY}
    assert installed(tmp_path, files) == ({"signed"}, set())


def test_a_chart_that_installs_another(tmp_path: Path) -> None:
    """Argo CD applies what a chart renders, also if it is another Application."""
    files = {
        "cluster/root.yaml": application("root", "apps"),
        "apps/Chart.yaml": CHART,
        "apps/templates/a.yaml": application("{{ .Release.Name }}-policies", "policies"),
        "policies/Chart.yaml": CHART,
        "policies/templates/p.yaml": POLICY,
    }
    assert installed(tmp_path, files) == ({"signed"}, set())


def test_a_chart_among_the_manifests(tmp_path: Path) -> None:
    files = {"cluster/policies/Chart.yaml": CHART, "cluster/policies/templates/p.yaml": POLICY}
    assert installed(tmp_path, files) == ({"signed"}, set())


INDENTED = POLICY.replace("\n", "\n        ").rstrip()


@pytest.mark.parametrize(
    "values",
    [
        "resources:\n      - " + INDENTED,
        "extraObjects:\n      - " + INDENTED,
        "templates:\n      - |\n        " + INDENTED,
    ],
)
def test_policies_in_the_values_of_another_chart(tmp_path: Path, values: str) -> None:
    text = f"""apiVersion: helm.toolkit.fluxcd.io/v2
kind: HelmRelease
metadata: {{name: policies, namespace: kyverno}}
spec:
  chart: {{spec: {{chart: raw, version: 2.0.0, sourceRef: {{kind: HelmRepository, name: x}}}}}}
  values:
    {values}
"""
    assert installed(tmp_path, {"cluster/a.yaml": text}) == ({"signed"}, set())
