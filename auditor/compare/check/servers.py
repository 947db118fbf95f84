"""Take the servers of a check from the target branch, and report the servers that a change names instead.

The check evaluates the `auditor.yaml` of a change to find what it relaxes. Its author must not decide which hosts the
job contacts, or which login program of a kubeconfig it starts. A check never opens the run store.
"""

import posixpath
from collections import defaultdict
from collections.abc import Iterator
from typing import Any, NamedTuple
from urllib.parse import urlsplit

from msgspec.structs import replace

from auditor import config
from auditor.collect.runner import create_tasks
from auditor.collectors import registry
from auditor.compare.causes.context import format_names
from auditor.config import Configuration, SourceEntry
from auditor.errors import ConfigurationError
from auditor.readers.github_servers import PUBLIC_API, find_recipient
from auditor.readers.http.address import find_origin
from auditor.words import join_words

type _Options = dict[str, Any]
_GITHUB = "sources.github.api_url"
_ADDRESSES = {"github": ("api_url",), "gocdnext": ("url", "admin_url"), "kubernetes": ("context", "in_cluster")}
"""Source -> its keys that name a server. The check reads only the files of gocdnext."""


class TargetServers:
    """The servers that the target branch names. Without a valid configuration, this is the environment's GitHub."""

    def __init__(self, target: Configuration | None) -> None:
        tasks = _list_server_options(target)
        self._github: list[Any] = tasks["github"]
        self._clusters: list[Any] = tasks["kubernetes"]
        self._hosts = {name: host for options in tasks["registry"] for name, host in options.hosts.items()}
        self._registries = [name for options in tasks["registry"] if target for name in _list_hosts(options, target)]

    def apply(self, configuration: Configuration) -> Configuration:
        """Return a configuration that reads no other servers. Raises ConfigurationError for invalid sources."""
        create_tasks(configuration)  # an invalid address fails the check, although it would not be used
        sources = [self._apply_to_entry(entry, configuration) for entry in configuration.sources]
        return replace(configuration, sources=sources, registries=self._registries)

    def _apply_to_entry(self, entry: SourceEntry, configuration: Configuration) -> SourceEntry:
        limits = {"github": self._limit_github, "kubernetes": self._limit_cluster, "registry": self._limit_hosts}
        if entry.collector not in limits:
            return entry
        options = entry.options.plain() or {}
        if (limited := limits[entry.collector](options)) == options:
            return entry  # with its lines in auditor.yaml
        return config.from_sources(configuration.root, {entry.collector: limited}, configuration.scope).sources[0]

    def _limit_github(self, options: _Options) -> _Options:
        named = find_recipient().url
        urls = [each.api_url for each in self._github] or ["" if named == PUBLIC_API else named]
        if options.get("api_url", "") in urls:
            return options
        is_insecure = self._github[0].insecure if self._github else named.startswith("http://")
        return options | {"api_url": urls[0], "insecure": is_insecure}

    def _limit_cluster(self, options: _Options) -> _Options:
        """Return options that read a cluster as the target branch does, or else only its manifests."""
        if not (options.get("context") or options.get("in_cluster")):
            return options
        name = options.get("cluster", "default")
        own = (options.get("context", ""), options.get("in_cluster", False))
        candidates = [each for each in self._clusters if (each.context, each.in_cluster) == own]
        candidates += [each for each in self._clusters if each.cluster == name]
        if not candidates:
            return {key: options[key] for key in options.keys() - {"context", "in_cluster", "secrets", "probe"}}
        target = candidates[0]
        if (target.context, target.in_cluster) != own:
            options = options | {"context": target.context, "in_cluster": target.in_cluster}
        return options | {"secrets": False} if options.get("secrets") and not target.secrets else options

    def _limit_hosts(self, options: _Options) -> _Options:
        """Return options that connect to each registry as the target branch does."""
        hosts: _Options = {name: {} for name in options.get("hosts") or {}}
        for name, host in self._hosts.items():
            if settings := {key: getattr(host, key) for key in host.__struct_fields__ if getattr(host, key)}:
                hosts[name] = settings
        return options | {"hosts": hosts} if hosts else options


class ServerEdits(NamedTuple):
    """What a change does to the servers and the run store."""

    note: str = ""
    """The sentence about the settings that the check did not follow."""
    relaxations: tuple[str, ...] = ()
    """What the audit no longer uses after the merge. The check cannot compare it with its replacement."""


def describe_edits(before: Configuration | None, after: Configuration | None) -> ServerEdits:
    """Return the servers, contexts and stores that a change adds or replaces."""
    old, new = _list_addresses(before), _list_addresses(after)
    added = {key: values - old[key] for key, values in new.items()}
    if not old[_GITHUB]:
        added.get(_GITHUB, set()).discard(find_recipient().url)  # the check reads this server in any case
    unused = [f"{format_names(sorted(values))} in `{key}`" for key, values in added.items() if values]
    if not unused:
        return ServerEdits()
    relaxations = (
        f"{format_names(sorted(removed))} in `{key}`. After the merge, audits use {format_names(sorted(values))} "
        "instead, so check that it is yours"
        for key, values in added.items()
        if values and (removed := old[key] - new[key])
    )
    return ServerEdits(f"The check did not use {join_words(unused)}, which the target branch lacks", tuple(relaxations))


def _list_addresses(configuration: Configuration | None) -> defaultdict[str, set[str]]:
    """Return setting -> the servers, contexts or stores that it names."""
    addresses = defaultdict[str, set[str]](set)
    for key, value in _find_addresses(configuration) if configuration is not None else ():
        if value:
            addresses[key].add(_normalize(key, str(value)))
    return addresses


def _normalize(key: str, value: str) -> str:
    """Return the usual spelling of a URL or a folder, so that another spelling is no other server."""
    if origin := find_origin(value):
        return origin + urlsplit(value).path.rstrip("/")
    return posixpath.normpath(value) if key == "store.place" and "://" not in value else value.rstrip("/")


def _find_addresses(configuration: Configuration) -> Iterator[tuple[str, object]]:
    sources = _list_server_options(configuration)
    for name, keys in _ADDRESSES.items():
        yield from ((f"sources.{name}.{key}", getattr(options, key)) for options in sources[name] for key in keys)
    yield from ((_GITHUB, PUBLIC_API) for options in sources["github"] if not options.api_url)
    for options in sources["registry"]:
        for name in _list_hosts(options, configuration):
            host = options.hosts.get(name) or registry.Host()
            yield "sources.registry.hosts", host.url or name
            yield "sources.registry.hosts", host.tokens
    if configuration.store is not None:
        yield "store.place", configuration.store.place
        yield "store.timestamp_url", configuration.store.timestamp_url


def _list_hosts(options: registry.Config, configuration: Configuration) -> list[str]:
    return [*registry.list_registries(options, configuration.scope), *registry.list_signature_registries(options)]


def _list_server_options(configuration: Configuration | None) -> defaultdict[str, list[Any]]:
    """Return source -> its options for each server. Invalid sources have none."""
    options = defaultdict[str, list[Any]](list)
    try:
        tasks = create_tasks(configuration) if configuration is not None else []
    except ConfigurationError:
        return options
    for task in tasks:
        if task.reads_server:
            options[task.name].append(task.options)
    return options
