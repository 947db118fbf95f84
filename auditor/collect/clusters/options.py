"""Add the clusters of `--context` and the registries of `--registry` to the sources of a configuration."""

import json
import re
from collections.abc import Collection, Sequence
from itertools import count

from msgspec.structs import replace

from auditor.analysis.scope.declared import matches_any
from auditor.analysis.vocabulary.stages import names_other_environment
from auditor.collect.repositories import find_repositories, repository_at
from auditor.collect.runner import Task, create_tasks
from auditor.collectors import kubernetes
from auditor.config import Configuration, SourceEntry
from auditor.errors import UsageError
from auditor.evidence.context import CollectContext
from auditor.model.evidence import Assumed, assume_setting
from auditor.model.record import ORGANIZATION
from auditor.readers.text import images
from auditor.readers.text.flow_style import flow_style
from auditor.readers.text.yaml import parse
from auditor.words import clip

_SEPARATORS = re.compile(r"[^\w.@-]+")
"""Characters that a cluster's name cannot contain, such as `/`, `:` and `#`, because they separate the parts of IDs."""


def add_sources(configuration: Configuration, contexts: Sequence[str], registries: Sequence[str]) -> Configuration:
    """Return the configuration with these clusters and registries. Raises UsageError and ConfigurationError."""
    if not all(name.strip() and name.isprintable() for name in contexts):
        raise UsageError(
            "--context: the name is empty or invalid.", "To list the contexts, run `kubectl config get-contexts`."
        )
    clusters = [
        _create_entry("kubernetes", {"cluster": cluster, "context": name})
        for name, cluster in name_clusters(configuration, contexts).items()
    ]
    sources = _add_registries(configuration.sources, [_check_registry(host) for host in registries])
    return replace(configuration, sources=[*sources, *clusters])


def list_assumptions(configuration: Configuration) -> list[Assumed]:
    """Return the registry that the options add. `auditor verify` needs it to read the recorded responses again."""
    added = (each for each in configuration.sources if each.is_from_option and each.collector == "registry")
    values = (flow_style(each.options.plain()) for each in added)
    return [assume_setting("sources.registry", text) for text in values]


def name_clusters(configuration: Configuration, contexts: Sequence[str]) -> dict[str, str]:
    """Return each context that the configuration does not read yet -> the name of its cluster."""
    tasks = create_tasks(configuration)
    configured = [task.options for task in tasks if task.name == "kubernetes"]
    new = [name for name in dict.fromkeys(contexts) if all(each.context != name for each in configured)]
    if not new:
        return {}
    context = _create_context(configuration, tasks)
    may_be_same = len(new) == 1 and len(configured) == 1 and not configured[0].live
    listed = configuration.scope.production.clusters
    may_be_same = may_be_same and not names_other_environment(new[0])
    may_be_same = may_be_same and (not listed or matches_any(listed, configured[0].cluster))
    if may_be_same and not kubernetes.has_several_clusters(configured[0], context):
        return {new[0]: configured[0].cluster}
    names: dict[str, str] = {}
    taken = {ORGANIZATION, *context.by_name, *(each.cluster for each in configured if each.live)}
    for name in new:
        names[name] = choose_name(_SEPARATORS.sub("-", name).strip("-") or "cluster", {*taken, *names.values()})
        if listed and not matches_any(listed, names[name]):
            raise UsageError(
                f"--context {clip(name)}: `scope.production.clusters` does not list this cluster, so it has no results.",
                f"Add `{clip(names[name])}` to the list, or set `context` for one of its clusters under `sources.kubernetes`.",
            )
    return names


def choose_name(name: str, taken: Collection[str]) -> str:
    """Return a name, with a number if it is taken."""
    return next(
        each for each in (f"{name}-{number}" if number > 1 else name for number in count(1)) if each not in taken
    )


def _create_context(configuration: Configuration, tasks: Sequence[Task]) -> CollectContext:
    root, organization = configuration.root.absolute(), configuration.scope.organization
    of_files = [(task.collector, task.options) for task in tasks if "design" in task.aspects]
    places = find_repositories(root, organization, of_files) if of_files else []
    return CollectContext(root, "", configuration.scope, places, repository_at(root, root, organization, named=False))


def _check_registry(host: str) -> str:
    """Return a host as image references spell it. Raises UsageError for anything else."""
    try:
        image = images.parse(f"{host}/my-org/app")
    except images.NotAnImage:
        image = None
    if image is None or image.repository != "my-org/app":
        hint = "Write the host as in your images, without `https://` or a path, such as ghcr.io or registry.example.com:5000."
        shown = "the value" if "@" in host else f"`{clip(host)}`"  # it can contain a password
        raise UsageError(f"--registry: {shown} is not the host of a registry.", hint)
    return image.registry


def _add_registries(sources: list[SourceEntry], hosts: Sequence[str]) -> list[SourceEntry]:
    """Return the sources with these hosts in the first entry for registries, or in a new one."""
    if not hosts:
        return sources
    first = next((each for each in sources if each.collector == "registry"), None)
    options = (first and first.options.plain()) or {}
    entry = _create_entry("registry", options | {"hosts": {host: {} for host in hosts} | (options.get("hosts") or {})})
    return [entry if each is first else each for each in sources] if first else [*sources, entry]


def _create_entry(collector: str, options: object) -> SourceEntry:
    return SourceEntry(collector, parse(json.dumps(options))[0], is_from_option=True)
