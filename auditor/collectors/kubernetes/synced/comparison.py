"""Compares the objects of Argo CD and Flux in the clusters with those in the files."""

from collections.abc import Collection, Iterable, Mapping, Sequence
from typing import NamedTuple

from msgspec import UNSET
from msgspec.structs import replace

from auditor.analysis.kubernetes.objects import Object
from auditor.collectors.kubernetes.live.delivery_fields import KARGO, UPDATER
from auditor.collectors.kubernetes.live.inline_values import InlineValues
from auditor.collectors.kubernetes.matching.differences import FieldDifference
from auditor.collectors.kubernetes.matching.objects import describe_difference
from auditor.collectors.kubernetes.synced.fields import Differing, list_differences
from auditor.collectors.kubernetes.synced.running import Running
from auditor.collectors.kubernetes.synced.written import WrittenDeliveries
from auditor.model.facts.kubernetes import Applied, Difference
from auditor.model.place import Source
from auditor.model.record import group_by
from auditor.readers.text.yaml import Node, TextError


class Match(NamedTuple):
    """The object in the files from which an object in a cluster comes."""

    files: WrittenDeliveries
    obj: Object
    differences: list[Differing] | None
    """None if they are unknown."""
    is_updated: bool
    """Whether the files let an updater or a job set its images in the cluster."""


class Matcher:
    """Finds the file of each object. `set_by_jobs`: as in `OtherFacts`."""

    def __init__(
        self, written: Sequence[WrittenDeliveries], values: Mapping[str, InlineValues], set_by_jobs: Collection[str]
    ) -> None:
        self._values, self._set_by_jobs = values, set_by_jobs
        pairs = ((files, obj) for files in written for obj in files.objects)
        self._by_name = group_by(pairs, lambda pair: (pair[1].kind, pair[1].name))
        self._found: dict[Running, Match | None] = {}

    def find(self, running: Running) -> Match | None:
        """Return the object in the files that defines a running object."""
        if running not in self._found:
            self._found[running] = None  # deliveries can apply each other
            self._found[running] = self._find_template(running) if running.is_generated else self._find_named(running)
        return self._found[running]

    def _find_template(self, running: Running) -> Match | None:
        """Return the template of an unchanged ApplicationSet, unless its controller reverts each edit anyway."""
        match = self.find(running.parent) if running.parent else None
        if match is None or match.differences != []:
            return None
        spec = match.obj.node.get("spec") or match.obj.node
        is_created_once = spec.text_at("syncPolicy", "applicationsSync") in {"create-only", "create-delete"}
        keeps_edits, template = is_created_once or spec.get("ignoreApplicationDifferences"), spec.get("template")
        if not keeps_edits or template is None or spec.get("templatePatch") is not None:
            return None
        obj = replace(match.obj, kind="Application", name=running.obj.name, node=template)
        return self._compare(running, match.files, obj)

    def _find_named(self, running: Running) -> Match | None:
        """Return the most similar object. The files of several clusters and stages can use the same name."""
        live = running.obj
        named = self._by_name.get((live.kind, live.name), ())
        candidates = [(files, obj) for files, obj in named if obj.namespace in {"", live.namespace}] or list(named)
        candidates = [pair for pair in candidates if pair[0].cluster == running.cluster] or candidates
        if len(candidates) > 1 and running.parent and (parent := self.find(running.parent)):
            applied = parent.files.list_files(parent.obj, running.parent.obj.name)
            candidates = [pair for pair in candidates if pair[1].document.uri in applied] or candidates
        if running.workloads:
            candidates = [(files, obj) for files, obj in candidates if files.is_production(obj)] or candidates
        matches = (self._compare(running, files, obj) for files, obj in candidates)
        return min(matches, key=lambda each: len(each.differences or ()), default=None)

    def _compare(self, running: Running, files: WrittenDeliveries, obj: Object) -> Match:
        template = obj.node.get("spec", "template") or obj.node
        annotations = [key for key, _ in template.pairs("metadata", "annotations")]
        is_set = obj.kind == "Application" and not {"", obj.name}.isdisjoint(self._set_by_jobs)
        is_updated = is_set or files.has_updater(obj) or any(key.startswith((UPDATER, KARGO)) for key in annotations)
        try:
            is_known = not obj.altered and obj.generated != "part"
            found = list_differences(obj, running.obj, self._values[running.cluster]) if is_known else None
        except TextError:
            found = None
        if found and is_updated:
            is_promoted = KARGO in annotations  # Kargo can also set the revision
            found = [it for it in found if not it.sets_image and not (is_promoted and "targetRevision" in it.path)]
        return Match(files, obj, found, is_updated)


def describe_match(running: Running, match: Match, workloads: list[str], sources: Mapping[str, Source]) -> Applied:
    """Return the comparison of an object with its file."""
    obj, differences = match.obj, match.differences or []
    return Applied(
        at=obj.at(obj.node.get("metadata", "name")),
        kind=obj.kind,
        name=obj.name,
        there=True,
        differences=[_describe(each, obj, running.obj, sources) for each in differences],
        skips_review=any(each.changes_content for each in differences) or UNSET,
        workloads=workloads,
    )


def _describe(differing: Differing, written: Object, live: Object, sources: Mapping[str, Source]) -> Difference:
    (in_file, around_file), (in_cluster, around_cluster) = (
        _find(each.node, differing.path) for each in (written, live)
    )
    name = _format_path((*differing.path, *differing.inner))
    if differing.is_inline:  # the key above the values is the location, because the terminal quotes its line
        pair = FieldDifference(name, None, None, around_file, in_cluster or around_cluster)
        found = describe_difference(pair, written, live, sources)
        return replace(found, at=written.at(written.node.get("metadata", "name")), is_inline=True)
    pair = FieldDifference(name, in_file, in_cluster, around_file, around_cluster)
    return describe_difference(pair, written, live, sources)


def _find(node: Node, path: Iterable[str]) -> tuple[Node | None, Node]:
    """Return the node at a path, and the innermost existing node around it."""
    around = node
    for key in path:
        inner = node.get(int(key) if node.items is not None and key.isdigit() else key)
        if inner is None:
            return (node if key == "enabled" and node.entries == {} else None), node
        around, node = node, inner
    return node, around


def _format_path(path: Iterable[str]) -> str:
    parts = (f"[{key}]" if key.isdigit() else f'["{key}"]' if "." in key else f".{key}" for key in path)
    return "".join(parts).lstrip(".")
