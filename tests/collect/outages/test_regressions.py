"""Nightly audits with `fail_for: regressions`, for a company that starts with a problem."""

import itertools
import re
import shutil
import subprocess
from pathlib import Path

import pytest
from msgspec.structs import replace

from auditor import api, package_data
from auditor.api.rendering import render
from auditor.cli import run
from auditor.reports.common.problems import list_problems
from auditor.runs.store import Store
from tests.collect.outages.shop import APP, ENGINEER, OWNER, PEOPLE
from tests.servers.github.world import App

pytestmark = pytest.mark.slow
SETTING = "fail_for: regressions\n"
SIGNED = ["--reason", "The outage needed this change.", "--requested-by", "bo", "--approved-by", "cleo"]


def edit(old, new, name="auditor.yaml"):
    text = Path(name).read_text()
    assert old in text
    Path(name).write_text(text.replace(old, new, 1))


def set_rule(shop, kind, is_set):
    rules = shop.made.rulesets[0].rules
    rules[:] = [rule for rule in rules if rule["type"] != kind] + [{"type": kind}] * is_set


def list_failing(report):
    return {entry.control for entry in report.regressions.results}


def screen(report, form="text"):
    return " ".join(render(report, form).decode().split())


@pytest.fixture
def next_night(shop, night, monkeypatch):
    """Audits that a person starts on consecutive days from 2026-11-24. At first, any branch can use the environment."""
    monkeypatch.setattr("auditor.readers.ci_environment.is_started_by_hand", lambda: True)
    edit("controls:", SETTING + "controls:")
    shop.made.environments[0].refs = None
    days = itertools.count(24)
    return lambda token=OWNER: night(token, f"2026-11-{next(days)}T03:00:00Z")


def test_first_run_is_the_starting_point_and_has_not_passed(next_night, capfd, tmp_path):
    first = next_night()
    assert (first.exit_code, first.regressions.start.run) == (0, 1)
    assert first.summary["fail"]
    for form in ("text", "markdown", "html", "junit", "github", "sarif"):
        assert "no regression" in screen(first, form).lower(), form
        assert not [word for word in ("Passed:", "PASSED", 'verdict pass">', "::error") if word in screen(first, form)]
    assert "<failure" not in screen(first, "junit")
    assert run(["report", "latest", "--store", str(tmp_path / "store")]) == 0
    output = capfd.readouterr()
    assert re.search(r"(?m)^Problems: \d.* · no regression · exit code 0$", output.out)
    assert "this run is the starting point" in output.err
    assert run(["store", "list", "--store", str(tmp_path / "store")]) == 0
    assert "no regression" in capfd.readouterr().out


def test_regression_fails_until_it_is_fixed_and_the_bundle_is_proven(shop, next_night, tmp_path):
    next_night()
    set_rule(shop, "non_fast_forward", False)
    assert [next_night().exit_code, (third := next_night()).exit_code] == [1, 1]
    assert "Regression since 2026-11-25 in branches." in screen(third)
    set_rule(shop, "non_fast_forward", True)
    assert next_night().exit_code == 0
    for options in ([], ["--pseudonyms"]):
        bundle = str(tmp_path / f"bundle{len(options)}.zip")
        assert run(["export", "--store", str(tmp_path / "store"), "-o", bundle, *options]) == 0
        assert run(["verify", bundle]) == 3  # unsigned


def test_first_screen_starts_with_the_regression(shop, next_night, capfd, tmp_path):
    next_night()
    set_rule(shop, "non_fast_forward", False)
    report = next_night()
    capfd.readouterr()
    run(["report", "latest", "--store", str(tmp_path / "store")])
    output = capfd.readouterr()
    (new,) = (each for each in list_problems(report) if "branches.no_force_push" in each.controls)
    assert (output.err.count("Regression since"), output.out.count("Regression since")) == (1, 0)
    expected = rf"1 regression · exit code 1 {new.number}\. .* Next: auditor explain .* {new.number}$"
    assert re.search(expected, " ".join(output.out.split()))


def test_fixed_finding_that_returns_is_a_regression(shop, next_night):
    next_night()
    shop.made.environments[0].refs = ["main"]
    assert next_night().exit_code == 0
    shop.made.environments[0].refs = None
    assert next_night().exit_code == 1


def test_worse_finding_fails_until_it_is_as_before(shop, next_night):
    next_night()
    shop.expose_secret()
    assert [next_night().exit_code, next_night().exit_code] == [1, 1]
    shop.made.stored["secrets", "repository"] = {}
    assert next_night().exit_code == 0


