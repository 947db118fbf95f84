"""The data that only an administrator can read: users, groups, compliance policies and the audit log."""

from collections import defaultdict
from collections.abc import Callable, Iterable, Iterator
from datetime import UTC, datetime, timedelta
from functools import partial

from msgspec import Struct

from auditor.collectors.gocdnext.server.api import Responses, path_of
from auditor.collectors.gocdnext.server.missing import Missing, Once
from auditor.collectors.gocdnext.server.records import Event, Group, Member, Policy, ServiceAccount, User
from auditor.model.place import At
from auditor.readers.http.errors import RETRY_HINT

LOOKBACK = timedelta(days=30)
"""How long before the audit period an approval or a staging deployment of one of its deployments may have happened."""
MAX_AGE = timedelta(days=7)
"""The age up to which the groups in a file count as the current ones."""
COLLECT_AGAIN = "Ask an administrator to run `auditor collect --source gocdnext --admin-only` again."
MISSING_EVENTS_HINT = "Ask an administrator of gocdnext why events are missing."


class AdminSource(Struct, frozen=True):
    """The administrative responses, and the times that their audit log covers."""

    responses: Responses
    start: datetime
    end: datetime
    file: str = ""
    """Name of the file that contains them. Empty for a server."""


def log_start(period_start: datetime) -> datetime:
    """Return from when the audit log is read. It is the start of a day, so that the request is the same all day."""
    return (period_start - LOOKBACK).astimezone(UTC).replace(hour=0, minute=0, second=0, microsecond=0)


class AuditLog:
    """The events of the audit log, oldest first."""

    def __init__(self, events: Iterable[Event]) -> None:
        self._by_subject: dict[tuple[str, str], list[Event]] = defaultdict(list)
        for event in sorted({event.id: event for event in events}.values(), key=lambda event: event.when):
            for subject in {event.target_id, *map(event.detail, ("run_id", "project_id", "slug", "user_id"))} - {""}:
                self._by_subject[event.action, subject].append(event)

    def find(self, subject: str, *actions: str) -> list[Event]:
        """Return the events of these actions about a job, run, project, environment or user with this ID, or
        about the project with this slug."""
        events = [event for action in actions for event in self._by_subject.get((action, subject), ())]
        return sorted(events, key=lambda event: event.when)


class Admin:
    """Reads each administrative response once. All methods raise Missing."""

    def __init__(self, open_source: Callable[[], AdminSource]) -> None:
        self.source = Once(open_source)
        self.users = Once(self._read_users)
        """Returns the users by ID."""
        self.groups = Once(self._read_groups)
        """Returns the groups by name."""
        self.service_accounts = Once(self._read_service_accounts)
        self.policies = Once(self._read_policies)
        """Returns the enabled compliance policies."""
        self._log = Once(self._read_log)
        self.additions = Once(self._read_additions)
        """Returns all events that added a member to a group, however old they are."""
        self._members: dict[str, Once[list[Member]]] = {}

    def _read_users(self) -> dict[str, User]:
        users = self.source().responses.entries("/admin/users", "users", User, "email", "/admin/users")
        return {user.id: user for user in users}

    def _read_groups(self) -> dict[str, Group]:
        groups = self.source().responses.entries("/admin/groups", "groups", Group, page="/admin/groups")
        return {group.name: group for group in groups}

    def _read_service_accounts(self) -> list[ServiceAccount]:
        path = "/admin/service-accounts"
        return self.source().responses.entries(path, "service_accounts", ServiceAccount, page=path)

    def _read_policies(self) -> list[Policy]:
        responses, path = self.source().responses, ("admin", "compliance", "policies")
        listed = responses.get(path_of(*path), list[Policy])[0]
        return [responses.get(path_of(*path, policy.id), Policy)[0] for policy in listed if policy.enabled]

    def locate(self, path: str) -> At:
        """Return the location of a whole response."""
        return At(source=self.source().responses.fetch(path, path).source, line=1)

    def users_in(self, group: Group) -> Iterator[tuple[User, At]]:
        """Yield the users in a group, each with the location of the membership."""
        for member in self.members(group):
            if member.user_id not in self.users():
                reason = f"A member of group `{group.name}` is missing in the list of users."
                raise Missing(reason, "", member.location.source, code="gocdnext.unknown-member", values=(group.name,))
            yield self.users()[member.user_id], member.location

    def members(self, group: Group) -> list[Member]:
        """Return the members of a group."""
        return self._members.setdefault(group.id, Once(partial(self._read_members, group)))()

    def _read_members(self, group: Group) -> list[Member]:
        path = path_of("admin", "groups", group.id, "members")
        members = self.source().responses.entries(path, "members", Member, "email", "/admin/groups")
        if len(members) < group.member_count:  # a group that no longer exists has an empty list
            reason = f"Group `{group.name}` has {group.member_count} members, but gocdnext returned {len(members)}."
            values = (group.name,)
            raise Missing(reason, RETRY_HINT, group.location.source, code="gocdnext.missing-members", values=values)
        return members

    def _read_log(self) -> AuditLog:
        source = self.source()
        parameters: dict[str, str | int] = {"from": f"{source.start:%Y-%m-%dT%H:%M:%SZ}", "limit": 500}
        path = path_of("admin", "audit", **parameters)
        return AuditLog(source.responses.paged(path, "events", Event, "actor_email", "/admin/audit"))

    def _read_additions(self) -> AuditLog:
        path = path_of("admin", "audit", action="group.member_add", limit=500)
        return AuditLog(self.source().responses.paged(path, "events", Event, "actor_email", "/admin/audit"))

    def log(self, start: datetime, end: datetime) -> AuditLog:
        """Return the audit log if it covers these times."""
        log, source = self._log(), self.source()
        if end > source.end:
            reason = f"{source.file} contains the audit log only until {source.end:%Y-%m-%d %H:%M} UTC."
            values = (f"{source.end:%Y-%m-%d %H:%M}",)
            raise Missing(reason, COLLECT_AGAIN, code="gocdnext.audit-log-end", values=values)
        if start < source.start:
            hint = f"Set a longer `sources.gocdnext.since`. {COLLECT_AGAIN if source.file else ''}".strip()
            reason = f"The audit log was read only from {source.start:%Y-%m-%d}."
            values = (f"{source.start:%Y-%m-%d}",)
            raise Missing(reason, hint, code="gocdnext.audit-log-start", values=values, hint_type="source")
        return log

    def require_current(self, as_of: datetime) -> None:
        """Raise Missing if users and groups are too old to describe the server today."""
        source = self.source()
        if as_of - source.end > MAX_AGE:
            reason = f"{source.file} is from {source.end:%Y-%m-%d} and more than {MAX_AGE.days} days old."
            raise Missing(reason, COLLECT_AGAIN, code="gocdnext.old-admin-file", values=(f"{source.end:%Y-%m-%d}",))
