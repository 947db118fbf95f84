"""Which earlier run a run with `fail_for: regressions` continues."""

import functools
import os

import pytest
from msgspec.structs import replace

from auditor.api.store.starting_point import find_predecessors
from auditor.model.run import Document, Provenance, Run
from auditor.readers.ci_environment import find_provenance, is_started_by_hand
from auditor.runs.store.origin import is_same_reader

NIGHT = Provenance(system="GitHub Actions", job="audit #1", official=True)
RENAMED = replace(NIGHT, job="nightly audit #1")
BRANCH = replace(NIGHT, person="ana", official=False)
LAPTOP = Provenance(person="ana")
UNRECORDED = Provenance(system="gocdnext", job="audit #1")
DISPATCH = {"GITHUB_ACTIONS": "true", "GITHUB_EVENT_NAME": "workflow_dispatch", "GITHUB_ACTOR": "ana"}
_DOCUMENT = Document(sha256="", tree="", head={})
_create_run = functools.partial(
    Run, previous="", organization="my-org", as_of="", written_at="", tool={}, exit_code=0, summary={}, policies=""
)


def find_continued(writers, incomplete=(), pruned=()):
    """Return the number of the run that a new run continues. Each run has a month of its own."""
    runs = [
        _create_run(
            number=number,
            month=str(number),
            provenance=provenance,
            regressions="incomplete" if number in incomplete else "complete",
            evidence=_DOCUMENT,
            report=_DOCUMENT,
        )
        for number, provenance in enumerate(writers, 1)
    ]
    found = next(find_predecessors(runs, [str(number) for number in pruned]), None)
    return found and found.continued.number


@pytest.mark.parametrize(
    ("first", "second", "other"),
    [
        ("audit #9", "audit #10", "audit of staging #10"),
        ("Nightly audit", "Nightly audit #2", "Nightly test"),
        ("Pod auditor-29985120-x7k2p", "Pod auditor-29986560-9bq4z", "Pod staging-29986560-9bq4z"),
        ("Pod first-x7k2p", "Pod first-24567", "Pod second-x7k2p"),
        (f"Pod {'a' * 52}-29985x7k2p", f"Pod {'a' * 52}-299869bq4z", f"Pod {'b' * 52}-299869bq4z"),
    ],
    ids=["number", "no number", "CronJob", "Job", "shortened name"],
)
def test_job_is_identified_without_its_run_number_or_pod_suffix(first, second, other):
    system = "Kubernetes" if first.startswith("Pod ") else "gocdnext"
    first, second, other = (Provenance(system=system, job=job) for job in (first, second, other))
    assert (is_same_reader(first, second), is_same_reader(first, other)) == (True, False)


def test_variable_names_the_job_of_another_scheduler(monkeypatch):
    monkeypatch.setattr(os, "environ", {"AUDITOR_JOB_NAME": "nightly", "LOGNAME": "ana"})
    assert find_provenance() == Provenance(system="another scheduler", job="nightly", account="ana")


@pytest.mark.parametrize(
    ("variables", "expected"),
    [
        (DISPATCH, True),
        (DISPATCH | {"GITHUB_ACTOR": "timer[bot]"}, False),
        (DISPATCH | {"GITHUB_RUN_ATTEMPT": "2"}, False),
        (DISPATCH | {"GITHUB_EVENT_NAME": "schedule"}, False),
        (DISPATCH | {"GITHUB_EVENT_NAME": "push"}, False),
        ({"GOCDNEXT": "true", "CI_CAUSE": "manual"}, True),
        ({"GOCDNEXT": "true", "CI_CAUSE": "schedule"}, False),
        ({"LOGNAME": "ana"}, False),
    ],
)
def test_only_a_job_that_a_person_starts_needs_no_option(monkeypatch, variables, expected):
    monkeypatch.setattr(os, "environ", variables)
    assert is_started_by_hand() is expected


@pytest.mark.parametrize(
    ("writers", "number"),
    [
        pytest.param([NIGHT, RENAMED, LAPTOP, BRANCH], 2, id="official run of any job"),
        pytest.param([NIGHT, UNRECORDED, LAPTOP], 2, id="schedule that did not record it"),
        pytest.param([LAPTOP, None], 2, id="no official run"),
        pytest.param([], None, id="empty store"),
    ],
)
def test_run_continues_the_last_official_run(writers, number):
    assert find_continued(writers) == number


@pytest.mark.parametrize(
    ("incomplete", "pruned", "number"),
    [([2], [], 1), ([2], [1], 2), ([1, 2], [], 3), ([], [1, 2], 3), ([], [1, 2, 3], None)],
)
def test_incomplete_and_unofficial_runs_only_replace_missing_ones(incomplete, pruned, number):
    assert find_continued([NIGHT, NIGHT, LAPTOP], incomplete, pruned) == number
