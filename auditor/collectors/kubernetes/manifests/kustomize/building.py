"""Builds kustomizations: determines the changes to each listed file and object."""

from collections.abc import Callable, Iterator
from functools import cache
from os.path import normpath
from pathlib import Path

from msgspec import UNSET, Struct
from msgspec.structs import replace

from auditor.analysis.kubernetes.applied.environments import Environments
from auditor.analysis.kubernetes.data_files import is_json_stream
from auditor.analysis.kubernetes.definitions import parse_manifest
from auditor.analysis.kubernetes.names import KUSTOMIZATIONS, is_kustomization, possible_paths
from auditor.analysis.kubernetes.objects import ManifestGap, Manifests, Object, SourcePosition
from auditor.collectors.kubernetes.manifests.kustomize import changes, generated_objects
from auditor.collectors.kubernetes.manifests.kustomize import kustomization as kustomize
from auditor.collectors.kubernetes.manifests.unread_file import (
    facts_hidden_by_file,
    facts_hidden_by_text,
)
from auditor.evidence.context import CollectContext
from auditor.readers.folders import parents_of
from auditor.readers.text import files
from auditor.readers.text.document import Document
from auditor.readers.text.kustomization_keys import parse_kustomization_file
from auditor.readers.text.yaml import Node, TextError, decode, is_template

MAX_KUSTOMIZATIONS, MAX_NESTED = 20_000, 100
_ADDING = (b"://", b"git@", b"github.com/", b"enerator", b"helmchart")
"""Texts in a kustomization that fetches, generates or renders objects."""
Step = tuple[Document, "changes.Change"]
Steps = tuple[Step, ...]
Cluster = tuple[str, str]
"""What distinguishes several clusters, such as their common folder, and the name of one of them."""


class Way(Struct, frozen=True):
    """One way in which a file reaches the cluster."""

    steps: Steps
    """Changes to its objects, in order."""
    root: Path
    """Folder that is applied."""
    other_environment: bool = False
    """Whether names show that another environment than production gets the objects."""
    clusters: frozenset[Cluster] = frozenset()
    """Clusters that get the objects, empty if there is only one."""
    suspension: str = ""
    """Why Argo CD or Flux does not apply the current version of the objects."""
    unapplied: bool = False
    """Whether nothing seems to apply `root`, although Argo CD or Flux apply other folders to production."""
    delivered: Path | None = None
    """Folder from which Argo CD or Flux applies it."""
    omission: str = ""
    """Why Argo CD may not apply the file, although it is in the folder of an Application."""
    is_excluded: bool = False
    """Whether the omission is certain, and nothing else seems to apply the file."""
    source_position: SourcePosition | None = None
    """The source that applies the file, if its Application has several."""


def read_environments(context: CollectContext, cluster: str) -> Environments:
    """Return the environments of the audited repositories."""
    return Environments(context.scope, context.root, lambda folder: context.place_of(folder).root, cluster)


def parse_file(
    path: Path, context: CollectContext, manifests: Manifests, document: Document | None = None
) -> tuple[Document, list[Node]] | None:
    """Return the documents of a file, None if it cannot be read or parsed. Adds the problem to `found.unread`.

    The problem hides only what the kinds of objects in the file can affect. `document`: the file, if it was read.
    """
    try:
        document = document or context.document(path)
    except files.Unreadable as failure:
        uri, source = context.uri(path), context.mention(path, failure.reason).source
        hides = None if is_kustomization(path) else facts_hidden_by_file(path, context.root)
        gap = ManifestGap(f"{uri} could not be read: {failure.reason}", source, code="file.unreadable", values=(uri,))
        manifests.unread.append(replace(gap, hides=hides, whole_file=True))
        return None
    try:
        return document, (parse_kustomization_file if is_kustomization(path) else parse_manifest)(document.data)
    except TextError as error:
        template = is_template(document.data)
        problem = "is a template, not YAML" if template else f"is not valid YAML: {error.message}"
        reason = f"{document.uri} {problem}"
        hint = "Render it, and add the rendered file to `sources.kubernetes.manifests`." if template else ""
        if is_json_stream(document.data):
            reason = f"{document.uri} contains several JSON documents, which `auditor` cannot read from one file"
            hint = "Put the objects in the `items` of a `List`, or each in its own file."
        hides = None if is_kustomization(path) else facts_hidden_by_text(document.data)
        gap = ManifestGap(
            reason, document.source, error.line, hint, hides, code="file.unreadable", values=(document.uri,)
        )
        manifests.unread.append(replace(gap, hint_type="source" if template else UNSET, whole_file=not template))
        return None


