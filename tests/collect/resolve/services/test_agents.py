"""Programs that write or approve changes, from the merges on the fake server to the number of people."""

import subprocess

import pytest
import yaml

from auditor import api
from auditor import evidence as documents
from auditor.api.acceptance import Selection
from auditor.api.waivers import waive_problems
from auditor.compare import Sides, compare
from auditor.model.configuration import WaiverSpec
from auditor.reports.common.change_entries import Entry, summarize
from auditor.reports.common.problems import list_problems
from auditor.runs.anonymize import anonymize
from tests import auditing
from tests.servers.github import compliant, history, rulesets
from tests.servers.github.server import GitHub
from tests.servers.github.world import App, Organization, Team, Token, World

SITE, PEOPLE = "my-org/site", "duties.two_people_at_least"
OWNER, ENGINEER = "ghp_" + "a" * 36, "ghp_" + "e" * 36
READER = "ghs_" + "r" * 36
COPILOT, DEVIN = "copilot-pull-request-reviewer", "devin-ai-integration"
MERGE = f"{SITE}#branch/main/merge/1"
CLAUDE = """\
on: {issue_comment: {types: [created]}}
jobs:
  claude:
    runs-on: ubuntu-24.04
    permissions: {contents: ACCESS, pull-requests: read, id-token: write}
    steps: [{uses: actions/checkout@v5}, {uses: anthropics/claude-code-action@v1}]
"""


class Site:
    """A service whose default branch needs two people."""

    def __init__(self, github, folder, monkeypatch):
        self.github, self.folder, self.monkeypatch, self.world = github, folder / "site", monkeypatch, github.world
        team = {"bo", "cleo", "dina"}
        history.people(self.world, "ada", *sorted(team))
        teams = {"devs": Team("devs", 301, team)}
        self.world.organizations["my-org"] = Organization("my-org", 500, owners={"ada"}, members=team, teams=teams)
        self.world.tokens = {OWNER: Token(OWNER, "ada"), ENGINEER: Token(ENGINEER, "bo")}
        self.made = history.repository(self.world, SITE, {".github/CODEOWNERS": b"* @my-org/devs\n"})
        self.made.teams, self.made.rulesets = {"devs": "write"}, [compliant.ruleset(("test", 15368))]
        self.ruleset = self.made.rulesets[0]
        self.reviews = next(rule["parameters"] for rule in self.ruleset.rules if rule["type"] == "pull_request")
        self.reviews.update(require_code_owner_review=False, required_approving_review_count=1)
        self.settings = {"process": "reviewed", "services": {SITE: {"deployed_by": "Vercel"}}}
        (self.folder / ".github/workflows").mkdir(parents=True)
        (self.folder / ".github/CODEOWNERS").write_text("* @my-org/devs\n")
        self.sources = {"repository": {}, "github": {"repositories": [SITE], "api_url": github.url}}
        for arguments in (["init", "-q"], ["config", "remote.origin.url", f"https://github.com/{SITE}.git"]):
            subprocess.run(["git", "-C", self.folder, *arguments], check=True)

    def install(self, *slugs):
        for slug in slugs:
            permissions = {"contents": "write", "pull_requests": "write"}
            self.world.apps[slug] = App(slug, 8000 + len(self.world.apps), "my-org", permissions)

    def add_claude(self, access):
        self.sources["github_actions"] = {}
        (self.folder / ".github/workflows/claude.yml").write_text(CLAUDE.replace("ACCESS", access))

    def require(self, approvals, *, owners=False):
        """Save the ruleset after all merges."""
        rulesets.edit(self.ruleset, "ada", "2026-11-23T09:00:00Z")
        self.reviews.update(required_approving_review_count=approvals, require_code_owner_review=owners)

    def merge(self, author, *approvers, day="2026-11-20", requester=""):
        history.people(self.world, *(name for name in (author, *approvers) if "[" in name), kind="Bot")
        pull = history.propose(self.made, author, "feat: change", {"index.html": day.encode()}, f"{day}T09:00:00Z")
        if requester:
            trailer = f"Co-authored-by: {requester} <1001+{requester}@users.noreply.github.com>"
            self.made.commits[pull.head].message += f"\n\n{trailer}"
        for approver in approvers:
            history.review(self.made, pull, approver, f"{day}T11:00:00Z")
        history.merge(self.made, pull, "bo", f"{day}T13:00:00Z")

    def audit(self, token=OWNER, controls=(PEOPLE,)):
        """Return the open questions of the service by ID."""
        (self.folder / "auditor.yaml").write_text(yaml.safe_dump(self.settings | {"sources": self.sources}))
        self.monkeypatch.setenv("GITHUB_TOKEN", token)
        self.monkeypatch.setenv("XDG_CACHE_HOME", str(self.folder.parent / f"cache-{len(self.github.log)}"))
        evidence = documents.decode(documents.encode(auditing.consistent_evidence(self.folder)))
        self.report = api.evaluate(evidence, runtime=api.Runtime(controls=controls, jobs=1), library=auditing.library())
        self.service = self.report.services[SITE]
        return {each.id: each for each in self.report.questions if each.services and each.state == "open"}

    def passes(self):
        self.audit()
        [result] = [each for each in self.report.results if each.control == PEOPLE]
        return result.status == "pass" or bool(result.confirmed_by)

    def confirm(self, answer):
        entries = yaml.safe_load(answer.example.removeprefix("confirmations:\n"))
        signed = {"reason": "We both checked the settings.", "requested_by": "cleo", "approved_by": "dina"}
        self.settings.setdefault("confirmations", []).extend(entry | signed for entry in entries)


