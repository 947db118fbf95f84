"""Deployment records, from the actions on the fake server to the number of people."""

import json
import re
import subprocess

import pytest
import yaml

from auditor import evidence as documents
from auditor.collectors.github.deployments import ancestry
from auditor.reports.common import priorities
from auditor.runs.anonymize import anonymize
from tests import auditing
from tests.reports.text.screens import flat, screen
from tests.servers.github import compliant, deployments, history, platforms
from tests.servers.github.environments import Environment
from tests.servers.github.server import GitHub

PAY = "my-org/pay"
PEOPLE, NO_BYPASS = "duties.two_people_at_least", "duties.no_gate_bypass"
OLD, EARLIER, TIME = "2026-06-01T09:00:00Z", "2026-11-19T09:00:00Z", "2026-11-20T09:00:00Z"
VERCEL = {"deployed_by": "Vercel"}
CHECKS = "on: pull_request\npermissions: {}\njobs:\n  test: {runs-on: ubuntu-24.04, steps: [{run: npm test}]}\n"


def workflow(environment="production", *names):
    step = {"run": "kubectl apply -f app.yaml", "env": {"KUBECONFIG_DATA": "${{ secrets.CLUSTER }}"}}
    job = {"runs-on": "ubuntu-24.04", "steps": [step]} | ({"environment": environment} if environment else {})
    jobs = dict.fromkeys(names or ("deploy",), job)
    text = f"permissions: {{}}\njobs: {json.dumps(jobs)}\n"
    return {"deploy.yml": f"on: {{push: {{branches: [main]}}}}\n{text}"}


@pytest.fixture
def github():
    with GitHub(compliant.world(), limit=100_000) as server:
        yield server


@pytest.fixture
def pay(github):
    """A repository whose default branch needs two people, and that has no environment."""
    made = github.world.repositories[PAY]
    made.environments, made.keys = [], []
    made.protections[0].code_owners = False
    for rule in made.rulesets[0].rules:
        if rule["type"] == "pull_request":
            rule["parameters"]["require_code_owner_review"] = False
    return made


@pytest.fixture
def audit(github, tmp_path, monkeypatch):
    """`audit(entry)` returns the evidence. With `workflows`, the repository is checked out."""

    def run(entry=None, workflows=None, **settings):
        sources = {"github": {"repositories": [PAY], "api_url": github.url}}
        if workflows is not None:
            folder = tmp_path / "pay/.github/workflows"
            folder.mkdir(parents=True, exist_ok=True)
            subprocess.run(["git", "init", "-q", tmp_path / "pay"], check=True)
            remote = ["config", "remote.origin.url", f"https://github.com/{PAY}.git"]
            subprocess.run(["git", "-C", tmp_path / "pay", *remote], check=True)
            for name, text in {"checks.yml": CHECKS, **workflows}.items():
                (folder / name).write_text(text)
            sources |= {"repository": {"path": "."}, "github_actions": {"path": ".github/workflows"}}
        settings |= {"organization": "my-org", "sources": sources} | ({"services": {PAY: entry}} if entry else {})
        (tmp_path / "pay").mkdir(exist_ok=True)
        (tmp_path / "pay/auditor.yaml").write_text(yaml.safe_dump(settings))
        monkeypatch.setenv("GITHUB_TOKEN", compliant.ADMINISTRATOR)
        monkeypatch.setenv("XDG_CACHE_HOME", str(tmp_path / f"cache-{len(github.log)}"))
        return documents.decode(documents.encode(auditing.collect(tmp_path / "pay")))

    return run


def statuses(evidence, *controls):
    results = auditing.judge(evidence).results
    return [{one.status for one in results if one.control == name} - {"not_applicable"} for name in controls]


def questions(evidence):
    return [gap for gap in evidence.gaps if gap.kind in {"service", "service.exact"}]


def observed(evidence):
    systems = evidence.service[PAY].deployed_by or () if PAY in evidence.service else ()
    return [(one.name, one.branch, one.environment) for one in systems if one.basis == "observed"]


def comparisons(github):
    return [entry for entry in github.log if "/compare/" in entry.path]


