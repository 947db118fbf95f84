"""Take the approvals of a change from a stored run if GitHub now attributes one of them to a deleted account."""

from collections.abc import Callable, Iterable, Mapping

from msgspec.structs import replace

from auditor.collect.runner import EvidenceBuilder
from auditor.model.accounts import AccountIndex
from auditor.model.configuration import Scope
from auditor.model.facts.hosting import Approval, Change

type FindChanges = Callable[[Mapping[str, Change]], Mapping[str, Change]]
"""Receives changes by their IDs. Returns them as stored runs have read them, each with `approvals_from_run`."""


def restore_approvals(gathered: EvidenceBuilder, scope: Scope, find_stored: FindChanges) -> None:
    """Replace each gap for a deleted approver with the approvals that a stored run has read."""
    changes = gathered.facts["change"]
    wanted = {gap.path: changes[gap.path] for gap in gathered.gaps if gap.cause == "deleted_account"}
    accounts = AccountIndex.of(scope)
    restored = {
        identity: replace(wanted[identity], approvals=stored.approvals, approvals_from_run=stored.approvals_from_run)
        for identity, stored in find_stored(wanted).items()
        if _is_still_valid(stored, wanted[identity], accounts)
    }
    gathered.replace_facts(restored.items())
    gathered.remove_gaps(lambda gap: gap.cause == "deleted_account" and gap.path in restored)


def select_approved(wanted: Mapping[str, Change], stored: Iterable[Change]) -> dict[str, Change]:
    """Return the stored changes with known approvals, by the IDs in `wanted`. A rename changes an ID, but no merge."""
    by_merge = {(each.commit, each.number, each.when): each for each in stored if each.approvals is not None}
    found = {identity: by_merge.get((each.commit, each.number, each.when)) for identity, each in wanted.items()}
    return {identity: change for identity, change in found.items() if change is not None}


def _is_still_valid(stored: Change, current: Change, accounts: AccountIndex) -> bool:
    """Return whether today's `scope` gives the same approvals as that of the stored run."""
    contributors = [*(stored.people or ()), *(current.people or ())]

    def is_unchanged(approval: Approval) -> bool:
        is_other_person = not accounts.is_machine(approval.by) and not accounts.is_among(approval.by, contributors)
        return is_other_person == (approval.independent or approval.cause == "requester")

    approvals = stored.approvals or []
    if stored.agents != current.agents or not all(map(is_unchanged, approvals)):
        return False
    # The evidence does not name the requester of an agent, who can be the approver with another account.
    return not current.agents or not any(_has_other_account(each.by, accounts) for each in approvals)


def _has_other_account(login: str, accounts: AccountIndex) -> bool:
    names = {accounts.person(login), *accounts.sole_holders} - {login.lower()}
    return accounts.is_among(login, names)
