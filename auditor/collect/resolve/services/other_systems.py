"""Find the paths through systems that deploy a repository and that `auditor` does not read, such as Vercel.

An entry of `services` declares such a system, or deployment records show it. The rules of the deployed branches and tags
prove that a number of people is enough. That no fewer are enough is assumed, and only for a declared system.
"""

from collections.abc import Iterator, Mapping

from msgspec import UNSET
from msgspec.structs import replace

from auditor.analysis.people import controls
from auditor.analysis.people.permissions import Fix, Job, Unread
from auditor.analysis.scope.entry_lines import format_setting, list_as_entry, place_entry
from auditor.analysis.scope.recorded_systems import APP_SUFFIX
from auditor.analysis.scope.services import (
    OTHER_SYSTEM,
    describe_assumption,
    find_service,
    has_other_system,
    names_system,
)
from auditor.collect.resolve.services.audit import Audit, ask, doubt
from auditor.collect.resolve.services.production_jobs import SYSTEM_KEY_HINT, is_system_key, list_changes
from auditor.collect.resolve.services.records import Records
from auditor.collect.resolve.services.refs import of_environment
from auditor.collect.resolve.services.repository import Repository
from auditor.collect.resolve.services.service_paths import WORKFLOWS, ServicePaths
from auditor.collect.resolve.services.triggers import ON_PUSH, ON_TAG
from auditor.discovery.platforms import PLATFORMS
from auditor.model.configuration import Scope
from auditor.model.evidence import Assumed
from auditor.model.facts import pipelines
from auditor.model.facts.services import UNKNOWN_PATH, OtherSystem, Service
from auditor.model.ids import id_prefix, local_name, prefixes
from auditor.model.place import At
from auditor.model.question import Assumption, Topic
from auditor.readers.text.decode import did_you_mean
from auditor.readers.text.ref_patterns import is_pattern
from auditor.words import capitalize

OTHER_CI_KEYS = "GitHub tokens in other CI systems"
UNREAD_WORKFLOWS = "workflows (add `files: true` to `sources.github`)"
_DECLARE = "Declare what deploys the repository under `services` in auditor.yaml. To get the entry, run `auditor init --services`."