def test_a_platform_makes_a_repository_a_service_that_cannot_pass(github, pay, audit):
    platforms.vercel(pay, TIME, project="docs-preview")
    platforms.railway(pay, TIME)
    evidence = audit()
    assert observed(evidence) == [
        ("railway-app[bot]", "main", "pay / production"),
        ("vercel[bot]", "main", "Production \N{EN DASH} docs-preview"),
    ]
    assert statuses(evidence, PEOPLE) == [{"unknown"}]
    assert not comparisons(github), "the history of the branch has these commits"


def test_other_stages_and_failures_add_nothing(pay, audit):
    commit = platforms.unmerged_commit(pay, "sam", EARLIER)
    platforms.vercel(pay, TIME, commit=commit, stage="Preview", project="prod-site")
    platforms.railway(pay, TIME, commit=commit, stage="pr-12", project="prod-api")
    platforms.deploy(pay, TIME, commit=commit, environment="production-plan")
    platforms.deploy(pay, TIME, commit=commit, state="failure")
    evidence = audit()
    assert not evidence.deployment_record
    assert not evidence.service


def test_a_declared_platform_passes_and_bypasses_no_gate(pay, audit):
    """Reviewers of its environment do not hold it back, so they are neither required nor bypassed."""
    pay.environments = [Environment("Production", 1, ["sre-team"])]
    platforms.vercel(pay, TIME)
    platforms.vercel(pay, TIME, project="docs")
    evidence = audit(VERCEL, {})
    others = (NO_BYPASS, "duties.deployments_approved", "duties.environments_guarded")
    assert statuses(evidence, PEOPLE, *others) == [{"pass"}, set(), set(), set()]


@pytest.mark.parametrize("reviewers", [[], ["sre-team"]])
def test_an_unmerged_commit_is_a_change_outside_the_known_paths(pay, audit, reviewers):
    pay.environments = [Environment("Production", 1, reviewers)]
    commit = platforms.unmerged_commit(pay, "sam", EARLIER)
    record = platforms.vercel(pay, EARLIER, commit=commit)
    platforms.vercel(pay, TIME)
    evidence = audit(VERCEL)
    [question] = questions(evidence)
    assert (
        f"`vercel[bot]` deployed commit {commit[:7]} to `Production` on 2026-11-19 (deployment {record.id})"
        in question.reason
    )
    at = evidence.deployment_record[f"{PAY}#deployments/{record.id}"].at
    assert (question.source, question.line) == (at.source, at.line)
    assert statuses(evidence, PEOPLE, NO_BYPASS) == [{"unknown"}, {"fail"}]
    assert not observed(evidence)


def test_an_old_record_shows_a_system_but_does_not_contradict_an_entry(pay, audit):
    platforms.vercel(pay, OLD, commit=platforms.unmerged_commit(pay, "sam", OLD))
    assert observed(audit()) == [("vercel[bot]", "", "Production")]
    assert not questions(audit({"deployed_by": "Netlify"}))


@pytest.mark.parametrize(
    ("entry", "unexplained"),
    [
        (VERCEL, ["bo"]),
        ({"deployed_by": "Netlify"}, ["vercel[bot]"]),
        ({"deployed_by": "Render", "environment": "Production"}, ["bo"]),
        ({"deployed_by": "Vercel and bo"}, []),
        ({"jobs": []}, ["bo", "vercel[bot]"]),
    ],
)
def test_an_entry_explains_only_its_own_system(pay, audit, entry, unexplained):
    platforms.vercel(pay, TIME)
    platforms.deploy(pay, EARLIER, environment="prod", creator="sam")
    platforms.deploy(pay, TIME, environment="prod", creator="bo")
    assert [name for name, _, _ in observed(audit(entry))] == unexplained


def test_a_declared_environment_needs_no_production_name(pay, audit):
    platforms.render(pay, TIME, "sam", commit=platforms.unmerged_commit(pay, "sam", EARLIER))
    assert statuses(audit({"deployed_by": "Render", "environment": "MAIN - *"}), NO_BYPASS) == [{"fail"}]


def test_a_declared_environment_must_exist(pay, audit):
    platforms.vercel(pay, TIME)
    evidence = audit(VERCEL | {"environment": "Prodution"})
    [question] = questions(evidence)
    assert question.hint.startswith("Did you mean `Production`?")
    assert evidence.sources[question.source].uri.endswith("auditor.yaml")
    assert question.line > 0


