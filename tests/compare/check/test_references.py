"""A changed file that an unevaluated pipeline or chart refers to does not pass `auditor check`."""

from pathlib import Path
from types import SimpleNamespace

import pytest

from auditor.collectors.github_actions.calls import expand
from auditor.collectors.helm import render
from auditor.compare.check import unknown_files
from auditor.compare.check.changed_files import ChangedFiles
from auditor.compare.check.chart_inputs import find_chart_inputs
from auditor.compare.check.pipeline_inputs import PipelineInputs
from auditor.model.gap import Gap
from auditor.readers.git.commits import FILE, Entry
from auditor.readers.git.trees import Tree
from tests.compare.check.clones import HARMLESS, check, commit, edit
from tests.compare.check.files import DIGEST, WEB
from tests.compare.check.shared_work import FOLDER, JOB, create_clone
from tests.discovery.trees import tree

SECOND_JOB = "  test: {runs-on: x, steps: [{run: pytest}]}\n"
TEXTS = {
    "ci/deploy.sh": '. "$(dirname "$0")/lib.sh"',
    "ci/action.yml": "run: ${{ github.action_path }}/lib.sh",
    "Makefile": "all:\n\t@ci/lib.sh",
    "package.json": '{"scripts": {"start": "node src/app.js", "a": "ci/lib.sh"}}',
    **dict.fromkeys(["ci/lib.sh", "ci/release.py", "other/deploy.sh", "README.md", "src/app.js"], ""),
    "env/prod/kustomization.yaml": "resources: [../../k8s]",
    **dict.fromkeys(["k8s/web/a.yaml", "k8s/README.md", "deno.json"], ""),
}


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        ("run: ./ci/deploy.sh", "ci/deploy.sh ci/lib.sh"),
        ("run: cd ci && sh lib.sh", "ci/lib.sh"),
        ("run: checkout/ci/lib.sh", "ci/lib.sh"),
        ("run: other/${{ matrix.name }}.sh", "other/deploy.sh"),
        ("run: other/$NAME", "other/deploy.sh"),
        ("run: python3 -u ci/release.py", "ci/release.py"),
        ("run: cd ci && ./release.py", "ci/release.py"),
        ("uses: ./ci", "ci/action.yml ci/lib.sh"),
        ("uses: my-org/app/ci@main", "ci/action.yml ci/lib.sh"),
        ("run: kubectl apply -n prod -f k8s/", "k8s/web/a.yaml"),
        ("run: kubectl apply --filename=./k8s/$NAME", "k8s/web/a.yaml"),
        ("run: cd k8s && kubectl apply -f .", "k8s/web/a.yaml"),
        ("env: {DIR: k8s}\nrun: kubectl apply -f $DIR", "k8s/web/a.yaml"),
        ("run: kubectl apply -k env/prod", "env/prod/kustomization.yaml k8s/web/a.yaml"),
        ("run: yamllint k8s/ && kubectl get pods", ""),
        ("run: deno task a", "deno.json"),
        ("run: make", "Makefile ci/lib.sh"),
        ("run: npm run a", "ci/lib.sh"),
        ("paths:\n- README.md\n- src/app.js\n- 'ci/**'\n# ci/lib.sh\nrun: eslint src/app.js $A $A.$B", ""),
        (None, "Makefile ci/action.yml ci/deploy.sh ci/lib.sh deno.json other/deploy.sh"),
    ],
)
def test_the_files_that_a_pipeline_names(tmp_path, text, expected):
    texts = TEXTS | ({"a.yml": text} if text else {})
    side = Tree(tree(tmp_path / "app", **texts), dict.fromkeys(texts, Entry(FILE, "")))
    assert sorted(PipelineInputs(ChangedFiles(side, side, set(TEXTS))).find("a.yml")) == expected.split()


@pytest.fixture
def refused(tmp_path, monkeypatch):
    monkeypatch.setattr(expand, "MAX_RUN_JOBS", 2)
    workflow = "on: push\n" + JOB.format("ci/deploy.sh") + SECOND_JOB + SECOND_JOB.replace("test:", "lint:")
    return create_clone(tmp_path / "app", monkeypatch, {f"{FOLDER}large.yml": workflow, **TEXTS})


def test_only_the_scripts_of_a_refused_workflow_do_not_pass(refused, capfd):
    for path in ("README.md", "src/app.js", "other/deploy.sh"):
        (refused / path).write_text("changed\n")
    code, output = check(capfd, "--base", "HEAD")
    assert (code, output.out.startswith(HARMLESS)) == (0, True)
    (refused / "ci/lib.sh").write_text("fly deploy\n")
    code, output = check(capfd, "--base", "HEAD")
    assert (code, "cannot evaluate ci/lib.sh" in output.out) == (3, True)


