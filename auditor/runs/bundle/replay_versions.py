"""Keep the runs of earlier versions verifiable, although this version reads more from the same API responses.

`auditor verify` *replays* a stored run: it reads the recorded responses again with today's collectors, and compares the
facts with the stored evidence (`replay`). A fact that the version of the run did not read yet must not count as a
difference. For example, evidence from a version without the fact type `team` has no teams, but the replay can.

This module lists such fact types (*kinds*) and fields, and removes other such data from the replayed facts. If you add
a fact type or field that a server provides, add it to `LATER_KINDS` or `LATER_FIELDS`.
"""

from msgspec import UNSET
from msgspec.structs import replace

from auditor.collect import job_settings
from auditor.collect.runner import EvidenceBuilder
from auditor.model.evidence import Evidence
from auditor.model.gap import Gap

LATER_KINDS = frozenset(
    {
        "deployment",
        "deployment_record",
        "environment_refs",
        "ref_rules",
        "repository_access",
        "team",
        *job_settings.KINDS,
    }
)
"""Fact types that earlier versions did not read."""
_ACCESS_FIELDS = frozenset(
    {
        "branch_rule.restricts_pushes",
        "branch_rule.pushers",
        "branch_rule.required_teams",
        "branch.possible_bypasses",
        "environment.refs",
    }
)
"""Fields that versions without the fact type `repository_access` did not read."""
LATER_FIELDS = frozenset(
    {
        ("image_signature", "run"),
        ("image_attestation", "run"),
        ("image_attestation", "other_commits"),
        ("branch", "questions"),
        ("ref_rules", "questions"),
        ("branch_rule", "inherited_from"),
        ("branch", "read_only_token"),
        ("hosted_repository", "visibility"),
        ("hosted_repository", "closed_to"),
        ("hosted_repository", "plan"),
        ("stored_names", "environments"),
    }
)
"""Fields that are empty in the evidence of earlier versions. No built-in control reads them."""


def is_newer_than_run(name: str, evidence: Evidence) -> bool:
    """Return whether the version of the run did not read a fact type yet. `name` is `TYPE` or `TYPE.FIELD`."""
    kind = "repository_access" if name in _ACCESS_FIELDS else name.partition(".")[0]
    return kind in LATER_KINDS and kind not in evidence.readable and not getattr(evidence, kind)


def is_former_gap(gap: Gap) -> bool:
    """Return whether only earlier versions reported this gap."""
    return gap.reason.startswith("GitHub keeps records of bypassed rules for one month")


def remove_later_deployment_records(replayed: EvidenceBuilder, evidence: Evidence) -> None:
    """Remove the deployment records if the run did not read any. They would add repositories whose accounts are read."""
    if is_newer_than_run("deployment_record", evidence):
        for identity in list(replayed.facts["deployment_record"]):
            replayed.facts["deployment_record"].discard(identity)


def remove_later_fields(replayed: EvidenceBuilder, evidence: Evidence) -> None:
    """Remove the values from the replayed facts that the version of the run did not store."""
    _remove_times_of_secrets(replayed, evidence)
    _remove_sends(replayed, evidence)


def _remove_times_of_secrets(replayed: EvidenceBuilder, evidence: Evidence) -> None:
    """Remove the times at which secrets were updated. Earlier versions kept them only if the scope has leavers."""
    for identity, stored in evidence.stored_names.items():
        fact = replayed.facts["stored_names"].get(identity)
        if fact is None or evidence.scope.has_leavers:
            continue
        if all(secret.updated is UNSET for secret in stored.names):
            names = [replace(secret, updated=UNSET) for secret in fact.names]
            replayed.replace_facts([(identity, replace(fact, names=names))])


def _remove_sends(replayed: EvidenceBuilder, evidence: Evidence) -> None:
    """Remove the field `sends` from the settings of GitHub Actions. Earlier versions stated an assumption instead."""
    for identity, stored in evidence.actions_setting.items():
        if stored.sends is UNSET and (fact := replayed.facts["actions_setting"].get(identity)):
            replayed.replace_facts([(identity, replace(fact, sends=UNSET))])