@pytest.mark.parametrize("request_kind", ["/installations", "/rules/branches/main"])
def test_outage_hides_nothing_and_does_not_move_the_starting_point(shop, next_night, request_kind):
    start = next_night().regressions.start
    shop.network.fail(request_kind)
    report = next_night()
    assert (report.exit_code, "no regression" in screen(report).lower()) == (3, False)
    shop.network.fail()
    assert next_night().exit_code == 0
    shop.network.fail(request_kind)
    set_rule(shop, "non_fast_forward", False)
    assert next_night().exit_code in (1, 3)
    shop.network.fail()
    assert next_night().exit_code == 1
    shop.network.fail(request_kind)
    assert next_night().exit_code in (1, 3)
    shop.network.fail()
    report = next_night()
    assert (report.exit_code, report.regressions.start) == (1, start)


def test_run_after_an_outage_is_compared_with_the_last_complete_one(shop, next_night):
    next_night()
    shop.network.fail("/rules/branches/main")
    set_rule(shop, "non_fast_forward", False)
    next_night()
    shop.network.fail()
    report = next_night(ENGINEER)
    assert (report.exit_code, "branches.no_force_push" in list_failing(report)) == (1, True)


def test_outage_is_no_starting_point(shop, next_night):
    shop.network.fail("/installations")
    assert next_night().exit_code == 1
    shop.network.fail()
    report = next_night()
    assert (report.exit_code, report.regressions.start.run) == (0, 2)


def test_what_a_better_token_shows_fails_until_it_is_waived(shop, next_night):
    shop.made.environments[0].refs = ["main"]
    shop.expose_secret()
    shop.install_approving_app()
    del shop.permissions["secrets"]
    first = next_night(APP)
    shop.permissions["secrets"] = "read"
    second = next_night(APP)
    assert [first.exit_code, second.exit_code] == [0, 1]
    waive_all(second)
    waive_all(next_night(APP))  # the number of people also depends on other paths
    assert next_night(APP).exit_code == 0


def test_other_token_does_not_excuse_a_changed_setting(shop, next_night):
    next_night(ENGINEER)
    set_rule(shop, "non_fast_forward", False)
    assert next_night().exit_code == 1


def test_weaker_token_does_not_end_a_regression(shop, next_night):
    shop.made.environments[0].refs = ["main"]
    next_night()
    shop.expose_secret()
    assert next_night().exit_code == 1
    assert all([next_night(APP).exit_code, next_night(ENGINEER).exit_code, next_night(ENGINEER).exit_code])
    assert next_night().exit_code == 1


def test_new_question_fails_until_it_is_answered(shop, next_night):
    shop.made.environments[0].refs = ["main"]
    next_night()
    shop.install_approving_app()
    assert [next_night().exit_code, next_night().exit_code] == [3, 3]
    del shop.world.apps["mergify"]
    assert next_night().exit_code == 0


def test_regression_that_a_better_token_proves_keeps_failing(shop, next_night):
    shop.made.environments[0].refs = ["main"]
    next_night(APP)
    shop.made.rulesets[0].bypass_actors = [{"actor_type": "OrganizationAdmin", "actor_id": 1, "bypass_mode": "always"}]
    assert [next_night(each).exit_code for each in (APP, OWNER, APP)] == [3, 1, 3]
    shop.made.rulesets[0].bypass_actors = []
    assert next_night(OWNER).exit_code == 0


def test_finding_whose_waiver_is_removed_is_a_regression(next_night):
    report, text = next_night(), Path("auditor.yaml").read_text()
    assert run(["waive", list_problems(report)[0].id, *SIGNED, "--as-of", report.as_of]) == 0
    assert next_night().exit_code == 0
    Path("auditor.yaml").write_text(text)
    assert [next_night().exit_code, next_night().exit_code] == [1, 1]


def test_finding_that_replaces_an_unknown_result_is_a_regression(shop, next_night):
    shop.made.environments[0].refs = ["main"]
    shop.install_approving_app()
    assert next_night().exit_code == 0
    shop.expose_secret()
    assert PEOPLE in list_failing(next_night())
    shop.made.stored["secrets", "repository"] = {}
    assert next_night().exit_code == 0


