"""Deployments, from the actions of people on the fake server to the results of both controls."""

from datetime import timedelta

import pytest
import yaml

from auditor import evidence as documents
from auditor.collectors.github.deployments import commits
from auditor.readers.http.response_store import ResponseStore
from auditor.runs.bundle import replay
from tests import auditing
from tests.cli.conftest import auditor
from tests.servers.github import compliant, history
from tests.servers.github.deployments import bypass, deploy, finish, later, record, rerun, review, start, wait
from tests.servers.github.environments import Environment
from tests.servers.github.server import GitHub

__all__ = ["auditor"]
APPROVED, NO_BYPASS = "duties.deployments_approved", "duties.no_gate_bypass"
PRODUCTION = "production"
EARLIER, TIME = "2026-11-05T09:00:00Z", "2026-11-20T09:00:00Z"


@pytest.fixture
def github():
    with GitHub(compliant.world(), limit=100_000) as server:
        yield server


@pytest.fixture
def app(github):
    """A repository whose environment cleo and eli can approve. Its first commit was deployed before the audit period."""
    made = history.repository(github.world, "my-org/app", {"README.md": b"app\n"})
    made.environments = [Environment(PRODUCTION, 1, ["sre-team"], refs=["main"], administrators_bypass=False)]
    deploy(made, "sam", "cleo", "2026-10-01T09:00:00Z")
    return made


@pytest.fixture
def collect(github, tmp_path, monkeypatch):
    """`collect()` returns the evidence about the repository `app`."""

    def run(since="28d", **scope):
        source = {"repositories": ["my-org/app"], "api_url": github.url, "since": since}
        settings = {"organization": "my-org", "scope": scope, "sources": {"github": source}}
        (tmp_path / "auditor.yaml").write_text(yaml.safe_dump(settings))
        monkeypatch.setenv("GITHUB_TOKEN", compliant.AUDITOR)
        monkeypatch.setenv("XDG_CACHE_HOME", str(tmp_path / "cache"))
        return documents.decode(documents.encode(auditing.collect(tmp_path)))  # decoding checks the consistency

    return run


def write(made, author, time="2026-11-19T09:00:00Z", *, method="squash", merger=None):
    """Merge a change of this author, and return the new commit."""
    pull = history.propose(made, author, "feat: more", {f"file-{len(made.pulls)}": b"more\n"}, time)
    return history.merge(made, pull, merger or author, later(time), method=method).sha


def results(evidence):
    """Return the statuses of APPROVED and NO_BYPASS for each resource, oldest deployment first."""
    statuses = {}
    for result in auditing.judge(evidence).results:
        if result.control in {APPROVED, NO_BYPASS} and result.status != "not_applicable":
            statuses.setdefault(result.subject, {})[result.control] = result.status
    return [(statuses[subject].get(APPROVED), statuses[subject].get(NO_BYPASS)) for subject in sorted(statuses)]


PASSED, DEPENDENT, BYPASSED, UNKNOWN = ("pass", "pass"), ("fail", "pass"), (None, "fail"), ("unknown", "unknown")


def deployment_requests(github):
    return [entry for entry in github.log if "/actions/runs/" in entry.path or "/actions/workflows/" in entry.path]


def test_a_deployment_has_its_run_people_and_commits(app, collect):
    written = [write(app, "dina", EARLIER), write(app, "sam")]
    run = deploy(app, "bo", "cleo", TIME)
    evidence = collect()
    [(identity, fact)] = evidence.deployment.items()
    assert identity == "my-org/app#deployments/802"
    assert (fact.environment, fact.commit, fact.when) == (PRODUCTION, written[1], "2026-11-20T09:02:00Z")
    assert fact.run.endswith(f"/my-org/app/actions/runs/{run.id}")
    assert (fact.started_by, fact.authors, fact.commits) == (["bo"], ["dina", "sam"], written[::-1])
    assert [(approval.by, approval.author) for approval in fact.approvals] == [("cleo", False)]
    assert results(evidence) == [PASSED]


