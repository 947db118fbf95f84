"""Notifications in a folder and in a bucket, and those about other builds and runs that were added afterwards."""

import zipfile
from datetime import UTC, datetime, timedelta

import pytest

from auditor.policy import assemble
from auditor.runs import store as stores
from auditor.runs.outbox import Outbox
from tests.api.notify.organization import WAIVER
from tests.runs.store.conftest import _isolated_environment as _without_credentials  # noqa: F401
from tests.runs.store.conftest import place as place
from tests.runs.store.conftest import s3 as s3
from tests.servers.github.wire import Answer

pytestmark = pytest.mark.usefixtures("any_audit_saves")


def effects(messages):
    return [cause["effect"] for message in messages for cause in message["causes"]]


def test_notifications_are_delivered_late_and_are_no_evidence(organization, place, tmp_path):
    organization.webhook.ordered.append(Answer(400, {}, b""))
    assert organization.next_run("--store", place) == []
    assert [message["delayed"] for message in organization.next_run("--store", place)] == [True]
    assert Outbox(stores.Store(place)).names

    organization.command("store", "verify", "--store", place)
    assert organization.outcome.code == 0
    assert "notifications" not in organization.outcome.out.replace(place, "")
    organization.command("export", "--store", place, "-o", tmp_path / "bundle.zip")
    with zipfile.ZipFile(tmp_path / "bundle.zip") as bundle:
        assert not [name for name in bundle.namelist() if "notifications" in name]


def test_notifications_are_pruned_with_their_runs(organization, place, monkeypatch):
    organization.edit("auditor.yaml", "every: 7d", "keep: 30d")
    for time in ("2026-01-10T03:00:00Z", "2026-06-10T03:00:00Z", "2026-06-11T03:00:00Z"):
        monkeypatch.setattr(stores, "now", lambda time=time: time)
        organization.edit("auditor.yaml", "controls:\n", f"controls:\n  # {time}\n")
        if time.startswith("2026-06-10"):
            organization.edit(".gocdnext/prod.yaml", "required: 2", "required: 1")
        organization.command("audit", organization.folder, "--store", place, "--as-of", time)
    assert [path.split("/")[1][:8] for path in stores.Store(place).objects.names("notifications")] == ["00000002"] * 2


def test_backdated_run_does_not_replace_a_missing_one(organization, monkeypatch):
    first, missing = (f"{datetime.now(UTC) - timedelta(days=days):%FT%TZ}" for days in (14, 7))
    with monkeypatch.context() as clock:
        clock.setattr(stores, "now", lambda: first)
        organization.command("audit", organization.folder, "--as-of", first)
    assert "marked" not in organization.outcome.err
    organization.command("audit", organization.folder, "--as-of", missing)
    assert "It was written 7 days after its date, so it is marked as late." in organization.outcome.err
    assert effects(organization.command("audit", organization.folder)) == ["run missing"]
    organization.command("diff", "2", "3", "--store", organization.store)
    assert "Cause: 1 scheduled run is missing since run 1" in organization.outcome.out
    assert organization.command("audit", organization.folder) == []


def test_an_expiry_is_announced_once(organization):
    organization.edit(".gocdnext/prod.yaml", "required: 2", "required: 1")
    expires = datetime.fromisoformat(str(organization.day)) + timedelta(days=28)
    organization.edit("auditor.yaml", "controls:\n", WAIVER.replace("2026-12-31", f"{expires:%F}") + "controls:\n")
    assert "expires soon" not in effects(organization.next_run())
    (message,) = organization.next_run()
    assert message["text"] == f"my-org: 1 waiver expires on {expires:%F}"
    assert "auditor waive --renew" in message["causes"][0]["fix"]
    assert organization.next_run() == []


def test_another_build_is_one_calm_line(organization, monkeypatch):
    with monkeypatch.context() as build:
        build.setattr(assemble, "full_version", lambda: "0.0.9")
        organization.next_run()
    (message,) = organization.next_run()
    assert (message["text"], effects([message])) == ("my-org: new build of auditor", ["new build"])
    organization.command("history", "--store", organization.store)
    assert organization.outcome.out.count("rules or scope") == 1
    assert "weaken" not in organization.outcome.out


def test_unrelated_edit_does_not_resolve_a_weakened_rule(organization):
    organization.next_run()
    organization.edit("auditor.yaml", "controls:\n", f"{WAIVER}scope:\n  bypass_actors: [bot]\ncontrols:\n")
    assert effects(organization.next_run()) == ["rules weakened"] * 2
    organization.edit("auditor.yaml", "on leave", "on vacation")
    organization.edit("auditor.yaml", "scope:\n", "scope:\n  machine_accounts: [ci]\n")
    assert organization.next_run() == []
    organization.edit("auditor.yaml", "  bypass_actors: [bot]\n", "")
    assert effects(organization.next_run()) == ["resolved"]


def test_regression_is_announced_once_and_fails_each_run(organization):
    organization.edit("auditor.yaml", "controls:\n", "fail_for: regressions\ncontrols:\n")
    organization.next_run("--starting-point")
    organization.edit(".gocdnext/prod.yaml", "required: 2", "required: 1")
    [message] = organization.next_run()
    assert (message["failing"] > 0, organization.outcome.code) == (True, 1)
    assert (organization.next_run(), organization.outcome.code) == ([], 1)


def test_starting_point_that_replaces_a_pruned_one_is_announced(organization, monkeypatch):
    setting = "fail_for: regressions\n"
    organization.edit("auditor.yaml", "controls:\n", setting + "controls:\n")
    monkeypatch.setattr("auditor.runs.store.now", lambda: "2024-01-01T03:00:00Z")
    organization.next_run("--starting-point")
    organization.edit("auditor.yaml", setting, "")
    monkeypatch.setattr("auditor.runs.store.now", lambda: "2026-11-01T03:00:00Z")
    organization.next_run()
    organization.next_run()
    organization.edit("auditor.yaml", "controls:\n", setting + "controls:\n")
    assert "The former starting point was pruned with run 1" in str(organization.next_run("--starting-point"))
