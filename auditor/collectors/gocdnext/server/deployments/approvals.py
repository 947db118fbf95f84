"""Read the approvals of a gate from the audit log. A run shows only the name of the last approver."""

from datetime import datetime

from msgspec import Struct

from auditor.collectors.gocdnext.server.admin import MISSING_EVENTS_HINT
from auditor.collectors.gocdnext.server.deployments.gates import PassedGate
from auditor.collectors.gocdnext.server.missing import Missing
from auditor.collectors.gocdnext.server.people import ANONYMOUS, Account
from auditor.collectors.gocdnext.server.projects import Server
from auditor.collectors.gocdnext.server.records import Event
from auditor.model.place import At


class Vote(Struct, frozen=True):
    """The approval of one account."""

    gate: PassedGate
    user_id: str
    account: Account
    when: datetime
    location: At


def read_votes(gate: PassedGate, server: Server) -> list[Vote]:
    """Return the first approval of each account since the gate was last armed. Raises Missing if the log lacks some.

    The log keeps approvals that the server has dropped, and repeats those of a double click. It records the last
    approval just after the decision.
    """
    events = server.admin.log(gate.armed, gate.decided).find(gate.job.id, "approval.approve")
    votes: dict[str, Vote] = {}
    for event in events:
        if event.when >= gate.armed:
            vote = Vote(gate, event.actor_id, actor(event, server), min(event.when, gate.decided), event.location)
            votes.setdefault(event.actor_id or vote.account.id, vote)
    if len(votes) < gate.job.approval_required and ANONYMOUS not in votes:  # an anonymous approval passes any gate
        raise Missing(
            f"The audit log is incomplete: it contains {len(votes)} of the {gate.job.approval_required} approvals of "
            f"`{gate.job.name}` on {gate.decided:%Y-%m-%d}.",
            MISSING_EVENTS_HINT,
            gate.job.location.source,
            code="deployment.missing-approvals",
            values=(gate.job.name, f"{gate.decided:%Y-%m-%d}"),
        )
    return list(votes.values())


def actor(event: Event, server: Server) -> Account:
    """Return the account that caused an event. Raises Missing."""
    user = server.admin.users().get(event.actor_id)
    return Account(event.actor_email.lower() or event.actor_id or ANONYMOUS) if user is None else Account.of(user)
