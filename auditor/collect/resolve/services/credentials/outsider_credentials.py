"""Continue the paths of outsiders with the credentials of the jobs that they control, or that act on their pull requests.

Each entry gets a copy of the service's jobs in which only the outsider acts, as the accounts of these credentials.
"""

from collections.abc import Iterator, Mapping
from functools import cached_property
from itertools import islice

from msgspec import Struct
from msgspec.structs import replace

from auditor.analysis.people.permissions import Branch, Fix, Group, Job, JobInput, Machine, Right, Unread
from auditor.analysis.vocabulary.secrets import is_for_git_host
from auditor.collect.resolve.services import packages
from auditor.collect.resolve.services.audit import Audit, ask, doubt
from auditor.collect.resolve.services.credentials import private_forks
from auditor.collect.resolve.services.credentials.key_holders import name_job
from auditor.collect.resolve.services.credentials.machine_accounts import (
    Grant,
    Identity,
    find_declared,
    identify,
    list_grants,
)
from auditor.collect.resolve.services.credentials.machines import Machines, locate_gaps
from auditor.collect.resolve.services.handovers import Handovers
from auditor.collect.resolve.services.inputs import list_writes, outsiders
from auditor.collect.resolve.services.inputs.writes import Write, describe, list_outsider_inputs, list_uses
from auditor.collect.resolve.services.production_jobs import SelectedJob
from auditor.collect.resolve.services.repository import Repository
from auditor.collect.resolve.services.service_paths import ServicePaths
from auditor.collect.resolve.services.triggers import MANUALLY, describe_trigger
from auditor.model.facts import pipelines
from auditor.model.facts.machines import AccountUse
from auditor.model.facts.services import UNREAD_FILES
from auditor.model.ids import branch_id, join_id
from auditor.model.place import At

MAX_PAIRS = 10_000
"""Pairs of an entry and a job, for one repository."""
_WORKFLOWS = "github-actions[bot]"
_SCOPES: dict[str, tuple[Right, ...]] = {"contents": ("push", "merge"), "actions": ("start",)}
"""Permission of `GITHUB_TOKEN` -> its rights."""
_FOR_REQUESTS = ("pull_request_target", "workflow_run", "issue_comment")
_WITHOUT_WORKFLOW = frozenset({"ref", "release", "starter"})
"""Origins of the inputs that an account can change without a workflow of its own."""


class _Holder(Struct, frozen=True):
    """Outsiders who have the credentials of a job."""

    job: pipelines.Job
    repository: Repository
    group: Group
    input: JobInput
    unread: Unread = ()


class _Entry(_Holder, frozen=True, kw_only=True):
    """A job that an outsider controls without a member."""

    write: Write


class _Account(Struct, frozen=True):
    """A machine account that acts for outsiders."""

    machine: Machine
    edits_workflows: bool


class OutsiderCredentials:
    """The credentials that outsiders get in the repositories of an audit."""

    def __init__(self, audit: Audit, others: Handovers, machines: Machines) -> None:
        self._audit, self._others, self._machines = audit, others, machines

    def add_to(
        self, paths: ServicePaths, jobs: Mapping[str, pipelines.Job], published: list[SelectedJob], own: Repository
    ) -> None:
        """Add the paths on which outsiders act as machine accounts, or publish with the credential of another job."""
        entries = list(self._list_entries(jobs, own))
        with_keys = self._with_keys if self._key_holders != [own.name] else ()  # the own entries are not listed twice
        holders = [*entries, *(entry for entry in with_keys if entry.repository.name != own.name)]
        existing = [job for job in paths.jobs if job.source.writers.repository and job.name != UNREAD_FILES]
        existing = [job for job in existing if not job.input or job.input.actor == "person"]
        for name in dict.fromkeys(job.source.writers.repository for job in existing):
            is_own = name == own.branches.repository
            target = own if is_own else self._others.other(name, own.at)
            groups = [list(_list_accounts(each, target)) for each in (*holders, *_list_forks(jobs, own))]
            groups += [list(_list_approvers(job, own)) for job in jobs.values() if is_own and job.accounts]
            reached = [job for job in existing if job.source.writers.repository == name]
            paths.jobs += _copy_jobs(reached, jobs, list(filter(None, groups)), own)
        paths.jobs += [path for entry in entries for item in published for path in _publish(entry, item)]

    @cached_property
    def _key_holders(self) -> list[str]:
        return self._machines.list_key_holders()

    @cached_property
    def _with_keys(self) -> list[_Entry]:
        return [entry for name in self._key_holders for entry in self._read_entries(name)]

    def _read_entries(self, name: str) -> list[_Entry]:
        jobs = self._audit.read_repository("job", name)
        first = next(iter(jobs.values()), None)
        return [] if first is None else list(self._list_entries(jobs, self._others.other(name, first.at)))

    def _list_entries(self, jobs: Mapping[str, pipelines.Job], own: Repository) -> Iterator[_Entry]:
        if not any(each.outsiders or each.origin == "runner" for job in jobs.values() for each in job.inputs or ()):
            return
        for job in jobs.values():
            if job.product != "GitHub Actions" or not (job.token_writes or job.secrets or job.all_secrets):
                continue
            runs_result = any(each.outsiders for each in job.inputs or ())  # otherwise, that of another job is data
            inputs = [each for each in list_outsider_inputs(job, own) if runs_result or each.origin != "job"]
            uses = list_uses(inputs, job, own, self._others, set())
            for write in list_writes(replace(each, only_outsiders=True) for each in uses):
                if write.actor != "outsider":
                    continue
                gates = (*write.gates, *((outsiders.list_gates(job, own) or ()) if write.is_visible else ()))
                if all(gate.unread for gate in gates):
                    use = write.through or write.use
                    named = JobInput(
                        name=f"`{name_job(job)}` uses {describe(use)}",
                        action=write.action,
                        expression=write.use.input.name,
                        cache=describe(write.through) if write.through else "",
                        actor="outsider",
                        fix=write.fix,
                        entered=write.use.input.entered or write.use.input.at,
                        at=use.input.at,
                    )
                    unread = (*write.unread, *(gap for gate in gates for gap in gate.unread))
                    yield _Entry(job, own, write.branch.writers, named, unread, write=write)


