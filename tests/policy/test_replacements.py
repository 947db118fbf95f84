"""A custom control replaces a built-in one, and each output says so."""

import html
import io
import json
import re
import shutil
import zipfile

import pytest

from auditor.cli import run
from auditor.errors import AuditorError
from auditor.reports import formats
from tests.analysis.readiness.teams import BASE, service_signs
from tests.policy.guide_policies import CLUSTER, ReadyTeam, command, read_policy, statuses

SHOP, OWN, BUILT_IN = "my-org/shop", "team.verifier", "signatures.admission_policy"
POLICY, NAMESPACES = "policies/team/verifier.rego", f"{CLUSTER}/namespaces.yaml"
BASIS = "Based on your control team.verifier"


@pytest.fixture
def team(tmp_path, monkeypatch):
    """Return a team whose cluster verifies signatures with a program that `auditor` does not know."""
    monkeypatch.chdir(tmp_path)
    monkeypatch.delenv("GITHUB_BASE_REF", raising=False)
    found = ReadyTeam(tmp_path)
    found.edit(NAMESPACES, "  labels:\n", "  labels:\n    verifier: enforce\n")
    found.remove(f"{CLUSTER}/signed.yaml")
    return found


def signatures(report):
    return next(row for row in report.readiness.services if row.name == SHOP).prerequisites["signatures"]


def plain(data):
    """Return a report without markup and line breaks."""
    if zipfile.is_zipfile(io.BytesIO(data)):
        with zipfile.ZipFile(io.BytesIO(data)) as archive:
            data = b" ".join(map(archive.read, archive.namelist()))
    text = re.sub(r"</?(?:code|wbr)>|[`\\]", "", html.unescape(data.decode()))
    return " ".join(text.split())


def test_the_policy_of_the_guide_gives_the_mark_that_ignoring_does_not(team):
    assert signatures(team.audit()).mark == "fail"
    team.edit("auditor.yaml", "ignore: [", f"ignore: [{BUILT_IN}, ")
    assert signatures(team.audit()).mark == "unknown"
    team.add_policy("verifier")
    team.require()
    report = team.audit()
    assert (service_signs(report), signatures(report).custom_controls, report.exit_code) == ({SHOP: "✓✓✓✓✓"}, [OWN], 0)
    assert (statuses(report, BUILT_IN), report.controls[BUILT_IN].replaced_by) == ({}, OWN)
    assert report.controls[OWN].frameworks == report.controls[BUILT_IN].frameworks != {}


def test_a_failed_replacement_gives_no_pass(team):
    team.add_policy("verifier")
    team.edit(NAMESPACES, "verifier: enforce", "verifier: warn")
    report = team.audit()
    assert (signatures(report).mark, report.exit_code) == ("fail", 1)


def replace_with(team, replaced, kind, condition="true", severity="critical", fails="false"):
    """Add a replacement whose resources are the facts of one type that meet a condition."""
    head = read_policy("verifier").partition("import future")[0].replace(BUILT_IN, replaced)
    head = head.replace("[namespace]", f"[{kind}]").replace("#   reads: [namespace.labels]\n", "")
    head = head.replace("critical", severity).replace("per: cluster", "per: either")
    rules = f"subjects contains id if {{\n\tsome id, _ in input.{kind}\n\t{condition}\n}}\n\n"
    rules += f'failures contains {{"subject": id, "message": "It is off.", "at": input.{kind}[id].at}} if {{\n'
    team.add_policy("verifier", f"{head}{rules}\tsome id in subjects\n\t{fails}\n}}\n")


def fail_open(team):
    shutil.copy(BASE / "cluster/signed.yaml", CLUSTER)
    team.edit(f"{CLUSTER}/signed.yaml", "failurePolicy: Fail", "failurePolicy: Ignore")


@pytest.mark.parametrize("replaced", [BUILT_IN, "signatures.fail_closed", "digests.deploy_by_digest"])
@pytest.mark.parametrize(
    ("kind", "condition"), [("namespace", 'id == "none"'), ("image", "true")], ids=["none", "unread"]
)
def test_a_replacement_without_results_gives_no_pass(team, replaced, kind, condition):
    shutil.copy(BASE / "cluster/signed.yaml", CLUSTER)
    replace_with(team, replaced, kind, condition)
    report = team.audit()
    cell = report.readiness.services[0].prerequisites[replaced.partition(".")[0]]
    assert (cell.mark, report.exit_code) == ("unknown", 3)
    assert cell.reason.startswith(f"Your control `{OWN}` replaces `{replaced}`, but has no result for")


