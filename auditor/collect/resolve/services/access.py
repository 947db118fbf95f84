"""Derive the facts `service_access` and `account_group`: who has which permission for a service."""

from collections.abc import Iterable, Iterator
from typing import Any

from msgspec.structs import replace

from auditor.analysis.people.accounts import Actor, system_of
from auditor.analysis.people.alone import find_alone
from auditor.analysis.people.permissions import (
    OUTSIDER,
    Account,
    Branch,
    Group,
    Job,
    People,
    Permissions,
    Right,
    Unread,
)
from auditor.analysis.scope.services import get_entry
from auditor.collect.resolve.services import clusters
from auditor.collect.resolve.services.accounts import CLUSTER, GITHUB, GOCDNEXT
from auditor.collect.resolve.services.audit import Audit, ask, doubt
from auditor.collect.resolve.services.service_paths import SERVER_SETTINGS, Holding, ServicePaths
from auditor.model.facts.access import MAX_UNREAD, AccountGroup, Grant, GrantState, Permission, ServiceAccess, group_id
from auditor.model.facts.account_lists import accounts_id
from auditor.model.facts.services import UNREAD_FILES
from auditor.model.gap import Gap
from auditor.model.ids import join_id
from auditor.model.place import At
from auditor.readers.text.text_cache import cache_separately

OUTSIDERS, ANONYMOUS = "github:group:outsiders", "gocdnext:group:anonymous"
_UNNAMED = {OUTSIDER: OUTSIDERS, f"{GOCDNEXT}:?1": ANONYMOUS}
_UNCONFIGURED = {
    clusters.NOT_EVALUATED: CLUSTER,
    clusters.TARGET_NOT_EVALUATED: CLUSTER,
    SERVER_SETTINGS: GOCDNEXT,
}
_BYPASS: Permission = "bypass rules"
_RIGHTS: dict[Right, Permission] = {"push": "write", "approve": "approve", "merge": "merge", "start": "start"}
KEY, APP = "key", "app"
_APP_PERMISSIONS: dict[Permission, tuple[set[str], str]] = {
    "write": ({"contents"}, "an App that can write contents"),
    "change the rules": ({"administration", "organization_administration"}, "an App that can change settings"),
}


