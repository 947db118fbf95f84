"""Options, stores and rate limits of `auditor changes`, and the update in `auditor audit`, with prepared readings."""

import json
import subprocess
import time
from pathlib import Path

import pytest

from auditor.collectors import github
from auditor.errors import UsageError
from auditor.model.readings import Interruption, Request, Unread
from auditor.runs.register import load_readings
from auditor.runs.store import Store
from tests.cli.conftest import auditor  # noqa: F401 (a fixture)
from tests.runs.register.samples import REPOSITORY, approvals, at, change, reading

pytestmark = pytest.mark.usefixtures("any_audit_saves")

# ruff: noqa: F811

CONFIG = "organization: my-org\nsources: {github: {repositories: [my-org/pay]}}\n"
STORE = "store: {place: store}\n"
NOW = ("--as-of", at(20))
SINCE = ("changes", "--since", "19d", *NOW)
LIMIT = Interruption(
    repository=REPOSITORY, unread=Unread(reason="The rate limit is reached."), resumes_at=at(20, "14:05")
)


@pytest.fixture
def server(monkeypatch, tmp_path):
    """Return a list of what each reading of GitHub yields. Its attribute `wanted` contains what was requested."""

    class Server(list):
        wanted = None

    def read_changes(config, context, wanted):
        prepared.wanted = wanted
        for item in prepared.pop(0):
            if isinstance(item, BaseException):
                raise item
            yield item

    prepared = Server()
    monkeypatch.setattr(github, "read_changes", read_changes, raising=False)
    monkeypatch.setattr(github, "collect", lambda config, context: iter(()))
    monkeypatch.setenv("GITHUB_TOKEN", "token")
    monkeypatch.setenv("XDG_DATA_HOME", str(tmp_path / "data"))
    monkeypatch.setenv("XDG_CACHE_HOME", str(tmp_path / "cache"))
    (tmp_path / "auditor.yaml").write_text(CONFIG + STORE)
    return prepared


@pytest.mark.parametrize(
    ("changes", "code"), [([change()], 0), ([change(approvals=approvals())], 1), ([change(checks=None)], 3), ([], 4)]
)
def test_exit_codes(auditor, server, changes, code):
    server.append([reading(*changes)])
    assert auditor(*SINCE).code == code


def test_a_stored_period_needs_no_server(auditor, server):
    server.append([reading(change())])
    auditor(*SINCE)
    outcome = auditor("changes", "--period", "2026-06-01..2026-06-19", "--format", "json=a", "--format", "csv=b")
    assert (outcome.code, len(json.loads(Path("a").read_text())["rows"]), Path("b").exists()) == (0, 1, True)
    outcome = auditor("changes", "--period", "2026-05-01..2026-06-19", "--offline")
    assert (outcome.code, "not read yet" in outcome.out.lower()) == (3, True)


def test_it_waits_at_a_rate_limit_and_continues(auditor, server, monkeypatch):
    waits = []
    monkeypatch.setattr(time, "sleep", waits.append)
    newer = reading(change(), span={"start": at(8, "00:00")})
    server += [[newer, LIMIT], [reading(change(5), span={"end": at(8, "00:00")})]]
    outcome = auditor(*SINCE)
    assert (outcome.code, len(waits)) == (0, 1)
    assert "read back to 2026-06-08, continues at 14:05" in outcome.err
    assert server.wanted.stored == {"my-org/pay@main": [(at(8, "00:00"), at(20))]}


def test_it_stops_waiting_if_nothing_more_is_read(auditor, server, monkeypatch):
    monkeypatch.setattr(time, "sleep", lambda _: None)
    server += [[reading(change()), LIMIT], *[[LIMIT]] * 4]
    assert (auditor(*SINCE).code, server) == (3, [])


@pytest.mark.parametrize(("stop", "code"), [(LIMIT, 3), (KeyboardInterrupt(), 130), (UsageError("Rejected."), 2)])
def test_an_interruption_keeps_what_was_read(auditor, server, stop, code):
    server.append([reading(change()), stop])
    assert auditor(*SINCE, "--no-wait").code == code
    assert load_readings(Store("store")) == [reading(change())]