class OtherSystems:
    """The other systems that deploy one repository."""

    def __init__(self, audit: Audit, name: str) -> None:
        self._audit, self._name = audit, name
        self._service = find_service(audit.scope, name)
        self.declared = self._read_entry()
        self.records = Records(audit, name)
        self._observed, self.doubts = list(self.records.list_systems()), self.records.explain_doubts()
        if is_pattern(name) and has_other_system(audit.scope):
            self.doubts = audit.explain_unhosted(name)  # the repositories of this glob could not be listed
        self.systems = [*filter(None, [self.declared]), *self._observed]

    def _read_entry(self) -> OtherSystem | None:
        """Return the declared system. It deploys the whole repository, so a folder of it is not a second service."""
        service, name = self._service, self._name
        if service is None or service.at is None or not service.entry.deployed_by or is_pattern(name):
            return None
        outer = (other for other in prefixes(name) if other != name and other in self._audit.names)
        if any(find_service(self._audit.scope, other) == service for other in outer):
            return None
        entry = service.entry
        return OtherSystem(
            name=entry.deployed_by,
            basis="declared",
            branch=entry.branch,
            tags=entry.tag_patterns,
            environment=entry.environment,
            at=service.at,
        )

    def divide_gaps(self, gaps: Unread) -> tuple[Unread, set[str]]:
        """Return the gaps that can hide a deployment, and what is not evaluated instead of the others. An entry is
        complete, so the files of an unsupported CI system raise no question beside it."""
        uri = self._audit.repositories.uri
        settled = [gap for gap in gaps if gap.kind == "repository.other_pipelines" and gap.unsupported]
        settled = [gap for gap in settled if WORKFLOWS not in uri(gap.source)]
        if self._service is None:
            return tuple(
                replace(gap, hint=_DECLARE, hint_type="declaration") if gap in settled else gap for gap in gaps
            ), set()
        limits = {OTHER_CI_KEYS} if settled else set()
        return tuple(gap for gap in gaps if gap not in settled), limits

    def add_paths(self, paths: ServicePaths, jobs: Mapping[str, pipelines.Job], repository: Repository) -> None:
        """Add the systems and the changes that they deploy."""
        audit = self._audit
        has_files = jobs or self._name in audit.facts["repository"] or audit.repositories.is_checked_out(self._name)
        paths.not_evaluated.update([UNREAD_WORKFLOWS] if self.systems and not has_files else [])
        if (system := self.declared) is not None:
            if not system.branch and not system.tags:
                system = replace(system, branch=repository.branches.known_default)
            paths.systems.append(system)
            topic = _ask(self._service.name if self._service else self._name, system)
            paths.assumptions.append(
                Assumption(topic=topic, text=describe_assumption(system), at=system.at, concern="deployment")
            )
            for job in self._list_declared(system, repository):
                paths.add(job)
            if unread := self._explain_stored_keys(system, jobs):
                paths.add(_build_unproven(system.name, unread, repository, system.at))
        for system in self._observed:
            setting = self._format_setting(system, jobs, has_files=bool(has_files))
            paths.systems.append(replace(system, setting=setting))
            for job in _list_deployments(system, repository):
                paths.add(job)
            reason = (
                f"`{system.name}` has deployed {self._name} to `{system.environment}`, and auditor.yaml does not "
                "declare this deployment."
            )
            action, line = place_entry(audit.scope, self._name, setting)
            unread = doubt(
                reason,
                f"{capitalize(action)}: `{line}`",
                system.at,
                topic=ask("environment", system.environment, "deployed-by", can_confirm=False),
                by="declaration",
                example=line,
            )
            paths.add(_build_unproven(system.name, unread, repository, system.at))
        if self.doubts:
            paths.add(_build_unproven(UNKNOWN_PATH, self.doubts, repository, repository.at))

    def _explain_stored_keys(self, system: OtherSystem, jobs: Mapping[str, pipelines.Job]) -> Unread:
        """Return a gap for each key of the system that any branch can get, and that no job uses. A job has its own path."""
        used = {secret.name.upper() for job in jobs.values() for secret in job.secrets}
        gaps: Unread = ()
        for _, fact in self._audit.select("stored_names", id_prefix(self._audit.hosted_name(self._name))):
            for key in fact.names if fact.type == "secrets" and fact.level != "environment" else ():
                if key.name not in used and is_system_key(key.name, system.name):
                    reason = f"A workflow on any branch can read `{key.name}`, a secret of the {fact.level}, and may deploy with it."
                    topic = ask("secret", key.name, of=self._name, known=f"{fact.level} {key.updated or ''}")
                    gaps += doubt(reason, SYSTEM_KEY_HINT, key.at, topic=topic)
        return gaps

    def _list_declared(self, system: OtherSystem, repository: Repository) -> Iterator[Job]:
        """Yield the paths through the declared system. A branch that does not exist proves nothing."""
        branches = repository.branches
        is_named = system.branch and not is_pattern(system.branch) and system.branch != branches.known_default
        if is_named and branches.refs.find("branch", system.branch).exists is False:
            reason = f"`services` in auditor.yaml names the branch `{system.branch}`, which {self._name} does not have."
            closest = did_you_mean(system.branch, branches.refs.list_existing("branch"))
            hint = closest or f"Set `branch` to the branch that {system.name} deploys."
            at = self._service and self._audit.scope.places.get(f"services.{self._service.name}:branch")
            topic = ask("other-system", "branch", can_confirm=False)
            unread = doubt(reason, hint, at or system.at, topic=topic, by="declaration")
            yield _build_unproven(system.name, unread, repository, system.at)
            system = replace(system, branch="")
        elif not system.branch and not system.tags:  # the name of the default branch is unknown
            system = replace(system, branch=branches.default_ref.removeprefix("branch "))
        yield from _list_deployments(system, repository)

    def _format_setting(self, system: OtherSystem, jobs: Mapping[str, pipelines.Job], *, has_files: bool) -> str:
        """Return the entry that covers all systems in the records, and keeps the jobs that count."""
        names = dict.fromkeys(find_platform(each.name) or each.name.removesuffix(APP_SUFFIX) for each in self.systems)
        if self.declared is not None:
            names = {name: None for name in names if not names_system(self.declared.name, name)}
        entry = self._service.entry if self._service else list_as_entry(_list_job_names(jobs, self._audit.scope))
        # The name identifies an App in all of its environments, but a person only together with the environment.
        is_identified = len(self.systems) > 1 or system.name.endswith(APP_SUFFIX)
        entry = replace(
            entry,
            jobs=entry.jobs if jobs or not has_files else [],  # a glob can include a repository without jobs
            deployed_by=" and ".join(filter(None, [entry.deployed_by, *names])),
            branch=system.branch or entry.branch,
            tags=list(dict.fromkeys([*entry.tag_patterns, *system.tags])),
            environment=entry.environment or ("" if is_identified else system.environment),
            production=UNSET,
        )
        return format_setting(self._name, entry)


