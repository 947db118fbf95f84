"""Apply the updaters to the first-party images of production, as inputs of their branches and as facts."""

import re
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from contextlib import suppress
from fnmatch import fnmatchcase
from functools import cached_property
from os.path import relpath
from pathlib import Path

from msgspec.structs import replace

from auditor.analysis.kubernetes.objects import Manifests, Object
from auditor.analysis.kubernetes.values import is_open
from auditor.analysis.questions.identities import build_id, join_as_name
from auditor.collectors.kubernetes.admission.selectors import is_met, requirements
from auditor.collectors.kubernetes.gitops.applications import Application
from auditor.collectors.kubernetes.gitops.origins import Origins, image_input
from auditor.collectors.kubernetes.manifests.chart_marks import chart_texts
from auditor.collectors.kubernetes.updaters import UPDATERS, list_updates
from auditor.collectors.kubernetes.updaters.unknown_groups import assume_no_updates
from auditor.collectors.kubernetes.updaters.update import Doubt, Objects, Update, Updater
from auditor.model.evidence import Assumed
from auditor.model.facts.kubernetes import DeployedInput, ImageUpdate, updated_image_id
from auditor.model.gap import Gap, gap_at
from auditor.model.ids import join_id
from auditor.model.place import At
from auditor.model.question import Answer, Topic
from auditor.model.record import group_by
from auditor.readers.text import files
from auditor.readers.text.images import NotAnImage, parse, split
from auditor.readers.text.yaml import Node

type _Found = tuple[Updater, Update]
_PATTERN = re.compile(r"[*?\[]")
_TRACKING = frozenset(
    {
        "app.kubernetes.io/instance",
        "app.kubernetes.io/managed-by",
        "argocd.argoproj.io/instance",
        "kustomize.toolkit.fluxcd.io/name",
        "kustomize.toolkit.fluxcd.io/namespace",
        "helm.toolkit.fluxcd.io/name",
        "helm.toolkit.fluxcd.io/namespace",
    }
)
"""Labels with which Argo CD, Flux and Helm mark the objects that they apply."""


