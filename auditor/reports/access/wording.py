"""Texts of the list of who can change production. All formats share them."""

from collections import Counter
from collections.abc import Iterable

from msgspec import UnsetType

from auditor.model.access import AccessChange, AccessEntry, AccessList, ListedGrant, ListedQuestion, SomeServices
from auditor.model.record import group_by
from auditor.words import and_more, inflect, join_words, plural, shorten_list

TITLE = "Who can change production"
CLOUD = "Permissions in a cloud are not evaluated."
NO_LEAVERS = "There is no list of leavers. If people have left, add them to `scope.leavers` in auditor.yaml."
NO_CHANGES = "No change was seen in the stored runs."
TYPES = {"person": "person", "machine": "machine account", "app": "App", "deploy key": "deploy key", "group": "group"}
MEANINGS = {
    "Alone": "A path to production needs no other person.",
    "With others": "The account has a permission, but each evaluated path needs another person.",
    "Can change the rules": "An administrator can remove the rules, and can then act alone.",
    "Possibly": "This depends on evidence that was not read.",
}
CONFIRMED = (
    "`confirmed:` marks what rests on statements of management, which were not tested. Evidence alone does not show "
    "whether these accounts can act alone."
)
SIGNS = {"gained": "+", "lost": "-", "temporary": "~", "unknown": "?"}
CHANGES = {"gained": "gained", "lost": "lost", "temporary": "gained and lost", "unknown": "may still have"}
UNPROVEN = "no later run proves a removal"
_STATES = {"open": "Open question", "assumed": "Assumed", "confirmed": "Confirmed as safe"}
_MOST_IDS = 3
_SYSTEMS = {"github": "GitHub", "key": "GitHub"}


def headline(access: AccessList) -> str:
    """Return "my-org: 6 people and 1 App can change 3 services, as of 2026-11-24"."""
    return f"{access.organization}: {summarize(access)}"


def summarize(access: AccessList) -> str:
    """Return the headline without the organization."""
    who = count_active(access)
    what, date = access.service or plural(len(access.services), "service"), f"as of {access.as_of[:10]}"
    if access.person:
        return f"access of {access.person}, {date}"
    if not who:
        return f"no account is known to have access to {access.service or 'production'}, {date}"
    return f"{who} can change {what}, {date}"


def count_active(access: AccessList) -> str:
    """Return "6 people and 1 App", after "at least" if the list is incomplete. Empty if no account has access."""
    counts = Counter(entry.type for entry in access.entries if status(entry) == "active")
    who = join_words([plural(count, TYPES[kind], "people" * (kind == "person")) for kind, count in counts.items()])
    return who and "at least " * bool(access.incomplete) + who


def status(entry: AccessEntry) -> str:
    """Return `active`, or `possible` or `invited` if no permission is proven."""
    if entry.permissions or entry.alone.count:
        return "active"
    return "possible" if entry.possible.count or entry.possibly_alone.count else "invited"


def label(entry: AccessEntry | AccessChange) -> str:
    """Return the name, with the type unless it is a person."""
    return entry.name if entry.type == "person" else f"{entry.name} ({TYPES[entry.type]})"


def held_by(entry: AccessEntry, most: int) -> list[str]:
    """Return the line that names the first holders of an account. There is none if no holder is known."""
    return [f"held by {shorten_list(entry.holders, most)}"] * bool(entry.holders)


def name_services(services: SomeServices, *, short: bool = False) -> str:
    """Return the names of services. `short`: return only their number if there are several."""
    if (short and services.count > 1) or (services.count and not services.names):
        return plural(services.count, "service")
    return ", ".join(services.names) + and_more(services.count - len(services.names))


def subtract(services: SomeServices, part: SomeServices | UnsetType) -> SomeServices:
    """Return the services that are not in a part of them."""
    if not part:
        return services
    return SomeServices(count=services.count - part.count, names=[it for it in services.names if it not in part.names])


def reach(entry: AccessEntry, *, short: bool = False) -> tuple[str, str, str]:
    """Return what an entry can change alone, with others, and by changing the rules. A text can have several lines."""

    def describe(*parts: tuple[str, SomeServices | UnsetType]) -> str:
        return "\n".join(prefix + name_services(some, short=short) for prefix, some in parts if some and some.count)

    systems = ", ".join(sorted({_SYSTEMS.get(system, system) for system in entry.administers}))
    return (
        describe(
            ("", entry.alone),
            ("confirmed: ", entry.confirmed_alone),
            ("possibly ", subtract(entry.possibly_alone, entry.confirmed_alone)),
        ),
        describe(
            ("", subtract(entry.with_others, entry.confirmed_with_others)),
            ("confirmed: ", entry.confirmed_with_others),
            ("possibly ", entry.possible),
            ("invited to ", entry.invited),
        ),
        systems if short else describe((f"{systems}: ", entry.changes_rules)),
    )


