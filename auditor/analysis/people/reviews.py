"""GitHub's review rules: which approvals a pull request needs before and after its last edit.

- The account that opened the pull request cannot approve it. Every writer can push to it.
- An approval of an earlier state remains valid, unless stale approvals are dismissed.
- If the last push must be approved, one approval must follow it, even with 0 required approvals. The account that
  pushed cannot approve that state.
- The approval of a code owner is also one of the required approvals, and is needed even if there are 0 of them.
- A workflow can give one approval, but not as a code owner. It can open the pull request instead.
- A machine account is one more account of each of its holders (`Run.members`).

- An outsider opens the pull request from a fork, so each of their machine accounts can approve its final state.

Not modeled: members' pull requests from forks, and a workflow that a writer adds in order to push to a pull request.
"""

from collections.abc import Iterator
from typing import Literal

from msgspec import Struct

from auditor.analysis.people.accounts import Accounts, count_accounts, intersect
from auditor.analysis.people.permissions import Group
from auditor.analysis.people.routes import Change, Rules
from auditor.analysis.people.runs import Run

Workflow = Literal["", "approves", "opens"]


class Review(Struct, frozen=True):
    """The approvals that people give to a pull request."""

    fresh: int = 0
    """Number of approvals after the last edit."""
    earlier: int = 0
    owner: Group | None = None
    """Code owners who give one of these approvals."""
    owner_is_fresh: bool = False
    workflow: Workflow = ""


def list_reviews(change: Change, run: Run) -> Iterator[Review]:
    """Yield the cheapest review for each choice of files. Yield none if there are too few writers."""
    branch = change.branch
    if not change.rules.requires_review:
        yield Review()
        return
    writers = count_accounts(run.members(branch.writers, "approve"))
    has_workflow = branch.workflows_approve or run.opens(branch.workflows_unread)
    workflows: tuple[Workflow, ...] = ("", "approves", "opens") if has_workflow else ("",)
    rules = change.rules
    if run.outsiders:
        rules, workflows, writers = rules._replace(dismisses_stale=True), ("",), writers + 1
    for group in change.owners or (None,):
        owner = group if group and _is_enforced(group, branch.writers, run) else None
        if owner and not eligible_owners(owner, branch.writers, run):
            continue
        for workflow in workflows:
            if review := _plan_review(rules, owner, workflow, writers - (workflow != "opens")):
                yield review


def eligible_owners(owner: Group, writers: Group, run: Run) -> Accounts:
    """Return the code owners who can approve."""
    return intersect(run.members(owner), run.members(writers))


def _is_enforced(owner: Group, writers: Group, run: Run) -> bool:
    """Return whether files have a valid code owner. GitHub ignores owners without write access."""
    if not owner.accounts.isdisjoint(writers.accounts):
        return True
    return run.closes(owner.unread) or run.closes(writers.unread)


def _plan_review(rules: Rules, owner: Group | None, workflow: Workflow, reviewers: int) -> Review | None:
    """Return the review with the fewest approvals after the last edit that `reviewers` accounts can give."""
    by_workflow = workflow == "approves"
    after_push = int(rules.last_push and not by_workflow)
    needed = max(rules.approvals - by_workflow, after_push, int(owner is not None))
    if needed > reviewers:
        return None
    if rules.dismisses_stale:
        return Review(needed, 0, owner, owner is not None, workflow)
    if owner and needed == after_push:
        if reviewers == needed:
            return Review(needed, 0, owner, True, workflow)
        needed += 1  # An additional, earlier approval of the owner leaves the approval of the last push to anybody.
    return Review(after_push, needed - after_push, owner, False, workflow)
