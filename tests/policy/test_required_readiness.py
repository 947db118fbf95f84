"""Controls read the table of services, and `readiness.required` turns its marks into results."""

import json
import shutil

import pytest
from msgspec.structs import replace

from auditor.cli import run
from auditor.errors import AuditorError
from auditor.model.gap import Gap
from auditor.reports import sarif, sarif_github
from auditor.reports.common.problems import list_problems
from auditor.reports.text.edits import list_edits
from tests.analysis.readiness.teams import BASE, service_signs
from tests.auditing import collect, judge
from tests.policy import engines
from tests.policy.guide_policies import CLUSTER, ReadyTeam, command, read_policy, statuses

CONTROL, SHOP = "readiness.required", "my-org/shop"
ROLLOUTS = f"{SHOP}#readiness/rollouts"
KUBERNETES = f"  kubernetes: {{manifests: [{CLUSTER}/]}}\n"
APPROVAL = ["--reason", "Planned for May.", "--requested-by", "ana", "--approved-by", "ben", "--expires", "2027-03-01"]


@pytest.fixture
def team(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    monkeypatch.delenv("GITHUB_BASE_REF", raising=False)
    return ReadyTeam(tmp_path)


def not_passed(report, control=CONTROL):
    return {name: status for name, status in statuses(report, control).items() if status != "pass"}


def allow_deployments(team):
    """Remove a safeguard, which gives `!` for rollouts. Its own finding is only advice."""
    team.remove(f"{CLUSTER}/rollouts.yaml")
    team.edit("auditor.yaml", "controls:\n", "controls:\n  advise: [rollouts.deployments_forbidden]\n")


def test_five_passed_marks_exit_with_0(team):
    team.require()
    report = team.audit()
    assert (service_signs(report), report.exit_code) == ({SHOP: "✓✓✓✓✓"}, 0)
    assert list(statuses(report, CONTROL).values()) == ["pass"] * 5


def test_missing_evidence_exits_with_3_only_for_a_required_service(team):
    team.edit("auditor.yaml", KUBERNETES, "")
    report = team.audit()
    assert (service_signs(report), report.exit_code) == ({SHOP: "?✓✓??"}, 0)
    assert statuses(report, CONTROL) == {"*": "not_applicable"}
    team.require()
    report = team.audit()
    assert (set(not_passed(report).values()), len(not_passed(report)), report.exit_code) == ({"unknown"}, 3, 3)


def test_marks_with_one_cause_share_a_question_that_cannot_be_confirmed(team):
    team.edit("auditor.yaml", KUBERNETES, "")
    team.require('{services: ["*"], prerequisites: [signatures, SBOM]}')
    report = team.audit()
    [question] = [each for each in report.questions if CONTROL in {report.results[n].control for n in each.results}]
    assert (question.text, len(question.results)) == ("No admission policy was read for the namespace `prod`.", 2)
    assert (question.fingerprint, [each.type for each in question.answers]) == ("", ["source", "declaration"])
    assert len([gap for gap in report.gaps if gap.kind == "readiness.mark"]) == 2
    assert (
        len(
            [
                each
                for each in json.loads(sarif_github.render(report))["runs"][0]["results"]
                if each["ruleId"] == CONTROL
            ]
        )
        == 2
    )


def test_an_unknown_result_behind_a_mark_keeps_its_question_and_fingerprint(team):
    team.write(f"{CLUSTER}/broken.yaml", "apiVersion: apps/v1\nkind: Deployment\nmetadata: {name: [\n")
    before = team.audit()
    team.require()
    after = team.audit()
    assert [(it.id, it.fingerprint) for it in after.questions] == [(it.id, it.fingerprint) for it in before.questions]
    asked = {after.results[index].subject for each in after.questions for index in each.results}
    assert ROLLOUTS in not_passed(after).keys() <= asked


def test_unread_code_has_only_its_own_question(team):
    shutil.rmtree(team.folder / SHOP)
    team.edit("auditor.yaml", "  github_actions: {path: my-org/*/.github/workflows}\n", "")
    team.require("{services: [shop], prerequisites: [migrations]}")
    report = team.audit()
    asked = [each.id for each in report.questions if CONTROL in {report.results[n].control for n in each.results}]
    assert asked == ["organization#unread-code"]


@pytest.mark.parametrize(("sign", "amount"), [("!", 1), ("✕", 2)])
def test_a_prerequisite_that_is_not_fully_met_fails(team, sign, amount):
    if sign == "!":
        allow_deployments(team)
    else:
        team.edit(f"{CLUSTER}/error-rate.yaml", "  metrics:", "  dryRun: [{metricName: .*}]\n  metrics:")
    team.require("{services: [shop], prerequisites: [rollouts]}")
    report = team.audit()
    assert (service_signs(report)[SHOP][3], not_passed(report), report.exit_code) == (sign, {ROLLOUTS: "fail"}, 1)
    [finding] = next(each.findings for each in report.results if each.subject == ROLLOUTS)
    assert (finding.amount, bool(finding.items), finding.at.source in report.sources) == (amount, True, True)
    assert [
        each["level"] for each in json.loads(sarif.render(report))["runs"][0]["results"] if each["ruleId"] == CONTROL
    ] == ["error"]
    assert not any("Fix the findings about" in str(edit) for edit in list_edits(report))


@pytest.mark.parametrize("name", ["shop", "my-org/shop", "MY-ORG/s*", "ghcr.io/my-org/shop"])
def test_a_glob_selects_a_service_by_any_of_its_names(team, name):
    team.add_service("pay")
    team.require(f'{{services: ["{name}"], prerequisites: [rollouts]}}')
    assert statuses(team.audit(), CONTROL) == {ROLLOUTS: "pass"}


def test_a_name_without_a_service_is_unknown(team):
    team.require("{services: [shop, paymnets]}")
    report = team.audit()
    assert (not_passed(report), report.exit_code) == ({"organization/readiness/paymnets": "unknown"}, 3)
    assert [(each.fingerprint, each.at) for each in report.questions if "paymnets" in each.id] == [("", None)]


def test_a_repository_whose_workflow_is_rejected_is_unknown(team):
    team.write("my-org/mail/.github/workflows/deploy.yml", "on: push\njobs:\n  deploy: {steps: [{run: ./deploy.sh}]}\n")
    team.require('{services: ["*"], prerequisites: [digests]}')
    report = team.audit()
    assert [each.name for each in report.readiness.unlisted] == ["my-org/mail"]
    assert not_passed(report)["my-org/mail#readiness/_unlisted/digests"] == "unknown"


def test_a_prerequisite_that_is_not_evaluated_is_unknown(team):
    team.edit("auditor.yaml", "ignore: [", "ignore: [rollouts.*, ")
    team.require()
    report = team.audit()
    assert (service_signs(report), not_passed(report)) == ({SHOP: "✓✓✓–✓"}, {ROLLOUTS: "unknown"})


def test_the_option_control_also_evaluates_the_prerequisites(team):
    team.require()
    report = team.audit(controls=[CONTROL])
    assert (list(statuses(report, CONTROL).values()), report.only) == (["pass"] * 5, [CONTROL])


@pytest.mark.parametrize("accept", [["waive", "1", *APPROVAL], ["baseline"]], ids=["waiver", "baseline"])
def test_an_accepted_finding_does_not_accept_a_further_cause(team, accept):
    allow_deployments(team)
    team.require()
    assert command("audit") == 1
    assert command(*accept) == 0
    report = team.audit()
    assert (report.exit_code, {each.state for each in report.waivers} - {"in force"}) == (0, set())
    team.edit("auditor.yaml", "advise: [", "advise: [rollouts.analysis_can_fail, ")  # the mark stays a `!`
    team.edit(f"{CLUSTER}/error-rate.yaml", "  metrics:", "  dryRun: [{metricName: .*}]\n  metrics:")
    report = team.audit()
    assert (service_signs(report)[SHOP][3], not_passed(report)[ROLLOUTS], report.exit_code) == ("!", "fail", 1)


def test_a_stored_run_follows_the_mark_that_a_waiver_changes(team, capfd, tmp_path_factory):
    """Only the evidence shows that the waiver turns the ✕ into a !, so a report gets a warning."""
    saved = tmp_path_factory.mktemp("saved")
    team.edit(f"{CLUSTER}/error-rate.yaml", "  metrics:", "  dryRun: [{metricName: .*}]\n  metrics:")
    team.require()
    assert command("audit", f"--store={saved}/runs", f"--format=json={saved}/report.json") == 1

    assert command("waive", "1", "--report=1", f"--store={saved}/runs", *APPROVAL) == 0

    assert (team.audit().exit_code, "cannot show" in capfd.readouterr().err) == (0, False)
    assert command("waive", "1", f"--report={saved}/report.json", *APPROVAL) == 0
    assert "can change the findings of `readiness.required`" in capfd.readouterr().err


def test_a_waiver_for_another_service_matches_nothing(team):
    team.require()
    waiver = "reason: Later., requested_by: ana, approved_by: ben, expires: 2027-03-01"
    team.configure(f"waivers: [{{control: {CONTROL}, subject: my-org/old#readiness/digests, {waiver}}}]")
    report = team.audit()
    assert ([each.state for each in report.waivers], [*not_passed(report, "audit.waivers_sound").values()]) == (
        ["matches nothing"],
        ["fail"],
    )


def test_an_outage_does_not_fix_an_existing_finding(team):
    allow_deployments(team)
    team.require()
    assert command("baseline") == 0
    team.write(f"{CLUSTER}/rollouts.yaml", (BASE / "cluster/rollouts.yaml").read_text())
    evidence = collect(team.folder)
    outage = Gap("leaver", "organization", "The server failed.", "test.unread", transient=True, origin="any")
    found = (judge(each).known for each in (evidence, replace(evidence, gaps=[*evidence.gaps, outage])))
    assert [each.state for known in found for each in known if each.control == CONTROL] == ["mended", "open"]


def test_check_blocks_a_worse_mark(team, capfd):
    team.edit("auditor.yaml", "controls:\n", "controls:\n  advise: [rollouts.deployments_forbidden]\n")
    team.require()
    team.commit()
    team.remove(f"{CLUSTER}/rollouts.yaml")
    assert command("check", "-v") == 1
    assert CONTROL in capfd.readouterr().out


def test_check_names_a_finding_and_its_mark_as_one_cause(team, capfd):
    team.require()
    team.commit()
    team.edit(f"{CLUSTER}/error-rate.yaml", "  metrics:", "  dryRun: [{metricName: .*}]\n  metrics:")
    assert command("check") == 1
    assert [line[:3] for line in capfd.readouterr().out.splitlines() if line[1:3] == " ✕"] == ["1 ✕"]


@pytest.mark.parametrize(
    ("control", "before", "after", "code"),
    [
        (CONTROL, "{}", "{services: [shop], prerequisites: [digests]}", 0),
        (CONTROL, "{services: [shop]}", '{services: ["*"]}', 0),
        (CONTROL, '{services: ["*"]}', "{services: [shop]}", 1),
        (CONTROL, '{services: ["sho*"]}', '{services: ["sho?"]}', 1),
        (CONTROL, "{services: [shop]}", "{services: [shop], prerequisites: [digests]}", 1),
        ("migrations.destructive_gate", "{minimum: 3}", "{minimum: 4}", 0),
        ("migrations.destructive_gate", "{}", '{labels: ["*destructive*", "*"]}', 1),
    ],
)
def test_check_blocks_only_a_weaker_parameter(team, control, before, after, code):
    team.edit("auditor.yaml", "controls:\n", f"controls:\n  parameters: {{{control}: {before}}}\n")
    team.commit()
    team.edit("auditor.yaml", f"{control}: {before}", f"{control}: {after}")
    assert command("check") == code


def test_a_finding_and_its_mark_are_one_problem_that_one_command_waives(team):
    team.add_service("pay")
    team.remove(f"{CLUSTER}/rollouts.yaml")
    team.require()
    [problem] = [each for each in list_problems(team.audit()) if CONTROL in each.controls]
    assert (problem.result.control, len(problem.results)) == ("rollouts.deployments_forbidden", 3)
    assert (command("waive", problem.id, *APPROVAL), team.audit().exit_code) == (0, 0)


@pytest.mark.parametrize("path", ["Jenkinsfile", ".github/workflows/deploy.yml"])
def test_a_repository_that_may_deploy_is_unknown(team, path):
    team.write(f"my-org/mail/{path}", "")
    (team.folder / "my-org/mail" / path).write_bytes(b"\xff\xfe\x00" if path.endswith("yml") else b"pipeline {}")
    team.require()
    assert not_passed(team.audit())["my-org/mail#readiness/_unlisted/digests"] == "unknown"


def test_a_control_with_other_resources_is_unknown_if_a_mark_is_missing(team):
    team.edit("auditor.yaml", KUBERNETES, "")
    policy = read_policy("canary").replace("subjects: [readiness]", "subjects: [job]\n#   reads: [readiness]")
    start, end = policy.index("subjects contains"), policy.index("failures contains")
    team.add_policy("canary", f"{policy[:start]}subjects contains id if some id, _ in input.job\n\n{policy[end:]}")
    assert set(statuses(team.audit(), "team.canary").values()) == {"unknown"}


@pytest.mark.parametrize("engine", engines.BOTH)
def test_the_policy_of_the_guide_requires_a_canary_only_for_payment_services(team, engine, monkeypatch):
    engines.engine(engine, monkeypatch)
    team.add_service("pay")
    team.add_policy("canary")
    team.require()
    pay = "my-org/pay#readiness/rollouts"
    assert statuses(team.audit(engine=engine), "team.canary") == {pay: "pass"}
    allow_deployments(team)
    report = team.audit(engine=engine)
    assert (statuses(report, "team.canary"), len(not_passed(report))) == ({pay: "fail"}, 2)
    team.edit("auditor.yaml", KUBERNETES, "")
    assert statuses(team.audit(engine=engine), "team.canary") == {pay: "unknown"}


@pytest.mark.parametrize(
    ("line", "message"), [("prerequisite: 4", "Remove `prerequisite`"), ("looks_up: [waiver]", "cannot read both")]
)
def test_a_control_cannot_depend_on_its_own_results(team, line, message):
    team.add_policy("canary", read_policy("canary").replace("#   per:", f"#   {line}\n#   per:"))
    with pytest.raises(AuditorError, match=message):
        team.audit()


def test_a_control_that_reads_the_table_must_get_all_services(team):
    team.add_policy("canary", read_policy("canary").replace("per: organization", "per: repository"))
    with pytest.raises(AuditorError, match=r"canary.rego:\d+: .*needs `per: organization`"):
        team.audit()


def test_a_user_can_keep_controls_in_the_family_readiness(team):
    team.add_policy("canary")
    team.write("policies/readiness/canary.rego", read_policy("canary").replace("controls.team.", "controls.readiness."))
    assert statuses(team.audit(), "readiness.canary") == {"*": "not_applicable"}


def test_the_evidence_does_not_contain_the_table(team):
    team.require()
    assert command("collect", "--output", "evidence.json") == 0
    assert "readiness" not in json.loads((team.folder / "evidence.json").read_text())
    assert run(["evaluate", "evidence.json"]) == 0
