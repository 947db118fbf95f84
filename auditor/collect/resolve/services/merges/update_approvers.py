"""Recognize the Apps that approve only the changes of update bots, and word how a team keeps these updates."""

from typing import NamedTuple

from auditor.collect.resolve.services.repository import Repository
from auditor.model.accounts import APP_SUFFIX
from auditor.model.question import Answer, Statement, Topic
from auditor.policy.waivers import ChangeAccounts, matches
from auditor.readers.text.flow_style import flow_style
from auditor.words import join_quoted

RENOVATE_APPROVER = "renovate-approve"
"""The Apps whose names start with this approve the pull requests that Renovate merges, and do nothing else."""
_WAIVER = """\
waivers:
  - control: duties.changes_reviewed
    approvers: {approvers}
    authors: {authors}
    reason: Updates merge automatically after the tests.
    requested_by: TODO
    approved_by: TODO
    expires: TODO"""


class UpdateApprover(NamedTuple):
    """What applies to an App that has approved only updates."""

    answer: Answer
    """The next step that keeps the updates."""
    statement: Statement | None
    """It replaces the statement that the approvals are off. None if they can be off."""


def find_update_approver(slug: str, topic: Topic, repository: Repository) -> UpdateApprover | None:
    """Return None unless the App has approved changes, and only update bots contributed to them."""
    changes = repository.apps.approved.get(slug, [])
    if not changes or not all(change.is_update for change in changes):
        return None
    login, bots = slug + APP_SUFFIX, sorted({name for change in changes for name in change.accounts})
    any_change, names = f"{changes[-1].branch}/*", join_quoted(bots)
    waivers = repository.audit.approval_waivers
    is_waived = all(
        any(matches(waiver, any_change, {any_change: ChangeAccounts([bot], [login])}) for waiver in waivers)
        for bot in bots
    )
    statement = Statement(
        id=f"{topic.id}/updates-only",
        text=f"the App `{slug}` approves only pull requests of update bots that no person has changed",
        known=topic.known,
    )
    if is_waived:
        return UpdateApprover(
            Answer(type="confirmation", text=f"Let two people confirm that {statement.text}."), statement
        )
    answer = Answer(
        type="declaration",
        text=f"To keep the automatic updates of {names}, add this waiver to auditor.yaml, and fill in each `TODO`. "
        "Then run `auditor confirm`.",
        example=_WAIVER.format(approvers=flow_style([login]), authors=flow_style(bots)),
    )
    return UpdateApprover(answer, statement if slug.startswith(RENOVATE_APPROVER) else None)
