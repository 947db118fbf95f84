"""The control `access.reviewed` and `auditor access --start-review`, with the fake server and a run store."""

import re

import pytest

from auditor.errors import UsageError
from auditor.runs import store as stores
from auditor.runs.store import pruning
from tests.cli.conftest import auditor
from tests.runs.access.results import outcome
from tests.servers.github import history
from tests.servers.github.world import Key

__all__ = ["auditor"]
REVIEW, REMOVAL = "access-review", "access-removal/2026-11-01.yaml/sam"
FAULTS = [
    ("sam: {decision: keep, by: maria}", "sam: {decision: keep, by: '@Sam'}", "incomplete: `@Sam` reviewed their own"),
    ("bo: {decision: keep, by: maria}", "bo: {decision: keep, by: bo-admin}", "reviewed their own access (`bo`)"),
    ("ci: {decision: keep, by: maria}", "ci: {decision: keep, by: sam}", "reviewed an account that they hold"),
    ("sam: {decision: keep, by: maria}", "sam: {decision: keep, by: sam (team lead)}", "reviewed their own access"),
    ("sam: {decision: keep, by: maria}", "sam: {decision: keep, by: self}", "reviewed their own access"),
    ("sam: {decision: keep, by: maria}", "sam: {decision: keep, by: my-org/sre-team}", "has a team as its reviewer"),
    ("sam: {decision: keep, by: maria}", "sam: {decision: maybe, by: maria}", "`sam` has no decision"),
    ("sam: {decision: keep, by: maria}", "sam: {decision: keep, by: TBD}", "`sam` has no reviewer"),
    (
        "sam: {decision: keep, by: maria}",
        "sam: {decision: remove, by: maria, services: [pai]}",
        "no permission for `pai`",
    ),
    ("  sam: {decision: keep, by: maria}", "", "`decisions` lacks `sam`"),
    ("sam: {decision", "sam: {decison", "not accepted: unknown key `decison`"),
    ("run: 1", "run: 7", "not accepted: the run store has no access list of run 7"),
    ('access_sha256: "', 'access_sha256: "0', "not accepted: `access_sha256` does not match"),
    ("reviewed_on: 2026-11-02", "reviewed_on: 2026-12-02", "is in the future"),
    ("reviewed_on: 2026-11-02", "reviewed_on: 2026-10-02", "but run 1 is from 2026-11-01"),
]


def test_later_runs_prove_an_ordered_removal(organization, monkeypatch):
    organization.audit("11-01")
    organization.review("11-02", sam="decision: remove, by: ada, services: [pay]")
    report = organization.audit("11-16")
    assert outcome(report, REVIEW) == ("pass", "")
    assert f"organization/{REMOVAL}" not in {result.subject for result in report.results}

    status, text = outcome(organization.audit("11-17"), REMOVAL)
    assert (status, "within 14 days, but the account `sam` can still change `my-org/pay`" in text) == ("fail", True)

    organization.remove("sam")
    with monkeypatch.context() as patch:
        patch.setenv("GITHUB_TOKEN", "limited")
        assert outcome(organization.audit("11-18"), REMOVAL)[0] == "unknown"
    organization.audit("11-19")
    report = organization.audit("11-20")
    assert outcome(report, REMOVAL) == ("pass", "")
    assert report.access.removals[f"organization/{REMOVAL}"].gone_at == "2026-11-19T03:00:00Z"


def test_a_repeated_order_keeps_its_deadline_and_a_later_review_can_keep_the_access(organization):
    organization.audit("11-01")
    organization.review("11-02", sam="decision: remove, by: ada")
    organization.audit("11-20")
    second = organization.review("11-21", sam="decision: remove, by: ada")
    assert outcome(organization.audit("11-22", save=False), REMOVAL)[0] == "fail"

    second.write_text(second.read_text().replace("decision: remove", "decision: keep"))

    assert organization.audit("11-22", save=False).access.removals == {}


def test_a_copy_or_a_review_of_an_earlier_run_ends_no_removal(organization):
    organization.audit("10-01")
    organization.review("11-05")
    organization.audit("11-01")
    path = organization.review("11-02", sam="decision: remove, by: ada")
    path.with_name("copy.yaml").write_text(path.read_text().replace("decision: remove", "decision: keep"))
    (path.parent / "2026").mkdir()
    path.rename(path.parent / "2026" / path.name)

    report = organization.audit("11-22", save=False)

    assert outcome(report, "access-removal/2026+2026-11-01.yaml/sam")[0] == "fail"


def test_a_faulty_review_is_a_finding_with_its_line(organization):
    organization.pay.keys = [Key("ci", 1, read_only=False, added_by="sam")]
    organization.audit("11-01")
    path = organization.review("11-02")
    complete, organization.scope = path.read_text(), {"people": {"Bo Elm": ["bo", "bo-admin"]}}
    for number, (old, new, _) in enumerate(FAULTS):
        assert old in complete
        path.with_name(f"{number}.yaml").write_text(complete.replace(old, new))
    path.unlink()

    [result] = [it for it in organization.audit("11-03").results if it.control == "access.reviewed"]

    for number, (old, new, message) in enumerate(FAULTS):
        [finding] = [it for it in result.findings if f"`access-reviews/{number}.yaml`" in it.message]
        assert message in finding.message
        assert not new or finding.at.line == complete[: complete.index(old)].count("\n") + 1


def test_a_second_entry_in_another_case_is_a_finding_and_ends_no_removal(organization):
    organization.audit("11-01")
    path = organization.review("11-02", sam="decision: \uff32emove., by: ada")
    path.write_text(path.read_text() + "  Sam: {decision: keep, by: ada}\n")

    report = organization.audit("11-22")

    assert "`Sam` already has an entry in line" in outcome(report, REVIEW)[1]
    assert outcome(report, REMOVAL)[0] == "fail"


