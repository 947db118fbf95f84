"""Pools of Google Cloud: whom a binding lets in, with what the providers of its pool demand."""

import pytest

from tests.collectors.terraform.collecting import collect

__all__ = ["collect"]
POOL = "principalSet://iam.googleapis.com/projects/1/locations/global/workloadIdentityPools/ci"
PROVIDER = """
resource "google_iam_workload_identity_pool_provider" "%s" {
  workload_identity_pool_id = "ci"
  attribute_mapping         = { "google.subject" = "assertion.sub", "attribute.repository" = "assertion.repository" }
  attribute_condition       = "%s"
  oidc {
    issuer_uri = "https://token.actions.githubusercontent.com"
  }
}
"""
BINDING = """
resource "google_service_account_iam_member" "m" {
  role   = "roles/iam.workloadIdentityUser"
  member = "%s"
}
"""
IN_A_POLICY = """
data "google_iam_policy" "d" {
  binding {
    role    = "roles/iam.workloadIdentityUser"
    members = ["%s"]
  }
}
resource "google_service_account_iam_policy" "m" {
  policy_data = data.google_iam_policy.d.policy_data
}
"""


def bound(collect, member, **conditions):
    """The facts of a binding, by the name of the provider, "" where there is only one."""
    text = BINDING % member + "".join(PROVIDER % (name, condition) for name, condition in conditions.items())
    facts, gaps = collect({"infra/main.tf": text}, paths=["infra"])
    return {identity.partition("_member.m")[2].removeprefix("@"): fact for identity, fact in facts.items()}, gaps


@pytest.mark.parametrize(
    ("member", "docs", "names"),
    [
        (f"{POOL}/attribute.repository/o/shop", "assertion.repository == 'o/docs'", {"shop"}),
        (f"{POOL}/attribute.repository/o/shop", "assertion.sub.startsWith('repo:o/docs:')", {"shop"}),
        (f"{POOL}/attribute.repository/o/shop", "assertion.sub.startsWith('repo:o/')", {"shop", "docs"}),
        (f"{POOL}/attribute.repository/o/shop", "assertion.repository in ['o/docs', 'o/shop']", {"shop", "docs"}),
        (
            f"{POOL.replace('Set', '')}/subject/repo:o/shop:ref:refs/heads/main",
            "assertion.repository == 'o/docs'",
            {"shop"},
        ),
    ],
)
def test_a_provider_of_other_repositories_lets_nobody_in(collect, member, docs, names):
    """No token meets two equalities that contradict each other, also where one of them is a part of the subject."""
    facts, gaps = bound(collect, member, shop="assertion.repository == 'o/shop'", docs=docs)
    assert (set(facts), gaps) == (names, [])


@pytest.mark.parametrize(
    ("docs", "is_wider"),
    [
        ("assertion.sub == 'repo:o/docs:ref:refs/heads/main'", True),
        ("assertion.sub == 'repo:o/shop:environment:test'", True),
        ("assertion.sub == 'repo:o/shop:ref:refs/heads/main'", False),
        ("false", False),
    ],
)
def test_a_whole_pool_is_as_wide_as_all_its_providers(collect, docs, is_wider):
    """Each of them lets in one run, and the member all of these."""
    facts, _ = bound(collect, f"{POOL}/*", shop="assertion.sub == 'repo:o/shop:ref:refs/heads/main'", docs=docs)
    assert {bool(fact.any_branch) and fact.pins == [] for fact in facts.values()} == {is_wider}


@pytest.mark.parametrize(
    "member",
    [
        "principalSet://iam.googleapis.com/locations/global/workforcePools/staff/group/admins",
        "principal://iam.googleapis.com/locations/global/workforcePools/staff/subject/jane@example.com",
        "principalSet://iam.googleapis.com/${google_iam_workforce_pool.staff.name}/*",
        "principal://iam.googleapis.com/projects/1/locations/global/workloadIdentityPools/shop.svc.id.goog/subject/ns/shop/sa/web",
    ],
)
def test_people_and_workloads_of_a_cluster_are_no_pipelines(collect, member):
    """Their pools take no tokens of an outside issuer of runs: nothing is found, and nothing is missing."""
    assert bound(collect, member) == ({}, [])


@pytest.mark.parametrize(
    "project", ["1", "${var.number}", "${data.google_project.this.number}", '${join("", [var.number])}']
)
@pytest.mark.parametrize(
    "binding",
    [
        BINDING,
        BINDING.replace("_member", "_binding").replace("member = ", "members = ").replace('"%s"', '["%s"]'),
        IN_A_POLICY,
    ],
)
def test_the_project_of_a_pool_decides_nothing(collect, project, binding):
    """Its number may be anything: the pool is known by its name, and the run by the subject."""
    member = f"principal://iam.googleapis.com/projects/{project}/locations/global/workloadIdentityPools/ci/subject/repo:o/shop:ref:refs/heads/main"
    facts, gaps = collect(
        {
            "infra/main.tf": 'variable "number" {}\n'
            + binding % member
            + PROVIDER % ("p", "assertion.repository_owner == 'o'")
        },
        paths=["infra"],
    )
    assert gaps == []
    assert [{pin.claim for pin in fact.pins} for fact in facts.values()] == [
        {"repository", "repository_owner", "ref", "sub"}
    ]


