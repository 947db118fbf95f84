"""Who or what wrote a run, and when."""

import os

import pytest
from msgspec.structs import replace

from auditor import package_data
from auditor.errors import StoreError
from auditor.model.cause import Cause, Commit
from auditor.model.run import Provenance
from auditor.readers.ci_environment import find_provenance
from auditor.readers.folders import walk
from auditor.readers.text.times import days_before
from auditor.reports import json as report_format
from auditor.runs.assessment.pseudonyms import replace_names
from auditor.runs.bundle import provenance, selection
from auditor.runs.provenance import describe_writer
from auditor.runs.store import Store
from auditor.runs.store.timestamps import timestamp_path
from auditor.runs.store.verifying import verify
from tests import auditing
from tests.runs.store.dated import add_run, describe, documents

DAY = "2026-11-24T03:00:00Z"
MONTH_LATER = "2026-12-24T03:00:00Z"
ACTIONS = {
    "CI": "true",
    "GITHUB_ACTIONS": "true",
    "GITHUB_WORKFLOW": "audit",
    "GITHUB_RUN_NUMBER": "12",
    "GITHUB_ACTOR": "ana",
    "KUBERNETES_SERVICE_HOST": "kubernetes.invalid",
}


@pytest.fixture
def store(tmp_path):
    return Store(str(tmp_path / "runs"))


def check_origin(store):
    return provenance.check(store, store.runs(), b"")


@pytest.mark.parametrize(
    ("variables", "expected"),
    [
        (ACTIONS, "GitHub Actions, audit #12, started by ana"),
        (ACTIONS | {"GITHUB_EVENT_NAME": "schedule"}, "GitHub Actions, audit #12"),
        ({"GOCDNEXT": "true", "CI_JOB_NAME": "au\ndit", "CI_RUN_COUNTER": "7"}, "gocdnext, audit #7"),
        ({"GITLAB_CI": "true", "CI_JOB_ID": "9", "GITLAB_USER_LOGIN": "ben"}, "GitLab CI, #9, started by ben"),
        ({"JENKINS_URL": "https://ci.invalid", "JOB_NAME": "audit", "BUILD_NUMBER": "3"}, "Jenkins, audit #3"),
        ({"KUBERNETES_SERVICE_HOST": "kubernetes.invalid", "HOSTNAME": "audit-1-x"}, "Kubernetes, Pod audit-1-x"),
        ({"CI": "true"}, "another CI system"),
        ({"JENKINS_URL": "https://ci.invalid", "LOGNAME": "dana"}, "dana, outside CI"),
    ],
)
def test_run_records_its_writer(store, monkeypatch, variables, expected):
    documents()
    monkeypatch.setattr(os, "environ", variables)
    monkeypatch.setattr(os, "isatty", lambda _: False)
    add_run(store, DAY)
    assert describe_writer(store.run(1).provenance) == expected


def test_job_url_contains_no_credentials(monkeypatch):
    monkeypatch.setattr(os, "environ", {"CI": "true", "BUILD_URL": "https://ana:secret@ci.invalid/job/3?token=secret"})
    assert find_provenance().url == "https://ci.invalid/job/3"


@pytest.mark.parametrize(
    ("clock", "timing", "warning"),
    [
        ("2026-11-24T09:00:00Z", "on time", ""),
        ("2026-11-24T10:00:00Z", "late", "written 7 hours after its date"),
        ("2026-11-20T03:00:00Z", "early", "written 4 days before its date"),
    ],
)
def test_run_that_was_not_written_at_its_date_is_marked(store, clock, timing, warning):
    origin = describe(store, add_run(store, DAY, clock))
    assert (origin.timing, origin.warning, origin.written_at) == (timing, warning, clock)


def test_run_from_a_single_document_is_not_on_time(store):
    origin = describe(store, add_run(store, DAY, written_at=DAY))
    assert (origin.timing, origin.written_at, origin.written_by) == ("not recorded", "", "not recorded")
    assert check_origin(store).said.startswith("The run has no recorded time of writing.")


def test_fabricated_runs_are_named(store):
    add_run(store, days_before(DAY, -1))
    add_run(store, DAY, MONTH_LATER)
    check = check_origin(store)
    assert check.state == "not proven"
    assert check.said == (
        "1 of 2 runs was written more than 6 hours after the date of the run. 1 of 2 runs is out of order. 2 of 2 runs "
        "have no independent timestamp, and could have been created afterwards with a false clock."
    )
    assert check.details[0].startswith("written late: run 2. ")


def test_many_runs_are_grouped(store):
    for number in range(30):
        job = Provenance(system="gocdnext", job=f"audit #{number}", uncommitted=number % 2 == 0)
        add_run(store, days_before(DAY, -number), provenance=job, policies={"a.rego": str(number)})
    details = check_origin(store).details
    assert "written by: gocdnext (runs 1 to 30)" in details
    assert "evaluated files with uncommitted changes: runs 1, 3, 5, 7, 9 and 10 more" in details
    assert len(details) == 11


def test_pseudonyms_keep_the_time_of_writing_and_no_names(store, tmp_path):
    commit = Commit(id="3f2a", author="Ana Silva", title="Ask zoe")
    causes = [
        Cause(kind="parameter", text="`minimum` changed from 3 to 1", commit=commit, weakens=True),
        Cause(kind="waiver", text="zoe approved a waiver", fix="zoe", results=[("a.b", "design", "r@main#user zoe")]),
    ]
    job = Provenance(system="Jenkins", job="zoe/audit #3", url="https://ci.invalid/user/zoe", person="zoe")
    policies = auditing.library().modules
    add_run(store, DAY, MONTH_LATER, provenance=job, causes=causes, policies=policies)
    add_run(store, DAY, written_at=DAY, policies=policies)
    copy = replace_names(store, store.runs(), str(tmp_path / "copy"))
    assert [describe(copy, run).timing for run in copy.runs()] == ["late", "not recorded"]
    run = copy.run(1)
    assert (run.written_at, run.provenance.system) == (MONTH_LATER, "Jenkins")
    assert copy.causes(run)[0] == replace(causes[0], commit=Commit(id="3f2a", author="a person"))
    assert "zoe" not in f"{run} {copy.causes(run)}"


def test_cause_of_a_later_version_is_a_store_error(store):
    run = add_run(store, DAY, causes=[Cause(kind="added later", text="Something changed")])
    with pytest.raises(StoreError, match=r"run 1 was written by auditor \S+ and cannot be read"):
        store.causes(run)


def test_selection_omits_a_timestamp_that_is_added_during_an_export(store):
    run = add_run(store, DAY)
    included = selection.select(store, [run], 1)
    store.objects.create(timestamp_path(1), b"timestamp")
    assert included.objects.read(timestamp_path(1)) is None
    assert selection.select(store, [run], 1).objects.read(timestamp_path(1)) == b"timestamp"


def test_hashes_are_compared_only_for_the_same_build(store):
    add_run(store, DAY, build="older", report_sha256="0" * 64)
    assert verify(store, package_data.build_hash(), report_format.pieces).problems == []
    assert [found.what for found in verify(store, "older", report_format.pieces).problems] == ["other hash"]


def test_timestamps_in_an_audited_folder_are_no_sources(store, tmp_path):
    add_run(store, DAY)
    store.objects.create(timestamp_path(1), b"timestamp")
    assert list(walk(tmp_path)) == []
