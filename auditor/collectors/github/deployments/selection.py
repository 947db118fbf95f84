"""Select the environments whose deployment records are read."""

from auditor.analysis.scope.recorded_systems import has_production_records, is_declared_environment
from auditor.analysis.scope.services import find_service, is_glob
from auditor.collectors.github.deployments.records import has_records
from auditor.collectors.github.repository import GithubRepository
from auditor.readers.http.errors import RequestError
from auditor.readers.text.decode import did_you_mean
from auditor.words import clip, shorten_list


def list_environments(repository: GithubRepository) -> list[str]:
    """Return the environments that are production by their name, by `scope` or by `services`. Raises RequestError."""
    scope, entry = repository.api.context.scope, repository.service
    return [name for name in _list_names(repository) if has_production_records(scope, entry, name)]


def find_missing_environment(repository: GithubRepository) -> RequestError | None:
    """Return the error for an `environment` in `services` that the repository does not have. An entry for several
    repositories can include some without any record. Raises RequestError."""
    service = find_service(repository.api.context.scope, repository.name)
    if service is None or not service.entry.environment:
        return None
    names, wanted = _list_names(repository), service.entry.environment
    if any(is_declared_environment(service.entry, name) for name in names):
        return None
    if is_glob(service.name) and not has_records(repository):
        return None
    others = f"Use one of its environments: {shorten_list([f'`{clip(name)}`' for name in names])}." if names else ""
    advice = did_you_mean(wanted, names) or others
    return RequestError(
        f"`services` names the environment `{clip(wanted)}`, but {repository.name} has no such environment on GitHub.",
        f"{advice} If the system writes no deployment records, remove `environment`.".lstrip(),
        source=repository.environment_pages[0].source,
    )


def _list_names(repository: GithubRepository) -> list[str]:
    """Return all environments. GitHub creates one with its first record."""
    entries = (entry for page in repository.environment_pages for entry in page.value["environments"])
    return list(dict.fromkeys(str(entry["name"]) for entry in entries))
