"""Open the histories against which the commits that run in production are checked."""

from collections import defaultdict

from auditor.analysis.production_branches import ProductionBranches
from auditor.collect.runner import EvidenceBuilder
from auditor.evidence.context import CollectContext


def open_histories(context: CollectContext, gathered: EvidenceBuilder) -> ProductionBranches:
    """Return the production branches. A branch that the files deploy counts too, because other controls evaluate it."""
    deployed: dict[str, set[str]] = defaultdict(set)
    for fact in gathered.facts["deployed_branch"].values():
        if fact.ref.startswith("branch "):
            deployed[fact.repository].add(fact.ref.removeprefix("branch "))
    return ProductionBranches(context, deployed, gathered.facts["change"].values())
