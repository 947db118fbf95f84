"""Find the fields of facts, and of nested records, that a policy reads.

A misspelled field is undefined in Rego: the control would pass every resource, and no engine reports an error.
"""

import functools
import re
import types
from collections.abc import Iterator, Mapping
from typing import Annotated, Any, NamedTuple, Union, get_args, get_origin

import msgspec

from auditor.model.evidence import KINDS, Evidence

_MAX_ARGUMENTS = 16
_INDEX = r"\[(?:[^\[\]]|\[[^\[\]]*\])*\]"
_CHAIN = rf"[a-z_]\w*(?:\.[A-Za-z_]\w*|{_INDEX})*"
_ITERATION = re.compile(rf"\b(?:some|every)\s+(?:\w+\s*,\s*)?(\w+)\s+in\s+({_CHAIN})(?![\w(])")
_ASSIGNMENT = re.compile(rf"(?<![\w.])(\w+)\s*:=\s*({_CHAIN})[ \t]*(?=$|[}};#|])", re.MULTILINE)
_REFERENCE = re.compile(rf"(?<![\w.\"]){_CHAIN}(?!\w*\()")
_STEP = re.compile(rf"\.([A-Za-z_]\w*)|({_INDEX})")
_QUOTED_FIELD = re.compile(r'(?<=[\w\]])\["([A-Za-z_]\w*)"\]')
_FIELD_WITH_DEFAULT = re.compile(rf'(\bobject\.get\(\s*{_CHAIN}),[ \t]*"([A-Za-z_]\w*)"')
_CALL = re.compile(r"(?<![\w.])(\w+)\((?=([^()]*)(\)?))")
_DATA_PATH = re.compile(r"\bdata(?:\.\w+)+")
_RULE = re.compile(r"^(?=[a-z_])", re.MULTILINE)
_STRING = re.compile(r'"(?:[^"\\\n]|\\.)*"|`[^`]*`')
_COMMENT = re.compile(r"#.*")


class FieldRead(NamedTuple):
    """An access to a field of a record. `exists`: whether the record has this field."""

    record: type[msgspec.Struct]
    field: str
    line: int
    exists: bool

    @property
    def can_be_null(self) -> bool:
        """Return whether the field can be `null`."""
        return any(each.name == self.field and _allows_none(each.type) for each in msgspec.structs.fields(self.record))


def read_fields(source: str) -> Iterator[FieldRead]:
    """Yield the fields that a module reads, as `job.name`, `job["name"]` or `object.get(job, "name", "")`. Each rule is
    read separately, because variables are valid in one rule only."""
    rules = _RULE.split(_simplify(source))
    line = 1
    for rule, names in zip(rules, _types_by_rule(rules), strict=True):
        yield from _fields_of_rule(rule, line, names)
        line += rule.count("\n")


def find_accesses(source: str, field: str) -> Iterator[int]:
    """Yield the lines that read a field of this name from any value. Rules and parameters below `data` do not count."""
    for number, line in enumerate(_simplify(source).split("\n"), start=1):
        if re.search(rf"\.{field}\b", _DATA_PATH.sub("", line)) and not line.startswith("package "):
            yield number


def _simplify(source: str) -> str:
    """Return a module without strings and comments, in which each access to a field has the form `job.name`."""
    text = _FIELD_WITH_DEFAULT.sub(r"\1.\2", _QUOTED_FIELD.sub(r".\1", source))
    return _COMMENT.sub("", _STRING.sub(lambda match: re.sub(r"[^\n]", "_", match[0]), text))


def _types_by_rule(rules: list[str]) -> list[Mapping[str, Any]]:
    """Return the types of the variables in each rule. A parameter of a function has a type if all calls in the module
    pass this type."""
    variables = [_variable_types(rule, {}) for rule in rules]
    heads = {number: head for number, rule in enumerate(rules) if (head := _CALL.match(rule))}
    for _ in range(3 if heads else 0):  # functions call other functions
        passed: dict[tuple[str, int], set[Any]] = {}
        for rule, names in zip(rules, variables, strict=True):
            for call in _CALL.finditer(rule, 1):  # without the head
                for position, argument in enumerate(_arguments(call)):
                    kind = _follow(argument, names)[0] if _REFERENCE.fullmatch(argument) else None
                    passed.setdefault((call[1], position), set()).add(kind)
        for number, head in heads.items():
            candidates = {
                name: passed.get((head[1], position), set()) for position, name in enumerate(_arguments(head))
            }
            variables[number] = _variable_types(rules[number], _unambiguous(candidates))
    return variables


