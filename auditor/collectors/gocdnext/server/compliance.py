"""Decide whether a compliance policy of the server puts an approval gate before all jobs of every pipeline file."""
# upstream: klinux/gocdnext server/pkg/compliance/merge.go, up to 0.93

from __future__ import annotations

from auditor.collectors.gocdnext.server.admin import Admin
from auditor.collectors.gocdnext.server.definitions import POLICY_PREFIX, Definition
from auditor.collectors.gocdnext.server.missing import Missing
from auditor.collectors.gocdnext.server.records import Policy
from auditor.readers.http.client import RETRY_HINT
from auditor.readers.text.yaml import TextError, parse


def is_enforced(gate: str, definition: Definition, admin: Admin) -> bool:
    """Return whether no file can remove a gate or add a job before it. Raises Missing.

    The server rejects files that use the prefix of policies. A policy with `position_before` or `position_after` is
    placed next to a stage of the file, so the file can add an earlier stage.
    """
    if not gate.startswith(POLICY_PREFIX) or gate not in definition.pipeline.jobs:
        return False
    if any(not job.name.startswith(POLICY_PREFIX) for job in definition.order.jobs_before(gate)):
        return False
    stage = definition.pipeline.jobs[gate].stage
    policies = [(policy, _stages(policy)) for policy in admin.policies()]
    if stage is None or not any(stage.text in stages for _, stages in policies):
        raise Missing(f"No enabled compliance policy of gocdnext contains the gate `{gate}`.", RETRY_HINT)
    return _comes_first(stage.text, policies, frozenset())


def _comes_first(stage: str, policies: list[tuple[Policy, set[str]]], seen: frozenset[str]) -> bool:
    """Return whether a stage precedes all stages of a file, whatever their names are."""
    if not stage.startswith(POLICY_PREFIX):
        return False
    return stage in seen or all(
        _comes_first(anchor, policies, seen | {stage})
        for policy, stages in policies
        if stage in stages and policy.mode != "override"
        for anchor in (policy.position_before, policy.position_after)
        if anchor
    )


def _stages(policy: Policy) -> set[str]:
    try:
        lists = [tree.get("stages") for tree in parse(policy.config_yaml.encode(errors="replace"))]
    except TextError as error:
        raise Missing(f"Compliance policy `{policy.name}` could not be read: {error.message}.") from None
    return {stage.text for stages in lists[:1] if stages is not None for stage in stages.children()}