class AccessFacts:
    """Creates the facts of services. `groups`: the groups that they refer to, by ID."""

    def __init__(self, audit: Audit, people: People) -> None:
        self._audit, self._people = audit, people
        self._unheld = frozenset(account for account, holders in people.holders.items() if not holders)
        self._owners = {account: min(holders) for account, holders in people.holders.items() if len(holders) == 1}
        self._shared = frozenset(account for account, holders in people.holders.items() if len(holders) > 1)
        self._with_machines = People({**people.holders, **{name: frozenset({name}) for name in self._unheld}})
        """Each machine account without a holder acts like a person."""
        self.groups: dict[str, AccountGroup] = {}
        self._ids: dict[tuple[frozenset[Account], str], str] = {}
        self._name_alone = cache_separately(self._list_accounts, mebibytes=16)

    def describe(self, paths: ServicePaths, at: At, least: int) -> ServiceAccess:
        """Return the permissions of a service. `least`: the number of people that a change needs."""
        holdings = [*(each for job in paths.jobs for each in _list_holdings(job)), *_list_direct(paths), *paths.others]
        others, unread = list[Holding](), [*paths.unread_lists]
        repositories = {each.group.repository for each in holdings if each.permission in {"write", "change the rules"}}
        for repository in sorted(name for name in repositories if name in self._audit.facts["hosted_repository"]):
            found, missing = list_other_access(self._audit, repository)
            others, unread = others + found, unread + missing
        holdings += others
        holdings = sorted(dict.fromkeys(holdings), key=lambda holding: holding.state != "granted")
        grants: dict[tuple[str, ...], Grant] = {}
        for permission, group, state, through, location in holdings:
            if group.accounts or group.unread:
                identity = self._add_group(group.accounts, group.unread, group.at)
                grant = Grant(
                    permission=permission, group=identity, name=group.name, state=state,
                    through=name_account(through), at=location or group.at,
                )  # fmt: skip
                grants.setdefault((permission, identity, through), grant)
        bypass_lists, of_keys = list[tuple[str, Unread]](), self._find_key_lists(paths, repositories)
        of_reviews = _find_review_lists(paths, repositories)
        # An account on a hidden bypass list also needs write access, so such a list hides no account.
        for each in holdings:
            is_bypass = (
                each.permission == _BYPASS or (each.through, each.group.unread) in of_keys or each.group in of_reviews
            )
            (bypass_lists if is_bypass else unread).append((each.group.system, each.group.unread))
        unread += [(system, self._audit.explain_unhosted(paths.repository)) for system in (KEY, APP)]
        for job in paths.jobs:
            unread += [(GITHUB, branch.unread) for branch in (job.source, job.definition) if branch is not None]
            unread += [(gate.approvers.system, gate.unread) for gate in job.gates]
            unread += [(system, job.unread) for system in (GITHUB, GOCDNEXT, CLUSTER) if job.name == UNREAD_FILES]
        reasons = {(system, gap.reason) for system, gaps in unread for gap in gaps}
        reasons |= {(_UNCONFIGURED[it], f"The {it} were not read.") for it in paths.not_evaluated & {*_UNCONFIGURED}}
        unlisted = {system for system, _ in reasons}
        reasons |= {(system, gap.reason) for system, gaps in bypass_lists for gap in gaps}
        known = frozenset[Account]().union(*{each.group.accounts for each in holdings if each.state != "invited"})
        alone, possibly, doubts = self._find_alone(paths, known, least)
        certain, uncertain = self._find_pushers(paths, others)
        alone, possibly = alone | certain, (possibly | uncertain) - alone - certain
        return ServiceAccess(
            at=at,
            grants=list(grants.values()),
            alone=self._add_group(alone, (), at) if alone else "",
            possibly_alone=self._add_group(possibly, doubts, at) if possibly or doubts else "",
            unread=sorted({reason for _, reason in reasons})[:MAX_UNREAD],
            unread_systems=sorted({system for system, _ in reasons}),
            listed_systems=sorted({system for system, _ in reasons} - unlisted),
        )

    def _find_key_lists(self, paths: ServicePaths, repositories: set[str]) -> set[tuple[Account, Unread]]:
        """Return the machine accounts whose unread holders are those of bypass lists, each with the reason. They need
        write access, which is listed for `repositories` and for each declared service."""

        def is_listed(name: str) -> bool:
            return name in repositories or bool(get_entry(self._audit.scope, name).jobs)

        machines = {machine for job in paths.jobs for machine in job.machines if machine.bypasses}
        return {(it.account, it.holders.unread) for it in machines if all(is_listed(b.repository) for b in it.bypasses)}

    def _find_alone(
        self, paths: ServicePaths, known: frozenset[Account], least: int
    ) -> tuple[frozenset[Account], frozenset[Account], Unread]:
        """Return the accounts that act alone, those that possibly do, and why there may be more."""
        proven, possible, unread = frozenset[Account](), frozenset[Account](), tuple[Gap, ...]()
        jobs, direct = tuple(paths.jobs), tuple(paths.direct)
        if least == 1:
            found = find_alone(Permissions(people=self._people, jobs=jobs, direct=direct))
            proven = self._name_alone((found.proven, known, True))
            possible = self._name_alone((found.possible, known, False)) if found.possible != found.proven else proven
            unread = found.unread
        if machines := known & self._unheld:
            found = find_alone(Permissions(people=self._with_machines, jobs=jobs, direct=direct))
            proven |= machines.intersection(actor.person for actor in found.proven)
            possible |= machines.intersection(actor.person for actor in found.possible)
        return proven, possible - proven, unread

    def _find_pushers(
        self, paths: ServicePaths, others: list[Holding]
    ) -> tuple[frozenset[Account], frozenset[Account]]:
        """Return the deploy keys and Apps that can change production with a push, and those that possibly can."""
        writing = [each for each in others if each.permission == "write" and each.state != "invited"]
        if not writing:
            return frozenset(), frozenset()

        def open_to_machines(branch: Branch) -> Branch:
            own = (
                each.group.accounts
                for each in writing
                if each.group.repository == branch.writers.repository and not branch.pull_request
            )
            writers = replace(branch.writers, accounts=frozenset[Account]().union(*own), unread=())
            return replace(
                branch, writers=writers, bypasses=(), pushers=branch.pushers and replace(writers, accounts=frozenset())
            )

        jobs = tuple(
            replace(
                job,
                source=open_to_machines(job.source),
                definition=job.definition and open_to_machines(job.definition),
                machines=(),
            )
            for job in paths.jobs
            if not job.outsiders and not all(each.pull_request for each in (job.source, job.definition) if each)
        )
        found = find_alone(Permissions(people=self._with_machines, jobs=jobs))
        accounts = {account: each.state for each in writing for account in each.group.accounts}
        certain = frozenset(actor.account for actor in found.proven if accounts.get(actor.account) == "granted")
        return certain, frozenset(actor.account for actor in found.possible if actor.account in accounts)

    def _list_accounts(self, search: tuple[frozenset[Actor], frozenset[Account], bool]) -> frozenset[Account]:
        """Return accounts whose holders are exactly the people who act alone. The open run also tries people who have no
        account in `known`; they are left out."""
        actors, known, is_proven = search
        holders, owner = self._people.holders, self._owners.get
        people = {person for person, _ in actors}
        accounts = {account for person, account in actors if owner(account, account) == person} & known
        rest = people - {owner(account, account) for account in accounts}
        if rest:  # they act as a machine account, whose key they can read with their accounts on GitHub
            accounts |= {it for it in known if owner(it, it) in rest and it.startswith(GITHUB)}
            rest -= {owner(account, account) for account in accounts}
        used = {account for _, account in actors} if not known.isdisjoint(self._shared) else ()
        shared = [account for account in known & self._shared if account in used]
        accounts.update(account for account in shared if holders[account] <= people)
        rest.difference_update(*(holders[account] for account in shared if account in accounts))
        named = rest if is_proven else rest & {person for account in shared for person in holders[account]}
        return frozenset(accounts | {person if ":" in person else f"person:{person}" for person in named})

    def _add_group(self, accounts: frozenset[Account], unread: Unread, at: At) -> str:
        """Return the ID of a group."""
        key = accounts, min((gap.reason for gap in unread), default="")
        if key not in self._ids:
            names = sorted(filter(None, [name_account(it) if ":?" in it else it for it in accounts]))
            identity = group_id(names, key[1])
            self.groups.setdefault(identity, AccountGroup(at=at, accounts=names, incomplete=key[1]))
            self._ids[key] = identity
        return self._ids[key]