def test_a_system_that_deploys_another_branch_contradicts_its_entry(pay, audit):
    history.push(pay, "live", pay.commits[pay.branches["main"]].parents[0], "sam", EARLIER, kind="branch_creation")
    pay.rulesets[0].conditions["ref_name"]["include"] = ["~DEFAULT_BRANCH", "refs/heads/live"]
    platforms.vercel(pay, TIME)
    evidence = audit(VERCEL | {"branch": "live"})
    assert any("This commit is on `main`, but not on the branch" in gap.reason for gap in questions(evidence))


@pytest.mark.parametrize(("tag", "is_outside"), [("v9.0.0", False), ("try", True)])
def test_only_a_protected_tag_is_a_known_path(pay, audit, tag, is_outside):
    pay.tags[tag] = platforms.unmerged_commit(pay, "sam", EARLIER)
    platforms.vercel(pay, TIME, commit=pay.tags[tag])
    [record] = audit(VERCEL | {"tags": "v*"}).deployment_record.values()
    assert (record.tags, bool(record.outside)) == ([tag], is_outside)


def test_an_unread_ancestry_is_an_open_question(pay, audit):
    platforms.vercel(pay, TIME, commit="f1" * 20)
    evidence = audit(VERCEL)
    [question] = questions(evidence)
    assert "It is unknown whether it used a known path" in question.reason
    assert statuses(evidence, PEOPLE, NO_BYPASS) == [{"unknown"}, set()]


def test_an_entry_cannot_pass_without_access_to_the_records(github, pay, audit, monkeypatch):
    platforms.vercel(pay, TIME)
    monkeypatch.setattr(compliant, "ADMINISTRATOR", compliant.AUDITOR)
    del github.world.tokens[compliant.AUDITOR].permissions["deployments"]
    assert any("Deployments: read" in gap.hint for gap in questions(audit(VERCEL)))


def test_a_record_confirms_the_only_job_with_its_environment(pay, audit):
    pay.environments = [Environment("production", 1, refs=["main"])]
    deployments.deploy(pay, "sam", "", TIME)
    assert audit(None, workflow()).service[PAY].bases == {"deploy.yml/deploy": "observed"}
    assert set(audit(None, workflow("production", "eu", "us")).service[PAY].bases.values()) == {"named"}


@pytest.mark.parametrize(("number", "refs", "is_outside"), [(1, None, False), (2, None, True), (1, ["main"], True)])
def test_only_a_counted_job_may_deploy_another_branch(pay, audit, number, refs, is_outside):
    """The second workflow exists only on that branch."""
    pay.environments = [Environment("production", 1, refs=refs)]
    commit = platforms.unmerged_commit(pay, "sam", EARLIER)
    run = deployments.start(pay, "sam", TIME, commit=commit, workflow=number)
    job = deployments.wait(pay, run, "production")
    deployments.bypass(pay, run, "production")
    deployments.finish(pay, run, job)
    [record] = audit(None, workflow()).deployment_record.values()
    assert (record.maker, bool(record.outside)) == ("job", is_outside)


def test_an_entry_cannot_hide_a_job_whose_step_records_deployments(pay, audit):
    pay.environments = [Environment("production", 1)]
    run = deployments.start(pay, "sam", TIME)
    record = deployments.record(
        pay, "production", run.commit, "github-actions[bot]", TIME, f"{PAY}/actions/runs/{run.id}"
    )
    record.statuses.append(("success", TIME))
    evidence = audit({"jobs": []}, {"deploy.yml": CHECKS.replace("pull_request", "push")})
    [question] = questions(evidence)
    assert question.reason.endswith("The job that made this record does not count as production.")


def test_the_environment_of_a_listed_job_is_production(pay, audit):
    pay.environments = [Environment("cluster", 1, refs=["main"])]
    platforms.deploy(pay, TIME, environment="cluster", creator="sam")
    assert observed(audit({"jobs": ["deploy.yml/deploy"]}, workflow("cluster"))) == [("sam", "main", "cluster")]


