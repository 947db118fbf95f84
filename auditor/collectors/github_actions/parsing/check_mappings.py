"""Find the errors in mappings that their types do not express. `kind` is the name of a type in `schema.yaml`."""

from __future__ import annotations

from auditor.collectors.github_actions.parsing.diagnostics import describe_path
from auditor.collectors.github_actions.parsing.scalars import NULLS
from auditor.readers.text.regex import compile_lazily
from auditor.readers.text.yaml import Node
from auditor.words import clip

NOT_PERMISSIONS = frozenset({"administration", "members", "metadata", "secrets", "workflows"})
"""Permissions of GitHub Apps that `permissions` does not have."""
_NOT_IN_CALLS = frozenset({"deprecationMessage", "options"})
"""Keys that only the inputs of actions or of `workflow_dispatch` have."""
_RUNNER_GROUP = compile_lazily(r"(?:(?:org|organization|ent|enterprise)/)?[^/]+")


def explain_invalid_key(kind: str, mapping: Node, key: str) -> str:
    """Return why GitHub rejects a key that the schema does not contain, "" if the key may be new."""
    path, value = describe_path(mapping.pointer), mapping.get(key)
    if key in NULLS:
        return f"{path} has an empty key"
    if kind == "scopes" and key in NOT_PERMISSIONS:
        return f"`permissions` has no `{key}`: only a GitHub App can have this permission"
    if kind == "call-input" and key in _NOT_IN_CALLS:
        return f"{path} cannot have `{key}`, because it is an input of `workflow_call`"
    if kind == "strategy" and value is not None and _is_matrix_part(value):
        return f"unknown key `{clip(key)}` in {path}. Move its values to `matrix`."
    if kind == "credentials":
        return f"unknown key `{clip(key)}` in {path}. Use `username` and `password`."
    return ""


def _is_matrix_part(node: Node) -> bool:
    """Return whether a value is a list or a mapping of lists."""
    return all(value.items is not None for value in (node.entries.values() if node.entries else [node]))


def find_problem(kind: str, mapping: Node) -> str:
    """Return what GitHub rejects in the values of a mapping, as the end of a sentence, or "". Values with expressions are
    checked only when the job starts."""
    if kind in {"container", "service-container"} and not mapping.text_at("image") and not _has_expression(mapping):
        return "has no `image`"
    group = mapping.text_at("group") if kind == "runner-group" else ""
    if group and "${{" not in group and not _RUNNER_GROUP.fullmatch(group):
        return f"has the invalid group `{clip(group)}`. Use `NAME`, `organization/NAME` or `enterprise/NAME`."
    return ""


def _has_expression(node: Node) -> bool:
    values = [*(node.entries or {}).values(), *(node.items or ())]
    return any("${{" in text for text in (node.text, *(node.entries or ()))) or any(map(_has_expression, values))