class Updates:
    """The updates in a cluster. The methods `list_for_*` return inputs, and record what `list_facts` yields."""

    def __init__(self, cluster: str, manifests: Manifests, origins: Origins) -> None:
        self._cluster, self._origins, self._context = cluster, origins, origins.context
        self._objects, self._found = Objects(manifests, origins.context), list_updates(manifests, origins.context)
        self._index = group_by(range(len(self._found)), lambda number: _build_key(self._found[number][1]))
        self._running: set[str] = set()
        self._texts: dict[str, bytes | None] = {}
        self._in_files: dict[str, list[_Found]] = {}
        self._facts: dict[str, ImageUpdate] = {}
        self._gaps: dict[str, Gap] = {}

    def list_for_workload(self, obj: Object, images: Sequence[DeployedInput]) -> list[DeployedInput]:
        """Return the updates of a production workload that do not depend on its delivery."""
        found = self._list_candidates(obj, "", images) if images else []
        return self._apply((pair for pair in found if not pair[1].applications and not pair[1].commits), images)

    def list_for_chart(
        self, values: Node, obj: Object, folder: Path | None, images: Sequence[DeployedInput]
    ) -> list[DeployedInput]:
        """Return the updates that a chart or its values ask for."""
        readers = [(updater, updater.read_chart) for updater in UPDATERS if updater.read_chart and images]
        found = (
            (each, item) for each, read in readers for item in read(values, obj, chart_texts(folder) if folder else ())
        )
        return self._apply(found, images)

    def list_for_application(
        self, application: Application, images: Sequence[DeployedInput], may_run: Callable[[str], bool]
    ) -> list[DeployedInput]:
        """Return the updates of a delivery. Commits to another branch need a merge, so they are left out. `may_run`
        returns whether the delivery may run an image that is not among `images`."""
        branches = {"", *(origin.input.ref.removeprefix("branch ") or "main" for origin in application.sources)}
        name = application.name

        def is_selected(update: Update) -> bool:
            is_named = application.tool == "Argo CD" and (is_open(name) or fnmatchcase(name, update.applications))
            if update.repository and not self._is_source(update.repository, update.at, application):
                return False
            if update.selector is not None and not may_select(update.selector, application.labels, self._added_labels):
                return False
            return (is_named or not update.applications) and (not update.commits or update.branch in branches)

        found = self._list_candidates(application.by, name, images)
        found += (pair for source in sorted({item.at.source for item in images}) for pair in self._read_file(source))
        return self._apply((pair for pair in found if is_selected(pair[1])), images, may_run)

    def list_facts(self) -> Iterator[tuple[str, ImageUpdate] | Gap | Assumed]:
        yield from self._facts.items()
        yield from self._gaps.values()
        yield from assume_no_updates(self._objects.manifests.objects if self._running else (), self._running)

    @cached_property
    def _added_labels(self) -> frozenset[str]:
        manifests = self._objects.manifests
        return _find_added_labels((*manifests.objects, *manifests.other_environments))

    def _list_candidates(self, obj: Object, application: str, images: Sequence[DeployedInput]) -> list[_Found]:
        """Return the updates that can concern an object with these images, first those that have it as their target."""
        names = ("", *{name for item in images for name in item.affects})
        keys = {(None, "", name) for name in names} | {
            (at, name, "") for at in (obj.at(), None) for name in ("", application)
        }
        keys.update(key for key in (self._index if is_open(application) else ()) if key[1])
        found = [self._found[number] for number in sorted(each for key in keys for each in self._index.get(key, ()))]
        return [pair for target in (obj, None) for pair in found if pair[1].target == target]

    def _apply(
        self,
        updates: Iterable[_Found],
        images: Sequence[DeployedInput],
        may_run: Callable[[str], bool] = lambda _: True,
    ) -> list[DeployedInput]:
        running, inputs = dict.fromkeys(sorted({name for item in images for name in item.affects})), []
        by_name = group_by(images, lambda item: split(item.name)[0])
        self._running.update(running)
        for updater, update in updates:
            names = [update.image] if _names_image(update) else list(running)
            if _names_image(update) and update.image not in running and not (update.is_forced or may_run(update.image)):
                continue
            for name in filter(self._origins.is_own_image, names):
                item = replace(image_input(name, update.at), affects=[name], through="commit" if update.commits else "")
                marked = self._list_marked(updater, update, by_name.get(name, ()))
                if not marked and (update.doubt is not None or update.repository is not None):
                    continue
                if update.doubt is not None:
                    item = replace(item, through="unknown", question=self._ask(update, update.doubt, name))
                elif update.target or name in running:
                    for each in marked:
                        self._add_fact(updater, each, name)
                inputs.append(item)
            if update.doubt is not None and not names and not update.marker:
                item = self._origins.git("", "*", update.at).input
                inputs.append(replace(item, through="unknown", question=self._ask(update, update.doubt, "")))
        return inputs

    def _is_source(self, address: str, at: At, application: Application) -> bool:
        """Return whether a delivery may take files from the repository with an address."""
        name = self._origins.git(address, "", at).input.repository
        return any(each.input.origin == "unknown" or each.input.repository == name for each in application.sources)

    def _list_marked(self, updater: Updater, update: Update, images: Iterable[DeployedInput]) -> list[Update]:
        """Return an update as it affects each file that sets one of the images. If no file has its marker, the update
        is meant for another environment."""
        if not update.marker or updater.read_markers is None:
            return [update]
        found = []
        for source in sorted({item.at.source for item in images}):
            text, file = self._read_text(source), self._context.root / self._context.sources[source].uri
            path = Path(relpath(file, self._context.place_of(file).root)).as_posix()
            found.append(update if text is None else updater.read_markers(update, path, text))
        return [each for each in found if each is not None]

    def _read_file(self, source: str) -> list[_Found]:
        """Return the updates that the text of a file asks for."""
        if source not in self._in_files:
            readers = ((updater, updater.read_file) for updater in UPDATERS if updater.read_file)
            self._in_files[source] = [
                (updater, update)
                for updater, read in readers
                if any(self._objects.list_all(updater.group, kind) for kind in updater.kinds)
                for update in read(self._read_text(source) or b"", self._objects)
            ]
        return self._in_files[source]

    def _read_text(self, source: str) -> bytes | None:
        if source not in self._texts:
            root = self._context.root
            try:
                self._texts[source] = files.read(root / self._context.sources[source].uri, root=root)
            except files.Unreadable:
                self._texts[source] = None
        return self._texts[source]

    def _add_fact(self, updater: Updater, update: Update, image: str) -> None:
        identity, fact = describe_update(self._cluster, updater, update, image)
        if identity not in self._facts or self._facts[identity].sets == "digest":
            self._facts[identity] = fact

    def _ask(self, update: Update, doubt: Doubt, image: str) -> str:
        """Add a gap, and return the ID of its question. If no image is known, only the count of people depends on it."""
        name = "/".join(map(join_as_name, doubt.name.split("/")))
        answers = (Answer(type="edit", text=doubt.hint),)
        topic = Topic(id=build_id(self._cluster, name), known=doubt.known, is_hidden=True, answers=answers)
        kind, path = (
            ("image_update", build_image_id(self._cluster, image, name))
            if image
            else ("image_update.image", self._cluster)
        )
        gap = gap_at(
            update.at, kind, path, doubt.reason, "delivery.unknown-update", values=(name,), hint=doubt.hint, topic=topic
        )
        self._gaps.setdefault(f"{path} {name}", gap)
        return topic.id