def test_reread_requests_everything(auditor, server):
    server += [[reading(change())], [reading(change(request=Request(title="Edited")))]]
    auditor(*SINCE)
    assert (auditor(*SINCE, "--reread").code, server.wanted.stored) == (1, {})


def test_a_clone_needs_no_configuration(auditor, server, tmp_path):
    (tmp_path / "auditor.yaml").unlink()
    assert "not a clone" in auditor(*SINCE).err
    for command in ("init -q", "remote add origin https://github.com/my-org/pay"):
        subprocess.run(["git", *command.split()], check=True)
    server.append([reading(change())])
    outcome = auditor(*SINCE)
    (store,) = (tmp_path / "data/auditor/stores").iterdir()
    assert (outcome.code, str(store) in outcome.err, Store(str(store)).organization) == (0, True, "my-org")
    assert auditor("changes", "--period", "2026-06-01..2026-06-19").code == 0


@pytest.mark.parametrize(
    ("options", "message"),
    [
        (["--period", "2026-06-01..", "--store", "typo"], "there is no run store"),
        (["--store", "typo/store"], "parent folder"),
        (["--offline"], "no stored changes"),
        (["--since", "year"], "not a valid duration"),
        (["--since", "999999w"], "not a valid duration"),
        (["--since", "1d", "--period", "2026-01-01.."], "cannot be combined"),
        (["--period", "2026-06-02..2026-06-01"], "before the start"),
        (["--period", "2099-01-01.."], "not started"),
        (["--format", "sarif"], "no such format"),
    ],
)
def test_bad_options_create_no_store(auditor, server, tmp_path, options, message):
    outcome = auditor("changes", *options, *NOW)
    assert (outcome.code, message in outcome.err) == (2, True), outcome.err
    assert not list(tmp_path.rglob("auditor-store.json"))


@pytest.mark.parametrize("setting", ["ticket: 'PAY-('", "ticket: '(a+)+b'", "standard: ['a b']"])
def test_an_invalid_setting_is_reported_with_its_line(auditor, server, tmp_path, setting):
    (tmp_path / "auditor.yaml").write_text(f"{CONFIG}changes:\n  {setting}\n")
    outcome = auditor(*SINCE)
    assert (outcome.code, "auditor.yaml:4: changes." in outcome.err) == (2, True)


@pytest.mark.slow
def test_an_audit_updates_only_an_existing_register(auditor, server):
    audit = ("audit", "--as-of", at(25))
    code = auditor(*audit).code
    assert server.wanted is None
    server += [[reading(change())], [reading(change(request=Request(title="Edited")), change(22), day=25), LIMIT]]
    auditor(*SINCE)
    outcome = auditor(*audit)
    assert all(text in outcome.err for text in ("Added 1 change", '"Edited"', "continues at 14:05")), outcome.err
    server.append([UsageError("The token was rejected.")])
    outcome = auditor(*audit)
    assert (outcome.code, "was not updated" in outcome.err, len(Store("store").runs())) == (code, True, 3)


def test_a_clone_from_another_server_gets_the_variable_that_names_it(auditor, server, tmp_path):
    (tmp_path / "auditor.yaml").unlink()
    for command in ("init -q", "remote add origin git@git.example.com:my-org/pay.git"):
        subprocess.run(["git", *command.split()], check=True)
    outcome = auditor(*SINCE)
    assert outcome.code == 2
    assert "set GH_HOST to git.example.com" in outcome.err


@pytest.mark.parametrize("store", ["", STORE])
def test_changes_and_doctor_state_that_audits_need_a_store(auditor, server, tmp_path, store):
    (tmp_path / "auditor.yaml").write_text(CONFIG + store)
    note = "Audits do not add new changes"
    assert note not in auditor("doctor", "--offline").out
    server += [[reading(change())], [reading(change())]]
    outputs = [auditor(*SINCE).err, auditor(*SINCE).err, auditor("doctor", "--offline").out]
    assert [note in output for output in outputs] == [not store] * 3


def test_doctor_suggests_no_unsupported_source(auditor, server):
    out = auditor("doctor", "--offline").out
    assert ("require sources.gocdnext.url in" in out, "not supported or" in out) == (True, False)
