"""Settings of a repository on GitHub, without auditor.yaml, with a mock of GitHub."""

import json
import re
import subprocess
from contextlib import nullcontext

import pytest

from auditor.collectors import github as collector
from auditor.collectors.github_actions import collecting
from auditor.readers.http import client
from auditor.readers.http.response_store import ResponseStore
from auditor.readers.text import memo
from tests.helpers.counting import count_calls
from tests.runs.bundle.responses import reword_replay
from tests.servers.github import compliant, history, platforms
from tests.servers.github.server import GitHub

AS_OF = ("--as-of", "2026-11-24T14:30:00Z")
WORKFLOW = """
on: workflow_dispatch
jobs:
  deploy:
    runs-on: ubuntu-latest
    environment: prod
    steps:
      - run: helm upgrade pay ./chart -n prod
"""
COMMAND = "GITHUB_TOKEN=$(gh auth token -h github.com) auditor audit"


@pytest.fixture
def github(monkeypatch):
    """Return a mock that `auditor` uses instead of api.github.com."""
    options_for = collector.for_checkouts
    with GitHub(compliant.world()) as server:
        monkeypatch.setattr(
            collector,
            "for_checkouts",
            lambda *arguments: (options := options_for(*arguments)) and {**options, "api_url": server.url},
        )
        yield server


@pytest.fixture
def audit(auditor, github, tmp_path, monkeypatch):
    """Return a function that audits a clone of my-org/pay with a workflow, and returns the outcome with its report.

    It evaluates one control that needs the settings on GitHub, and one that only needs the workflow."""
    for name in ("GITHUB_TOKEN", "GH_TOKEN", "GITHUB_APP_ID", "GITHUB_APP_PRIVATE_KEY"):
        monkeypatch.delenv(name, raising=False)
    monkeypatch.setenv("XDG_CACHE_HOME", str(tmp_path / "cache"))
    folder = tmp_path / "pay"
    (folder / ".github/workflows").mkdir(parents=True)
    (folder / ".github/workflows/deploy.yml").write_text(WORKFLOW)
    set_remote(folder, "git@github.com:my-org/pay.git")
    monkeypatch.chdir(folder)

    def run(*options, **variables):
        for name, value in variables.items():
            monkeypatch.setenv(name, value)
        controls = ("--control", "duties.production_gated", "--control", "pipelines.honoured_keys")
        got = auditor("audit", *controls, "--format", "json", *AS_OF, *options)
        got.report = json.loads(got.out) if got.out else None
        return got

    run.folder = folder
    return run


def set_remote(folder, url):
    (folder / ".git").mkdir(exist_ok=True)
    (folder / ".git/HEAD").write_text("ref: refs/heads/main\n")
    (folder / ".git/config").write_text(f'[remote "origin"]\n\turl = {url}\n')


def status(got, control="duties.production_gated"):
    """Return the status of a control for the production job."""
    return next(result["status"] for result in got.report["results"] if result["control"] == control)


def gate_gap(got):
    return next(gap for gap in got.report["gaps"] if gap["kind"] == "job.gates")


def test_missing_token_does_not_change_the_exit_code(audit, github):
    """The result is unknown, with the command that answers it. No request is sent."""
    got = audit()
    assert status(got) == "unknown"
    assert gate_gap(got)["hint"] == f"Run `{COMMAND}`."
    assert (got.code, got.report["exit_code"]) == (0, 0)
    assert github.log == []


def test_exit_code_if_every_result_needs_the_settings(audit, auditor):
    """Nothing was evaluated, as with controls that only read the settings on GitHub."""
    got = auditor("audit", "--control", "duties.production_gated", "-v")
    assert got.code == 4
    assert "Exit code 4: all results need a source that is not configured" in got.out
    assert "without effect on the exit code" not in got.out


