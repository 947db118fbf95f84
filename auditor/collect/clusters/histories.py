"""Open the histories against which the commits that run in production are checked."""

from collections import defaultdict
from collections.abc import Iterator, Mapping

from auditor.analysis.production_branches import HostedBranches, ProductionBranches
from auditor.collect.runner import EvidenceBuilder
from auditor.evidence.context import CollectContext
from auditor.model.ids import repository_of_branch


def open_histories(context: CollectContext, gathered: EvidenceBuilder) -> ProductionBranches:
    """Return the production branches. A branch that the files deploy counts too, because other controls evaluate it."""
    deployed: dict[str, set[str]] = defaultdict(set)
    for fact in gathered.facts["deployed_branch"].values():
        if fact.ref.startswith("branch "):
            deployed[fact.repository].add(fact.ref.removeprefix("branch "))
    return ProductionBranches(context, deployed, gathered.facts["change"].values(), _list_hosted(gathered, deployed))


def _list_hosted(gathered: EvidenceBuilder, deployed: Mapping[str, set[str]]) -> Iterator[HostedBranches]:
    """Yield the repositories for which GitHub has listed all production branches."""
    names: dict[str, set[str]] = defaultdict(set)
    for identity, branch in gathered.facts["branch"].items():
        if branch.production:
            names[repository_of_branch(identity)].add(branch.name)
    incomplete = {gap.path for gap in gathered.gaps if gap.kind == "branch"}
    for name, repository in gathered.facts["hosted_repository"].items():
        if name not in incomplete and (default := repository.default_branch) in names[name]:
            yield HostedBranches(name, [default, *sorted(names[name].union(deployed.get(name, ())) - {default})])
