"""The step from format 2 to format 3: remove the fields that facts no longer have."""

from typing import Any

REMOVED_FIELDS = {
    "gate.overrides": "quorum_override",
    "hosted_repository.has_pipelines": "repository.has_pipelines",
}
"""Each removed field -> what a policy reads instead. Its gaps stay, because reports refer to gaps by their position."""


def remove_fields(evidence: dict[str, Any]) -> None:
    """Remove the fields from the facts of files and of live systems."""
    for name in REMOVED_FIELDS:
        kind, field = name.split(".")
        for facts in (evidence, evidence.get("live", {})):
            for fact in facts.get(kind, {}).values():
                fact.pop(field, None)