@pytest.mark.parametrize("name", ["GITHUB_TOKEN", "GH_TOKEN"])
def test_token_answers_whether_an_environment_requires_an_approval(audit, name):
    """The report lists the source as an assumption."""
    got = audit(**{name: compliant.AUDITOR})
    assert status(got) == "pass"
    assert "sources: {github: {repositories: [my-org/pay], " in "".join(each["line"] for each in got.report["assumed"])


def test_environment_without_reviewers_fails(audit, github):
    """The token reveals that nobody has to approve."""
    github.world.repositories["my-org/pay"].environments[0].reviewers.clear()
    got = audit(GITHUB_TOKEN=compliant.AUDITOR)
    assert (status(got), got.code) == ("fail", 1)


def test_missing_environment_fails(audit, github):
    """GitHub creates it without rules."""
    github.world.repositories["my-org/pay"].environments.clear()
    got = audit(GITHUB_TOKEN=compliant.AUDITOR)
    assert (status(got), got.code) == ("fail", 1)


@pytest.mark.parametrize("name", ["text", "markdown"])
def test_job_with_two_triggers_counts_once(audit, auditor, name):
    """Each trigger has its own result."""
    workflow = WORKFLOW.replace("workflow_dispatch", "[release, workflow_dispatch]")
    check = "  test: {if: github.event_name == 'release', runs-on: ubuntu-latest, steps: [{run: pytest}]}\n"
    (audit.folder / ".github/workflows/deploy.yml").write_text(workflow + check)
    (report := audit.folder.parent / "report.json").write_text((got := audit()).out)
    assert sum(result["control"] == "duties.production_gated" for result in got.report["results"]) == 2
    assert "1 job may run without an approval" in auditor("report", report, "-v", "--format", name).out


def test_environment_alone_does_not_fix_the_finding(audit, auditor, github):
    """The audit and the comparison keep their exit codes, and warn."""
    file = audit.folder / ".github/workflows/deploy.yml"
    workflow = WORKFLOW.replace("prod\n", "production\n", 1) + "        env: {KUBECONFIG: '${{ secrets.KUBE }}'}\n"
    file.write_text(workflow.replace("    environment: production\n", ""))
    before, after = audit.folder.parent / "before.json", audit.folder.parent / "after.json"
    before.write_text(audit().out)
    file.write_text(workflow)
    after.write_text((got := audit()).out)
    assert (status(got), got.code) == ("unknown", 0)
    screen, text = (" ".join(auditor("report", after, *options).out.split()) for options in ((), ("-v",)))
    assert "Not read: GitHub settings (set GITHUB_TOKEN)" in screen
    assert COMMAND in text
    assert ": 1 job may run without an approval, because the settings on GitHub were not read." in text
    details = " ".join(auditor("explain", "duties.production_gated", "deploy", "--report", after).out.split())
    assert all(part in details for part in ("only production branches", "gh secret list", COMMAND))
    for name in ("text", "markdown"):
        compared = auditor("diff", before, after, "--format", name)
        assert compared.code == 3
        assert "1 finding is now unknown, not fixed" in compared.out
        assert "Weaker rules" not in compared.out


@pytest.mark.parametrize("text", ["", "services: {my-org/pay: {jobs: [deploy.yml/deploy]}}\n"])
def test_check_of_an_added_environment_needs_github(audit, auditor, monkeypatch, text):
    if text:
        (audit.folder / "auditor.yaml").write_text(text)
    file = audit.folder / ".github/workflows/deploy.yml"
    file.write_text(WORKFLOW.replace("    environment: prod\n", ""))
    for words in (["init", "-q"], ["add", "."], ["commit", "-qm", "Deploy"]):
        subprocess.run(["git", "-c", "user.name=A", "-c", "user.email=a@example.com", *words], check=True)
    file.write_text(WORKFLOW)
    check = ("check", "--base", "main", "--control", "duties.production_gated", *AS_OF)
    got = auditor(*check)
    assert (got.code, "NOT VERIFIED" in got.out) == (3, True)
    assert auditor(*check, "--allow-unknown").code == 0
    monkeypatch.setenv("GITHUB_TOKEN", compliant.AUDITOR)
    auditor("collect", "-o", evidence := audit.folder.parent / "evidence.json", *AS_OF)
    got = auditor(*check, "--evidence", evidence)
    assert (got.code, "1 fixed finding" in got.out) == (0, True), got.out


