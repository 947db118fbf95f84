"""Renamed facts, and results that no longer exist."""

import msgspec
import pytest

from auditor.compare import Changes, Sides, compare, renames
from tests.auditing import demo, judge

DEPLOY, PIPELINE = "my-org/pay#prod/deploy-prod", "my-org/pay#prod"


@pytest.fixture(scope="module")
def before():
    evidence = demo()
    return evidence, judge(evidence)


def change_jobs(evidence, change):
    """Replace the jobs in the evidence. `change` returns the new ID and fact of a job."""
    result = dict(change(identity, job) for identity, job in evidence.job.items())
    return msgspec.structs.replace(evidence, job=dict(sorted(result.items())))


def differences(before, later, **more):
    evidence, report = before
    sides = Sides(report, judge(later), "before", changes=Changes(evidence, later, {}), **more)
    return {
        (difference.change, difference.control, difference.subject): difference
        for difference in compare(sides).differences
    }


def change_targets(**names):
    """Rename the targets of the production deployment."""

    def change(identity, job):
        if identity == DEPLOY:
            touches = [msgspec.structs.replace(touch, **names) for touch in job.touches]
            job = msgspec.structs.replace(job, touches=touches)
        return identity, job

    return change


def test_renamed_job_keeps_its_results(before):
    def change(identity, job):
        return (
            (f"{PIPELINE}/roll-out", msgspec.structs.replace(job, name="roll-out"))
            if identity == DEPLOY
            else (identity, job)
        )

    result = differences(before, change_jobs(before[0], change))
    assert not {control for change, control, _ in result if change in {"newly failing", "newly unknown"}} & {
        "duties.gate_quorum",
        "duties.author_excluded",
    }


def test_job_with_renamed_target_is_no_longer_evaluated(before):
    result = differences(before, change_jobs(before[0], change_targets(namespace="blue", cluster="blue")))
    assert ("no longer judged", "duties.gate_quorum", DEPLOY) in result


def test_job_without_target_name_is_no_longer_evaluated(before):
    result = differences(before, change_jobs(before[0], change_targets(namespace="", cluster="")))
    assert ("no longer judged", "duties.gate_quorum", DEPLOY) in result


def test_renamed_job_with_too_many_candidates(before, monkeypatch):
    def change(identity, job):
        identity, job = change_targets(namespace="blue", cluster="blue")(identity, job)
        return (f"{PIPELINE}/x", msgspec.structs.replace(job, name="x")) if identity == DEPLOY else (identity, job)

    monkeypatch.setattr(renames, "MAX_PAIRS", 0)
    result = differences(before, change_jobs(before[0], change))
    assert ("no longer judged", "duties.gate_quorum", DEPLOY) in result


def test_job_without_deployment_has_no_difference(before):
    def change(identity, job):
        return identity, msgspec.structs.replace(job, touches=[], releases=[]) if identity == DEPLOY else job

    result = differences(before, change_jobs(before[0], change))
    assert not {key for key in result if key[1:] == ("duties.gate_quorum", DEPLOY)}


def test_removed_job(before):
    later = msgspec.structs.replace(
        before[0], job={identity: job for identity, job in before[0].job.items() if identity != DEPLOY}
    )
    result = differences(before, later, explain_source=lambda source: "")
    assert not {key for key in result if key[1:] == ("duties.gate_quorum", DEPLOY)}
    result = differences(before, later, explain_source=lambda source: f"{source.uri} is in a submodule now")
    difference = result["no longer judged", "duties.gate_quorum", DEPLOY]
    assert difference.why == "my-org/pay/.gocdnext/prod.yaml is in a submodule now"


def test_finding_for_another_column_is_new(before):
    """Both findings are nearly the same."""
    evidence, report = before
    chosen = next(
        result
        for result in report.results
        if result.control == "migrations.expand_contract" and result.status == "fail"
    )
    facts = dict(evidence.schema_change)
    fact = facts.pop(chosen.subject)
    other = chosen.subject.replace(fact.object, "orders.total")
    facts[other] = msgspec.structs.replace(fact, object="orders.total")
    found = differences(before, msgspec.structs.replace(evidence, schema_change=dict(sorted(facts.items()))))
    assert ("newly failing", "migrations.expand_contract", other) in found


def test_accepted_unknown_result_is_no_difference(before):

    def twice():
        for identity, job in before[0].job.items():
            yield identity, job
            if identity == DEPLOY:
                yield f"{DEPLOY}-again", msgspec.structs.replace(job, name="deploy-prod-again")

    later = msgspec.structs.replace(before[0], job=dict(sorted(twice())))
    result = differences(before, later)
    assert ("newly unknown", "duties.author_excluded", f"{DEPLOY}-again") not in result
