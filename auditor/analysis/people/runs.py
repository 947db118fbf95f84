"""The assumptions of one run about evidence that could not be read."""

from collections.abc import Iterator

from auditor.analysis.people.accounts import Accounts, Directory, intersect, share, subtract, system_of, unite
from auditor.analysis.people.permissions import Group, Machine, Right, Unread
from auditor.analysis.people.routes import Route
from auditor.model.gap import Gap
from auditor.model.ids import join_id
from auditor.model.question import Answer, Topic
from auditor.model.record import ORGANIZATION

_DECLARE = Answer(
    type="declaration",
    text="List all accounts of each person under `scope.people` in `auditor.yaml`.",
    example="scope: {people: {NAME: [LOGIN, ADDRESS]}}",
)
UNDECLARED: Unread = (
    Gap(
        "service.exact",
        "",
        "Accounts in different systems may belong to the same person.",
        "people.undeclared",
        hint=_DECLARE.text,
        origin="any",
        topic=Topic(id=join_id(ORGANIZATION, "people"), is_hidden=True, answers=(_DECLARE,)),
    ),
)
"""It is unknown which undeclared accounts belong together."""


class Run:
    """Treats the given parts of the unread evidence as permitting everything, and all others as permitting nothing."""

    def __init__(
        self,
        directory: Directory,
        opened: frozenset[Unread],
        machines: tuple[Machine, ...] = (),
        outsiders: Group | None = None,
    ) -> None:
        self.outsiders = outsiders
        """If set, no member acts."""
        self.directory = directory
        self.opened = opened
        self.machines = machines
        """The machine accounts that act for their holders."""

    def opens(self, unread: Unread) -> bool:
        """Return whether something is unread, and permits as much as possible."""
        return bool(unread) and unread in self.opened

    def closes(self, unread: Unread) -> bool:
        """Return whether something is unread, and permits nothing."""
        return bool(unread) and unread not in self.opened

    def members(self, group: Group, right: Right | None = None) -> Accounts:
        """Return the accounts of a group, and the machine accounts that have a right without being members."""
        members = () if self.outsiders else self.own_accounts(group)
        for machine in self.machines:
            # An account has the same layer in all roles, also for a holder in `scope.people`.
            own = frozenset([machine.account])
            declared = intersect(members, self.directory.known(own) if self.opened else self.directory.certain(own))
            members = unite(subtract(members, declared), share(machine.account, declared))
            if right in machine.rights or self._is_member(machine, group):
                members = unite(members, share(machine.account, self.own_accounts(machine.holders)))
        return members

    def _is_member(self, machine: Machine, group: Group) -> bool:
        if system_of(machine.account) != group.system or machine.rights.isdisjoint(("account", "any account")):
            return False
        is_listed = bool(group.accounts) if "any account" in machine.rights else machine.account in group.accounts
        return is_listed or self.opens(group.unread)

    def own_accounts(self, group: Group) -> Accounts:
        """Return the accounts of a group, without the machine accounts that act for others."""
        if not self.opened:
            return self.directory.certain(group.accounts)
        return self.directory.possible(group) if self.opens(group.unread) else self.directory.known(group.accounts)


def list_runs(route: Route, directory: Directory, opened: frozenset[Unread]) -> Iterator[Run]:
    """Yield runs with none, one and all of the machine accounts, so that a path uses as few of them as possible."""
    machines = tuple(machine for machine in route.machines if not machine.unread or machine.unread in opened)
    for chosen in dict.fromkeys([(), *((machine,) for machine in machines), machines]):
        yield Run(directory, opened, chosen, route.outsiders)


def list_unread(route: Route, directory: Directory) -> list[Unread]:
    """Return the unread evidence that a route can depend on."""
    groups = [group for group in _list_groups(route) if group]
    parts = [route.unread, *(group.unread for group in groups), *(gate.unread for gate in route.gates)]
    if route.change:
        parts += [*route.change.unread, route.change.branch.workflows_unread]
    parts += [machine.unread for machine in route.machines]
    homes = {layer.home for group in groups for layer, _ in directory.known(group.accounts) if layer.home}
    if len(homes.union(group.system for group in groups if group.unread)) > 1:
        parts.append(UNDECLARED)
    return list(dict.fromkeys(filter(None, parts)))


def _list_groups(route: Route) -> Iterator[Group | None]:
    if change := route.change:
        yield from (change.branch.writers, change.branch.pushers, *change.owners)
        yield from (bypass.group for bypass in change.branch.bypasses)
    yield from route.starters
    yield from (machine.holders for machine in route.machines)
    for gate in route.gates:
        yield from (gate.approvers, gate.bypass)
