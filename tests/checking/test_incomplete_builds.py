"""A check names the changed files whose build has a gap, and the reason."""

import pytest

from tests.checking.test_check import check, commit, edit, git
from tests.checking.test_shared_work import create_clone

DIGEST = "@sha256:" + "a" * 64
WEB = f"""apiVersion: apps/v1
kind: Deployment
metadata: {{name: web, namespace: prod}}
spec: {{template: {{spec: {{containers: [{{name: web, image: "ghcr.io/my-org/web{DIGEST}"}}]}}}}}}
"""
POLICY = """apiVersion: kyverno.io/v1
kind: ClusterPolicy
metadata: {name: signed}
spec:
  validationFailureAction: Enforce
  rules: [{name: a, match: {any: [{resources: {kinds: [Pod]}}]}, verifyImages: [{imageReferences: ["*"]}]}]
"""
INITIALIZE = "Run `git submodule update --init`."
OVERLAYS = {
    "k8s/web.yaml": WEB,
    "README.md": "",
    "dev/kustomization.yaml": "namespace: dev\nresources: [../base]\n",
    "prod/kustomization.yaml": "namespace: prod\nresources: [../base]\ncomponents: [../scale]\n",
    "scale/kustomization.yaml": "kind: Component\npatches: [{path: patch.yaml, target: {kind: Deployment}}]\n",
    "scale/patch.yaml": "- {op: add, path: /spec/replicas, value: 2}\n",
}


@pytest.fixture
def create(tmp_path, monkeypatch):
    """Return a function that creates a repository with a submodule that is not checked out."""

    def create_repository(texts, submodule="shared"):
        folder = create_clone(tmp_path / "app", monkeypatch, texts)
        (folder / submodule).mkdir()
        (folder / ".gitmodules").write_text(f'[submodule "a"]\npath = {submodule}\nurl = ../a\n')
        git(folder, "update-index", "--add", "--cacheinfo", f"160000,{'1' * 40},{submodule}")
        commit(folder, "add a submodule")
        return folder

    return create_repository


def check_edits(folder, capfd, paths, *options):
    for path in paths:
        (folder / path).write_text((folder / path).read_text() + "# changed\n")
    code, output = check(capfd, "--base", "HEAD", *options)
    assert code == 0
    return " ".join(output.out.split())


@pytest.mark.parametrize(
    ("base", "reason"),
    [
        ("../shared", INITIALIZE),
        ("../shared/api.yaml", INITIALIZE),
        ("../absent", "does not exist"),
        ("https://example.invalid/base", "fetches"),
    ],
)
def test_only_the_inputs_of_an_incomplete_build_are_named(create, capfd, base, reason):
    folder = create({**OVERLAYS, "base/kustomization.yaml": f"resources:\n- {base}\n"})
    unrelated = ["README.md", "k8s/web.yaml", "dev/kustomization.yaml"]
    assert check_edits(folder, capfd, unrelated).startswith("No differences.")
    output = check_edits(folder, capfd, ["prod/kustomization.yaml", "scale/patch.yaml"])
    assert output.startswith("Cannot evaluate prod/kustomization.yaml (unknown results), scale/patch.yaml (unknown")
    assert reason in output


@pytest.mark.parametrize("output_format", ["markdown", "html"])
def test_each_incomplete_build_has_its_own_reason(create, capfd, output_format):
    texts = {f"{name}/kustomization.yaml": f"namespace: prod\nresources: [absent{name}]\n" for name in "ab"}
    output = check_edits(create(texts), capfd, texts, "--format", output_format)
    assert "lists absenta" in output
    assert "lists absentb" in output


def test_an_empty_submodule_hides_no_regression_of_another_workload(create, capfd):
    folder = create({**OVERLAYS, "base/kustomization.yaml": "resources: [../platform]\n"}, "platform")
    edit(folder / "k8s/web.yaml", DIGEST, ":latest")
    assert check(capfd, "--base", "HEAD")[0] == 1


def test_an_unrelated_submodule_is_not_named(create, capfd):
    assert check_edits(create({"k8s/web.yaml": WEB}, "docs"), capfd, ["k8s/web.yaml"]).startswith("No differences.")


def test_a_weakened_policy_does_not_pass_beside_an_empty_submodule(create, capfd):
    folder = create({"k8s/web.yaml": WEB, "k8s/policy.yaml": POLICY}, "platform")
    check_edits(folder, capfd, ["k8s/policy.yaml"])
    edit(folder / "k8s/policy.yaml", "Enforce", "Audit")
    assert check(capfd, "--base", "HEAD")[0] == 3


def test_the_values_of_a_missing_dependency_are_named(create, capfd):
    chart = "apiVersion: v2\nname: shop\nversion: 1.0.0\ndependencies: [{name: api, version: 1.0.0}]\n"
    folder = create({"chart/Chart.yaml": chart, "chart/values-prod.yaml": "api: {tag: a}\n"})
    output = check_edits(folder, capfd, ["chart/values-prod.yaml"])
    assert output.startswith("Cannot evaluate chart/values-prod.yaml")
    assert "helm dependency build" in output