@pytest.mark.parametrize("approver", ["bo", "dina", "release-bot[bot]", "rita"])
def test_starters_authors_and_programs_are_not_independent(app, collect, approver):
    write(app, "dina", EARLIER)
    write(app, "sam")
    deploy(app, "bo", approver, TIME)
    assert results(collect(machine_accounts=["Rita"])) == [DEPENDENT]


@pytest.mark.parametrize(("state", "expected"), [("success", PASSED), ("failure", DEPENDENT)])
def test_commits_count_until_they_were_deployed_successfully(app, collect, state, expected):
    write(app, "eli", "2026-11-04T09:00:00Z")
    deploy(app, "sam", "cleo", EARLIER, state=state)
    write(app, "sam")
    deploy(app, "sam", "eli", TIME)
    assert results(collect()) == [PASSED, expected]


@pytest.mark.parametrize(("approver", "expected"), [("eli", DEPENDENT), ("cleo", PASSED)])
def test_a_merge_commit_brings_the_authors_of_its_branch(app, collect, approver, expected):
    """The commit of eli is older than the previous deployment. Merging it does not make cleo an author."""
    pull = history.propose(app, "eli", "feat: slow", {"slow": b""}, "2026-10-05T09:00:00Z")
    write(app, "sam", "2026-11-04T09:00:00Z")
    deploy(app, "sam", "eli", EARLIER)
    history.merge(app, pull, "cleo", "2026-11-19T09:00:00Z", method="merge").author = "cleo"
    deploy(app, "sam", approver, TIME)
    assert results(collect()) == [PASSED, expected]


def test_a_backdated_commit_is_not_hidden(app, collect):
    compliant.push(app, "eli", {"a": b""}, "fix: old", "2020-01-01T09:00:00Z")
    write(app, "sam")
    deploy(app, "sam", "eli", TIME)
    assert results(collect()) == [DEPENDENT]


def test_a_rollback_has_no_new_commits(app, collect):
    good, _ = write(app, "eli", "2026-11-03T09:00:00Z"), write(app, "sam", "2026-11-04T09:00:00Z")
    deploy(app, "sam", "cleo", EARLIER)
    deploy(app, "sam", "eli", TIME, commit=good)
    evidence = collect()
    assert evidence.deployment["my-org/app#deployments/803"].commits == []
    assert results(evidence) == [PASSED, PASSED]


@pytest.mark.parametrize(("machines", "expected"), [([], "unknown"), (["ghost@example.com"], "pass")])
def test_an_author_without_an_account_may_be_the_approver(app, collect, machines, expected):
    write(app, None)
    deploy(app, "sam", "eli", TIME)
    assert results(collect(machine_accounts=machines)) == [(expected, "pass")]


@pytest.mark.parametrize(("approver", "expected"), [("eli", "unknown"), ("cleo", "pass")])
def test_the_first_deployment_can_contain_any_earlier_commit(app, collect, approver, expected):
    app.deployments.clear()
    next(iter(app.commits.values())).author = "eli"
    write(app, "sam")
    deploy(app, "sam", approver, TIME)
    assert results(collect()) == [(expected, "pass")]


def test_too_many_commits_and_deleted_commits_are_gaps(app, collect, monkeypatch):
    monkeypatch.setattr(commits, "MAX_COMMITS", 2)
    for _ in range(3):
        write(app, "sam")
    deploy(app, "sam", "eli", TIME)
    deploy(app, "sam", "eli", "2026-11-21T09:00:00Z", commit="f" * 40)
    assert results(collect()) == [("unknown", "pass")] * 2


def test_jobs_that_wait_together_are_one_deployment(app, collect):
    run = start(app, "eli", TIME)
    jobs = [wait(app, run, PRODUCTION) for _ in range(3)]
    review(app, run, "eli", PRODUCTION)
    for job in jobs:
        finish(app, run, job)
    assert results(collect()) == [DEPENDENT]


@pytest.mark.parametrize("is_rerun", [False, True])
@pytest.mark.parametrize(
    ("second", "expected"), [("cleo", PASSED), ("bo", PASSED), ("eli", ("unknown", "pass")), ("", UNKNOWN)]
)
def test_each_later_job_and_attempt_needs_an_approval(app, collect, is_rerun, second, expected):
    """GitHub does not record which approval is for which job, so both deployments have the same result."""
    write(app, "eli")
    run = deploy(app, "sam", "cleo", TIME)
    if is_rerun:
        rerun(run, "sam")
    job = wait(app, run, PRODUCTION)
    if second:
        review(app, run, second, PRODUCTION)
    else:
        bypass(app, run, PRODUCTION)
    finish(app, run, job)
    assert results(collect()) == [expected] * 2


