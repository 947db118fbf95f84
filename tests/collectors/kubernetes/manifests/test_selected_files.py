"""Only the files that Argo CD selects count, and applied manifests count also below a `Chart.yaml`."""

from pathlib import Path

import pytest

from auditor.analysis.kubernetes.objects import Manifests
from auditor.collectors.kubernetes.manifests.reading import read_manifests
from auditor.evidence.context import CollectContext
from auditor.model import Report
from auditor.model.configuration import Scope
from tests import auditing, real
from tests.collect.resolve.scope.repositories import GIT
from tests.discovery.trees import tree

POLICY = "apiVersion: kyverno.io/v1\nkind: ClusterPolicy\nmetadata: {name: signed}\nspec: {rules: [{name: a, verifyImages: [{imageReferences: ['*']}]}]}\n"
CHART = "apiVersion: v2\nname: apps\nversion: 1.0.0\n"
FLUX = "apiVersion: kustomize.toolkit.fluxcd.io/v1\nkind: Kustomization\nmetadata: {name: f}\nspec: {path: k/web/sub}\n"
FILE = "k/web/sub/a.yaml"
LISTING = {"k/web/sub/kustomization.yaml": "resources: [a.yaml]\n"}


def source(directory: str = "", path: str = "k/web") -> str:
    return f"{{path: {path}, directory: {{{directory}}}}}"


def application(directory: str = "", path: str = "k/web", name: str = "web", spec: str = "") -> str:
    head = f"apiVersion: argoproj.io/v1alpha1\nkind: Application\nmetadata: {{name: {name}}}\n"
    return f"{head}spec: {{destination: {{namespace: prod}}, {spec or 'source: ' + source(directory, path)}}}\n"


def generated(generator: str, more: str = "") -> str:
    head = "apiVersion: argoproj.io/v1alpha1\nkind: ApplicationSet\nmetadata: {name: web}\n"
    template = source("recurse: true, exclude: '{{skip}}'")
    return f"{head}spec: {{generators: [{generator}], template: {{spec: {{source: {template}}}}}, {more}}}\n"


def deployment(name: str) -> str:
    pod = f"{{spec: {{containers: [{{name: a, image: 'quay.io/tools/{name}:latest'}}]}}}}"
    return f"apiVersion: apps/v1\nkind: Deployment\nmetadata: {{name: {name}, namespace: prod}}\nspec: {{template: {pod}}}\n"


def read(root: Path, files: dict[str, str]) -> Manifests:
    tree(root, **{"k/app.yaml": application(), FILE: f"{POLICY}---\n{deployment('extra')}"} | files)
    return read_manifests(["k"], CollectContext(root, auditing.AS_OF, Scope(organization="my-org")))


def counted(manifests: Manifests) -> set[str]:
    return {obj.name for obj in manifests.objects if not obj.unlisted} & BOTH


BOTH, WORKLOAD, NOTHING = {"signed", "extra"}, {"extra"}, set[str]()


@pytest.mark.parametrize(
    ("directory", "expected"),
    [
        ("", NOTHING),
        ("recurse: false", NOTHING),
        ("include: 'sub/*'", NOTHING),
        ("recurse: true", BOTH),
        ("recurse: true, include: '*.yaml'", BOTH),
        ("recurse: true, include: a.yaml", NOTHING),
        ("recurse: true, include: '{*.json,s?b/[a-c].yaml}'", BOTH),
        ("recurse: true, include: '*.yaml', exclude: '{drafts/*,sub/*}'", NOTHING),
        ("recurse: true, exclude: '{{x,sub}/*,y}'", NOTHING),
        ("recurse: true, exclude: '{drafts/*, sub/*}'", BOTH),
        ("recurse: true, exclude: sub", BOTH),
        ("recurse: true, exclude: 'k/web/sub/*'", BOTH),
        ("recurse: true, exclude: '${SKIP}'", WORKLOAD),
        ("recurse: true, exclude: '[a'", WORKLOAD),
        ("recurse: '{{deep}}'", WORKLOAD),
    ],
)
def test_options_of_a_directory(tmp_path: Path, directory: str, expected: set[str]) -> None:
    """Globs match the whole path below the source. A policy that may be omitted is unknown, with the option as cause."""
    manifests = read(tmp_path, {"k/app.yaml": application(directory)})
    assert counted(manifests) == expected
    assert any("`directory." in obj.unlisted for obj in manifests.unlisted) == (expected != BOTH)


RECURSIVE = {"k/app.yaml": application("recurse: true")}
KUSTOMIZED = {"k/web/kustomization.yaml": "resources: [sub/a.yaml]\n"}
OTHER = "{list: {elements: [{skip: other}]}}"