def test_the_comparisons_are_limited(github, pay, audit, monkeypatch):
    monkeypatch.setattr(ancestry.Ancestry.__init__, "__defaults__", (2,))
    for day in range(11, 16):
        time = f"2026-11-{day}T09:00:00Z"
        platforms.vercel(pay, time, commit=platforms.unmerged_commit(pay, "sam", time))
    assert len(questions(audit(VERCEL))) == 2, "one for the changes, and one for the unread commits"
    assert len(comparisons(github)) == 2


def test_a_public_document_does_not_name_the_creator(pay, audit):
    platforms.deploy(pay, TIME, creator="rita", commit=platforms.unmerged_commit(pay, "sam", EARLIER))
    text = documents.encode(anonymize(audit())).decode()
    assert re.findall(r".{0,80}\brita\b", text) == []


@pytest.mark.parametrize("is_protected", [True, False])
def test_the_first_screen_shows_an_outside_change_and_the_details_show_the_entry_once(pay, audit, is_protected):
    if not is_protected:
        pay.protections, pay.rulesets = [], []
    commit = platforms.unmerged_commit(pay, "sam", EARLIER)
    platforms.vercel(pay, EARLIER, commit=commit)
    platforms.vercel(pay, TIME)
    report = auditing.judge(audit(VERCEL if not is_protected else None))
    page = flat(screen(report))
    assert ("can deploy `pay` alone" in page) != is_protected
    assert re.search(rf" \d\. .{{0,100}}{commit[:7]}", page)
    details = flat(screen(report, verbose=True))
    assert details.count("deployed_by: Vercel") == is_protected


def test_the_printed_entry_omits_the_jobs_of_a_glob_if_the_repository_has_none(github, pay, audit, tmp_path):
    platforms.vercel(pay, TIME)
    sources = {"github": {"repositories": [PAY], "api_url": github.url}, "repository": {"path": "."}}
    audit(workflows={})
    (tmp_path / "pay/.github/workflows/checks.yml").unlink()
    settings = {"sources": sources | {"github_actions": {}}, "services": {"my-org/*": {"jobs": ["cd.yml/ship"]}}}
    (tmp_path / "pay/auditor.yaml").write_text(yaml.safe_dump(settings))
    (system,) = auditing.collect(tmp_path / "pay").service[PAY].deployed_by
    assert ("deployed_by" in system.setting, "jobs" in system.setting) == (True, False)


def test_the_environment_of_an_undeclared_platform_needs_no_rules(pay, audit):
    """The rules cannot hold back the platform. They matter as soon as a workflow uses the environment."""
    platforms.vercel(pay, TIME)
    assert statuses(audit(), "duties.environments_guarded") == [set()]
    assert statuses(audit(None, workflow("Production")), "duties.environments_guarded") == [{"fail"}]


def test_a_platform_in_the_records_is_not_listed_as_unsupported(pay, audit, tmp_path):
    (tmp_path / "pay").mkdir()
    for name in ("vercel.json", "netlify.toml"):
        (tmp_path / "pay" / name).write_text("")
    platforms.vercel(pay, TIME)
    assert [entry.product for entry in audit(None, {}).unsupported] == ["Netlify"]


def test_one_ruleset_is_one_fix(pay, audit):
    pay.protections, pay.rulesets = [], []
    entries = priorities.rank(auditing.judge(audit(VERCEL)))
    [entry] = [each for each in entries if "auditor: main" in each.example]
    assert entry.effect == "Then a change needs 2 people."
    assert {"branches.no_deletion", "branches.approvals_required"} <= {result.control for result in entry.results}


def test_the_fix_offers_the_process_beside_the_gate(pay, audit):
    """Required reviewers need GitHub Enterprise in a private repository."""
    pay.protections, pay.rulesets = [], []
    problems = priorities.rank(auditing.judge(audit(None, workflow(""))))
    [gate] = [each for each in problems if each.result.control == "duties.production_gated"]
    assert "set `process: reviewed` instead" in gate.fix


def test_the_entry_for_an_undeclared_system_is_shown_once_if_the_file_has_services(pay, audit):
    platforms.vercel(pay, TIME)
    report = auditing.judge(audit({"jobs": []}))
    page = flat(screen(report, verbose=True))
    assert "To declare this" in page
    assert page.count("deployed_by:") == 1


