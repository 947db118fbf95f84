"""Look up the accounts and permissions of a person in one run, and follow them from run to run."""

from bisect import bisect_left
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping
from datetime import date
from functools import cached_property
from typing import get_args

from msgspec import Struct

from auditor.collect.access.spelling import KnownNames
from auditor.model.access import AccessRecord
from auditor.model.facts.access import Grant, Permission, ServiceAccess
from auditor.model.facts.reviews import HeldAccount
from auditor.model.record import Remark
from auditor.words import join_quoted, shorten_list

type Held = dict[str, list[tuple[str, Grant]]]
"""ID of an account -> its permissions, each with its service."""


class StoredRuns(Struct, frozen=True, kw_only=True):
    """The runs before this one whose reports were not pruned."""

    times: Mapping[int, str] = {}
    """Number of a run -> its time, in the order of the times."""
    read: Callable[[int], AccessRecord | None] = lambda _: None
    """Returns the access in a run, None if it is not recorded. Raises StoreError."""
    error: str = ""
    """Why the run store is not read, as a sentence."""
    is_optional: bool = False
    """Whether the results that are unknown for this reason do not affect the exit code."""

    def read_previous(self) -> AccessRecord:
        """Return the access in the latest run. Raises StoreError."""
        return (self.read([*self.times][-1]) if self.times else None) or AccessRecord()

    def snapshots(self, after: str = "") -> Iterator[Snapshot]:
        """Yield the runs after a time that recorded access. Raises StoreError."""
        for number, time in self.times.items():
            if time > after and (record := self.read(number)) is not None:
                yield Snapshot(record, time)


class Snapshot:
    """The access in one run. `unlisted`: the paths that can contain further services."""

    def __init__(self, record: AccessRecord, as_of: str, unlisted: Collection[str] = ()) -> None:
        self.record, self.as_of, self.unlisted = record, as_of, unlisted

    @cached_property
    def by_name(self) -> dict[str, list[str]]:
        """Return the IDs of the accounts for each name of an account or holder, in lower case."""
        index: dict[str, list[str]] = {}
        for identity, account in self.record.accounts.items():
            for name in {account.name, *account.holders}:
                index.setdefault(name.lower(), []).append(identity)
        return index

    @cached_property
    def names(self) -> KnownNames:
        """Return the names of all accounts and holders."""
        return KnownNames(self.by_name)

    @cached_property
    def by_number(self) -> dict[int, str]:
        """Return the ID of the account for each numeric ID on GitHub."""
        return {account.number: identity for identity, account in self.record.accounts.items() if account.number}

    @cached_property
    def _grants(self) -> dict[str, list[tuple[str, Grant]]]:
        by_group: dict[str, list[tuple[str, Grant]]] = {}
        for name, service in self.record.services.items():
            for grant in service.grants:
                by_group.setdefault(grant.group, []).append((name, grant))
        return by_group

    @cached_property
    def _unread_services(self) -> dict[str, set[str]]:
        by_system: dict[str, set[str]] = {}
        for name, service in self.record.services.items():
            for system in list_unlisted_systems(service):
                by_system.setdefault(system, set()).add(name)
        return by_system

    def is_member(self, account: str, group: str) -> bool:
        """Return whether a group is known to contain an account."""
        members = self.record.groups[group].accounts if group in self.record.groups else []
        position = bisect_left(members, account)
        return members[position : position + 1] == [account]

    def find_accounts(self, names: Iterable[str], known: Collection[HeldAccount]) -> set[str]:
        """Return the accounts and keys of a person. `known`: those in earlier runs, which identify the person after a
        login was renamed or taken over."""
        accounts, numbers = self.record.accounts, {one.number for one in known}
        former = {one.account for one in known if one.number}
        taken_over = {key for key in former & accounts.keys() if accounts[key].number not in {0, *numbers}}
        found = {self.by_number[number] for number in numbers & self.by_number.keys()}
        for one in known:
            account = accounts.get(one.account)
            if account and (account.type == "person" or (account.type == "deploy key" and not account.holders)):
                found.add(one.account)
        logins = {accounts[key].name.lower() for key in found if accounts[key].type == "person"}
        return found.union(*(self.by_name.get(name, ()) for name in {*names, *logins})) - taken_over

    def list_permissions(self, accounts: Iterable[str], services: Collection[str] = ()) -> Held:
        """Return the permissions of the accounts that have any. `services`: the only services, if there are any."""
        held: Held = {}
        for account in sorted(accounts):
            grants = (pair for group, pairs in self._grants.items() if self.is_member(account, group) for pair in pairs)
            if selected := [pair for pair in grants if not services or pair[0] in services]:
                held[account] = selected
        return held

    def explain_unread(self, service: str, systems: Collection[str]) -> str:
        """Return why it is unknown whether accounts of these systems have a permission for a service, or ""."""
        access = self.record.services.get(service)
        if access is None:
            return f"`{service}` is not among the services that were read."
        if unread := sorted(list_unlisted_systems(access).intersection(systems)):
            groups = (self.record.groups.get(grant.group) for grant in access.grants)
            reasons = [group.incomplete for group in groups if group and group.incomplete] or access.unread
            what = "deploy keys" if unread[0] == "key" else f"accounts of `{unread[0]}`"
            return " ".join([f"The {what} that can change `{service}` were not read completely.", *reasons[:1]])
        return ""

    def find_doubt(self, held: Held, systems: Collection[str], services: set[str]) -> str:
        """Return the first reason why a person can have more than the proven permissions in `held`, or ""."""
        for account, pairs in held.items():
            if possible := [service for service, grant in pairs if grant.state == "possible"]:
                return f"Unread evidence can allow `{self.record.accounts[account].name}` to change `{possible[0]}`."
        unread = services - self.record.services.keys()
        unread = unread.union(*(services & self._unread_services.get(system, set()) for system in systems))
        return self.explain_unread(min(unread), systems) if unread else ""

    def describe(self, held: Held) -> list[Remark]:
        """Return one clause for each account with a proven permission or an invitation."""
        remarks = []
        for identity, pairs in held.items():
            granted = [pair for pair in pairs if pair[1].state == "granted"]
            if not (proven := granted or [pair for pair in pairs if pair[1].state == "invited"]):
                continue
            account = self.record.accounts[identity]
            what = {"person": "account", "machine": "machine account", "app": "App"}.get(account.type, account.type)
            services = shorten_list([f"`{name}`" for name in sorted({name for name, _ in proven})], 3)
            own = {grant.permission for _, grant in proven}
            permissions = join_quoted(name for name in get_args(Permission) if name in own)
            verb = "can still change" if granted else "is still invited to"
            message = f"the {what} `{account.name}` {verb} {services} ({permissions})"
            remarks.append(Remark(message=message, at=proven[0][1].at))
        return remarks


def list_systems(accounts: Iterable[HeldAccount]) -> set[str]:
    """Return the systems of these accounts, as in `service_access.unread_systems`."""
    return {"app" if one.account.endswith("[bot]") else one.account.partition(":")[0] for one in accounts}


def list_unlisted_systems(service: ServiceAccess) -> set[str]:
    """Return the systems in which an account without a grant can have a permission."""
    return set(service.unread_systems).difference(service.listed_systems)


def count_days(start: str, end: str) -> int:
    """Return the days between the dates of two times."""
    return (date.fromisoformat(end[:10]) - date.fromisoformat(start[:10])).days
