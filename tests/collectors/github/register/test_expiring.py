"""What is read before the months: deployments, rules and releases."""

import pytest

from auditor.collectors.github.texts import find_digest
from tests.collectors.github.register.reading import NOVEMBER
from tests.servers.github import compliant, deployments, releases, resolvers, rulesets
from tests.servers.github.world import Protection

DIGEST = "sha256:" + "ab" * 32


def approvals(parts):
    return [request.path.split("/")[-2] for request in parts.requests if request.path.endswith("/approvals")]


def test_approvals_are_requested_only_for_kept_runs_that_are_not_settled(short, read):
    made = short.repository
    deployments.deploy(made, "ada", "dina", "2026-03-02T09:00:00Z", state="failure")
    deployments.deploy(made, "ada", "dina", "2026-04-02T09:00:00Z")
    deployments.deploy(made, "ada", "dina", "2026-10-02T09:00:00Z")
    run = deployments.deploy(made, "dina", "dina", "2026-11-02T09:00:00Z")
    parts = read(short.world, settled_deployments=frozenset({"my-org/payouts#deployments/804"}))
    failed, old, recent = parts.of("deployments")
    assert [(one.outcome, one.approvers, one.unread.deleted) for one in (failed, old)] == [
        ("failed", None, True), ("succeeded", None, True)
    ]  # fmt: skip
    assert old.unread.reason == "GitHub deleted the approvals of the deployment on 2026-07-01, after 90 days."
    assert [(one.by, one.author, one.started) for one in recent.approvers] == [("dina", False, True)]
    assert approvals(parts) == [str(run.id)]
    assert parts.coverage("deployment approvals").start == "2026-08-26T14:30:00Z"


def test_a_settled_deployment_proves_that_a_later_one_bypassed_the_gate(short, read):
    deployments.deploy(short.repository, "ada", "dina", "2026-10-02T09:00:00Z")
    deployments.deploy(short.repository, "ada", "", "2026-11-02T09:00:00Z")
    (deployment,) = read(short.world, NOVEMBER).of("deployments")
    assert (deployment.approvers, deployment.unread) == ([], None)
    assert deployment.bypass == "started without the approval of a required reviewer"


def test_without_the_permission_for_runs_approvals_are_not_deleted(short, read):
    deployments.deploy(short.repository, "ada", "dina", "2026-11-02T09:00:00Z")
    del short.world.tokens[compliant.AUDITOR].permissions["actions"]
    coverage = read(short.world, NOVEMBER, token=compliant.AUDITOR).coverage("deployments")
    assert (coverage.start, coverage.unread.deleted) == ("", False)


def test_digests_come_from_the_release_text_and_the_payload(short, read, monkeypatch):
    made, view = short.repository, resolvers.deployment
    monkeypatch.setattr(resolvers, "deployment", lambda *one: view(*one) | {"payload": f'{{"digest":"{DIGEST}"}}'})
    releases.publish(made, "v2", "ada", "2026-11-02T08:00:00Z", body=f"ghcr.io/my-org/payouts@{DIGEST}")
    releases.publish(made, "v3-rc", "ada", "2026-11-03T08:00:00Z").prerelease = True
    releases.publish(made, "v3", "ada", "2026-11-03T08:00:00Z").published_at = None
    deployments.deploy(made, "ada", "dina", "2026-11-02T09:00:00Z")
    parts = read(short.world, NOVEMBER)
    assert [(one.tag, one.commit, one.digest) for one in parts.of("releases")] == [("v2", made.tags["v2"], DIGEST)]
    assert parts.of("deployments")[0].digest == DIGEST


def test_a_digest_must_be_the_only_one_of_an_image():
    other = "sha256:" + "cd" * 32
    texts = [f"Built {DIGEST}.", f"a@{DIGEST} b@{other}", f"app.tar.gz {DIGEST}", f"app.zip {other}\nImage: `{DIGEST}`"]
    assert [find_digest(text) for text in texts] == [DIGEST, "", "", DIGEST]


@pytest.fixture
def edited(short):
    ruleset = short.repository.rulesets[0]
    rulesets.edit(ruleset, "ada", "2026-08-10T13:00:00Z", enforcement="disabled")
    rulesets.edit(ruleset, "ada", "2026-08-11T13:00:00Z", enforcement="active")
    return short


def versions(rules):
    return [(version.since[:10], version.rule.active, version.by) for version in rules.versions]


def test_the_history_of_a_ruleset_has_each_version(edited, read):
    parts = read(edited.world)
    (rules,) = parts.of("rules")
    assert versions(rules) == [("2026-08-10", False, "ada"), ("2026-08-11", True, "ada")]
    assert rules.current == [rules.versions[-1].rule]
    assert [(rule.id, rule.approvals, rule.checks[0].app) for rule in rules.current] == [
        ("ruleset/41", 1, compliant.ACTIONS)
    ]
    assert (rules.unread.deleted, parts.coverage("rules").start) == (True, "2026-08-10T13:00:00Z")


def test_without_the_history_a_ruleset_is_known_since_its_last_update(edited, read):
    (rules,) = read(edited.world, token=compliant.AUDITOR).of("rules")
    assert versions(rules) == [("2026-08-11", True, "")]
    assert ("Administration: write" in rules.unread.hint, rules.unread.deleted) == (True, False)


def test_a_version_that_selected_another_branch_was_not_active(short, read):
    ruleset = short.repository.rulesets[0]
    before = ruleset.conditions
    other = {"ref_name": {"include": ["refs/heads/master"], "exclude": []}}
    rulesets.edit(ruleset, "ada", "2026-11-02T13:00:00Z", conditions=other)
    rulesets.edit(ruleset, "ada", "2026-11-03T13:00:00Z", conditions=before)
    assert [active for _, active, _ in versions(read(short.world, NOVEMBER).of("rules")[0])] == [False, True]


def test_classic_protection_is_known_only_for_today(short, read):
    short.repository.protections.append(Protection("main", approvals=2))
    parts = read(short.world)
    (rules,) = parts.of("rules")
    assert [(rule.id, rule.approvals) for rule in rules.current] == [("classic", 2), ("ruleset/41", 1)]
    assert versions(rules) == [("2025-10-01", True, "")]
    assert parts.coverage("rules").start == short.world.now


def test_a_ruleset_of_the_organization_applies_while_it_selects_the_repository(short, read):
    ruleset = short.repository.rulesets.pop()
    short.world.organizations["my-org"].rulesets.append(ruleset)
    for day, names in (("02", ["other"]), ("03", ["pay*"])):
        conditions = ruleset.conditions | {"repository_name": {"include": names, "exclude": []}}
        rulesets.edit(ruleset, "ada", f"2026-11-{day}T13:00:00Z", conditions=conditions)
    (rules,) = read(short.world, NOVEMBER).of("rules")
    assert versions(rules) == [("2026-11-02", False, "ada"), ("2026-11-03", True, "ada")]
