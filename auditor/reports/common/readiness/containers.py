"""The inventory of running containers, as all formats word it."""

from collections import Counter
from collections.abc import Iterable

from auditor.model.facts.containers import ContainerState
from auditor.model.readiness import ContainerRow

STATES: dict[ContainerState, str] = {
    "reviewed": "reviewed",
    "third_party": "third party",
    "differs": "differs from Git",
    "unexplained": "unexplained",
    "not_traced": "not traced",
}


def count_states(rows: Iterable[ContainerRow]) -> str:
    """Return how many rows have each state, such as `41 reviewed · 1 differs from Git`."""
    counts = Counter(row.state for row in rows)
    names = dict(STATES)
    if counts["differs"] > 1:
        names["differs"] = "differ from Git"
    return " · ".join(f"{counts[state]:,} {name}" for state, name in names.items() if counts[state])


def describe_commit(row: ContainerRow) -> str:
    """Return the commit of a row with its pull request and approvers, "" if it is unknown."""
    parts = [f"commit {row.commit[:7]} of {row.repository}"] if row.commit else []
    parts += [f"#{row.pull_request}"] if row.pull_request else []
    parts += [f"approved by {', '.join(row.approvers)}"] if row.approvers else []
    return ", ".join(parts)
