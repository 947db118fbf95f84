"""Determine how a job of gocdnext can run: from which references, with which triggers and behind which gates.

The server reads pipeline files from the default branch, and a manual run cannot select another reference.
"""

from collections.abc import Collection, Iterator

from msgspec.structs import replace

from auditor.analysis.people.permissions import Fix, Gate, Job, Unread
from auditor.collect.resolve.hosting import PULL_REQUEST
from auditor.collect.resolve.services.audit import ask, doubt
from auditor.collect.resolve.services.ci_server import GATE_LIMITS, CiServer
from auditor.collect.resolve.services.credentials.gocdnext_tokens import list_trusts
from auditor.collect.resolve.services.production_jobs import SelectedJob
from auditor.collect.resolve.services.refs import ANY_REF, ANY_TAG
from auditor.collect.resolve.services.repository import Repository
from auditor.collect.resolve.services.service_paths import SERVER_SETTINGS, TRUST_POLICIES, Holding, ServicePaths
from auditor.collect.resolve.services.triggers import MANUALLY, describe_trigger
from auditor.model.facts import pipelines
from auditor.model.facts.federation import FederationTrust
from auditor.model.facts.services import Administrators
from auditor.model.ids import id_prefix, join_id, local_name
from auditor.model.place import At


class GocdnextJobs:
    """Adds the paths through the gocdnext jobs of a repository. `deploying`: its pipelines that change production."""

    def __init__(self, repository: Repository, deploying: Collection[str]) -> None:
        self._repository, self._server = repository, CiServer(repository, deploying)
        self._secrets: dict[str, At] = {}
        """The secrets with which the added jobs deploy."""

    def add(self, paths: ServicePaths, item: SelectedJob, later: tuple[Gate, ...]) -> list[Job]:
        """Add each kind of run of a job, and return them. `later`: gates in another repository that follow it."""
        repository, server = self._repository, self._server
        if item.job.authentication == "secret":
            deployments = (each for each in item.changes if each.verb == "deploy")
            self._secrets |= {each.credential: each.at for each in deployments if each.credential}
        branches, pipeline = repository.branches, repository.pipelines.get(item.job.pipeline)
        folder = pipeline.file.removeprefix(f"{repository.name}/").rpartition("/")[0] if pipeline is not None else ""
        if item.job.id_tokens and not list_trusts(repository.name, repository.audit):
            paths.not_evaluated.add(TRUST_POLICIES)
        template = Job(
            name=item.name,
            credential=item.credential,
            credential_name=item.credential_name,
            source=branches.default,
            definition=branches.default,
            trigger=MANUALLY,
            starters=server.role("maintainer", item.job.at),
            gates=_list_gates(item, repository, server),
            unread=item.unread,
            at=(item.secret or item.job).at,
        )
        runs = list(_list_runs(item.job.pipeline, repository, {item.job.pipeline}))
        jobs = [] if any(ref == branches.default_ref and not unread for ref, _, unread in runs) else [template]
        for ref, start, unread in runs:
            is_request = start.cause == "pull_request"
            gates = _list_gates(item, repository, server, has_labels=True) if is_request else template.gates
            run = replace(
                template, trigger=describe_trigger(start), starters=None, gates=gates, unread=item.unread + unread
            )
            fix = None if ref in branches.production_refs else _limit_trigger(item, start, repository)
            protected = branches.default if fix is not None else None
            jobs += [
                replace(run, source=replace(branch, fix=fix), protected=protected) for branch in branches.resolve(ref)
            ]
        if (setting := server.find_request_definitions()) is not None and not item.credential:
            jobs += _with_request_definition(template, *setting, item, repository)
        jobs = [replace(job, gates=(*job.gates, *later)) for job in jobs]
        for job in jobs:
            for owned in repository.with_owners(job, folder or "."):
                paths.add(owned, item.job.pipeline)
        return jobs

    def add_server_access(self, paths: ServicePaths) -> None:
        """Add the permissions on the server. Call this after all jobs were added."""
        repository, server = self._repository, self._server
        admins = server.role("admin", repository.at)
        paths.administrators.append(Administrators(system="gocdnext", people=repository.accounts.list_people(admins)))
        paths.others.append(Holding("change the rules", admins))
        if server.is_configured:
            paths.direct += server.list_direct_access(self._secrets)
            paths.gate_limits.update(GATE_LIMITS if any(not gate.unread for gate in server.enforced) else ())
        else:
            paths.not_evaluated.add(SERVER_SETTINGS)


