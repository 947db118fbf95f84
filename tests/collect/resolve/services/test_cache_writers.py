"""The approval gates of a job that writes a cache, and texts that reach an action which was not read."""

import pytest

from tests import auditing
from tests.analysis.steps.effects.servers import results
from tests.collect.resolve.services.fetched_inputs import CACHE, MANUAL, ONE, OPEN, TWO, WEAK, audit, deploy, other
from tests.collect.resolve.services.organization import environment, github, interval
from tests.helpers.workflows import job, step, write

INSERTS = {"run": "echo ${{ inputs.value }}"}
TEAMS = {"sre": ["ana", "ben"]}
PEOPLE = "duties.two_people_at_least"
CACHED = job(CACHE, step("flyctl deploy", "FLY_API_TOKEN"), environment="production")


def calls(action: str, **inputs: str) -> dict:
    return {"uses": action, "with": {key: f"{text} ${{{{ inputs.value }}}}" for key, text in inputs.items()}}


@pytest.mark.parametrize(
    ("writer", "expected"),
    [
        ({"steps": [INSERTS]}, ONE),
        ({"steps": [INSERTS], "environment": "reviewed"}, TWO),
        ({"steps": [INSERTS], "environment": "missing"}, ONE),
        ({"steps": [INSERTS], "environment": "${{ vars.TARGET }}"}, OPEN),
        ({"steps": [WEAK], "environment": "reviewed"}, ONE),
        ({"steps": [calls("someone/load@v1", flags="--users")]}, OPEN),
        ({"steps": [calls("someone/load@v1", entrypoint="")]}, ONE),
        ({"steps": [calls("actions/github-script@v7", script="return")]}, ONE),
    ],
)
def test_a_cache_path_needs_the_approvals_of_the_writing_job(tmp_path, writer, expected):
    answers = github(
        teams=TEAMS, environments={"production": environment(), "reviewed": environment(["sre"], self_review=False)}
    )
    assert interval(audit(tmp_path, deploy(CACHE) | other(writer, MANUAL), answers)) == expected


@pytest.mark.parametrize(("keys", "status"), [({}, "fail"), ({"environment": "load"}, "unknown")])
def test_an_unread_gate_of_the_writing_job_makes_the_path_possible(tmp_path, keys, status):
    write(tmp_path, {"deploy": CACHED})
    write(tmp_path, {"measure": job(INSERTS, **keys)}, MANUAL, "load")
    assert set(results(tmp_path, PEOPLE).values()) == {status}


def test_a_later_gate_does_not_protect_the_cache_from_an_earlier_job(tmp_path):
    write(tmp_path, {"deploy": CACHED})
    later = job({"run": "echo ${{ needs.prepare.outputs.size }}"}, environment="load", needs="prepare")
    write(tmp_path, {"measure": later, "prepare": job(INSERTS, outputs={"size": "${{ job.status }}"})}, MANUAL, "load")
    assert set(results(tmp_path, PEOPLE).values()) == {"fail"}


def test_a_secret_without_an_environment_is_a_proven_path_for_releases(tmp_path):
    write(tmp_path, {"deploy": job(step("flyctl deploy", "FLY_API_TOKEN"))}, {"release": {"types": ["created"]}})
    (service,) = auditing.collect(tmp_path).service.values()
    assert (service.paths[0].type, service.paths[0].most) == ("job file", 1)


def test_the_text_of_an_outsider_in_an_unread_action_does_not_pass(tmp_path):
    action = step("someone/label@v1", "FLY_API_TOKEN", **{"with": {"command": "add ${{ github.event.issue.title }}"}})
    write(tmp_path, {"deploy": CACHED})
    write(tmp_path, {"label": job(action)}, "issues", "issues")
    assert results(tmp_path, "pipelines.pr_never_publishes")["label"] == "unknown"