def test_offline_ignores_the_token(audit, github):
    got = audit("--offline", GITHUB_TOKEN=compliant.AUDITOR)
    assert (status(got), got.code, github.log) == ("unknown", 0, [])


def test_replay_without_a_token_gives_the_same_report(audit, github, tmp_path, monkeypatch):
    first = audit("--record", tmp_path / "responses", GITHUB_TOKEN=compliant.AUDITOR)
    monkeypatch.delenv("GITHUB_TOKEN")
    requests = len(github.log)
    assert audit("--replay", tmp_path / "responses").out == first.out
    assert len(github.log) == requests


def test_token_without_permissions_does_not_change_the_exit_code(audit, github):
    """Otherwise, an audit with a token could fail although the same audit without a token passes."""
    github.world.tokens[compliant.AUDITOR].permissions = {"metadata": "read", "contents": "read"}
    got = audit(GITHUB_TOKEN=compliant.AUDITOR)
    assert (status(got), got.code) == ("unknown", 0)
    assert "Actions: read" in gate_gap(got)["hint"]


def test_rejected_token_is_a_note(audit):
    """The files are evaluated as without a token."""
    got = audit(GITHUB_TOKEN="ghp_wrong")
    assert (status(got), got.code) == ("unknown", 0)
    assert "GitHub rejected the credentials in GITHUB_TOKEN. The settings of the repository were not read." in got.err
    assert not [each for each in got.report["assumed"] if each["what"].startswith("sources.")]


def test_renamed_repository(audit, github):
    """GitHub returns its current name, so the audit uses it and says how to update the remote."""
    expected = status(audit(GITHUB_TOKEN=compliant.AUDITOR))
    github.world.renamed["my-org/payments"] = "my-org/pay"
    set_remote(audit.folder, "https://github.com/my-org/payments.git")
    got = audit(GITHUB_TOKEN=compliant.AUDITOR)
    assert (status(got), "my-org/payments" in got.report["containers"]) == (expected, False)
    assert "`git remote set-url origin https://github.com/my-org/pay`" in got.err


def test_configuration_names_the_missing_source(audit, github):
    """With auditor.yaml, the token alone has no effect."""
    (audit.folder / "auditor.yaml").write_text("sources: {github_actions: {}}\n")
    got = audit(GITHUB_TOKEN=compliant.AUDITOR)
    assert (status(got), got.code, github.log) == ("unknown", 0, [])
    assert "`github: {repositories: [my-org/pay]}` to `sources` in auditor.yaml" in gate_gap(got)["hint"]


def test_configured_source_without_access_changes_the_exit_code(audit, github):
    """Whoever configures GitHub relies on its settings."""
    github.world.tokens[compliant.AUDITOR].permissions = {"metadata": "read", "contents": "read"}
    (audit.folder / "auditor.yaml").write_text(
        f"sources:\n  github_actions: {{}}\n  github: {{repositories: [my-org/pay], api_url: '{github.url}'}}\n"
    )
    got = audit(GITHUB_TOKEN=compliant.AUDITOR)
    assert (status(got), got.code) == ("unknown", 3)


@pytest.mark.parametrize("remote", ["", "gitlab.com/my-org/pay", "github.example.com/my-org/pay", "github.com/a/b/c"])
def test_other_remotes_are_not_read(remote, tmp_path, monkeypatch):
    """The token is sent to github.com only."""
    monkeypatch.setenv("GITHUB_TOKEN", compliant.AUDITOR)
    assert collector.for_checkouts([remote], ResponseStore(tmp_path)) is None
    assert collector.for_checkouts(["github.com/my-org/pay"], ResponseStore(tmp_path)) == {
        "repositories": ["my-org/pay"]
    }


