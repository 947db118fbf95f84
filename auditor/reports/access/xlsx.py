"""The list as an Excel workbook. Every cell is written with its type, so that no name becomes a formula."""

from collections.abc import Iterator, Sequence
from datetime import datetime

from auditor.model.access import AccessChange, AccessEntry, AccessList
from auditor.reports.access import wording
from auditor.reports.access.members import Members, Settings
from auditor.reports.xlsx import Cell, Link, Sheet, workbook
from auditor.words import shorten_list

NAMES_IN_A_ROW = 50
"""Number of members in one row of the sheet Groups, so that a row shows all of them."""
MOST_NOTES = 3
"""Number of assumptions above the sheet Access. The sheet Notes has all of them."""
_ACCESS = (
    ("Name", 22), ("Type", 16), ("Status", 10), ("Alone", 28), ("With others", 28), ("Can change the rules", 28),
    ("Two-factor", 12), ("Permissions", 28), ("Accounts", 28), ("Can also use", 24), ("Held by", 20), ("Granted by", 140),
)  # fmt: skip
_SERVICES = (("Service", 30), ("Alone", 50), ("Group", 11), ("Possibly alone", 50), ("Group (possibly)", 11), ("Without write access", 30))  # fmt: skip
_GRANTS = (("Service", 30), ("Permission", 22), ("Granted to", 44), ("Members", 50), ("Group", 11), ("Setting", 70))
_GROUPS = (("Group", 11), ("Complete", 10), ("Members", 140))
_CHANGES = (
    ("Name", 22), ("Account", 28), ("Change", 16), ("Permissions", 30), ("Services", 44), ("First seen (UTC)", 17),
    ("Last seen (UTC)", 17), ("Gone in run", 12), ("Still holds", 30),
)  # fmt: skip


def render(access: AccessList) -> bytes:
    """Return the workbook."""
    return workbook(wording.headline(access), access.as_of, sheets(access))


def sheets(access: AccessList) -> Iterator[Sheet]:
    """Yield the sheets Access, Services, Permissions, Groups, Changes and Notes."""
    members, settings = Members(access), Settings(access)
    warning = " The list can be incomplete: see the sheet Notes." * bool(access.incomplete)
    yield Sheet(
        name="Access",
        columns=_ACCESS,
        rows=(_entry(entry, settings) for entry in access.entries),
        notes=[
            f"{wording.headline(access)}. {' '.join(wording.describe_coverage(access))}{warning}",
            *wording.describe_assumptions(access)[:MOST_NOTES],
            *wording.describe_outsiders(access),
        ],
        frozen_columns=1,
    )
    services = (
        (
            name,
            members.describe(one.alone),
            one.alone,
            members.describe(one.possibly_alone),
            one.possibly_alone,
            ", ".join(one.outsiders),
        )
        for name, one in access.services.items()
    )
    yield Sheet(name="Services", columns=_SERVICES, rows=services)
    grants = (
        (
            one.service,
            wording.name_permission(one),
            one.granted_to,
            members.describe(one.group),
            one.group,
            Link(one.setting, one.url),
        )
        for one in access.grants
    )
    yield Sheet(name="Permissions", columns=_GRANTS, rows=grants)
    groups = (
        (key, "yes" if access.groups[key].complete else "no", ", ".join(names[start : start + NAMES_IN_A_ROW]))
        for key, names in members.names.items()
        for start in range(0, len(names) or 1, NAMES_IN_A_ROW)
    )
    yield Sheet(name="Groups", columns=_GROUPS, rows=groups)
    if wording.has_period(access):
        notes = [wording.changes_title(access), *[wording.NO_CHANGES] * (not access.changes)]
        yield Sheet(name="Changes", columns=_CHANGES, rows=map(_change, access.changes), notes=notes)
    assumed = [("Assumed", text.removeprefix("Assumed: ")) for text in wording.describe_assumptions(access)]
    rows = [("As of", access.as_of), *assumed, *wording.limits(access), *wording.MEANINGS.items()]
    yield Sheet(name="Notes", columns=(("Item", 22), ("Text", 110)), rows=rows, filters=False)


def _entry(entry: AccessEntry, settings: Settings) -> Sequence[Cell]:
    return (
        entry.name,
        wording.TYPES[entry.type],
        wording.status(entry),
        *wording.reach(entry),
        entry.two_factor,
        ", ".join(entry.permissions),
        "\n".join(entry.accounts),
        shorten_list(entry.holds, 20, "\n"),
        shorten_list(entry.holders, 20),
        settings.describe(entry),
    )


def _change(change: AccessChange) -> Sequence[Cell]:
    return (
        wording.label(change),
        change.account,
        wording.CHANGES[change.change],
        ", ".join(change.permissions),
        shorten_list(change.services, 100),
        *(datetime.fromisoformat(time) if time else "" for time in (change.first_seen, change.last_seen)),
        change.gone_in or "",
        "\n".join(change.still_holds),
    )