@pytest.fixture
def site(tmp_path, monkeypatch):
    with GitHub(World(), limit=100_000) as github:
        yield Site(github, tmp_path, monkeypatch)


@pytest.mark.parametrize("access", ["read", "write"])
def test_the_plan_keeps_the_workflow_of_claude(site, access):
    site.install("claude")
    site.add_claude(access)
    site.merge("claude[bot]", "bo", requester="bo")
    assert not site.passes()
    token = ["Set `contents: read` in the `permissions` of job `claude.yml/claude`."] * (access == "write")
    assert [fix.text for fix in site.service.fixes] == ["Require 2 approvals for pull requests into `main`.", *token]
    assert site.service.fixes[-1].least == 2
    site.require(2)
    site.add_claude("read")
    assert site.passes()


def accept_approvals(site, slug, **limits):
    signed = {"reason": "Low risk.", "requested_by": "cleo", "approved_by": "dina", "expires": "2027-01-30"}
    site.settings["waivers"] = [{"control": "duties.changes_reviewed", "approvers": [f"{slug}[bot]"]} | signed | limits]


def test_a_waiver_with_approvers_gives_one_person_without_questions(site):
    site.install("coderabbitai")
    site.merge("bo", "coderabbitai[bot]")
    accept_approvals(site, "coderabbitai", subjects=[f"{SITE}@main/*"])
    assert not site.audit()
    assert (site.service.most, site.service.fixes[-1].least) == (1, 2)
    site.require(2)
    assert site.passes()


@pytest.mark.parametrize(
    ("limits", "people"),
    [
        ({"authors": ["bo"]}, 1),
        ({"authors": ["dependabot[bot]"]}, 2),
        ({"subjects": ["my-org/other@*", f"{SITE}@main/0123456789ab"]}, 2),
        ({"expires": "2026-01-01"}, 2),
        ({"approved_by": "nobody-at-all"}, 2),
    ],
)
def test_a_waiver_counts_only_within_its_limits(site, limits, people):
    accept_approvals(site, COPILOT, **limits)
    site.audit()
    assert site.service.most == people


def test_more_approvals_are_not_listed_under_an_unrelated_finding(site):
    site.settings["controls"] = {"parameters": {PEOPLE: {"minimum": 3}}}
    site.audit(controls=[PEOPLE, "duties.code_owner_review_required"])
    [problem] = [each for each in list_problems(site.report) if "Require 2 approvals" in each.fix]
    assert problem.controls == [PEOPLE]


def test_a_token_without_the_list_of_apps_names_the_agent(site):
    site.add_claude("read")
    assert site.audit(ENGINEER)[f"{SITE}#agent/claude"].answers[0].text.startswith("Require 2 approvals")
    site.require(2)
    assert f"{SITE}#agent/claude" not in site.audit(ENGINEER)


