"""Former names of repositories, clusters and namespaces: those in `store.renamed`, and those that GitHub redirects."""

from collections.abc import Mapping

from msgspec.structs import replace

from auditor.model.configuration import Scope
from auditor.model.ids import id_prefix


def resolve_renames(names: Mapping[str, str]) -> dict[str, str]:
    """Follow each former name to the current one. Names that refer to each other in a circle are ignored."""
    resolved = {}
    for old in names:
        chain = [old]
        while (new := names.get(chain[-1])) is not None and new not in chain:
            chain.append(new)
        if new is None:
            resolved[old] = chain[-1]
    return resolved


def find_new_name(name: str, redirected: Mapping[str, str]) -> str:
    """Return the new name of a repository, or "" if it has none. As on GitHub, case does not matter."""
    return next((current for former, current in redirected.items() if former.lower() == name.lower()), "")


def rename_in_scope(scope: Scope, redirected: Mapping[str, str]) -> Scope:
    """Return the scope with the new names in `services` and `production.repositories`. An entry of `services` keeps its
    name if the new name has an entry too."""
    services, places = dict(scope.services or {}), dict(scope.places)
    for former in list(services):
        current = find_new_name(former, redirected)
        if current and current.lower() not in map(str.lower, services):
            services[current] = services.pop(former)
            start = f"services.{former}"
            for key in [key for key in places if key == start or key.startswith((id_prefix(start), f"{start}:"))]:
                places[f"services.{current}{key[len(start) :]}"] = places.pop(key)
    named = dict(scope.named_services or {})
    for former in list(named):
        if (current := find_new_name(former, redirected).lower()) and current not in named:
            named[current] = named.pop(former)
            for name in (each for each in named[current] if f"services.{former}:{each}" in places):
                places[f"services.{current}:{name}"] = places.pop(f"services.{former}:{name}")
    scope = replace(scope, named_services=named or scope.named_services)
    repositories = [find_new_name(name, redirected) or name for name in scope.production.repositories]
    production = replace(scope.production, repositories=repositories)
    return replace(scope, services=services or scope.services, places=places, production=production)
