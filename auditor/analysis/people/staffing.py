"""Add people to groups that would be too small to approve a deployment after a fix."""

from collections.abc import Iterator

from auditor.analysis.people import controls
from auditor.analysis.people.accounts import Directory, count_accounts
from auditor.analysis.people.edits import Edit, edit_members
from auditor.analysis.people.permissions import Branch, Fix, Gate, Group, Job
from auditor.analysis.people.words import quote


def list_staffing(job: Job, directory: Directory) -> Iterator[Edit]:
    """Yield an edit for each group that is too small for the reviews and gates of a job."""
    branch = job.source
    if branch.pull_request and not branch.unread:
        needed = max(branch.approvals, branch.last_push, branch.code_owner_review) + 1
        text = f"Make sure that at least {needed} people have write access."
        yield from _fill(branch, branch.writers, needed, directory, "", text)
    for gate in job.gates:
        # If one of the approvers can be excluded, the gate needs one more.
        if not gate.unread and (needed := gate.required + bool(gate.excludes)) > 1:
            text = f"Make sure that at least {needed} people can approve {quote(gate.name)}."
            yield from _fill(gate, gate.approvers, needed, directory, controls.APPROVERS, text)


def _fill(
    holder: Branch | Gate, group: Group, needed: int, directory: Directory, control: str, text: str
) -> Iterator[Edit]:
    missing = needed - count_accounts(directory.known(group.accounts))
    if missing > 0 and not group.unread:  # its unread members can be enough
        names = (f"{group.system}:?new {holder.name} {number}" for number in range(2 * needed))
        added = frozenset([name for name in names if name not in group.accounts][:missing])
        target = f"the approvers of {quote(holder.name)}" if control else f"the writers of `{group.repository}`"
        fix = Fix(control=control, text=text, at=group.at, target=target, order="people")
        yield edit_members(fix, holder, lambda accounts: accounts | added)
