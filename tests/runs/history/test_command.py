"""The command `auditor history`."""

import json

import jsonschema
import pytest

from auditor import schemas
from auditor.cli import run
from tests.runs.history.keeping import QUORUM, HistoryStore, gate

NOW = ["--as-of", "2026-11-02T12:00:00Z"]


@pytest.fixture
def folder(tmp_path, monkeypatch):
    """Create a store with a passed and a failed run, and an `auditor.yaml` that refers to it."""
    kept = HistoryStore(tmp_path / "runs")
    kept.run("01", gate("pass"))
    kept.run("02", gate("fail"))
    (tmp_path / "auditor.yaml").write_text("store: {place: runs}\n")
    monkeypatch.chdir(tmp_path)
    return tmp_path


def test_exit_code_is_0_with_findings(folder, capsys):
    assert run(["history", *NOW]) == 0
    shown = capsys.readouterr().out
    assert "new finding        duties.gate_quorum" in shown
    (folder / "below").mkdir()
    assert run(["history", *NOW, "--store", str(folder / "runs")]) == 0
    assert capsys.readouterr().out == shown


def test_json_matches_its_schema(folder, capsys):
    assert run(["history", *NOW, "--format", "json"]) == 0
    whole = json.loads(capsys.readouterr().out)
    jsonschema.validate(whole, json.loads(schemas.text("history")))
    assert run(["history", QUORUM, *NOW, "--format", "json"]) == 0
    assert json.loads(capsys.readouterr().out)["controls"] == {QUORUM: whole["controls"][QUORUM]}


@pytest.mark.parametrize(
    ("then", "runs"),
    [
        ("2026-11-01T12:00:00Z", "1 run"),
        ("2026-11-01", "1 run"),
        ("2026-11-02T01:59:00Z", "1 run"),
        ("2026-11-02", "2 runs"),
    ],
)
def test_as_of_excludes_later_runs(folder, capsys, then, runs):
    """A date includes the runs of that day."""
    assert run(["history", "--as-of", then]) == 0
    assert f"{runs}\n" in capsys.readouterr().out


@pytest.mark.parametrize(
    ("arguments", "said"),
    [
        (["duties.gate_quorums"], "Did you mean `duties.gate_quorum`?"),
        (["--store", "nothing"], "there are no runs"),
        (["--since", "yesterday"], "not a valid date"),
        (["--since", "2026-12-24"], "in the future"),
        (["--as-of", "2026-10-01"], "there is no run up to this time"),
        (["--store", "ftp://runs"], "not a valid location for a store"),
    ],
)
def test_invalid_arguments_cause_an_error(folder, capsys, arguments, said):
    assert run(["history", *NOW, *arguments]) == 2
    assert said in capsys.readouterr().err


def test_missing_store_causes_an_error(tmp_path, monkeypatch, capsys):
    monkeypatch.chdir(tmp_path)
    assert run(["history"]) == 2
    assert "--store PLACE, or with `store: {place: PLACE}` in auditor.yaml" in capsys.readouterr().err
