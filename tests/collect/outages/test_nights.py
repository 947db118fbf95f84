"""Outages and lost permissions in audits, confirmations, baselines, checks and notifications."""

import shutil
import subprocess
from pathlib import Path

import pytest
import yaml
from msgspec.structs import replace

from auditor.api.rendering import render
from auditor.cli import run
from auditor.model.configuration import Known
from auditor.policy.baseline import with_baseline
from auditor.runs.register import load_readings
from auditor.runs.store import Store
from tests import auditing
from tests.collect.outages.shop import ENGINEER, NAME, OWNER, PEOPLE
from tests.reports.text.screens import flat, screen, warnings
from tests.servers.github import history
from tests.servers.github.world import App

pytestmark = pytest.mark.slow
NOW = ["--as-of", auditing.AS_OF]
SIGNED = ["--yes", "--reason", "We both checked this today.", "--requested-by", "bo", "--approved-by", "cleo", *NOW]


def find_open(report):
    return {each.id: each for each in report.questions if each.state == "open"}


def test_failed_query_is_repeated_and_then_divided(shop, night):
    shop.network.fail("#pulls", "failed query", times=4)
    report = night(OWNER)
    assert (report.exit_code, shop.network.times) == (0, 0)
    assert not [gap for gap in report.gaps if gap.transient]


def test_unread_list_is_one_question_and_no_assumption(shop, night):
    shop.network.fail("/installations")
    report = night(OWNER)
    [question] = find_open(report).values()
    assert (question.id, question.fingerprint, question.services) == ("organization#outage", "", [NAME])
    assert not [each for each in report.questions if each.id.endswith("apps/unread")]


@pytest.mark.parametrize("command", [["confirm", "--proposed", *SIGNED], ["baseline", *NOW]])
def test_nothing_is_written_during_an_outage(shop, capfd, command):
    before = Path("auditor.yaml").read_text()
    shop.network.fail("/actions/secrets")
    assert run(command) == 2
    assert "status 502" in capfd.readouterr().err
    assert (Path("auditor.yaml").read_text(), Path("auditor-baseline.yaml").exists()) == (before, False)


def test_contradicted_confirmation_is_not_fixed_by_an_outage(shop, night):
    assert run(["confirm", "--proposed", *SIGNED]) == 0
    shop.expose_secret()
    assert "audit.waivers_sound" in auditing.controls_with(night(), "fail")
    shop.network.fail("/actions/secrets")
    report = night()
    assert report.exit_code == 3
    assert not {"fixed", "gone", "now known"} & {each.change for each in report.comparison.differences}


def test_entry_of_the_baseline_is_not_fixed_by_an_outage(shop, night):
    healthy = night(OWNER)
    [aspect] = healthy.controls[PEOPLE].assessed
    entry = Known(control=PEOPLE, aspect=aspect, subject=NAME, since="2026-11-01", findings=["One person."])
    shop.network.fail("/installations")
    passed = replace(healthy, gaps=[*healthy.gaps, *night(OWNER).gaps])
    assert [with_baseline(report, [entry]).known[0].state for report in (healthy, passed)] == ["mended", "open"]


def test_outage_counts_behind_a_baseline(shop, night):
    shop.made.environments[0].refs = None
    assert run(["baseline", *NOW]) == 0
    assert night(OWNER).exit_code == 0
    shop.network.fail("/installations")
    report = night(OWNER)
    assert (report.exit_code, [*find_open(report)]) == (3, ["organization#outage"])


def test_check_does_not_pass_a_changed_deployment_during_an_outage(shop):
    git = ["git", "-c", "user.name=bo", "-c", "user.email=bo@example.com"]
    for words in (["add", "."], ["commit", "-qm", "start"], ["checkout", "-qb", "change"]):
        subprocess.run([*git, *words], check=True)
    shop.made.stored["secrets", "repository"] = {"OTHER_TOKEN": ""}
    workflow = Path(".github/workflows/deploy.yml")
    shop.network.fail("/actions/secrets")
    Path("index.js").write_text("// harmless\n")
    assert run(["check", "--base", "main", *NOW]) == 0
    workflow.write_text(workflow.read_text().replace("secrets.FLY_API_TOKEN", "secrets.OTHER_TOKEN"))
    assert run(["check", "--base", "main", *NOW]) == 3
    shop.network.fail()
    assert run(["check", "--base", "main", *NOW]) == 1


def test_lost_permission_is_not_confirmed(shop, night):
    assert run(["confirm", "--proposed", *SIGNED]) == 0
    assert night().exit_code == 0
    assert night(ENGINEER).exit_code == 0  # another token never had the permission
    del shop.permissions["administration"]
    for day in ("2026-11-25", "2026-11-26"):
        report = night(as_of=f"{day}T03:00:00Z")
        [question] = find_open(report).values()
        assert (report.exit_code, question.fingerprint) == (3, "")
        assert question.answers[0].text.startswith("Restore the access that the audit had until 2026-11-24.")
        assert PEOPLE in auditing.controls_with(report, "unknown")
    assert not [gap for gap in night(as_of="2027-02-23T03:00:00Z").gaps if gap.transient]


