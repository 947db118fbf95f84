"""Derive the list of who can change production from a report.

A set of services is a bit mask, so that the work does not grow with the pairs of people and services.
"""

from collections.abc import Iterable, Iterator, Mapping, Sequence
from itertools import islice
from typing import Literal, NamedTuple, get_args

from msgspec import UNSET
from msgspec.structs import replace

from auditor.analysis.questions import accepted_bypasses
from auditor.analysis.scope.services import describe_assumption
from auditor.model.access import (
    AccessEntry,
    AccessList,
    AccessRecord,
    ListedGrant,
    ListedGroup,
    ListedQuestion,
    ListedService,
    SomeServices,
)
from auditor.model.control import PEOPLE_CONTROL
from auditor.model.facts.access import AccountType, Permission, ServiceAccess
from auditor.model.facts.services import OtherSystem
from auditor.model.report import Report
from auditor.reports.access.confirmed import Confirmed, apply_confirmations
from auditor.reports.common.shared import evidence_location, page_url
from auditor.words import plural, sentence

MOST_SERVICES = 20
"""Maximum number of services that an entry names in each column. The list for one person names all."""
NOT_RECORDED = "Access is not recorded in this report. To record it, run a new audit."
NO_SERVICES = "No repository was found that changes production. Check `scope.production` in `auditor.yaml`."
_ONLY_CLUSTER = (
    "No repository was read that changes this cluster. Run the command in its checkout. For the accounts with direct "
    "access, run `auditor audit --control credentials.no_direct_access` with the same options."
)
RULES: Permission = "change the rules"
Holding = dict[str, int]
"""Permission, `alone`, `possibly alone`, `confirmed alone`, `confirmed with others`, `possible` or `invited` -> bit mask
of the services."""


class Holder(NamedTuple):
    """A person, machine account, App, deploy key or group, with its accounts."""

    name: str
    type: AccountType
    accounts: list[str]
    holds: list[str]
    """For a person, the accounts of machines that they can use."""


def list_access(report: Report, *, person: str = "", service: str = "") -> AccessList:
    """Return who can change production. `person` limits the list to the entries with this name or account, and
    `service` to this repository. A name that matches nothing gives no entries."""
    record, confirmed = apply_confirmations(report)
    names = [name for name in sorted(record.services) if service in {"", name}]
    held = _find_holdings(record, names, confirmed)
    holders = find_holders(record, person) if person else list_holders(record)
    most = len(names) if person else MOST_SERVICES
    entries = [
        _entry(record, holder, held, names, most)
        for holder in holders
        if any(account in held for account in (*holder.accounts, *holder.holds))
    ]
    groups = _Groups(record, {one for entry in entries for one in (*entry.accounts, *entry.holds)} if person else None)
    grants = [grant for name in names for grant in _grants(report, name, record.services[name], groups)]
    services = {name: _service(report, name, record.services[name], confirmed.get(name), groups) for name in names}
    for name in services.keys() & {*accepted_bypasses.find_accepted(report), *accepted_bypasses.find_unsettled(report)}:
        (sentence,) = accepted_bypasses.describe_services(report, [name])
        services[name] = replace(services[name], accepted_bypass=sentence)
    with_grants = {grant.service for grant in grants}
    incomplete = _count_services(_incomplete(report, report.access or record, names, service), len(names))
    if missing := held.keys() - record.accounts.keys():
        incomplete.append(f"The report does not describe {plural(len(missing), 'account')} with a permission")
    uncovered = (
        (text, name) for name in names if name in report.services for text in report.services[name].not_evaluated
    )
    assumed = ((describe_assumption(system), name) for name in names for system in _systems(report, name, "declared"))
    return AccessList(
        organization=report.organization,
        as_of=report.as_of,
        person=person,
        service=service,
        entries=sorted(entries, key=order),
        services={
            name: listed
            for name, listed in services.items()
            if not person or name in with_grants or listed != ListedService()
        },
        grants=grants,
        groups=groups.listed,
        incomplete=incomplete,
        assumed=_count_services(assumed, len(names)) or UNSET,
        not_evaluated=_count_services(
            (pair for pair in uncovered if f"The {pair[0]} were not read." not in record.services[pair[1]].unread),
            len(names),
        ),
    )


def add_questions(access: AccessList, report: Report) -> AccessList:
    """Return the list with the questions of its services."""
    found = (each for each in report.questions if each.services and access.service in {"", *each.services})
    return replace(access, questions=[ListedQuestion(id=each.id, state=each.state, text=each.text) for each in found])