@pytest.mark.parametrize(
    "member",
    [
        "principalSet://iam.googleapis.com/projects/1/locations/global/workloadIdentityPools/${var.pool}/attribute.repository/o/shop",
        '${format("principalSet://%s", var.pool)}',
        "principalSet://${upper(var.pool)}",
    ],
)
def test_a_member_of_a_pool_that_is_not_known_may_be_of_any(collect, member):
    """What it asks for is unread, and so no provider here is said to let in whoever comes."""
    facts, gaps = collect(
        {
            "infra/main.tf": 'variable "pool" {}\n'
            + BINDING % member
            + PROVIDER % ("p", "assertion.repository_owner == 'o'")
        },
        paths=["infra"],
    )
    assert [fact.pins for fact in facts.values()] == [None]
    assert gaps


@pytest.mark.parametrize(
    ("pool", "path"),
    [
        ('"ci"', "ci"),
        ("var.pool", "${var.pool}"),
        ("var.pool", "ci"),
        ('"${var.pool}-ci"', "${var.pool}-ci"),
        (
            "google_iam_workload_identity_pool.p.workload_identity_pool_id",
            "${google_iam_workload_identity_pool.p.workload_identity_pool_id}",
        ),
        ("google_iam_workload_identity_pool.p.workload_identity_pool_id", "${var.pool}"),
    ],
)
def test_a_pool_is_known_by_what_is_written(collect, pool, path):
    """The same variable or resource is the same pool, whatever it is called."""
    made = (
        'variable "pool" {}\nvariable "n" {}\nresource "google_iam_workload_identity_pool" "p" {\n'
        "  workload_identity_pool_id = var.pool\n}\n"
    )
    member = f"principalSet://iam.googleapis.com/projects/${{var.n}}/locations/global/workloadIdentityPools/{path}/attribute.repository/o/shop"
    facts, gaps = collect(
        {
            "infra/main.tf": made
            + BINDING % member
            + (PROVIDER % ("p", "assertion.ref == 'refs/heads/main'")).replace('= "ci"', f"= {pool}")
        }
    )
    assert [{pin.claim for pin in fact.pins} for fact in facts.values()] == [{"repository", "ref"}]
    assert gaps == []


@pytest.mark.parametrize(
    ("condition", "claims"),
    [
        ("assertion.sub == 'repo:o/r:environment:${var.x}'", {"sub", "repository", "environment"}),
        (
            "google.subject in ['repo:o/r:environment:${var.x}', 'repo:o/r:ref:refs/heads/main']",
            {"sub", "repository", "ref", "environment"},
        ),
        (
            "assertion.repository == '${github_repository.r.full_name}' && assertion.ref == 'refs/heads/main'",
            {"repository", "ref"},
        ),
        ("assertion.repository == '${var.x}' && assertion.environment == '${var.x}'", {"repository", "environment"}),
        ("assertion.repository == '${var.x}' && assertion.repository == 'o/r'", {"repository"}),
        ("assertion.sub.startsWith('repo:${var.x}:')", {"repository"}),
        ("assertion.ref == '${var.x}'", None),
        ("assertion.sub.matches('^repo:${var.x}:.*$')", None),
        ("assertion.sub.endsWith('${var.x}')", None),
        ("assertion.repository + ':' + assertion.ref == '${var.x}:refs/heads/main'", None),
        ("'${var.x}' == 'all' || assertion.repository == 'o/r'", None),
        ("assertion.repository == 'o/r' ${var.x}", None),
    ],
)
def test_what_a_condition_asks_for_whatever_a_variable_holds(collect, condition, claims):
    """A claim that equals a text names one value, whichever; what is worked out from a text that is not known is unread."""
    facts, gaps = collect({"infra/main.tf": 'variable "x" {}\n' + PROVIDER % ("p", condition)})
    (fact,) = facts.values()
    assert (fact.pins is None) == bool(gaps)
    assert (
        None if fact.pins is None else {pin.claim for pin in fact.pins if pin.real and pin.how in {"equals", "one of"}}
    ) == claims


@pytest.mark.parametrize(
    ("subject", "claims"),
    [
        ("repo:o/shop:environment:${var.x}", {"sub", "repository", "environment"}),
        ("repo:o/shop:${var.x}", None),
        ("repo:${var.x}:environment:prod", {"sub", "repository", "environment"}),
    ],
)
def test_what_a_member_asks_for_whatever_a_variable_holds(collect, subject, claims):
    """Of a condition beside it that names the repository, neither contradicts the other."""
    member = f"{POOL.replace('Set', '')}/subject/{subject}"
    facts, _ = collect(
        {"infra/main.tf": 'variable "x" {}\n' + BINDING % member + PROVIDER % ("p", "assertion.repository == 'o/shop'")}
    )
    (fact,) = facts.values()
    assert (None if fact.pins is None else {pin.claim for pin in fact.pins}) == claims
