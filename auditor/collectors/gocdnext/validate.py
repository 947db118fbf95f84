"""Check a document against the schema. Each unknown key, duplicate key and wrong type is one diagnostic.

`build` reads wrong values as far as possible, so a diagnostic never hides a value.
"""

from auditor.collectors.gocdnext import scalars
from auditor.collectors.gocdnext.pipeline import UNCLEAR
from auditor.collectors.gocdnext.schema import Either, KeyedMap, ListOf, MapOf, Shape
from auditor.model.place import At
from auditor.readers.text import yaml_mistakes
from auditor.readers.text.located import Diagnostic, key_position, position, position_of
from auditor.readers.text.scalars import resolve_tag
from auditor.readers.text.yaml import Node
from auditor.words import clip, cut_assignment

_WORDS = {
    "text": "a string",
    "integer": "an integer",
    "number": "a number",
    "boolean": "true or false",
    "list": "a list",
    "map": "a mapping",
    "scalar": "a single value",
}
_TYPED = {"integer": scalars.integer, "number": scalars.number, "boolean": scalars.boolean}


def validate(root: Node, level: KeyedMap, *, may_be_newer: bool = False) -> tuple[list[Diagnostic], list[Diagnostic]]:
    """Return the errors for which gocdnext rejects a document, and what it ignores without a message.

    `may_be_newer`: whether the server may support keys that the schema lacks.
    """
    validator = _Validator(may_be_newer=may_be_newer)
    validator.value(root, level, "", "")
    return validator.refused, validator.ignored


class _Validator:
    def __init__(self, *, may_be_newer: bool) -> None:
        self.may_be_newer = may_be_newer
        self.refused: list[Diagnostic] = []
        self.ignored: list[Diagnostic] = []
        self.seen: set[tuple[int, int]] = set()

    def value(self, node: Node, shape: Shape, path: str, job: str) -> None:
        """Check a value. `path` is its path, "" for a job or the file; `job` is the name of the job that contains it,
        or ""."""
        if node.entries is not None or node.items is not None:
            if (pair := (id(node), id(shape))) in self.seen:
                return  # a YAML alias: its value was already checked
            self.seen.add(pair)
        elif shape == "text" and node.tag == "str":
            return
        if type(shape) is Either:
            chosen = {"scalar": shape.scalar, "list": shape.list, "map": shape.map}[node.kind]
            if chosen is None and not node.is_null:
                allowed = " or ".join(
                    _WORDS[name] for name in ("scalar", "list", "map") if getattr(shape, name) is not None
                )
                self.refuse("wrong-shape", path, f"must be {allowed}, not {_WORDS[node.kind]}", node, job)
            elif chosen is not None:
                self.value(node, chosen, path, job)
        elif type(shape) is KeyedMap:
            self.level(node, shape, path, job)
        elif type(shape) is MapOf:
            self.mapping(node, shape, path, job)
        elif type(shape) is ListOf:
            self.sequence(node, shape, path, job)
        else:
            assert isinstance(shape, str)
            self.scalar(node, shape, path, job)

    def scalar(self, node: Node, shape: str, path: str, job: str) -> None:
        if shape == "any" or node.is_null:
            return
        if node.kind != "scalar":
            self.refuse("wrong-shape", path, f"must be {_WORDS[shape]}, not {_WORDS[node.kind]}", node, job)
        elif not node.quoted and node.tag in {"int", "float", "bool"} and resolve_tag(node.text) == "str":
            self.refuse("wrong-type", path, f"has the tag {node.tag}, but its value has another type", node, job)
        elif shape in _TYPED and _TYPED[shape](node) is None:
            self.refuse("wrong-type", path, f"must be {_WORDS[shape]}{', unquoted' if node.quoted else ''}", node, job)

    def sequence(self, node: Node, shape: ListOf, path: str, job: str) -> None:
        if node.is_null:
            return
        if node.items is None:
            self.refuse("wrong-shape", path, f"must be a list, not {_WORDS[node.kind]}", node, job)
            return
        for index, item in enumerate(node.items):
            if item.tag == "null":
                message = f"an empty item in `{path}` is ignored"
                self.ignored.append(_diagnostic("empty-item", job, message, position_of(item)))
            elif not (shape.item == "text" and item.tag == "str" and item.text):
                self.value(item, shape.item, f"{path}[{index}]", job)

    def mapping(self, node: Node, shape: MapOf, path: str, job: str) -> None:
        if not self.is_map(node, path, job):
            return
        self.duplicates(node, path, job, lenient=False)
        jobs = path == "jobs" and not job
        for key, value in node.pairs():
            if key == "<<":
                self.refuse("bad-merge", path, "has a `<<` that does not merge a mapping", value, job)
            elif jobs:
                self.value(value, shape.value, "", key)
            elif not (shape.value == "text" and value.tag == "str" and value.text):
                self.value(value, shape.value, f"{path}.{key}", job)

    def level(self, node: Node, shape: KeyedMap, path: str, job: str) -> None:
        if not self.is_map(node, path, job):
            return
        self.duplicates(node, path, job, lenient=shape.lenient)
        # upstream: klinux/gocdnext server/pkg/parser/schema.go, up to 0.93
        if shape.lenient and "<<" in node.keys and "<<" not in (node.entries or {}):
            message = f"{_describe_value(path, job)} does not support `<<`: write its keys without it"
            self.refused.append(_diagnostic("merged", job, message, key_position(node, "<<")))
        for key, value in node.pairs():
            if key not in shape.keys:
                correction = f"; use `{shape.corrections[key]}`" if key in shape.corrections else ""
                hint = yaml_mistakes.odd_character_hint(key)
                is_mistake = correction or hint or key == "<<" or key.startswith(shape.rejected)
                code = UNCLEAR if self.may_be_newer and not is_mistake else "unknown-key"
                message = f"unknown key `{clip(cut_assignment(key))}`{hint} in {_describe_value(path, job)}{correction}"
                self.refused.append(_diagnostic(code, job, message, key_position(node, key)))
            elif not (shape.keys[key] == "text" and value.tag == "str" and value.text):
                self.value(value, shape.keys[key], f"{path}.{key}" if path else key, job)

    def is_map(self, node: Node, path: str, job: str) -> bool:
        if node.entries is None and not node.is_null:
            self.refuse("wrong-shape", path, f"must be a mapping, not {_WORDS[node.kind]}", node, job)
        return node.entries is not None

    def duplicates(self, node: Node, path: str, job: str, *, lenient: bool) -> None:
        for key, line, column in node.duplicates:
            at = position(line, column, key_position(node, key).pointer)
            message = f"duplicate key `{clip(cut_assignment(key))}` in {_describe_value(path, job)}"
            if lenient:
                self.ignored.append(_diagnostic("duplicate-key", job, f"{message}: only the last one is used", at))
            else:
                self.refused.append(_diagnostic("duplicate-key", job, message, at))

    def refuse(self, code: str, path: str, problem: str, node: Node, job: str) -> None:
        self.refused.append(_diagnostic(code, job, f"{_describe_value(path, job)} {problem}", position_of(node)))


def _describe_value(path: str, job: str) -> str:
    """Return how messages refer to a value."""
    return f"`{path}`" if path else "the job" if job else "the pipeline"


def _diagnostic(code: str, job: str, message: str, at: At) -> Diagnostic:
    """Return a diagnostic whose message begins with the name of the job, if there is one."""
    return Diagnostic(code, f'job "{job}": {message}' if job else message, at)