def find_platform(creator: str) -> str:
    """Return the platform whose App has this login, such as Railway for `railway-app[bot]`. Else return ""."""
    return next((name for name in PLATFORMS if creator.endswith(APP_SUFFIX) and names_system(name, creator)), "")


def _list_job_names(jobs: Mapping[str, pipelines.Job], scope: Scope) -> list[str]:
    """Return the names of the jobs that change production."""
    return [local_name(identity) for identity, job in jobs.items() if list_changes(job, scope)]


def list_assumptions(services: Mapping[str, Service], scope: Scope) -> Iterator[Assumed]:
    """Yield what is assumed about the system of each entry. The repositories of a glob share one assumption."""
    by_entry: dict[str, list[OtherSystem]] = {}
    for name, service in sorted(services.items()):
        for system in service.list_systems("declared"):
            if (declared := find_service(scope, name)) is not None:
                by_entry.setdefault(declared.name, []).append(system)
    for name, (first, *others) in by_entry.items():
        system = replace(first, branch="") if any(other.branch != first.branch for other in others) else first
        line = f"verify this in the settings of {system.name}"
        what = f"other system that deploys {name}"
        value = describe_assumption(system)
        topic = _ask(name)
        yield Assumed(what=what, value=value, line=line, topic=topic, code=OTHER_SYSTEM, subject=name, line_type="edit")


def _ask(entry: str, system: OtherSystem | None = None) -> Topic:
    """Return the question about the system in an entry of `services`. Only a confirmation settles it."""
    known = "" if system is None else "\n".join([system.name, system.branch, *system.tags])
    return ask("other-system", of=entry, known=known, hidden=True)


def _list_deployments(system: OtherSystem, repository: Repository) -> Iterator[Job]:
    """Yield the paths through the branch and the tags of a system. As in rulesets, `*` does not match a slash."""
    refs = {f"branch {system.branch}": ON_PUSH} if system.branch else {}
    for ref, trigger in (refs | {f"tag {pattern}": ON_TAG for pattern in system.tags}).items():
        for job in repository.list_deployments(of_environment(ref), system.name, trigger, system.at):
            source = job.source
            if source.type == "tags" and source.restriction is None:
                source = replace(source, restriction=_restrict_tags(ref.partition(" ")[2], system))
            yield replace(job, source=source, other_system=True)


def _restrict_tags(pattern: str, system: OtherSystem) -> Fix:
    """Return how to stop a person from tagging any commit. No approval gate can follow in another system."""
    text = (
        f'Turn on "Restrict creations", "Restrict updates" and "Restrict deletions" in a ruleset for the tags '
        f"`{pattern}` that only your release App can bypass. Let the App tag only reviewed commits."
    )
    return Fix(control=controls.TAGS, text=text, at=system.at, needs="rules")


def _build_unproven(name: str, unread: Unread, repository: Repository, at: At) -> Job:
    """Return a path on which another system may deploy any branch."""
    return replace(repository.build_unproven(name, unread, at), other_system=True)
