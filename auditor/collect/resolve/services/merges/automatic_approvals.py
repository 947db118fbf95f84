"""Determine which programs approve changes automatically, and which waivers with `approvers` accept this."""

from collections.abc import Iterator
from typing import NamedTuple

from msgspec.structs import replace

from auditor.analysis.people.permissions import Branch, Fix, Machine
from auditor.collect.resolve.services.merges.app_rights import WORKFLOWS_APP, to_slug
from auditor.collect.resolve.services.repository import Repository
from auditor.model.accounts import APP_SUFFIX
from auditor.model.facts.hosting import Change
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


def list_automatic_approvers(branch: Branch, repository: Repository) -> Iterator[Machine]:
    """Yield each program with the writers for whom a waiver accepts its approval of any change to the branch."""
    waivers = repository.audit.approval_waivers
    if not waivers or branch.setting is None:
        return
    any_change = f"{repository.branches.repository}@{branch.setting.name}/*"

    def is_accepted(writer: str, program: str) -> bool:
        accounts = {any_change: ChangeAccounts([writer.partition(":")[2]], [program])}
        return any(matches(waiver, any_change, accounts) for waiver in waivers)

    for login in _list_programs(branch, repository):
        writers = frozenset(writer for writer in branch.writers.accounts if is_accepted(writer, login))
        if writers:
            text = f"Turn off the approvals of `{login}`, and remove it from `approvers` in your waivers."
            yield Machine(
                account=repository.accounts.machine(login),
                holders=replace(branch.writers, accounts=repository.accounts.share(writers)),
                rights=frozenset({"approve"}),
                action=f"can have `{login}` approve a pull request, as a waiver states",
                fix=Fix(control="", text=text, at=branch.at),
                program="agent",
                at=branch.at,
            )


def is_approved_automatically(change: Change, branch: Branch, repository: Repository) -> bool:
    """Return whether the count already includes the approvals with which a change met the rules of its branch."""
    if not (repository.audit.approval_waivers and branch.approvals) or branch.code_owner_review:
        return False
    approvers = {each.by.lower() for each in change.approvals or () if each.current}
    machines = (it for it in list_automatic_approvers(branch, repository) if it.holders == branch.writers)
    return sum(each.account.partition(":")[2] in approvers for each in machines) >= branch.approvals


def _list_programs(branch: Branch, repository: Repository) -> list[str]:
    """Return the logins of the programs that may be able to approve. `Branch.workflows_approve` covers workflows."""
    apps = repository.apps
    named = (name.lower() for waiver in repository.audit.approval_waivers for name in waiver.approvers or ())
    slugs = {to_slug(name) for name in named if name.endswith(APP_SUFFIX) and {"*", "?"}.isdisjoint(name)}
    slugs.update(slug for slug, rights in apps.list_rights().items() if "approve" in rights)
    logins = [slug + APP_SUFFIX for slug in sorted(slugs - {WORKFLOWS_APP}) if not apps.has_lost(slug, "approve")]
    return [*logins, *repository.accounts.list_machine_users(branch.writers)]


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
