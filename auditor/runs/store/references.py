"""The contents that a run refers to by hash: documents, policies, configuration, API responses, and their parts."""

from collections.abc import Callable, Collection, Iterable

import msgspec

from auditor.model.run import ResponseReference, Run, Tree
from auditor.runs.store import Store
from auditor.runs.store.contents import content_path


def text_names(run: Run) -> list[str]:
    """Return the contents that refer to no others."""
    return [run.policies, *filter(None, [run.configuration, run.causes])]


def tree_names(run: Run) -> list[str]:
    """Return the contents that describe how to assemble the evidence and the report."""
    return [run.evidence.tree, run.report.tree]


def response_index(run: Run) -> list[str]:
    """Return the index of the API responses. Empty if there are none."""
    return [run.answers] if run.answers else []


def names_in_tree(data: bytes) -> list[str]:
    """Return the parts of a document."""
    tree = msgspec.json.decode(data, type=Tree)
    return [*tree.members.values(), *tree.pieces.values()]


def names_in_index(data: bytes) -> list[str]:
    """Return the groups of API responses."""
    return list(msgspec.json.decode(data, type=dict[str, str]).values())


def names_in_group(data: bytes) -> list[str]:
    """Return the contents of API responses."""
    return [response.body for response in msgspec.json.decode(data, type=dict[str, ResponseReference]).values()]


def _referenced_names(
    store: Store, month: str, names: Iterable[str], parse_names: Callable[[bytes], list[str]]
) -> list[str]:
    return [name for data in store.contents(month, names) for name in parse_names(data)]


def response_names(store: Store, month: str, indexes: Collection[str]) -> set[str]:
    """Return these indexes of API responses, with their groups and responses. Raises StoreError and MsgspecError."""
    groups = set(_referenced_names(store, month, indexes, names_in_index))
    return {*indexes, *groups, *_referenced_names(store, month, groups, names_in_group)}


def referenced_names(store: Store, run: Run) -> set[str]:
    """Return all contents that a run needs. Raises StoreError and MsgspecError."""
    return {
        *text_names(run),
        *tree_names(run),
        *_referenced_names(store, run.month, tree_names(run), names_in_tree),
        *response_names(store, run.month, response_index(run)),
    }


def referenced_paths(store: Store, run: Run) -> set[str]:
    """Return the paths of all contents that a run needs. Raises StoreError and MsgspecError."""
    return {content_path(run.month, name) for name in referenced_names(store, run)}
