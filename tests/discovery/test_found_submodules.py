"""A submodule that is not checked out affects clusters only if it may contain manifests or charts."""

from pathlib import Path

import pytest

from tests import auditing
from tests.collect.resolve.scope.repositories import GIT, OWNERS, deployment
from tests.discovery.trees import tree

CONTROL = "digests.workloads_by_digest"


def statuses(folder: Path, path: str, url: str) -> set[str]:
    """Return the results for a repository with a production workload and an empty submodule."""
    modules = f'[submodule "{path}"]\n\tpath = {path}\n\turl = {url}\n'
    image = f"ghcr.io/my-org/web@sha256:{'a' * 64}"
    workload = deployment("production").replace("ghcr.io/my-org/web:v1", image)
    tree(folder, **{"k/web.yaml": workload, ".gitmodules": modules, **GIT, **OWNERS})
    (folder / path).mkdir(parents=True)
    report = auditing.audit(folder)
    return {result.status for result in report.results if result.control == CONTROL}


@pytest.mark.parametrize(
    ("path", "url"),
    [
        ("website/themes/docsy", "../docsy"),
        ("vendor/zlib", "https://github.com/my-org/zlib"),
        ("docs/wiki", "git@github.com:my-org/app.wiki.git"),
        ("proto", "https://github.com/my-org/proto.git"),
        ("src/third_party/json", "../json"),
    ],
)
def test_a_submodule_with_other_content(tmp_path: Path, path: str, url: str) -> None:
    """A theme or library does not make the results of the cluster unknown."""
    assert statuses(tmp_path, path, url) == {"pass"}


@pytest.mark.parametrize(
    ("path", "url"),
    [
        ("deploy", "../deploy"),
        ("shared", "https://github.com/my-org/k8s-manifests"),
        ("clusters/production", "../x"),
        ("infrastructure", "../x"),
        ("x", "git@github.com:my-org/gitops.git"),
    ],
)
def test_a_submodule_with_manifests(tmp_path: Path, path: str, url: str) -> None:
    """Missing manifests still make the results unknown."""
    assert "unknown" in statuses(tmp_path, path, url)


@pytest.mark.parametrize("owner", ["git@github.com:my-platform", "https://git.infra.example/shop"])
@pytest.mark.parametrize(("name", "is_unknown"), [("core", False), ("platform", True), ("k8s/shop", True)])
def test_the_owner_of_a_submodule_does_not_show_its_content(tmp_path, monkeypatch, owner, name, is_unknown):
    monkeypatch.setitem(GIT, ".git/config", f'[remote "origin"]\n\turl = {owner}/app.git\n')
    (tmp_path / "auditor.yaml").write_text("scope: {production: {images: [ghcr.io/my-org/web]}}")
    assert ("unknown" in statuses(tmp_path, "x", f"{owner}/{name}.git")) == is_unknown


@pytest.mark.parametrize(
    ("path", "status"),
    [
        ("tests/suite", "not_applicable"),
        ("docs/notes", "not_applicable"),
        ("be-config", "not_applicable"),
        ("backend", "unknown"),
        ("services/user-profile", "unknown"),
        ("config-service", "unknown"),
    ],
)
def test_a_submodule_with_tests_contains_no_migrations(tmp_path: Path, path: str, status: str) -> None:
    modules = f'[submodule "{path}"]\n\tpath = {path}\n\turl = ../other\n'
    tree(tmp_path, **{".gitmodules": modules, **GIT, **OWNERS})
    (tmp_path / path).mkdir(parents=True)
    results = auditing.audit(tmp_path).results
    assert {result.status for result in results if result.control == "migrations.expand_contract"} == {status}


@pytest.mark.parametrize(
    ("path", "branch", "status"),
    [
        ("api/formats", "gh-pages", "not_applicable"),
        ("api/json-schemas", "main", "not_applicable"),
        ("api/formats", "main", "unknown"),
        ("api/schemas", "main", "unknown"),
        ("json-schema-service", "main", "unknown"),
    ],
)
def test_published_documents_contain_no_migrations(tmp_path: Path, path: str, branch: str, status: str) -> None:
    modules = f'[submodule "other"]\n\tpath = {path}\n\turl = ../other\n\tbranch = {branch}\n'
    tree(tmp_path, **{".gitmodules": modules, **GIT, **OWNERS})
    (tmp_path / path).mkdir(parents=True)
    results = auditing.audit(tmp_path).results
    assert {result.status for result in results if result.control == "migrations.expand_contract"} == {status}
