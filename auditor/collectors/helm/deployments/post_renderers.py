"""Find the manifests that change what a chart renders: post-renderers of Flux, and kustomizations around a chart or
its release."""

import re
from collections.abc import Sequence
from functools import cached_property
from operator import is_
from os.path import normpath
from pathlib import Path

from auditor.analysis.kubernetes.applied.walk import find_reachable
from auditor.analysis.kubernetes.names import KUSTOMIZATIONS, nodes, possible_paths
from auditor.collectors.helm.deployments.deliveries import Delivery, may_declare_deliveries
from auditor.model.record import group_by
from auditor.readers.text.kustomization_keys import may_render_charts
from auditor.readers.text.yaml import TextError, parse

_CHANGES = re.compile(rb"(?i)\b(?:images|imageTags|patches\w*|replacements|transformers|components|replicas)[\"']? *:")


class _DeliveryIndex:
    """The deliveries by the folders that they apply. Each search for a chart visits most of the same files."""

    def __init__(self, deliveries: Sequence[Delivery]) -> None:
        self._deliveries = tuple(deliveries)
        self._by_folder = group_by(deliveries, lambda item: item.folder)
        with_patterns = (item for item in deliveries if item.patterns)
        self._by_patterns = group_by(with_patterns, lambda item: (item.repository, tuple(item.patterns)))
        self._declaring: dict[Path, set[Path]] = {}

    def is_current(self, deliveries: Sequence[Delivery]) -> bool:
        """Return whether the index contains exactly these deliveries."""
        return len(deliveries) == len(self._deliveries) and all(map(is_, deliveries, self._deliveries))

    def find_declaring(self, path: Path) -> set[Path]:
        """Return the files of Argo CD and Flux that may apply a file."""
        if path not in self._declaring:
            around = (item for folder in path.parents for item in self._by_folder.get(folder, ()))
            applying = [item for item in around if item.is_recursive or item.folder == path.parent]
            applying += [item for group in self._by_patterns.values() if group[0].may_generate(path) for item in group]
            self._declaring[path] = {item.declared_in for item in applying}
        return self._declaring[path]


class PostRenderers:
    """The manifests that may change rendered charts. Add all files before the first search."""

    def __init__(self) -> None:
        self._texts: dict[Path, bytes] = {}
        self._flux: set[Path] = set()
        """Files that mention post-renderers."""
        self._inflating: set[Path] = set()
        """Files with charts that Kustomize renders."""
        self._index = _DeliveryIndex(())

    def add(self, path: Path, data: bytes) -> None:
        """Add a manifest or kustomization."""
        if path.name in KUSTOMIZATIONS or path.name.startswith(".argocd-source") or may_declare_deliveries(data):
            self._texts[path] = data
        if b"postRenderers" in data:
            self._flux.add(path)
        if b"HelmChartInflationGenerator" in data or (path.name in KUSTOMIZATIONS and may_render_charts(data)):
            self._inflating.add(path)

    def find(self, declared_in: Path, deliveries: Sequence[Delivery]) -> list[Path]:
        """Return the file that declares a release, then the files that include or apply it. Return none if they cannot
        change the output of the chart."""
        is_inflated = declared_in in self._inflating
        if not is_inflated and not self._flux:
            return []
        paths = self._find_users([declared_in], deliveries)
        if is_inflated:
            folders = {path.parent for path in paths}
            changes = any(_CHANGES.search(data) for path, data in self._texts.items() if path.parent in folders)
        else:
            is_release = declared_in in self._flux or b"HelmRelease" in self._texts.get(declared_in, b"")
            patches = find_reachable(paths, lambda path: self._named_files(path, frozenset({"resources", "bases"})))
            changes = is_release and not self._flux.isdisjoint(patches)
        return [declared_in, *sorted(paths - {declared_in})] if changes else []

    def find_patching(self, declaring: Sequence[Path], deliveries: Sequence[Delivery]) -> list[Path]:
        """Return the files that include or apply the declaring files. Return none if they change no object."""
        paths = self._find_users(declaring, deliveries)
        texts = [self._texts.get(path, b"") for path in paths]
        has_variables = all(any(mark in text for text in texts) for mark in (b"postBuild", b"${"))
        return sorted(paths) if has_variables or any(map(_CHANGES.search, texts)) else []

    def _find_users(self, paths: Sequence[Path], deliveries: Sequence[Delivery]) -> set[Path]:
        """Return the files, the kustomizations that name them, and the files of Argo CD and Flux that may apply them,
        directly or indirectly."""
        if not self._index.is_current(deliveries):
            self._index = _DeliveryIndex(deliveries)
        return find_reachable(paths, lambda path: [*self._users.get(path, ()), *self._index.find_declaring(path)])

    @cached_property
    def _users(self) -> dict[Path, list[Path]]:
        users: dict[Path, list[Path]] = {}
        for path in self._texts:
            for named in self._named_files(path, frozenset()):
                users.setdefault(named, []).append(path)
        return users

    def _named_files(self, path: Path, except_keys: frozenset[str]) -> list[Path]:
        """Return the files that a kustomization may name. A folder stands for its kustomization."""
        data = self._texts.get(path, b"") if path.name in KUSTOMIZATIONS else b""
        try:
            words = [node.text for document in parse(data) for node in nodes(document, except_keys) if node.text]
        except TextError:
            words = possible_paths(data)
        targets = (Path(normpath(path.parent / word)) for word in words)
        return [next((file for name in KUSTOMIZATIONS if (file := to / name) in self._texts), to) for to in targets]
