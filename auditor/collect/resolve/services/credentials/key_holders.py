"""Determine who can read the key of a machine account alone, or cause a job to use it."""

from collections.abc import Iterator
from typing import NamedTuple

from msgspec import UNSET, UnsetType

from auditor.analysis.people.permissions import Branch, Group, KeyBypass, Program, Right, Unread
from auditor.analysis.steps.effects.github_writes import AGENT
from auditor.collect.resolve.services.audit import ask, doubt
from auditor.collect.resolve.services.handovers import Handovers
from auditor.collect.resolve.services.inputs import list_writes
from auditor.collect.resolve.services.inputs.writes import describe, list_uses
from auditor.collect.resolve.services.repository import Repository
from auditor.collect.resolve.services.settings import NOT_RECORDED
from auditor.model.facts import pipelines
from auditor.model.facts.machines import AccountUse
from auditor.model.ids import local_name
from auditor.model.place import At
from auditor.model.plans import Feature
from auditor.model.setting_change import GithubSetting
from auditor.words import capitalize

OTHER_STORES = "keys of machine accounts that jobs get from other systems than GitHub"
_ON_REQUEST = frozenset({"pull_request", "comment"})


class Holding(NamedTuple):
    """People for whom a machine account acts."""

    holders: Group
    action: str
    """What they can do, with `{}` for the account."""
    fix: str
    at: At
    unread: Unread = ()
    limit: frozenset[Right] | None = None
    """The rights that a workflow uses for them. None if they have the key."""
    needs: Feature | UnsetType = UNSET
    settings: tuple[GithubSetting, ...] = ()
    program: Program = ""
    bypasses: tuple[KeyBypass, ...] = ()


class SingleWriters(NamedTuple):
    """People who can change a branch alone."""

    group: Group
    unread: Unread
    """Why this is unknown."""
    branch: Branch
    bypasses: tuple[KeyBypass, ...] = ()
    """The bypass that they need for it, if any."""


def list_holdings(
    use: AccountUse, job: pipelines.Job | None, repository: Repository, others: Handovers, limits: set[str]
) -> Iterator[Holding]:
    """Yield for whom the credential of a job acts. `limits` receives what is not evaluated."""
    environment = job.environment if job is not None else ""
    if job is None:
        yield from _list_in_environments(use, repository)
    stored = repository.settings.find_secret(use.secret, environment) if use.secret else None
    if stored is not None and stored.place == "nowhere":  # such as a secret that only Dependabot has
        return
    if job is not None:
        yield from _list_services(use, job, repository)
    if stored is None:
        limits.update([OTHER_STORES] if use.type in {"app key", "token", "deploy key"} else [])
        return
    secret, writers = f"the secret `{use.secret}` of {repository.name}", repository.branches.writers
    action = f"can read {secret} and act as {{}}"
    fix = f"Move {secret} to an environment that only production branches can use. Set `environment` in the jobs that need it."
    if stored.place in {"repository", "organization"} or (job and not environment and not job.unknown_environment):
        # In the environment of production, the job would also get the credentials of production.
        settings = repository.move_secrets([use.secret], environment or use.secret.lower().replace("_", "-"))
        yield Holding(writers, action, fix, use.at, needs="environments", settings=settings)
    elif job is not None:
        limits.update([NOT_RECORDED] if stored.place == "not recorded" else [])
        unread = stored.unread
        if not unread and not environment:
            topic = ask("secret", use.secret, "readers", of=repository.name, hidden=True)
            unread = doubt(f"It is unknown who can read {secret}.", fix, use.at, topic=topic)
        if unread:
            yield Holding(writers, action, fix, use.at, unread, needs="environments")
        if environment:
            fix = f"Allow only branches with required reviews to use environment `{environment}` of {repository.name}."
            yield from (_hold(each, action, fix, use.at) for each in list_environment_users(environment, repository))
            yield from _list_input_writers(job, repository, others, secret)


def _list_in_environments(use: AccountUse, repository: Repository) -> Iterator[Holding]:
    """Yield who can read a declared secret that an environment stores, also if no job uses it."""
    for secret in repository.settings.list_secrets()[0]:
        if secret.environment and secret.name == use.secret.upper():
            place = f"environment `{secret.environment}` of {repository.name}"
            action = f"can read the secret `{use.secret}` of {repository.name} and act as {{}}"
            fix = f"Allow only branches with required reviews to use {place}."
            for each in list_environment_users(secret.environment, repository):
                yield _hold(each, action, fix, secret.at)


