"""Determine how a job of GitHub Actions can run: from which references, with which triggers and behind which gates."""

from collections.abc import Iterator

from msgspec import Struct
from msgspec.structs import replace

from auditor.analysis.people.permissions import UNNAMED_GATE, Branch, Fix, Gate, Job, Unread
from auditor.analysis.plan_limits import find_limit
from auditor.collect.resolve.hosting import ENVIRONMENTS
from auditor.collect.resolve.services.audit import Audit, ask, doubt
from auditor.collect.resolve.services.credentials.entrances import Entrance
from auditor.collect.resolve.services.credentials.private_forks import add_fork_path
from auditor.collect.resolve.services.credentials.stored_secrets import add_shared_secrets
from auditor.collect.resolve.services.credentials.workflow_credentials import Credentials, list_unknown_logins
from auditor.collect.resolve.services.environments import UNPROTECTED, Protection
from auditor.collect.resolve.services.plans.job_refs import describe_refs, select_allowed
from auditor.collect.resolve.services.production_jobs import SelectedJob
from auditor.collect.resolve.services.refs import ANY_REF, ANY_TAG, intersect
from auditor.collect.resolve.services.repository import Repository
from auditor.collect.resolve.services.service_paths import WORKFLOWS, ServicePaths
from auditor.collect.resolve.services.settings import OTHER_BRANCHES
from auditor.collect.resolve.services.triggers import MANUALLY, ON_PUSH, describe_trigger

_ON_ANY_REF = frozenset({"pull_request", "pull_request_review", "pull_request_review_comment", "create"})
"""Events whose runs use a branch that the person who causes them has written."""
_BY_PEOPLE = frozenset({"manual", "comment", "dispatch", "event"})


class _Run(Struct, frozen=True):
    """One kind of run of a workflow."""

    ref: str
    """`github.ref`, which environments and trust policies check."""
    trigger: str
    needs_starter: bool = False
    by_machine: bool = False
    """Whether no person counts as the starter, so that "Prevent self-review" excludes no reviewer."""
    needs_edit: bool = False
    """Whether the change must add the trigger."""
    unread: Unread = ()


class WorkflowJobs:
    """Adds the paths through the jobs of GitHub Actions."""

    def __init__(self, audit: Audit) -> None:
        self._credentials = Credentials(audit)

    def add(self, paths: ServicePaths, item: SelectedJob, repository: Repository, later: tuple[Gate, ...]) -> list[Job]:
        """Add each kind of run that has the credentials of a job, and the other users of its secrets. Return the runs.
        `later`: gates in another repository that follow the job."""
        runs = list(dict.fromkeys(_list_runs(item, repository)))
        own_refs = list(dict.fromkeys(run.ref for run in runs)) or [repository.branches.default_ref]
        entrances, not_evaluated = self._credentials.find(item, repository, own_refs)
        paths.not_evaluated.update(filter(None, [not_evaluated]))
        in_file, added = _list_needed_gates(item, repository), list[Job]()
        for entrance in (*entrances, *list_unknown_logins(item)):
            protection = repository.environments.find(entrance.environment) if entrance.environment else None
            paths.not_evaluated.update([OTHER_BRANCHES] if protection and protection.protected_branches else [])
            gates = [*in_file, *(protection.gates if protection is not None else ())]
            if entrance.secret and item.job.unknown_environment:  # a secret of the repository needs no environment
                gates = [replace(gate, kept_by_server=False) for gate in gates]
            if item.job.environment.lower() not in {"", entrance.environment.lower()}:  # the change can remove it
                gates += [replace(gate, kept_by_server=False) for gate in _gates_of(item.job.environment, repository)]
            template = Job(
                name=item.name,
                credential=item.credential,
                credential_name=item.credential_name,
                source=repository.branches.default,
                trigger=ON_PUSH,
                gates=(*gates, *later),
                at=(item.secret or item.role or item.job).at,
            )
            for ref, unread in _list_allowed_refs(entrance, protection):
                template = replace(template, unread=(*item.unread, *unread))
                fix = entrance.fix or _restrict(entrance.environment, protection, item, runs, repository)
                for job in _build_jobs(template, ref, runs, fix, repository):
                    for owned in repository.with_owners(job, WORKFLOWS):
                        paths.add(owned, item.job.pipeline, entrance.secret if owned.protected else "")
                        added.append(owned)
                if ref == ANY_REF:
                    fork = replace(template, gates=(*(gate for gate in gates if gate.kept_by_server), *later))
                    is_token = not entrance.secret and item.job.authentication in {"identity", "token"}
                    is_proven = bool(entrance.secret) and protection is None
                    add_fork_path(
                        paths, fork, repository, "write tokens" if is_token else "secrets", is_proven=is_proven
                    )
        add_shared_secrets(paths, item, repository, later)
        return added

    def add_unknown_deployment(self, paths: ServicePaths, items: list[SelectedJob], repository: Repository) -> None:
        """Add a possible path if the environments reject all deployments, because production then changes in another way."""
        find = repository.environments.list_possible_refs
        if any(select_allowed(repository.list_refs(it.job), find(it.job.environment)) for it in items):
            return
        name, job = items[0].name, items[0].job
        reason = (
            f"It is unknown how changes reach production. Job `{name}` runs only for "
            f"{describe_refs(repository.list_refs(job), 'and')}, which environment `{job.environment}` rejects."
        )
        hint = (
            "Allow the deploying branch in the environment, or start the job on a branch that the environment allows."
        )
        unread = doubt(reason, hint, job.at, topic=ask("job", name, "rejected", can_confirm=False))
        paths.add(repository.build_unproven(name, unread, job.at))


