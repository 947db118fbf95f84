"""What one run proves about each permission: who has it, and who does not.

An unread list, or a service that is added or no longer evaluated, proves neither a removal nor an addition. Accounts
on GitHub are compared by their numeric IDs, so a renamed login is no change.
"""

from collections import Counter
from collections.abc import Iterator, Mapping, Sequence
from typing import Literal, get_args

from msgspec import Struct

from auditor.compare.facts import rename_id
from auditor.model.access import AccessRecord
from auditor.model.facts.access import MAX_UNREAD, AccessAccount, Grant, Permission, ServiceAccess
from auditor.model.report import Report

type Ability = Permission | Literal["alone"]
ABILITIES: tuple[Ability, ...] = ("alone", *get_args(Permission))
Identities = frozenset[str]
"""Accounts as `SYSTEM:NUMBER`, with a serial number that stays the same if a login changes."""
_ALL_SYSTEMS = "*"
_NEED_WRITE: tuple[Ability, ...] = ("alone", "merge", "code owner", "bypass rules")
"""Permissions that an account on GitHub can only use with write access."""


class Observation(Struct, frozen=True, kw_only=True):
    """One permission for one service in one run."""

    held: Identities = frozenset()
    possible: Identities = frozenset()
    incomplete: frozenset[str] = frozenset({_ALL_SYSTEMS})
    """Systems in which a group with this permission can have more members."""
    unread: frozenset[str] = frozenset()
    """Lists of the service that were not read."""
    unread_systems: frozenset[str] = frozenset()
    """Systems of these lists."""
    through: frozenset[str] = frozenset()
    """Systems of the machine accounts, Apps and deploy keys that give the permission to other accounts."""
    write: Observation | None = None
    """The permission `write`, if accounts on GitHub need it for this one."""
    scope: object = None
    """Everything that determines which settings were evaluated."""
    grants: Sequence[str] = ()
    """Names of the groups that have the permission."""
    declared: Mapping[str, object] = {}
    """For acting alone, the entries of `scope.people` for each account."""

    def hides_grants(self, earlier: Observation) -> bool:
        """Return whether groups of an earlier run can be missing because fewer lists were read."""
        return not self.unread <= earlier.unread and bool(Counter(earlier.grants) - Counter(self.grants))

    def find_absent(self, accounts: Identities, seen: Observation) -> Identities:
        """Return the accounts that are proven not to have the permission. They have it in `seen`, so this run must
        cover at least the same lists."""
        unread, missing = self.incomplete, accounts - self.held - self.possible
        if not (self.unread <= seen.unread and self.unread_systems <= seen.unread_systems):
            unread |= self.unread_systems
        if unread & {_ALL_SYSTEMS, *seen.through} or (self.scope != seen.scope and self.grants != seen.grants):
            return frozenset()
        cannot_write = self.write.find_absent(missing, seen.write) if unread and self.write and seen.write else ()
        return frozenset(
            account
            for account in missing
            if (not _can_be_missing(account, unread) or (account in cannot_write and account.startswith("github:")))
            and self.declared.get(account, seen.declared.get(account)) == seen.declared.get(account)
        )


def _can_be_missing(account: str, unread: frozenset[str]) -> bool:
    """Apps are also in the lists of GitHub, and a person without an own account can be behind any list."""
    system = account.partition(":")[0]
    return system in unread or (system == "person" and bool(unread)) or (system == "app" and "github" in unread)


def _find_system(account_id: str) -> str:
    return "app" if account_id.endswith("[bot]") else account_id.partition(":")[0]