def test_a_token_reads_the_settings_of_all_checkouts_in_a_folder(audit, tmp_path, monkeypatch):
    """The report of the parent folder suggests the token as well."""
    monkeypatch.chdir(tmp_path)
    assert status(audit()) == "unknown"
    assert status(audit(GITHUB_TOKEN=compliant.AUDITOR)) == "pass"


def test_a_called_workflow_is_analyzed_once_and_remains_a_source(audit, github, monkeypatch):
    """The files of other repositories are read while the scope is assumed."""
    called = WORKFLOW.replace("workflow_dispatch", "workflow_call").encode()
    history.repository(github.world, "vendor/ci", {".github/workflows/deploy.yml": called}, private=False)
    caller = "on: workflow_dispatch\njobs: {call: {uses: vendor/ci/.github/workflows/deploy.yml@main}}\n"
    (audit.folder / ".github/workflows/deploy.yml").write_text(caller)
    analyzed = count_calls(monkeypatch, collecting, "analyze_jobs")
    shared = audit(GITHUB_TOKEN=compliant.AUDITOR).report
    assert analyzed.total() == 1
    assert any(source["uri"].startswith("vendor/ci@") for source in shared["sources"].values())
    monkeypatch.setattr(memo, "share_caches", nullcontext)
    assert audit().report == shared


@pytest.mark.parametrize("has_token", [True, False])
def test_an_answer_in_a_new_file_does_not_silently_end_reading_github(audit, github, has_token):
    (audit.folder / "auditor.yaml").write_text("scope: {production: {jobs: [deploy.yml/deploy]}}\n")
    got = audit(**({"GITHUB_TOKEN": compliant.AUDITOR} if has_token else {}))
    assert ("The settings on GitHub are not read" in got.err) is has_token
    assert github.log == []


DECLARATIONS = [
    "services: {my-org/pay: {jobs: [deploy.yml/deploy]}}\n",
    "process: gated\n",
    "organization: my-org\nprocess: gated\nfail_on: high\n",
    "process: gated\nscope: {production: {environments: [prod]}}\n",
]


@pytest.mark.parametrize("text", DECLARATIONS)
def test_file_with_declarations_and_without_sources_reads_github(audit, text):
    (audit.folder / "auditor.yaml").write_text(text)
    got = audit()
    assert (status(got), got.code, gate_gap(got)["hint"]) == ("unknown", 0, f"Run `{COMMAND}`.")
    got = audit(GITHUB_TOKEN=compliant.AUDITOR)
    assert (status(got), got.err) == ("pass", "")


@pytest.mark.parametrize("text", ["organization: my-org\n", "fail_on: high\n"])
def test_file_with_only_other_keys_does_not_read_github(audit, github, text):
    (audit.folder / "auditor.yaml").write_text(text)
    assert "The settings on GitHub are not read" in audit(GITHUB_TOKEN=compliant.AUDITOR).err
    assert github.log == []


@pytest.mark.parametrize("token", [compliant.AUDITOR, "ghp_wrong"])
def test_exit_codes_with_only_declarations_do_not_depend_on_the_token(audit, auditor, github, token):
    github.world.tokens[compliant.AUDITOR].permissions = {"metadata": "read", "contents": "read"}
    (audit.folder / "auditor.yaml").write_text(DECLARATIONS[0])
    got = audit(GITHUB_TOKEN=token)
    assert (status(got), got.code) == ("unknown", 0)
    assert auditor("doctor").code == 0


def test_doctor_with_only_declarations_requires_a_token_and_no_source(audit, auditor):
    (audit.folder / "auditor.yaml").write_text(DECLARATIONS[0])
    got = auditor("doctor")
    assert "the settings on GitHub. Set GITHUB_TOKEN." in got.out
    assert "personal-access-tokens/new" in got.out
    assert "sources.github " not in got.out


