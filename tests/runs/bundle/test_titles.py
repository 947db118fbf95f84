"""A bundle has the titles of its period, and no earlier ones."""

import json
import zlib

import pytest
from msgspec.structs import replace

from auditor.collect.settings import evaluates_titles
from auditor.collectors.github.response_texts import without_texts
from auditor.collectors.gocdnext.server.api import _without_titles
from auditor.model.cause import Cause, Commit
from auditor.model.titles import outline_title
from auditor.runs.store import Store
from tests import auditing
from tests.cli.conftest import auditor  # noqa: F401 (a fixture)
from tests.runs.bundle.registers import export
from tests.runs.register.year import serve  # noqa: F401 (a fixture)
from tests.runs.store.dated import add_run
from tests.servers.github import history, year

# ruff: noqa: F811

WORD = "marblecedar"


@pytest.mark.usefixtures("any_audit_saves")
def test_a_bundle_has_only_the_titles_of_its_period(serve, tmp_path):
    made = year.start()
    for day, title in (("05", f"Buy {WORD}"), ("20", "fix: round the prices")):
        pull = history.propose(made.repository, "bo", title, {"app.py": day.encode()}, f"2026-11-{day}T09:00:00Z")
        history.merge(made.repository, pull, "ada", f"2026-11-{day}T13:00:00Z")
    team = serve(made)
    team.register("--since", "25d")
    team.audit(year.NOW)
    files = export(team.run, tmp_path, "--period", "2026-11-15..2026-11-24")

    contents = {path: zlib.decompress(data) if "/contents/" in path else data for path, data in files.items()}
    assert [path for path, data in contents.items() if WORD.encode() in data] == []
    assert b"#2 fix: round the prices" in files["index.html"]
    checks = json.loads(team.run("verify", "evidence.zip", "--format", "json").out)["checks"]
    assert {"judgement", "answers", "register", "pages"} <= {it["what"] for it in checks if it["state"] == "proven"}


@pytest.mark.parametrize(
    ("title", "outline"),
    [
        ("feat(acme)!: buy it", "feat: …"),
        ("Acme: buy it", "other: …"),
        ('Revert "feat: buy it"', 'Revert "…'),
        ("Merge branch 'acme'", "Merge …"),
        ("fix:", "…"),
        ("", ""),
    ],
)
def test_an_outline_keeps_only_the_type(title, outline):
    assert outline_title(title) == outline_title(outline) == outline


def test_workflow_runs_and_the_runs_of_gocdnext_lose_their_titles():
    run = {"name": WORD, "display_title": WORD, "head_commit": {"message": WORD, "author": {}}}
    reduced = without_texts("GET /repos/o/r/actions/runs/1", json.dumps(run).encode(), omits_titles=True)
    assert json.loads(reduced) == {"name": "…", "display_title": "…", "head_commit": {"message": "…", "author": {}}}
    run = {"latest_run_meta": {"message": WORD}, "cause_detail": {"pr_title": WORD, "pr_number": 7}}
    reduced = _without_titles("GET /api/v1/runs/1", json.dumps(run).encode())
    assert json.loads(reduced) == {
        "latest_run_meta": {"message": "…"},
        "cause_detail": {"pr_title": "…", "pr_number": 7},
    }


def test_a_run_stores_the_commit_of_a_cause_without_its_title(tmp_path):
    store = Store(str(tmp_path / "runs"))
    run = add_run(store, year.NOW, causes=[Cause(kind="waiver", text="Added", commit=Commit(id="abc", title=WORD))])
    assert store.causes(run)[0].commit == Commit(id="abc")


def test_only_a_custom_control_that_reads_titles_keeps_them():
    library = auditing.library()
    custom = replace(library.controls["branches.conventional_titles"], id="team.tickets")
    assert not evaluates_titles(library)
    assert evaluates_titles(replace(library, controls={custom.id: custom}))
