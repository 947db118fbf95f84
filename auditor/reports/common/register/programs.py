"""The changes that a program wrote or approved: their labels, their number, and the filter for them."""

from collections import Counter
from collections.abc import Iterator

from msgspec.structs import replace

from auditor.model.register import ProgramRole, Register, Row
from auditor.reports.common.words import sentences
from auditor.words import capitalize, join_words, plural, shorten_list

TITLE = "Changes that a program wrote or approved"
LABELS: dict[ProgramRole, str] = {
    "wrote": "written by a program",
    "approved": "approved by a program",
    "any": "written or approved by a program",
}
_PARTICIPLES: dict[ProgramRole, str] = {"wrote": "written", "approved": "approved"}


def list_programs(row: Row, role: ProgramRole = "any") -> list[str]:
    """Return the programs that have this role in a change."""
    writers, approvers = row.program_writers or [], row.program_approvers or []
    return {"wrote": writers, "approved": approvers, "any": [*writers, *approvers]}[role]


def list_labels(row: Row) -> list[str]:
    """Return `written by a program`, `approved by a program`, both, or nothing."""
    return [LABELS[role] for role in _PARTICIPLES if list_programs(row, role)]


def describe(row: Row) -> str:
    """Return the sentences that name the programs of a change. Empty if there are none."""
    found = ((verb, list_programs(row, role)) for role, verb in _PARTICIPLES.items())
    return " ".join(f"{capitalize(verb)} by {join_words(names)}." for verb, names in found if names)


def facts(register: Register) -> Iterator[tuple[str, str]]:
    """Yield the number of these changes with its label, if there are any."""
    if any(map(list_programs, register.rows)):
        counts = " and ".join(_count(register, role) for role in _PARTICIPLES)
        yield "Programs", sentences([f"Programs {counts}", _describe_unread(register)])


def _count(register: Register, role: ProgramRole) -> str:
    changes = [names for row in register.rows if (names := list_programs(row, role))]
    counts = Counter(name for names in changes for name in names)
    shares = shorten_list([f"{name}: {count:,}" for name, count in counts.most_common()], 4)
    return f"{role} {plural(len(changes), 'change')}" + f" ({shares})" * bool(changes)


def _describe_unread(register: Register) -> str:
    count = sum(map(_is_unread, register.rows))
    return f"The authors and approvers of {plural(count, 'change')} are unknown" if count else ""


def _is_unread(row: Row) -> bool:
    return row.contributors is None and not row.is_deployment


def select(register: Register, role: ProgramRole) -> Register:
    """Return a register with only the changes in which a program has this role, or may have it."""
    rows = [row for row in register.rows if list_programs(row, role) or _is_unread(row)]
    kept = {"", *(row.id for row in rows)}
    return replace(
        register,
        rows=rows,
        marked=register.marked and [mark for mark in register.marked if mark.row in kept],
        contradictions=[each for each in register.contradictions if each.row in kept],
        program_filter=role,
    )


def describe_filter(register: Register) -> Iterator[tuple[str, str]]:
    """Yield the statement that the register omits changes, with its label."""
    if role := register.program_filter:
        yield "Filter", f"Only changes that were {LABELS[role]}, or whose authors and approvers are unknown."
