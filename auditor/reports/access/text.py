"""The list for the terminal."""

from collections.abc import Callable, Iterator, Sequence
from itertools import zip_longest

from rich.cells import cell_len, set_cell_size
from rich.text import Text

from auditor.model.access import AccessEntry, AccessList, ListedGrant
from auditor.model.record import group_by
from auditor.reports.access import wording
from auditor.reports.access.members import Members
from auditor.reports.common.words import encode_text, one_line
from auditor.reports.text.lines import EMPTY, Line, lay_out, unbroken
from auditor.words import plural

WIDTH = 100
"""Columns in a file."""
MOST = 12
"""Maximum number of services, members and limits without -v."""
_NARROWEST_COLUMN = 6
_TITLES = ("name", "alone", "with others", "can change\nthe rules", "two-factor")
_STYLES = {"off": "red", "unknown": "yellow"}


def render(access: AccessList) -> bytes:
    """Return the whole text in UTF-8."""
    return encode_text("".join(f"{line.plain}\n" for line in lay_out(lines(access, WIDTH, verbose=True), WIDTH)))


def lines(access: AccessList, width: int, *, verbose: bool) -> Iterator[Line]:
    """Yield the lines for everyone, for one person or for one service."""
    yield _line(wording.headline(access), style="bold")
    for text in wording.describe_outsiders(access):
        yield _line(text, style="red")
    yield from _table(_TITLES, [*map(_row, access.entries)], width)
    if access.person:
        yield from _person(access, len(access.services) if verbose else MOST)
    elif access.service and access.grants:
        members = Members(access)
        yield from (EMPTY, _line("Permissions", style="bold"))
        yield from _grants(
            access.grants, lambda key: members.describe(key, len(members.names[key]) if verbose else MOST)
        )
    if wording.has_period(access):
        yield from (EMPTY, _line(wording.changes_title(access), style="bold"))
        yield from (_line(" ".join(parts), 2) for parts in wording.summarize_changes(access))
        yield from [_line(wording.NO_CHANGES, 2)] * (not access.changes)
    yield EMPTY
    yield from (_line(text, style="dim") for text in wording.describe_coverage(access))
    assumptions = wording.describe_assumptions(access)
    yield from (_line(text, style="yellow") for text in (assumptions if verbose else assumptions[:MOST]))
    if not verbose and len(assumptions) > MOST:
        yield _line(f"To show {plural(len(assumptions) - MOST, 'more assumption')}, add -v.")
    limits = wording.limits(access)
    for label, text in limits if verbose else limits[:MOST]:
        yield _line(f"{label}: {text}", style="yellow" if label == "Incomplete" else "")
    if not verbose and len(limits) > MOST:
        yield _line(f"To show {plural(len(limits) - MOST, 'more limit')}, add -v.")
    if access.entries and not (access.person or access.service):
        yield from (EMPTY, _line("To see the setting behind each permission, add a person or a service.", style="dim"))


def _line(text: str, indent: int = 0, style: str = "") -> Line:
    return Line(Text(one_line(text), style), indent, hang=2)


def _row(entry: AccessEntry) -> tuple[str, ...]:
    name = "\n".join(map(one_line, [wording.label(entry), *(f"({line})" for line in wording.held_by(entry, 3))]))
    return name, *wording.reach(entry, short=True), entry.two_factor


def _table(titles: Sequence[str], rows: Sequence[Sequence[str]], width: int) -> Iterator[Line]:
    """Yield a table. If it is too wide, its widest columns are wrapped, so that no name is cut."""
    if not rows:
        return
    cells = [[[one_line(part) or "-" for part in cell.split("\n")] for cell in row] for row in (titles, *rows)]
    widths = [max(cell_len(part) for cell in column for part in cell) for column in zip(*cells, strict=True)]
    widths = [min(own, width) for own in widths]
    while sum(widths) + 2 * (len(widths) - 1) > width and max(widths) > _NARROWEST_COLUMN:
        widths[widths.index(max(widths))] -= 1
    yield EMPTY
    for number, row in enumerate(cells):
        columns = [
            [text.plain for text in lay_out([Line(Text(part), hang=2) for part in cell], own)]
            for cell, own in zip(row, widths, strict=True)
        ]
        for parts in zip_longest(*columns, fillvalue=""):
            text = Text(style="" if number else "dim", no_wrap=True)
            for part, own in zip(parts[:-1], widths, strict=False):
                text.append(set_cell_size(part, max(own, cell_len(part))) + "  ")
            yield Line(text.append(parts[-1], _STYLES.get(parts[-1], "")))


def _person(access: AccessList, most: int) -> Iterator[Line]:
    """Yield the accounts of a person, and their permissions for each service. Those that they change alone are first."""
    for entry in access.entries:
        yield EMPTY
        yield from [_line(f"Accounts: {', '.join(entry.accounts)}")] * bool(entry.accounts)
        yield from [_line(f"Can also use: {', '.join(entry.holds)}")] * bool(entry.holds)
    has_several = sum(len(entry.accounts) + len(entry.holds) for entry in access.entries) > 1
    grants, services = group_by(access.grants, lambda grant: grant.service), access.services
    names = sorted(grants, key=lambda name: (not services[name].alone, not services[name].possibly_alone))
    for name in names[:most]:
        how = ": alone" if services[name].alone else ": possibly alone" if services[name].possibly_alone else ""
        how = (
            ": alone, according to a confirmation"
            if services[name].confirmed_alone and not services[name].alone
            else how
        )
        yield from (EMPTY, _line(name + how, style="bold"))
        yield from _grants(grants[name], lambda key: f"as {', '.join(access.groups[key].accounts)}" * has_several)
    if len(names) > most:
        yield from (EMPTY, _line(f"To show {plural(len(names) - most, 'more service')}, add -v."))


def _grants(grants: Sequence[ListedGrant], describe_group: Callable[[str], str]) -> Iterator[Line]:
    """Yield each setting once, with all permissions that it grants to a group."""
    for (group, granted_to, setting), same in group_by(grants, lambda g: (g.group, g.granted_to, g.setting)).items():
        yield _line(f"{', '.join(map(wording.name_permission, same))}: {granted_to}", 2)
        if members := describe_group(group):
            yield _line(members, 4)
        yield unbroken(one_line(setting), 4, "dim")
