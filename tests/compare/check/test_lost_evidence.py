"""`auditor check` exits with 3 if a change removes the evidence of an essential part, and the service still deploys."""

import shutil
from pathlib import Path
from textwrap import dedent

import pytest
from msgspec import UNSET
from msgspec.structs import replace

from auditor import api
from auditor.cli import run
from auditor.compare import Sides, compare
from tests.compare.check.clones import PAY, check, commit, edit
from tests.helpers.repositories import git

SETTINGS, RELEASE = Path("auditor.yaml"), Path(".github/workflows/release.yml")
MARKS = "signatures and SBOM ✓ → ? (evidence missing)"


@pytest.fixture(autouse=True)
def orders(tmp_path, monkeypatch):
    """Create a compliant repository without `sources`. Each commit counts as merged."""
    folder = shutil.copytree(PAY.with_name("orders"), tmp_path / "orders")
    monkeypatch.chdir(folder)
    monkeypatch.delenv("GITHUB_BASE_REF", raising=False)
    cut(SETTINGS, "sources:")
    git(folder, "init", "-q", "-b", "main")
    git(folder, "remote", "add", "origin", "https://github.com/my-org/orders.git")
    commit(folder, "begin")
    git(folder, "tag", "v1.0.0")
    return folder


def cut(path, start):
    path.write_text(path.read_text().partition(start)[0])


def configure(text):
    with SETTINGS.open("a") as file:
        file.write(f"{text}\n")


def check_files():
    return api.check(runtime=api.Runtime(offline=True))


def test_all_formats_show_the_marks_the_cause_and_the_waiver(tmp_path, capfd):
    shutil.rmtree("cluster")
    names = ("markdown", "github", "html")
    code, output = check(capfd, "--format=text", *(f"--format={name}=../{name}" for name in (*names, "json")))
    assert code == 3
    assert output.out.count("still deploys") == 1
    assert run(["report", "../json", "--format=markdown=../markdown"]) != 2
    for text in (" ".join(output.out.split()), *((tmp_path / name).read_text() for name in names)):
        assert MARKS in text
        assert "admission-policy.yaml" in text
        assert "{control: signatures.admission_policy, subjects: [" in text


@pytest.mark.parametrize(
    ("folder", "has_settings"), [("cluster", True), ("cluster", False), ("charts", True), ("migrations", True)]
)
def test_the_printed_waiver_works_after_its_merge(orders, capfd, folder, has_settings):
    if not has_settings:
        SETTINGS.unlink()
        Path(".github/CODEOWNERS").unlink()
        commit(orders, "Use no settings")
    shutil.rmtree(folder)
    code, output = check(capfd, "-v")
    assert code == 3
    assert f"`{folder}/" in output.out
    lines = (line for line in output.out.splitlines() if line.strip().startswith(("waivers:", "- {", "reason:")))
    waiver = dedent("\n".join(lines))
    git(orders, "restore", folder)
    configure(waiver.replace("REASON", "Moved").replace("REQUESTER", "ana").replace("APPROVER", "ben"))
    assert check(capfd, "--fail-on=low")[0] == (3 if has_settings else 1)  # each new waiver needs a proven review
    commit(orders, "Add the waiver")
    shutil.rmtree(folder)
    # Without the chart, the job's facts change, and only GitHub shows whether its migration needs an approval.
    code, output = check(capfd, "--fail-on=medium", "--allow-unknown=migrations.destructive_gate")
    assert code == 0, output.out
    assert "A waiver accepts this." in " ".join(output.out.split())


@pytest.mark.parametrize(
    ("subject", "approver", "is_merged"), [("*", "ana", True), ("other/*", "ben", True), ("*", "ben", False)]
)
def test_other_waivers_accept_nothing(orders, capfd, subject, approver, is_merged):
    names = f"reason: Moved, requested_by: ana, approved_by: {approver}, expires: 2040-02-01"
    configure(f"waivers: [{{control: migrations.expand_contract, subjects: ['{subject}'], {names}}}]")
    if is_merged:
        commit(orders, "Add the waiver")
    shutil.rmtree("migrations")
    assert check(capfd, "--as-of=2040-01-01T00:00:00Z")[0] == 3


def test_policies_can_move_to_a_merged_source(orders, tmp_path, capfd):
    platform = shutil.copytree("cluster", tmp_path / "platform")
    git(platform, "init", "-q", "-b", "main")
    commit(platform, "begin")
    git(orders, "-c", "protocol.file.allow=always", "submodule", "-q", "add", str(platform), "platform")
    configure("sources: {github_actions: {path: .github/workflows}, kubernetes: {manifests: [platform]}}")
    commit(orders, "Add the source")
    shutil.rmtree("cluster")
    assert check(capfd)[0] == 0


@pytest.mark.parametrize(
    "setting", ["fail_on: critical", "allow_unknown: ['rollouts.*']", "controls: {advise: ['rollouts.*']}"]
)
def test_a_loss_counts_like_an_unknown_result(orders, setting):
    configure(setting)
    commit(orders, "Relax the rules")
    shutil.rmtree("charts")
    comparison = check_files().comparison
    assert comparison.lost_evidence
    assert comparison.exit_code == 0


def test_a_proven_failure_gives_1_and_states_the_cause_once(capfd):
    Path("charts/orders/templates/rollout.yaml").unlink()
    code, output = check(capfd)
    assert code == 1
    assert "rollouts ✓ → ?" in output.out
    assert "still deploys" not in output.out


def test_moved_files_lose_nothing():
    Path("cluster").rename("k8s")
    comparison = check_files().comparison
    assert (comparison.exit_code, comparison.marks, comparison.lost_evidence) == (0, UNSET, UNSET)


def test_a_retired_service_needs_no_evidence():
    shutil.rmtree("cluster")
    cut(RELEASE, "  staging:\n")
    assert check_files().comparison.lost_evidence is UNSET
    RELEASE.unlink()
    assert check_files().comparison.exit_code == 0


def test_two_audits_differ_only_in_their_marks_and_only_with_two_tables():
    old = check_files()
    shutil.rmtree("cluster")
    new = check_files()
    comparison = compare(Sides(old, new, "old"))
    assert [mark.prerequisite for mark in comparison.marks] == ["signatures", "attestations"]
    assert (comparison.exit_code, comparison.lost_evidence) == (0, UNSET)
    assert compare(Sides(replace(old, readiness=None), new, "old")).marks is UNSET


def test_dropping_a_declared_namespace_weakens_the_audit(orders):
    configure("services: {my-org/orders: {jobs: [release.yml/deploy, release.yml/migrate], namespaces: [other]}}")
    Path(".github/CODEOWNERS").unlink()
    commit(orders, "Declare a namespace")
    edit(SETTINGS, "[other]", "[other], images: [ghcr.io/my-org/orders]")
    old = check_files()
    assert old.comparison.exit_code == 0
    edit(SETTINGS, " namespaces: [other],", "")
    assert check_files().comparison.exit_code == 1
    commit(orders, "Drop the namespace")
    (cause,) = (one for one in compare(Sides(old, check_files(), "old")).causes if one.declaration)
    assert cause.weakens
    assert "`services.my-org/orders.namespaces` was removed" in cause.text