def test_unreviewed_merge_fails_until_it_is_waived(shop, next_night):
    next_night()
    shop.merge("cleo", day="2026-11-24")
    assert next_night().exit_code == 0
    shop.merge(day="2026-11-25")
    first, report = next_night(), next_night()
    assert (first.exit_code, report.exit_code) == (1, 1)
    keys = {entry.key for entry in report.regressions.results}
    names = [each.id for each in list_problems(report) if keys & {result.key for result in each.results}]
    assert run(["waive", *names, *SIGNED, "--as-of", report.as_of]) == 0
    assert next_night().exit_code == 0


def waive_all(report, *options):
    numbers = [str(each.number) for each in list_problems(report) if each.results[0].control != "audit.waivers_sound"]
    assert run(["waive", *numbers, *SIGNED, "--as-of", report.as_of, *options]) == 0


def test_expired_shared_waiver_fails_through_an_outage_and_another_token_until_it_is_replaced(shop, next_night):
    waive_all(next_night(), "--expires", "2026-11-25")
    assert [next_night().exit_code, next_night().exit_code] == [0, 1]
    shop.network.fail("/environments")
    assert next_night().exit_code == 3
    shop.network.fail()
    report = next_night(APP)
    assert report.exit_code == 1
    waive_all(report)
    waive_all(next_night(APP))  # with this token, the number of people also depends on other paths
    report = next_night(APP)
    assert (report.exit_code, {each.state for each in report.waivers}) == (3, {"in force"})  # the App reads less


def test_waiver_that_expires_while_the_token_cannot_read_its_finding_hides_nothing(shop, next_night):
    shop.made.environments[0].refs = ["main"]
    next_night()
    shop.expose_secret()
    waive_all(next_night(), "--expires", "2026-11-27")
    next_night()
    del shop.permissions["secrets"]
    next_night(APP)
    next_night(APP)
    shop.permissions["secrets"] = "read"
    report = next_night(APP)
    assert (report.exit_code, "duties.production_gated" in list_failing(report)) == (1, True)


def test_token_that_cannot_list_members_gets_no_advice_to_add_writers(shop, next_night):
    shop.made.rulesets = []
    for name in ("members", "administration", "organization_administration"):
        del shop.permissions[name]
    fixes = [fix.text for service in next_night(APP).services.values() for fix in service.fixes]
    assert fixes
    assert not [text for text in fixes if "write access" in text]


def test_change_that_is_unknown_like_earlier_ones_is_no_regression(shop, next_night):
    shop.world.apps["helper"] = App("helper", 7200, "my-org", {"contents": "write"})
    shop.merge("cleo", day="2026-11-21", author="helper[bot]")
    unknown = next_night().summary["unknown"]
    for day in ("2026-11-24", "2026-11-25", "2026-11-26"):
        shop.merge("cleo", day=day, author="helper[bot]")
        report = next_night()
        assert report.exit_code == 0
    assert report.summary["unknown"] == unknown + 3


def test_what_another_version_or_more_controls_show_is_no_regression(shop, next_night, monkeypatch):
    set_rule(shop, "non_fast_forward", False)
    edit("  - branches.*\n", "")
    next_night()
    edit("  - duties.*\n", "  - duties.*\n  - branches.*\n")
    assert next_night().exit_code == 0
    read = Store.report

    def as_other_version(*arguments):
        report = read(*arguments)
        results = [replace(each, status="pass", findings=[]) for each in report.results]
        return replace(report, results=results, regressions=replace(report.regressions, existing=[]))

    monkeypatch.setattr(Store, "report", as_other_version)
    monkeypatch.setattr(package_data, "build_hash", lambda: "0" * 64)
    report = next_night()
    assert (report.exit_code, bool(report.comparison.differences)) == (0, True)


@pytest.mark.parametrize("refs", [None, ["main"]])
def test_unrelated_edit_of_the_scope_does_not_excuse_a_changed_setting(shop, next_night, refs):
    shop.made.environments[0].refs = refs
    next_night()
    shop.expose_secret()
    edit("controls:", "scope: {bypass_actors: [organization owners]}\ncontrols:")
    assert next_night().exit_code == 1


def test_further_account_does_not_excuse_an_exposed_secret(shop, next_night):
    shop.made.environments[0].refs = ["main"]
    next_night(APP)
    shop.expose_secret()
    edit("controls:", "scope: {people: {dina: [dina, dina-admin]}}\ncontrols:")
    assert PEOPLE in list_failing(next_night(APP))