def test_a_folder_that_a_refused_workflow_applies_does_not_pass(refused, capfd):
    edit(refused / FOLDER / "large.yml", "pytest", "kubectl apply -f k8s/")
    commit(refused, "apply a folder")
    (refused / "k8s/web/a.yaml").write_text("apiVersion: v1\nkind: Service\nmetadata: {name: web}\n")
    code, output = check(capfd, "--base", "HEAD")
    assert (code, "cannot evaluate k8s/web/a.yaml" in output.out) == (3, True)


def test_moving_a_deployment_to_a_refused_workflow_fixes_nothing(refused, capfd):
    for name in "abcde":
        (refused / FOLDER / f"{name}.yml").unlink()
    edit(refused / FOLDER / "large.yml", "pytest", "./scripts/deploy.sh")
    code, output = check(capfd, "--base", "HEAD")
    assert (code, "fixed" in output.out.lower()) == (3, False)


@pytest.mark.helm
@pytest.mark.skipif(render.find_sdk() is None, reason="needs the extra `helm`")
@pytest.mark.parametrize("image", [DIGEST, ":latest"])
def test_only_the_values_of_a_missing_dependency_do_not_pass(tmp_path, monkeypatch, capfd, image):
    texts = {
        "chart/Chart.yaml": "apiVersion: v2\nname: shop\nversion: 2.0.0\ndependencies: [{name: api, version: 1.0.0}]\n",
        "chart/values-prod.yaml": "api: {tag: old}\nreplicas: 1\n",
        "chart/templates/web.yaml": WEB.replace(DIGEST, image),
        f"{FOLDER}b.yml": "on: push\n" + JOB.format("helm upgrade shop chart -n prod -f chart/values-prod.yaml"),
    }
    chart = create_clone(tmp_path / "app", monkeypatch, texts) / "chart"
    edit(chart / "values-prod.yaml", "1", "2")
    edit(chart / "Chart.yaml", "2.0.0", "2.0.1")
    assert check(capfd, "--base", "HEAD")[0] == 0
    edit(chart / "values-prod.yaml", "old", "latest")
    code, output = check(capfd, "--base", "HEAD")
    assert (code, "chart/values-prod.yaml" in output.out) == (3, True)
    assert "dependency `api`" in " ".join(output.out.split())


def test_the_files_that_an_unrendered_chart_uses(tmp_path):
    used = {"app/files/a.yaml", "app/env/prod.yaml", "app/env/values-eu-prd.yaml", "lib/templates/_a.tpl"}
    unused = {"app/env/values-dev.yaml", "app/charts/.gitkeep", "lib/README.md", "other/values-prod.yaml"}
    texts = dict.fromkeys(used | unused, "a: 1") | {"app/Chart.yaml": "dependencies: [{repository: 'file://../lib'}]"}
    side = Tree(tree(tmp_path / "app", **texts), dict.fromkeys(texts, Entry(FILE, "")))
    assert find_chart_inputs(ChangedFiles(side, side, used | unused), "app", [], only_dependencies=False) == used


def test_a_lock_file_is_no_input_of_a_pipeline(tmp_path):
    texts = {"a.yml": "cache-dependency-path: package-lock.json", "package-lock.json": "{}"}
    side = Tree(tree(tmp_path / "app", **texts), dict.fromkeys(texts, Entry(FILE, "")))
    assert not PipelineInputs(ChangedFiles(side, side, {"package-lock.json"})).find("a.yml")


@pytest.mark.parametrize(("folder", "parts"), [("a/.gitops", ["templates"]), ("app", ["templates", "charts"])])
def test_a_changed_template_of_an_unrendered_chart_is_always_unevaluated(tmp_path, folder, parts):
    template = f"{folder}/templates/a.yaml"
    old, new = (Tree(tmp_path, {template: Entry(FILE, version)}) for version in "12")
    gaps = [Gap("chart.containers", f"c/{part}", "Unknown.", "test.unread") for part in parts]
    chart = SimpleNamespace(production=True, values=[], at=SimpleNamespace(source="s"))
    sources = {"s": SimpleNamespace(uri=f"{folder}/Chart.yaml")}
    audit = SimpleNamespace(gaps=gaps, chart={"c": chart}, sources=sources, results=[], delivery={})
    audit.only, audit.controls, audit.questions = [], {}, []
    assert unknown_files.find(
        audit, audit, audit, SimpleNamespace(old=old, new=new, changed={template}), Path()
    ).paths == {template: 0}
