"""Decide with the approver groups on the gocdnext server whether the gates in pipeline files exclude authors."""

from collections.abc import Mapping

from msgspec import UNSET
from msgspec.structs import replace

from auditor.model.facts.ci_server import ServerGate
from auditor.model.facts.pipelines import Gate
from auditor.model.gap import Gap, inherit_cause
from auditor.model.ids import prefixes

_FIELD = "gate.author_excluded"


def resolve_server_gates(
    gates: Mapping[str, Gate], on_server: Mapping[str, ServerGate], gaps: list[Gap]
) -> tuple[list[Gap], list[tuple[str, Gate]]]:
    """Return all gaps that remain, and the gates that the server decides. If the server could not be read, the gap of a
    gate states why."""
    unread = {gap.path: gap for gap in gaps if gap.kind in {"server_gate", "server_gate.authors"}}
    if not on_server and not unread:
        return gaps, []
    remaining, decided = [], []
    for gap in gaps:
        is_open = gap.kind == _FIELD and gap.path in gates and gates[gap.path].product == "gocdnext"
        server_gate = on_server.get(gap.path) if is_open else None
        cause = next((unread[path] for path in prefixes(gap.path) if path in unread), None) if is_open else None
        if server_gate is not None and server_gate.authors is not None:
            if (gate := _decide(gates[gap.path], server_gate)) is not None:
                decided.append((gap.path, gate))
            else:
                remaining.append(_other_lists_gap(gap, gates[gap.path], server_gate))
        elif cause is not None:
            remaining.append(replace(gap, reason=cause.reason, hint=cause.hint, **inherit_cause(cause)))
        else:
            remaining.append(gap)
    return remaining, decided


def _decide(gate: Gate, server_gate: ServerGate) -> Gate | None:
    """Return the gate with its authors. Return None if the result depends on lists that the server gate lacks."""
    authors, groups = server_gate.authors or [], set(gate.groups)
    if groups == set(server_gate.groups) and _approvers(gate) == _approvers(server_gate):
        return replace(gate, author_excluded=not authors, approving_authors=authors)
    keeps_authors = not _has_lists(gate) or (
        _has_lists(server_gate)
        and groups.issuperset(server_gate.groups_with_authors)
        and _approvers(gate) >= _approvers(server_gate)
    )
    if authors and keeps_authors:
        return replace(gate, author_excluded=False, approving_authors=authors)
    return None if groups.isdisjoint(server_gate.groups_with_authors) else replace(gate, author_excluded=False)


def _approvers(gate: Gate | ServerGate) -> set[str]:
    return {name.strip().casefold() for name in gate.approvers}


def _has_lists(gate: Gate | ServerGate) -> bool:
    """Return whether a gate restricts who can approve. Without lists, every maintainer can."""
    return bool(gate.groups or gate.approvers)


def _other_lists_gap(gap: Gap, gate: Gate, server_gate: ServerGate) -> Gap:
    key = "approvers" if set(gate.groups) == set(server_gate.groups) else "approver_groups"
    hint = "Run an audit after the server has loaded this file."
    if key == "approvers":
        hint += " Evidence that is collected with `--public` lacks the names in `approvers`."
    reason = f"`{key}` of gate `{gate.name}` differs from the list that was read from the gocdnext server."
    return replace(gap, reason=reason, code="gate.differs-on-server", values=(key,), hint=hint, hint_type=UNSET)
