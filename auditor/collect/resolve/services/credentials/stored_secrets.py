"""Find the secrets that the environment of a job does not protect, because the repository or organization stores them."""

from collections.abc import Collection

from msgspec.structs import replace

from auditor.analysis.people.permissions import Fix, Gate, Job, JobInput, Unread
from auditor.analysis.questions.identities import build_secret_id
from auditor.analysis.scope.declared import matches_any
from auditor.analysis.vocabulary.secrets import gives_no_access, is_for_registry, names_key
from auditor.collect.resolve.services import packages
from auditor.collect.resolve.services.audit import ask, doubt
from auditor.collect.resolve.services.credentials.private_forks import add_fork_path
from auditor.collect.resolve.services.production_jobs import SelectedJob
from auditor.collect.resolve.services.repository import Repository
from auditor.collect.resolve.services.service_paths import ServicePaths
from auditor.collect.resolve.services.settings import ANY_NAME, ENVIRONMENT_SECRETS, Stored
from auditor.collect.resolve.services.triggers import ON_PUSH

_SHARED = frozenset({"repository", "organization"})


def add_shared_secrets(paths: ServicePaths, item: SelectedJob, repository: Repository, later: tuple[Gate, ...]) -> None:
    """Add the path on which a workflow of any branch uses the secrets of a job with an environment. `later`: the gates
    in another repository that follow the job."""
    job, find = item.job, repository.settings.find_secret
    if item.role is not None or not (job.environment or job.unknown_environment) or repository.branches.unhosted:
        return
    keys, others = _list_secrets(item, repository)
    stored = {name: find(ANY_NAME if "[" in name else name, job.environment) for name in (*keys, *others)}
    shared = {name: place for name, place in stored.items() if place.place in _SHARED}
    is_only_way = not keys and len(shared) == len(stored) and job.authentication == "secret"
    proven = {name: place for name, place in shared.items() if (name in keys or is_only_way) and name.isidentifier()}
    unread: Unread = ()
    if not proven:
        unread = tuple(gap for place in stored.values() for gap in place.unread)
        for name, place in shared.items():
            reason = f"Job `{item.name}` may change production with {_describe([name])}, which every writer can read."
            topic = ask("secret", name, of=repository.name, known=f"{place.place} {place.updated}")
            if place.place == "organization":
                topic = replace(topic, part_of=build_secret_id(repository.branches.repository.partition("/")[0], name))
            unread += doubt(reason, _move({name: place}, item, repository).text, place.at, topic=topic)
        paths.not_evaluated.update(ENVIRONMENT_SECRETS for place in stored.values() if place.place == "not recorded")
    if secrets := proven or shared or {name: place for name, place in stored.items() if place.unread}:
        fix, name = _move(secrets, item, repository), _describe(secrets)
        action = f"read{{s}} the secrets of the {_name_places(secrets)} with a workflow on a new branch"
        at = next((secret.at for secret in job.secrets if secret.name in secrets), job.at)
        named = JobInput(name=name, action=action, fix=fix, entered=fix.at, at=at)
        source, unread = repository.branches.any_branch, (*item.unread, *unread)
        path = Job(name=item.name, source=source, trigger=ON_PUSH, gates=later, input=named, unread=unread, at=at)
        paths.add(path)
        add_fork_path(paths, path, repository, "secrets", is_proven=True)


def _list_secrets(item: SelectedJob, repository: Repository) -> tuple[list[str], list[str]]:
    """Return the secrets with which a job changes production, and those with which it may do so."""
    if item.secret is not None:
        return [item.secret.name], []
    job, declared = item.job, repository.audit.scope.production.secrets
    received = [secret.name for secret in job.secrets]
    keys, others = list[str](), list[str]()
    for touch in item.changes:
        secrets = [credential for credential in touch.access or () if credential.kind != "role"]
        keys += [secret.name for secret in secrets if secret.kind == "key"]
        if touch.credential in received and (touch.verb == "migrate" or not touch.access):
            keys.append(touch.credential)
        names = [secret.name for secret in secrets]
        others += [name for name in names if matches_any(declared, name) or (touch.unread and names_key(name))]
    is_known = bool(keys) or (item.publishes and packages.has_only_passwords(job))
    if not is_known and job.authentication not in {"identity", "token"}:
        others += [*received, *([ANY_NAME] if job.all_secrets else [])]
    others = [name for name in others if not gives_no_access(name)]
    if item.publishes:
        keys += [secret.name for secret in packages.list_passwords(job)]
        others += [secret.name for secret in packages.list_keys(job) if is_for_registry(secret.name)]
    return keys, others


def _describe(names: Collection[str]) -> str:
    return " and ".join(f"`{name}`" if name.isidentifier() else "a secret with a computed name" for name in names)


def _name_places(secrets: dict[str, Stored]) -> str:
    return " and the ".join(sorted(_SHARED & {stored.place for stored in secrets.values()})) or "repository"


def _move(secrets: dict[str, Stored], item: SelectedJob, repository: Repository) -> Fix:
    environment = item.job.environment
    if item.secret and repository.has_other_stage(item.job):  # the secret belongs to the job that deploys with it
        held = (each for each in item.job.production_credentials or () if each.name in secrets)
        names = (repository.audit.get_job(each.used_by).environment for each in held)
        environment = next(names, "") or repository.environments.choose_production()
    target = f"environment `{environment}`" if environment else "the production environment"
    text = f"Remove {_describe(secrets)} from the secrets of the {_name_places(secrets)}, and store a new value only in {target}."
    at = next(iter(secrets.values())).at or item.job.at
    settings = repository.move_secrets(secrets, environment) if environment else ()
    return Fix(control="", text=text, at=at, needs="environments", settings=settings)