@pytest.mark.slow
def test_a_review_of_5000_writers_passes(organization):
    logins = [f"writer-{number}" for number in range(5000)]
    history.people(organization.world, *logins)
    organization.pay.collaborators |= dict.fromkeys(logins, "write")
    assert {one.name for one in organization.audit("11-01").access.accounts.values()} >= set(logins)
    organization.review("11-02")

    assert outcome(organization.audit("11-03", save=False), REVIEW) == ("pass", "")


def test_a_review_expires_and_a_new_date_does_not_renew_it(organization):
    organization.audit("01-01")
    path = organization.review("01-02")
    assert outcome(organization.audit("07-01", save=False), REVIEW) == ("pass", "")
    assert "is 181 days old" in outcome(organization.audit("07-02", save=False), REVIEW)[1]
    with pytest.raises(UsageError, match="already exists"):
        organization.review("07-02")

    path.write_text(re.sub("reviewed_on: 2026-01-02", "reviewed_on: 2026-11-01", path.read_text()))

    assert outcome(organization.audit("11-02", save=False), REVIEW)[0] == "fail"


def test_a_review_does_not_pass_without_its_run_or_its_file(organization):
    organization.audit("11-01")
    path = organization.review("11-02")
    organization.settings = {}
    status, text = outcome(organization.audit("11-03"), REVIEW)
    assert (status, "There is no run store." in text) == ("unknown", True)

    path.unlink()
    organization.settings = {"controls": {"select": ["access.*"], "parameters": {"access.reviewed": {"max_days": 90}}}}

    assert outcome(organization.audit("11-03"), REVIEW)[0] == "fail"


def test_pruning_keeps_a_reviewed_run(organization, monkeypatch):
    for day in ("01-05", "02-05", "06-05", "06-06"):
        monkeypatch.setattr(stores, "now", lambda day=day: f"2026-{day}T03:00:00Z")
        organization.audit(day)
        if day == "02-05":
            organization.review("02-06")

    assert [month.month for month in pruning.prune(organization.store, 86400)] == ["2026-01"]
    assert outcome(organization.audit("06-07", save=False), REVIEW) == ("pass", "")


def test_the_command_writes_a_draft_beside_the_configuration(organization, auditor):
    organization.audit("11-01")
    options = ("access", "--start-review", "-c", organization.folder / "auditor.yaml")
    assert auditor(*options, "sam").code == 2

    assert auditor(*options).code == 0

    text = (organization.folder / "access-reviews/2026-11-01.yaml").read_text()
    assert '  # person; with others: my-org/pay\n  sam: {decision: "", by: ""}\n' in text
    assert "`sam` has no decision" in outcome(organization.audit("11-02"), REVIEW)[1]


def test_unread_deploy_keys_prove_no_removal(organization):
    organization.pay.keys = [Key("ci", 1, read_only=False, added_by="sam")]
    organization.server.order("*/keys", status=403, message="Resource not accessible by integration")
    organization.audit("11-01")
    organization.review("11-02", sam="decision: remove, by: ada")
    organization.remove("sam")

    report = organization.audit("11-20")

    assert outcome(report, REMOVAL)[0] == "unknown"
    assert outcome(report, REVIEW)[0] == "unknown"  # no one decided about the key


def test_a_leaver_or_a_machine_is_no_reviewer(organization):
    organization.audit("11-01")
    path = organization.review("11-03")
    reviewers = {
        "kim": "left on 2026-11-02", "'@Kim (team lead)'": "left on", "kim.oak@example.com": "left on",
        "Kim Oak": "left on", "lee@example.com": "left on", "'renovate[bot]'": "is not a person",
        "max": "", "noa": "",
    }  # fmt: skip
    for number, reviewer in enumerate(reviewers):
        text = path.read_text().replace("sam: {decision: keep, by: maria", f"sam: {{decision: keep, by: {reviewer}")
        path.with_name(f"{number}.yaml").write_text(text)
    (organization.folder / "leavers.csv").write_text("Login,Email,Last day\nlee,,2026-10-01\nn,noa@x.org,2026-10-01")
    organization.scope = {
        "leavers": {"kim": "2026-11-02", "max": "2026-11-03"},
        "leavers_file": "leavers.csv",
        "people": {"Kim Oak": ["kim", "kim.oak@example.com"], "Noa Elm": ["noa"]},
    }

    reviews = organization.audit("11-10", save=False).access.reviews

    for number, message in enumerate(reviewers.values()):
        review = reviews[f"organization/{REVIEW}/{number}.yaml"]
        assert review.state == ("incomplete" if message else "complete")
        assert all(message in problem.message for problem in review.problems)

    (organization.folder / "leavers.csv").unlink()
    reviews = organization.audit("11-10", save=False).access.reviews
    assert reviews[f"organization/{REVIEW}/{path.name}"].state is None


def test_a_reviewer_without_an_account_passes_and_is_named(organization):
    def describe():
        [result] = [it for it in organization.audit("11-03", save=False).results if it.control == "access.reviewed"]
        return result.status, result.about

    organization.audit("11-01")
    organization.review("11-02", sam="decision: keep, by: Ada (SRE)")
    assert describe() == ("pass", "Reviewers who are neither in the reviewed list nor in `scope.people`: `maria`.")

    organization.scope = {"people": {"Maria Fir": ["maria@example.com"]}}
    assert describe() == ("pass", "")