def _list_runs(identity: str, repository: Repository, seen: set[str]) -> Iterator[tuple[str, pipelines.Start, Unread]]:
    """Yield the reference of each automatic run, its trigger, and why it is unknown. Adds the visited pipelines to
    `seen`."""
    audit, default = repository.audit, repository.branches.default_ref
    pipeline = repository.pipelines.get(identity)
    on_server = audit.facts["server_pipeline"].get(identity)
    for schedule in (on_server and on_server.schedules) or ():
        yield default, pipelines.Start(cause="schedule", at=schedule.at), ()
    if unread := audit.gaps_around(identity, "pipeline.starts"):
        yield ANY_REF, pipelines.Start(cause=None, at=repository.at), unread
    for start in (pipeline and pipeline.starts) or ():
        if start.cause is None:
            yield ANY_REF, start, audit.gaps_around(identity, "pipeline.starts.cause")
        elif start.cause in {"push", "poll"}:
            yield from ((ref, start, ()) for ref in [f"branch {name}" for name in start.branches] or [default])
        elif start.cause in {"pull_request", "tag", "schedule"}:
            yield {"pull_request": ANY_REF, "tag": ANY_TAG}.get(start.cause, default), start, ()
        elif start.cause == "upstream" and (upstream := join_id(repository.name, start.source)) not in seen:
            seen.add(upstream)
            reason = f"It is unknown whether a run of `{start.source}` passes unreviewed code to this pipeline."
            possible = doubt(
                reason,
                "Start it only after pipelines of the default branch.",
                start.at,
                topic=ask("pipeline", local_name(identity), "upstream", start.source),
            )
            for ref, _, unread in _list_runs(upstream, repository, seen):
                yield ref, start, unread if ref == default else unread or possible


def _limit_trigger(item: SelectedJob, start: pipelines.Start, repository: Repository) -> Fix:
    if item.trust is not None:
        text = f"In the trust policy of `{item.trust.resource}`, accept only the production pipeline and branch."
        return Fix(control="credentials.trust_condition", text=text, at=item.trust.at)
    of_trigger = "pipelines.production_manual_only" if repository.is_gated else "duties.production_gated"
    control = "credentials.scoped" if item.secret is not None else of_trigger
    text = f"Run `{item.name}` only for the default branch"
    text += f", or remove `{item.secret.name}` from it." if item.secret is not None else "."
    return Fix(control=control, text=text, at=start.at)


def _list_gates(
    item: SelectedJob, repository: Repository, server: CiServer, *, has_labels: bool = False
) -> tuple[Gate, ...]:
    """Return the gates before a job. `has_labels`: the labels of a pull request can change the required approvals."""
    audit, job = repository.audit, item.job
    gates = list(server.enforced)
    for identity in job.gates if job.gates is not None else [item.identity]:
        if identity.endswith(PULL_REQUEST):
            continue
        fact: pipelines.Gate | None = audit.facts["gate"].get(identity)
        unread = audit.gaps_around(identity, "gate", "gate.required", "job.gates")
        if fact is None or fact.required is None:
            unread = unread or doubt(
                f"An approval gate before `{item.name}` was not read.",
                "Write the number of required approvals into the pipeline file.",
                at=job.at,
                topic=ask("job", item.name, "gate", hidden=True),
            )
            anyone = server.find_approvers([], [], job.at)
            gates.append(Gate(name=identity.rpartition("/")[2], required=1, approvers=anyone, unread=unread, at=job.at))
            continue
        overrides = (
            [override for _, override in audit.select("quorum_override", id_prefix(identity))] if has_labels else []
        )
        quorums = [(override.quorum, override.at) for override in overrides if override.quorum and override.applies]
        required, at = min([(fact.required, fact.at), *quorums], key=lambda entry: entry[0])
        kinds = ("quorum_override", "quorum_override.quorum", "quorum_override.applies") if has_labels else ()
        gates.append(
            Gate(
                name=fact.name,
                required=max(required, 0),  # gocdnext rejects a negative number
                approvers=server.find_approvers(fact.groups, fact.approvers, fact.at),
                excludes="author" if fact.author_exclusion == "honoured" else "",
                unread=audit.gaps(identity, *kinds),
                at=at,
            )
        )
    return tuple(gates)


def _with_request_definition(
    template: Job, at: At, unread: Unread, item: SelectedJob, repository: Repository
) -> list[Job]:
    """Return the job as the pipeline file of a pull request defines it, unless the cloud rejects such runs."""
    if item.job.authentication == "identity":
        trusts = list_trusts(repository.name, repository.audit)
        is_rejected = trusts and all(map(_rejects_requests, trusts))
        if is_rejected and not repository.audit.gaps(repository.name, "federation_trust"):
            return []
        reason = f"It is unknown whether the cloud accepts the token of `{item.name}` in the run of a pull request."
        unread = unread or doubt(
            reason,
            "In the trust policy, compare `sub` with an exact value.",
            item.job.at,
            topic=ask("job", item.name, "pull-request-token", hidden=True),
        )
    text = "Do not let pull requests run their own pipeline files."
    fix = Fix(control="pipelines.reviewed_definition_only", text=text, at=at)
    any_branch = replace(repository.branches.any_branch, fix=fix, at=at)
    return [replace(template, definition=any_branch, protected=template.source, unread=template.unread + unread)]


def _rejects_requests(trust: FederationTrust) -> bool:
    subjects = [
        value
        for pin in trust.pins or ()
        if pin.claim == "sub" and pin.how in {"equals", "one of"}
        for value in pin.values
    ]
    is_narrow = trust.any_branch == [] and trust.unprotected == []
    return is_narrow and bool(subjects) and all(":ref_type:" in subject for subject in subjects)
