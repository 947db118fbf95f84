"""Only an official run changes the team's store."""

import json
import shutil

import pytest

from auditor.runs.store import Store
from tests.api.shop import SHOP
from tests.safety.team import CONFIG, DEPLOY, EXPOSED_SECRET


def list_old_files(team):
    """Save a run from 100 days ago and two recent ones, and return their files without the cache."""
    team.keep_runs(", keep: 400d")
    for days in (100, 2, 1):
        team.audit_in_job(days_ago=days)
    assert team.count_runs() == 3
    return {path for path in team.hash_store() if not path.startswith("cache")}


def audit_on_a_branch(team, *arguments, **variables):
    team.commit("fix")
    return team.audit_in_job(*arguments, event="workflow_dispatch", **variables)


@pytest.mark.parametrize(
    ("audit", "reason"),
    [
        (lambda team, **more: team.audit(**more), "only a job on the default branch saves runs, and no job is named"),
        (lambda team, **more: team.audit("--store", f"{team.store}/", **more), "only a job on the default branch"),
        (audit_on_a_branch, "the job runs for `fix`, and not for the default branch `main`"),
        (lambda team, **more: team.audit_in_job(**more), f"`{DEPLOY}` was changed without a commit"),
    ],
    ids=["laptop", "laptop with --store", "workflow on a branch", "job with an edit"],
)
def test_unmerged_fix_is_compared_but_not_saved_cached_or_announced(team, start_host, audit, reason):
    webhook = start_host(200)
    team.append(DEPLOY, EXPOSED_SECRET)
    team.keep_runs()
    team.audit_in_job(days_ago=1)
    before = team.hash_store()
    team.replace(DEPLOY, EXPOSED_SECRET, "")
    outcome = audit(team, AUDITOR_FORMAT="json", AUDITOR_NOTIFY_URL=webhook.url)
    assert (team.hash_store(), webhook.requests) == (before, [])
    assert reason in " ".join(outcome.err.split())
    assert (outcome.code == 2) == ("without a commit" in reason)  # or else no one notices that the nights are missing
    differences = json.loads(outcome.out)["comparison"]["differences"]
    assert "credentials.not_on_argv" in {each["control"] for each in differences}


@pytest.mark.helm
@pytest.mark.parametrize("path", ["chart/values.yaml", "chart/templates/_names.tpl"])
def test_job_with_an_uncommitted_input_of_a_chart_is_not_saved(team, path):
    for name, text in (SHOP | {"chart/values.yaml": "tag: latest\n"}).items():
        team.write(name, text)
    team.add_source("helm: {charts: [{path: chart}]}")
    team.keep_runs()
    team.write(path, "tag: v1\n" if path.endswith(".yaml") else "")
    outcome = team.audit_in_job()
    assert (outcome.code, team.count_runs(), f"`{path}` was" in outcome.err) == (2, 0, True)


def test_laptop_on_a_clean_default_branch_creates_no_store(team):
    team.keep_runs()
    team.audit()
    assert not team.store.exists()


def test_store_with_official_runs_belongs_to_the_team_in_any_place(team):
    team.audit_in_job("--store", team.store)
    before = team.hash_store()
    team.audit("--store", team.store)
    assert (team.count_runs(), team.hash_store()) == (1, before)


def test_workflow_on_a_branch_does_not_start_the_store_of_the_artifact(team):
    audit_on_a_branch(team, AUDITOR_STORE=str(team.home / "audit-runs"))
    assert not (team.home / "audit-runs").exists()


def test_personal_store_and_cron_job_save_their_runs(team):
    team.keep_runs()
    team.audit(AUDITOR_JOB_NAME="nightly")
    team.append(DEPLOY, EXPOSED_SECRET)
    for _ in range(2):
        team.audit("--store", team.home / "mine")
    assert (team.count_runs(), team.count_runs(team.home / "mine")) == (1, 2)
    assert [Store(str(store)).run(1).provenance.official for store in (team.store, team.home / "mine")] == [True, False]


def test_uncommitted_keep_deletes_nothing_in_an_audit_or_with_prune(team):
    before = list_old_files(team)
    team.replace(CONFIG, "400d", "30d")
    team.audit()
    assert team.run("store", "prune").code == 0
    assert before <= team.hash_store().keys()


def test_variable_ci_deletes_nothing_from_a_copy_without_git(team):
    list_old_files(team)
    before = team.hash_store()
    team.replace(CONFIG, "400d", "30d")
    shutil.rmtree(team.folder / ".git")
    outcome = team.audit(CI="true")
    assert (outcome.code, "set AUDITOR_JOB_NAME" in outcome.err, team.hash_store()) == (2, True, before)
    assert [team.audit(*options, CI="true").code for options in (["--no-store"], ["--control", "duties.*"])] == [1, 1]