@pytest.mark.parametrize(
    ("files", "expected"),
    [
        ({"k/b.yaml": application(path="k/web/sub", name="b")}, BOTH),
        ({"k/b.yaml": FLUX}, BOTH),
        ({"k/app.yaml": application(spec=f"sources: [{source()}, {source(path='k/web/sub')}]")}, BOTH),
        ({"k/app.yaml": application(spec=f"sources: [{source()}], source: {source('recurse: true')}")}, NOTHING),
        ({"deploy.sh": f"kubectl apply -f {FILE}"}, BOTH),
        ({"deploy.sh": "kubectl apply -f k/web/sub/"}, BOTH),
        ({"deploy.sh": "kubectl apply -R -f k/web"}, BOTH),
        ({"deploy.sh": "kubectl apply -f k/web"}, NOTHING),
        ({"deploy.sh": f"kubectl apply --dry-run=client -f {FILE}"}, WORKLOAD),
        ({"deploy.sh": "kubectl apply -f k/web/$PART"}, WORKLOAD),
        (LISTING, NOTHING),
        (LISTING | {"deploy.sh": "kubectl apply -k k/web/sub"}, BOTH),
        (KUSTOMIZED | {"k/app.yaml": application("recurse: false")}, BOTH),
        (KUSTOMIZED | {"k/app.yaml": application("exclude: kustomization.yaml")}, NOTHING),
        ({"k/app.yaml": application(spec="source: {path: k/web, plugin: {name: own}}")}, BOTH),
        ({"k/web/.argocd-source.yaml": "directory: {recurse: true}"}, BOTH),
        (RECURSIVE | {FILE: f"# +argocd:skip-file-rendering\n{POLICY}"}, NOTHING),
        ({"k/app.yaml": generated(OTHER)}, BOTH),
        ({"k/app.yaml": generated("{list: {elements: [{skip: '*a.yaml'}]}}")}, NOTHING),
        ({"k/app.yaml": generated("{clusters: {}}")}, WORKLOAD),
        ({"k/app.yaml": generated(OTHER, "templatePatch: 'spec: {source: {directory: null}}'")}, WORKLOAD),
        ({"k/app.yaml": generated(OTHER, "templatePatch: 'spec: {project: a}'")}, BOTH),
        (RECURSIVE | {"k/root.yaml": application("exclude: app.yaml", "k", "root")}, WORKLOAD),
        (RECURSIVE | {"k/root.yaml": application("exclude: root.yaml", "k", "root")}, BOTH),
    ],
)
def test_other_ways_to_apply_a_file(tmp_path: Path, files: dict[str, str], expected: set[str]) -> None:
    """A file counts if anything applies it. In doubt, its workload counts and its policy does not."""
    assert counted(read(tmp_path, files)) == expected


def reported(report: Report) -> set[str]:
    rows = [row for row in report.results if row.control == "digests.versions_fixed"]
    return {report.sources[finding.at.source].uri for row in rows for finding in row.findings}


def test_an_omitted_workload_is_an_assumption(tmp_path: Path) -> None:
    """The report names the file, and the proposed line makes it count."""
    files = {"k/app.yaml": application(), "k/web/b.yaml": deployment("web"), FILE: deployment("extra")} | GIT
    report = auditing.audit(tree(tmp_path / "before", **files))
    assert reported(report) == {"k/web/b.yaml"}
    [line] = [item.line for item in report.assumed if item.value == FILE]
    assert FILE in reported(auditing.audit(tree(tmp_path / "after", **files | {"auditor.yaml": line})))


@pytest.mark.parametrize("settings", [{}, {"auditor.yaml": "sources: {kubernetes: {manifests: [k/]}}"}])
@pytest.mark.parametrize(
    ("files", "is_applied"),
    [
        ({"k/app.yaml": application()}, False),
        ({"k/app.yaml": application(path="k/web/sub")}, True),
        ({"k/app.yaml": application(path="k/web/sub")} | LISTING, True),
        ({"k/app.yaml": application("recurse: true, include: 'sub/*'")}, True),
        ({"k/app.yaml": application("recurse: true, include: 'other/*'")}, False),
        ({"k/app.yaml": FLUX}, True),
        ({"deploy.sh": "kubectl apply -f k/web/sub"}, True),
        ({"deploy.sh": "oc apply -f k/web/sub"}, True),
        ({"deploy.sh": "helm template k/web | kubectl apply -f -"}, False),
        ({"k/web/templates/app.yaml": application(path="k/web/sub")}, True),
    ],
)
def test_manifests_below_a_chart(
    tmp_path: Path, files: dict[str, str], is_applied: bool, settings: dict[str, str]
) -> None:
    """A manifest counts if something other than the chart applies it. The folder beside it does not."""
    real.needs_helm()
    chart = {"k/web/Chart.yaml": CHART, FILE: deployment("extra"), "k/web/spare/a.yaml": deployment("spare")}
    report = auditing.audit(tree(tmp_path, **chart | files | settings | GIT))
    assert reported(report) == ({FILE} if is_applied else set())


@pytest.mark.parametrize("name", ["shop", "spare"])
def test_a_chart_below_a_chart(tmp_path: Path, name: str) -> None:
    """Only the inner chart that an Application deploys counts."""
    real.needs_helm()
    files = {"k/Chart.yaml": CHART, "k/templates/app.yaml": application(path=f"k/{name}")}
    for inner in ("shop", "spare"):
        files |= {
            f"k/{inner}/Chart.yaml": CHART.replace("apps", inner),
            f"k/{inner}/templates/a.yaml": deployment(inner),
        }
    results = auditing.audit(tree(tmp_path, **files | GIT)).results
    assert [row.subject for row in results if row.control == "digests.chart_renders_digest"] == [f"my-org/a/k/{name}"]