class Observer:
    """Reads the access of consecutive runs. Accounts keep their identity, and equal sets are the same object."""

    def __init__(self, renamed: Mapping[str, str]) -> None:
        self.accounts: dict[str, tuple[str, AccessAccount | None]] = {}
        """Identity -> latest ID and fact."""
        self.scope: object = None
        """`Observation.scope` of the latest run."""
        self._renamed = renamed
        self._by_id: dict[str, tuple[str, int]] = {}
        self._by_number: dict[tuple[str, int], str] = {}
        self._record = AccessRecord()
        self._groups: dict[str, Identities] = {}
        self._sets: dict[Identities, Identities] = {}
        self._unions: dict[tuple[str, ...], Identities] = {}
        self._systems: dict[str, frozenset[str]] = {}
        self._declared: dict[str, object] = {}
        self._time = ""

    def observe(self, report: Report, record: AccessRecord) -> Iterator[tuple[tuple[str, Ability], Observation]]:
        """Yield each permission of each service."""
        clusters = [name for name, kind in report.containers.items() if kind == "cluster"]
        scope = (report.scope.production, sorted(clusters), report.tool.get("version"))
        self.scope = self.scope if scope == self.scope else scope
        names = {old: new for old, new in self._renamed.items() if new not in record.services}
        ids = {*record.accounts, *(account for group in record.groups.values() for account in group.accounts)}
        identities = {name: self._identify(name, record.accounts.get(name), names) for name in sorted(ids)}
        declared: dict[str, object] = {
            identities[name]: [sorted(report.scope.people.get(holder, ())) for holder in account.holders]
            if account.type == "person"
            else account.holders
            for name, account in record.accounts.items()
        }
        self._declared = self._declared if declared == self._declared else declared
        self._groups = {
            name: frozenset(map(identities.__getitem__, own.accounts)) for name, own in record.groups.items()
        }
        self._record, self._sets, self._unions = record, {own: own for own in self._unions.values()}, {}
        self._systems, self._time = {}, report.as_of
        for name, service in record.services.items():
            write = self._observe(service, "write", None)
            for ability in ABILITIES:
                needed = write if ability in _NEED_WRITE and write.grants else None
                yield (names.get(name, name), ability), self._observe(service, ability, needed)

    def _identify(self, account_id: str, account: AccessAccount | None, renamed: Mapping[str, str]) -> str:
        """Return the identity of an account. The numeric ID decides; without one, the name does."""
        system, _, name = account_id.partition(":")
        if system == "key":
            name = rename_id(name, {old.lower(): new.lower() for old, new in renamed.items()})
        current, number = f"{system}:{name}", account.number if account is not None else 0
        numbered = (_find_system(account_id), number)
        identity, earlier = self._by_id.get(current, ("", 0))
        if number:
            identity = self._by_number.get(numbered, "" if earlier else identity)
        identity = identity or f"{numbered[0]}:{len(self.accounts)}"
        if number:
            self._by_number[numbered] = identity
        self._by_id[current] = (identity, number or earlier)
        self.accounts[identity] = (account_id, account)
        return identity

    def _observe(self, service: ServiceAccess, ability: Ability, write: Observation | None) -> Observation:
        grants = _find_grants(service, ability)
        held = [grant.group for grant in grants if grant.state == "granted"]
        possible = [grant.group for grant in grants if grant.state == "possible"]
        groups = [self._record.groups.get(grant.group) for grant in grants]
        unread = {*service.unread, *(group.incomplete for group in groups if group is not None and group.incomplete)}
        if len(service.unread) >= MAX_UNREAD:
            unread.add(f"further lists in {self._time}")
        if ability == "alone":
            held, possible = ([name] if name else [] for name in (service.alone, service.possibly_alone))
        systems = frozenset(service.unread_systems or [_ALL_SYSTEMS])
        incomplete = {system for name in (*held, *possible) for system in self._incomplete_systems(name, systems)}
        return Observation(
            held=self._union(held),
            possible=self._union(possible),
            incomplete=frozenset(incomplete | {_ALL_SYSTEMS} if None in groups else incomplete),
            unread=frozenset(unread),
            unread_systems=systems if unread or service.unread_systems else frozenset(),
            through=frozenset(_find_system(grant.through) for grant in grants if grant.through),
            write=write,
            scope=self.scope,
            grants=sorted(grant.name for grant in grants),
            declared=self._declared if ability == "alone" else {},
        )

    def _incomplete_systems(self, name: str, unread_systems: frozenset[str]) -> frozenset[str]:
        """Return the systems in which a group can have more members."""
        group = self._record.groups.get(name)
        if group is None:
            return frozenset({_ALL_SYSTEMS})
        if group.incomplete and name not in self._systems:
            self._systems[name] = frozenset(map(_find_system, group.accounts))
        return self._systems[name] | unread_systems if group.incomplete else frozenset()

    def _union(self, groups: Sequence[str]) -> Identities:
        key = tuple(sorted(set(groups)))
        if key not in self._unions:
            union = frozenset[str]().union(*(self._groups.get(name, ()) for name in key))
            self._unions[key] = self._sets.setdefault(union, union)
        return self._unions[key]


def _find_grants(service: ServiceAccess, ability: Ability) -> list[Grant]:
    """Return the grants that a permission depends on. An invitation is no access."""
    grants = [grant for grant in service.grants if grant.state != "invited"]
    if ability == "alone":
        return [grant for grant in grants if grant.permission != "change the rules"]
    return [grant for grant in grants if grant.permission == ability]
