"""Find the bots that update the dependencies of a repository."""

from collections.abc import Mapping

from msgspec import UNSET, Struct

from auditor.analysis.people.permissions import Branch
from auditor.collect.resolve.services.repository import Repository
from auditor.model.facts import pipelines
from auditor.model.facts.machines import AccountUse
from auditor.model.place import At

RENOVATE = "renovate[bot]"
_SKIPS = frozenset({"pull request", "approvals"})
Uses = list[tuple[pipelines.Job, AccountUse]]


class Bots(Struct, frozen=True):
    """The bots whose updates may be merged without a person."""

    names: set[str]
    uses: Uses
    """The steps that approve or merge their pull requests."""
    automerge: At | None
    """Where the configuration of Renovate turns on `automerge`."""


def find_bots(jobs: Mapping[str, pipelines.Job], own: Repository) -> Bots | None:
    """Return the bots whose updates a job approves or merges, and Renovate if it can merge. None without such bots."""
    uses = [(job, use) for job in jobs.values() for use in job.accounts or () if use.bots and not use.repository]
    names = {bot for _, use in uses for bot in use.bots}
    fact = own.audit.facts["repository"].get(own.name)
    automerge = fact.renovate_merges if fact is not None else UNSET
    if bypasses_reviews(f"github:{RENOVATE}", own.branches.default) or automerge is not UNSET:
        names.add(RENOVATE)
    return Bots(names, uses, automerge or None) if names else None


def bypasses_reviews(account: str, branch: Branch) -> bool:
    return any(account in each.group.accounts and not _SKIPS.isdisjoint(each.requirements) for each in branch.bypasses)