class Build(Struct, dict=True):
    """Kustomizations and the files that they list."""

    context: CollectContext
    found: Manifests
    pending: dict[Path, None]
    """Files to read, in order."""
    patches: set[Path] = set()
    """Files that are patches, not objects."""
    inputs: set[Path] = set()
    """Files that generators and transformers read. They are objects only if a kustomization also lists them."""
    components: set[Path] = set()
    """Folders that contain a Component."""
    subfolders: dict[Path, Path] = {}
    """Folder -> a kustomization around it that lists single files in it."""
    done: set[Path] = set()
    """Kustomizations that were built."""
    ways: dict[Path, list[Way]] = {}
    """File -> one way for each time that a kustomization lists it."""
    uses: dict[Path, list[Way]] = {}
    """Kustomization -> one way for each time that it is built, with its own changes."""
    lost: dict[Path, ManifestGap] = {}
    """File or folder -> an invalid kustomization that lists it and may change it in any way."""
    _loaded: dict[Path, tuple[Document, kustomize.Kustomization] | None] = {}
    _open: list[Path] = []
    _taken: set[tuple[Path, Path, tuple[int, ...]]] = set()
    _visits: int = 0
    _defines_schema: bool = False
    cluster: str = ""
    _roots: set[Path] = set()
    read_file: Callable[[Path, CollectContext], Document | None] = lambda _path, _context: None
    """Reads a kustomization. If it returns None, the context reads the file."""

    def __post_init__(self) -> None:
        self.kustomization_of = cache(kustomization_of)
        self.environments = read_environments(self.context, self.cluster)

    def separate(self) -> Build:
        """Return an empty build that adds no sources and problems to this one, and reads no kustomization again."""
        return Build(self.context.separate(), Manifests(), {}, _loaded=dict(self._loaded))

    def build_all(self) -> None:
        """Build all kustomizations. Those that others list are built only as a part of them."""
        kustomizations = [path for path in self.pending if is_kustomization(path)]
        inner = self._find_nested_kustomizations(kustomizations)
        for path in sorted(kustomizations, key=inner.__contains__):
            if path not in self.done:
                self.build(path)

    def kustomizations(self) -> Iterator[tuple[Path, Document, kustomize.Kustomization]]:
        """Yield the kustomizations that were read."""
        yield from ((path, *loaded) for path, loaded in self._loaded.items() if loaded is not None)

    def build(self, path: Path) -> None:
        """Build a kustomization that is applied directly."""
        if path not in self._roots:
            self._roots.add(path)
            self._build_nested(path, ())

    def component_steps(self, component: Path, to: Path) -> Iterator[Step]:
        """Return the changes of a component that a delivery adds to a kustomization."""
        path = kustomization_of(component)
        if path is not None:
            self._open.append(to)
            yield from [step for step in self._steps(path, []) if isinstance(step, tuple)]
            self._open.pop()

    def load(self, path: Path) -> tuple[Document, kustomize.Kustomization] | None:
        """Return a kustomization, None if it cannot be read. Each is read once."""
        if path not in self._loaded:
            self._loaded[path] = None
            if self._has_rival(path):
                return None
            contents = parse_file(path, self.context, self.found, self.read_file(path, self.context))
            if contents is None:
                self._record_unread(path)
            else:
                document, nodes = contents
                if all(node.is_null for node in nodes):
                    reason = f"{document.uri} is empty, so kustomize does not build it"
                    empty = ManifestGap(reason, document.source, code="kustomize.empty", values=(document.uri,))
                    self.lost.setdefault(path.parent, empty)
                kustomization = kustomize.read_kustomization(path, document, nodes, self.context)
                self._loaded[path] = document, kustomization
                kustomization.nodes = nodes
                kustomization.changes += kustomize.rejected_keys(nodes)
                self.patches |= kustomization.patches
                self.subfolders |= {
                    file.parent: path
                    for file in kustomization.listed
                    if path.parent in parents_of(file)[1:] and file.is_file()
                }
                self.inputs |= kustomization.inputs
                self.components |= {path.parent} if kustomization.component else set()
                self._defines_schema = self._defines_schema or kustomization.defines_schema
                self.environments.add_bases(path.parent, kustomization.listed)
        return self._loaded[path]

    def _has_rival(self, path: Path) -> bool:
        """Return whether a folder contains several kustomizations, which kustomize rejects. Records the problem."""
        names = [name for name in KUSTOMIZATIONS if (path.parent / name).is_file()]
        if len(names) > 1 and path.parent not in self.lost:
            reason = f"{self.context.uri(path.parent)}/ contains several kustomizations, so kustomize builds none: {', '.join(names)}"
            source = self.context.mention(path).source
            values = (self.context.uri(path.parent), *names)
            hint = "Delete all but one of them."
            self.lost[path.parent] = ManifestGap(
                reason, source, code="kustomize.ambiguous", values=values, hint=hint, whole_file=True
            )
            self.found.unread.append(self.lost[path.parent])
        return len(names) > 1

    def _record_unread(self, path: Path) -> None:
        """Record a kustomization that cannot be read or parsed.

        If it cannot be parsed, the paths in its text show the affected files. Otherwise it may affect every file.
        """
        try:
            data = self.context.document(path).data
            text = decode(data).encode()
        except files.Unreadable, TextError, UnicodeEncodeError:
            self.lost[self.context.root] = self.found.unread[-1]
            return
        manifest_gap = (
            self.found.unread[-1] if any(mark in text.lower() for mark in _ADDING) else self.found.unread.pop()
        )
        pending = [folder for word in possible_paths(text) if (folder := Path(normpath(path.parent / word))).exists()]
        while pending:
            folder = pending.pop()
            if folder not in self.lost and folder != path.parent:
                self.lost[folder] = manifest_gap
                inner = kustomization_of(folder)
                loaded = self.load(inner) if inner is not None else None
                pending += [*loaded[1].listed, *loaded[1].components] if loaded is not None else []

    def unknown_changes(self, path: Path) -> ManifestGap | None:
        """Return the problem that makes the changes to a file unknown, None if they are known."""
        if not self.lost:
            return None
        return next((self.lost[folder] for folder in (path, *parents_of(path)) if folder in self.lost), None)

    def _find_nested_kustomizations(self, paths: list[Path]) -> set[Path]:
        """Return the kustomizations that other kustomizations include, directly or indirectly."""
        inner: set[Path] = set()
        pending = list(paths)
        while pending:
            loaded = self.load(pending.pop())
            for folder in (*loaded[1].listed, *loaded[1].components) if loaded is not None else ():
                file = self.kustomization_of(folder)
                if file is not None and file not in inner:
                    inner.add(file)
                    pending.append(file)
        return inner

    def _build_nested(self, path: Path, outer: Steps) -> None:
        """Build a kustomization. `outer`: changes that the kustomizations around it make afterwards."""
        if len(self._open) > MAX_NESTED:
            reason = f"{self.context.uri(path)} has more than {MAX_NESTED} nested kustomizations"
            self.found.unread.append(ManifestGap(reason, code="kustomize.too-deep", values=(self.context.uri(path),)))
            return
        self._open.append(path)
        aside, root = self._aside(), self._open[0].parent
        after, listed, parts = outer, [], list[Path]()
        if self._defines_schema and not outer:  # kustomize has one schema for the whole build
            after = ((Document("", "", b""), kustomize.CUSTOM_SCHEMA),)
        for step in reversed(list(self._steps(path, parts))):
            if isinstance(step, tuple):
                after = (step, *after)
            else:
                listed.append((step, after))
        for part in parts:
            self.uses.setdefault(part, []).append(Way(after, root, aside))
        for step, way in reversed(listed):
            if isinstance(step, Object):
                altered = any(change.feature not in kustomize.HARMLESS for _, change in way)
                self.found.objects.append(replace(step, altered=altered, other_environment=aside))
            elif (inner := self.kustomization_of(step)) is None:
                self.pending.setdefault(step)
                self.ways.setdefault(step, []).append(Way(way, root, aside))
            elif (
                inner not in self._open
                and (key := (inner, root, tuple(id(change) for _, change in way))) not in self._taken
            ):
                self._taken.add(key)
                self._build_nested(inner, way)
        self._open.pop()

    def _aside(self) -> bool:
        """Return whether the current kustomization belongs to another environment than production."""
        return self.aside(self._open[0].parent)

    def aside(self, folder: Path) -> bool:
        """Return whether the names in a path show that it belongs to another environment than production."""
        return bool(self.environments.is_other(folder))

    def _steps(self, path: Path, parts: list[Path]) -> Iterator[Path | Object | Step]:
        """Return the files, objects and changes of a kustomization in order. Its components add and change objects
        before its own changes apply. Adds the kustomization and its components to `parts`."""
        # upstream: kubernetes-sigs/kustomize api/internal/target/kusttarget.go, since 5.5
        self.done.add(path)
        parts.append(path)
        self._visits += 1
        loaded = self.load(path)
        if self._visits > MAX_KUSTOMIZATIONS:
            reason = f"{self.context.uri(path)} has more than {MAX_KUSTOMIZATIONS} kustomizations"
            self.found.unread.append(ManifestGap(reason, code="kustomize.too-many", values=(self.context.uri(path),)))
        elif loaded is not None:
            document, kustomization = loaded
            yield from kustomization.listed
            for folder in filter(self.components.__contains__, kustomization.listed):
                reason = (
                    f"{document.uri} lists Component {self.context.uri(folder)} in `resources`, which kustomize rejects"
                )
                self._add_rejection(document, reason, "kustomize.misplaced-component", self.context.uri(folder))
            yield from (
                Object("", "", generated_objects.INFLATED, "", node.text_at("name"), node, document)
                for node in kustomization.charts
            )
            self._open.append(path)
            for folder in kustomization.components:
                inner = self.kustomization_of(folder)
                part = self.load(inner) if inner is not None else None
                if inner is None or (part is not None and not part[1].component):
                    values = (document.uri, self.context.uri(folder))
                    reason = (
                        f"{document.uri} lists {self.context.uri(folder)} in `components`, but it is not a Component"
                    )
                    gap = ManifestGap(reason, document.source, code="kustomize.no-component", values=values)
                    self.found.unread.append(gap)
                elif inner not in self._open:
                    yield from self._steps(inner, parts)
                else:
                    reason = f"{document.uri} includes itself through `components`, which kustomize rejects"
                    self._add_rejection(document, reason, "kustomize.cycle")
            self._open.pop()
            yield from ((document, change) for change in kustomization.changes if not change.adds_objects)

    def _add_rejection(self, document: Document, reason: str, code: str, *names: str) -> None:
        """Record why kustomize rejects a kustomization. `names`: what the reason names, apart from this file."""
        gap = ManifestGap(reason, document.source, code=code, values=(document.uri, *names))
        self.found.unread.append(replace(gap, other_environment=self._aside()))


def kustomization_of(folder: Path) -> Path | None:
    """Return the kustomization in a folder, None if there is none."""
    if folder.is_file():  # most entries of kustomizations are files
        return None
    return next((path for name in KUSTOMIZATIONS if (path := folder / name).is_file()), None)
