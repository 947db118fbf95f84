"""Add the machine accounts that act for people to the paths of a service.

`machine_accounts` identifies the account of a credential, and `key_holders` determines for whom it acts. The keys of all
repositories are indexed once, because an account can have rights in any repository.
"""

from collections.abc import Iterator
from functools import cache, cached_property, partial

from msgspec.structs import replace

from auditor.analysis.people.permissions import Branch, Fix, Group, Job, Machine, Right, Unread
from auditor.collect.resolve.services.accounts import GITHUB, Accounts
from auditor.collect.resolve.services.audit import MAX_QUESTIONS, Audit, ask, doubt
from auditor.collect.resolve.services.credentials.key_holders import Holding, list_holdings, name_job
from auditor.collect.resolve.services.credentials.listed_apps import ask_about_agent, assume_apps, list_app_machines
from auditor.collect.resolve.services.credentials.machine_accounts import Identity, find_declared, identify, list_grants
from auditor.collect.resolve.services.handovers import Handovers
from auditor.collect.resolve.services.repository import Repository
from auditor.collect.resolve.services.service_paths import ServicePaths
from auditor.evidence.compressed import with_entries
from auditor.model.facts import pipelines
from auditor.model.facts.machines import AccountUse
from auditor.model.ids import local_name, repository_of
from auditor.model.place import At
from auditor.words import plural

MAX_FIXES = 3
"""Instructions that the fix for one account lists."""
IN_GOCDNEXT = "keys of machine accounts that pipelines of gocdnext receive"


