"""Find approvers who got the right to approve only for one approval.

An approval is a bypass if the approver got their group or role 1 hour before the gate started, or later. The limit
is 24 hours if they added themselves, or lost the right within 24 hours after approving.
"""

from datetime import datetime, timedelta

from msgspec import Struct

from auditor.collectors.gocdnext.pipeline import Approval
from auditor.collectors.gocdnext.server.admin import MISSING_EVENTS_HINT, AuditLog
from auditor.collectors.gocdnext.server.approvers import is_listed
from auditor.collectors.gocdnext.server.deployments.approvals import Vote
from auditor.collectors.gocdnext.server.deployments.texts import time_of_day
from auditor.collectors.gocdnext.server.groups import APPROVING_ROLES
from auditor.collectors.gocdnext.server.missing import Missing
from auditor.collectors.gocdnext.server.projects import Server
from auditor.collectors.gocdnext.server.records import Group
from auditor.model.place import At
from auditor.model.record import Remark

JUST_BEFORE = timedelta(hours=1)
"""A right that was granted this long before the gate was armed, or later, was granted for it."""
TEMPORARY = timedelta(hours=24)
"""A right was also granted for an approval if it began and ended this close to it, or if the person took it."""


class _Right(Struct, frozen=True):
    """A membership or role that a person had when they approved."""

    gained: str
    """How it began: "joined group `sre`"."""
    start: datetime | None
    """None if it began before the audit log."""
    end: datetime | None
    location: At
    is_self_granted: bool = False


def find_joining(vote: Vote, server: Server) -> Remark | None:
    """Return how the approver joined for this approval, None if they did not. Raises Missing."""
    approval, user = vote.gate.approval, server.admin.users().get(vote.user_id)
    if not vote.user_id or server.people().is_machine(vote.account):
        return None
    if approval is None:
        reason = f"No pipeline file contains approval gate `{vote.gate.job.name}`, so its groups are unknown."
        raise Missing(reason, code="gate.unknown-groups", values=(vote.gate.job.name,))
    log = server.admin.log(vote.gate.armed, vote.when)
    role = _find_role(vote, log)
    if role is not None and _is_for_approval(role, vote):
        return _describe(role, vote, server)
    if user is not None and is_listed(user, approval):
        return None
    groups = [server.admin.groups().get(name.text.strip()) for name in approval.groups]
    memberships = [right for group in groups if group and (right := _find_membership(vote, group, log, server))]
    if not memberships:
        if (detail := _find_other_right(vote, approval, log, server)) is not None:
            return detail
        reason = (
            f"Cannot tell why {server.people().person(vote.account)} could approve `{vote.gate.job.name}`: neither its "
            "groups in Git nor the audit log show such a member at that time."
        )
        hint = "Check whether a group or the definition on the server was changed."
        values = (str(server.people().person(vote.account)), vote.gate.job.name)
        raise Missing(reason, hint, vote.location.source, code="gate.unknown-membership", values=values)
    is_joined = all(_is_for_approval(right, vote) for right in memberships)
    return _describe(memberships[0], vote, server) if is_joined else None


def _find_other_right(vote: Vote, approval: Approval, log: AuditLog, server: Server) -> Remark | None:
    """Return how a person outside of the groups in Git could approve: the run named them, or they joined a group that
    was deleted since."""
    names = {name.casefold() for name in vote.gate.job.approvers or ()}
    in_git = {approver.text.strip().casefold() for approver in approval.approvers}
    if not (names - in_git).isdisjoint({vote.account.id, vote.account.name.casefold()}):
        person = server.people().person(vote.account)
        message = f"was approved by {person}, whom the server named as an approver, unlike the pipeline file in Git"
        return Remark(message=message, at=vote.gate.job.location)
    existing = {group.id for group in server.admin.groups().values()}
    for event in log.find(vote.user_id, "group.member_add"):
        deleted = next((entry.when for entry in log.find(event.target_id, "group.delete")), None)
        right = _Right("joined a group that no longer exists", event.when, deleted, event.location)
        if event.target_id not in existing and event.when <= vote.when and _is_for_approval(right, vote):
            return _describe(right, vote, server)
    return None


def _find_membership(vote: Vote, group: Group, log: AuditLog, server: Server) -> _Right | None:
    """Return the membership of the approver in a group at the time of the approval, None if they had none."""
    gained = f"joined group `{group.name}`"
    member = next((entry for entry in server.admin.members(group) if entry.user_id == vote.user_id), None)
    events = [e for e in log.find(vote.user_id, "group.member_add", "group.member_remove") if e.target_id == group.id]
    before = [event for event in events if event.when <= vote.when]
    while len(before) > 1 and before[-2].action == before[-1].action:  # adding a member again changes nothing
        before.pop()
    added = before[-1] if before and before[-1].action == "group.member_add" else None
    is_own = added is not None and added.actor_id == vote.user_id
    if member is not None and member.added_at <= vote.when:
        return _Right(gained, member.added_at, None, member.location, is_own)
    later = next((event for event in events if event.when > vote.when), None)
    removed = later if later is not None and later.action == "group.member_remove" else None
    if added is not None:
        return _Right(gained, added.when, removed.when if removed else None, added.location, is_own)
    if removed is None or before:
        return None
    if removed.when - vote.when <= TEMPORARY:
        additions = server.admin.additions().find(vote.user_id, "group.member_add")
        if not any(event.target_id == group.id and event.when <= vote.when for event in additions):
            raise Missing(
                f"{server.people().person(vote.account)} left group `{group.name}` just after approving, and the audit "
                "log does not show when they joined.",
                MISSING_EVENTS_HINT,
                removed.location.source,
                code="gate.unknown-joining",
                values=(str(server.people().person(vote.account)), group.name),
            )
    return _Right(gained, None, removed.when, removed.location)


def _find_role(vote: Vote, log: AuditLog) -> _Right | None:
    """Return the last promotion of the approver to a role that can approve, None if the log contains none."""
    changes = log.find(vote.user_id, "user.role_change")
    promotions = [e for e in changes if e.when <= vote.when and e.detail("from") not in APPROVING_ROLES]
    if not promotions:
        return None
    last = promotions[-1]
    end = next((e.when for e in changes if e.when > vote.when and e.detail("to") not in APPROVING_ROLES), None)
    return _Right(f"got the role `{last.detail('to')}`", last.when, end, last.location)


def _is_for_approval(right: _Right, vote: Vote) -> bool:
    if right.start is None:
        return False
    is_brief = right.is_self_granted or (right.end is not None and right.end - vote.when <= TEMPORARY)
    return right.start >= vote.gate.armed - (TEMPORARY if is_brief else JUST_BEFORE)


def _describe(right: _Right, vote: Vote, server: Server) -> Remark:
    assert right.start is not None
    times = f"{right.gained} at {time_of_day(right.start, vote.when)}"
    approved = f"approved at {time_of_day(vote.when, vote.when)}"
    story = f"{times} and {approved}"
    if right.end is not None:
        story = f"{times}, {approved}, and lost this right at {time_of_day(right.end, vote.when)}"
    return Remark(message=f"was approved by {server.people().person(vote.account)}, who {story}", at=right.location)
