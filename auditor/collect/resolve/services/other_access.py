"""Find the permissions that the count of people leaves out: those of deploy keys, Apps and invited accounts."""

from collections.abc import Iterable
from typing import Any

from auditor.analysis.people.permissions import Group, Unread
from auditor.collect.resolve.services.accounts import GITHUB
from auditor.collect.resolve.services.audit import Audit, ask, doubt
from auditor.collect.resolve.services.service_paths import Holding
from auditor.model.facts.access import GrantState, Permission
from auditor.model.facts.account_lists import accounts_id
from auditor.model.ids import join_id
from auditor.model.place import At

KEY, APP = "key", "app"
_APP_PERMISSIONS: dict[Permission, tuple[set[str], str]] = {
    "write": ({"contents"}, "an App that can write contents"),
    "change the rules": ({"administration", "organization_administration"}, "an App that can change settings"),
}


def list_other_access(audit: Audit, repository: str) -> tuple[list[Holding], list[tuple[str, Unread]]]:
    """Return the permissions in a repository on GitHub, and the systems whose lists were not read."""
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
