"""Notifications about the audit itself: errors, new stores, overdue runs, and messages that were not delivered."""

import json
import re
import shutil
import signal
from types import SimpleNamespace

import pytest

from auditor.api import Runtime, audits
from auditor.api.notify import events, overdue
from auditor.api.store.first_run import find_similar_store
from auditor.api.store.runs import Runs
from auditor.cli import output, store
from auditor.errors import AuditorError, StoreError
from auditor.model.configuration import StoreSettings
from auditor.model.run import Provenance
from auditor.runs.store import Store
from tests.api.notify.organization import WAIVER
from tests.api.notify.receivers import SECRET
from tests.reports import minimal
from tests.runs.history.keeping import HistoryStore, gate
from tests.servers.github.wire import Answer

pytestmark = pytest.mark.usefixtures("any_audit_saves")

PIPELINE = ".gocdnext/prod.yaml"


def effects(messages):
    return [cause["effect"] for message in messages for cause in message["causes"]]


def raising(error):
    def fail(*_arguments, **_options):
        raise error

    return fail


def test_internal_error_is_sent_without_its_text(organization, monkeypatch):
    monkeypatch.setattr(audits, "collect_project", raising(KeyError("hunter2")))
    (message,) = organization.next_run()
    assert (organization.outcome.code, message["text"]) == (2, "my-org: the audit could not run")
    assert message["causes"][0]["text"] == "Internal error (KeyError)"
    assert organization.next_run("--no-store") == []


def test_error_contains_no_secrets(organization, monkeypatch):
    monkeypatch.setenv("AWS_SECRET_ACCESS_KEY", "hunter2-hunter2")
    text = f"hunter2-hunter2 https://hunter2@example.com/a?sig=hunter2 {organization.webhook.url}{SECRET}"
    monkeypatch.setattr(audits, "collect_project", raising(StoreError(text, text)))
    sent = json.dumps(organization.next_run())
    assert "example.com" in sent
    assert "hunter2" not in sent
    assert "SECRET" not in sent


def test_sigterm_is_sent_but_ctrl_c_is_not(organization, monkeypatch):
    monkeypatch.setattr(audits, "collect_project", lambda *_, **__: signal.raise_signal(signal.SIGTERM))
    handler = signal.signal(signal.SIGTERM, signal.SIG_DFL)
    try:
        (message,) = organization.next_run()
    finally:
        signal.signal(signal.SIGTERM, handler)
    assert (organization.outcome.code, message["causes"][0]["text"]) == (143, "The audit was stopped by SIGTERM")
    monkeypatch.setattr(audits, "collect_project", raising(KeyboardInterrupt()))
    assert organization.next_run() == []


def test_broken_policy_is_sent_and_creates_no_store(organization):
    (organization.folder / "policies").mkdir()
    (organization.folder / "policies/a.rego").write_text("package {")
    organization.edit("auditor.yaml", "controls:", "policies: [policies]\ncontrols:")
    (message,) = organization.next_run()
    assert "a.rego" in message["causes"][0]["text"]
    assert not organization.store.exists()


def test_unusable_store_is_sent(organization):
    organization.store.write_text("")
    assert "this is a file, not a folder" in organization.next_run()[0]["causes"][0]["text"]


@pytest.mark.slow
def test_regression_is_not_lost(organization, monkeypatch):
    """It arrives after a full disk, a run without the webhook, and a webhook that is down."""
    org = organization
    org.next_run()
    org.edit(PIPELINE, "required: 2", "required: 1")
    with monkeypatch.context() as patch:
        patch.setattr(Store, "add", raising(StoreError("no space left on device")))
        assert effects(org.next_run()) == ["findings", "audit failed"]
    with monkeypatch.context() as patch:
        patch.delenv("AUDITOR_NOTIFY_URL")
        assert org.next_run() == []
    org.webhook.ordered = [Answer(500, {}, b"")]
    assert org.next_run() == []
    (message,) = org.next_run()
    assert (message["delayed"], effects([message])) == (True, ["findings", "resolved"])
    assert org.next_run() == []


def test_error_after_the_run_was_saved_loses_no_message(organization, monkeypatch):
    monkeypatch.setattr(output, "emit", raising(AuditorError("report.html: cannot write")))
    messages = organization.next_run()
    assert effects(messages) == ["audit failed", "new store"]
    assert messages[0]["text"] == "my-org: the audit ended with an error after it saved run 1"


