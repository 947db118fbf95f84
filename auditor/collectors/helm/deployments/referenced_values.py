"""Add the values that a HelmRelease takes from ConfigMaps and Secrets (`valuesFrom`) to its deployment."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from pathlib import Path

from msgspec.structs import replace

from auditor.collectors.helm.defaults import folder_names, is_production_name
from auditor.collectors.helm.deployments.deliveries import Delivery
from auditor.collectors.helm.deployments.gitops import layer_settings
from auditor.collectors.helm.value_entries import MAX_VALUES_SIZE, REFERENCED, UNREAD_VALUES
from auditor.readers.text import files, redact
from auditor.readers.text.node_builder import build_node
from auditor.readers.text.yaml import Node, TextError, decode, parse

_RANDOM_TEXT = "q7Zk2Lw9Xv4T"
"""Stands for an unknown value, so that its key decides whether it is a credential."""


def add_referenced_values(delivery: Delivery, manifests: Mapping[Path, bytes], root: Path) -> Delivery:
    """Return a deployment with the values of its ConfigMaps. Secrets are not read, because `auditor init` copies values.
    They make the values unknown, unless they supply a single credential."""
    before: dict[str, str] = {}
    after: dict[str, str] = {}
    unread = []
    for reference in delivery.references:
        kind, name, target = (reference.text_at(key) for key in ("kind", "name", "targetPath"))
        if target and redact.is_secret_setting(target, _RANDOM_TEXT):
            continue
        settings = _read_settings(reference, manifests, root) if kind == "ConfigMap" else None
        if settings is None:
            unread.append(f"{UNREAD_VALUES}{kind} {name}{REFERENCED}")
        else:
            (after if target else before).update(settings)  # only `targetPath` replaces inline values
    return replace(delivery, values=[*delivery.values, *unread], settings=before | delivery.settings | after)


def _read_settings(reference: Node, manifests: Mapping[Path, bytes], root: Path) -> dict[str, str] | None:
    """Return the values of a ConfigMap. Return None unless all its definitions for production agree."""
    name = reference.text_at("name").encode()
    try:
        texts = {
            text
            for path, data in manifests.items()
            if name in data and is_production_name(folder_names(path.parent, root)) is not False
            for document in parse(data)
            for text in _find_texts(reference, document, path.parent, root)
        }
        if len(texts) != 1 or (text := texts.pop()) is None:
            return None
        if target := reference.text_at("targetPath"):
            return dict(layer_settings("set", build_node({"name": target, "value": text.strip()}, reference), {}))
        return {key: value for node in parse(text)[:1] for key, value in layer_settings("values", node, {})}
    except (files.Unreadable, TextError):
        return None


def _find_texts(reference: Node, document: Node, folder: Path, root: Path) -> Iterator[str | None]:
    """Yield the texts that a ConfigMap or a kustomization defines for a reference, None for an unknown one."""
    name, key = reference.text_at("name"), reference.text_at("valuesKey") or "values.yaml"
    is_named = (document.text_at("kind"), document.text_at("metadata", "name")) == ("ConfigMap", name)
    is_visible = len({document.text_at("metadata", "namespace"), reference.text_at("namespace")} - {""}) < 2
    if is_named and is_visible and (value := document.get("data", key)) is not None:
        yield None if document.get("sops") else value.text
    for entry in document.children("configMapGenerator"):
        if entry.text_at("name") == name:
            yield from (text.partition("=")[2] for text in entry.texts_at("literals") if text.startswith(f"{key}="))
            for file in entry.texts_at("files"):
                alias, _, path = file.rpartition("=")
                if (alias or Path(path).name) == key:
                    yield decode(files.read(folder / path, root=root, limit=MAX_VALUES_SIZE))
            if entry.get("envs"):
                yield None
    for field in ("patches", "patchesJson6902", "patchesStrategicMerge", "replacements"):
        for entry in (*document.children(field), *document.children("spec", field)):
            if "ConfigMap" in (text := repr(entry.plain())) and name in text:
                yield None
