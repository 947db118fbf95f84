"""Paths of people without write access, each with a twin that has none. Without them, a change needs two people."""

from datetime import date, timedelta

import pytest
from msgspec.structs import replace

from auditor.collect.resolve.services.credentials import outsider_credentials
from auditor.compare import Sides, compare
from auditor.model.configuration import Known, WaiverSpec
from auditor.model.control import PEOPLE_CONTROL
from auditor.policy.baseline import was_known, with_baseline
from auditor.reports import html, markdown, text
from tests import auditing
from tests.collect.resolve.services.organization import (
    PAGE,
    PAY,
    REVIEWED,
    WITH_SECRET,
    collect,
    environment,
    github,
    workflow,
)

REPO = f"GET /repos/{PAY}"
ANYONE, READERS = "Anyone on GitHub", "Anyone who can read the repository"
CHECKOUT = {"uses": "actions/checkout@v4.2.2"}
HEAD = CHECKOUT | {"with": {"ref": "${{ github.event.pull_request.head.sha }}"}}
BRANCH = CHECKOUT | {"with": {"ref": "refs/pull/${{ github.event.number }}/head"}}
BUILD = {"run": "make build"}
TITLE = {"run": "echo '${{ github.event.issue.title }}'"}
CHECK = {"run": "./check-permission.sh"}
CACHE = {"uses": "actions/cache@v4", "with": {"path": "tools", "key": "tools"}}
ARTIFACT = {"uses": "actions/download-artifact@v4", "with": {"run-id": "${{ github.event.workflow_run.id }}"}}
AFTER_BUILD = {"workflow_run": {"workflows": ["build"], "branches": ["main"]}}
APP = {"uses": "actions/create-github-app-token@v2", "with": {"app-id": 7002, "private-key": "${{ secrets.KEY }}"}}
PAT = {"env": {"GH_TOKEN": "${{ secrets.GH_PAT }}"}}
NPM = {"run": "npm publish", "env": {"NODE_AUTH_TOKEN": "${{ secrets.NPM_TOKEN }}"}}
ACCEPT = {"run": "gh pr review --approve 1 && gh pr merge --auto 1", **PAT}
DECLARED = {"credentials": {"GH_PAT": "cho"}}
WRITE = {"contents": "write"}
GATED = {"production": environment(["sre"], self_review=False)}
ANY_BRANCH = {"production": environment(refs=None)}


def deploy(*steps, **keys):
    return workflow([*(steps or [CHECKOUT]), BUILD, *WITH_SECRET], **{"environment": "production", **keys})


def other(*steps, on="issues", **keys):
    return workflow(list(steps), on, name="other.yml", **keys)


def forks(policy):
    return {f"{REPO}/actions/permissions/fork-pr-contributor-approval": {"approval_policy": policy}}


def secrets(*names):
    lists = {"actions/secrets": names, "actions/organization-secrets": ()}
    lists["environments/production/secrets"] = ["PROD_KUBECONFIG"]
    return {
        f"{REPO}/{path}?{PAGE}": {"total_count": len(found), "secrets": [{"name": name} for name in found]}
        for path, found in lists.items()
    }


def app(*writes):
    entry = {"app_slug": "release", "app_id": 7002, "repository_selection": "all"}
    entry["permissions"] = dict.fromkeys(writes, "write")
    return {f"GET /orgs/my-org/installations?{PAGE}": {"total_count": 1, "installations": [entry]}}


def token(access):
    settings = {"can_approve_pull_request_reviews": False, "default_workflow_permissions": access}
    return {f"{REPO}/actions/permissions/workflow": settings}