def test_finding_is_not_new_after_its_file_was_unreadable(organization):
    organization.edit(PIPELINE, "required: 2", "required: 1")
    organization.next_run()
    organization.edit(PIPELINE, "jobs:", "jobs: [")
    assert effects(organization.next_run()) == ["evidence lost"]
    organization.edit(PIPELINE, "jobs: [", "jobs:")
    assert effects(organization.next_run()) == ["resolved"]


def test_rename_that_gives_a_finding_a_waiver_is_sent(organization):
    """The former name can be that of another repository, which no longer exists."""
    organization.edit(PIPELINE, "required: 2", "required: 1")
    organization.edit("auditor.yaml", "controls:", WAIVER.replace('"*"', '"my-org/old#*"') + "controls:")
    organization.next_run()
    organization.edit("auditor.yaml", "  every:", "  renamed: {my-org/old: my-org/shop}\n  every:")
    messages = organization.next_run()
    assert (organization.outcome.code, effects(messages)) == (0, ["rules weakened"])


@pytest.mark.slow
def test_new_store_is_reported(organization):
    """A wrong `--store`, a changed `place` and a missing volume do not change the exit code, and -q hides nothing."""
    org = organization

    def first_run(*options):
        (message,) = org.next_run("-q", *options)
        (cause,) = message["causes"]
        assert (cause["effect"], org.outcome.code) == ("new store", 0)
        assert cause["text"] in org.outcome.err
        assert cause["fix"] in org.outcome.err
        return f"{cause['text']} {cause['fix']}"

    assert f"`{org.store}`" in first_run()
    assert f"Did you mean the run store `{org.store}`?" in first_run("--store", "else/where")
    org.edit("auditor.yaml", "../runs", "../far/away/rnus")
    assert f"Did you mean the run store `{org.store}`?" in first_run()
    shutil.rmtree(org.store)
    shutil.rmtree(org.store.with_name("far"))
    assert "the volume is mounted" in first_run()


@pytest.mark.parametrize(
    "command",
    ["history", "store list", "store check", "store verify", "store prune", "report latest", "diff previous latest"],
)
def test_reading_creates_no_store(organization, command):
    organization.command(*command.split(), "--store", organization.store)
    assert re.search("there (is no run store|are no runs)", organization.outcome.out + organization.outcome.err)
    assert not organization.store.exists()


def test_overdue_run_is_sent_once_a_day(organization, monkeypatch):
    def check(time):
        for module in (store, overdue):
            monkeypatch.setattr(module, "now", lambda: time)
        return effects(organization.command("store", "check", "--store", organization.store))

    monkeypatch.setattr("auditor.runs.store.now", lambda: "2026-07-08T03:00:00Z")
    organization.next_run()
    assert check("2026-07-15T03:10:00Z") == []
    assert check("2026-07-16T08:00:00Z") == ["run overdue"]
    assert (check("2026-07-16T08:05:00Z"), organization.outcome.code) == ([], 1)
    assert check("2026-07-17T08:00:00Z") == ["run overdue"]
    organization.skip_run()
    assert [message["text"] for message in organization.next_run()] == ["my-org: the audit runs again"]


@pytest.mark.parametrize("typo", ["audits/rnus", "aduits/runs", "audits/runs/runs"])
def test_store_with_a_similar_path_is_found(tmp_path, typo):
    HistoryStore(tmp_path / "audits/runs").run("01", gate("pass"))
    assert find_similar_store(str(tmp_path / typo), tmp_path / "repository") == str(tmp_path / "audits/runs")
    assert not find_similar_store(str(tmp_path / typo), tmp_path / "repository", "another-org")


def test_control_with_an_error_is_sent_in_each_run():
    """Unlike a finding, it is also sent if the previous run had it."""
    report = minimal.make([gate("error")])
    runs = Runs(None, StoreSettings(place="runs"), None, Runtime(), None, Provenance(), None)
    (event,) = events.find_events(runs, report, SimpleNamespace(schedule={}), [])
    assert (event.effect, event.headline) == ("audit failed", "1 control could not be evaluated")
