"""Look up the entries of `services` in `auditor.yaml`."""

from collections.abc import Collection, Iterable, Mapping
from fnmatch import fnmatchcase
from typing import NamedTuple

from msgspec import UnsetType

from auditor.errors import ConfigurationError
from auditor.model.configuration import Scope, ServiceEntry
from auditor.model.control import Process
from auditor.model.evidence import Evidence
from auditor.model.facts.services import OtherSystem
from auditor.model.gap import Gap
from auditor.model.ids import prefixes, repository_of_branch
from auditor.model.place import At
from auditor.readers.text.text_cache import cache_by_arguments
from auditor.words import join_quoted

OTHER_SYSTEM = "service.other-system"
"""Code of the assumption about the system in `deployed_by`. The subject is the name of the entry."""
MISSING_FOLDER = "entry.missing-folder"
"""Code of the gap for a `path` that does not exist. Its value is the name of the service."""
MISSING_HOME = "entry.missing-home"
"""Code of the gap for a single service whose repository does not exist."""
_NO_ENTRY = ServiceEntry()


class DeclaredService(NamedTuple):
    """An entry of `services`."""

    name: str
    """The repository or glob, as written."""
    entry: ServiceEntry
    at: At | None


def find_service(scope: Scope, identity: str) -> DeclaredService | None:
    """Return the entry for a repository, or for the ID of one of its folders, branches or jobs. An exact name outranks
    a glob, and a longer glob outranks a shorter one. As on GitHub, case does not matter."""
    if not scope.services:
        return None
    repository = repository_of_branch(identity).lower()
    paths = [path for path in prefixes(repository) if "/" in path] or [repository]
    name = paths[0] if paths[0] in scope.services else _find_name(paths, *_index_names(tuple(scope.services)))
    return None if name is None else DeclaredService(name, scope.services[name], scope.places.get(f"services.{name}"))


@cache_by_arguments
def _index_names(names: tuple[str, ...]) -> tuple[dict[str, str], tuple[str, ...]]:
    """Return the names of the entries by their form in lower case, and the globs in the order of their rank."""
    globs = sorted(filter(is_glob, names), key=lambda glob: (len(glob), glob), reverse=True)
    return {name.lower(): name for name in names}, tuple(globs)


def _find_name(paths: list[str], names: dict[str, str], globs: tuple[str, ...]) -> str | None:
    exact = next((names[path] for path in paths if path in names), None)
    return exact or next((glob for glob in globs if any(fnmatchcase(path, glob.lower()) for path in paths)), None)


def get_entry(scope: Scope, identity: str) -> ServiceEntry:
    """Return the entry that `find_service` finds, or an empty one."""
    service = find_service(scope, identity)
    return service.entry if service else _NO_ENTRY


def list_named_services(scope: Scope, repository: str) -> Mapping[str, ServiceEntry]:
    """Return the entries of the single services of a repository, by their names."""
    return (scope.named_services or {}).get(repository.lower(), {})


def list_declared_images(scope: Scope, repository: str) -> list[str] | UnsetType:
    """Return the `images` of a repository and of its single services. UNSET if no entry has any."""
    own = get_entry(scope, repository).images
    named = [image for entry in list_named_services(scope, repository).values() for image in entry.images or ()]
    return [*(own or ()), *named] if named else own


def is_non_production(scope: Scope, identity: str) -> bool:
    """Return whether the entry for a repository, or for one of its resources, has `production: false`."""
    return get_entry(scope, identity).production is False


def has_other_system(scope: Scope) -> bool:
    """Return whether any entry has `deployed_by`."""
    return any(entry.deployed_by for entry in (scope.services or {}).values())


def is_glob(name: str) -> bool:
    """Return whether a name can match several repositories or jobs."""
    return "*" in name or "?" in name or "[" in name


def names_system(deployed_by: str, name: str) -> bool:
    """Return whether `deployed_by` names a product or the account of its App, such as `railway-app[bot]`."""
    declared = "".join(filter(str.isalnum, deployed_by.lower()))
    other = "".join(filter(str.isalnum, name.lower().removesuffix("[bot]").removesuffix("-app")))
    return bool(other) and other in declared


def find_declared_process(scope: Scope, identity: str) -> Process | None:
    """Return the process that `auditor.yaml` declares for a repository or one of its resources."""
    return get_entry(scope, identity).process or scope.process or None


def get_process(scope: Scope, identity: str) -> Process:
    """Return the process that applies to a repository or one of its resources."""
    return find_declared_process(scope, identity) or "gated"


def list_invalid_entries(gaps: Iterable[Gap], scope: Scope) -> list[Gap]:
    """Return the gaps which state that an entry of `services` is wrong, such as for a job that does not exist."""
    places = {(at.source, at.line) for key, at in scope.places.items() if key.startswith("services.")}
    return [gap for gap in gaps if (gap.source, gap.line) in places and not gap.unconfigured] if places else []


def reject_wrong_services(evidence: Evidence, codes: Collection[str] = (MISSING_FOLDER, MISSING_HOME)) -> None:
    """Raise ConfigurationError if the folder or the repository of a single service does not exist."""
    for gap in (each for each in evidence.gaps if each.code in codes and each.source in evidence.sources):
        raise ConfigurationError(f"{evidence.sources[gap.source].uri}:{gap.line}: {gap.reason}", gap.hint)


def describe_assumption(system: OtherSystem) -> str:
    """Return what the number of people assumes about another system, as a sentence."""
    refs = [f"`{system.branch}`"] if system.branch else []
    refs += [f"tags that match {join_quoted(system.tags)}"] if system.tags else []
    deployed = " and ".join(refs) or "the default branch"
    return f"{system.name} deploys only {deployed}, no other branch gets its credentials, and no one deploys there directly."
