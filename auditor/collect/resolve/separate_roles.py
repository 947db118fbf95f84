"""State the assumption that environments have different roles in a secret or variable with the same name."""

from collections.abc import Iterator, Mapping

from auditor.collect.resolve.production_roles import list_assumed_roles, list_stored_parts
from auditor.evidence.compressed import with_entries
from auditor.model.evidence import Assumed
from auditor.model.facts.pipelines import Job
from auditor.model.facts.settings import StoredNames, names_id
from auditor.model.ids import repository_of
from auditor.words import shorten_list


def assume_separate_roles(jobs: Mapping[str, Job], stored: Mapping[str, StoredNames]) -> Iterator[Assumed]:
    """Yield an assumption for each repository where the lists that would show a shared role were not read. `jobs`:
    with their production credentials."""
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