def test_bundle_with_only_declarations_is_verified(audit, auditor, tmp_path, monkeypatch):
    """The stored file does not name GitHub, but the responses are still compared with the evidence."""
    (audit.folder / "auditor.yaml").write_text(DECLARATIONS[0])
    monkeypatch.setenv("GITHUB_TOKEN", compliant.AUDITOR)
    auditor("audit", "--store", store := tmp_path / "store", *AS_OF)
    exported = auditor("export", "--store", store, "-o", bundle := tmp_path / "bundle.zip")
    assert exported.code == 0, exported.err
    got = auditor("verify", bundle)
    assert "The recorded responses of 1 run match" in " ".join(got.out.split()), got.out + got.err


@pytest.mark.slow
@pytest.mark.parametrize("has_failed", [False, True])
def test_gaps_of_a_detected_server_are_verified_in_other_words(
    audit, auditor, github, tmp_path, monkeypatch, has_failed
):
    """A failed request has no recorded response, so the replay has its gap too."""
    (audit.folder / "auditor.yaml").write_text(DECLARATIONS[0])
    github.world.tokens[compliant.AUDITOR].permissions = {"metadata": "read", "contents": "read"}
    if has_failed:
        monkeypatch.setattr(client, "_pause", lambda _: 0)
        github.order("/repos/my-org/pay/environments", status=502, times=100)
    monkeypatch.setenv("GITHUB_TOKEN", compliant.AUDITOR)
    auditor("audit", "--store", store := tmp_path / "store", *AS_OF)
    auditor("export", "--store", store, "-o", bundle := tmp_path / "bundle.zip")
    reword_replay(monkeypatch)
    output = " ".join(auditor("verify", bundle).out.split())
    assert "The recorded responses of 1 run match" in output
    assert "a part was not compared" not in output


@pytest.fixture
def collect_without_workflows(audit, auditor, monkeypatch):
    """Return a function that returns the evidence of a clone that has no files to evaluate."""
    (audit.folder / ".github/workflows/deploy.yml").unlink()
    monkeypatch.setenv("GITHUB_TOKEN", compliant.AUDITOR)
    return lambda: json.loads(auditor("collect", "-o", "-", *AS_OF).out)


def test_declared_platform_reads_github_without_workflows(collect_without_workflows, audit, auditor):
    (audit.folder / "auditor.yaml").write_text("services: {my-org/*: {deployed_by: Vercel}}\n")
    assert collect_without_workflows()["assessable"]["implementation"] == ["github"]
    got = auditor("doctor")
    assert (got.code, re.findall(r"github_actions|gocdnext|the pipelines", got.out)) == (0, []), got.out


def test_repository_without_workflows_and_records_needs_one_request(collect_without_workflows, github):
    github.world.repositories["my-org/pay"].deployments.clear()
    assert not any(collect_without_workflows()["assessable"].values())
    assert len(github.log) == 1


def test_records_of_previews_do_not_add_the_settings(collect_without_workflows, github):
    """Otherwise, the branch rules would change the exit code of a repository that nothing deploys."""
    pay = github.world.repositories["my-org/pay"]
    pay.deployments.clear()
    platforms.vercel(pay, "2026-11-20T10:00:00Z", stage="Preview")
    assert not any(collect_without_workflows()["assessable"].values())
    assert len(github.log) > 1


@pytest.mark.parametrize("text", ["", "process: reviewed\n"])
def test_recorded_platform_makes_a_repository_without_workflows_a_service(
    collect_without_workflows, audit, github, text
):
    if text:
        (audit.folder / "auditor.yaml").write_text(text)
    pay = github.world.repositories["my-org/pay"]
    pay.deployments.clear()
    platforms.vercel(pay, "2026-11-20T10:00:00Z")
    [system] = collect_without_workflows()["service"]["my-org/pay"]["deployed_by"]
    assert (system["name"], system["basis"]) == ("vercel[bot]", "observed")
