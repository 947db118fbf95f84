"""Find the secrets that the environment of a job does not protect, because the repository or organization stores them."""

from __future__ import annotations

from auditor.analysis.people.permissions import Fix, Unread
from auditor.analysis.production.declared import matches_any
from auditor.analysis.steps.secret_names import gives_no_access, names_key
from auditor.collect.resolve.services.audit import doubt
from auditor.collect.resolve.services.entrances import Entrance
from auditor.collect.resolve.services.production_jobs import SelectedJob
from auditor.collect.resolve.services.refs import ANY_REF
from auditor.collect.resolve.services.repository import Repository
from auditor.collect.resolve.services.settings import ANY_SECRET, Stored

ENVIRONMENT_SECRETS = "secrets that are stored outside of the environment of their job"
_SHARED = frozenset({"repository", "organization"})


def list_exposures(item: SelectedJob, repository: Repository) -> tuple[list[Entrance], str]:
    """Return the runs of any branch that get the secrets of a job with an environment, and what was not evaluated."""
    if repository.branches.unhosted:  # any branch may be able to use the environment
        return [], ""
    keys, others = _list_secrets(item, repository)
    environment, settings = item.job.environment, repository.settings
    stored = {name: settings.find_secret(ANY_SECRET if "[" in name else name, environment) for name in (*keys, *others)}
    shared = {name: place for name, place in stored.items() if place.place in _SHARED}
    is_only_way = not keys and len(shared) == len(stored) and item.job.authentication == "secret"
    proven = {name: place for name, place in shared.items() if (name in keys or is_only_way) and name.isidentifier()}
    if proven:
        return [Entrance(ANY_REF, fix=_move(proven, item))], ""
    unread: Unread = tuple(gap for place in stored.values() for gap in place.unread)
    for name, place in shared.items():
        secret = f"`{name}`" if name.isidentifier() else "a secret that the job can select"
        reason = f"Job `{item.name}` may change production with {secret}, and every writer can read it."
        unread += doubt(reason, _move({name: place}, item).text, place.at)
    is_unrecorded = any(place.place == "not recorded" for place in stored.values())
    return [Entrance(ANY_REF, unread=unread)] if unread else [], ENVIRONMENT_SECRETS if is_unrecorded else ""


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
    if not keys and job.authentication not in {"identity", "token"}:
        others += [*received, *([ANY_SECRET] if job.all_secrets else [])]
    return keys, [name for name in others if not gives_no_access(name)]


def _move(secrets: dict[str, Stored], item: SelectedJob) -> Fix:
    names = " and ".join(f"`{name}`" if name.isidentifier() else "the secrets of the job" for name in secrets)
    places = " and the ".join(sorted({stored.place for stored in secrets.values()}))
    target = f"environment `{item.job.environment}`" if item.job.environment else "the production environment"
    text = f"Remove {names} from the secrets of the {places}, and store a new value only in {target}."
    return Fix(control="", text=text, at=next(iter(secrets.values())).at or item.job.at)
