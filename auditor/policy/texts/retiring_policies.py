"""Announce that Kyverno plans to stop executing the kinds of policy that protect production."""

from auditor.model.evidence import Evidence
from auditor.model.ids import parent_of
from auditor.words import join_words, shorten_list

# upstream: kyverno/kyverno config/crds, up to 1.19
_SUCCESSORS = {
    "ClusterPolicy": ("an ImageValidatingPolicy", "a ValidatingPolicy"),
    "Policy": ("a NamespacedImageValidatingPolicy", "a NamespacedValidatingPolicy"),
}
"""Kind -> what replaces its rules that verify images, and its rules that reject workloads."""


def announce_retirement(evidence: Evidence) -> list[str]:
    """Return one notice for all such policies that verify production's images or reject its workloads, or none."""
    kinds, names = set[str](), dict[str, set[str]]()
    for facts in (evidence, evidence.live):
        rejecting = {parent_of(rule) for each in facts.workload_refusal.values() for rule in each.refused_by}
        for identity, policy in facts.admission_policy.items():
            if policy.engine != "kyverno" or policy.kind not in _SUCCESSORS or policy.defects:
                continue
            uses = policy.verifies and policy.reaches_production is not False, identity in rejecting
            for successor, is_used in zip(_SUCCESSORS[policy.kind], uses, strict=True):
                if is_used:
                    kinds.add(policy.kind)
                    names.setdefault(successor, set()).add(f"`{policy.name}`")
    if not names:
        return []
    edits = ", and ".join(
        f"{shorten_list(sorted(policies), 1)} with {kind}" for kind, policies in sorted(names.items())
    )
    return [f"Kyverno plans to stop executing {join_words(sorted(kinds))} in 1.20. Replace {edits}."]
