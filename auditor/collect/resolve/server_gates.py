"""Decide with the approver groups on the gocdnext server whether the gates in pipeline files exclude authors."""

from __future__ import annotations

from collections.abc import Mapping

from msgspec.structs import replace

from auditor.model.facts.ci_server import ServerGate
from auditor.model.facts.pipelines import Gate
from auditor.model.gap import Gap
from auditor.model.record import prefixes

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
            authors = server_gate.authors
            decided.append((gap.path, replace(gates[gap.path], author_excluded=not authors, approving_authors=authors)))
        elif cause is not None:
            remaining.append(replace(gap, reason=cause.reason, hint=cause.hint))
        else:
            remaining.append(gap)
    return remaining, decided