def test_the_person_who_runs_it_again_has_started_it(app, collect):
    run = start(app, "sam", TIME)
    rerun(run, "cleo")
    job = wait(app, run, PRODUCTION)
    job.creator = "sam"
    review(app, run, "cleo", PRODUCTION)
    finish(app, run, job)
    assert results(collect()) == [DEPENDENT]


def test_the_approver_can_run_another_job_again_afterward(app, collect):
    rerun(deploy(app, "sam", "cleo", TIME), "cleo")
    assert results(collect()) == [PASSED]


@pytest.mark.parametrize(("approver", "expected"), [("", BYPASSED), ("eli", PASSED)])
def test_a_rejected_deployment_is_run_again(app, collect, approver, expected):
    run = start(app, "ada", TIME)
    wait(app, run, PRODUCTION)
    review(app, run, "cleo", PRODUCTION, "rejected")
    rerun(run, "ada")
    job = wait(app, run, PRODUCTION)
    if approver:
        review(app, run, approver, PRODUCTION)
    else:
        bypass(app, run, PRODUCTION)
    finish(app, run, job)
    assert results(collect()) == [expected]


def test_the_rejection_of_a_later_attempt_proves_no_bypass(app, collect):
    run = deploy(app, "sam", "", TIME)
    rerun(run, "sam")
    wait(app, run, PRODUCTION)
    review(app, run, "cleo", PRODUCTION, "rejected")
    assert results(collect()) == [UNKNOWN]


@pytest.mark.parametrize("state", ["success", "failure"])
def test_a_missing_approval_is_a_bypass_only_after_a_reviewed_deployment(app, collect, state):
    """The first deployment can be older than the required reviewers."""
    deploy(app, "ada", "", "2026-11-01T09:00:00Z")
    deploy(app, "sam", "cleo", EARLIER)
    deploy(app, "ada", "", TIME, state=state)
    assert results(collect()) == [UNKNOWN, PASSED, BYPASSED]


def test_an_approval_for_another_environment_does_not_count(app, collect):
    deploy(app, "sam", "cleo", EARLIER)
    run = deploy(app, "ada", "cleo", TIME, environment="stage")
    job = wait(app, run, PRODUCTION)
    bypass(app, run, PRODUCTION)
    finish(app, run, job)
    assert results(collect()) == [PASSED, BYPASSED]


@pytest.mark.parametrize(("approver", "expected"), [("cleo", "pass"), ("dina", "pass"), ("ada", "unknown")])
def test_an_approval_may_be_the_bypass_of_an_administrator(app, collect, approver, expected):
    app.environments = [Environment(PRODUCTION, 1, ["sre-team", "dina"], administrators_bypass=True)]
    deploy(app, "sam", approver, TIME)
    assert results(collect()) == [("pass", expected)]


def test_deployments_that_never_started_are_not_evaluated(app, collect):
    waiting, rejected, canceled = (start(app, "sam", TIME) for _ in range(3))
    for run in (waiting, rejected):
        wait(app, run, PRODUCTION)
    review(app, rejected, "cleo", PRODUCTION, "rejected")
    finish(app, canceled, wait(app, canceled, PRODUCTION), "error")
    record(app, PRODUCTION, waiting.commit, "sam", TIME)
    assert results(collect()) == []


@pytest.mark.parametrize(
    ("states", "time", "expected"),
    [
        (["inactive"], TIME, []),
        (["pending", "inactive"], TIME, []),
        (["in_progress", "inactive"], TIME, ["failed"]),
        (["success", "inactive"], TIME, ["succeeded"]),
        (["success", "inactive"], "2026-07-01T09:00:00Z", ["succeeded"]),
        (["pending"] * 20 + ["success", "inactive"], TIME, ["succeeded"]),
    ],
)
def test_a_skipped_build_is_no_deployment_if_all_statuses_are_known(app, collect, states, time, expected):
    made = record(app, PRODUCTION, app.branches["main"], "vercel[bot]", time)
    made.statuses += [(state, later(time)) for state in states]
    evidence, identity = collect(since="200d"), f"my-org/app#deployments/{made.id}"
    for facts in (evidence.deployment, evidence.deployment_record):
        assert [fact.outcome for name, fact in facts.items() if name == identity] == expected


