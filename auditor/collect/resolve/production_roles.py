"""Find the cloud roles that reach a deployment or publish its image, and state what is assumed about their values."""

import re
from collections.abc import Iterable, Iterator, Mapping

from auditor.analysis.vocabulary.stages import names_other_environment, names_production, names_reader
from auditor.evidence.compressed import with_entries
from auditor.model.evidence import Assumed
from auditor.model.facts.actions import Publish, Touch
from auditor.model.facts.federation import CloudLogin
from auditor.model.facts.pipelines import Job
from auditor.model.facts.settings import StoredNames, StoreType, names_id
from auditor.model.ids import repository_of
from auditor.model.place import At
from auditor.readers.text.images import CLOUD_REGISTRIES
from auditor.words import shorten_list

_FOR_BUILDS = re.compile(r"(?i)cache|code-?artifact|(?<![a-z])(?:maven|npm|pull|pypi)(?![a-z])")
STORED_VALUE = re.compile(r"\$\{\{\s*(secrets|vars)\.([\w-]+)\s*\}\}")


def list_stored_parts(role: str) -> list[tuple[StoreType, str]]:
    """Return the secrets and variables in the name of a role. Return nothing if it also has a computed part."""
    parts = [] if "$" in STORED_VALUE.sub("", role) else STORED_VALUE.findall(role)
    return [("secrets" if context == "secrets" else "variables", name) for context, name in parts]


def list_assumed_roles(job: Job) -> list[CloudLogin]:
    """Return the roles that a job can assume: first those for its OIDC token, and then the chained roles."""
    if job.cloud_logins and not job.id_tokens:
        return []
    return [*job.cloud_logins, *(job.chained_roles or ())]


def list_session_roles(job: Job, touch: Touch) -> Iterator[str]:
    """Yield the roles that are in effect for a deployment with another key."""
    if touch.unread and "/.github/workflows/" in touch.tool:  # the roles are inputs of the call
        roles = [login.role for login in job.cloud_logins if job.id_tokens and _may_deploy(login.role)]
        yield from (role for role in roles if not names_other_environment(role))
    elif touch.verb == "deploy" and not any(item.kind == "role" for item in touch.access or ()):
        clouds = {login.cloud for login in list_assumed_roles(job)}
        yield from (role for role in _list_roles(job, touch.at, clouds) if not names_other_environment(role))


def is_deployment_role(role: str, touch: Touch) -> bool:
    """Return whether a role is named after production, or the deployment runs commands that can use it. Beside other
    tools, the role may have another purpose, such as an upload of source maps."""
    return names_production(role) or bool(touch.unread) or touch.tool == "kamal"


def list_push_roles(job: Job, image: Publish) -> list[str]:
    """Return the chain of roles with which a job pushes an image to the registry of a cloud."""
    host = image.image.partition("/")[0]
    clouds = [cloud for cloud, endings in CLOUD_REGISTRIES.items() if host.endswith(endings)]
    is_unknown = not clouds and host.startswith("$") and "github." not in host
    chains = (list(_list_roles(job, image.at, [cloud])) for cloud in sorted(CLOUD_REGISTRIES if is_unknown else clouds))
    return next(filter(None, chains), [])


def _list_roles(job: Job, at: At, clouds: Iterable[str]) -> Iterator[str]:
    """Yield the last chain of roles of each cloud before a location, except roles that only read or build."""
    chains: dict[str, list[CloudLogin]] = {}
    for login in list_assumed_roles(job):
        if not _may_precede(login.at, at):
            continue
        if login in job.cloud_logins:
            chains[login.cloud] = [login]
        elif all(_may_precede(first.at, login.at) for first in chains.get(login.cloud, [])[:1]):
            chains.setdefault(login.cloud, []).append(login)
    return filter(_may_deploy, (login.role for cloud in sorted(clouds) for login in chains.get(cloud, ())))


def _may_precede(first: At, second: At) -> bool:
    return first.source != second.source or first.line <= second.line


def _may_deploy(role: str) -> bool:
    return bool(role) and not (names_reader(role) or _FOR_BUILDS.search(role))


def assume_separate_roles(jobs: Mapping[str, Job], stored: Mapping[str, StoredNames]) -> Iterator[Assumed]:
    """Yield the assumption that environments have different roles in a secret or variable with the same name, for each
    repository whose lists were not read. `jobs`: with their production credentials."""
    production: dict[tuple[str, str], set[str]] = {}
    others: dict[tuple[str, str], set[str]] = {}
    for identity, job in with_entries(jobs, "cloud_logins", "chained_roles"):
        users = {_normalize(each.name): each.used_by for each in job.production_credentials or ()}
        for login in list_assumed_roles(job):
            role = _normalize(login.role)
            if job.environment and users.get(role, identity) == identity:
                group = production if role in users else others
                group.setdefault((repository_of(identity), role), set()).add(job.environment)
    names: dict[str, set[str]] = {}
    for repository, role in sorted(production.keys() & others.keys()):
        environments = production[repository, role] | others[repository, role]
        for store, name in list_stored_parts(role):
            if any(names_id(repository, store, "environment", each) not in stored for each in environments):
                names.setdefault(repository, set()).add(f"`{name.upper()}`")
    for repository, unread in names.items():
        yield Assumed(
            what=f"Cloud roles of {repository}",
            value=f"production and other environments have different values for {shorten_list(sorted(unread))}",
            line="give the production value its own name, or let the source `github` list secrets and variables",
            code="role.separate-values",
            subject=repository,
            values=tuple(sorted(unread)),
            line_type="edit",
        )


def _normalize(role: str) -> str:
    return role.replace(" ", "").lower()
