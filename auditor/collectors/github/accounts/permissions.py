"""Read who can write to a repository (GitHub Docs, REST, "List repository collaborators", "List deploy keys").

It is read after the rules, which show whether deploy keys matter.
"""

from collections.abc import Iterator

from auditor.collectors.github.accounts.collaborators import ADMIN, MAINTAIN, WRITE
from auditor.collectors.github.accounts.members import Members
from auditor.collectors.github.repository import GithubRepository, Item, build_gap
from auditor.collectors.github.rules.bypasses import DEPLOY_KEYS
from auditor.model.facts.hosting import DeployKey, RepositoryAccess
from auditor.model.ids import join_id
from auditor.readers.http.errors import RequestError


def read(repository: GithubRepository) -> Iterator[Item]:
    """Yield the accounts with write access. Raises RequestError."""
    identity = join_id(repository.name, "access")
    collaborators = Members(repository).collaborators()
    if collaborators.error:
        yield build_gap("repository_access.complete", identity, collaborators.error)
    if collaborators.administrators_error:
        yield build_gap("repository_access.administrators_complete", identity, collaborators.administrators_error)
    keys: list[DeployKey] | None = None
    try:
        keys = list(list_keys(repository)) if DEPLOY_KEYS in repository.listed_actors else []
    except RequestError as error:
        yield build_gap("repository_access.deploy_keys", identity, error)
    writers, maintainers, administrators = (
        sorted(collaborators.with_permission(permission).values()) for permission in (WRITE, MAINTAIN, ADMIN)
    )
    yield (
        identity,
        RepositoryAccess(
            at=collaborators.at,
            origin="live",
            writers=writers,
            maintainers=maintainers,
            administrators=administrators,
            complete=None if collaborators.error else True,
            administrators_complete=None if collaborators.administrators_error else True,
            deploy_keys=keys,
        ),
    )


def list_keys(repository: GithubRepository) -> Iterator[DeployKey]:
    """Yield the deploy keys with write access. Raises RequestError."""
    for at, key in repository.writing_keys():
        title = str(key.get("title") or key["id"])
        yield DeployKey(title=title, added_by=str(key.get("added_by") or ""), at=at)
