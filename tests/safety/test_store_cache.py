"""The cache in the team's store saves requests, and cannot change a result."""

import gzip
import json
import subprocess

import pytest

from tests.safety.team import CONFIG
from tests.servers.github import first_run

CACHE = "cache/github-responses.bin"
HMAC_SIZE = 32


@pytest.fixture(autouse=True)
def _keep_runs(team):
    team.append(CONFIG, "controls: {select: ['branches.*', 'duties.*']}\n")
    team.keep_runs()


def run_night(team, **variables):
    """Audit on a new runner. Return the status of each result, and the number of requests that used the quota."""
    spent, folder = team.github.spent(), team.home / f"runner-{team.count_runs()}"
    outcome = team.audit_in_job("--format", "json", XDG_CACHE_HOME=str(folder), **variables)
    statuses = {(each["control"], each["subject"]): each["status"] for each in json.loads(outcome.out)["results"]}
    return statuses, team.github.spent() - spent


def test_edited_responses_change_no_result(team):
    rules = team.github.world.repositories[first_run.REPOSITORY].rulesets[0].rules
    rules[-1]["parameters"]["required_approving_review_count"] = 0
    before, _ = run_night(team)
    content = (team.store / CACHE).read_bytes()
    responses = gzip.decompress(content[HMAC_SIZE:])
    edited = responses.replace(b'"required_approving_review_count":0', b'"required_approving_review_count":1')
    assert edited != responses
    (team.store / CACHE).write_bytes(content[:HMAC_SIZE] + gzip.compress(edited))
    assert run_night(team)[0] == before


@pytest.mark.parametrize("has_app", [False, True], ids=["stored token", "App"])
def test_second_night_saves_quota(team, has_app):
    credentials = {}
    if has_app:  # the workflow also passes its own token
        key = subprocess.run(["openssl", "genrsa", "2048"], capture_output=True, check=True, text=True).stdout
        credentials = {"GITHUB_APP_ID": "7003", "GITHUB_APP_PRIVATE_KEY": key}
        credentials["GITHUB_TOKEN"] = first_run.TOKENS["action"]
    (first, first_cost), (second, second_cost) = (run_night(team, **credentials) for _ in range(2))
    assert second == first
    assert second_cost < first_cost * 0.75


def test_token_of_one_job_writes_no_cache(team):
    run_night(team, GITHUB_TOKEN=first_run.TOKENS["action"])
    assert (team.count_runs(), (team.store / CACHE).exists()) == (1, False)