RUNNERS = {
    f"{REPO}/actions/runners?{PAGE}": {"total_count": 1, "runners": [{"name": "a", "labels": [{"name": "big"}]}]},
    f"GET /orgs/my-org/actions/runner-groups?{PAGE}": {"total_count": 0, "runner_groups": []},
}
UPSTREAM = {"pay/.github/workflows/build.yml": {"name": "build", "on": ["push", "pull_request"], "jobs": {}}}
UPSTREAM["pay/.github/workflows/build.yml"]["jobs"]["build"] = {"runs-on": "ubuntu-24.04", "steps": [CHECKOUT, BUILD]}
FROM_FORK = UPSTREAM | deploy(ARTIFACT, {"run": "./tool"}, on=AFTER_BUILD)
ON_RUNNER = deploy(**{"runs-on": "big"})
DEFAULT_TOKEN = {
    "pay/.github/workflows/other.yml": {"on": "issues", "jobs": {"a": {"runs-on": "ubuntu-24.04", "steps": [TITLE]}}}
}
MANUAL = deploy(on="workflow_dispatch")
STARTS = other(TITLE, permissions=WRITE | {"actions": "write"})
BOTH = {"push": {"branches": ["main"]}, "pull_request_target": {}}
PREPARE = {"build": {"steps": [HEAD, BUILD, {"uses": "actions/upload-artifact@v4", "with": {"path": "tool"}}]}}
BUILT = ({"uses": "actions/download-artifact@v4"}, {"run": "./tool"})
ELSEWHERE = BUILT[0] | {"with": {"path": "${{ runner.temp }}/out"}}
AFTER_FORK = {"on": "pull_request_target", "before": PREPARE, "needs": "build", "permissions": WRITE}
RELEASE = {"run": "gh release download --pattern tool && ./tool"}