def _list_forks(jobs: Mapping[str, pipelines.Job], own: Repository) -> Iterator[_Holder]:
    """Yield the jobs that a fork of a private repository can add: copies of existing jobs with what forks receive."""
    existing = [job for job in jobs.values() if job.product == "GitHub Actions"]
    if jobs and (entry := private_forks.find_entry(own, "write tokens")):
        job = replace(next(iter(jobs.values())), token_writes=["*"], secrets=[], accounts=[], at=entry.at)
        named = replace(entry, name="`pull_request` starts it with write access")
        yield _Holder(job, own, outsiders.find_group(own), named)
    if entry := private_forks.find_entry(own, "secrets"):
        named = replace(entry, name="`pull_request` starts it with the secrets of the repository")
        for job in (job for job in existing if job.secrets and not job.environment):
            yield _Holder(replace(job, token_writes=[]), own, outsiders.find_group(own), named)


def _list_accounts(entry: _Holder, target: Repository) -> Iterator[_Account]:
    """Yield the accounts that the job of an entry has credentials for, with their rights in a repository."""
    job, own, holders = entry.job, entry.repository, entry.group
    is_own = own.branches.repository == target.branches.repository
    if is_own and (grant := _grant_token(job, own)).rights:
        yield _Account(
            _build(grant, "can use its `GITHUB_TOKEN`", holders, entry.input, entry.unread, job.at, own), False
        )
    uses = [use for use in job.accounts or () if use.secret and use.type != "workflow token"]
    uses = [use for use in uses if use.action or not any(other.action for other in uses if other.secret == use.secret)]
    for secret in job.secrets:
        is_for_github = find_declared(secret.name, own.audit) or is_for_git_host(secret.name)
        if is_for_github and secret.name.upper() != "GITHUB_TOKEN" and all(use.secret != secret.name for use in uses):
            uses.append(AccountUse(type="token", secret=secret.name, at=secret.at))
    seen = set[Grant]()
    for use in uses:
        named = own.audit.repositories.find(use.repository, own.name) if "$" not in use.repository else own.name
        is_used = own.audit.hosted_name(named) == target.branches.repository
        identity = identify(use, own, target) or Identity("token", secret=use.secret, repository=target.name)
        is_elsewhere = identity.repository and not is_used
        if is_elsewhere or own.settings.find_secret(use.secret, job.environment).place == "nowhere":
            continue
        grants = [
            (each, _edits_workflows(each, target)) for each in list_grants(identity, target, set(), is_used=is_used)
        ]
        if identity.type == "token" and use.action in {"push", "merge"}:  # the step shows that it can write contents
            grants.insert(0, (grants[0][0]._replace(rights=frozenset({"push", "merge"}), unread=()), False))
        for grant, edits in grants:
            if grant not in seen:
                seen.add(grant)
                action = f"can read its secret `{use.secret}` and act as {grant.name}"
                yield _Account(_build(grant, action, holders, entry.input, entry.unread, use.at, own), edits)


