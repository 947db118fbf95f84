"""The assumptions of one run about evidence that could not be read."""

from __future__ import annotations

from collections.abc import Iterator

from auditor.analysis.people.accounts import Accounts, Directory
from auditor.analysis.people.permissions import Group, Unread
from auditor.analysis.people.routes import Route
from auditor.model.gap import Gap

UNDECLARED: Unread = (
    Gap(
        kind="service.exact",
        path="",
        reason="Accounts in different systems may belong to the same person.",
        hint="List all accounts of each person under `scope.people` in `auditor.yaml`.",
        origin="any",
    ),
)
"""It is unknown which undeclared accounts belong together."""


class Run:
    """Treats the given parts of the unread evidence as permitting everything, and all others as permitting nothing."""

    def __init__(self, directory: Directory, opened: frozenset[Unread]) -> None:
        self.directory = directory
        self.opened = opened

    def opens(self, unread: Unread) -> bool:
        """Return whether something is unread, and permits as much as possible."""
        return bool(unread) and unread in self.opened

    def closes(self, unread: Unread) -> bool:
        """Return whether something is unread, and permits nothing."""
        return bool(unread) and unread not in self.opened

    def members(self, group: Group) -> Accounts:
        """Return the accounts of a group."""
        if not self.opened:
            return self.directory.certain(group.accounts)
        return self.directory.possible(group) if self.opens(group.unread) else self.directory.known(group.accounts)


def list_unread(route: Route, directory: Directory) -> list[Unread]:
    """Return the unread evidence that a route can depend on."""
    groups = [group for group in _list_groups(route) if group]
    parts = [route.unread, *(group.unread for group in groups), *(gate.unread for gate in route.gates)]
    if route.change:
        parts += [route.change.branch.unread, route.change.branch.workflows_unread]
    homes = {layer.home for group in groups for layer, _ in directory.known(group.accounts) if layer.home}
    if len(homes.union(group.system for group in groups if group.unread)) > 1:
        parts.append(UNDECLARED)
    return list(dict.fromkeys(filter(None, parts)))


def _list_groups(route: Route) -> Iterator[Group | None]:
    if change := route.change:
        yield from (change.branch.writers, change.branch.pushers, *change.owners)
        yield from (bypass.group for bypass in change.branch.bypasses)
    yield from route.starters
    for gate in route.gates:
        yield from (gate.approvers, gate.bypass)