def _arguments(call: re.Match[str]) -> list[str]:
    """Return the arguments of a call. If it contains other calls or literals with commas, all of them are ""."""
    arguments = [argument.strip() for argument in call[2].split(",")]
    is_plain = call[3] and not any(each.count("[") != each.count("]") or "{" in each for each in arguments)
    return arguments if is_plain else [""] * _MAX_ARGUMENTS


def _unambiguous(candidates: Mapping[str, set[Any]]) -> dict[str, Any]:
    """Return the type of each name that has exactly one known type."""
    return {name: next(iter(kinds)) for name, kinds in candidates.items() if len(kinds) == 1 and None not in kinds}


def _fields_of_rule(rule: str, line: int, names: Mapping[str, Any]) -> Iterator[FieldRead]:
    for reference in _REFERENCE.finditer(rule):
        number = line + rule.count("\n", 0, reference.start())
        for record, field, exists in _follow(reference[0], names)[1]:
            yield FieldRead(record, field, number, exists)


def _variable_types(rule: str, parameters: Mapping[str, Any]) -> Mapping[str, Any]:
    """Return the type of each variable in a rule. Variables with an unknown or ambiguous type are missing."""
    definitions = [(name, chain, True) for name, chain in _ITERATION.findall(rule)]
    definitions += [(name, chain, False) for name, chain in _ASSIGNMENT.findall(rule)]
    variables = dict(parameters)
    for _ in range(4):  # the type of a variable can depend on other variables
        candidates = {name: {kind} for name, kind in parameters.items()}
        for name, chain, element in definitions:
            kind = _follow(chain, variables)[0]
            candidates.setdefault(name, set()).add(_element_type(kind) if element else kind)
        latest = _unambiguous(candidates)
        if latest == variables:
            break
        variables = latest
    return variables


def _follow(chain: str, names: Mapping[str, Any]) -> tuple[Any, list[tuple[type[msgspec.Struct], str, bool]]]:
    """Return the type of a reference such as `job.touches[_].verb`, None if it is unknown, and all fields that it
    reads."""
    root = re.match(r"\w+", chain)
    assert root
    current: Any = "input" if root[0] == "input" else names.get(root[0])
    read_on_the_way: list[tuple[type[msgspec.Struct], str, bool]] = []
    for field, index in _STEP.findall(chain, root.end()):
        if current == "input":
            current = dict[str, KINDS[field]] if field in KINDS else _fields(Evidence).get(field)  # type: ignore[valid-type]
        elif index:
            current = _element_type(current)
        elif isinstance(current, type) and issubclass(current, msgspec.Struct):
            types_ = _fields(current)
            read_on_the_way.append((current, field, field in types_))
            current = types_.get(field)
        else:
            current = _element_type(current) if get_origin(current) is dict else None
    return current, read_on_the_way


def _element_type(kind: Any) -> Any:
    """Return the type of the elements of a list or dictionary, None for other types."""
    arguments = get_args(kind)
    return _without_annotation(arguments[-1]) if get_origin(kind) in {dict, list} and arguments else None


@functools.cache
def _fields(record: type[msgspec.Struct]) -> dict[str, Any]:
    """Return the type of each field of a record."""
    return {field.name: _without_annotation(field.type) for field in msgspec.structs.fields(record)}


def _allows_none(kind: Any) -> bool:
    return _allows_none(get_args(kind)[0]) if get_origin(kind) is Annotated else type(None) in get_args(kind)


def _without_annotation(kind: Any) -> Any:
    """Return a type without its annotations and without None. Returns None for a union of several types."""
    if get_origin(kind) is Annotated:
        return _without_annotation(get_args(kind)[0])
    if get_origin(kind) in {Union, types.UnionType}:
        types_ = [member for member in get_args(kind) if member is not type(None)]
        return _without_annotation(types_[0]) if len(types_) == 1 else None
    return kind