@pytest.mark.parametrize("kind", ["repository", "image"], ids=["read", "unread"])
def test_a_replacement_for_another_process_gives_no_pass(team, kind):
    fail_open(team)
    replace_with(team, "signatures.fail_closed", kind)
    team.edit(POLICY, "#   aspects:", "#   processes: [reviewed]\n#   aspects:")
    report = team.audit()
    assert (signatures(report).mark, report.exit_code) == ("unknown", 3)


def test_a_replacement_that_needs_the_runs_of_pipelines_gives_no_pass(team):
    fail_open(team)
    replace_with(team, "signatures.fail_closed", "repository", 'id == "none"')
    team.edit(POLICY, "aspects: [design]", "aspects: [operation]\n#   sources: [github, github_actions]")
    assert signatures(team.audit()).mark == "unknown"


def test_a_replacement_hides_no_resource_that_it_does_not_evaluate(team):
    path = f"{SHOP}/.github/workflows/release.yml"
    job = "  hotfix:\n    runs-on: ubuntu-24.04\n    steps:\n      - run: kubectl argo rollouts set image shop app=ghcr.io/my-org/shop:latest -n prod\n"
    team.write(path, (team.folder / path).read_text() + job)
    replace_with(team, "digests.deploy_by_digest", "job", 'endswith(id, "/deploy")')
    report = team.audit()
    assert statuses(report, OWN) == {f"{SHOP}#release.yml/deploy": "pass", f"{SHOP}#release.yml/hotfix": "unknown"}
    assert service_signs(report)[SHOP][1] == "?"


def test_a_result_for_a_repository_covers_only_its_services_in_the_cluster(team):
    team.add_service("pay")
    replace_with(team, BUILT_IN, "repository", 'id != "my-org/gitops"')
    assert [signs[0] for signs in service_signs(team.audit()).values()] == ["✓", "✓"]
    replace_with(team, BUILT_IN, "repository", f'id == "{SHOP}"')
    assert service_signs(team.audit())["my-org/pay"][0] == "?"


def test_a_result_for_a_cluster_proves_its_namespaces(team):
    replace_with(team, BUILT_IN, "cluster")
    assert (signatures(team.audit()).mark, team.audit().exit_code) == ("pass", 0)


def test_a_replacement_needs_no_result_for_a_service_without_such_resources(team):
    replace_with(team, "digests.chart_renders_digest", "chart")
    assert service_signs(team.audit())[SHOP][1] == "✓"


def test_a_lower_severity_does_not_improve_the_mark(team):
    fail_open(team)
    replace_with(team, "signatures.fail_closed", "repository", severity="low", fails="true")
    assert signatures(team.audit()).mark == "fail"


def test_selecting_a_replaced_control_selects_its_replacement(team):
    fail_open(team)
    replace_with(team, "signatures.fail_closed", "repository", fails="true")
    team.edit("auditor.yaml", '"team.*", ', "")
    assert team.audit().exit_code == 1


def test_a_waiver_of_a_replaced_control_matches_nothing(team):
    team.add_policy("verifier")
    names = "requested_by: ana, approved_by: ben, expires: 2027-03-01"
    team.configure(f'waivers: [{{control: {BUILT_IN}, subjects: ["*"], reason: Later., {names}}}]')
    assert [each.state for each in team.audit().waivers] == ["matches nothing"]


def test_an_ignored_replacement_gives_no_pass(team):
    team.add_policy("verifier")
    team.edit("auditor.yaml", "ignore: [", f"ignore: [{OWN}, ")
    assert signatures(team.audit()).mark == "unknown"


def test_a_replacement_of_a_control_that_is_not_essential_is_named(team):
    fail_open(team)
    replace_with(team, "signatures.fail_closed", "repository")
    assert signatures(team.audit()).custom_controls == [OWN]


def test_selecting_or_requiring_a_replaced_control_means_its_replacement(team):
    team.add_policy("verifier")
    team.edit("auditor.yaml", "controls:\n", f"controls:\n  require: [{BUILT_IN}]\n")
    report = team.audit(controls=[BUILT_IN])
    assert (set(statuses(report, OWN).values()), statuses(report, BUILT_IN), report.exit_code) == ({"pass"}, {}, 0)
    team.edit("auditor.yaml", "ignore: [", f"ignore: [{OWN}, ")
    assert statuses(team.audit(), BUILT_IN) == {"*": "unknown"}


