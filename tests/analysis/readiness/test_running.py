"""Each service states what it runs, and claims no more than the evidence shows."""

import pytest
from msgspec.structs import replace

from tests import auditing

CHANGE = "my-org/pay@main/b62014981129"
PAY = "Runs commit b620149 of `main`, "


def running(evidence):
    return {row.name: row.running for row in auditing.judge(evidence).readiness.services if row.running}


def test_the_demo_shows_what_runs():
    assert running(auditing.demo()) == {
        "my-org/orders": ["Runs commit 44c9815 of `main`, approved in #3."],
        "my-org/pay": [f"{PAY}approved in #12."],
    }


@pytest.mark.parametrize(
    ("fields", "text"),
    [
        ({"approvals": []}, "merged in #12 without an independent approval."),
        ({"approvals": None}, "merged in #12, approval unknown."),
        ({"entered": None}, "approval unknown."),
        ({"entered": "push"}, "pushed without a pull request."),
        ({"entered_with": "my-org/pay@main/765f27e5279e"}, "an intermediate commit of #12."),
    ],
)
def test_only_an_approved_commit_is_called_approved(fields, text):
    evidence = auditing.demo()
    changes = {**evidence.change, CHANGE: replace(evidence.change[CHANGE], **fields)}
    assert running(replace(evidence, change=changes))["my-org/pay"] == [PAY + text]
