"""The number of people in small organizations, each with one rule or one trick."""

import pytest

from auditor.analysis.people import count_people
from auditor.analysis.people.runs import UNDECLARED
from tests.analysis.people.building import (
    AT,
    STRICT,
    any_branch,
    branch,
    bypass,
    direct,
    gate,
    group,
    job,
    service,
    unread,
)

MAIN = branch(**STRICT)
OPEN = branch()
OWNED = {"code_owner_review": True}


def numbers(*parts, **options):
    count = count_people(service(*parts, **options))
    return count.least, count.most


@pytest.mark.parametrize(
    ("approvals", "stale", "last_push", "expected"),
    [(0, 1, 0, 1), (0, 0, 1, 2), (1, 0, 0, 1), (1, 1, 0, 1), (1, 0, 1, 2), (1, 1, 1, 2), (2, 0, 0, 1), (2, 1, 0, 2), (2, 0, 1, 2), (2, 1, 1, 3)],
)  # fmt: skip
def test_only_approvals_after_the_last_edit_count(approvals, stale, last_push, expected):
    main = branch(approvals=approvals, dismisses_stale=bool(stale), last_push=bool(last_push))
    assert numbers(job(main)) == (expected, expected)


RITA, SAM = (group("rita"),), gate("sam", kept_by_server=True)
TEAM = "ana ben rita sam"
WORLDS = {
    "an owner gives the required approval": (2, job(branch(TEAM, **STRICT, **OWNED), owners=RITA)),
    "an owner and another approver": (2, job(branch(TEAM, dismisses_stale=True, **OWNED), SAM, owners=RITA)),
    "an owner approves an earlier state": (1, job(branch(TEAM, **OWNED), SAM, owners=RITA)),
    "a file without owners": (1, job(branch(TEAM, dismisses_stale=True, **OWNED), SAM, owners=(*RITA, None))),
    "an owner without write access": (1, job(branch("ana sam", dismisses_stale=True, **OWNED), SAM, owners=RITA)),
    "a workflow approves": (1, job(branch(**STRICT, workflows_approve=AT))),
    "a workflow approves once": (2, job(branch(**{**STRICT, "approvals": 2}, workflows_approve=AT))),
    "a workflow is no owner": (2, job(branch(TEAM, **STRICT, **OWNED, workflows_approve=AT), owners=RITA)),
    "a workflow opens the pull request": (1, job(branch("rita", **OWNED, workflows_approve=AT), owners=RITA)),
    "a bypass of some rules": (2, job(branch(**STRICT, bypasses=(bypass("ana", "approvals"),)))),
    "two bypasses of one person": (
        1,
        job(branch(**STRICT, bypasses=(bypass("ana", "approvals"), bypass("ana ben", "last push approved")))),
    ),
    "a bypass without the permission to push": (2, job(branch(**STRICT, bypasses=(bypass("ana"),), pushers=group("ben")))),
    "only a third person can merge": (3, job(branch(TEAM, pushers=group("ana")), SAM, gate("rita"))),
    "self-review": (1, job(any_branch(TEAM), SAM)),
    "no self-review": (2, job(any_branch(TEAM), gate("sam ana", excludes="starter"))),
    "the reviewer merges and the author approves": (2, job(MAIN, gate("ana", excludes="starter"))),
    "an administrator bypasses the gate": (1, job(OPEN, gate("sam", excludes="starter", bypass=group("ana")))),
    "one person approves two gates": (1, job(OPEN, gate("ana ben"), gate("ana cho", name="second"))),
    "a gate in a file": (2, job(MAIN, gate("vic wim xia", 3), definition=MAIN)),
    "a gate on the server": (5, job(MAIN, gate("vic wim xia", 3, kept_by_server=True), definition=MAIN)),
    "a pipeline file from any branch": (1, job(MAIN, gate("vic"), definition=any_branch())),
    "content from any branch": (2, job(any_branch(), gate("vic"), definition=MAIN)),
    "a gate before a sent pipeline": (2, direct("CI server", group("a b", "ci"), gate(group("a b", "ci"), 2))),
}  # fmt: skip


@pytest.mark.parametrize("name", WORLDS)
def test_a_world_has_its_number(name):
    expected, part = WORLDS[name]
    assert numbers(part) == (expected, expected)


def test_a_person_with_two_accounts_reviews_their_own_change():
    assert numbers(job(MAIN), holders={"github:ana": "ana", "github:ben": "ana"}) == (1, 1)


def test_a_machine_account_approves_once_for_all_its_holders():
    holders = {"ci:bot": "ana ben", "github:ana": "ana", "github:ben": "ben"}
    assert numbers(job(OPEN, gate(group("bot vic", "ci"), 2)), holders={**holders, "ci:vic": "vic"}) == (2, 2)
    assert numbers(job(OPEN, gate(group("bot", "ci"), 2)), holders=holders) == (7, 0)


def test_a_deploy_key_gives_its_holder_the_bypass():
    main = branch(**STRICT, bypasses=(bypass(group("ci", "key")),))
    assert numbers(job(main, gate("ana")), holders={"key:ci": "github:ana"}) == (1, 1)
    assert numbers(job(main), holders={"key:ci": ""}) == (2, 2)


@pytest.mark.parametrize("parts", [(), (job(branch("ana", **STRICT)),), (job(OPEN, gate("a b c d e f g", 7)),)])
def test_without_a_path_of_six_people_the_number_is_at_least_seven(parts):
    count = count_people(service(*parts))
    assert (count.least, count.most, count.paths, count.fixes, count.unread) == (7, 0, [], [], ())


def test_a_path_of_seven_people_differs_from_no_path():
    assert count_people(service(job(OPEN, gate("a b c d e f g", 7)))).has_path
    assert not count_people(service(job(OPEN, gate("a b c d e f", 7)))).has_path


def test_undeclared_accounts_in_two_systems_can_be_one_person():
    count = count_people(service(job(OPEN, gate(group("vic", "ci")))))
    assert (count.least, count.most, count.unread) == (1, 2, UNDECLARED)
    assert numbers(job(OPEN, gate(group("vic", "ci"))), holders={"ci:vic": "vic"}) == (2, 2)


def test_only_gaps_that_change_the_number_are_reported():
    main = branch(group("ana ben", gap="writers"), **STRICT, bypasses=(bypass(group("", gap="bypass list")),))
    count = count_people(service(job(main), job(MAIN, name="other/deploy", unread=unread("job"))))
    assert (count.least, count.most, count.unread) == (1, 2, unread("bypass list"))


def test_gaps_that_matter_only_together_are_all_reported():
    count = count_people(service(job(MAIN), job(OPEN, gate("vic", unread=unread("gate")), unread=unread("job"))))
    assert (count.least, count.most, count.unread) == (1, 2, unread("job") + unread("gate"))


def test_unread_rules_prove_no_path():
    count = count_people(service(job(branch(unread=unread("rules"), pull_request=False))))
    assert (count.least, count.most, count.fixes, count.unread) == (1, 0, [], unread("rules"))
    assert count.paths[0].summary.startswith("Not proven: ")
