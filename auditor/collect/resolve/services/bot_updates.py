"""Determine whether the pull requests of Dependabot and Renovate reach production without a person."""

from collections.abc import Iterator, Mapping

from msgspec import UNSET, Struct

from auditor.analysis.people.permissions import Branch, Job, Unread
from auditor.collect.resolve.services.audit import ask, doubt
from auditor.collect.resolve.services.credentials.key_holders import name_job
from auditor.collect.resolve.services.credentials.machine_accounts import identify, list_grants
from auditor.collect.resolve.services.merges.automatic_approvals import RENOVATE_APPROVER
from auditor.collect.resolve.services.repository import Repository
from auditor.collect.resolve.services.service_paths import ServicePaths
from auditor.collect.resolve.services.settings import Apps
from auditor.model.accounts import matches_account
from auditor.model.facts import pipelines
from auditor.model.facts.machines import AccountUse, BotUpdate, BotUpdates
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


def add_updates(paths: ServicePaths, bots: Bots, own: Repository) -> None:
    """Set `paths.updates`."""
    branch, uses = own.branches.default, bots.uses
    regular = [job for job in paths.jobs if not (job.input or job.needs_edit or job.credential or job.starters)]
    automatic = [job for job in regular if all(gate.unread or not gate.required for gate in job.gates)]
    deployments = [job for job in automatic if job.source.name == branch.name or job.source.type == "branches"]
    updates = []
    for bot in sorted(bots.names):
        steps = [(job, use) for job, use in uses if bot in use.bots]
        found = [each for job in deployments for each in _list_updates(bot, steps, bots.automerge, job, own)]
        for update, unread in sorted(found, key=lambda each: len(each[1]))[:1]:
            updates.append(update)
            paths.update_gaps += () if update.standard else unread  # either answer is accepted
    paths.updates = BotUpdates(unattended=updates, at=uses[0][1].at if uses else branch.at)


def _list_updates(
    bot: str, steps: Uses, automerge: At | None, deployment: Job, own: Repository
) -> Iterator[tuple[BotUpdate, Unread]]:
    """Yield the ways in which the pull request of a bot is merged for one deployment, with why each is unknown.
    `automerge`: where the configuration of Renovate turns it on."""
    branch = own.branches.default
    merges = [(job, use) for job, use in steps if use.action != "approve"]
    unread = (*branch.unread, *deployment.unread, *(gap for gate in deployment.gates for gap in gate.unread))
    if merges:
        merger, at = f"job `{name_job(merges[0][0])}`", merges[0][1].at
    elif bot == RENOVATE and automerge is not None:
        merger, at = "Renovate", automerge
    elif bot == RENOVATE:
        merger, at = "Renovate", steps[0][1].at if steps else branch.at
        reason = (
            "It is unknown whether Renovate merges its updates, because its presets or configuration were not read."
        )
        unread += doubt(
            reason,
            "Require the approval of a person for its pull requests.",
            at,
            topic=ask("bot", "renovate", "automerge", hidden=True),
        )
    else:
        return
    standard = matches_account(own.audit.scope.standard_authors or (), bot)
    for how, fix, why in _list_reviews(bot, steps, deployment, own):
        summary = f"Pull requests of `{bot}` {how}, {merger} merges them, and `{deployment.name}` deploys them."
        gaps = (*unread, *why)
        proven = None if gaps else True
        yield BotUpdate(author=bot, standard=standard, proven=proven, summary=summary, fix=fix, at=at), gaps


def _list_reviews(bot: str, steps: Uses, deployment: Job, own: Repository) -> Iterator[tuple[str, str, Unread]]:
    """Yield how a pull request meets or avoids the required reviews, the fix, and why this is unknown."""
    branch = own.branches.default
    mergers = [] if bot != RENOVATE else [(f"github:{bot}", Unread())]
    mergers += [each for _, use in steps if use.action == "merge" for each in _list_accounts(use, "account", own)]
    for account, unread in mergers:
        if bypasses_reviews(account, branch) or (":?" in account and branch.bypasses):
            fix = f"Do not allow the account that merges them to bypass the rules of {branch.name}."
            yield "bypass the required reviews", fix, unread
    approving = [(job, use) for job, use in steps if use.action == "approve"]
    approvals = dict(each for _, use in approving for each in _list_accounts(use, "approve", own))
    apps = own.settings.list_apps() if bot == RENOVATE else Apps()
    approvals |= {
        f"github:{app.slug}[bot]": app.unread for app in apps.installed if app.slug.startswith(RENOVATE_APPROVER)
    }
    approvals |= {f"github:{RENOVATE_APPROVER}[bot]": apps.unread} if apps.unread else {}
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
        unread += doubt(
            reason,
            "Give all files a code owner in CODEOWNERS.",
            lacking[0].at,
            topic=ask("bot", bot, "code-owner-review"),
        )
    if branch.approvals:
        name = f"job `{name_job(approving[0][0])}`" if approving else f"the App `{RENOVATE_APPROVER}`"
        yield f"are approved by {name}", f"Do not let {name} approve the updates.", unread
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