def test_a_skipped_build_is_a_deployment_in_the_replay_of_an_earlier_release(app, collect, tmp_path):
    made = record(app, PRODUCTION, app.branches["main"], "vercel[bot]", TIME)
    made.statuses.append(("inactive", later(TIME)))
    collect()
    (tmp_path / replay.FILES).mkdir()
    (tmp_path / replay.FILES / "auditor.yaml").write_bytes((tmp_path / "auditor.yaml").read_bytes())
    evidence = auditing.collect(tmp_path, responses=ResponseStore(tmp_path / replay.ANSWERS))
    (tmp_path / replay.EVIDENCE).write_bytes(documents.encode(evidence))
    assert replay.replay(tmp_path).examples == []
    (tmp_path / replay.EARLIER_RULES).touch()
    assert f"deployment my-org/app#deployments/{made.id}: only in the responses" in replay.replay(tmp_path).examples


def test_a_deployment_that_waited_into_the_audit_period_is_evaluated(app, collect):
    run = start(app, "eli", "2026-10-26T09:00:00Z")
    job = wait(app, run, PRODUCTION)
    run.updated_at = "2026-10-28T09:00:00Z"
    review(app, run, "eli", PRODUCTION)
    finish(app, run, job)
    assert results(collect()) == [DEPENDENT]


@pytest.mark.parametrize("links_to_run", [False, True])
@pytest.mark.parametrize(("is_new", "expected"), [(True, BYPASSED), (False, UNKNOWN)])
def test_a_record_of_the_api_has_no_approval(app, collect, links_to_run, is_new, expected):
    """A link to a finished run changes nothing. A record of an approved commit may only repeat that deployment."""
    run = deploy(app, "sam", "cleo", EARLIER)
    link = f"my-org/app/actions/runs/{run.id}" if links_to_run else ""
    commit = write(app, "sam") if is_new else run.commit
    record(app, PRODUCTION, commit, "sam", TIME, link).statuses.append(("success", TIME))
    assert results(collect()) == [PASSED, expected]


def test_a_record_that_an_approved_job_creates_is_the_same_deployment(app, collect):
    run = deploy(app, "sam", "cleo", TIME)
    link = f"my-org/app/actions/runs/{run.id}"
    own = record(app, PRODUCTION, run.commit, "github-actions[bot]", run.updated_at, link)
    own.statuses.append(("success", run.updated_at))
    assert results(collect()) == [PASSED]


def test_names_of_repository_and_environment_can_differ(app, collect):
    """The repository was renamed after the deployment, and the workflow spells the environment differently."""
    app.environments[0].name = "Production"
    deploy(app, "sam", "cleo", TIME)
    app.deployments[-1].link = app.deployments[-1].link.replace("my-org/app", "my-org/former")
    assert results(collect()) == [PASSED]


def test_an_environment_without_reviewers_has_facts_but_no_results(app, collect):
    app.environments[0].reviewers = []
    deploy(app, "sam", "", TIME)
    evidence = collect()
    assert [(fact.required, fact.approvals, fact.bypass) for fact in evidence.deployment.values()] == [(0, [], "")]
    assert results(evidence) == []


def test_an_environment_that_may_be_production_is_unknown(app, collect):
    app.environments[0].name = "production-eu"
    assert results(collect()) == [UNKNOWN]


def test_deleted_runs_are_unknown_and_expired_ones_are_not_requested(app, collect, github):
    app.runs.clear()
    app.deployments.clear()
    for day in ("07-01", "07-02", "07-03", "07-04", "07-05", "10-01"):
        deploy(app, "sam", "cleo", f"2026-{day}T09:00:00Z")
    del app.runs[deploy(app, "sam", "cleo", TIME).id]
    evidence = collect("180d")
    assert results(evidence) == [*[UNKNOWN] * 5, PASSED, UNKNOWN]
    assert sum(entry.status == 404 for entry in deployment_requests(github)) == 2
    assert all("90 days" in gap.hint for gap in evidence.gaps if gap.kind == "deployment.approvals")