def name_permission(grant: ListedGrant) -> str:
    """Return the permission, with its state unless it is granted."""
    return grant.permission + {"granted": "", "possible": " (possibly)", "invited": " (invited)"}[grant.state]


def describe_outsiders(access: AccessList) -> list[str]:
    """Return a sentence for each kind of person who can change production without write access."""
    services: dict[str, list[str]] = {}
    for name, service in access.services.items():
        for who in service.outsiders:
            services.setdefault(who, []).append(name)
    return [f"{who} can change {shorten_list(names)} without write access." for who, names in services.items()]


def describe_assumptions(access: AccessList) -> list[str]:
    """Return what rests on confirmations, and a sentence for each accepted bypass and for each other system that
    deploys a service. The members of such a system are not in the list."""
    stated = [CONFIRMED] * any(each.confirmed_alone or each.confirmed_with_others for each in access.entries)
    bypasses = [each.accepted_bypass for each in access.services.values() if each.accepted_bypass]
    return [*stated, *bypasses, *(f"Assumed: {text}" for text in _name_questions(access, access.assumed or ()))]


def describe_coverage(access: AccessList) -> list[str]:
    """Return what the audit has not compared the accounts with."""
    return [CLOUD, *[NO_LEAVERS] * (access.lists_leavers is False)]


def limits(access: AccessList) -> list[tuple[str, str]]:
    """Return the label and the text of everything that the list lacks or rests on, except for other systems."""
    found = [("Changes can be missing", text) for text in access.change_limits]
    found += [("Incomplete", text) for text in _name_questions(access, access.incomplete)]
    if not access.questions:
        return [*found, *(("Not evaluated", f"{text}.") for text in access.not_evaluated)]
    stated = {each for text in (*access.incomplete, *(access.assumed or ())) for each in (text, _remove_services(text))}
    others = (each for each in access.questions if each.text.removesuffix(".") not in stated)
    groups = group_by(others, lambda each: (each.state, each.text))
    return [*found, *((_STATES[state], _add_ids(text, same)) for (state, text), same in groups.items())]


def _name_questions(access: AccessList, texts: Iterable[str]) -> list[str]:
    """Return each text as a sentence, with the IDs of the questions that have this text."""
    groups = group_by(access.questions or (), lambda each: each.text.removesuffix("."))
    return [_add_ids(text, groups.get(text) or groups.get(_remove_services(text), [])) for text in texts]


def _remove_services(text: str) -> str:
    return text.rpartition(" (")[0]


def _add_ids(text: str, questions: list[ListedQuestion]) -> str:
    ids = shorten_list([f"`{each.id}`" for each in questions], _MOST_IDS)
    return f"{text.removesuffix('.')}." + f" {inflect(len(questions), 'ID')}: {ids}." * bool(ids)


def has_period(access: AccessList) -> bool:
    """Return whether the list states changes, even if there are none."""
    return bool(access.since or access.changes)


def changes_title(access: AccessList) -> str:
    """Return the heading of the changes."""
    return f"Changes since {access.since[:10]}" if access.since else "Changes"


def summarize_changes(access: AccessList) -> list[tuple[str, str, str]]:
    """Return the sign, the names and the text of each change. Accounts that became unknown together share an entry."""
    unknown = [change for change in access.changes if change.change == "unknown" and not access.person]
    entries = [
        (SIGNS[change.change], label(change), describe_change(change))
        for change in access.changes
        if change.change != "unknown" or access.person
    ]
    for time, same in group_by(unknown, lambda change: change.last_seen).items():
        names, services = sorted(set(map(label, same))), sorted({name for one in same for name in one.services})
        text = f"may still have permissions for {shorten_list(services, 3)}: last seen {time[:10]}, {UNPROVEN}"
        entries.append((SIGNS["unknown"], shorten_list(names), text))
    return entries


def describe_change(change: AccessChange) -> str:
    """Return "gained write and merge for my-org/pay: first seen 2026-09-14"."""
    times = [
        *[f"first seen {change.first_seen[:10]}"] * bool(change.first_seen),
        *[f"last seen {change.last_seen[:10]}"] * bool(change.last_seen),
        *[f"gone in run {change.gone_in}"] * bool(change.gone_in),
        *[UNPROVEN] * (change.change == "unknown"),
    ]
    what = join_words([f"`{permission}`" for permission in change.permissions])
    text = f"{CHANGES[change.change]} {what} for {shorten_list(change.services, 3)}: {', '.join(times)}".rstrip(": ")
    return f"{text}; still holds {shorten_list(change.still_holds)}" if change.still_holds else text
