"""Remove evidence, and find the results that improve although they must not."""

import functools
from collections.abc import Iterator
from typing import Any

import msgspec

from auditor.model import KINDS, Evidence, Gap
from tests import auditing
from tests.helpers import mutating
from tests.helpers.losing import broken, rows


def without(evidence: Evidence, kind: str, identity: str, replacement: Any, gap: str) -> Evidence:
    """The evidence with a fact replaced (None: gone), and the gap beside it; older gaps of that fact that the new one swallows go."""
    facts = dict(getattr(evidence, kind))
    if replacement is None:
        del facts[identity]
    else:
        facts[identity] = replacement
    gaps = [g for g in evidence.gaps if not (g.path == identity and (g.kind == gap or g.kind.startswith(gap + ".")))]
    origin = getattr(evidence, kind)[identity].origin
    return msgspec.structs.replace(
        evidence,
        **{kind: facts},
        gaps=[*gaps, Gap(gap, identity, "knocked out", "test.unread", origin=origin)],
    )


@functools.cache
def losable(record: type) -> list[str]:
    """The fields of a record that may be unread."""
    return [name for name, kind in mutating.fields(record).items() if mutating.nullable(kind)]


def losses(packed: Evidence, kinds: set[str]) -> Iterator[tuple[str, Evidence]]:
    """Every single loss: each fact of these kinds, each field of it, and each field of the records in its lists."""
    for kind in KINDS:
        if kind not in kinds or kind == "waiver":
            continue
        evidence = msgspec.structs.replace(packed, **{kind: dict(getattr(packed, kind))})  # decode the facts once
        for identity, fact in getattr(evidence, kind).items():
            yield f"{kind} {identity}", without(evidence, kind, identity, None, kind)
            for field in mutating.fields(type(fact)):
                value = getattr(fact, field)
                if value is not None and field in losable(type(fact)):
                    yield (
                        f"{kind}.{field} {identity}",
                        without(
                            evidence, kind, identity, msgspec.structs.replace(fact, **{field: None}), f"{kind}.{field}"
                        ),
                    )
                if isinstance(value, list) and value and isinstance(value[0], msgspec.Struct):
                    for inner in losable(type(value[0])):
                        if all(getattr(item, inner) is None for item in value):
                            continue
                        lost = [msgspec.structs.replace(item, **{inner: None}) for item in value]
                        yield (
                            f"{kind}.{field}.{inner} {identity}",
                            without(
                                evidence,
                                kind,
                                identity,
                                msgspec.structs.replace(fact, **{field: lost}),
                                f"{kind}.{field}.{inner}",
                            ),
                        )


def together(evidence: Evidence, kind: str) -> Iterator[tuple[str, Evidence]]:
    """Every field of the kind, lost in all facts at once."""
    facts = getattr(evidence, kind)
    for field in losable(KINDS[kind]):
        there = [identity for identity, fact in facts.items() if getattr(fact, field) is not None]
        if there:
            lost = {identity: msgspec.structs.replace(fact, **{field: None}) for identity, fact in facts.items()}
            gaps = [
                Gap(f"{kind}.{field}", identity, "knocked out", "test.unread", origin=facts[identity].origin)
                for identity in there
            ]
            yield f"{kind}.{field}", msgspec.structs.replace(evidence, **{kind: lost}, gaps=[*evidence.gaps, *gaps])


def wrongly_settled(evidence: Evidence, kinds: set[str]) -> list[tuple[object, ...]]:
    """What a loss settled, or broke, of the controls that name what was lost; and of all that see it, where a field is lost everywhere."""
    before = functools.cache(lambda kind: rows(evidence, kind))
    wrong: list[tuple[object, ...]] = []
    everywhere = [
        (what, lost, what.partition(".")[0])
        for kind in sorted(kinds & KINDS.keys() - {"waiver"})
        for what, lost in together(evidence, kind)
    ]
    for what, lost, asked in [
        *((what, lost, what.partition(" ")[0]) for what, lost in losses(evidence, kinds)),
        *everywhere,
    ]:
        after = rows(lost, asked)
        wrong += [(what, *error) for error in broken(before(asked.partition(".")[0]), after)]
        wrong += [(what, row, "", status) for row, status in after.items() if status == "error"]
    return wrong


def list_optional(value: Any, path: tuple[str, ...] = ()) -> Iterator[tuple[str, ...]]:
    """Yield the path of each optional field that has a value, also in nested records."""
    if isinstance(value, list):
        for item in value:
            yield from list_optional(item, path)
    elif isinstance(value, msgspec.Struct):
        for name in value.__struct_fields__:
            if getattr(value, name) is not None and name in losable(type(value)):
                yield (*path, name)
            yield from list_optional(getattr(value, name), (*path, name))


def with_null(value: Any, path: tuple[str, ...]) -> Any:
    """Return a record with `null` at a path. In a list, this applies to each record."""
    if not path:
        return None
    if isinstance(value, list):
        return [with_null(item, path) for item in value]
    if not isinstance(value, msgspec.Struct) or path[0] not in value.__struct_fields__:
        return value
    return msgspec.structs.replace(value, **{path[0]: with_null(getattr(value, path[0]), path[1:])})


def rotate_nulls(evidence: Evidence) -> Iterator[Evidence]:
    """Yield copies in which each fact has `null` in one field, until each optional field of each fact has had it.
    Neighbors lose different fields, so that a policy still finds the facts that lead it to this one."""
    halves = [{kind: dict(getattr(half, kind)) for kind in KINDS} for half in (evidence, evidence.live)]
    facts = [(facts, identity, fact) for half in halves for facts in half.values() for identity, fact in facts.items()]
    paths = [list(dict.fromkeys(list_optional(fact))) for _, _, fact in facts]
    rounds = max(map(len, paths), default=0)
    for turn in range(rounds):
        for number, ((owner, identity, fact), own) in enumerate(zip(facts, paths, strict=True)):
            position = (turn + number) % rounds
            owner[identity] = with_null(fact, own[position]) if position < len(own) else fact
        files, live = ({kind: dict(each) for kind, each in half.items()} for half in halves)
        yield msgspec.structs.replace(evidence, live=msgspec.structs.replace(evidence.live, **live), **files)


def list_errors(evidence: Evidence) -> set[str]:
    """Return the errors of the policies."""
    results = auditing.evaluation(evidence).results
    return {row.error for each in results for row, _ in each.rows if row.status == "error"}


def named_kinds() -> set[str]:
    return {kind.partition(".")[0] for control in auditing.library().controls.values() for kind in control.kinds()}
