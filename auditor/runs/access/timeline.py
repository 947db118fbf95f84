"""Follow each permission through consecutive runs. No clock, store or network is used, so that `auditor verify` can
derive the changes again.

A change needs two proofs: a run in which the account has the permission, and a run in which it does not.
"""

from collections import defaultdict
from collections.abc import Iterable, Iterator, Mapping
from typing import Literal

from msgspec import Struct
from msgspec.structs import replace

from auditor.model.access import AccessChange, AccessRecord
from auditor.model.record import group_by
from auditor.model.report import Report
from auditor.runs.access.observations import ABILITIES, Ability, Identities, Observation, Observer
from auditor.words import sentence

_UNOBSERVED = Observation()
_MAX_EARLIER = 8
"""Number of earlier observations of one permission that are kept to prove that an account is new."""
type _Event = tuple[Literal["gained", "lost", "temporary", "unknown"], str, str, int]


class _Holders(Struct, frozen=True, kw_only=True):
    """Accounts with the same history of one permission."""

    accounts: Identities
    seen: Observation
    """Latest observation in which they have it, unless that one lacks groups of an earlier one."""
    is_new: bool = False
    """Whether an earlier run proves that they did not have it."""
    first_seen: str = ""
    last_seen: str = ""
    gone_in: int = 0

    @property
    def events(self) -> Iterator[_Event]:
        """Yield what is reported about the accounts."""
        if self.gone_in:
            yield "temporary" if self.is_new else "lost", self.first_seen, self.last_seen, self.gone_in
            return
        if self.is_new:
            yield "gained", self.first_seen, self.last_seen, 0
        if self.last_seen:
            yield "unknown", self.first_seen, self.last_seen, 0


class _History(Struct):
    """The history of one permission for one service."""

    latest: Observation = _UNOBSERVED
    earlier: dict[object, Observation] = {}
    """The latest observation for each combination of unread lists."""
    holders: list[_Holders] = []
    former: list[_Holders] = []
    earlier_held: Identities = frozenset()
    """Accounts of the observation before `latest`."""
    changed_in: int = 0
    """Number of the run in which `latest` began."""
    added: Identities = frozenset()
    """Accounts that this run added: new ones, and possible ones that are now proven although no further list was read."""

    def add(self, now: Observation, number: int, time: str, previous_time: str) -> None:
        """Add an observation. `previous_time` is empty for the first run."""
        holders, new = [], now.held
        for old in self.holders:
            staying, missing = _split(old.accounts, now.held)
            gone, unknown = _split(missing, now.find_absent(missing, old.seen))
            last_seen, new = old.last_seen or previous_time, new - staying if staying else new
            holders += [
                replace(old, accounts=staying, seen=old.seen if now.hides_grants(old.seen) else now, last_seen="")
            ]
            holders += [replace(old, accounts=unknown, last_seen=last_seen)]
            if gone:
                self.former.append(replace(old, accounts=gone, seen=_UNOBSERVED, last_seen=last_seen, gone_in=number))
        gained, others = _split(
            new, frozenset[str]().union(*(old.find_absent(new, now) for old in self.earlier.values()))
        )
        holders += [_Holders(accounts=gained, seen=now, is_new=True, first_seen=time)]
        holders += [_Holders(accounts=others, seen=now, first_seen=time if previous_time else "")]
        is_same_view = self.latest.unread <= now.unread and self.latest.scope == now.scope
        self.changed_in, self.added = number, gained | (now.held & self.latest.possible if is_same_view else set())
        self.earlier_held = self.latest.held
        self.latest, self.holders = now, [entry for entry in holders if entry.accounts]
        key = (now.incomplete, now.unread, now.unread_systems, now.possible)
        self.earlier.pop(key, None)
        self.earlier = dict([*self.earlier.items(), (key, now)][-_MAX_EARLIER:])


def _split(accounts: Identities, others: Identities) -> tuple[Identities, Identities]:
    """Return the accounts that are among the others, and the rest. An undivided set is not copied."""
    if accounts is others or accounts <= others:
        return accounts, frozenset()
    return (frozenset(), accounts) if accounts.isdisjoint(others) else (accounts & others, accounts - others)


