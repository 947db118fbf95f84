"""Match facts that were renamed: a removed fact and a new one with nearly the same content."""

from collections import Counter
from collections.abc import Callable, Iterator, Mapping
from typing import Any

import msgspec

from auditor.model.evidence import KINDS, Evidence
from auditor.model.ids import container_of, prefixes
from auditor.model.record import Fact

MIN_SIMILARITY = 0.5
"""Minimum share of common values."""
MAX_PAIRS = 200_000
"""Maximum number of comparisons. After that, any new fact of the same container counts as the successor."""
EXPLANATIONS = frozenset({"at", "basis", "production_reason", "skipped_deployments", "unlisted"})
"""Fields at any depth that only show where a value comes from, or why it is missing. A difference in them is no change."""
_IGNORED_FIELDS = frozenset({"at", "origin", "name"})
"""Fields that do not identify a fact."""

type Leaves = Counter[tuple[str, str]]


def is_explanation(path: str, key: str) -> bool:
    """Return whether a difference in a field is no change. No result depends on the context of a build. `path`: that of
    the record with the field, as in `leaves`."""
    return key in EXPLANATIONS or (key == "context" and path == "builds[]")


def leaves(value: Any, path: str = "") -> Iterator[tuple[str, str]]:
    """Yield the path and text of each value, without locations and empty values."""
    if isinstance(value, dict):
        for key, item in value.items():
            if not is_explanation(path, key):
                yield from leaves(item, f"{path}.{key}" if path else key)
    elif isinstance(value, list):
        for item in value:
            yield from leaves(item, f"{path}[]")
    elif value not in (None, "", False):
        yield path, str(value)


def find_successors(old: Evidence, new: Evidence, named_now: Callable[[str], str]) -> dict[str, str]:
    """Return the ID of each removed fact -> the ID of the fact that replaces it. `named_now` returns the new ID of
    facts that are known to be the same."""
    removed: list[tuple[str, str, Fact]] = []
    added: dict[str, dict[str, Leaves]] = {}
    for kind in KINDS:
        before, after = getattr(old, kind), getattr(new, kind)
        missing = [identity for identity in before if named_now(identity) not in after]
        if missing:
            renamed = {named_now(identity) for identity in before}
            removed += [(kind, identity, before[identity]) for identity in missing]
            added[kind] = {
                new_identity: _fact_leaves(after[new_identity], new.containers)
                for new_identity in after
                if new_identity not in renamed
            }
    successors: dict[str, str] = {}
    compared = 0
    for kind, identity, fact in sorted(removed, key=lambda entry: (len(entry[1]), entry[1])):
        candidates = added[kind]
        name = find_new_id(identity, successors)
        if name not in candidates:
            compared += len(candidates)
            container = container_of(identity, old.containers)
            if compared <= MAX_PAIRS:
                name = _most_similar(_fact_leaves(fact, old.containers), container, candidates, new.containers)
            else:
                name = next((each for each in candidates if container_of(each, new.containers) == container), "")
        if name in candidates:
            successors.setdefault(identity, name)
            del candidates[name]
    return successors


def _fact_leaves(fact: Fact, containers: Mapping[str, str]) -> Leaves:
    """Return the values of a fact, without its name and the IDs of other facts, which can also be renamed."""
    plain = {key: value for key, value in msgspec.to_builtins(fact).items() if key not in _IGNORED_FIELDS}
    return Counter(leaf for leaf in leaves(plain) if "#" not in leaf[1] or not container_of(leaf[1], containers))


def find_new_id(identity: str, names: Mapping[str, str]) -> str:
    """Return the ID that follows from the innermost part with a new name. Empty if no part has one."""
    known_prefix = next((prefix for prefix in prefixes(identity) if prefix in names), None) if names else None
    return "" if known_prefix is None else names[known_prefix] + identity[len(known_prefix) :]


def _most_similar(
    values: Leaves, container: str, candidates: Mapping[str, Leaves], containers: Mapping[str, str]
) -> str:
    """Return the most similar fact in the same container. Empty if none is similar enough."""
    best_similarity, name = MIN_SIMILARITY, ""
    for candidate, candidate_values in candidates.items():
        similarity = 2 * (values & candidate_values).total() / max(1, values.total() + candidate_values.total())
        if similarity > best_similarity and container_of(candidate, containers) == container:
            best_similarity, name = similarity, candidate
    return name