def test_run_without_its_server_ends_no_regression_and_excuses_no_later_one(shop, next_night, tmp_path):
    next_night()
    set_rule(shop, "non_fast_forward", False)
    next_night()
    offline = api.Runtime(as_of="2026-11-25T09:00:00Z", jobs=1, offline=True)
    assert api.audit(runtime=offline, store=tmp_path / "store").exit_code == 3
    set_rule(shop, "non_fast_forward", True)
    set_rule(shop, "required_status_checks", False)
    failing = list_failing(next_night())
    assert ("branches.required_checks" in failing, "branches.no_force_push" in failing) == (True, False)


def test_what_a_further_production_job_shows_is_no_regression(shop, next_night):
    shop.made.environments[0].refs = ["main"]
    shop.made.stored["secrets", "repository"] = {"OTHER": ""}
    job = "  other:\n    runs-on: ubuntu-24.04\n    steps: [{run: 'echo done', env: {KEY: '${{ secrets.OTHER }}'}}]\n"
    edit("jobs:\n", f"jobs:\n{job}", ".github/workflows/deploy.yml")
    first = next_night()
    edit("    - deploy.yml/deploy\n", "    - deploy.yml/deploy\n    - deploy.yml/other\n")
    second = next_night()
    assert (second.exit_code, second.summary["fail"] > first.summary["fail"]) == (0, True)
    assert "Another version or an edit of the rules shows" in screen(second)
    for form in ("text", "markdown", "html"):
        text = screen(second, form).lower()
        assert ("newly visible finding" in text, "no regression" in text) == (True, False), form


def test_renamed_workflow_keeps_its_regression(next_night):
    edit("- duties.*", "- duties.*\n  - pipelines.*")
    edit("services:\n  my-org/shop:\n    jobs:\n    - deploy.yml/deploy\n", "")
    next_night()
    edit("--remote-only", "--remote-only ${{ github.event.head_commit.message }}", ".github/workflows/deploy.yml")
    before = list_failing(next_night())
    Path(".github/workflows/deploy.yml").rename(".github/workflows/ship.yml")
    report = next_night()
    assert (report.exit_code, before <= list_failing(report)) == (1, True)


def test_run_without_the_setting_does_not_restart(shop, next_night):
    next_night()
    set_rule(shop, "non_fast_forward", False)
    edit(SETTING, "")
    report = next_night()
    assert (report.exit_code, report.regressions) == (1, None)
    assert [cause.weakens for cause in report.comparison.causes if "`fail_for`" in cause.text] == [False]
    edit("controls:", SETTING + "controls:")
    report = next_night()
    assert (report.exit_code, report.regressions.start.run) == (1, 1)
    assert [cause.weakens for cause in report.comparison.causes if "`fail_for`" in cause.text] == [True]


def test_each_problem_fails_without_a_readable_starting_point(next_night, tmp_path):
    report = api.audit(runtime=api.Runtime(as_of="2026-11-24T03:00:00Z", jobs=1))
    assert report.exit_code == 1
    assert "`fail_for: regressions` applies only to runs in a run store" in screen(report)
    next_night()
    shutil.rmtree(tmp_path / "store/contents")
    assert next_night().exit_code == 1


def test_check_blocks_adding_the_setting_but_not_removing_it(shop, capfd):
    git = ["git", "-c", "user.name=bo", "-c", "user.email=bo@example.com"]
    check = ["check", "--base", "HEAD", "--as-of", "2026-11-24T03:00:00Z"]
    Path(".github/CODEOWNERS").unlink()  # with a code owner, a weakening needs only a review
    for words in (["add", "."], ["commit", "-qm", "start"]):
        subprocess.run([*git, *words], check=True)
    edit("controls:", SETTING + "controls:")
    assert run(check) == 1
    assert "`fail_for: regressions` is added" in " ".join(capfd.readouterr().out.split())
    subprocess.run([*git, "commit", "-qam", "relax"], check=True)
    edit(SETTING, "")
    assert run(check) == 0


def test_pruning_keeps_the_starting_point(shop, next_night, monkeypatch, tmp_path):
    def audit_in(month):
        monkeypatch.setattr("auditor.runs.store.now", lambda: f"{month}-01T03:00:00Z")
        return next_night()

    audit_in("2024-01")
    set_rule(shop, "non_fast_forward", False)
    audit_in("2024-02")
    shop.network.fail("/installations")
    audit_in("2026-10")
    audit_in("2026-11")
    assert Store(str(tmp_path / "store")).pruned_months() == ["2024-01", "2024-02"]
    shop.network.fail()
    report = audit_in("2026-11")
    assert (report.exit_code, report.regressions.start.run) == (1, 1)
    set_rule(shop, "non_fast_forward", True)
    assert audit_in("2026-11").exit_code == 0
