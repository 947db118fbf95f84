"""`auditor check` in a Git repository."""

import json
import os
import shutil

import pytest

from auditor.cli import run
from tests.compare.check.clones import (
    GATE,
    HARMLESS,
    check,
    commit,
    edit,
    init_for_files,
    pay,  # noqa: F401 (fixtures)
    weaken,
)
from tests.helpers.repositories import git

# ruff: noqa: F811

JOB = """  restart-prod:
    stage: deploy
    needs: [deploy-prod]
    secrets: [PROD_KUBECONFIG]
    uses: ghcr.io/klinux/gocdnext-plugin-kubectl@sha256:0d4bd7a7a9d4ad8ac5e1de0f9c3b1a2e7f6c5d4b3a29181706f5e4d3c2b1a090
    with: {kubeconfig: "${{ PROD_KUBECONFIG }}", command: rollout restart deployment/worker --namespace prod}
"""


def test_harmless_change_has_no_differences(pay, capfd):
    (pay / "README.md").write_text("# pay\n")
    code, output = check(capfd)
    assert code == 0
    assert output.out.startswith(HARMLESS)


@pytest.mark.parametrize("committed", [False, True])
def test_fewer_approvals_are_reported_with_their_line(pay, capfd, committed):
    weaken(pay)
    if committed:
        commit(pay, "weaker")
    code, output = check(capfd, *(["--head", "work"] if committed else []))
    assert code == 1
    assert "duties.gate_quorum   new finding" in output.out
    assert f"{GATE}:22\n    - required: 3\n    + required: 1\n" in output.out


def test_findings_of_the_base_are_unchanged(pay, capfd):
    git(pay, "switch", "-q", "main")
    weaken(pay)
    commit(pay, "weaker")
    git(pay, "switch", "-q", "-c", "later")
    (pay / "README.md").write_text("# pay\n")
    code, output = check(capfd, "-v")
    assert code == 0
    assert "Unchanged: " in output.out


def test_renamed_job_has_no_differences(pay, capfd):
    """gocdnext 0.93 does not show whether authors can approve, so this result is always unknown."""
    edit(pay / GATE, "deploy-prod", "ship")
    code, output = check(capfd)
    assert (code, output.out.startswith(HARMLESS)) == (0, True)


def test_new_job_with_an_unknown_result_cannot_be_decided(pay, capfd):
    """gocdnext 0.93 does not show whether authors can approve, so this result is always unknown."""
    edit(pay / GATE, "  watch-canary:\n", JOB + "  watch-canary:\n")
    code, output = check(capfd)
    assert (code, "The check cannot decide" in output.out) == (3, True)


def test_extended_allow_unknown_is_reported(pay, capfd):
    git(pay, "switch", "-q", "main")
    init_for_files()
    commit(pay, "declare")
    git(pay, "switch", "-q", "-c", "later")
    edit(pay / "auditor.yaml", "allow_unknown: [", "allow_unknown: [duties.gate_quorum, ")
    assert "`allow_unknown` accepts unknown results of duties.gate_quorum" in check(capfd)[1].out


def test_rules_of_the_base_apply(pay, capfd):
    git(pay, "switch", "-q", "main")
    init_for_files()
    commit(pay, "declare")
    git(pay, "switch", "-q", "-c", "later")
    weaken(pay)
    with (pay / "auditor.yaml").open("a") as file:
        file.write("controls: {ignore: [duties.gate_quorum]}\n")
    code, output = check(capfd)
    assert code == 1
    assert "duties.gate_quorum   new finding" in output.out
    assert "duties.gate_quorum: no longer evaluated" in output.out


def test_invalid_new_rules_are_reported(pay, capfd):
    git(pay, "switch", "-q", "main")
    init_for_files()
    commit(pay, "declare")
    git(pay, "switch", "-q", "-c", "later")
    with (pay / "auditor.yaml").open("a") as file:
        file.write("nonsense: [\n")
    code, output = check(capfd)
    assert code == 1
    assert "auditor.yaml can no longer be loaded" in output.out
    assert str(pay.parent) not in output.out


def test_new_rules_apply_if_the_base_is_invalid(pay, capfd):
    git(pay, "switch", "-q", "main")
    init_for_files()
    sound = (pay / "auditor.yaml").read_text()
    (pay / "auditor.yaml").write_text("nonsense: [\n")
    commit(pay, "break")
    git(pay, "switch", "-q", "-c", "later")
    (pay / "auditor.yaml").write_text(sound)
    code, output = check(capfd)
    assert code == 3
    assert "because the previous one is invalid" in output.out


def test_missing_base_causes_an_error(pay, capfd, tmp_path, monkeypatch):
    assert check(capfd, "--base", "nowhere")[0] == 2
    git(pay, "switch", "-q", "--orphan", "unborn")
    code, output = check(capfd)
    assert (code, "Create a first commit." in output.err) == (2, True)
    monkeypatch.chdir(tmp_path)
    code, output = check(capfd)
    assert (code, "not a Git repository" in output.err) == (2, True)


