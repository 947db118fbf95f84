"""Files of products that are not supported are listed."""

import pytest

from auditor.collect.unread_files import UnreadFiles
from auditor.discovery import unsupported_deployments
from auditor.discovery.unsupported_ci import environments, find
from auditor.model.evidence import Unsupported


@pytest.mark.parametrize(
    ("path", "product"),
    [
        (".github/workflows/release.yaml", "GitHub Actions"),
        (".gitlab-ci.yml", "GitLab CI"),
        ("Jenkinsfile", "Jenkins"),
        ("Jenkinsfile.release", "Jenkins"),
        (".circleci/config.yml", "CircleCI"),
        ("azure-pipelines.yml", "Azure Pipelines"),
        (".tekton/push.yaml", "Tekton"),
        (".github/workflows/README.md", None),
        ("docs/Jenkinsfile", None),
        (".github/dependabot.yml", None),
    ],
)
def test_a_file_is_known_by_where_it_lies(tmp_path, path, product):
    """Each product's files lie at one place from the root of a repository; a file elsewhere is none."""
    (tmp_path / path).parent.mkdir(parents=True, exist_ok=True)
    (tmp_path / path).write_text("x")
    assert find(tmp_path) == ({product: [path]} if product else {})


def test_a_folder_that_cannot_be_listed_is_said(tmp_path, monkeypatch):
    """Only a folder that is not there holds nothing."""

    (tmp_path / ".github").mkdir()

    def refuse(folder):
        raise PermissionError(13, "Permission denied") if folder.name == "workflows" else FileNotFoundError

    monkeypatch.setattr("os.scandir", refuse)
    unread = {}
    assert find(tmp_path, unread=unread) == {}
    assert unread == {".github/workflows/": "permission denied"}


def test_several_repositories_are_one_list(tmp_path):
    """A product is listed once, with the files of all repositories."""
    found = UnreadFiles()
    for name, path in (("b", "Jenkinsfile"), ("a", "Jenkinsfile"), ("a", ".github/workflows/x.yaml")):
        (tmp_path / name / path).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / name / path).write_text("x")
    for name in ("a", "b"):
        found.add_repository(tmp_path / name, f"{name}/", ())
    assert found.products({}) == [
        Unsupported(product="GitHub Actions", files=["a/.github/workflows/x.yaml"]),
        Unsupported(product="Jenkins", files=["a/Jenkinsfile", "b/Jenkinsfile"]),
    ]


LONG = "".join(f"{' ' * 12}# {number}\n{' ' * 12}- --for=create\n" for number in range(12))
"""Indented lines of a release, which must not slow down the search."""


@pytest.mark.parametrize(
    ("path", "content", "product"),
    [
        (
            "openshift/web.yaml",
            "apiVersion: template.openshift.io/v1\nkind: Template\nobjects: []\n",
            "OpenShift templates",
        ),
        ("web.json", '{"kind": "Template", "apiVersion": "v1", "objects": []}', "OpenShift templates"),
        ("web.json", '{\n  "kind": "Template",\n  "apiVersion": "v1"\n}', "OpenShift templates"),
        ("web.yaml", "apiVersion: scaffolder.backstage.io/v1beta3\nkind: Template\n", None),
        ("web.yaml", "kind: PodTemplate\ntemplate: Template\n", None),
        ("deploy/helmfile.yaml", "releases: []", "helmfile"),
        ("helmfile.d/10-web.yaml.gotmpl", "releases: []", "helmfile"),
        (
            "clusters/eks.yaml",
            "releases:\n  # apps\n  - name: web\n    namespace: web\n    chart: repo/web\n",
            "helmfile",
        ),
        (
            "clusters/apps.yaml",
            "releases:\n- name: web\n  hooks:\n" + "    - command: kubectl\n" * 30 + "\n  chart: repo/web\n",
            "helmfile",
        ),
        ("apps.yaml", f"releases:\n  - name: web\n{LONG}    chart: repo/web\n", "helmfile"),
        ("apps.yaml", f"releases:\n  - name: web\n{LONG}", None),
        ("data/versions.yaml", "releases:\n  - name: 1.0\n    date: 2026-01-01\nother: {}\nchart: none\n", None),
        ("skaffold.yaml", "kind: Config", "Skaffold"),
        ("docker-compose.prod.yml", "services: {}", "Docker Compose"),
        ("deploy/production/compose.yaml", "services: {}", "Docker Compose"),
        ("docker-compose.yml", "services: {}", None),
        ("jobs/web.nomad", 'job "web" {}', "Nomad"),
        ("jobs/web.hcl", 'job "web" {\n}\n', "Nomad"),
        ("main.tf", 'resource "kubernetes_deployment_v1" "web" {}', "Terraform deployments"),
        ("main.tf", 'resource "helm_release" "web" {}', "Terraform deployments"),
        ("main.tf", 'data "kubernetes_namespace" "web" {}\nresource "aws_s3_bucket" "b" {}', None),
        ("main.tf.json", '{"resource": {"helm_release": {"web": {}}}}', "Terraform deployments"),
        ("Pulumi.yaml", "name: web", "Pulumi"),
        ("cdk.json", "{}", "AWS CDK"),
        ("template.yaml", "Resources: {Web: {Type: AWS::Serverless::Function}}", "AWS CloudFormation"),
        ("fly.toml", "app = 'web'", "Fly.io"),
        ("examples/helmfile.yaml", "releases: []", None),
        ("tests/main.tf", 'resource "helm_release" "web" {}', None),
        ("node_modules/a/skaffold.yaml", "kind: Config", None),
    ],
)
def test_a_file_that_deploys_something(tmp_path, path, content, product):
    """Files of deployment tools are known by their name or content, except in examples and tests."""
    (tmp_path / path).parent.mkdir(parents=True, exist_ok=True)
    (tmp_path / path).write_text(content)
    assert unsupported_deployments.find(tmp_path, "a/") == ({product: [f"a/{path}"]} if product else {})


@pytest.mark.timeout(60)
def test_a_long_list_of_releases_without_charts(tmp_path):
    """The time to identify a helmfile does not grow with the combinations of its spaces."""
    line = " " * 12 + "a: b\n"
    (tmp_path / "versions.yaml").write_text(f"releases:\n  - name: web\n{line * 20_000}")
    assert unsupported_deployments.find(tmp_path) == {}


def test_the_environments_of_pipelines(tmp_path):
    """Names in jobs are listed, but no expressions, and no settings of steps with the same name."""
    files = {
        ".github/workflows/a.yaml": (
            "jobs: {a: {environment: live}, b: {environment: {name: eu}, steps: [{with: {environment: x}}]}, c: "
            "{environment: '${{ a }}'}}"
        ),
        ".gitlab-ci.yml": "deploy: {environment: {name: shop, url: https://shop.example}}\nbuild: {variables: {environment: y}}",
        ".circleci/config.yml": "jobs: {a: {environment: {A: b}}}\nx: [",
    }
    for path, content in files.items():
        (tmp_path / path).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / path).write_text(content)
    assert environments(tmp_path) == {"live", "eu", "shop"}
