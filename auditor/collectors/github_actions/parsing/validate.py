"""Check a workflow file against the schema.

GitHub adds keys several times a year. An unknown key is therefore `unclear`, and not a reason to reject the file. See
`misspelled` and `explain_invalid_key` for the exceptions.
"""

import re

from auditor.collectors.github_actions.parsing.check_expressions import STATUS, check_expressions
from auditor.collectors.github_actions.parsing.diagnostics import Diagnostics, describe_path
from auditor.collectors.github_actions.parsing.misspelled import find_misspelled
from auditor.collectors.github_actions.parsing.scalars import NULLS, resolve
from auditor.collectors.github_actions.parsing.schema import Keys, Shape
from auditor.readers.text import yaml_mistakes
from auditor.readers.text.located import Diagnostic
from auditor.readers.text.yaml import Node
from auditor.words import clip, cut_assignment, join_quoted

_CONSTANT = re.compile(r"\$\{\{\s*'(?:[^']|'')*'\s*\}\}")
"""An expression that is allowed everywhere, because GitHub replaces it by its text."""
_WORDS = {"boolean": "`true` or `false`", "number": "a number", "word": "text", "text": "text", "null": "empty"}
_TEXT = Shape(scalars=frozenset({"text"}))
_CONTAINERS = {"map": "a mapping", "list": "a list"}
NOT_PERMISSIONS = frozenset({"administration", "members", "metadata", "secrets", "workflows"})
"""Permissions of GitHub Apps that `permissions` does not have."""
_NOT_IN_CALLS = frozenset({"deprecationMessage", "options"})
"""Keys that only the inputs of actions or of `workflow_dispatch` have."""
_RUNNER_GROUP = re.compile(r"(?:(?:org|organization|ent|enterprise)/)?[^/]+")


def validate(root: Node, shape: Shape, diagnostics: Diagnostics) -> None:
    """Add what GitHub rejects, and what is unclear, to the diagnostics."""
    _Validator(diagnostics).check(root, shape, frozenset())


def is_expression(text: str) -> bool:
    """Return whether a text contains an expression."""
    return "${{" in text