# name: files, settings, and the people of the cheapest path of an outsider ("?" if it is not proven, 0 for none)
CASES = {
    "fork is deployed": (deploy(HEAD, on="pull_request_target"), {}, 1),
    "gate sees the commit": (deploy(HEAD, on="pull_request_target"), {"environments": GATED}, 2),
    "gate, but the ref moves": (deploy(BRANCH, on="pull_request_target"), {"environments": GATED}, 1),
    "environment only for tags": (
        deploy(HEAD, on={"pull_request_target": {}, "push": {"tags": ["v*"]}}),
        {"environments": {"production": environment(refs=["tag v*"])}},
        0,
    ),
    "only collaborators open pull requests": (
        deploy(HEAD, on="pull_request_target"),
        {"repository": {"pull_request_creation_policy": "collaborators_only"}},
        0,
    ),
    "title in the deployment": (deploy(TITLE, on="issues"), {}, 1),
    "script may check the author": (deploy(CHECK, TITLE, on={"issues": {"types": ["opened"]}}), {}, "?"),
    "issues are off": (deploy(TITLE, on="issues"), {"repository": {"has_issues": False}}, 0),
    "fork builds for the deployment": (deploy(*BUILT, on=BOTH, before=PREPARE, needs="build"), {}, 1),
    "artifact of a fork gets the token": (deploy() | other(BUILT[0], BUILD, **AFTER_FORK), {"rules": None}, 1),
    "artifact of a fork stays data": (deploy() | other(ELSEWHERE, BUILD, **AFTER_FORK), {"rules": None}, 0),
    "runner builds a package": (
        workflow(
            [BUILT[0], NPM], before={"build": {"runs-on": "big", "steps": PREPARE["build"]["steps"][1:]}}, needs="build"
        ),
        {"more": RUNNERS | forks("first_time_contributors")},
        1,
    ),
    "only pushes deploy": (
        deploy(*BUILT, on=BOTH, before=PREPARE, needs="build", **{"if": "github.event_name == 'push'"}),
        {},
        0,
    ),
    "artifact behind a gate": (FROM_FORK, {"environments": GATED, "more": forks("first_time_contributors")}, 1),
    "each run of a fork is approved": (FROM_FORK, {"more": forks("all_external_contributors")}, 2),
    "cache": (deploy(CACHE) | other(TITLE, **{"cache-mode": "write"}), {"environments": GATED}, 1),
    "only pushes write the cache": (deploy(CACHE) | other(TITLE, on=["push", "issues"]), {}, 0),
    "runner": (ON_RUNNER, {"more": RUNNERS | forks("first_time_contributors")}, 1),
    "runner of a private repository": (ON_RUNNER, {"more": RUNNERS, "repository": {"visibility": "private"}}, 0),
    "runners are not recorded": (
        deploy(**{"runs-on": "self-hosted"}) | other(BUILD, on="pull_request", **{"runs-on": "self-hosted"}),
        {},
        "?",
    ),
    "title on the runner": (
        ON_RUNNER | other(TITLE, **{"runs-on": "big"}),
        {"more": RUNNERS | forks("all_external_contributors")},
        1,
    ),
    "token pushes to main": (deploy() | other(TITLE, permissions=WRITE), {"rules": None}, 1),
    "main needs a review": (deploy() | other(TITLE, permissions=WRITE), {}, 0),
    "default token writes": (deploy() | DEFAULT_TOKEN, {"rules": None, "more": token("write")}, 1),
    "default token reads": (deploy() | DEFAULT_TOKEN, {"rules": None, "more": token("read")}, 0),
    "token approves": (
        deploy() | other(TITLE, permissions=WRITE | {"pull-requests": "write"}),
        {"rules": REVIEWED | {"workflows_approve": True}},
        1,
    ),
    "token starts a new branch": (MANUAL | STARTS, {"environments": ANY_BRANCH}, 1),
    "token cannot start": (MANUAL | other(TITLE, permissions=WRITE), {"environments": ANY_BRANCH}, 0),
    "environment rejects the branch": (MANUAL | STARTS, {}, 0),
    "condition rejects the branch": (
        deploy(on="workflow_dispatch", **{"if": "github.ref == 'refs/heads/main'"}) | STARTS,
        {"environments": ANY_BRANCH},
        0,
    ),
    "token cannot edit the trigger": (deploy() | STARTS, {"environments": ANY_BRANCH}, 0),
    "token changes a release": (deploy(RELEASE) | other(TITLE, permissions=WRITE), {}, 1),
    "App bypasses": (
        deploy() | other(APP, TITLE),
        {"rules": REVIEWED | {"bypass": "app"}, "more": app("contents")},
        1,
    ),
    "App only comments": (deploy() | other(APP, TITLE), {"more": app("issues")}, 0),
    "App reads a secret": (
        deploy() | other(APP, TITLE),
        {"more": app("contents", "workflows") | secrets("KEY", "PROD_KUBECONFIG")},
        1,
    ),
    "App cannot add a workflow": (
        deploy() | other(APP, TITLE),
        {"more": app("contents") | secrets("KEY", "PROD_KUBECONFIG")},
        0,
    ),
    "personal token approves": (deploy() | other(TITLE | PAT), {"scope": DECLARED}, 1),
    "two approvals": (deploy() | other(TITLE | PAT), {"scope": DECLARED, "rules": REVIEWED | {"approvals": 2}}, 0),
    "unknown token": (deploy() | other(TITLE | PAT), {}, "?"),
    "workflow accepts forks": (deploy() | other(ACCEPT, on="pull_request_target"), {"scope": DECLARED}, "?"),
    "workflow rejects forks": (
        deploy() | other(ACCEPT, on="pull_request_target", **{"if": "!github.event.pull_request.head.repo.fork"}),
        {"scope": DECLARED},
        0,
    ),
    "token of a package": (workflow([NPM]) | other(TITLE | {"env": NPM["env"]}), {}, 1),
    "no token of a package": (workflow([NPM]) | other(TITLE), {}, 0),
    "trusted publishing of a fork": (workflow([HEAD, {"run": "npm publish"}], "pull_request_target"), {}, 1),
}


def audit(folder, files, rules=REVIEWED, environments=None, repository=(), more=(), scope=()):
    answers = github(rules, {"sre": ["ana", "ben"]}, environments or {"production": environment()}) | dict(more)
    answers[REPO] |= {"visibility": "public", **dict(repository)}
    return collect(folder, files, answers, **dict(scope)).service[PAY]


@pytest.mark.parametrize("name", CASES)
def test_outsiders_get_the_paths_that_the_settings_allow(tmp_path, name):
    files, settings, expected = CASES[name]
    service = audit(tmp_path, files, **settings)
    assert next((path.most or "?" for path in service.paths if path.actor == "outsider"), 0) == expected
    if expected == 1:
        first = service.paths[0]
        assert (service.least, service.most, first.outsider) == (1, 1, ANYONE)
        assert first.steps[0].text.startswith(ANYONE)
        assert {person for step in first.steps for person in step.people} == {"the outsider"}
        assert service.fixes[-1].most != 1


