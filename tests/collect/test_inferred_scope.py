"""An `auditor.yaml` that declares neither sources nor production keeps the inferred scope."""

import pytest

from auditor import evidence
from auditor.cli import run
from tests import auditing
from tests.compare.check.clones import commit, edit
from tests.helpers.repositories import git
from tests.helpers.workflows import job, step, write


@pytest.mark.parametrize(
    ("text", "namespaces"),
    [
        ("waivers: []", ["shop-prod"]),
        ("scope: {hotfix_labels: [urgent]}", ["shop-prod"]),
        ("scope: {production: {jobs: [main.yml/other]}}", ["shop-prod"]),
        ("scope: {production: {excluded_jobs: [main.yml/other]}}", ["shop-prod"]),
        ("scope: {production: {images: []}}", ["shop-prod"]),
        ("scope: {production: {secrets: [KEY], branches: [live]}}", ["shop-prod"]),
        ("scope: {production: {environments: [live]}}", ["prod", "production"]),
        ("sources: {github_actions: {path: .github/workflows}}", ["prod", "production"]),
    ],
)
def test_scope_is_inferred_unless_the_file_declares_it_or_its_sources(tmp_path, text, namespaces):
    write(tmp_path, {"ship": job(step("kubectl -n shop-prod apply -f k8s", "KUBECONFIG"))})
    (tmp_path / "auditor.yaml").write_text(text)
    assert auditing.collect(tmp_path).scope.production.namespaces == namespaces


SHIP = job(step("kubectl -n shop-prod apply -f k8s", "KUBECONFIG"))
JOBS = {"ship": SHIP, "other": job(step("zork frob", "ZORK_TOKEN"))}
ANSWER = "scope: {production: {excluded_jobs: [main.yml/other]}}"
IMAGES = "scope: {production: {images: [ghcr.io/my-org/web]}}"
CHECK = ["check", "--offline", "--base", "HEAD", "--as-of", auditing.AS_OF]


def test_declared_settings_are_kept_and_not_listed_as_assumptions(tmp_path):
    write(tmp_path, JOBS)
    (tmp_path / "auditor.yaml").write_text("scope: {production: {images: [web], secrets: [KEY], branches: [live]}}")
    document = auditing.collect(tmp_path)
    production = document.scope.production
    assert (production.images, production.secrets, production.branches) == (["web"], ["KEY"], ["live"])
    assumed = {each.what for each in document.assumed if each.what.startswith("scope.")}
    assert assumed == {"scope.production.namespaces", "scope.production.environments"}


@pytest.mark.parametrize("key", ["jobs", "excluded_jobs"])
def test_an_answer_changes_only_the_results_of_its_job(tmp_path, key):
    def list_others():
        return {row: status for row, status in auditing.statuses(auditing.audit(tmp_path)).items() if "/ship" in row[2]}

    write(tmp_path, JOBS)
    before = list_others()
    (tmp_path / "auditor.yaml").write_text(ANSWER.replace("excluded_jobs", key))
    assert list_others() == before != {}


def test_a_job_with_an_inferred_target_can_be_excluded(tmp_path):
    write(tmp_path, {"other": job(step("kubectl -n shop apply -f k8s", "KUBECONFIG"))})
    assert auditing.collect(tmp_path).scope.production.namespaces == ["shop"]
    (tmp_path / "auditor.yaml").write_text(ANSWER)
    assert "duties.production_gated" not in auditing.controls_with(auditing.audit(tmp_path), "fail")


def begin(folder, monkeypatch, text):
    """Commit a repository with one production job. `text`: its `auditor.yaml`, "" for none."""
    write(folder, JOBS)
    if text:
        (folder / "auditor.yaml").write_text(text)
    git(folder, "init", "-q", "-b", "main")
    git(folder, "remote", "add", "origin", "https://github.com/my-org/shop.git")
    commit(folder, "begin")
    monkeypatch.chdir(folder)


@pytest.mark.parametrize("before", ["", "waivers: []", ANSWER])
@pytest.mark.parametrize("after", ["waivers: []", ANSWER, ANSWER.replace("other", "late")])
def test_a_change_of_the_file_does_not_hide_a_new_finding(tmp_path, monkeypatch, capfd, before, after):
    begin(tmp_path, monkeypatch, before)
    (tmp_path / "auditor.yaml").write_text(after)
    write(tmp_path, JOBS | {"late": SHIP})
    assert run([*CHECK, "--control", "duties.production_gated"]) == 1
    assert "duties.production_gated" in capfd.readouterr().out


@pytest.mark.parametrize("text", ["waivers: []", ANSWER])
def test_a_renamed_namespace_does_not_hide_a_new_finding(tmp_path, monkeypatch, capfd, text):
    write(tmp_path, {"old": job(step("kubectl -n shop apply -f k8s", "KUBECONFIG"))}, file="old")
    monkeypatch.setitem(JOBS, "ship", job(step("echo", "")))
    begin(tmp_path, monkeypatch, text)
    edit(tmp_path / ".github/workflows/old.yml", "-n shop", "-n shop-prod")
    write(tmp_path, {"late": job(step("kubectl -n shop apply -f k8s", "OTHER_KUBECONFIG"))}, "pull_request", "late")
    assert run([*CHECK, "--control", "duties.production_gated"]) == 1
    assert "late" in capfd.readouterr().out


@pytest.mark.parametrize(
    ("audited", "checked", "code"),
    [
        ("", "waivers: []", 1),
        (ANSWER, ANSWER, 1),
        ("waivers: []", ANSWER, 2),
        (IMAGES, IMAGES, 1),
        (IMAGES, "waivers: []", 2),
        ("", IMAGES, 2),
    ],
)
def test_evidence_with_an_inferred_scope_must_have_the_same_answers(tmp_path, monkeypatch, audited, checked, code):
    folder = tmp_path / "shop"
    begin(folder, monkeypatch, audited)
    (tmp_path / "evidence.json").write_bytes(evidence.encode(auditing.collect(folder)))
    if checked != audited:
        (folder / "auditor.yaml").write_text(checked)
        commit(folder, "configure")
    write(folder, JOBS | {"late": job(step("kubectl -n pay-prod apply -f k8s", "KUBECONFIG"))})
    assert run([*CHECK, "--evidence", "../evidence.json"]) == code
