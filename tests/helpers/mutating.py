"""Mutations of evidence: every value that a control reads, taken away and broken in each way its type allows."""

import itertools
import types
import typing
from collections import defaultdict
from collections.abc import Iterator
from typing import Any, Literal, NamedTuple, Union, get_args, get_origin

import msgspec

from auditor.model import KINDS, At, Evidence, Gap
from auditor.model.ids import is_within
from tests import auditing
from tests.helpers.losing import rows

SKIPPED = {"at", "origin"}
MOST_OTHERS = 12


def service(evidence: Evidence, name: str) -> Evidence:
    """The evidence of one repository, the clusters and the organisation."""
    others = [other for other, sort in evidence.containers.items() if sort == "repository" and other != name]
    facts, live = (
        {
            kind: {
                identity: fact
                for identity, fact in getattr(half, kind).items()
                if not any(is_within(identity, other) or f"/{other}@" in identity for other in others)  # its images too
            }
            for kind in KINDS
        }
        for half in (evidence, evidence.live)
    )
    containers = {other: sort for other, sort in evidence.containers.items() if other not in others}
    gaps = [gap for gap in evidence.gaps if not any(is_within(gap.path, other) for other in others)]
    resolved = msgspec.structs.replace(evidence.configuration, waivers=[])
    return msgspec.structs.replace(
        evidence,
        containers=containers,
        gaps=gaps,
        configuration=resolved,
        live=msgspec.structs.replace(evidence.live, **live),
        **facts,
    )


def read_fields() -> dict[str, set[str]]:
    """Kind -> the fields that some control names; a kind that is named whole counts with all of its fields."""
    found: dict[str, set[str]] = defaultdict(set)
    for control in auditing.library().controls.values():
        for named in control.kinds():
            kind, _, field = named.partition(".")
            if kind in KINDS and kind != "waiver":
                found[kind] |= {field.partition(".")[0]} if field else set(KINDS[kind].__struct_fields__) - SKIPPED
    return found


def named_for(kind: str, field: str) -> set[str]:
    """The controls whose METADATA names the field, or its kind."""
    whole = f"{kind}.{field}"
    return {
        control.id
        for control in auditing.library().controls.values()
        if any(declared in {kind, whole} or declared.startswith(whole + ".") for declared in control.kinds())
    }


def broken(value: Any, annotation: Any) -> Iterator[tuple[str, Any]]:
    """(what was done, another value of the type): a field of a record in a list is broken in its first and in its last record."""
    kinds = (
        [argument for argument in get_args(annotation) if argument is not type(None)]
        if get_origin(annotation) in {Union, types.UnionType}
        else [annotation]
    )
    for kind in kinds:
        if get_origin(kind) is Literal:
            yield from ((f"is {other!r}", other) for other in get_args(kind) if other != value)
        elif kind is bool and isinstance(value, bool):
            yield f"is {not value}".lower(), not value
        elif kind in {int, float} and isinstance(value, (int, float)):
            yield from (("is larger", value + 95), ("is 0", 0)) if value else (("is larger", value + 95),)
        elif kind is str and isinstance(value, str):
            yield from (("is empty", ""), ("is another", value + "-x")) if value else (("is something", "x"),)
        elif get_origin(kind) is list and isinstance(value, list):
            yield from _broken_list(value, get_args(kind)[0])
        elif isinstance(kind, type) and issubclass(kind, msgspec.Struct) and isinstance(value, kind):
            for name, inner in fields(kind).items():
                yield from (
                    (f"{name} {how}", msgspec.structs.replace(value, **{name: other}))
                    for how, other in broken(getattr(value, name), inner)
                )


def _broken_list(value: list[Any], inner: Any) -> Iterator[tuple[str, list[Any]]]:
    if not value:
        yield "has one", [made(inner)]
        return
    yield "is empty", []
    for place in sorted({0, len(value) - 1}):
        yield from (
            (f"[] {how}", [*value[:place], other, *value[place + 1 :]]) for how, other in broken(value[place], inner)
        )


def made(kind: Any) -> Any:
    """A value of a type, the plainest there is."""
    if get_origin(kind) in {Union, types.UnionType}:
        return made(next(argument for argument in get_args(kind) if argument is not type(None)))
    if get_origin(kind) is Literal:
        return get_args(kind)[0]
    if get_origin(kind) is list:
        return []
    if kind is At:
        return At(source="made")
    if isinstance(kind, type) and issubclass(kind, msgspec.Struct):
        return kind(
            **{
                field.name: made(typing.get_type_hints(kind)[field.name])
                for field in msgspec.structs.fields(kind)
                if field.required
            }
        )
    return {str: "x", int: 1, float: 1.0, bool: False}[kind]


def fields(record: type) -> dict[str, Any]:
    """Field -> type, without places."""
    return {
        name: kind
        for name, kind in typing.get_type_hints(record).items()
        if name in record.__struct_fields__ and name not in SKIPPED
    }


LOST = "is not known"