def test_code_owners_answer_a_program_that_approves(site):
    site.merge("bo", f"{COPILOT}[bot]")
    questions = site.audit()
    assert set(questions) == {MERGE, f"my-org#app/{COPILOT}"}
    assert all("code owners" in each.answers[0].text for each in questions.values())
    site.require(1, owners=True)
    assert site.passes()


def test_an_agent_with_any_name_needs_one_more_approval(site):
    site.merge("own-agent[bot]", "bo")
    [question] = site.audit().values()
    assert question.answers[0].text.startswith("Require 2 approvals")
    site.require(2)
    assert site.passes()


def test_approvals_can_be_confirmed_as_off_before_a_third_one_is_required(site):
    site.install(DEVIN, "greptile-apps")
    assert "then prints the confirmation" in site.audit()[f"my-org#app/{DEVIN}"].answers[0].text
    site.require(2)
    off, third, removal, _ = site.audit()[f"my-org#app/{DEVIN}"].answers
    assert (third.text[:9], removal.text[:9]) == ("Require 3", "Uninstall")
    site.confirm(off)
    assert site.passes()
    site.require(1)
    assert not site.passes()
    site.require(2)
    site.merge("bo", "greptile-apps[bot]", "cleo")
    assert not site.passes()


def test_a_merge_ends_a_confirmation_until_one_names_the_merge(site):
    site.install("coderabbitai")
    site.confirm(site.audit()["my-org#app/coderabbitai"].answers[-1])
    site.merge("bo", "coderabbitai[bot]")
    question = site.audit()[MERGE]
    assert [line.state for line in site.report.confirmations] == ["contradicted"]
    site.confirm(question.answers[-1])
    assert site.passes()
    site.merge("bo", "coderabbitai[bot]", day="2026-11-21")
    assert not site.passes()
    del site.world.apps["coderabbitai"]
    assert site.passes()


def test_an_edit_of_the_rules_that_still_allows_the_merge_is_no_fix(site):
    site.merge("bo", f"{COPILOT}[bot]")
    site.require(1)
    assert MERGE in site.audit()


def test_an_unreviewed_merge_needs_a_declared_actor_or_later_rules(site):
    site.merge("bo")
    assert MERGE in site.audit(ENGINEER)
    site.settings["scope"] = {"bypass_actors": ["bo"]}
    assert MERGE not in site.audit(ENGINEER)
    del site.settings["scope"]
    site.require(1)
    assert MERGE not in site.audit(ENGINEER)


def test_harmless_merges_raise_no_question(site):
    site.install("copilot-swe-agent")
    site.merge("bo", day="2026-02-02")  # before the audit period
    site.merge("dependabot[bot]", "bo", day="2026-11-17")
    site.merge("copilot-swe-agent[bot]", "cleo", requester="bo", day="2026-11-18")
    site.merge("bo", "cleo", requester="cleo")  # an accepted suggestion
    assert site.passes()


@pytest.mark.parametrize("owners", [False, True])
def test_a_declared_app_acts_for_its_holder(site, owners):
    site.install("stamp")
    site.require(1, owners=owners)
    site.settings["scope"] = {"people": {"bo": ["bo", "stamp[bot]"]}}
    site.audit()
    assert (site.service.most, site.service.fixes[-1].least) == (1, 2)


def evaluate_public(site, control, people=None):
    site.audit()
    public = anonymize(auditing.consistent_evidence(site.folder), people)
    return public, api.evaluate(public, runtime=api.Runtime(controls=[control], jobs=1), library=auditing.library())


def test_a_reviewer_whom_only_a_gap_names_is_replaced(site):
    site.merge("own-agent[bot]", "cleo")
    site.world.organizations["my-org"].members.discard("cleo")
    public, _ = evaluate_public(site, PEOPLE)
    assert b"cleo" not in documents.encode(public)


def test_a_waiver_for_approvers_applies_in_any_spelling(site):
    site.merge("bo", "cleo")
    control = "duties.changes_reviewed"
    signed = {"reason": "We accept it.", "requested_by": "bo", "approved_by": "dina", "expires": "2026-12-31"}
    site.settings["scope"] = {"machine_accounts": ["Cleo"]}
    site.settings["waivers"] = [{"control": control, "approvers": ["Cleo"], **signed}]
    _, report = evaluate_public(site, control)
    assert [each.status for each in report.results if each.control == control] == ["waived"]


