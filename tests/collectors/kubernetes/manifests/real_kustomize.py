"""Compare the objects that `auditor` builds from a kustomization with the output of `kustomize build`."""

import subprocess
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import yaml

from auditor.analysis.kubernetes.objects import Object
from auditor.collectors.kubernetes.manifests.kustomize.building import kustomization_of
from auditor.collectors.kubernetes.manifests.reading import read_manifests
from auditor.collectors.kubernetes.manifests.relevance import RELEVANT
from auditor.collectors.kubernetes.resources import RBAC
from auditor.evidence.context import CollectContext
from auditor.model.configuration import Production, Scope
from tests import auditing, real

Data = dict[str, Any]
REJECTED = "kustomize rejects the kustomization"
_ABSENT = "nothing"
_LISTS = ("resources", "bases", "components", "generators", "transformers", "validators", "crds", "configurations")


def is_local(folder: Path, seen: frozenset[Path] = frozenset()) -> bool:
    """Return whether kustomize can build a folder without a download: everything that it lists exists, and neither a
    kustomization nor the configuration of a plugin contains an address."""
    path = kustomization_of(folder)
    if path is None or folder in seen:
        return True
    if _has_address(path):
        return False
    try:
        content = yaml.load(path.read_bytes(), yaml.CSafeLoader)
    except yaml.YAMLError:
        return True
    listed = [(key, (folder / name).resolve()) for key in _LISTS for name in (content or {}).get(key) or ()]
    return all(
        is_local(entry, seen | {folder})
        if entry.is_dir()
        else entry.is_file() and (key == "resources" or not _has_address(entry))
        for key, entry in listed
    )


def _has_address(path: Path) -> bool:
    return any(mark in path.read_bytes() for mark in (b"://", b"git@", b"github.com", b"helmChart"))


def build(folder: Path) -> list[Data] | None:
    """Return the objects that kustomize builds, None if it rejects the kustomization. As in Flux, a kustomization
    may list files outside of its folder."""
    assert is_local(folder), f"{folder} lists something that kustomize would download."
    command = [real.tool("kustomize"), "build", "--load-restrictor=LoadRestrictionsNone", folder]
    run = subprocess.run(command, env={}, capture_output=True, timeout=60, check=False)
    return list(yaml.load_all(run.stdout, yaml.CSafeLoader)) if run.returncode == 0 else None


def compare(root: Path, folder: Path) -> tuple[list[str], bool]:
    """Return the differences for a folder, and whether `auditor` reports something as unknown. An unknown object is
    not a difference."""
    built = build(folder)
    path = kustomization_of(folder).relative_to(root)
    scope = Scope(organization="my-org", production=Production(environments=list(path.parent.parts)))
    found = read_manifests([str(path)], CollectContext(root, auditing.AS_OF, scope))
    ours = _evaluated([_plain(obj) for obj in found.objects if not obj.altered])
    is_unknown = bool(found.unread or found.unlisted or found.uncertain_rights)
    if built is None:
        return ([REJECTED] if ours and not is_unknown else []), is_unknown
    return sorted(_object_differences(ours, _evaluated(built), is_unknown=is_unknown)), is_unknown


def _object_differences(ours: list[Data], theirs: list[Data], *, is_unknown: bool) -> Iterator[str]:
    for obj in ours:
        same = [other for other in theirs if _name(other) == _name(obj)]
        if not same:
            yield f"{_name(obj)}: kustomize does not build it"
            continue
        closest = min(same, key=lambda other: len([*_differences(obj, other, "")]))
        theirs.remove(closest)
        yield from _differences(obj, closest, _name(obj))
    if not is_unknown:
        yield from (f"{_name(obj)}: only kustomize builds it" for obj in theirs)


def _plain(obj: Object) -> Data:
    """Return an object as data. Its new namespace is not in its node."""
    data = obj.node.plain()
    return data | {"metadata": data.get("metadata", {}) | ({"namespace": obj.namespace} if obj.namespace else {})}


def _evaluated(objects: list[Data]) -> list[Data]:
    """Return the objects that controls evaluate. Remove the namespace that kustomize gives to cluster-scoped custom
    resources, as the API server does."""
    for obj in objects:
        if obj.get("kind", "").startswith("Cluster"):
            obj["metadata"].pop("namespace", None)
    return [obj for obj in objects if obj.get("kind") in RELEVANT or obj.get("apiVersion", "").startswith(RBAC)]


def _name(obj: Data) -> str:
    return f"{obj['kind']}/{obj['metadata'].get('name')}"


def _differences(ours: Any, theirs: Any, path: str) -> Iterator[str]:
    """Yield each value that differs. An absent mapping equals an empty one."""
    if all(isinstance(value, dict) or value is _ABSENT for value in (ours, theirs)):
        ours, theirs = ({} if value is _ABSENT else value for value in (ours, theirs))
        for key in ours | theirs:
            yield from _differences(ours.get(key, _ABSENT), theirs.get(key, _ABSENT), f"{path}.{key}")
    elif isinstance(ours, list) and isinstance(theirs, list) and len(ours) == len(theirs):
        if ours != theirs and all(item in theirs for item in ours) and all(item in ours for item in theirs):
            yield f"{path}: another order"
            return
        for index, pair in enumerate(zip(ours, theirs, strict=True)):
            yield from _differences(*pair, f"{path}[{index}]")
    elif ours != theirs:
        yield f"{path}: {ours} instead of {theirs}"
