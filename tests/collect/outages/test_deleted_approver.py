"""An approver deletes her account after a stored run has read her approval."""

import json
from pathlib import Path

import pytest
from msgspec.structs import replace

from auditor import api
from auditor.api.store import approvals
from auditor.cli import run
from auditor.collect.access import stored_approvals
from auditor.model.facts.hosting import Approval
from auditor.readers.text import times
from auditor.runs import store as run_store
from auditor.runs.store import Store, pruning
from tests.collect.outages.shop import NAME, OWNER, Shop
from tests.servers.github import history
from tests.servers.github.server import GitHub
from tests.servers.github.world import World

pytestmark = [pytest.mark.slow, pytest.mark.usefixtures("any_audit_saves")]


@pytest.fixture
def shop(tmp_path, monkeypatch):
    """Return the company. Its method `night` audits it on a day, without cached responses."""
    monkeypatch.setenv("GITHUB_TOKEN", OWNER)
    for name in ("CI", "GITHUB_ACTIONS"):
        monkeypatch.delenv(name, raising=False)

    def night(day, *, save=True):
        made.world.now = f"2026-{day}T02:00:00Z"
        monkeypatch.setenv("XDG_CACHE_HOME", str(tmp_path / day))
        runtime = api.Runtime(as_of=made.world.now, jobs=1)
        return api.audit(runtime=runtime, store=made.store if save else None, save=save, reuse=False)

    with GitHub(World(), checked=False) as github:
        made = Shop(github, tmp_path / "shop")
        made.night, made.store = night, tmp_path / "store"
        for module in (times, run_store, pruning):
            monkeypatch.setattr(module, "now", lambda: made.world.now)
        monkeypatch.chdir(made.folder)
        yield made


def leave(shop):
    history.change_login(shop.world, shop.made, "cleo", None)
    shop.merge("dina", day="2026-11-26")


def asks_for_approval(report):
    return report.exit_code == 3 and any("approved by a deleted account" in each.text for each in report.questions)


def verify(shop, capfd, *options):
    """Return the check of the responses."""
    assert run(["export", "--store", str(shop.store), *options]) == 0
    capfd.readouterr()
    run(["verify", "evidence.zip", "--format", "json"])
    checks = json.loads(capfd.readouterr().out)["checks"]
    return next(each for each in checks if each["what"] == "answers" or each["state"] == "wrong")


def test_the_nights_stay_green_and_a_bundle_without_the_proving_run_in_its_period_proves_them(shop, capfd):
    assert shop.night("11-25").exit_code == 0
    leave(shop)
    assert asks_for_approval(shop.night("11-27", save=False))
    assert [shop.night(day).exit_code for day in ("11-27", "12-05")] == [0, 0]
    store = Store(str(shop.store))
    [change] = [each for each in store.evidence(store.run(3)).change.values() if each.approvals_from_run]
    assert (change.approvals_from_run, change.approvals[0].by, store.run(3).proving_runs) == (1, "cleo", [1])
    for period in ([], ["--period", "2026-12-01..2026-12-31"]):
        assert verify(shop, capfd, *period)["state"] == "proven"
    assert run(["export", "--store", str(shop.store), "--pseudonyms"]) == 0
    assert run(["verify", "evidence.zip"]) == 3  # unsigned


def test_the_approval_follows_a_renamed_repository(shop):
    shop.night("11-25")
    leave(shop)
    history.move(shop.world, shop.made, f"{NAME}-web")
    assert shop.night("11-27").exit_code == 0


def test_the_question_stays_if_no_run_has_read_the_approval(shop):
    leave(shop)
    assert [asks_for_approval(shop.night(day)) for day in ("11-27", "11-28")] == [True, True]


@pytest.mark.parametrize("scope", ["people: {bo: [bo, cleo]}", "machine_accounts: [cleo]"])
def test_a_stored_approval_does_not_count_if_the_approver_is_no_second_person_today(shop, scope):
    shop.night("11-25")
    leave(shop)
    Path("auditor.yaml").write_text(f"{Path('auditor.yaml').read_text()}scope: {{{scope}}}\n")
    assert any(gap.cause == "deleted_account" for gap in shop.night("11-27").gaps)


def test_a_pruned_run_proves_nothing(shop, capfd):
    shop.night("11-25")
    leave(shop)
    shop.night("12-05")
    Path("auditor.yaml").write_text(f"{Path('auditor.yaml').read_text()}store: {{place: ../store, keep: 5d}}\n")
    assert [shop.night(day).exit_code for day in ("12-10", "12-11")] == [0, 0]
    check = verify(shop, capfd)
    assert (check["state"], check.get("hint", "")) == ("not proven", "")
    assert "from run 1, whose contents are not in the bundle" in " ".join(check["details"])


def test_an_approval_that_the_named_run_lacks_makes_the_bundle_invalid(shop, capfd, monkeypatch):
    leave(shop)
    shop.night("11-27")
    invented = [Approval(by="cleo", independent=True, current=True)]
    with monkeypatch.context() as patch:
        patch.setattr(
            approvals,
            "select_approved",
            lambda wanted, stored: stored_approvals.select_approved(
                wanted, (replace(each, approvals=invented) for each in stored)
            ),
        )
        assert shop.night("11-28").exit_code == 0
    check = verify(shop, capfd)
    assert (check["what"], check["state"]) == ("answers", "wrong")


def test_each_merge_with_an_unproven_approval_is_a_question_of_its_own(shop):
    """A shared question would change, and end its confirmation, whenever one merge leaves the audit period."""
    shop.merge("cleo", day="2026-11-24")
    leave(shop)
    configuration = shop.folder / "auditor.yaml"
    configuration.write_text(configuration.read_text().replace("  github:\n", "  github:\n    since: 28d\n"))

    def list_questions(day):
        questions = shop.night(day, save=False).questions
        return {(each.id, each.fingerprint) for each in questions if each.id.endswith("#change.approvals")}

    both, later = list_questions("11-27"), list_questions("12-20")

    assert (len(both), len(later)) == (2, 1)
    assert later < both