def test_approvals_stay_confirmed_as_off_if_a_user_has_the_name_of_the_app(site):
    site.install(DEVIN, "greptile-apps")
    site.require(2)
    site.confirm(site.audit()[f"my-org#app/{DEVIN}"].answers[0])
    _, report = evaluate_public(site, PEOPLE, {"greptile-apps": "person-1"})
    assert [line.is_valid for line in report.confirmations] == [True]


def test_a_new_agent_outranks_other_findings_of_the_same_edit(site):
    site.install("claude")
    site.audit(controls=[PEOPLE, "digests.plugins_pinned"])
    old = site.report
    site.add_claude("write")
    site.audit(controls=[PEOPLE, "digests.plugins_pinned"])
    comparison = compare(Sides(old, site.report, "main"))
    paths = [(site.service, opened) for opened in comparison.services[0].opened]
    entry = Entry(differences=comparison.differences, paths=paths)
    summary = summarize(site.report, entry, {each.key: each for each in site.report.results})
    assert "Require 2 approvals" in summary.fix
    assert (summary.control, len(summary.others)) == (PEOPLE, 1)


def test_the_waiver_of_a_bypass_explains_its_merge_if_the_declared_team_is_hidden(site):
    permissions = dict.fromkeys(("metadata", "contents", "pull_requests"), "read")
    site.world.apps["reader"] = App("reader", 7999, "my-org", permissions)
    site.world.tokens[READER] = Token(READER, app="reader", permissions=permissions)
    site.merge("bo")
    signed = {"reason": "INC-7", "requested_by": "cleo", "approved_by": "dina", "expires": "2027-01-30"}
    subject = f"{SITE}@main/{site.made.branches['main'][:12]}"
    site.settings["waivers"] = [{"control": "duties.bypasses_explained", "subject": subject} | signed]
    assert MERGE in site.audit(READER)
    site.settings["scope"] = {"bypass_actors": ["devs"]}
    assert MERGE not in site.audit(READER)
    site.settings["waivers"] = [{"control": "duties.bypasses_explained", "subjects": [subject, f"{SITE}@*"]} | signed]
    assert MERGE not in site.audit(READER)
    site.merge("bo", day="2026-11-21")
    assert f"{SITE}#branch/main/merge/2" in site.audit(READER)


def test_a_confirmation_of_an_app_lapses_with_its_configuration(site):
    site.install("mergify")
    site.confirm(site.audit()["my-org#app/mergify"].answers[-1])
    (site.folder / ".coderabbit.yaml").write_text("reviews: {}\n")
    assert site.passes()
    for text in ("pull_request_rules: []\n", "pull_request_rules: [{actions: {merge: {}}}]\n"):
        (site.folder / ".mergify.yml").write_text(text)
        question = site.audit()["my-org#app/mergify"]
        assert site.report.confirmations[0].state == "lapsed"
        site.settings["confirmations"] = []
        site.confirm(question.answers[-1])
    assert site.passes()


def test_an_app_with_an_unreadable_configuration_cannot_be_confirmed(site):
    site.install("mergify")
    (site.folder.parent / "rules.yml").write_text("pull_request_rules: []\n")
    (site.folder / ".mergify.yml").symlink_to(site.folder.parent / "rules.yml")

    question = site.audit()["my-org#app/mergify"]

    assert (question.fingerprint, [each for each in question.answers if each.type == "confirmation"]) == ("", [])
    assert "first replace `.mergify.yml`" in question.answers[-1].text


def test_an_owner_confirms_an_app_for_tokens_that_cannot_list_apps(site):
    site.install(DEVIN)
    site.merge(f"{DEVIN}[bot]", "bo", "cleo")
    site.audit()
    terms = {"reason": "Checked", "requested_by": "ada", "approved_by": "bo"}
    api.confirm(runtime=api.Runtime(jobs=1, as_of=auditing.AS_OF), folder=site.folder, accept=lambda _: True, **terms)
    site.settings["confirmations"] = yaml.safe_load((site.folder / "auditor.yaml").read_text())["confirmations"]

    def list_states():
        site.audit(ENGINEER)
        return {each.question: each.state for each in site.report.confirmations if DEVIN in each.question}

    of_owner, for_others = f"my-org#app/{DEVIN}", f"{SITE}#hidden-settings/app/{DEVIN}"
    assert list_states() == {of_owner: "not judged", for_others: "in force"}
    assert [each.id for each in site.report.questions if each.state == "open"] == []
    site.require(1)
    assert list_states()[for_others] == "lapsed"