def _edits_workflows(grant: Grant, target: Repository) -> bool:
    """Return False for an App that lacks the permission for workflow files."""
    apps = target.settings.list_apps().installed
    return all("workflows" in app.writes for app in apps if grant.account == f"{app.slug}[bot]")


def _list_scopes(job: pipelines.Job, own: Repository) -> tuple[set[str], Unread]:
    """Return the scopes to which the `GITHUB_TOKEN` of a job can write, and why this is unknown."""
    unread: Unread = ()
    if "default" in job.token_writes:
        setting, unread = own.settings.find_setting("token")
        branch = own.audit.facts["branch"].get(
            branch_id(own.branches.repository, own.branches.default_ref.partition(" ")[2])
        )
        is_read_only = setting.value == "read" if setting is not None else branch and branch.read_only_token
        if is_read_only:
            return set(), ()
        if is_read_only is False:
            unread = ()
        elif not unread:
            reason = f"It is unknown whether the token of job `{name_job(job)}` can write."
            topic = ask("actions", "token", of=own.name, hidden=True)
            unread = doubt(reason, "Set its `permissions`.", job.at, topic=topic)
    is_all = not {"*", "default"}.isdisjoint(job.token_writes)
    return {*_SCOPES, "pull-requests", "packages"} if is_all else set(job.token_writes), unread


def _grant_token(job: pipelines.Job, own: Repository) -> Grant:
    scopes, unread = _list_scopes(job, own)
    rights = {right for scope in scopes for right in _SCOPES.get(scope, ())}
    if "pull-requests" in scopes and own.branches.default.workflows_approve:
        rights.add("approve")
    return Grant(_WORKFLOWS, f"`{_WORKFLOWS}`", frozenset(rights), unread)


def _list_approvers(job: pipelines.Job, own: Repository) -> Iterator[_Account]:
    """Yield the accounts with which a job approves or merges the pull request of an outsider."""
    uses = [
        use for use in job.accounts or () if use.action in {"approve", "merge", "auto-merge"} and not use.repository
    ]
    events = {start.event for start in own.list_starts(job)}.intersection(_FOR_REQUESTS) - {*(job.closed_events or ())}
    events = {event for event in events if not own.settings.blocks(job.pipeline, event)}
    gates = outsiders.list_gates(job, own) if uses and events else None
    has_no_gate = gates is not None and all(gate.unread for gate in gates)
    if job.excludes_forks or not has_no_gate or not outsiders.accepts_forks(own):
        return
    name = f"`{name_job(job)}`"
    reason = f"It is unknown which pull requests of outsiders job {name} accepts."
    fix = Fix(control="", text=f"Do not let job {name} approve or merge pull requests from forks.", at=job.at)
    entry = JobInput(name=f"{name} runs for it", action="open{s} a pull request", fix=fix, entered=job.at, at=job.at)
    for use in uses:
        right: Right = "approve" if use.action == "approve" else "merge"
        identity = identify(use, own, own) if use.type != "workflow token" else None
        for grant in list_grants(identity, own, set()) if identity else [_grant_token(job, own)]:
            is_writer = "account" in grant.rights and f"github:{grant.account}" in own.branches.writers.accounts
            if right in grant.rights or is_writer:
                rights = {right, *(grant.rights & {"account"} if use.action == "merge" else ())}
                action = f"can have {name} {right} it as {grant.name}"
                limited = grant._replace(rights=frozenset(rights))
                topic = ask("job", name_job(job), "outsiders", of=own.name, known=use.action)
                unread = doubt(reason, fix.text, use.at, topic=topic)
                yield _Account(_build(limited, action, outsiders.find_group(own), entry, unread, use.at, own), True)


def _build(
    grant: Grant, action: str, holders: Group, entry: JobInput, unread: Unread, at: At, own: Repository
) -> Machine:
    return Machine(
        account=own.accounts.machine(grant.account),
        holders=holders,
        rights=grant.rights,
        action=action,
        unread=locate_gaps((*unread, *grant.unread), at),
        fix=entry.fix,
        entry=entry,
        at=at,
    )