def _find_review_lists(paths: ServicePaths, repositories: set[str]) -> set[Group]:
    """Return who can skip the review of the pull requests that jobs open in one of `repositories`."""
    gates = (gate for job in paths.jobs for gate in job.gates)
    return {gate.bypass for gate in gates if gate.bypass and gate.pull_request_into in repositories}


def name_account(account: Account) -> str:
    """Return the ID of an `access_account`. Empty for a placeholder of people whose names were not read."""
    if ":?" not in account:
        return account
    return _UNNAMED.get(account) or (account.replace(":?", ":group:", 1) if system_of(account) == CLUSTER else "")


def _list_holdings(job: Job) -> Iterator[Holding]:
    """Yield the permissions on the paths through a job."""
    found = [Holding("start", job.starters)] if job.starters else []
    found += [Holding("write", job.outsiders)] if job.outsiders else []
    for branch, owners in ((job.source, job.owners), (job.definition, job.definition_owners)):
        if branch is not None:
            found += [Holding("write", branch.writers), *([Holding("merge", branch.pushers)] if branch.pushers else ())]
            found += [
                Holding("code owner", _select_writers(group, branch.writers))
                for group in owners
                if group and branch.code_owner_review
            ]
            found += [
                Holding(_BYPASS, bypass.group, "possible" if bypass.unread else "granted", at=bypass.at)
                for bypass in branch.bypasses
                if bypass.merged_with is None
            ]
    for gate in job.gates:
        found += [Holding("approve", gate.approvers), *([Holding("skip a gate", gate.bypass)] if gate.bypass else ())]
    for machine in job.machines:
        permissions = {_RIGHTS[right] for right in machine.rights if right in _RIGHTS}
        if not machine.rights.isdisjoint(("account", "any account")):
            permissions.update(each.permission for each in found if machine.account in each.group.accounts)
        state: GrantState = "possible" if machine.unread else "granted"
        holders = replace(machine.holders, name=f"{machine.holders.name} who {machine.action}")
        found += [Holding(each, holders, state, machine.account, machine.at) for each in sorted(permissions)]
    return (each._replace(state="possible") if job.unread else each for each in found)


