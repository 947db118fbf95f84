"""Take the required checks of a branch from its workflows if GitHub has deleted the results of its latest merges.

Check results outrank files, so no other cause of unread results is settled in this way.
"""

from collections.abc import Mapping
from typing import Any

from msgspec.structs import replace

from auditor.model.facts.hosting import Branch
from auditor.model.ids import branch_id, repository_of


def resolve_expired_checks(facts: Mapping[str, Mapping[str, Any]]) -> dict[str, Branch]:
    """Return the default branches with expired results whose workflows report all required checks, by their IDs."""
    expired = {identity: branch for identity, branch in facts["branch"].items() if branch.reports_expired}
    if not expired:
        return {}
    required: dict[str, set[str]] = {}
    for rule in facts["branch_rule"].values():
        required.setdefault(rule.branch, set()).update(check.name for check in rule.checks)
    certain: dict[str, set[str]] = {}
    for file in facts["pipeline_file"].values():
        repository = repository_of(file.pipeline)
        if file.certain_checks and file.refused == [] and (hosted := facts["hosted_repository"].get(repository)):
            certain.setdefault(branch_id(repository, hosted.default_branch), set()).update(file.certain_checks)
    return {
        identity: replace(branch, reports=sorted(names))
        for identity, branch in expired.items()
        if (names := required.get(identity)) and names <= certain.get(identity, set())
    }