def test_screen_after_a_lost_permission_claims_no_path(shop, night):
    assert run(["confirm", "--proposed", *SIGNED]) == 0
    night()
    del shop.permissions["secrets"]
    report = night(as_of="2026-11-25T03:00:00Z")
    assert warnings(report).count("The token lost") == 1
    assert "Not read: a part of GitHub (failed)" in screen(report)
    assert "1 service may have a new path" in flat(screen(report, verbose=True))
    assert "Missing evidence causes exit code 3. The findings are" in render(report, "html").decode()


def test_permission_that_the_token_never_had_can_be_confirmed(shop, night):
    assert run(["confirm", "--proposed", *SIGNED]) == 0
    del shop.permissions["administration"]
    assert [night().exit_code, night().exit_code] == [0, 0]


def test_hidden_settings_do_not_replace_a_permission_that_an_app_can_get(shop, night):
    assert run(["confirm", "--proposed", *SIGNED]) == 0
    del shop.permissions["secrets"]
    [question] = find_open(night()).values()
    assert question.id.endswith("secrets-read")
    assert question.fingerprint


def test_waiver_is_not_narrowed_during_an_outage(shop, capfd):
    shop.expose_secret()
    shop.made.environments[0].refs = None
    people = "requested_by: bo, approved_by: cleo, expires: 2026-12-10"
    file = Path("auditor.yaml")
    text = f"{file.read_text()}waivers:\n- {{control: {PEOPLE}, subject: {NAME}, reason: Planned for May, {people}}}\n"
    file.write_text(text)
    shop.network.fail("/actions/secrets")
    assert run(["waive", "--narrow", *NOW]) == 2
    assert "status 502" in capfd.readouterr().err
    assert file.read_text() == text


@pytest.mark.parametrize("way", ["status 502", "maintenance page"])
@pytest.mark.parametrize("kind", ["/releases/tags/v6.N.N", "/commits/v6.N.N"])
def test_unread_action_is_an_outage(shop, night, kind, way):
    workflow = Path(".github/workflows/deploy.yml")
    workflow.write_text(workflow.read_text() + "      - uses: someone/setup@v6.1.0\n")
    shop.network.fail(kind, way)
    report = night(OWNER)
    assert find_open(report)["organization#outage"].services == [NAME]
    assert run(["baseline", *NOW]) == 2


def test_bundle_with_an_outage_is_valid(shop, night, tmp_path):
    shop.made.environments[0].refs = None
    night()
    shop.network.fail("/environments")  # the cache still has the response of the first night
    night(as_of="2026-11-25T03:00:00Z")
    bundle = str(tmp_path / "evidence.zip")
    assert run(["export", "--store", str(tmp_path / "store"), "-o", bundle]) == 0
    assert run(["verify", "--jobs", "1", bundle]) == 3  # unsigned


def test_unread_repository_leaves_other_services_alone(shop, night):
    history.repository(shop.world, "my-org/pay", {"README.md": b"pay"})
    settings = yaml.safe_load(Path("auditor.yaml").read_text())
    settings["sources"]["github"]["repositories"].append("my-org/pay")
    Path("auditor.yaml").write_text(yaml.safe_dump(settings))
    shop.network.fail("/repos/my-org/pay")
    report = night(OWNER)
    assert report.exit_code == 3
    assert [each.status for each in report.results if (each.control, each.subject) == (PEOPLE, NAME)] == ["pass"]


@pytest.mark.parametrize("way", ["status 502", "failed query"])
def test_failed_query_leaves_nothing_unread_in_the_register(shop, tmp_path, way):
    shop.world.apps["github-actions"] = App("github-actions", 15368, "github", {})
    command = ["changes", "--store", str(tmp_path / "healthy"), *NOW]
    run(command)
    queries = [kind for kind in shop.network.kinds if "/graphql" in kind]
    assert queries
    for number, kind in enumerate(queries):
        shutil.rmtree(tmp_path / "cache", ignore_errors=True)
        shop.network.fail(kind, way)
        command[2] = str(tmp_path / f"store-{number}")
        run(command)
        assert "repeatedly returned" not in repr(load_readings(Store(command[2]))), kind


def test_verify_names_the_failed_request_and_suspects_no_change(shop, night, tmp_path, capfd):
    shop.network.fail("/teams")
    night(OWNER)
    assert run(["export", "--store", str(tmp_path / "store")]) == 0
    capfd.readouterr()
    assert run(["verify", "evidence.zip"]) == 3  # unsigned
    screen = " ".join(capfd.readouterr().out.split())
    assert "run 1: a request to a server failed in this run" in screen
    assert "changed after the audit" not in screen
