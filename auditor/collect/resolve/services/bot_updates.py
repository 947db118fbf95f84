"""Determine whether the pull requests of Dependabot and Renovate reach production without a person."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from fnmatch import fnmatchcase

from auditor.analysis.people.permissions import Branch, Job, Unread
from auditor.collect.resolve.services.audit import doubt
from auditor.collect.resolve.services.key_holders import name_job
from auditor.collect.resolve.services.machine_accounts import identify, list_grants
from auditor.collect.resolve.services.repository import Repository
from auditor.collect.resolve.services.service_paths import ServicePaths
from auditor.model.facts import pipelines
from auditor.model.facts.machines import AccountUse, BotUpdate, BotUpdates

RENOVATE = "renovate[bot]"
_SKIPS = frozenset({"pull request", "approvals"})
_Uses = list[tuple[pipelines.Job, AccountUse]]


def find_bot_updates(paths: ServicePaths, jobs: Mapping[str, pipelines.Job], own: Repository) -> None:
    """Set `paths.updates` if a job approves or merges bot updates, or if Renovate can bypass the review."""
    uses = [(job, use) for job in jobs.values() for use in job.accounts or () if use.bots and not use.repository]
    branch = own.branches.default
    bots = {bot for _, use in uses for bot in use.bots} | (
        {RENOVATE} if _bypasses(f"github:{RENOVATE}", branch) else set()
    )
    if not bots or paths.at is None:
        return
    regular = [job for job in paths.jobs if not (job.input or job.needs_edit or job.credential or job.starters)]
    automatic = [job for job in regular if all(gate.unread or not gate.required for gate in job.gates)]
    deployments = [job for job in automatic if job.source.name == branch.name or job.source.type == "branches"]
    updates = []
    for bot in sorted(bots):
        steps = [(job, use) for job, use in uses if bot in use.bots]
        found = [each for job in deployments for each in _list_updates(bot, steps, job, own)]
        for update, unread in sorted(found, key=lambda each: len(each[1]))[:1]:
            updates.append(update)
            paths.update_gaps += unread
    paths.updates = BotUpdates(unattended=updates, at=uses[0][1].at if uses else branch.at)


def _bypasses(account: str, branch: Branch) -> bool:
    return any(account in each.group.accounts and not _SKIPS.isdisjoint(each.requirements) for each in branch.bypasses)


def _list_updates(bot: str, steps: _Uses, deployment: Job, own: Repository) -> Iterator[tuple[BotUpdate, Unread]]:
    """Yield the ways in which the pull request of a bot is merged for one deployment, with why each is unknown."""
    branch = own.branches.default
    merges = [(job, use) for job, use in steps if use.action != "approve"]
    unread = (*branch.unread, *deployment.unread, *(gap for gate in deployment.gates for gap in gate.unread))
    if merges:
        merger, at = f"job `{name_job(merges[0][0])}`", merges[0][1].at
    elif bot == RENOVATE:
        merger, at = "Renovate", steps[0][1].at if steps else branch.at
        reason = "It is unknown whether Renovate merges its updates, because its configuration is not read."
        unread += doubt(reason, "Require the approval of a person for its pull requests.", at)
    else:
        return
    standard = any(
        fnmatchcase(bot, name.lower().replace("[", "[[]")) for name in own.audit.scope.standard_authors or ()
    )
    for how, fix, why in _list_reviews(bot, steps, deployment, own):
        summary = f"Pull requests of `{bot}` {how}, {merger} merges them, and `{deployment.name}` deploys them."
        gaps = (*unread, *why)
        yield (
            BotUpdate(author=bot, standard=standard, proven=None if gaps else True, summary=summary, fix=fix, at=at),
            gaps,
        )


def _list_reviews(bot: str, steps: _Uses, deployment: Job, own: Repository) -> Iterator[tuple[str, str, Unread]]:
    """Yield how a pull request meets or avoids the required reviews, the fix, and why this is unknown."""
    branch = own.branches.default
    mergers = [] if bot != RENOVATE else [(f"github:{bot}", Unread())]
    mergers += [each for _, use in steps if use.action == "merge" for each in _list_accounts(use, "account", own)]
    for account, unread in mergers:
        if _bypasses(account, branch) or (":?" in account and branch.bypasses):
            yield (
                "bypass the required reviews",
                f"Do not allow the account that merges them to bypass the rules of {branch.name}.",
                unread,
            )
    approving = [(job, use) for job, use in steps if use.action == "approve"]
    approvals = dict(each for _, use in approving for each in _list_accounts(use, "approve", own))
    if len(approvals) < branch.approvals:
        return
    unread = (
        *branch.reviews_unread,
        *(gap for why in sorted(approvals.values(), key=len)[: branch.approvals] for gap in why),
    )
    owners = [group for group in deployment.owners if group is not None] if branch.code_owner_review else []
    if lacking := [group for group in owners if group.accounts.isdisjoint(approvals)]:
        if len(lacking) == len(deployment.owners) and not any(":?" in account for account in approvals):
            return
        reason = f"It is unknown whether a code owner must review the files that `{bot}` changes."
        unread += doubt(reason, "Give all files a code owner in CODEOWNERS.", lacking[0].at)
    if branch.approvals:
        name = f"job `{name_job(approving[0][0])}`"
        yield (
            f"are approved by {name}",
            f"Remove the approval from {name}, so that a person approves the updates.",
            unread,
        )
    else:
        yield "need no approval", f"Require an approval for pull requests into {branch.name}.", unread


def _list_accounts(use: AccountUse, right: str, own: Repository) -> Iterator[tuple[str, Unread]]:
    """Yield the account of a step if it has a right, with why this is unknown."""
    branch = own.branches.default
    if use.type == "workflow token":
        if right == "approve" and (branch.workflows_approve or branch.workflows_unread or branch.unread):
            yield "github:github-actions[bot]", branch.workflows_unread
    elif identity := identify(use, own, own):
        for grant in list_grants(identity, own, set()):
            account = f"github:{grant.account}"
            is_writer = identity.type == "user" and account in branch.writers.accounts
            if right in grant.rights or "any account" in grant.rights or is_writer:
                yield account, grant.unread