@pytest.mark.parametrize("services", [["shop"], ["shop", "pay"]], ids=["one", "several"])
def test_each_output_names_the_control(team, services, capfd):
    team.add_policy("verifier")
    for name in services[1:]:
        team.add_service(name)
    assert command("audit", *(f"--format={name}=out.{name}" for name in formats())) == 0
    assert [name for name in formats() if BASIS not in plain((team.folder / f"out.{name}").read_bytes())] == []
    for arguments, expected in (("audit", "-v"), f"replaces the built-in {BUILT_IN}"), (("explain", "shop"), BASIS):
        capfd.readouterr()
        command(*arguments)
        assert expected in plain(capfd.readouterr().out.encode())


def test_the_bundle_names_the_control_and_can_be_verified(team):
    team.add_policy("verifier")
    team.require()
    assert command("audit", "--store", "runs") == 0
    assert run(["export", "--store", "runs", "--output", "evidence.zip"]) == 0
    with zipfile.ZipFile("evidence.zip") as archive:
        files = {name.rpartition("/")[2]: archive.read(name) for name in archive.namelist()}
    assert f"{BASIS}: signatures." in plain(files["index.html"])
    assert f"Your control {OWN} replaces it" in plain(files["index.html"])
    assert BASIS in plain(files["readiness.csv"])
    assert run(["verify", "evidence.zip"]) == 3  # unsigned


@pytest.mark.parametrize("is_ignored", [False, True])
def test_check_treats_a_new_replacement_as_a_weakening(team, capfd, is_ignored):
    team.add_policy("verifier", read_policy("verifier").replace(f"#   replaces: [{BUILT_IN}]\n", ""))
    if is_ignored:
        team.edit("auditor.yaml", "ignore: [", f"ignore: [{BUILT_IN}, ")
    team.commit()
    team.add_policy("verifier")
    assert command("check", "-v") == 1
    assert f"{BUILT_IN}: replaced by your control {OWN}" in plain(capfd.readouterr().out.encode())


@pytest.mark.parametrize(
    ("old", "new", "code"),
    [("severity: critical", "severity: low", 1), ('== "enforce"', '!= "off"', 1), ("title: Our", "title: The", 0)],
)
def test_check_treats_an_edit_of_a_replacement_as_a_weakening(team, old, new, code):
    team.add_policy("verifier")
    team.commit()
    team.edit(POLICY, old, new)
    assert command("check") == code


@pytest.mark.parametrize(("name", "code"), [("labels", 1), ("modes", 1), ("unused", 0)])
def test_check_treats_an_edit_of_a_library_of_a_replacement_as_a_weakening(team, capfd, name, code):
    condition = 'namespace.labels.verifier == "enforce"'
    team.add_policy("verifier", read_policy("verifier").replace(condition, "data.labels.is_on(namespace.labels)"))
    rules = {
        "labels": 'is_on(found) if found.verifier in (data.modes.safe | {"strict"})',
        "modes": 'safe := {"enforce", "strict"}',
        "unused": 'mode := "strict"',
    }
    for package, rule in rules.items():
        team.write(f"policies/{package}.rego", f"package {package}\n\n{rule}\n")
    team.commit()
    team.edit(f"policies/{name}.rego", '"strict"', '"warn"')
    assert (command("check"), "can no longer be loaded" in capfd.readouterr().out) == (code, False)


def test_the_history_treats_a_new_control_with_replaces_as_a_weakening(team):
    team.add_policy("canary")
    command("audit", "--store", "runs")
    team.add_policy("verifier")
    run(["audit", "--offline", "--store", "runs", "--as-of", "2026-11-25T14:30:00Z", "--format=json=report.json"])
    causes = json.loads((team.folder / "report.json").read_text())["comparison"]["causes"]
    assert [each["weakens"] for each in causes if f"replaces `{BUILT_IN}`" in each["text"]] == [True]


@pytest.mark.parametrize(
    ("value", "message"),
    [
        ("[signatures.admision_policy]", f"not a built-in control .Did you mean `{BUILT_IN}`"),
        (f"[{OWN}]", "not a built-in control"),
        ("[duties.two_people_at_least]", "cannot be replaced"),
        ("[readiness.required]", "cannot be replaced"),
        (f"[{BUILT_IN}, attestations.admission_requires]", "Write one control for each"),
    ],
)
def test_an_invalid_replacement_names_its_file(team, value, message):
    team.add_policy("verifier", read_policy("verifier").replace(f"[{BUILT_IN}]", value))
    with pytest.raises(AuditorError, match=rf"{POLICY}:\d+: .*{message}"):
        team.audit()


def test_two_controls_cannot_replace_the_same_one(team):
    team.add_policy("verifier")
    team.add_policy("other", read_policy("verifier").replace("controls.team.verifier", "controls.team.other"))
    with pytest.raises(AuditorError, match="already replaces"):
        team.audit()