def _hold(writers: SingleWriters, action: str, fix: str, at: At) -> Holding:
    """Return the holding of people who can change a job that has a key. `fix` applies unless they need a bypass."""
    if not writers.bypasses:
        return Holding(writers.group, action, fix, at, writers.unread)
    bypass = writers.bypasses[0].bypass
    fix = f"Do not allow {bypass.group.name} to bypass the rules of {writers.branch.name}."
    return Holding(writers.group, action, fix, at, writers.unread, settings=bypass.settings, bypasses=writers.bypasses)


def _list_services(use: AccountUse, job: pipelines.Job, repository: Repository) -> Iterator[Holding]:
    """Yield what a job does for the pull requests of people who cannot read its credential."""
    name, writers = f"job `{name_job(job)}`", repository.branches.writers
    can_push = use.type != "workflow token" or not {"contents", "*", "default"}.isdisjoint(job.token_writes)
    if use.action == "push to pull request" and can_push:
        action = f"can have {name} make the last push to a pull request as {{}}"
        fix = f"Do not let {name} push to pull requests."
        program: Program = "agent" if use.type == "hosted app" or use.branch == AGENT else ""
        if program and use.type == "workflow token":
            program, fix = "token", f"Set `contents: read` in the `permissions` of {name}."
            if not any(each.type == "hosted app" for each in job.accounts or ()):
                fix += " If its agent must push, require one more approval instead."
        yield Holding(writers, action, fix, use.at, limit=frozenset({"push"}), program=program)
    is_requested = any(start.cause in _ON_REQUEST for start in repository.list_starts(job))
    if use.action in {"approve", "merge"} and use.type != "workflow token" and is_requested and not use.repository:
        reason = f"{capitalize(name)} may {use.action} a pull request that a person has changed."
        fix = f"Do not let {name} {use.action} pull requests."
        limit: frozenset[Right] = frozenset(
            {"approve" if use.action == "approve" else "merge", "account", "any account"}
        )
        action = f"can have {name} {use.action} a pull request as {{}}"
        topic = ask("job", name_job(job), use.action, of=repository.name, known=use.secret)
        yield Holding(writers, action, fix, use.at, doubt(reason, fix, use.at, topic=topic), limit)


def name_job(job: pipelines.Job) -> str:
    """Return the name of a job with that of its pipeline."""
    return f"{local_name(job.pipeline)}/{job.name}"


def list_environment_users(environment: str, repository: Repository) -> Iterator[SingleWriters]:
    """Yield the people who can run their own code in an environment without a second person."""
    protection = repository.environments.find(environment)
    for ref, unread in protection.list_refs():
        for branch in repository.branches.resolve(ref):
            groups = list(_list_single_writers(branch))
            for gate in (gate for gate in protection.gates if not gate.unread):
                passers = [group for group in (None if gate.excludes else gate.approvers, gate.bypass) if group]
                groups = [
                    each._replace(group=repository.accounts.intersection(group, each.group))
                    for group in passers
                    for each in groups
                ]
            doubts = tuple(gap for gate in protection.gates for gap in gate.unread)
            yield from (it._replace(unread=tuple(dict.fromkeys((*unread, *it.unread, *doubts)))) for it in groups)


def _list_input_writers(
    job: pipelines.Job, repository: Repository, others: Handovers, secret: str
) -> Iterator[Holding]:
    """Yield the members who can change an input of a job that has the key."""
    gates = repository.environments.find(job.environment).gates
    for write in list_writes(list_uses(job.inputs or (), job, repository, others, set())):
        if write.actor == "person" and not (write.is_visible and any(gate.excludes for gate in gates)):
            action = f"can change {describe(write.use)}, read {secret} and act as {{}}"
            for group, unread, _, bypasses in _list_single_writers(write.branch):
                yield Holding(group, action, write.fix.text, write.fix.at, (*unread, *write.unread), bypasses=bypasses)


def _list_single_writers(branch: Branch) -> Iterator[SingleWriters]:
    """Yield the people who can change a branch alone."""
    if not branch.pull_request or branch.fresh_approvals + branch.last_push - bool(branch.workflows_approve) <= 1:
        unread = branch.unread or branch.reviews_unread
        if branch.code_owner_review and not unread:
            reason = f"It is unknown whether a code owner must review each change of {branch.name}."
            hint = "Require 1 approval, and an approval of the last push."
            if branch.last_push:
                hint = 'Turn off "Allow GitHub Actions to create and approve pull requests", or require 2 approvals.'
            topic = ask("branch", branch.name, "code-owner-review", of=branch.writers.repository)
            unread = doubt(reason, hint, branch.at, topic=topic)
        yield SingleWriters(branch.pushers or branch.writers, unread, branch)
    for bypass in branch.bypasses:
        if not bypass.requirements.isdisjoint({"pull request", "approvals"}):
            needed = KeyBypass(branch.writers.repository, bypass)
            yield SingleWriters(bypass.group, branch.unread or bypass.unread, branch, (needed,))