def _find_holdings(
    record: AccessRecord, names: Sequence[str], confirmed: Mapping[str, Confirmed]
) -> dict[str, Holding]:
    """Return what each account can do. Bit N stands for `names[N]`."""
    by_group: dict[str, Holding] = {}
    for number, name in enumerate(names):
        service, stated = record.services[name], confirmed.get(name, Confirmed("", ""))
        pairs = [(one.group, one.permission if one.state == "granted" else one.state) for one in service.grants]
        alone = (service.alone, "alone"), (service.possibly_alone, "possibly alone"), (stated.alone, "confirmed alone")
        for group, what in (*pairs, *alone, (stated.with_others, "confirmed with others")):
            if group in record.groups:
                _add(by_group.setdefault(group, {}), {what: 1 << number})
    by_account: dict[str, Holding] = {}
    for group, holding in by_group.items():
        for account in record.groups[group].accounts:
            _add(by_account.setdefault(account, {}), holding)
    return by_account


def _add(holding: Holding, further: Holding) -> None:
    for what, mask in further.items():
        holding[what] = holding.get(what, 0) | mask


def list_holders(record: AccessRecord) -> list[Holder]:
    """Return each person with all their accounts, and each other account."""
    people: dict[str, Holder] = {}
    others = []
    for identity, account in sorted(record.accounts.items()):
        is_person = account.type == "person"
        if not is_person:
            others.append(Holder(account.name, account.type, [identity], []))
        for name in _holder_names(record, identity) or [account.name] * is_person:
            holder = people.setdefault(name.lower(), Holder(name, "person", [], []))
            (holder.accounts if is_person else holder.holds).append(identity)
    return [*people.values(), *others]


def _holder_names(record: AccessRecord, identity: str) -> list[str]:
    """Return the names of the people who can use an account."""
    names = record.accounts[identity].holders
    return sorted({record.accounts[name].name if name in record.accounts else name for name in names})


def find_holders(record: AccessRecord, name: str) -> list[Holder]:
    """Return the holders that have this name, or an account with this name or ID. Case does not matter."""
    wanted = name.lower().removeprefix("@")
    accounts = {key for key, account in record.accounts.items() if wanted in {key, account.name.lower()}}
    return [one for one in list_holders(record) if one.name.lower() == wanted or not accounts.isdisjoint(one.accounts)]


def _entry(
    record: AccessRecord, holder: Holder, held: Mapping[str, Holding], names: Sequence[str], most: int
) -> AccessEntry:
    def select(mask: int) -> SomeServices:
        return SomeServices(count=mask.bit_count(), names=[names[number] for number in islice(_bits(mask), most)])

    holding: Holding = {}
    usable = [account for account in (*holder.accounts, *holder.holds) if account in held]
    for account in usable:
        _add(holding, held[account])
    permissions = [permission for permission in get_args(Permission) if permission in holding]
    granted = 0
    for permission in permissions:
        granted |= 0 if permission == RULES else holding[permission]
    alone, possibly_alone = holding.get("alone", 0), holding.get("possibly alone", 0)
    with_others, cleared = granted & ~alone & ~possibly_alone, holding.get("confirmed with others", 0)
    factors = {record.accounts[account].two_factor for account in holder.accounts}
    return AccessEntry(
        name=holder.name,
        type=holder.type,
        accounts=holder.accounts,
        holders=[] if holder.type == "person" else _holder_names(record, holder.accounts[0]),
        two_factor="off" if "off" in factors else "unknown" if "unknown" in factors else max(factors, default=""),
        holds=[account for account in holder.holds if account in held],
        permissions=permissions,
        alone=select(alone),
        possibly_alone=select(possibly_alone & ~alone),
        confirmed_alone=select(mask) if (mask := holding.get("confirmed alone", 0) & ~alone) else UNSET,
        with_others=select(with_others),
        confirmed_with_others=select(mask) if (mask := with_others & cleared) else UNSET,
        possible=select((holding.get("possible", 0) | cleared) & ~granted & ~alone & ~possibly_alone),
        invited=select(holding.get("invited", 0)),
        changes_rules=select(holding.get(RULES, 0)),
        administers=sorted({record.accounts[account].system for account in usable if RULES in held[account]}),
    )


def _bits(mask: int) -> Iterator[int]:
    """Yield the numbers of the bits that are set, the lowest first."""
    while mask:
        yield (mask & -mask).bit_length() - 1
        mask &= mask - 1


