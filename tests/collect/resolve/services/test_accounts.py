"""Accounts and groups whose members were not read."""

from auditor.analysis.people.words import join_alternatives
from tests.collect.resolve.services.organization import PAY, collect, github, interval, pipeline

DENIED = {"status": 403, "body": {"message": "Resource not accessible by integration"}}


def test_a_declared_address_is_not_a_second_account_on_github(tmp_path):
    answers = github() | {f"GET /repos/{PAY}/collaborators?per_page=100": DENIED}
    people = {"ana": ["ana", "ana@example.com", "oidc:ana"]}
    assert interval(collect(tmp_path, pipeline(), answers, people=people)) == (2, 2)


def test_groups_of_the_same_type_share_their_description():
    assert join_alternatives(["a member of `a`", "a member of `b`", "a member of `c`"]) == "a member of `a`, `b` or `c`"
    assert join_alternatives(["a member of `a`", "`ben`"]) == "a member of `a` or `ben`"
