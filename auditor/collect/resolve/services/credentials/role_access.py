"""Find the other ways to the cloud role of a production job: jobs that can request its token, jobs that apply its trust
policy, and roles that administer its account or change its workloads."""

import re
from collections.abc import Iterator, Mapping
from fnmatch import fnmatchcase
from functools import cached_property

from msgspec.structs import replace

from auditor.analysis.people.permissions import Fix, Job, JobInput, Unread
from auditor.analysis.scope.declared import on_production
from auditor.analysis.vocabulary.stages import names_other_environment, names_production
from auditor.collect.resolve.oidc_tokens import ANY_BRANCH, OTHER_WORKFLOW, Token
from auditor.collect.resolve.role_users import Role
from auditor.collect.resolve.services.audit import Audit, ask, doubt
from auditor.collect.resolve.services.credentials.cloud_roles import CloudRoles, ask_about_role, list_accepted_runs
from auditor.collect.resolve.services.credentials.workload_roles import WorkloadRoles
from auditor.collect.resolve.services.environments import UNPROTECTED
from auditor.collect.resolve.services.handovers import Handovers
from auditor.collect.resolve.services.production_jobs import SelectedJob
from auditor.collect.resolve.services.refs import ANY_REF, intersect
from auditor.collect.resolve.services.repository import Repository
from auditor.collect.resolve.services.service_paths import UNAPPLIED, ServicePaths
from auditor.collect.resolve.services.triggers import ON_PUSH
from auditor.model.facts import pipelines
from auditor.model.facts.federation import RoleInstallation
from auditor.model.ids import container_of, id_prefix, local_name, repository_of

MAX_ADMINISTRATORS = 20
"""Roles that are evaluated for one service."""
_ACCOUNT = re.compile(r"(?<=:iam::)\d{12}|(?<=@)[\w-]+(?=\.iam\.gserviceaccount\.com)")
_VARIABLE = re.compile(r"\$\{\{.*?\}\}|\$\{?\w+\}?")
_HINT = "Write the account into the trust policy, and remove the permission or accept only protected branches."