def test_a_check_without_the_list_of_apps_notices_the_configuration_of_a_confirmed_app(site):
    def commit():
        identity = ["-c", "user.name=bo", "-c", "user.email=bo@example.com"]
        for arguments in (["add", "-A"], [*identity, "commit", "-qm", "Change"]):
            subprocess.run(["git", "-C", site.folder, *arguments], check=True)

    def check(base):
        report = api.check(site.folder, base=base, runtime=api.Runtime(jobs=1, as_of=auditing.AS_OF))
        return [name for each in report.comparison.differences for name in each.questions or ()]

    site.install("mergify")
    site.confirm(site.audit()["my-org#app/mergify"].answers[-1])
    site.audit(ENGINEER)
    commit()
    (site.folder / ".mergify.yml").write_text("pull_request_rules: []\n")
    commit()
    assert check("HEAD~1") == ["my-org#app/mergify"]
    site.settings["confirmations"][0]["reason"] = "We both checked the new rules."
    site.audit(ENGINEER)
    commit()
    assert check("HEAD~2") == []


def test_a_confirmation_for_another_token_is_no_fault(site):
    site.install("mergify")
    site.confirm(site.audit()["my-org#app/mergify"].answers[-1])
    site.audit(ENGINEER, controls=())
    for question in (each for each in site.report.questions if each.fingerprint):
        if question.id.endswith("/unread") or "#permission/" in question.id:
            site.confirm(question.answers[-1])
    for token in (ENGINEER, OWNER):
        site.audit(token, controls=())
        states = {each.question: each.state for each in site.report.confirmations}
        assert "my-org#apps/unread" in states
        assert set(states.values()) <= {"in force", "expires soon", "not judged"}, states


@pytest.mark.parametrize(("token", "is_push"), [(ENGINEER, False), (OWNER, True)], ids=["merge", "push"])
def test_one_waive_settles_one_hotfix_for_all_tokens(site, token, is_push):
    site.merge("cleo", day="2026-11-19")
    if is_push:
        tip = site.made.commits[site.made.branches["main"]]
        pushed = history.commit(site.made, tip.files, "hotfix", "2026-11-20T09:00:00Z", "bo", parents=(tip.sha,))
        history.push(site.made, "main", pushed.sha, "bo", "2026-11-20T09:00:00Z")
    else:
        site.merge("bo")
    site.made.suites[-1]["result"] = "bypass"
    hotfix = f"{SITE}@main/{site.made.branches['main'][:12]}"
    site.audit(token, controls=())
    [problem] = [each for each in list_problems(site.report) if each.result.subject == hotfix]
    approval = WaiverSpec(control="", reason="INC-7", requested_by="bo", approved_by="dina")
    with api.Runtime(jobs=1, as_of=auditing.AS_OF) as runtime:
        waive_problems(Selection(site.folder), [problem.id], approval, runtime)
    site.settings["waivers"] = yaml.safe_load((site.folder / "auditor.yaml").read_text())["waivers"]

    site.audit(OWNER if token == ENGINEER else ENGINEER, controls=())

    open_results = [each for each in site.report.results if each.status in {"fail", "unknown"}]
    assert not [each for each in open_results if hotfix in each.subject]
    assert "duties.changes_reviewed" in [each.control for each in open_results]
    assert len(site.report.waivers) == 2


def test_automatic_updates_are_kept_with_a_waiver_and_a_true_statement(site):
    question, approver = "my-org#app/renovate-approve", "renovate-approve[bot]"
    site.install("renovate", "renovate-approve")
    site.merge("renovate[bot]", approver)
    answers = site.audit()[question].answers
    assert not any("are off" in each.text for each in answers)
    [waiver] = yaml.safe_load(answers[0].example)["waivers"]
    site.settings["waivers"] = [waiver | {"requested_by": "cleo", "approved_by": "dina", "expires": "2027-01-30"}]
    site.confirm(site.audit()[question].answers[0])
    site.merge("renovate[bot]", approver, day="2026-11-21")
    assert site.passes()
    site.merge("bo", approver, day="2026-11-22")
    assert not site.passes()
