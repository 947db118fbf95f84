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


def named_kinds() -> set[str]:
    return {kind.partition(".")[0] for control in auditing.library().controls.values() for kind in control.kinds()}
