"""If each team has its own admission policy, a namespace is compared only with the policies that can apply to it."""

import copy

import pytest

from auditor.collectors.kubernetes.admission.rules import AdmissionRule
from auditor.collectors.kubernetes.kyverno import verify_images_rules
from tests.cli.clusters.running_clusters import (
    clusters,  # noqa: F401 (fixture)
    named,
    protected,
    report_of,
    running,
    subjects,
)

# ruff: noqa: F811

OPTIONS = ("--context", "prod-us", "--control", "signatures.admission_policy")


def selecting(name):
    return {"namespaceSelector": {"matchLabels": {"kubernetes.io/metadata.name": name}}}


def listing(*names):
    return {"namespaces": list(names)}


def cluster(**teams):
    """Return a cluster in which each team has a namespace and an image, and a policy with these filters."""
    objects = protected()
    original = named(objects, "require-signed-images")
    objects = [each for each in objects if each is not original and each["metadata"]["name"] != "require-attestations"]
    for team, filters in teams.items():
        policy = copy.deepcopy(original)
        policy["metadata"]["name"] = team
        [rule] = policy["spec"]["rules"]
        rule["name"] = team
        rule["match"] = {"any": [{"resources": {"kinds": ["Pod"], **each}} for each in filters]}
        rule["verifyImages"][0]["imageReferences"] = [f"ghcr.io/{team}/*"]
        objects += [*running(**{f"{team}__web": f"ghcr.io/{team}/web:1"}), policy]
    return objects


@pytest.mark.parametrize("limit_to", [listing, selecting])
def test_a_policy_is_not_evaluated_for_the_namespace_of_another_team(auditor, clusters, monkeypatch, limit_to):
    evaluated, rule_matches = set(), verify_images_rules.rule_matches

    def record(rule, view, *others):
        evaluated.add((rule.text_at("name"), view.name))
        return rule_matches(rule, view, *others)

    monkeypatch.setattr(verify_images_rules, "rule_matches", record)
    teams = ("cart", "mail", "pay")
    clusters("prod-us", cluster(**{team: [limit_to(team)] for team in teams}))
    report_of(auditor, *OPTIONS)
    assert {pair for pair in evaluated if set(pair) <= set(teams)} == {(team, team) for team in teams}


def test_the_results_are_those_of_a_comparison_with_all_policies(auditor, clusters, monkeypatch):
    teams = {
        "cart": [listing("other"), selecting("cart")],
        "mail": [listing("other", "ma*")],
        "pay": [listing("other"), {"namespaceSelector": {"matchLabels": {"team": "pay"}}}],
        "shop": [listing("misspelled")],
    }
    objects = cluster(**teams)
    next(each for each in objects if each["metadata"] == {"name": "pay"})["metadata"]["labels"] = {"team": "pay"}
    clusters("prod-us", objects)
    report = report_of(auditor, *OPTIONS)
    passed = {subject.partition("|")[0] for _, subject in subjects(report, "pass")}
    assert passed == {"prod-us/cart", "prod-us/mail", "prod-us/pay"}
    assert "`misspelled`, not `shop`" in str(report["results"])
    monkeypatch.setattr(AdmissionRule, "may_apply_in", lambda *_: True)
    assert report_of(auditor, *OPTIONS)["results"] == report["results"]