class Mutant(NamedTuple):
    """`how`: what was done to a field, `LOST`, or `is that of another`: what another fact of the kind has there.
    `live`: the fact is the cluster's."""

    identity: str
    live: bool
    how: str
    fact: Any
    gaps: list[Gap]


def mutants(evidence: Evidence, kind: str, name: str) -> Iterator[Mutant]:
    """Of the facts that files tell, and of those of the cluster."""
    annotation = fields(KINDS[kind])[name]
    for live, facts in _halves(evidence, kind):
        for identity, fact in facts.items():
            value = getattr(fact, name)
            if value is not None:
                if nullable(annotation):
                    gap = Gap(f"{kind}.{name}", identity, "taken away", "test.unread", origin=fact.origin)
                    yield Mutant(identity, live, LOST, msgspec.structs.replace(fact, **{name: None}), [gap])
                for how, other in itertools.chain(broken(value, annotation), _others(facts, identity, name)):
                    yield Mutant(identity, live, how, msgspec.structs.replace(fact, **{name: other}), [])


def _halves(evidence: Evidence, kind: str) -> list[tuple[bool, dict[str, Any]]]:
    return [(False, getattr(evidence, kind)), (True, getattr(evidence.live, kind))]


def nullable(annotation: Any) -> bool:
    """Can a value of this type be unread?"""
    return type(None) in get_args(annotation)


def unnoticed(evidence: Evidence, kind: str) -> list[str]:
    """The facts of a kind whose loss makes no control unknown that names the kind."""
    before = rows(evidence, kind)
    named = {
        control.id
        for control in auditing.library().controls.values()
        if any(declared.partition(".")[0] == kind for declared in control.kinds())
    }
    found = []
    for live, identity, fact in [(live, *item) for live, facts in _halves(evidence, kind) for item in facts.items()]:
        gap = Gap(kind, identity, "taken away", "test.unread", origin=fact.origin)
        after = rows(_with(evidence, kind, [Mutant(identity, live, LOST, None, [gap])]), kind)
        changed = {row[0] for row, status in after.items() if before.get(row) != status}
        if not changed and kind == "actions_setting":
            continue  # policies use it only in messages; it decides paths before they run
        if not changed & named or {status for row, status in after.items() if before.get(row) != status} != {"unknown"}:
            found.append(identity)
    return found


def outcomes(evidence: Evidence, kind: str, name: str) -> tuple[set[str], set[str]] | None:
    """Return the controls that a mutant of the field makes fail, and those that its loss makes unknown. Return None if
    the evidence has no value to mutate. A control that has failed is evaluated again only for losses."""
    field, all_mutants = f"{kind}.{name}", list(mutants(evidence, kind, name))
    if not all_mutants:
        return None
    before = rows(evidence, kind)
    failing: set[str] = set()
    unknown: set[str] = set()
    for mutant in all_mutants:
        after = rows(_with(evidence, kind, [mutant]), field, without=() if mutant.how == LOST else failing)
        changed = {(row[0], status) for row, status in after.items() if before.get(row) != status}
        if mutant.how == LOST:
            unknown |= {control for control, status in changed if status == "unknown"}
        failing |= {control for control, status in changed if status == "fail"}
    return failing, unknown


def strays(evidence: Evidence, kind: str, name: str) -> set[str]:
    """The controls that do not name the field, and answer otherwise once it is broken in all facts at once, in any of the ways."""
    before, named = rows(evidence, kind), named_for(kind, name)
    together: dict[str, list[Mutant]] = defaultdict(list)
    for mutant in mutants(evidence, kind, name):
        together[mutant.how].append(mutant)
    found = set()
    for mine in together.values():
        after = rows(_with(evidence, kind, mine), kind, without=named)
        found |= {row[0] for row, status in after.items() if before.get(row) != status}
    return found


def _others(facts: dict[str, Any], identity: str, name: str) -> Iterator[tuple[str, Any]]:
    """The same field of the other facts, where it is a list: a job does what another job does."""
    mine = getattr(facts[identity], name)
    seen = [mine]
    for other, fact in facts.items():
        if len(seen) > MOST_OTHERS:
            return
        value = getattr(fact, name)
        if (
            other != identity
            and isinstance(value, list)
            and value
            and isinstance(value[0], msgspec.Struct)
            and value not in seen
        ):
            seen.append(value)
            yield "is that of another", value


def _with(evidence: Evidence, kind: str, mutants: list[Mutant]) -> Evidence:
    """The evidence with these facts in place of those that it has; without one that is None."""
    files, live = (
        {
            identity: fact
            for identity, fact in (
                facts | {mutant.identity: mutant.fact for mutant in mutants if mutant.live == half}
            ).items()
            if fact is not None
        }
        for half, facts in _halves(evidence, kind)
    )
    gaps = [*evidence.gaps, *(gap for mutant in mutants for gap in mutant.gaps)]
    beside = msgspec.structs.replace(evidence.live, **{kind: live})
    return msgspec.structs.replace(evidence, **{kind: files}, live=beside, gaps=gaps)
