"""A store in which release 1.3.0 saved the runs of a nightly job, of a laptop and of an unmerged branch stays usable."""

import json
import shutil
from pathlib import Path

import pytest

from auditor.readers.text import times
from auditor.runs.store import Store
from tests.cli.conftest import auditor  # noqa: F401 (a fixture)
from tests.releases import runner
from tests.releases.documents import STORED

# ruff: noqa: F811

REGRESSION = ("credentials.not_on_argv", "my-org/pay#deploy.yml/deploy")
FIRST_NIGHT, NEXT_NIGHT = "2026-11-22T03:17:00Z", "2026-11-24T03:17:00Z"


@pytest.fixture
def store(auditor, tmp_path):
    """Unpack the sample to the current folder, and return the path of its store."""
    shutil.unpack_archive(STORED / "1.3.0/shared-store-project.zip")
    return tmp_path / "store"


@pytest.fixture
def audit_next_night(auditor, store, tmp_path, monkeypatch):
    """Return a function that runs the scheduled job on a clean checkout of `main`, and returns the outcome."""

    def audit(origin):
        checkout = tmp_path / "pay"
        runner.check_out(origin, checkout)
        monkeypatch.chdir(checkout)
        for name, value in runner.start_job(checkout, tmp_path, 4).items():
            monkeypatch.setenv(name, value)
        monkeypatch.setattr(times, "now", lambda: NEXT_NIGHT)
        return auditor("audit", "--offline", "--store", store, "--format", "json")

    return audit


def test_each_run_keeps_its_writer_and_its_regressions(store):
    opened = Store(str(store))
    runs = opened.runs()
    assert [(run.provenance.job, run.provenance.person, run.provenance.uncommitted) for run in runs] == [
        ("audit #1", "ada", False),
        ("audit #2", "", False),
        ("", "ada", False),
        ("", "ada", True),
        ("audit #3", "ada", False),
    ]
    regressions = [[(each.control, each.subject) for each in opened.report(run).regressions.results] for run in runs]
    assert regressions == [[], [REGRESSION], [REGRESSION], [], []]


@pytest.mark.slow
def test_the_store_is_verified_listed_and_exported_with_all_runs(auditor, store):
    assert auditor("store", "verify", "--store", store).code == 0
    assert "5 runs" in auditor("history", "--store", store).out
    assert auditor("export", "--store", store, "--output", "evidence.zip").code == 0
    outcome = auditor("verify", "evidence.zip", "--format", "json")
    states = {check["what"]: check["state"] for check in json.loads(outcome.out)["checks"]}
    assert (outcome.code, states["runs"], states["judgement"]) == (3, "proven", "proven"), outcome.out
    shutil.unpack_archive("evidence.zip", "exported")
    assert Store("exported/store").runs() == Store(str(store)).runs()
    page = Path("exported/index.html").read_text()
    assert ("Corrected" in page, "run 3, run 4, run 5. They were not" in page) == (False, True)


def test_the_list_marks_the_runs_of_the_laptop_and_of_the_branch(auditor, store):
    listed = json.loads(auditor("store", "list", "--store", store, "--format", "json").out)
    assert [run["official"] for run in listed] == [True, True, False, False, False]
    assert auditor("store", "list", "--store", store).out.count("not official") == 3


@pytest.mark.slow
def test_the_next_night_fails_for_the_regression_that_is_still_on_main(audit_next_night, store, tmp_path):
    outcome = audit_next_night(tmp_path / "repository.bundle")
    regressions = json.loads(outcome.out)["regressions"]
    assert outcome.code == 1, outcome.err
    assert [(each["control"], each["subject"], each["since"]) for each in regressions["results"]] == [
        (*REGRESSION, "2026-11-23")
    ]
    assert regressions["start"] == {"as_of": FIRST_NIGHT, "run": 1}
    assert Store(str(store)).run(6).provenance.job == "audit #4"


@pytest.mark.slow
def test_the_next_night_passes_after_the_fix_is_merged(audit_next_night, tmp_path):
    runner.git(tmp_path, "clone", "repository.bundle", "origin")
    runner.git(tmp_path / "origin", "merge", "--ff-only", "origin/fix")
    outcome = audit_next_night(tmp_path / "origin")
    assert outcome.code == 0, outcome.err
    assert json.loads(outcome.out)["regressions"]["start"] == {"as_of": FIRST_NIGHT, "run": 1}