def test_ignored_files_are_not_evaluated(pay, capfd):
    (pay / ".gitignore").write_text("out/\n")
    shutil.copytree(pay / ".gocdnext", pay / "out/.gocdnext")
    weaken(pay / "out")
    assert check(capfd)[0] == 0


def test_missing_target_branch_causes_an_error(pay, capfd, monkeypatch):
    """Without it, a comparison with another branch would pass."""
    weaken(pay)
    commit(pay, "weaker")
    monkeypatch.setenv("GITHUB_BASE_REF", "release/2")
    code, output = check(capfd)
    assert (code, "The target branch `release/2` is not in this clone." in output.err) == (2, True)


def test_a_merge_queue_is_compared_with_its_own_branch(pay, capfd, monkeypatch, tmp_path_factory):
    """GitHub sets no `GITHUB_BASE_REF` for `merge_group`."""
    weaken(pay)
    commit(pay, "weaker")
    git(pay, "branch", "release/1", "HEAD~")
    git(pay, "branch", "release/2")
    event = tmp_path_factory.mktemp("event") / "event.json"
    monkeypatch.setenv("GITHUB_ACTIONS", "true")
    monkeypatch.setenv("GITHUB_EVENT_PATH", str(event))
    for branch, code in (("release/1", 1), ("release/2", 0)):
        event.write_text(f'{{"merge_group": {{"base_ref": "refs/heads/{branch}"}}}}')
        assert check(capfd)[0] == code


def test_change_without_new_timestamp_is_detected(pay, capfd):
    """The Git index is only reliable for files that are older than the index."""
    path = pay / GATE
    git(pay, "status")
    state = path.stat()
    edit(path, "required: 3", "required: 1")
    os.utime(path, ns=(state.st_atime_ns, state.st_mtime_ns))
    index = pay / ".git/index"
    os.utime(index, ns=(state.st_atime_ns, state.st_mtime_ns))
    assert check(capfd)[0] == 1


def test_check_does_not_change_files(pay, capfd):
    """The copies of both sides contain links to the files in the work tree."""
    init_for_files()
    commit(pay, "declare")
    before = {path: path.read_bytes() for path in pay.rglob("*") if path.is_file() and ".git" not in path.parts}
    check(capfd)
    assert {path: path.read_bytes() for path in before} == before


@pytest.mark.parametrize(
    ("file", "old", "new", "code"),
    [
        ("auditor.yaml", "ben: 2020-10-31, ", "", 1),
        ("leavers.csv", "kim,2020-10-31\n", "", 1),
        ("leavers.csv", "kim,2020", "kim,2062", 1),
        ("leavers.csv", "kim,2020", "kim,2021", 1),
        ("leavers.csv", "kim,", "noa,2020-10-31\nkim,", 0),
    ],
)
def test_dropping_a_leaver_weakens_the_audit(pay, capfd, file, old, new, code):
    git(pay, "switch", "-q", "main")
    scope = "scope: {leavers: {ben: 2020-10-31, max: 2020-10-31}, leavers_file: leavers.csv}"
    (pay / "auditor.yaml").write_text(f"organization: my-org\n{scope}\nsources: {{gocdnext: {{path: .gocdnext}}}}\n")
    next(pay.rglob("CODEOWNERS")).unlink()
    (pay / "leavers.csv").write_text("Login,Last day\nkim,2020-10-31\nlee,2020-10-31\n")
    commit(pay, "declare")
    git(pay, "switch", "-q", "-c", "later")
    edit(pay / file, old, new)
    actual, output = check(capfd)
    assert (actual, "access.leavers_removed" in output.out) == (code, bool(code))


def test_each_relaxation_belongs_to_its_file(pay, capfd):
    git(pay, "switch", "-q", "main")
    weaken(pay)
    commit(pay, "weaker")
    git(pay, "switch", "-q", "-c", "later")
    init_for_files()
    assert run(["baseline", "--offline"]) == 0
    edit(pay / "auditor.yaml", "fail_on: high", "fail_on: critical")
    capfd.readouterr()
    settings = json.loads(check(capfd, "--format", "json")[1].out)["comparison"]["settings"]
    relaxed = {setting["file"]: setting["switches_off"] for setting in settings}
    assert "`fail_on` changes from high to critical" in relaxed["auditor.yaml"]
    assert relaxed["auditor-baseline.yaml"]
    assert all(text.endswith("in the baseline") for text in relaxed["auditor-baseline.yaml"])
    assert not any(text.endswith("in the baseline") for text in relaxed["auditor.yaml"])
    output = check(capfd)[1].out
    assert "`auditor.yaml` relaxes the audit" in output
    assert "`auditor-baseline.yaml` relaxes the audit" in output