@pytest.mark.parametrize(("permission", "name"), [("deployments", "Deployments: read"), ("actions", "Actions: read")])
def test_a_missing_permission_is_named(app, collect, github, permission, name):
    deploy(app, "sam", "cleo", TIME)
    github.world.tokens[compliant.AUDITOR].permissions[permission] = ""
    evidence = collect()
    assert results(evidence) == [UNKNOWN]
    assert [(gap.hint, gap.unconfigured) for gap in evidence.gaps if gap.kind == "deployment"] == [
        (f"Grant the token the permission {name}.", False)
    ]


@pytest.mark.parametrize("path", ["*/deployments", "*/actions/runs/5002", "*/approvals"])
@pytest.mark.parametrize(
    "fault",
    [{"status": 403}, {"status": 404}, {"html": True}, {"body": {}}, {"body": [None, {"user": 1}]}],
    ids=str,
)
def test_a_faulty_response_gives_no_wrong_result(app, collect, github, path, fault):
    """The list of deployments only shows whether there are any, so its entries do not matter."""
    deploy(app, "eli", "eli", TIME)
    github.order(path, **fault)
    is_harmless = path == "*/deployments" and isinstance(fault.get("body"), list)
    assert results(collect()) == [DEPENDENT if is_harmless else UNKNOWN]


def test_doctor_names_the_permission_and_its_controls(app, collect, github, auditor):
    collect()  # writes auditor.yaml
    github.world.tokens[compliant.AUDITOR].permissions["deployments"] = ""
    assert f"Missing permission Deployments: read. Unknown results: {APPROVED}, {NO_BYPASS}" in auditor("doctor").out


def test_runs_are_read_one_by_one_if_their_list_fails(app, collect, github):
    for day in range(10, 14):
        deploy(app, "sam", "cleo", f"2026-11-{day}T09:00:00Z")
    github.order("*/workflows/*", status=403)
    assert results(collect()) == [PASSED] * 4


@pytest.mark.slow
def test_each_deployment_takes_one_request(app, collect, github):
    """Lists take three more requests for 100 deployments, and older deployments are not read."""
    github.checked = False
    for hour in range(500):
        deploy(app, "sam", "cleo", later("2026-10-02T00:00:00Z", timedelta(hours=hour)))
    for hour in range(300):
        time = later("2026-11-01T00:00:00Z", timedelta(hours=hour))
        head = history.commit(app, {}, "fix: more", time, "sam", parents=(app.branches["main"],))
        app.branches["main"] = head.sha
        deploy(app, "sam", "cleo", time)
    evidence = collect()
    assert results(evidence) == [PASSED] * 300
    queries = [source for source in evidence.sources.values() if "deploy" in source.uri.rpartition("/")[2]]
    assert len(deployment_requests(github)) == 300 + 4
    assert len(queries) <= 10
    github.log.clear()
    collect()
    assert not any(entry.cost for entry in deployment_requests(github))


@pytest.mark.parametrize("has_github", [False, True])
def test_deployments_of_gocdnext_are_not_evaluated(tmp_path, has_github):
    """GitHub has no records of them, which does not mean that there were none."""
    folder = auditing.lay(auditing.FIXTURES / "base/github", None, tmp_path / "tree")
    (folder / ".gocdnext").mkdir()
    (folder / ".gocdnext/main.yaml").write_text(
        "name: main\nstages: [a]\njobs: {a: {stage: a, image: a, script: [a]}}\n"
    )
    sources = {"gocdnext": {"path": ".gocdnext"}} | ({"github": {"repositories": ["my-org/pay"]}} if has_github else {})
    (folder / "auditor.yaml").write_text(yaml.safe_dump({"organization": "my-org", "sources": sources}))
    report = auditing.audit(folder)
    assert not [result for result in report.results if result.control in {APPROVED, NO_BYPASS}]
    assert all("sources.gocdnext.url" in str(report.controls[control].reason) for control in (APPROVED, NO_BYPASS))
