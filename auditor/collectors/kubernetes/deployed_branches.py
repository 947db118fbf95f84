"""Find the branches of Git repositories that Argo CD and Flux deploy to production.

A commit or a single tag is left out, because only a change of the object that names it deploys something else.
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from typing import Literal

from msgspec import Struct
from msgspec.structs import replace

from auditor.analysis.kubernetes.objects import Manifests, Object
from auditor.analysis.kubernetes.releases import deployed_sources
from auditor.analysis.production.declared import is_other_environment, matches_any
from auditor.evidence.context import CollectContext
from auditor.model.facts.kubernetes import DeployedBranch, Workload
from auditor.readers.git.remotes import remote_name

_PINNED = re.compile(r"[0-9a-f]{7,64}|(?:refs/tags/.*)|(?:.*[-/])?v?\d+\.\d+\.\d+[\w.+-]*")
_RANGE = re.compile(r"[*^~<>]|\.x$")
_ANY_TAG = "tag *"


class _Source(Struct, frozen=True, kw_only=True):
    """A folder in a Git repository that an object deploys."""

    by: Object
    tool: Literal["Argo CD", "Flux"]
    url: str
    ref: str | None
    """As in the fact. None for a commit or a single tag."""
    namespace: str
    names: tuple[str, ...]
    """Other names that can show the environment."""
    automatic: bool = True


def deployed_branch_facts(
    cluster: str, manifests: Manifests, workloads: Sequence[Workload], context: CollectContext
) -> Iterator[tuple[str, DeployedBranch]]:
    """Yield one fact for each deployed branch."""
    production = context.scope.production.namespaces
    in_use = sorted({workload.namespace for workload in workloads if matches_any(production, workload.namespace)})
    facts: dict[str, DeployedBranch] = {}
    for source in _list_sources(manifests.objects):
        is_other = is_other_environment([source.namespace, *source.names], context.scope, cluster)
        is_open = not source.namespace or "{{" in source.namespace
        namespaces = in_use if is_open else [source.namespace] if matches_any(production, source.namespace) else []
        repository = _find_repository(source, context)
        if source.ref is None or not repository or is_other or not (namespaces or is_other is False):
            continue
        identity = f"{cluster}/deployed/{repository}@{source.ref.partition(' ')[2] or 'HEAD'}"
        fact = facts.get(identity) or DeployedBranch(
            at=source.by.at(),
            repository=repository,
            ref=source.ref,
            tool=source.tool,
            name=source.by.name,
            namespaces=[],
            automatic=False,
        )
        if source.automatic and not fact.automatic:
            fact = replace(fact, at=source.by.at(), tool=source.tool, name=source.by.name, automatic=True)
        facts[identity] = replace(fact, namespaces=sorted({*fact.namespaces, *namespaces}))
    yield from facts.items()


def _list_sources(objects: Sequence[Object]) -> Iterator[_Source]:
    repositories = {obj.name: obj for obj in objects if obj.is_a("source.toolkit.fluxcd.io", "GitRepository")}
    for obj in objects:
        if obj.is_a("argoproj.io", "Application", "ApplicationSet"):
            yield from _list_argo_sources(obj)
            continue
        is_release = obj.is_a("helm.toolkit.fluxcd.io", "HelmRelease")
        if not is_release and not obj.is_a("kustomize.toolkit.fluxcd.io", "Kustomization"):
            continue
        spec = obj.node.get("spec", "chart", "spec") if is_release else obj.node.get("spec")
        if spec is None or spec.text_at("sourceRef", "kind") != "GitRepository":
            continue
        repository = repositories.get(spec.text_at("sourceRef", "name"))
        yield _Source(
            by=obj,
            tool="Flux",
            url=repository.node.text_at("spec", "url") if repository is not None else "",
            ref=_flux_ref(repository) if repository is not None else "",
            namespace=obj.node.text_at("spec", "targetNamespace") or (obj.namespace if is_release else ""),
            names=(obj.name, *spec.text_at("path").split("/")),
        )


def _list_argo_sources(obj: Object) -> Iterator[_Source]:
    for application, spec, source in deployed_sources(obj):
        if source.text_at("chart"):
            continue
        revision, automated = source.text_at("targetRevision"), spec.get("syncPolicy", "automated")
        ref: str | None = f"branch {revision.removeprefix('refs/heads/')}"
        if revision in {"", "HEAD"} or "{{" in revision:
            ref = ""
        elif _RANGE.search(revision) or _PINNED.fullmatch(revision):
            ref = _ANY_TAG if _RANGE.search(revision) else None
        names = (application.text_at("metadata", "name"), spec.text_at("destination", "name"), revision)
        yield _Source(
            by=obj,
            tool="Argo CD",
            url=source.text_at("repoURL"),
            ref=ref,
            namespace=spec.text_at("destination", "namespace"),
            names=(*names, *source.text_at("path").split("/")),
            automatic=automated is not None
            and automated.entries is not None
            and automated.text_at("enabled") != "false",
        )


# upstream: fluxcd/source-controller api/v1/gitrepository_types.go, since 1.0
def _flux_ref(repository: Object) -> str | None:
    """Return the reference of a GitRepository. Its fields take precedence in this order."""
    commit, name, semver, tag, branch = (
        repository.node.text_at("spec", "ref", key) for key in ("commit", "name", "semver", "tag", "branch")
    )
    if commit or name:
        return f"branch {name.removeprefix('refs/heads/')}" if not commit and name.startswith("refs/heads/") else None
    if semver or tag:
        return _ANY_TAG if _RANGE.search(semver) else None
    return f"branch {branch or 'master'}"


def _find_repository(source: _Source, context: CollectContext) -> str:
    """Return the ID of the deployed repository, "" if it has no name. Without an address, it is that of the object."""
    own = context.place_of(context.root / source.by.document.uri)
    name = remote_name(source.url).partition("/")[2]
    is_own = name.lower().rpartition("/")[2] == (own.remote or own.name).lower().rpartition("/")[2]
    return own.name if is_own or not source.url or "{{" in source.url or "${" in source.url else name