def describe_update(cluster: str, updater: Updater, update: Update, image: str) -> tuple[str, ImageUpdate]:
    """Return the ID and the fact of an update."""
    return build_image_id(cluster, image, join_as_name(updater.name.lower())), ImageUpdate(
        at=update.at,
        updater=updater.name,
        image=image,
        sets="digest" if update.sets_digest else "tag",
        commits=update.commits,
        fix=update.fix or updater.fix,
    )


def build_image_id(cluster: str, image: str, name: str) -> str:
    """Return the ID of something that concerns an image. The table of services joins it by the full name of the image."""
    with suppress(NotAnImage):
        image = parse(image).name
    return join_id(updated_image_id(cluster, image), name)


def _names_image(update: Update) -> bool:
    return bool(update.image) and not is_open(update.image)


def _build_key(update: Update) -> tuple[At | None, str, str]:
    """Return the target and the Application that an update is limited to. If it has neither, only the name of its image
    connects it to a target."""
    at = update.target.at() if update.target else None
    if at or update.applications:
        return at, "" if _PATTERN.search(update.applications) else update.applications, ""
    return None, "", update.image if _names_image(update) else ""


def _find_added_labels(objects: Iterable[Object]) -> frozenset[str]:
    """Return the keys of the labels that deliveries can set in the objects that they apply."""
    keys = set(_TRACKING)
    for obj in objects:
        spec = obj.node.get("spec", "template", "spec") if obj.kind == "ApplicationSet" else obj.node.get("spec")
        if spec is None:
            continue
        keys.update(key for key, _ in spec.pairs("commonMetadata", "labels"))
        for source in (spec.get("source") or spec, *spec.children("sources")):
            keys.update(key for key, _ in source.pairs("kustomize", "commonLabels"))
    return frozenset(keys)


def may_select(selector: Node, labels: Mapping[str, str] | None, added: frozenset[str]) -> bool:
    """Return False only if the known labels contradict a selector. `labels`: None if they are unknown. `added`: the
    keys whose values can differ in the cluster."""
    if labels is None or any(map(is_open, labels)):
        return True
    for key, operator, values in requirements(selector):
        value = labels.get(key)
        is_known = key not in added and not any(map(is_open, (key, operator, value or "", *values)))
        if is_known and not is_met(operator, value, values):
            return False
    return True