class RoleAccess:
    """The roles of an audit, with the jobs that apply their trust policies."""

    def __init__(self, audit: Audit, handovers: Handovers) -> None:
        self._audit, self._handovers, self._roles = audit, handovers, CloudRoles(audit)
        self._appliers: dict[str, list[tuple[str, pipelines.Job]]] = {}

    def select_jobs(
        self, paths: ServicePaths, selected: list[SelectedJob], jobs: Mapping[str, pipelines.Job], own: Repository
    ) -> Iterator[tuple[SelectedJob, Repository]]:
        """Yield further jobs that can use or change a production role. Add the paths through roles that no job uses."""
        users = [item for item in selected if item.changes and item.job.cloud_logins]
        seen, roles = {item.identity for item in selected if item.changes or not item.unread}, set[Role]()
        changing = {item.identity for item in selected if item.changes}
        for user in users:
            roles.update(role for role, _ in self._roles.by_job.get(user.identity, ()))
        for user in users:
            production = [role for role, _ in self._roles.by_job.get(user.identity, ())]
            found = list(self._select_token_holders(user, jobs, own))
            for role in production:
                appliers = list(self._select_appliers(role, own))
                paths.not_evaluated.update([] if appliers else [UNAPPLIED])
                found += appliers
            others = [entry for entry in self._list_administrators(user, production) if entry[0] not in roles]
            for role, grant, unread in others[:MAX_ADMINISTRATORS]:
                roles.add(role)
                found += self._add_administrator(paths, user, (role, grant, unread), own)
            if others[MAX_ADMINISTRATORS:]:
                reason = f"More than {MAX_ADMINISTRATORS} other roles can change the workloads of job `{user.name}`."
                unread = doubt(
                    reason, _HINT, user.job.at, topic=ask("job", user.name, "other-roles", can_confirm=False)
                )
                paths.add(own.build_unproven(user.name, unread, user.job.at))
            for item in found:
                if item.identity not in seen or (item.entrances and item.identity not in changing):
                    seen.add(item.identity)
                    yield item, self._find_repository(repository_of(item.identity), own)

    def _select_token_holders(
        self, user: SelectedJob, jobs: Mapping[str, pipelines.Job], own: Repository
    ) -> Iterator[SelectedJob]:
        """Yield the jobs with inputs whose OIDC token the role accepts. Their code needs no login step to use it."""
        role = next((item for item in user.job.production_credentials or () if item.kind == "role"), None)
        others = {name: job for name, job in jobs.items() if job.id_tokens and (job.inputs or job.fetches_request_code)}
        if role is not None and others.keys() - {user.identity}:
            accepted = {entrance.environment.lower() for entrance in self._roles.list_entrances(user, own)}
            accepted = accepted or {user.job.environment.lower()} - {""}
            for identity, job in others.items():
                if job.environment.lower() in accepted and not job.unknown_environment:
                    yield SelectedJob(identity, job, role=replace(role, used_by=user.identity, at=job.at))

    def _select_appliers(self, role: Role, own: Repository) -> Iterator[SelectedJob]:
        """Yield the jobs that run `terraform apply` in the folder of a trust policy."""
        for folder in dict.fromkeys(item.folder for trust in role.trusts.values() for item in trust.installations):
            name = container_of(folder, self._audit.names)
            if name not in self._appliers:
                jobs = self._audit.select("job", id_prefix(name))
                self._appliers[name] = [(key, job) for key, job in jobs if any(t.folder for t in job.touches or ())]
            for identity, job in self._appliers[name]:
                if (is_certain := self._applies(job, folder.removeprefix(name).strip("/") or ".")) is not False:
                    reason = f"It is unknown whether job `{job.name}` applies the trust policy of {role.label}."
                    topic = ask("job", local_name(identity), "applies", role.first.resource, of=name)
                    unread = () if is_certain else doubt(reason, "Write the folder into the job.", job.at, topic=topic)
                    permission = f"access to the trust policy of {role.label}"
                    item = SelectedJob(identity, job, unread=unread, permission=permission)
                    entrances = self._roles.list_all_entrances(item, self._find_repository(name, own))
                    yield replace(item, entrances=entrances)

    def _applies(self, job: pipelines.Job, folder: str) -> bool | None:
        """Return whether a job applies a folder for production, None if this is unknown."""
        results = set[bool | None]()
        for touch in job.touches or ():
            is_other = not on_production(touch, self._audit.scope) and (
                names_other_environment(touch.environment) or names_other_environment(job.name)
            )
            pattern = _VARIABLE.sub("*", touch.folder or "")
            if pattern and not is_other and fnmatchcase(folder, pattern):
                results.add(pattern == folder or None)
        return True in results or (None if results else False)

    def _list_administrators(self, user: SelectedJob, production: list[Role]) -> Iterator[tuple[Role, str, Unread]]:
        """Yield the roles that administer the account of a job or can change its workloads, each with its permission
        and why this is unknown."""
        own = [item for role in production for trust in role.trusts.values() for item in trust.installations]
        logins = [
            login for login in user.job.cloud_logins if not names_other_environment(login.role.rpartition("/")[2])
        ]
        accounts = {item.account for item in own} - {""} or {
            a for login in logins for a in _ACCOUNT.findall(login.role)
        }
        folders = {(item.folder, item.variant) for item in own}
        clouds = {login.cloud for login in user.job.cloud_logins}

        def compare(item: RoleInstallation, account: str) -> bool | None:
            return account in accounts if account and accounts else (item.folder, item.variant) in folders or None

        for role, item in self._administrators:
            is_same = compare(item, item.account)
            is_other = is_same is False or (is_same is None and role.first.serves == "another")
            if role.first.cloud not in clouds or is_other:
                continue
            unread: Unread = ()
            if not is_same or item.limited:
                reason = (
                    f"It is unknown whether `{item.administers}` lets {role.label} administer production's account."
                )
                topic = ask_about_role(role, "administers", item.administers)
                unread = doubt(reason, _HINT, role.first.at, topic=topic)
            yield role, item.administers, unread
        for role, item, grant, is_cluster, is_certain in self._workload_roles.select(user, own):
            is_same = compare(item, "" if "$" in grant.account else grant.account or item.account)
            if is_cluster and names_production(grant.cluster):  # a cluster can accept roles of other accounts
                is_same = is_same is not False or (item.folder, item.variant) in folders or None
            is_same = True if grant.platform and is_cluster else is_same
            is_other = is_same is None and not is_cluster and role.first.serves == "another"
            if role.first.cloud not in clouds or is_same is False or is_other:
                continue
            unread = ()
            if not (is_same and is_certain) or grant.limited:
                reason = (
                    f"It is unknown whether `{grant.name}` lets {role.label} change the workloads of job `{user.name}`."
                )
                hint = "Limit the permission to other namespaces, or accept only protected branches."
                unread = doubt(reason, hint, role.first.at, topic=ask_about_role(role, "workloads", grant.name))
            yield role, grant.name, unread

    def _add_administrator(
        self, paths: ServicePaths, user: SelectedJob, administrator: tuple[Role, str, Unread], own: Repository
    ) -> Iterator[SelectedJob]:
        """Yield the jobs that use a role. If there are none, add a path for each kind of run that it accepts."""
        role, grant, unread = administrator
        jobs = self._audit.facts["job"]  # with earlier evidence, a check has no jobs of other repositories
        users = {it.job: it.named for trust in role.trusts.values() for it in trust.used_by if it.job in jobs}
        for identity, is_named in users.items():
            permission = f"{role.label}, which has `{grant}` in production's account"
            item = SelectedJob(identity, jobs[identity], unread=unread, permission=permission)
            repository = self._find_repository(repository_of(identity), own)
            yield replace(item, entrances=list(self._roles.check_role(role, item, repository, is_named=is_named)))
        at = role.first.at
        fix = Fix(control="", text=f"Remove `{grant}` from {role.label}, or accept only protected branches.", at=at)
        used = JobInput(name=f"an account in which {role.label} has `{grant}`", fix=fix, entered=at, at=at)
        reason = f"It is unknown which runs can use {role.label}, which has `{grant}`."
        possible = doubt(reason, _HINT, at, topic=ask_about_role(role, "runs"))
        names = role.tokens.repositories()
        for name in () if users else sorted(names or [own.name]):
            repository = self._find_repository(name, own)
            token = Token(
                repository=name, ref=ANY_BRANCH, environment="", workflow=OTHER_WORKFLOW, job_workflow=OTHER_WORKFLOW
            )
            for (environment, ref), is_certain in (list_accepted_runs(role, token) or {("", ANY_REF): False}).items():
                rules = repository.environments.find(environment) if environment else UNPROTECTED
                for allowed, gaps in rules.list_refs():
                    common = intersect(allowed, ref)
                    for branch in repository.branches.resolve(common) if common is not None else ():
                        reasons = (*unread, *gaps, *repository.branches.unhosted, *(() if is_certain else possible))
                        job = Job(
                            name=user.name,
                            source=branch,
                            trigger=ON_PUSH,
                            gates=rules.gates,
                            input=used,
                            unread=reasons,
                            at=user.job.at,
                        )
                        for owned in repository.with_owners(job):
                            paths.add(owned)

    def _find_repository(self, written: str, own: Repository) -> Repository:
        name = self._audit.repositories.find(written, own.name)
        return own if name == own.name else self._handovers.other(name, own.at)

    @cached_property
    def _workload_roles(self) -> WorkloadRoles:
        return WorkloadRoles(self._roles.roles, self._audit.scope)

    @cached_property
    def _administrators(self) -> list[tuple[Role, RoleInstallation]]:
        roles = self._roles.roles
        return [(role, item) for role in roles for item in role.first.installations if item.administers]
