"""Places the objects without a namespace that a job applies with `kubectl --namespace`."""

from collections.abc import Mapping, Sequence
from pathlib import Path

from msgspec.structs import replace

from auditor.analysis.scope.declared import matches_any, on_production
from auditor.collectors.kubernetes.manifests.kustomize.building import Build, Way
from auditor.collectors.kubernetes.manifests.kustomize.transforming import set_default_namespace
from auditor.evidence.compressed import candidates
from auditor.model.configuration import Scope
from auditor.model.facts.pipelines import Job
from auditor.model.place import source_id
from auditor.readers.text.document import Document


def find_job_namespaces(jobs: Mapping[str, Job], scope: Scope) -> dict[str, list[str]]:
    """Return source of a file -> the production namespaces to which jobs apply it, and "" if they also apply it
    elsewhere in production."""
    production = scope.production.namespaces
    if matches_any(production, "default"):  # the objects are evaluated there, and waivers name them with this namespace
        return {}
    namespaces: dict[str, set[str]] = {}
    for _, job in candidates(jobs, "tool", "kubectl"):
        for touch in job.touches or ():
            name = touch.namespace if touch.namespace and matches_any(production, touch.namespace) else ""
            if not touch.command and (name or on_production(touch, scope)):
                for file in (*(touch.manifests or ()), *(touch.kustomizations or ())):
                    namespaces.setdefault(file.source, set()).add(name)
    return {source: sorted(names) for source, names in sorted(namespaces.items()) if any(names)}


class JobNamespaces:
    """The effect of `kubectl --namespace` on the files of a build. `namespaces`: from `find_job_namespaces`."""

    def __init__(self, namespaces: Mapping[str, Sequence[str]], build: Build) -> None:
        self._namespaces, self._build = namespaces, build

    def place(self, path: Path, document: Document, ways: list[Way]) -> list[Way]:
        """Return the ways of a manifest, with one for each namespace to which a job applies it or its kustomization."""
        if not self._namespaces:
            return ways
        is_listed = path in self._build.ways
        placed = [end for way in ways for end in self._place_built(way, document)] if is_listed else ways
        if not (namespaces := self._namespaces.get(document.source)):
            return placed
        # Without a kustomization or a delivery, the file only has a way because it exists. The job takes its place.
        others = [way for way in placed if is_listed or way.delivered]
        plain = next((way for way in placed if way not in others), None)
        if plain:
            plain = replace(plain, omission="", is_excluded=False)
        else:
            plain = Way((), path.parent, self._build.aside(path.parent))
        return [*others, *(_with_namespace(plain, name, document) for name in namespaces)]

    def _place_built(self, way: Way, document: Document) -> list[Way]:
        kustomization = None if way.delivered else self._build.kustomization_of(way.root)
        source = source_id(self._build.context.uri(kustomization)) if kustomization else ""
        return [_with_namespace(way, name, document) for name in self._namespaces.get(source, [""])]


def _with_namespace(way: Way, namespace: str, document: Document) -> Way:
    change = set_default_namespace(namespace, f"a job applies it to `{namespace}`", 0)
    return replace(way, steps=(*way.steps, (document, change))) if namespace else way