def _select_writers(owners: Group, writers: Group) -> Group:
    """Return the code owners without those that GitHub ignores, because they have no write access."""
    return owners if writers.unread else replace(owners, accounts=owners.accounts & writers.accounts)


def _list_direct(paths: ServicePaths) -> Iterator[Holding]:
    for access in paths.direct:
        yield Holding("change directly", access.group)
        yield from (Holding("approve", gate.approvers) for gate in access.gates)


def list_other_access(audit: Audit, repository: str) -> tuple[list[Holding], list[tuple[str, Unread]]]:
    """Return the permissions of deploy keys, Apps and invited accounts in a repository on GitHub, which the count of
    people leaves out. Also return the systems whose lists were not read."""
    holdings, unread = list[Holding](), list[tuple[str, Unread]]()

    def find(kind: str, identity: str, system: str, what: str) -> Any:
        fact = audit.facts[kind].get(identity)
        if fact is None:
            gaps = audit.gaps_around(identity, kind)
            reason = f"The {what} were not read. {gaps[0].reason if gaps else ''}".rstrip()
            unread.append((system, doubt(reason, topic=ask(what, of=repository, hidden=True))))
        return fact

    def add(permission: Permission, name: str, accounts: Iterable[str], at: At, state: GrantState = "granted") -> None:
        if members := frozenset(map(str.lower, accounts)):
            system = min(members).partition(":")[0]
            group = Group(name=name, system=system, accounts=members, repository=repository, at=at)
            holdings.append(Holding(permission, group, state))

    if keys := find("writing_keys", join_id(repository, "access"), KEY, "deploy keys on GitHub"):
        add("write", "a deploy key", (f"{KEY}:{repository}/{key.title}" for key in keys.keys), keys.at)
    apps = find("writing_apps", accounts_id(repository), APP, "installed Apps on GitHub")
    for app in apps.apps if apps else ():
        for permission, (needs, name) in _APP_PERMISSIONS.items():
            if not needs.isdisjoint(app.writes):
                state: GrantState = "granted" if app.all_repositories else "possible"
                add(permission, name, [f"{GITHUB}:{app.slug}[bot]"], app.at, state)
    if invited := audit.facts["invitations"].get(join_id(repository, "access")):  # an invitation is no access yet
        writers, administrators = (
            (f"{GITHUB}:{login}" for login in logins) for logins in (invited.writers, invited.administrators)
        )
        add("write", "a person who is invited", writers, invited.at, "invited")
        add("change the rules", "a person who is invited", administrators, invited.at, "invited")
    elif keys and audit.gaps_around(join_id(repository, "access"), "invitations"):
        # A leaver is always searched in the system KEY, and both lists need the same permission.
        find("invitations", join_id(repository, "access"), KEY, "invitations on GitHub")
    return holdings, unread