def order(entry: AccessEntry) -> tuple[int, int, int, str, list[str]]:
    """Return the sort key of an entry: people are first, and among them those who can act alone."""
    rank = get_args(AccountType).index(entry.type)
    return rank, -entry.alone.count, -entry.possibly_alone.count, entry.name.lower(), entry.accounts


class _Groups:
    """The groups that a list refers to, numbered in the order of their use."""

    def __init__(self, record: AccessRecord, only: set[str] | None) -> None:
        self._record, self._only = record, only
        self._keys: dict[str, str] = {"": ""}
        self.listed: dict[str, ListedGroup] = {}

    def key(self, identity: str) -> str:
        """Return the key of a group in the list. Empty if the group is complete and has no member, or if the list is for
        a person who is no known member."""
        if identity not in self._keys:
            group = self._record.groups.get(identity)
            accounts = [one for one in group.accounts if self._only is None or one in self._only] if group else []
            is_complete = group is not None and not group.incomplete
            self._keys[identity] = ""
            if accounts or not (is_complete or self._only is not None):
                self._keys[identity] = f"group {len(self.listed) + 1}"
                self.listed[self._keys[identity]] = ListedGroup(accounts=accounts, complete=is_complete)
        return self._keys[identity]


def _grants(report: Report, name: str, service: ServiceAccess, groups: _Groups) -> list[ListedGrant]:
    listed = (
        ListedGrant(
            service=name,
            permission=grant.permission,
            state=grant.state,
            group=key,
            granted_to=grant.name,
            through=grant.through,
            setting=evidence_location(report, grant.at),
            url=page_url(report, grant.at),
        )
        for grant in sorted(service.grants, key=lambda grant: get_args(Permission).index(grant.permission))
        if (key := groups.key(grant.group))
    )
    return list(dict.fromkeys(listed))


def _service(
    report: Report, name: str, service: ServiceAccess, confirmed: Confirmed | None, groups: _Groups
) -> ListedService:
    paths = report.services[name].open_paths if name in report.services else []
    return ListedService(
        alone=groups.key(service.alone),
        possibly_alone=groups.key(service.possibly_alone),
        confirmed_alone=(confirmed and groups.key(confirmed.alone)) or UNSET,
        outsiders=sorted({path.outsider or "A person without write access" for path in paths}),
    )


def _systems(report: Report, name: str, basis: Literal["declared", "observed"]) -> list[OtherSystem]:
    """Return the declared or the observed systems that deploy a service."""
    return report.services[name].list_systems(basis) if name in report.services else []


def _incomplete(report: Report, record: AccessRecord, names: Sequence[str], only: str) -> Iterator[tuple[str, str]]:
    """Yield each reason why the list can be incomplete, with its service if it has one."""
    if not record.services and (report.services or PEOPLE_CONTROL not in report.controls):
        yield NOT_RECORDED, ""
    elif not record.services:
        yield _ONLY_CLUSTER if report.scope.running else NO_SERVICES, ""
    hints = {
        gap.reason: gap.hint.replace("auditor audit", "auditor access")
        for gap in report.gaps
        if gap.topic and gap.topic.text == gap.reason
    }
    for name in names:
        service = record.services[name]
        for text in service.unread:
            yield f"{text} {hints.get(text.partition('. ')[2], '')}".rstrip(), name
        for system in _systems(report, name, "observed"):
            yield (
                f"It is unknown who can deploy with `{system.name}`. Declare it under `services` in auditor.yaml.",
                name,
            )
        for identity in (*(grant.group for grant in service.grants), service.alone, service.possibly_alone):
            group = record.groups.get(identity)
            if identity and (group is None or group.incomplete):
                yield group.incomplete if group else "The report lacks the members of a group.", name
    if record.services:
        for name in sorted(report.services.keys() - record.services.keys()):
            if only in {"", name}:
                yield f"The permissions for `{name}` are not recorded.", ""
    for gap in report.gaps:
        if gap.kind == "service" and only in {"", gap.path}:
            yield f"`{gap.path}` can contain a service that is not listed. {sentence(gap.reason)}", ""


def _count_services(reasons: Iterable[tuple[str, str]], total: int) -> list[str]:
    """Return each text once, with its service or their number, unless it applies to all. The most frequent is first."""
    services: dict[str, set[str]] = {}
    for text, name in reasons:
        services.setdefault(text.removesuffix("."), set()).update(filter(None, [name]))
    return [
        text
        if len(names) in {0, total} or (len(names) == 1 and min(names) in text)
        else f"{text} ({min(names) if len(names) == 1 else plural(len(names), 'service')})"
        for text, names in sorted(services.items(), key=lambda item: -(len(item[1]) or total))
    ]
