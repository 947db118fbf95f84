"""Users, service accounts, groups and the audit log of the fake server."""

import random
import uuid
from datetime import UTC, datetime

from tests.servers.gocdnext.clock import Clock
from tests.servers.gocdnext.state import Event, Group, Json, Refused, Role, User

ADMIN = "gnk_sa_fakeadmintoken"
MAINTAINER = "gnk_sa_fakemaintainertoken"
VIEWER = "gnk_sa_fakeviewertoken"
"""The tokens of three service accounts."""

SERVICE_ACCOUNT = "service_account"


class Accounts:
    """Without `by`, the first administrator (`root`) performs an administrative action."""

    def __init__(self, now: datetime) -> None:
        self.clock = Clock(now)
        self._random = random.Random(0)
        self.events: list[Event] = []
        """The audit log, oldest first."""
        self.groups: dict[str, Group] = {}
        email = "root@my-org.example"
        self.root = User(self.new_id(), email, "Root", "admin", "local", email, now, now)
        self.users = [self.root]
        self.record(None, "user.create", "user", self.root.id, {"email": email, "role": "admin"})
        self.tokens: dict[str, User] = {}
        """The account of each token. Add an entry for the token of a person."""
        self.add_service_account("auditor-admin", "admin", ADMIN)
        self.add_service_account("auditor-maintainer", "maintainer", MAINTAINER)
        self.add_service_account("auditor-viewer", "viewer", VIEWER)

    def new_id(self) -> str:
        return str(uuid.UUID(int=self._random.getrandbits(128), version=4))

    def record(self, actor: User | None, action: str, target_type: str, target_id: str, metadata: Json) -> None:
        """Write an audit event a few milliseconds after the change that it describes."""
        at = self.clock.advance(milliseconds=4)
        self.events.append(Event(self.new_id(), at, actor, action, target_type, target_id, metadata))

    def authorize(self, user: User | None, role: Role) -> None:
        """Raise Refused unless the account has the role. None is a request while authentication is off."""
        if user and user.disabled_at:
            raise Refused(401, "not authenticated")
        if user and not user.has_role(role):
            raise Refused(403, "forbidden")

    def begin(self, by: User | None, role: Role) -> User:
        """Authorize an action, move the clock, and return the account that performs the action."""
        actor = by or self.root
        self.authorize(actor, role)
        self.clock.tick()
        return actor

    def add_service_account(self, name: str, role: Role, token: str) -> User:
        """Add a service account. It is not in the list of users."""
        never = datetime(1, 1, 1, tzinfo=UTC)
        account = User(self.new_id(), f"{name}@service-account", name, role, SERVICE_ACCOUNT, "", never, never)
        self.tokens[token] = account
        self.record(self.root, "service_account.create", "service_account", account.id, {"name": name, "role": role})
        return account

    def add_user(self, email: str, name: str = "", role: Role = "maintainer", provider: str = "local") -> User:
        """Add an account. Accounts of other providers than `local` come from a login, which is not logged."""
        if any((user.provider, user.email) == (provider, email) for user in self.users):
            raise Refused(409, "user already exists")
        now = self.clock.tick()
        external_id = email if provider == "local" else str(1000 + len(self.users))
        user = User(self.new_id(), email, name, role, provider, external_id, now, now)
        self.users.append(user)
        if provider == "local":
            self.record(self.root, "user.create", "user", user.id, {"email": email, "role": role})
        return user

    def set_role(self, user: User, role: Role, by: User | None = None) -> None:
        actor = self.begin(by, "admin")
        metadata = {"email": user.email, "from": user.role, "to": role}
        user.role, user.updated_at = role, self.clock.now
        self.record(actor, "user.role_change", "user", user.id, metadata)

    def disable(self, user: User) -> None:
        """Disable an account. This is a change in the database, so it is not logged. Memberships stay."""
        user.disabled_at = self.clock.tick()

    def add_group(self, name: str, *members: User, by: User | None = None) -> Group:
        if name in self.groups:
            raise Refused(409, "group name already exists")
        actor = self.begin(by, "admin")
        group = self.groups[name] = Group(self.new_id(), name, actor, self.clock.now)
        self.record(actor, "group.create", "group", group.id, {"name": name})
        for member in members:
            self.add_member(name, member, by)
        return group

    def rename_group(self, old: str, new: str, by: User | None = None) -> None:
        actor = self.begin(by, "admin")
        group = self.groups[new] = self.groups.pop(old)
        group.name = new
        self.record(actor, "group.update", "group", group.id, {"name": new})

    def delete_group(self, name: str, by: User | None = None) -> None:
        self.record(self.begin(by, "admin"), "group.delete", "group", self.groups.pop(name).id, {})

    def add_member(self, group: str, user: User, by: User | None = None) -> None:
        """Add a member. For an existing member, the event is logged again and `added_at` stays."""
        actor = self.begin(by, "admin")
        self.groups[group].members.setdefault(user, self.clock.now)
        self.record(actor, "group.member_add", "group", self.groups[group].id, {"user_id": user.id})

    def remove_member(self, group: str, user: User, by: User | None = None) -> None:
        actor = self.begin(by, "admin")
        self.groups[group].members.pop(user, None)
        self.record(actor, "group.member_remove", "group", self.groups[group].id, {"user_id": user.id})
