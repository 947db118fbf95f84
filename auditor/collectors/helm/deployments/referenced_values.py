"""Add the values that a HelmRelease takes from ConfigMaps and Secrets (`valuesFrom`) to its deployment."""

from collections.abc import Iterator, Mapping
from pathlib import Path

from msgspec.structs import replace

from auditor.collectors.helm.defaults import folder_names, is_production_name
from auditor.collectors.helm.deployments.deliveries import Delivery
from auditor.collectors.helm.deployments.layers import build_inline, read_parameters
from auditor.collectors.helm.value_entries import MAX_VALUES_SIZE, REFERENCED, UNREAD_VALUES
from auditor.model.installation import InlineValues, Layer
from auditor.readers.text import files, redact
from auditor.readers.text.node_builder import build_node
from auditor.readers.text.yaml import Node, TextError, decode, parse

_RANDOM_TEXT = "q7Zk2Lw9Xv4T"
"""Stands for an unknown value, so that its key decides whether it is a credential."""


def add_referenced_values(delivery: Delivery, manifests: Mapping[Path, bytes], root: Path) -> Delivery:
    """Return a deployment with the values of its ConfigMaps. Secrets are not read. They make the values unknown, unless
    they supply a single credential."""
    documents: list[Layer] = []
    parameters: list[Node] = []
    for reference in delivery.references:
        kind, name, target = (reference.text_at(key) for key in ("kind", "name", "targetPath"))
        if target and redact.is_secret_setting(target, _RANDOM_TEXT):
            continue
        unread = f"{UNREAD_VALUES}{kind} {name}{REFERENCED}"
        text = _read_text(reference, manifests, root) if kind == "ConfigMap" else None
        if text is None:
            documents.append(unread)
        elif target:
            parameters.append(build_node({"name": target, "value": text.strip()}, reference))
        else:
            try:
                documents += build_inline("text", build_node(text, reference))
            except TextError:
                documents.append(unread)
    # Flux merges the values files, then `valuesFrom`, then `values`. References with `targetPath` come last.
    inline = [layer for layer in delivery.values if isinstance(layer, InlineValues)]
    texts, settings = read_parameters(parameters)
    return replace(delivery, values=[*delivery.files, *documents, *inline, *texts], set=delivery.set | settings)


def _read_text(reference: Node, manifests: Mapping[Path, bytes], root: Path) -> str | None:
    """Return the text in a ConfigMap. Return None unless all its definitions for production agree."""
    name = reference.text_at("name").encode()
    try:
        texts = {
            text
            for path, data in manifests.items()
            if name in data and is_production_name(folder_names(path.parent, root)) is not False
            for document in parse(data)
            for text in _find_texts(reference, document, path.parent, root)
        }
    except files.Unreadable, TextError:
        return None
    return texts.pop() if len(texts) == 1 else None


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