class Timeline:
    """The changes of access in consecutive runs. It keeps the changes, but not the runs."""

    def __init__(self, renamed: Mapping[str, str] | None = None) -> None:
        """`renamed` maps the former names of repositories to the current ones."""
        self._observer = Observer(renamed or {})
        self._histories: dict[tuple[str, Ability], _History] = defaultdict(_History)
        self._time = ""
        self._keys: dict[str, list[str]] = {}
        """Person in lower case -> their deploy keys, Apps and machine accounts in the latest run."""
        self.held: dict[str, set[str]] = defaultdict(set)
        """The same for all runs."""
        self._limits: dict[str, list[tuple[int, int]]] = defaultdict(list)
        self._first = self._number = 0
        self._inputs: object = None
        """What the observations of the latest run depend on."""
        self._repeated: list[str] | None = None
        """The limits of the latest run, if it has the same inputs as the run before it."""

    def add(self, number: int, report: Report) -> None:
        """Add the next run."""
        if (record := report.access) is None:
            self.skip(number, "Access was not recorded.")
            return
        inputs = (record.accounts, record.groups, record.services, report.scope, report.containers, report.tool)
        is_same, self._inputs = inputs == self._inputs, inputs
        limits = self._repeated if is_same and self._repeated is not None else self._follow(number, report, record)
        self._repeated, self._time = limits if is_same else None, report.as_of
        self._add_limits(number, limits)

    def skip(self, number: int, reason: str) -> None:
        """Add a run that proves nothing."""
        self._add_limits(number, [reason])

    def _add_limits(self, number: int, limits: Iterable[str]) -> None:
        for limit in limits:
            spans = self._limits[limit]
            first = spans.pop()[0] if spans and spans[-1][1] == self._number else number
            spans.append((first, number))
        self._first, self._number = self._first or number, number

    def _follow(self, number: int, report: Report, record: AccessRecord) -> list[str]:
        """Update the history of each permission. Return what limits the comparison with this run."""
        scope, known = self._observer.scope, {service for service, _ in self._histories}
        observations = dict(self._observer.observe(report, record))
        for key in dict.fromkeys([*self._histories, *observations]):
            now, history = observations.get(key, _UNOBSERVED), self._histories[key]
            if now != history.latest:
                history.add(now, number, report.as_of, self._time)
        services = {service for service, _ in observations}
        limits = {group.incomplete for group in record.groups.values() if group.incomplete}
        limits |= {text for service in record.services.values() for text in service.unread}
        limits |= {f"`{service}` was not evaluated as a service." for service in known - services}
        if self._time:
            limits |= {f"`{service}` was evaluated as a service for the first time." for service in services - known}
            if scope != self._observer.scope:
                limits.add("`scope.production`, the clusters or the version of `auditor` changed.")
        self._time, self._keys = report.as_of, {}
        for account_id, account in sorted(record.accounts.items()):
            for holder in account.holders if account.type != "person" else ():
                self._keys.setdefault(holder.lower(), []).append(account_id)
                self.held[holder.lower()].add(account_id)
        return sorted(limits)

    def limits(self, *, constant: bool = True) -> list[str]:
        """Return why changes can be missing. Reasons that apply to the same runs share an entry. `constant`:
        include those that apply to all runs."""
        limits = [text for text, spans in self._limits.items() if constant or spans != [(self._first, self._number)]]
        reasons = group_by(limits, lambda limit: _describe_runs(self._limits[limit]))
        return [
            " ".join([f"{runs}:", *map(sentence, texts[:2]), *[f"({len(texts) - 2:,} more)"] * (len(texts) > 2)])
            for runs, texts in reasons.items()
        ]

    def find_newly_alone(self) -> dict[str, set[str]]:
        """Return the names that can act alone since the latest run, with their services."""
        services = defaultdict(set)
        for (service, ability), history in self._histories.items():
            if ability == "alone" and history.changed_in == self._number and history.added:
                for name in set(map(self._name, history.added)) - set(map(self._name, history.earlier_held)):
                    services[name].add(service)
        return services

    def changes(self) -> list[AccessChange]:
        """Return the changes, oldest first. Services in which an account has the same change share an entry."""
        services: dict[tuple[_Event, Identities], dict[str, set[Ability]]] = defaultdict(lambda: defaultdict(set))
        for (service, ability), history in self._histories.items():
            for holders in (*history.former, *history.holders):
                for event in holders.events:
                    services[event, holders.accounts][service].add(ability)
        by_account: dict[tuple[_Event, str], dict[str, frozenset[Ability]]] = defaultdict(dict)
        for (event, accounts), abilities in services.items():
            frozen = {service: frozenset(own) for service, own in abilities.items()}
            for account in accounts:
                entry = by_account[event, account]
                entry |= frozen | {
                    service: entry[service] | frozen[service] for service in entry.keys() & frozen.keys()
                }
        changes = [change for key, abilities in by_account.items() for change in self._describe(*key, abilities)]
        return sorted(changes, key=_order)

    def _describe(
        self, event: _Event, identity: str, abilities: Mapping[str, frozenset[Ability]]
    ) -> Iterator[AccessChange]:
        account_id, account = self._observer.accounts[identity]
        name = self._name(identity)
        services = defaultdict(list)
        for service, own in abilities.items():
            services[own].append(service)
        for own, names in services.items():
            yield AccessChange(
                name=name,
                account=account_id,
                type=account.type if account is not None else "person",
                change=event[0],
                permissions=[ability for ability in ABILITIES if ability in own],
                services=sorted(names),
                first_seen=event[1],
                last_seen=event[2],
                gone_in=event[3],
                still_holds=self._keys.get(name.lower(), []) if event[0] in {"lost", "temporary"} else [],
            )

    def _name(self, identity: str) -> str:
        """Return the name of the person, or of the account."""
        account_id, account = self._observer.accounts[identity]
        if account is None:
            return account_id.partition(":")[2]
        return account.holders[0] if account.type == "person" and len(account.holders) == 1 else account.name


def _order(change: AccessChange) -> tuple[object, ...]:
    time = change.last_seen if change.change in {"lost", "unknown"} else change.first_seen
    return time, change.name, change.account, change.change, change.services, change.permissions, change.first_seen


def _describe_runs(spans: list[tuple[int, int]]) -> str:
    numbers = ", ".join(str(first) if first == last else f"{first} to {last}" for first, last in spans)
    return f"Run {numbers}" if numbers.isdigit() else f"Runs {numbers}"