def _list_runs(item: SelectedJob, repository: Repository) -> Iterator[_Run]:
    """Yield the runs that the triggers start. For a trigger without a filter, this is the run of the default branch,
    because the job may have a condition. Other branches are covered by the references of its credentials."""
    job, default = item.job, repository.branches.default_ref
    for start in repository.list_starts(job):
        is_sent = bool(start.sender) and start.cause != "manual"
        run = _Run(default, describe_trigger(start), start.cause in _BY_PEOPLE and not is_sent, is_sent)
        if start.cause is None:
            run = replace(run, unread=repository.audit.gaps_around(job.pipeline, "pipeline.starts.cause"))
        elif is_sent:
            run = replace(run, unread=repository.audit.gaps_around(job.pipeline, "pipeline.starts.sender"))
        if start.cause == "push":
            names = [name for name in start.branches if not name.startswith("!") and name not in {"*", "**"}]
            running = [name for name in names if name not in job.excluded_branches]
            yield from [replace(run, ref=f"branch {name}") for name in running] or [run]
        elif start.cause == "tag":
            yield replace(run, ref=ANY_TAG)
        elif start.event in _ON_ANY_REF:
            yield replace(run, ref=ANY_REF)
        elif start.cause != "pull_request":
            yield replace(run, by_machine=is_sent or start.cause == "schedule")
        else:  # it deploys the default branch, when a person opens a pull request
            yield replace(run, needs_starter=True)


def _list_needed_gates(item: SelectedJob, repository: Repository) -> list[Gate]:
    """Return the gates of the jobs that a job needs. A change of the workflow can remove them."""
    job = item.job
    if job.gates is None:
        unread = repository.audit.gaps_around(item.identity, "job.gates")
        is_possible = job.after or job.unknown_environment
        gate = repository.environments.unread_gate(UNNAMED_GATE, unread, job.at, kept_by_server=False)
        return [replace(gate, kept_by_server=job.unknown_environment)] if is_possible else []
    names = [name for gate in job.gates if (name := gate.partition(ENVIRONMENTS)[2])]
    return [
        replace(gate, kept_by_server=False)
        for name in names
        if name.lower() != job.environment.lower()
        for gate in _gates_of(name, repository)
    ]


def _gates_of(environment: str, repository: Repository) -> tuple[Gate, ...]:
    return repository.environments.find(environment).gates


def _list_allowed_refs(entrance: Entrance, protection: Protection | None) -> Iterator[tuple[str, Unread]]:
    """Yield the references that both the credentials and the environment allow, each with why this is unknown."""
    for allowed_ref, unread in (protection or UNPROTECTED).list_refs():
        if (ref := intersect(allowed_ref, entrance.ref)) is not None:
            yield ref, (*entrance.unread, *unread, *(entrance.unreviewed if ref == ANY_REF else ()))


def _restrict(
    environment: str, protection: Protection | None, item: SelectedJob, runs: list[_Run], repository: Repository
) -> Fix | None:
    """Return the fix that limits an environment to the production branches."""
    if protection is None:
        return None
    text = f"Allow only the production branches to deploy to environment `{environment}`."
    if any(run.ref == ANY_TAG for run in runs):
        text = f"Deploy from a production branch instead of a tag, and allow only such branches in environment `{environment}`."
        limit = find_limit(repository.branches.hosted, "reviewers")
        if repository.is_gated and not (limit and limit.is_missing):
            text += (
                " If you keep the tags, the environment must allow only tags that a tag ruleset protects, "
                'and require reviewers with "Prevent self-review".'
            )
            text += f" {limit.text}" if limit else ""
    at = protection.at or item.job.at
    settings = (repository.restrict(environment),)
    return Fix(control="duties.environments_guarded", text=text, at=at, needs="environments", settings=settings)


def _build_jobs(
    template: Job, allowed: str, runs: list[_Run], fix: Fix | None, repository: Repository
) -> Iterator[Job]:
    """Yield the jobs whose workflow file comes from the references `allowed`."""
    branches = repository.branches
    settings = fix.settings if fix and not branches.unhosted else ()
    kept = {f"branch {name}" for each in settings if each.type == "environment_branches" for name in each.values}
    kept.difference_update(branches.production_refs)  # the fix still allows these branches, so they need rules

    def resolve(ref: str) -> list[Branch]:
        is_production = ref in branches.production_refs or ref in kept
        found = branches.resolve(ref)
        return found if is_production or fix is None else [replace(branch, fix=fix, at=fix.at) for branch in found]

    matching = [(run, ref) for run in runs if (ref := intersect(run.ref, allowed)) is not None]
    matching = [(run, ref) for run, ref in matching if run.ref != ANY_REF or allowed == ANY_REF]
    # without a matching trigger, the change adds one
    fallback = [] if any(ref == allowed for _, ref in matching) or (matching and allowed == ANY_REF) else [allowed]
    for run, ref in (*matching, *((_Run(ref, ON_PUSH, needs_edit=True), ref) for ref in fallback)):
        gates = tuple(replace(gate, excludes="") if run.by_machine else gate for gate in template.gates)
        for branch in resolve(ref):
            definition = resolve(allowed)[0] if allowed == ANY_REF else branch
            job = replace(
                template,
                source=branch,
                definition=definition,
                protected=branches.default if definition.fix is not None else None,
                trigger=run.trigger,
                needs_edit=run.needs_edit,
                starters=branch.writers if run.needs_starter or run.trigger == MANUALLY else None,
                gates=gates,
                unread=(*template.unread, *run.unread),
            )
            yield job
            if ref in kept and allowed == ANY_REF:
                yield replace(job, definition=branch, protected=None)
