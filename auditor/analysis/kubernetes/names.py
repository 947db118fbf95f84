"""Finds the files that kustomizations and tests refer to, without building them."""

import contextlib
import re
from collections.abc import Collection, Iterable, Iterator, Mapping
from os.path import isfile, normpath
from pathlib import Path

from auditor.analysis.kubernetes.definitions import parse_manifest
from auditor.readers.folders import shared_path
from auditor.readers.text.kustomization_keys import parse_kustomization_file
from auditor.readers.text.yaml import Node, TextError, parse

# upstream: kubernetes-sigs/kustomize api/konfig/general.go, since 5.0
KUSTOMIZATIONS = ("kustomization.yaml", "kustomization.yml", "Kustomization")
"""File names of kustomizations."""
TESTS = frozenset({"kyverno-test.yaml", "kyverno-test.yml", "chainsaw-test.yaml", "chainsaw-test.yml"})
"""File names that mark a folder as a test of Kyverno or Chainsaw. Its manifests are not applied to a cluster."""
TEST_GROUPS = ("cli.kyverno.io", "chainsaw.kyverno.io")
"""API groups of the objects in these files."""
_WORD = re.compile(rb"[^\s'\"\[\]{},:#%]{1,400}")
MOST_WORDS = 20_000
_LISTS = ("resources", "bases", "components")


def rollout_namespaces(data: bytes) -> Iterator[str]:
    """Return the namespaces that contain a Rollout or Canary."""
    if (b"argoproj.io/" in data or b"flagger.app/" in data) and (b"Rollout" in data or b"Canary" in data):
        with contextlib.suppress(TextError):
            for document in parse_manifest(data):
                kind, namespace = document.get("kind"), document.get("metadata", "namespace")
                if kind is not None and kind.text in {"Rollout", "Canary"} and namespace is not None:
                    yield namespace.text


def files_compared_by_test(data: bytes, name: str) -> set[str] | None:
    """Return the files that a test of Kyverno or Chainsaw only compares with a cluster, None if the file is not a test.

    The files can be globs. A file that the test also applies does not count, because it can be a policy that is in use.
    Only the file name or the kind `Test` identifies a test: its settings and steps have the same API groups.
    """
    documents: list[Node] = []
    if any(group.encode() in data for group in TEST_GROUPS):
        with contextlib.suppress(TextError):
            documents = parse(data)
    tests = [document for document in documents if is_test_object(document) and document.text_at("kind") == "Test"]
    if not tests and name not in TESTS:
        return None
    files = [
        (key, file.text)
        for test in tests
        for node in nodes(test)
        for key, value in node.pairs()
        if (file := value.get("file")) is not None
    ]
    # upstream: kyverno/chainsaw pkg/apis/v1alpha1/operation.go, up to 0.2
    compared = {"assert", "error"}
    return {file for key, file in files if key in compared} - {file for key, file in files if key not in compared}


def is_test_object(document: Node) -> bool:
    """Return whether only Kyverno's or Chainsaw's tests read an object."""
    return document.raw_text_at("apiVersion").partition("/")[0] in TEST_GROUPS


def listed_files(kustomizations: Mapping[Path, bytes], roots: Iterable[Path]) -> set[Path]:
    """Return the files and folders that kustomizations list, directly or through other kustomizations. `roots`: where
    to start."""
    files: set[Path] = set()
    pending = list(roots)
    while pending:
        path = pending.pop()
        try:
            documents = parse_kustomization_file(kustomizations[path])
        except TextError:
            continue
        lists = [document.get(key) or document for document in documents for key in _LISTS]
        for name in (name for each in lists for name in each.texts_at()):
            target = _resolve(path, name)
            if target not in files:
                files.add(target)
                if len(kustomizations) > 1 and not isfile(target):  # noqa: PTH113 - most entries are files
                    pending += [inner for file in KUSTOMIZATIONS if (inner := target / file) in kustomizations]
    return files


def _resolve(file: Path, name: str) -> Path:
    """Return the path of a name that is relative to the folder of a file."""
    return shared_path(normpath(name if name.startswith("/") else f"{file}/../{name}"))


def relevant_kustomizations(kustomizations: Mapping[Path, bytes], manifests: Collection[Path]) -> set[Path]:
    """Return the kustomizations that can change manifests. They are in the same folder, or they list the manifest or
    the folder of another such kustomization."""
    naming: dict[Path, list[Path]] = {}
    folders = {manifest.parent for manifest in manifests}
    pending = [path for path in kustomizations if path.parent in folders]
    for path, data in kustomizations.items():
        try:
            all_nodes = [node for document in parse_kustomization_file(data) for node in nodes(document)]
            texts = {
                value.text
                for node in all_nodes
                for value in (*node.children(), node.get("path"))
                if value is not None and value.kind == "scalar"
            }
        except TextError:
            texts = set(possible_paths(data))
        for text in texts:
            naming.setdefault(_resolve(path, text), []).append(path)
    pending += [path for manifest in manifests for path in naming.get(manifest, ())]
    deciding_paths: set[Path] = set()
    while pending:
        path = pending.pop()
        if path not in deciding_paths:
            deciding_paths.add(path)
            pending += naming.get(path.parent, ())
    return deciding_paths


def possible_paths(data: bytes) -> list[str]:
    """Return everything in an invalid kustomization that could be a path, without duplicates."""
    return list(dict.fromkeys(word.decode("utf-8", "replace").strip("/") for word in _WORD.findall(data)[:MOST_WORDS]))


def nodes(document: Node, but: frozenset[str] = frozenset()) -> Iterator[Node]:
    """Return a document and all nodes in it, each once, except below the keys `but`."""
    pending, visited = [document], set[int]()
    while pending:
        node = pending.pop()
        if id(node) not in visited:  # YAML aliases repeat nodes
            visited.add(id(node))
            yield node
            if node.entries:
                pending += [value for key, value in node.entries.items() if key not in but]
            if node.items:
                pending += node.items


def folder_contents(folder: Path) -> list[Path]:
    """Return a folder with its kustomization, or with its files if it has none."""
    if isfile(folder):  # noqa: PTH113 - it raises no errors
        return [folder]
    kustomizations = [folder / name for name in KUSTOMIZATIONS]
    try:
        return [folder, *kustomizations, *([] if any(file.is_file() for file in kustomizations) else folder.iterdir())]
    except OSError:  # the folder does not exist or cannot be listed
        return [folder, *kustomizations]


def is_kustomization(path: Path) -> bool:
    return path.name in KUSTOMIZATIONS
