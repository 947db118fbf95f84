"""Subjects of GitHub Actions with wildcards for the IDs of the owner and the repository."""

import json

import pytest

from tests.collectors.terraform.collecting import ROLE, collect

__all__ = ["collect"]

LIKE = ROLE.replace("gocdnext.example.com", "token.actions.githubusercontent.com").replace("StringEquals", "StringLike")


@pytest.mark.parametrize(
    ("subjects", "expected"),
    [
        (["repo:o/r:environment:prod", "repo:o@*/r@*:environment:prod"], {"o/r", "prod"}),
        (["repo:o@1/r@*:ref:refs/heads/main"], {"o/r", "refs/heads/main"}),
        (["repo:o@*/r@*:ref:refs/heads/main?"], {"o/r"}),
        (["repo:o@*/r@*:environment:prod", "repo:o/r:*"], {"o/r"}),
        (["repo:o@*/r@*:*"], {"o/r"}),
        (["repo:o@*/r@*"], set()),  # also matches the branch `x/r@1` of another repository
        (["repo:o@*/*:environment:prod"], set()),
        (["repo:o*/r@*:environment:prod"], set()),
    ],
)
def test_any_ids_after_exact_names_accept_no_further_job(collect, subjects, expected):
    [trust] = collect({"main.tf": LIKE % json.dumps(subjects)})[0].values()
    assert {value for pin in trust.pins if pin.how == "equals" for value in pin.values} == expected


def test_unknown_name_beside_any_ids_can_contain_a_wildcard(collect):
    [trust] = collect({"main.tf": 'variable "e" {}\n' + LIKE % '"repo:o@*/r@*:environment:${var.e}"'})[0].values()
    assert trust.pins is None