def _copy_jobs(
    jobs: list[Job], facts: Mapping[str, pipelines.Job], groups: list[list[_Account]], own: Repository
) -> Iterator[Job]:
    """Yield the ways in which the accounts of each entry can use the jobs. Beyond the limit, an entry gets the jobs with
    the fewest gates, and one unproven path for the others."""
    limit = max(MAX_PAIRS // len(groups), 1) if len(groups) * len(jobs) > MAX_PAIRS else None
    # For the text of an event, the outsider needs no account, or a guard stops accounts too.
    jobs = [job for job in jobs if not job.input or job.input.origin != "event"]
    ordered = sorted(jobs, key=lambda job: (bool(job.unread), len(job.gates))) if limit else jobs
    for accounts in groups:
        copies = (
            copy for job in ordered for copy in _copy_job(job, facts.get(join_id(own.name, job.name)), accounts, own)
        )
        yield from islice(copies, limit)
        if omitted := next(copies, None):
            yield _build_unproven(omitted, accounts[0].machine)


def _build_unproven(job: Job, machine: Machine) -> Job:
    """Return a path on which an outsider may use a job without any other person."""
    reason = f"The service has more than {MAX_PAIRS:,} pairs of a path and a job that outsiders control."
    hint = "Remove the credentials from the jobs that outsiders control."
    return Job(
        name=job.name,
        source=Branch(name="a fork", type="branches", writers=machine.holders, at=machine.at),
        trigger=job.trigger,
        input=machine.entry and replace(machine.entry, name="a branch that this person may change", actor="outsider"),
        unread=doubt(reason, hint, machine.at, topic=ask("outsiders", "limit", can_confirm=False)),
        at=job.at,
    )


def _copy_job(job: Job, fact: pipelines.Job | None, accounts: list[_Account], own: Repository) -> Iterator[Job]:
    """Yield the ways in which these accounts can use a job. Without the permission for workflow files, they can change
    only what the existing job runs, and their pushes to new branches and tags start no run."""
    machines = tuple(account.machine for account in accounts)
    job = replace(job, machines=machines, outsiders=machines[0].holders)
    if job.input and job.input.origin == "starter":
        job = replace(job, starters=job.source.writers)
    if fact is None or fact.product != "GitHub Actions":
        yield job
        return
    if full := tuple(account.machine for account in accounts if account.edits_workflows):
        is_request = all("push" not in each.rights and each.rights & {"approve", "merge"} for each in full)
        if not is_request or (job.source.type == "branch" and not (job.input and job.input.action)):
            definition = job.definition if not is_request or job.definition == job.source else None
            yield replace(job, machines=full, definition=definition)
    if len(full) == len(machines):
        return
    if job.input:
        yield from [job] if job.input.origin in _WITHOUT_WORKFLOW else []
    elif any(image.reference.lower().startswith("actions/checkout@") for image in fact.images):
        if job.source.type == "branch" and not job.needs_edit:
            yield replace(job, definition=None)
        is_manual = any(describe_trigger(start) == MANUALLY for start in own.list_starts(fact))
        if is_manual and job.definition and "workflow_dispatch" not in (fact.closed_events or ()):
            source, starters = job.definition, job.definition.writers
            yield replace(job, source=source, definition=None, trigger=MANUALLY, starters=starters, needs_edit=False)


def _publish(entry: _Entry, item: SelectedJob) -> Iterator[Job]:
    """Yield the path on which the job of an entry has the credential with which another job publishes."""
    job, publisher, key, unread = entry.job, item.job, packages.find_key(item.job), entry.unread
    if job == publisher:
        return
    is_same_place = publisher.environment.lower() in {"", job.environment.lower()}
    if key is not None:
        place = entry.repository.settings.find_secret(key.name, publisher.environment).place
        has_key = job.all_secrets or any(secret.name == key.name for secret in job.secrets)
        if not has_key or (not is_same_place and place in {"environment", "nowhere"}):
            return
        credential = f"the secret `{key.name}`"
        if not is_same_place and place not in {"repository", "organization"}:
            reason = f"It is unknown whether only environment `{publisher.environment}` has {credential}."
            unread += doubt(
                reason,
                f"Remove it from job `{name_job(job)}`.",
                key.at,
                topic=ask("secret", key.name, "readers", of=entry.repository.name, hidden=True),
            )
    elif any(publish.image.startswith("ghcr.io/") for publish in publisher.publishes or ()):
        scopes, unknown = _list_scopes(job, entry.repository)
        if "packages" not in scopes:
            return
        credential, unread = "a token with `packages: write`", (*unread, *unknown)
    elif publisher.id_tokens and job.id_tokens and job.pipeline == publisher.pipeline and is_same_place:
        credential = "an OIDC token of the publishing workflow"
    else:
        return
    named = replace(entry.input, name=describe(entry.write.through or entry.write.use))
    trigger = next(iter(entry.write.triggers), "on an event")
    source = entry.write.branch
    yield Job(
        name=name_job(job),
        credential=credential,
        credential_name=key.name if key else "",
        source=source,
        trigger=trigger,
        input=named,
        unread=unread,
        at=job.at,
    )