class Machines:
    """The machine accounts of an audit."""

    def __init__(self, audit: Audit, accounts: Accounts, others: Handovers) -> None:
        self._audit, self._accounts, self._others = audit, accounts, others
        self._limits: dict[str, set[str]] = {}
        """Repository -> what is not evaluated for its keys."""
        self._used: set[tuple[Identity, str]] = set()
        """Each account, with the repositories in which a step uses it."""
        self._key_holders: set[str] = set()
        self._app_keys: set[Identity] = set()
        """The Apps whose keys the audited jobs get."""
        self._with_question: dict[Machine, Machine] = {}
        """An agent that may be installed -> the same with its own question, for branches where it alone matters."""
        self._find = cache(self._list_machines)

    def add_to(self, paths: ServicePaths, jobs: dict[str, pipelines.Job], own: Repository) -> None:
        """Give each path the machine accounts that have rights in its repository, or that start its job."""
        starters = list(self._list_starters(jobs, own))
        list_apps = cache(partial(self._list_apps, own))
        paths.assumptions += () if own.branches.unhosted else assume_apps(own)
        for index, job in enumerate(paths.jobs):
            writers = job.source.writers
            machines = self._find(writers.repository, writers.at) if writers.repository and self._index else ()
            if self._with_question and job.source.fresh_approvals < self._audit.required_people:
                machines = tuple(self._with_question.get(machine, machine) for machine in machines)
            for branch in dict.fromkeys(filter(None, (job.source, job.protected))):
                machines += list_apps(branch) if branch.pull_request and branch.writers.repository else ()
            machines = tuple(machine for machine in machines if _can_matter(machine, job))
            if job.starters is not None and any(gate.excludes == "starter" for gate in job.gates):
                machines += tuple(machine for pipeline, machine in starters if job.name.startswith(pipeline + "/"))
            paths.jobs[index] = replace(job, machines=machines) if machines else job
            paths.not_evaluated.update(self._limits.get(writers.repository, ()))

    def _list_apps(self, own: Repository, branch: Branch) -> tuple[Machine, ...]:
        _ = self._index
        name = branch.writers.repository
        repository = own if name == own.branches.repository else self._others.other(name, branch.writers.at)
        return tuple(list_app_machines(branch, repository, self._app_keys))

    def list_key_holders(self) -> list[str]:
        """Return the repositories whose jobs have the key of an account that can act in other repositories."""
        _ = self._index
        return sorted(self._key_holders)

    @cached_property
    def _index(self) -> dict[str, dict[Identity, list[Holding]]]:
        """Return the holders of each account, by the only repository in which it acts. "" for all repositories."""
        found: dict[Identity, list[Holding]] = {}
        for name, job, use in self._list_uses():
            own = self._others.other(name, use.at)
            target = self._others.other(_find_target(use, name, self._audit), use.at)
            if job is not None and job.product == "gocdnext":
                self._limits.setdefault(own.branches.repository, set()).add(IN_GOCDNEXT)
            elif identity := identify(use, own, target):
                limits = self._limits.setdefault(target.branches.repository, set())
                self._key_holders.update([name] if identity.repository != own.branches.repository else [])
                self._app_keys.update([identity] if identity.type == "app key" and job is not None else [])
                self._used.add((identity, target.branches.repository))
                found.setdefault(identity, []).extend(list_holdings(use, job, own, self._others, limits))
        index: dict[str, dict[Identity, list[Holding]]] = {}
        for identity, holdings in found.items():
            if holdings:
                index.setdefault(identity.repository, {})[identity] = self._combine(holdings)
        return index

    def _list_uses(self) -> Iterator[tuple[str, pipelines.Job | None, AccountUse]]:
        """Yield the credentials of all jobs, and the declared secrets that jobs receive or repositories store."""
        audit = self._audit
        fields = ("accounts", "secrets") if audit.scope.credentials else ("accounts",)
        for identity, job in with_entries(audit.facts["job"], *fields):
            name, uses = repository_of(identity), job.accounts or []
            writing = {use.secret for use in uses if use.action}
            declared = [s for s in job.secrets if find_declared(s.name, audit) and s.name not in writing]
            yield from ((name, job, use) for use in uses if use.action or not use.secret or use.secret not in writing)
            yield from ((name, job, AccountUse(type="token", secret=s.name, at=s.at)) for s in declared)
        for secret in audit.scope.credentials or ():
            for name, fact in audit.facts["hosted_repository"].items():
                yield name, None, AccountUse(type="token", secret=secret, at=fact.at)

    def _combine(self, holdings: list[Holding]) -> list[Holding]:
        """Return one entry for the holders with the same rights and certainty, because 1,000 repositories can share a
        key. Its fix covers all of them."""
        alike: dict[tuple[object, ...], list[Holding]] = {}
        for holding in holdings:
            if holding.holders.accounts or holding.holders.unread:
                actors = (each.bypass.declared_actor for each in holding.bypasses)
                alike.setdefault((holding.limit, bool(holding.unread), holding.program, *actors), []).append(holding)
        combined = []
        for first, *others in alike.values():
            fixes = list(dict.fromkeys(holding.fix for holding in (first, *others)))
            rest = [f"Do the same in {plural(len(fixes) - MAX_FIXES, 'other case')}."] if fixes[MAX_FIXES:] else []
            groups = list({holding.holders.accounts: holding.holders for holding in (first, *others)}.values())
            unread = next((each.holders.unread for each in (first, *others) if each.holders.unread), ())
            holders = replace(self._accounts.union(groups), name=first.holders.name, system=GITHUB, unread=unread)
            action = first.action + (" (or the same in another way)" if fixes[1:] else "")
            doubts = tuple(dict.fromkeys(gap for each in (first, *others) for gap in each.unread))[: MAX_QUESTIONS + 1]
            fix = " ".join([*fixes[:MAX_FIXES], *rest])
            bypasses = tuple(dict.fromkeys(it for each in (first, *others) for it in each.bypasses))
            settings = dict.fromkeys(it for each in (first, *(others if bypasses else ())) for it in each.settings)
            merged = first._replace(holders=holders, action=action, fix=fix, unread=doubts)
            combined.append(merged._replace(bypasses=bypasses, settings=tuple(settings)))
        return combined

    def _list_machines(self, name: str, at: At) -> tuple[Machine, ...]:
        repository, machines = self._others.other(name, at), list[Machine]()
        for identity, holdings in (*self._index.get(name, {}).items(), *self._index.get("", {}).items()):
            limits, is_used = self._limits.setdefault(name, set()), (identity, name) in self._used
            for grant in list_grants(identity, repository, limits, is_used=is_used):
                for holding in holdings:
                    rights = grant.rights if holding.limit is None else grant.rights & holding.limit
                    unread = locate_gaps(grant.unread, holding.at)
                    if holding.limit == frozenset({"push"}) and identity.type in {"user", "token", "deploy key"}:
                        rights, unread = holding.limit, ()  # the step shows that its account can push
                    if rights:
                        machine = self._build(grant.account, grant.name, rights, holding, unread)
                        is_unlisted = identity.type == "hosted app" and unread and not repository.branches.unhosted
                        if is_unlisted:
                            self._with_question[machine] = ask_about_agent(machine, identity.name, name)
                        machines.append(machine)
        return tuple(dict.fromkeys(machines))

    def _build(self, login: str, name: str, rights: frozenset[Right], holding: Holding, unread: Unread) -> Machine:
        return Machine(
            account=self._accounts.machine(login),
            holders=holding.holders,
            rights=rights,
            action=holding.action.replace("{}", name),
            unread=(*unread, *holding.unread),
            fix=Fix(control="", text=holding.fix, at=holding.at, needs=holding.needs, settings=holding.settings),
            program=holding.program,
            bypasses=holding.bypasses,
            at=holding.at,
        )

    def _list_starters(self, jobs: dict[str, pipelines.Job], own: Repository) -> Iterator[tuple[str, Machine]]:
        """Yield each pipeline that another job of the repository starts, with the account that starts it."""
        for identity, job in jobs.items():
            for dispatch in job.dispatches:
                if self._audit.repositories.find(dispatch.repository, identity) != own.name:
                    continue
                from auditor.collect.resolve.dispatches import receives

                name = f"job `{name_job(job)}`"
                fix = f"Do not let {name} start the deployment."
                holding = Holding(own.branches.writers, f"can have {name} start the run", fix, dispatch.at)
                unknown = doubt(
                    f"It is unknown whether {name} starts the deployment.",
                    fix,
                    dispatch.at,
                    topic=ask("job", name_job(job), "starts-deployment", of=own.name),
                )
                for key, pipeline in own.pipelines.items():
                    if (is_started := receives(pipeline, dispatch)) is not False:
                        rights: frozenset[Right] = frozenset({"start"})
                        holding = holding._replace(limit=rights, unread=() if is_started else unknown)
                        yield local_name(key), self._build("github-actions[bot]", "", rights, holding, ())


def _find_target(use: AccountUse, own: str, audit: Audit) -> str:
    """Return the repository in which a step acts. If an expression names it, this can be the repository of the job."""
    return own if "$" in use.repository else audit.repositories.find(use.repository, own)


def locate_gaps(gaps: Unread, at: At) -> Unread:
    """Return the gaps with this location, unless they have their own."""
    return tuple(gap if gap.source else replace(gap, source=at.source, line=at.line) for gap in gaps)


def _can_matter(machine: Machine, job: Job) -> bool:
    """Return False for an account that is in no group of a job and has no other rights."""
    if machine.rights != {"account"}:
        return True
    groups: list[Group | None] = [job.starters, *(group for g in job.gates for group in (g.approvers, g.bypass))]
    for branch in filter(None, (job.source, job.definition, job.protected)):
        groups += [branch.writers, branch.pushers, *(bypass.group for bypass in branch.bypasses)]
    return any(machine.account in group.accounts or group.unread for group in groups if group is not None)
