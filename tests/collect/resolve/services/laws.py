"""Missing evidence only widens the interval of a service."""

from auditor.model import Evidence, Gap
from tests.collect.resolve.services.organization import count_again

KINDS = (
    "branch", "branch_rule", "bypass", "ci_server", "cluster_user", "code_owners", "deployed_branch", "environment",
    "federation_trust", "gate", "hosted_code_owners", "hosted_repository", "job", "pipeline", "quorum_override",
    "repository", "repository_access", "server_gate", "server_group", "server_project", "team",
    "environment_refs", "ref_rules", "workload", "available_runners", "deploy_keys", "installed_apps", "stored_names",
    "actions_setting",
)  # fmt: skip
"""Fact types that the count reads."""


def check_lost_facts(evidence: Evidence) -> None:
    """Replace each fact by a gap. `least` must not rise, `most` must not fall, and no service may disappear."""
    before, _ = count_again(evidence)
    assert before
    for kind in KINDS:
        facts = dict(getattr(evidence, kind))
        for identity, fact in facts.items():
            gap = Gap(kind, identity, "It was lost.", "test.unread", source=fact.at.source)
            remaining = {other: value for other, value in facts.items() if other != identity}
            after, gaps = count_again(evidence, gaps=[*evidence.gaps, gap], **{kind: remaining})
            for name, service in before.items():
                if name not in after:
                    assert any(gap.kind == "service" and gap.path == name for gap in gaps), (kind, identity)
                    continue
                if not service.paths:  # its number is unknown, and unread writers are assumed to be enough
                    continue
                assert after[name].least <= service.least, (kind, identity)
                assert not after[name].most or 0 < service.most <= after[name].most, (kind, identity)