def test_the_visibility_determines_who_the_outsiders_are(tmp_path):
    files = deploy(TITLE, on="issues", environment="")
    assert audit(tmp_path / "a", files, repository={"visibility": "internal"}).paths[0].outsider == READERS
    assert collect(tmp_path / "b", files).service[PAY].paths[0].outsider == f"{READERS} (visibility not read)"


def test_the_key_of_an_app_continues_the_path_in_another_repository(tmp_path):
    files = deploy() | {name.replace("pay/", "docs/"): file for name, file in other(APP, TITLE).items()}
    docs = github(name="docs")
    docs["GET /repos/my-org/docs"]["visibility"] = "public"
    settings = {"rules": REVIEWED | {"bypass": "app"}, "repository": {"visibility": "private"}}
    assert audit(tmp_path, files, more=docs | app("contents"), **settings).open_paths[0].outsider == ANYONE


def test_reports_start_with_outsiders_and_a_new_path_is_a_regression(tmp_path):
    open_to_members = {name.replace("pay/", "app/"): file for name, file in workflow().items()} | deploy()
    answers = github(None, environments={"production": environment()})
    answers[REPO]["visibility"] = "public"
    before = auditing.judge(collect(tmp_path / "a", open_to_members, answers))
    after = auditing.judge(collect(tmp_path / "b", open_to_members | other(TITLE, permissions=WRITE), answers))
    headline = f"{ANYONE} can change production"
    for page in (text.render(after), markdown.render(after), html.render(after)):
        services = page.partition("Reasons by service")[2] or page.partition("People needed to change production")[2]
        services = services or page.partition('<section id="services"')[2]
        assert services.index(headline) < services.index("1 person is enough")
    assert f"✕ {headline}" in text.render(after)

    assert before.services[PAY].most == 1
    (entry,) = compare(Sides(before, after, "main")).fewer_people
    assert entry.regression
    assert entry.text.startswith(f"open to outsiders: {ANYONE} controls the value")
    known = {"control": PEOPLE_CONTROL, "subject": PAY, "since": "2026-01-01", "findings": ["1 person"], "people": 1}
    [result] = [each for each in after.results if (each.control, each.subject) == (PEOPLE_CONTROL, PAY)]
    assert with_baseline(after, [Known(**known)]).known[0].state == "worse"
    assert [was_known(Known(**known, **keys), result) for keys in ({}, {"outsider_paths": 1})] == [False, True]


def test_a_waiver_covers_only_the_paths_of_outsiders_that_it_names(tmp_path):
    answers = github(None, environments={"production": environment()})
    answers[REPO]["visibility"] = "public"
    evidence = collect(tmp_path, deploy() | other(TITLE, permissions=WRITE), answers)

    def evaluate(**keys):
        expires = str(date.fromisoformat(evidence.as_of[:10]) + timedelta(days=60))
        people = {"reason": "Until Q3", "requested_by": "ana", "approved_by": "ben", "expires": expires}
        waivers = [WaiverSpec(control=PEOPLE_CONTROL, subject=PAY, **people, **keys)]
        report = auditing.judge(replace(evidence, configuration=replace(evidence.configuration, waivers=waivers)))
        return next(result for result in report.results if result.control == PEOPLE_CONTROL)

    (finding,) = evaluate().findings
    assert finding.unaccepted.startswith("Not covered by the waiver: `outsider from other.yml to pipeline ")
    assert "auditor upgrade" not in finding.unaccepted
    assert evaluate(items=[item for item in finding.items if "outsider" not in item]).status == "fail"
    assert evaluate(items=finding.items).status == "waived"


@pytest.mark.parametrize(("settings", "expected"), [({"rules": None}, 1), ({}, "?")])
def test_paths_through_credentials_beyond_the_limit_are_not_proven(tmp_path, monkeypatch, settings, expected):
    monkeypatch.setattr(outsider_credentials, "MAX_PAIRS", 1)
    files = deploy() | deploy(name="second.yml") | other(TITLE, permissions=WRITE)
    service = audit(tmp_path, files, **settings)
    assert service.least == 1
    assert next(path.most or "?" for path in service.paths if path.actor == "outsider") == expected