@pytest.mark.parametrize("name", [None, "nightly"], ids=["never had a name", "lost its name"])
def test_cron_job_that_stops_saving_fails_and_other_accounts_do_not(team, name):
    team.audit("--offline", "--store", team.store, LOGNAME="cron", AUDITOR_JOB_NAME=name)
    team.keep_runs()
    codes = [team.audit("--offline", "--quiet", LOGNAME=account).code for account in ("cron", "ada")]
    assert (codes, team.count_runs()) == ([2, 1], 1)


def test_job_that_cannot_save_because_of_offline_fails(team):
    team.append(CONFIG, "store: {place: s3://my-org/audits}\n")
    team.merge()
    assert [team.audit_in_job("--offline").code, team.audit("--offline").code] == [2, 1]


def test_changes_with_another_organization_does_not_lock_out_the_first_night(team):
    team.keep_runs()
    team.replace(CONFIG, "organization: my-org", "organization: my-test")
    team.run("changes", "--since", "10d")
    assert Store(str(team.store)).organization == "my-test"
    team.git("restore", CONFIG)
    assert "It now belongs to my-org" in " ".join(team.audit_in_job().err.split())
    assert (team.count_runs(), team.run("store", "verify").code) == (1, 0)


def test_uncommitted_keep_does_not_prune_the_runs_of_a_cron_job_without_a_name(team):
    for days in (100, 2, 1):
        team.audit("--offline", "--store", team.store, days_ago=days)
    before = team.hash_store()
    team.append(CONFIG, f"store: {{place: '{team.store}', keep: 30d}}\n")
    assert (team.run("store", "prune").code, team.hash_store()) == (0, before)


def test_pseudonyms_hide_the_account_of_a_cron_job(team):
    team.keep_runs()
    team.audit("--offline", LOGNAME="zoe-cron", AUDITOR_JOB_NAME="nightly")
    team.export("runs", "--pseudonyms")
    shutil.unpack_archive(team.home / "evidence.zip", team.home / "bundle")
    assert "zoe-cron" in (team.store / "runs/00000001.json").read_text()
    files = [path for path in (team.home / "bundle").rglob("*") if path.is_file()]
    assert [path for path in files if b"zoe-cron" in path.read_bytes()] == []


def test_merged_keep_deletes_the_expired_month(team):
    before = list_old_files(team)
    team.replace(CONFIG, "400d", "30d")
    team.merge()
    team.audit_in_job()
    assert before - team.hash_store().keys()
    assert len(team.export("runs")) == 4


def test_only_the_job_uploads_to_the_bucket(team, bucket):
    team.append(CONFIG, "store: {place: s3://my-org/audits}\n")
    team.commit("change")
    team.audit()
    assert "the default branch does not name this bucket" in " ".join(team.run("changes").err.split())
    assert bucket.objects == {}
    team.merge()
    team.run("changes")
    assert "audits/register/readings/00000001.json" in bucket.objects
    team.audit_in_job()
    assert "audits/runs/00000001.json" in bucket.objects


def test_timestamp_authority_gets_no_credential_and_only_the_job_notifies(team, start_host):
    webhook, authority = start_host(200), start_host()
    team.keep_runs(f", timestamp_url: '{authority.url}'")
    (team.home / ".netrc").write_text("default login bo password invented\n")
    outcome = team.audit_in_job(AUDITOR_NOTIFY_URL=f"{webhook.url}/invented-hook")
    assert (len(authority.requests), len(webhook.requests)) == (1, 1)
    assert not authority.has_received("Authorization")
    assert "invented-hook" not in f"{authority.requests} {outcome.out} {outcome.err}"


def test_only_an_official_run_announces_its_failure(team, start_host):
    webhook = start_host(200)
    team.append(CONFIG, "unknown: key\n")
    team.keep_runs()
    assert (team.audit(AUDITOR_NOTIFY_URL=webhook.url).code, webhook.requests) == (2, [])
    assert (team.audit_in_job(AUDITOR_NOTIFY_URL=webhook.url).code, len(webhook.requests)) == (2, 1)


def test_laptop_follows_the_starting_point_of_the_job_and_never_creates_one(team):
    team.append(CONFIG, "fail_for: regressions\n")
    team.keep_runs()
    assert [team.audit().code, team.audit_in_job(event="workflow_dispatch").code, team.audit().code] == [1, 0, 0]
    team.append(DEPLOY, EXPOSED_SECRET)
    assert team.audit().code == 1


def test_export_uses_the_settings_of_the_last_official_run_unless_another_file_is_selected(team):
    team.append(DEPLOY, EXPOSED_SECRET)
    team.keep_runs()
    team.audit_in_job()
    response = "control: credentials.not_on_argv, subjects: ['*'], response: Not merged yet., by: ada"
    team.append(CONFIG, f"responses: [{{{response}, deviation: 2026-11-24, date: 2026-11-24}}]\n")
    assert "Not merged yet." not in str(team.export("deviations"))
    assert "Not merged yet." in str(team.export("deviations", "-c", CONFIG))