def merge_commit(made, time):
    """Merge a pull request with a merge commit, and return the commit of its branch."""
    pull = history.propose(made, "sam", "feat: search", {"search.js": b""}, "2026-11-19T08:00:00Z")
    history.merge(made, pull, "sam", time, method="merge")
    return pull.head


@pytest.mark.parametrize(("merged", "is_outside"), [(EARLIER, False), ("2026-11-21T09:00:00Z", True)])
def test_a_later_merge_does_not_excuse_a_deployment(pay, audit, merged, is_outside):
    platforms.vercel(pay, TIME, commit=merge_commit(pay, merged))
    [record] = audit(VERCEL).deployment_record.values()
    assert bool(record.outside) == is_outside


def test_a_later_force_push_does_not_make_a_deployment_an_outside_change(pay, audit):
    before = pay.branches["main"]
    merge_commit(pay, EARLIER)
    platforms.vercel(pay, TIME)
    history.push(pay, "main", before, "ada", "2026-11-21T09:00:00Z", kind="force_push")
    [record] = audit(VERCEL).deployment_record.values()
    assert (record.branches, bool(record.outside)) == (["main"], False)


@pytest.mark.parametrize(("reviewers", "is_outside"), [([], True), (["sre-team"], False)])
def test_an_approval_gate_decides_about_a_job_on_another_branch(pay, audit, reviewers, is_outside):
    pay.environments = [Environment("production", 1, reviewers, refs=["main"])]
    commit = platforms.unmerged_commit(pay, "sam", EARLIER)
    run = deployments.deploy(pay, "sam", "eli" if reviewers else "", TIME, commit=commit)
    if is_outside:  # the rules of the environment are enough to show this
        del pay.runs[run.id]
    [record] = audit(None, workflow()).deployment_record.values()
    assert bool(record.outside) == is_outside


def test_a_job_that_only_uses_the_environment_is_a_question_with_an_answer(pay, audit):
    pay.environments = [Environment("production", 1)]
    deployments.deploy(pay, "sam", "", TIME, commit=platforms.unmerged_commit(pay, "sam", EARLIER))
    workflows = {"deploy.yml": CHECKS.replace("{runs-on", "{environment: production, runs-on")}
    evidence = audit(VERCEL, workflows)
    assert statuses(evidence, PEOPLE, NO_BYPASS) == [{"unknown"}, set()]
    assert "excluded_jobs" in questions(evidence)[0].hint
    excluded = {"production": {"excluded_jobs": [f"{PAY}#deploy.yml/test"]}}
    assert statuses(audit(VERCEL, workflows, scope=excluded), PEOPLE) == [{"pass"}]


@pytest.mark.parametrize(
    ("secret", "is_used", "place", "least"),
    [
        ("VERCEL_TOKEN", True, "repository", 1),
        ("VERCEL_TOKEN", False, "organization", 1),
        ("VERCEL_TOKEN", True, "preview", 1),
        ("VERCEL_TOKEN", True, "tools", 2),
        ("VERCEL_PROJECT_ID", True, "repository", 2),
        ("NETLIFY_AUTH_TOKEN", False, "repository", 2),
    ],
)
def test_the_key_of_the_declared_platform_must_not_reach_other_branches(pay, audit, secret, is_used, place, least):
    pay.environments = [Environment("preview", 1), Environment("tools", 2, refs=["main"])]
    pay.stored = {("secrets", place): {secret: ""}}
    job = {"runs-on": "ubuntu-24.04", "steps": [{"run": "npx vercel", "env": {secret: f"${{{{ secrets.{secret} }}}}"}}]}
    job |= {"environment": place} if place in {"preview", "tools"} else {}
    text = f"on: pull_request\npermissions: {{}}\njobs: {json.dumps({'preview': job})}\n"
    evidence = audit(VERCEL, {"preview.yml": text} if is_used else {})
    assert (evidence.service[PAY].least, evidence.service[PAY].most) == (least, 2)
    assert any("only production branches" in gap.hint for gap in questions(evidence)) == (least == 1)
