"""Former names of repositories, clusters and namespaces (`store.renamed` in `auditor.yaml`)."""

from collections.abc import Mapping


def resolve_renames(names: Mapping[str, str]) -> dict[str, str]:
    """Follow each former name to the current one. Names that refer to each other in a circle are ignored."""
    resolved = {}
    for old in names:
        chain = [old]
        while (new := names.get(chain[-1])) is not None and new not in chain:
            chain.append(new)
        if new is None:
            resolved[old] = chain[-1]
    return resolved
