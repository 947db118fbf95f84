"""Facts about who has a role on the server, and who is in the groups of approval gates."""

from collections.abc import Iterable, Iterator

from auditor.collectors import Yielded
from auditor.collectors.gocdnext.server.missing import Fields, Missing
from auditor.collectors.gocdnext.server.people import Account
from auditor.collectors.gocdnext.server.projects import Server
from auditor.collectors.gocdnext.server.records import User
from auditor.model.accounts import SERVICE_ACCOUNT
from auditor.model.facts.ci_server import ServerGroup
from auditor.model.record import ORGANIZATION

APPROVING_ROLES = frozenset({"maintainer", "admin"})
_ROLES = {"maintainer": APPROVING_ROLES, "admin": frozenset({"admin"})}
"""Role -> the roles that include it."""


def group_facts(server: Server, names: Iterable[str]) -> Iterator[Yielded]:
    """Yield the roles `maintainer` and `admin`, and the groups with these names."""
    wanted = [*(("roles", role) for role in _ROLES), *(("groups", name) for name in sorted(names) if name)]
    for folder, name in wanted:
        fields = Fields("server_group", f"{ORGANIZATION}/gocdnext/{server.api.host}/{folder}/{name}")
        try:
            server.admin.require_current(server.end)
            yield fields.identity, _read_role(server, name, fields) if folder == "roles" else _read_group(server, name)
        except Missing as error:
            yield error.gap(fields.kind, fields.identity)
        yield from fields.gaps


def _read_role(server: Server, role: str, fields: Fields) -> ServerGroup:
    users = _enabled(server.admin.users().values(), _ROLES[role])
    held = fields.read("complete", lambda: _held_service_accounts(server, _ROLES[role]))
    return ServerGroup(
        at=users[0].location if users else server.admin.locate("/admin/users"),
        origin="live",
        name=role,
        members=sorted({*(Account.of(user).id for user in users), *(held or ())}),
        complete=None if held is None else True,
    )


def _held_service_accounts(server: Server, roles: frozenset[str]) -> list[str]:
    """Return the service accounts with one of the roles that `scope.people` lists. Others give no person a permission."""
    declared = {account.lower() for accounts in server.context.scope.people.values() for account in accounts}
    if not any(account.endswith(SERVICE_ACCOUNT) for account in declared):
        return []
    enabled = (entry for entry in server.admin.service_accounts() if entry.disabled_at is None and entry.role in roles)
    return [account for entry in enabled if (account := entry.name.lower() + SERVICE_ACCOUNT) in declared]


def _read_group(server: Server, name: str) -> ServerGroup:
    admin = server.admin
    group = admin.groups().get(name)
    users = [] if group is None else [user for user, _ in admin.users_in(group)]
    return ServerGroup(
        at=admin.locate("/admin/groups") if group is None else group.location,
        origin="live",
        name=name,
        members=sorted({Account.of(user).id for user in _enabled(users, APPROVING_ROLES)}),
    )


def _enabled(users: Iterable[User], roles: frozenset[str]) -> list[User]:
    return [user for user in users if user.disabled_at is None and user.role in roles]
