"""Reads a kustomization: the files that it lists, and its changes to objects."""

import re
from collections.abc import Iterable, Iterator
from functools import partial
from pathlib import Path

from msgspec import Struct

from auditor.analysis.addresses import remove_fragment
from auditor.collectors.kubernetes.manifests.kustomize.changes import Change
from auditor.collectors.kubernetes.manifests.kustomize.generated_objects import (
    SUGGESTS_POLICIES,
    owner_of,
    read_generators,
)
from auditor.collectors.kubernetes.manifests.kustomize.listed_files import ListedFiles, join
from auditor.collectors.kubernetes.manifests.kustomize.patches import SCHEMA
from auditor.collectors.kubernetes.manifests.kustomize.transforming import read_changes
from auditor.evidence.context import CollectContext
from auditor.readers.text.document import Document
from auditor.readers.text.files import is_inside
from auditor.readers.text.kustomization_keys import TOP_LEVEL_KEYS
from auditor.readers.text.yaml import Node
from auditor.words import clip

CUSTOM_SCHEMA = Change("the kustomization defines a schema", 0, frozenset(), feature=SCHEMA)
HARMLESS = frozenset({"namespace", "commonLabels", "commonAnnotations", SCHEMA})
"""Features that do not change the settings of an admission controller."""
_PUBLISHER = re.compile(r"(?:github|githubusercontent|gitlab)\.com[/:]([^/]+)/")


class Kustomization(Struct):
    """The content of a kustomization."""

    nodes: list[Node] = []
    """Documents in its file."""
    component: bool = False
    """Whether it is a Component."""
    listed: list[Path] = []
    """Files and folders with objects."""
    components: list[Path] = []
    """Folders of components."""
    patches: set[Path] = set()
    """Files that are patches, not objects."""
    inputs: set[Path] = set()
    """Files that generators and transformers read."""
    defines_schema: bool = False
    """Whether it defines how the lists of custom resources are merged."""
    changes: list[Change] = []
    """Changes in the order in which they apply."""
    charts: list[Node] = []
    """Charts of admission controllers."""


def read_kustomization(path: Path, document: Document, nodes: list[Node], context: CollectContext) -> Kustomization:
    """Return the content of a kustomization. Files outside the folder of auditor.yaml are not read."""
    files = ListedFiles(path, document, context)
    kustomization = Kustomization(patches=files.patches, inputs=files.inputs)
    for node in nodes:
        kustomization.component = kustomization.component or node.text_at("kind") == "Component"
        # Without a remote, the owner is unknown. A base whose images are replaced can be the team's own.
        may_be_own = node.get("images") is not None and not context.place_of(path).remote
        entries = _entries(node, "resources", "bases")
        kustomization.listed += _local_paths(path, entries, context, kustomization, is_related=may_be_own)
        kustomization.components += _local_paths(
            path, _entries(node, "components"), context, kustomization, is_related=True
        )
        kustomization.defines_schema = kustomization.defines_schema or node.get(SCHEMA) is not None
        for generated in read_generators(node, files):
            if isinstance(generated, Change):
                kustomization.changes.append(generated)
            else:
                kustomization.charts.append(generated)
        kustomization.changes += read_changes(node, files)
    return kustomization


def rejected_keys(nodes: list[Node]) -> Iterator[Change]:
    """Yield an unknown change for each key because of which kustomize rejects a kustomization."""
    for key, value in (pair for node in nodes for pair in node.pairs()):
        if key not in TOP_LEVEL_KEYS:
            yield Change(f"kustomize rejects the unknown key `{clip(key)}`", value.line)


def _is_unrelated(address: str, path: Path, context: CollectContext) -> bool:
    """Return whether content has another publisher than the repository, and a name that does not suggest policies."""
    publisher = _PUBLISHER.search(address)
    is_first_party = publisher is None or publisher[1].lower() == owner_of(path, context)
    return not is_first_party and not SUGGESTS_POLICIES.search(address)


def _local_paths(
    path: Path,
    entries: Iterable[Node],
    context: CollectContext,
    kustomization: Kustomization,
    *,
    is_related: bool = False,
) -> Iterator[Path]:
    """Return the listed files and folders that can be read. Others are recorded as unknown objects. `is_related`:
    whether remote content affects the results regardless of its publisher."""
    for item in entries:
        if item.kind != "scalar":
            continue
        target = join(path, item.text)
        remote = "://" in item.text or item.text.startswith(("git@", "github.com/"))
        unknown = partial(Change, line=item.line, names=(item.text,), adds_objects=True)
        if remote:
            unrelated = not is_related and _is_unrelated(item.text, path, context)
            address = remove_fragment(item.text)
            reason = f"the kustomization fetches {address}"
            kustomization.changes.append(unknown(reason, names=(address,), unrelated=unrelated))
        elif not target.exists():
            reason = f"the kustomization lists {item.text}, which does not exist"
            kustomization.changes.append(unknown(reason, lists_missing_path=True))
        elif not is_inside(target, context.root):
            reason = f"the kustomization lists {item.text}, which is outside the folder of auditor.yaml"
            kustomization.changes.append(unknown(reason))
        else:
            yield target


def _entries(node: Node, *keys: str) -> Iterator[Node]:
    """Return the entries of the lists at these keys."""
    return (entry for key in keys for entry in node.children(key))