class _Validator:
    def __init__(self, diagnostics: Diagnostics) -> None:
        self.diagnostics = diagnostics
        self.seen: set[tuple[int, int]] = set()

    def check(self, node: Node, shape: Shape, contexts: frozenset[str]) -> None:
        """Check a value. `contexts`: what expressions in the value that contains it can use."""
        is_free = "any" in shape.scalars
        if is_free and not contexts:
            return
        contexts |= shape.contexts
        if node.kind == "scalar":
            self.scalar(node, _TEXT if is_free else shape, contexts)
            return
        if (id(node), id(shape)) in self.seen:
            return  # a YAML alias: its value was already checked
        self.seen.add((id(node), id(shape)))
        if is_free:
            for value in [*(node.entries or {}).values(), *(node.items or ())]:
                self.check(value, shape, contexts)
        elif node.items is not None and shape.item is not None:
            for item in node.items:
                self.check(item, shape.item, contexts)
        elif node.entries is not None and shape.mappings:
            self.mapping(node, shape.mappings, contexts)
        else:
            self.refuse_type(node, shape)

    def scalar(self, node: Node, shape: Shape, contexts: frozenset[str]) -> None:
        kind, text = resolve(node)
        if kind == "text" and (is_expression(text) or STATUS in shape.contexts):
            if contexts:
                check_expressions(node, text, contexts, self.diagnostics)
            elif not _CONSTANT.fullmatch(text):
                self.diagnostics.refuse(f"{describe_path(node.pointer)} cannot contain an expression", node)
        elif not (
            kind in shape.scalars
            or text in shape.constants
            or "text" in shape.scalars
            or ("word" in shape.scalars and text)
        ):
            self.refuse_type(node, shape)

    def refuse_type(self, node: Node, shape: Shape) -> None:
        """Refuse a value with a wrong type."""
        allowed = [f"`{word}`" for word in sorted(shape.constants)]
        allowed += [_WORDS[kind] for kind in sorted(shape.scalars)]
        allowed += [_CONTAINERS["list"]] if shape.item is not None else []
        allowed += [_CONTAINERS["map"]] if shape.mappings else []
        text = " ".join(node.text.split())[:40]
        actual = _CONTAINERS.get(node.kind) or (f"`{text}`" if resolve(node)[1] else "empty")
        if node.kind == "scalar" and text and not (shape.constants or shape.scalars):
            actual = "a single value"  # it can be a secret, as in `env: TOKEN=VALUE`
        elif node.quoted and text and shape.scalars & {"boolean", "number"}:
            actual = f"the text {actual}"
        expected = " or ".join(dict.fromkeys(allowed))
        self.diagnostics.refuse(f"{describe_path(node.pointer)} must be {expected}, not {actual}", node)

    def mapping(self, node: Node, alternatives: tuple[Keys, ...], contexts: frozenset[str]) -> None:
        assert node.entries is not None
        self.duplicates(node)
        if "<<" in node.keys:
            message = f"{describe_path(node.pointer)} uses a merge key (`<<`), which GitHub does not support"
            self.diagnostics.refuse(message, self.diagnostics.key_location(node, "<<"))
            return
        keys = _select(node, alternatives)
        has_unclear_key = False
        for key, value in node.entries.items():
            shape = keys.keys.get(key, keys.other)
            if is_expression(key):
                has_unclear_key = True
                if not contexts:
                    message = f"{describe_path(node.pointer)} cannot contain an expression as a key"
                    self.diagnostics.refuse(message, self.diagnostics.key_location(node, key))
            elif shape is not None:
                self.check(value, shape, contexts)
            else:
                has_unclear_key |= not self.unknown_key(node, key, keys, alternatives)
        if problem := find_problem(keys.name, node):
            self.diagnostics.refuse(f"{describe_path(node.pointer)} {problem}", node)
        missing = sorted(keys.required - node.entries.keys())
        if missing and not has_unclear_key:
            if len(alternatives) > 1:
                missing = sorted({key for alternative in alternatives[:2] for key in alternative.required})
            needed = join_quoted(missing, " or ")
            self.diagnostics.refuse(f"{describe_path(node.pointer)} has no {needed}", node)

    def duplicates(self, node: Node) -> None:
        """Refuse repeated keys. GitHub compares them without case."""
        repeated = list(node.duplicates)
        seen: set[str] = set()
        for key in node.entries or ():
            if key.lower() in seen:
                repeated.append((key, *node.keys[key]))
            seen.add(key.lower())
        for key, line, column in repeated:
            message = f"duplicate key `{clip(cut_assignment(key))}` in {describe_path(node.pointer)}"
            self.diagnostics.refuse(message, self.diagnostics.document.at(line=line, column=column))

    def unknown_key(self, node: Node, key: str, keys: Keys, alternatives: tuple[Keys, ...]) -> bool:
        """Add a diagnostic for a key that the schema does not contain. Return whether GitHub certainly rejects it."""
        at = self.diagnostics.key_location(node, key)
        path = describe_path(node.pointer)
        if any(key in other.keys for other in alternatives):
            main = next(iter(keys.required))
            if main in (node.entries or ()):
                self.diagnostics.refuse(f"{path} has `{main}`, so it cannot have `{key}`", at)
            return True
        misspelled = find_misspelled(key, [known for other in (keys, *alternatives) for known in other.keys])
        if misspelled:
            odd = yaml_mistakes.odd_character_hint(key)
            self.diagnostics.refuse(
                f"unknown key `{clip(cut_assignment(key))}`{odd} in {path}. Did you mean `{misspelled}`?", at
            )
            return True
        if reason := explain_invalid_key(keys.name, node, key):
            self.diagnostics.refuse(reason, at)
            return True
        self.diagnostics.unclear.append(
            Diagnostic("unknown-name", f"unknown key `{clip(cut_assignment(key))}` in {path}", at)
        )
        return False


def _select(node: Node, alternatives: tuple[Keys, ...]) -> Keys:
    """Return the alternative whose required keys a mapping has, or else the first one."""
    return next((keys for keys in alternatives if keys.required <= node.keys.keys()), alternatives[0])


def explain_invalid_key(kind: str, mapping: Node, key: str) -> str:
    """Return why GitHub rejects a key that the schema does not contain, "" if the key may be new. `kind`: the name of
    a type in `schema.yaml`."""
    path, value = describe_path(mapping.pointer), mapping.get(key)
    if key in NULLS:
        return f"{path} has an empty key"
    if kind == "scopes" and key in NOT_PERMISSIONS:
        return f"`permissions` has no `{key}`: only a GitHub App can have this permission"
    if kind == "call-input" and key in _NOT_IN_CALLS:
        return f"{path} cannot have `{key}`, because it is an input of `workflow_call`"
    if kind == "strategy" and value is not None and _is_matrix_part(value):
        return f"unknown key `{clip(cut_assignment(key))}` in {path}. Move its values to `matrix`."
    if kind == "credentials":
        return f"unknown key `{clip(cut_assignment(key))}` in {path}. Use `username` and `password`."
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
