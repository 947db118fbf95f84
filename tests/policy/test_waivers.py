"""Waivers: states, matching, soundness."""

from datetime import date

import pytest

from auditor.model.configuration import WaiverSpec
from auditor.model.place import At
from auditor.policy import waivers
from auditor.policy.fold import Failure, SubjectResult

TODAY = date(2026, 11, 24)
ROWS = [SubjectResult("o/a#p/j", "o/a", "fail"), SubjectResult("o/a#p/k", "o/a", "pass")]
SOUND = {
    "control": "f.n",
    "subject": "o/a#p/j",
    "reason": "being fixed",
    "requested_by": "ana",
    "approved_by": "ben",
    "expires": "2027-03-01",
}


def state(rows=ROWS, **changes):
    return waivers.state(WaiverSpec(**{**SOUND, **changes}), rows, TODAY, 365)


@pytest.mark.parametrize(
    ("changes", "expected"),
    [
        ({}, "in force"),
        ({"expires": "2026-12-24"}, "expires soon"),
        ({"expires": "2026-11-24"}, "expires soon"),
        ({"expires": "2026-11-23"}, "expired"),
        ({"expires": "2027-11-24"}, "in force"),
        ({"expires": "2027-11-25"}, "too long"),
        ({"expires": ""}, "incomplete"),
        ({"reason": " "}, "incomplete"),
        ({"requested_by": ""}, "incomplete"),
        ({"approved_by": ""}, "incomplete"),
        ({"approved_by": " ANA "}, "approved by its requester"),
        ({"requested_by": "Ana Roe", "approved_by": "Ana <ana.roe+audit@example.com>"}, "approved by its requester"),
        ({"requested_by": "https://github.com/ana-roe/", "approved_by": "@AnaRoe"}, "approved by its requester"),
        ({"requested_by": "ana@example.com", "approved_by": "ana@example.org"}, "in force"),
        ({"approved_by": "n/a"}, "incomplete"),
        ({"approved_by": "pending"}, "incomplete"),
        ({"approved_by": "TBC"}, "incomplete"),
        ({"reason": "TBD"}, "incomplete"),
        ({"reason": "REASON"}, "incomplete"),
        ({"requested_by": "REQUESTER"}, "incomplete"),
        ({"approved_by": "APPROVER"}, "incomplete"),
        ({"approved_by": "approver@example.com"}, "in force"),
        ({"approved_by": "approver"}, "in force"),
        ({"subject": "o/a#p/other"}, "matches nothing"),
        ({"subject": "", "subjects": ["o/a#*"]}, "in force"),
        ({"subject": "", "subjects": ["o/b#*"]}, "matches nothing"),
    ],
)
def test_states(changes, expected):
    """Each way in which a waiver is or is not sound has its own state."""
    assert state(**changes) == expected


def test_it_is_not_judged_where_its_subject_may_be_hidden():
    """A control that is not assessed, or has unknown rows, cannot say that a waiver matches nothing."""
    assert state(rows=None) == "not judged"
    assert state(rows=[SubjectResult("o/a/x.yaml", "o/a", "unknown")]) == "not judged"


def test_only_failures_are_waived():
    """A waiver covers failures; a pass stays a pass."""
    got = waivers.apply_waivers(ROWS, "design", {3: WaiverSpec(**{**SOUND, "subject": "", "subjects": ["*"]})})
    assert [(row.status, cover) for row, cover in got] == [("fail", 3), ("pass", None)]


def test_brackets_in_globs_are_letters():
    """Subjects may hold brackets; they are no character classes."""
    assert waivers.matches(WaiverSpec(control="f.n", subjects=["o/a/[x]*"]), "o/a/[x]y")
    assert not waivers.matches(WaiverSpec(control="f.n", subjects=["o/a/[x]*"]), "o/a/xy")


@pytest.mark.parametrize(
    ("authors", "accounts", "expected"),
    [
        (["renovate[bot]"], ["renovate[bot]"], True),
        (["Renovate[bot]"], ["renovate[bot]"], True),
        (["*[bot]"], ["renovate[bot]", "web-updater[bot]"], True),
        (["renovate[bot]"], ["dana", "renovate[bot]"], False),
        (["renovate[bot]"], ["dana", "?"], False),
        (["renovate[bot]"], ["renovate"], False),
        (["renovate[bot]"], ["renovateb"], False),
        (["renovate[bot]"], ["renovate-bot"], False),
        (["*"], ["renovate[bot]", "?"], None),
        (["renovate[bot]"], [], None),
        (["renovate[bot]"], None, False),
    ],
)
def test_authors(authors, accounts, expected):
    """Only a change that nobody else wrote is covered; where somebody is not known, nor is whether it is."""
    waiver = WaiverSpec(**{**SOUND, "subject": "", "authors": authors})
    wrote = {} if accounts is None else {"o/a#p/j": waivers.ChangeAccounts(accounts)}
    assert waivers.matches(waiver, "o/a#p/j", wrote) is expected
    assert waivers.matches(WaiverSpec(**{**SOUND, "subject": "other", "authors": authors}), "o/a#p/j", wrote) is False


def test_a_waiver_for_authors_needs_no_change_of_theirs():
    """A bot may rest for a month. While it is not known who wrote a change, the state is open, and nothing is waived."""
    waiver = WaiverSpec(**{**SOUND, "subject": "", "authors": ["renovate[bot]"]})
    for accounts, expected in (([], "not judged"), (["dana"], "in force"), (["renovate[bot]"], "in force")):
        assert waivers.state(waiver, ROWS, TODAY, 365, {"o/a#p/j": waivers.ChangeAccounts(accounts)}) == expected
    assert [
        cover
        for _, cover in waivers.apply_waivers(ROWS, "design", {0: waiver}, {"o/a#p/j": waivers.ChangeAccounts([])})
    ] == [None, None]
    assert waivers.name(waiver) == "f.n:* by renovate[bot]"


@pytest.mark.parametrize(
    ("keys", "aspect", "found", "is_covered"),
    [
        ({}, "design", {"items": ()}, True),
        ({}, "design", {"items": ("a",)}, False),
        ({}, "design", {"amount": 30}, False),
        ({"items": ["a"]}, "design", {"items": ("a",), "amount": 30}, False),
        ({"amount": 30}, "design", {"items": ("a",), "amount": 30}, False),
        ({"items": ["a"], "amount": 30}, "design", {"items": ("a",), "amount": 30}, True),
        ({}, "operation", {"items": ("a",)}, True),
        ({"items": ["b"]}, "operation", {"items": ("a",)}, False),
        ({"control": "audit.ran_on_schedule"}, "operation", {"items": ("a",)}, False),
        ({"subject": "", "subjects": ["o/a*"]}, "operation", {"items": ("a",)}, False),
        ({"subject": "", "authors": ["renovate[bot]"]}, "operation", {"items": ("a",)}, True),
    ],
)
def test_a_waiver_covers_only_the_items_amounts_and_events_that_it_lists(keys, aspect, found, is_covered):
    findings = [Failure("o/a#p/j", "", At(source=""), **found)]
    assert (waivers.find_uncovered(WaiverSpec(**SOUND | keys), aspect, findings) is None) == is_covered
