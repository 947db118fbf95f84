"""Notifications about settings, events and errors of GitHub, with a mock of it."""

import json
from pathlib import Path

import pytest

from auditor.policy import assemble
from tests.servers.github import compliant, history
from tests.servers.github.server import GitHub

pytestmark = pytest.mark.usefixtures("any_audit_saves")


@pytest.fixture
def github():
    with GitHub(compliant.world()) as server:
        yield server


@pytest.fixture
def audit(auditor, github, receiver, tmp_path, monkeypatch):
    """Save a first run. Return a function that runs the audit of a day and returns the causes of its message."""
    monkeypatch.delenv("GH_TOKEN", raising=False)
    monkeypatch.setenv("XDG_CACHE_HOME", str(tmp_path / "cache"))
    monkeypatch.setenv("GITHUB_TOKEN", compliant.AUDITOR)
    (tmp_path / "auditor.yaml").write_text(
        "organization: my-org\nstore: {place: runs}\ncontrols: {select: [branches.*, duties.*]}\n"
        f"sources:\n  github: {{api_url: '{github.url}', repositories: [my-org/pay]}}\n"
    )
    webhook = receiver()

    def run(day):
        webhook.got.clear()
        auditor("audit", "--as-of", f"2026-11-{day}T14:30:00Z")
        return [cause for message in webhook.got for cause in message["causes"]]

    run(22)
    return run


def test_changed_setting(audit, github):
    assert audit(23) == []
    github.world.repositories["my-org/pay"].environments[0].self_review = True
    (cause,) = audit(24)
    assert (cause["effect"], cause["kind"]) == ("findings", "setting"), cause
    assert "self review: from `false` to `true`" in cause["text"]


@pytest.mark.slow
def test_an_upgrade_does_not_hide_a_file_that_was_deleted_from_an_archive(auditor, audit, github, monkeypatch):
    """The paths of downloaded files contain the commit, so they all change."""
    settings = Path("auditor.yaml")
    text = settings.read_text().replace("[my-org/pay]", "[my-org/pay], files: true")
    settings.write_text(text.replace("branches.*, duties.*", "pipelines.*, signatures.*, attestations.*"))
    audit(23)
    pay = github.world.repositories["my-org/pay"]
    tip = pay.branches["main"]
    files = {path: data for path, data in pay.commits[tip].files.items() if path != ".gocdnext/release.yaml"}
    commit = history.commit(pay, files, "fix: tidy", "2026-11-24T09:00:00Z", "ada", parents=(tip,))
    history.push(pay, "main", commit.sha, "ada", "2026-11-24T09:00:00Z")
    monkeypatch.setattr(assemble, "full_version", lambda: "9.0.0")
    audit(24)
    differences = json.loads(auditor("diff", "2", "3", "--format", "json").out)["comparison"]["differences"]
    assert {difference.get("upgrade") for difference in differences} == {"possibly"}


def test_direct_push(audit, github):
    pay = github.world.repositories["my-org/pay"]
    compliant.push(pay, "ada", {"notes.txt": b"a\n"}, "fix: quickly", "2026-11-23T09:00:00Z")
    (cause,) = audit(23)
    assert (cause["effect"], cause["kind"]) == ("findings", "event"), cause
    assert pay.branches["main"][:7] in cause["text"] + cause["link"]


def test_rejected_token(audit, github):
    token = github.world.tokens.pop(compliant.AUDITOR)
    (cause,) = audit(23)
    assert (cause["effect"], cause["kind"]) == ("audit failed", None), cause
    assert cause["text"] == "GitHub rejected the credentials in GITHUB_TOKEN"
    github.world.tokens[compliant.AUDITOR] = token
    (cause,) = audit(24)
    assert cause["effect"] == "resolved"
    assert cause["text"].startswith("The audit runs again")
