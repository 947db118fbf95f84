"""Translate the inputs of GitHub actions that deploy a chart with `value-files` to the arguments of `helm`."""

from __future__ import annotations

from auditor.analysis.kubernetes.names import nodes
from auditor.collectors.helm.deployments.gitops import flatten_settings
from auditor.readers.text.yaml import Node, TextError, parse

_HARMLESS = frozenset({"helm", "token", "timeout", "atomic"})
"""Inputs that change no values."""
_READ = frozenset({"chart", "release", "namespace", "value-files", "values"})


def find_action_arguments(data: bytes) -> dict[str, list[list[str]]]:
    """Return the arguments of each step whose values are all known, by the path of its chart as written."""
    arguments: dict[str, list[list[str]]] = {}
    try:
        documents = parse(data) if b"value-files" in data else []
    except TextError:
        return arguments
    for step in (node for document in documents for node in nodes(document)):
        inputs = step.get("with")
        if inputs is None or not {key for key, _ in inputs.pairs()} <= _READ | _HARMLESS:
            continue
        names, settings = _files(inputs), _settings(inputs)
        if names and settings is not None:
            chart = inputs.text_at("chart")
            options = ["--namespace", inputs.text_at("namespace"), *(word for name in names for word in ("-f", name))]
            options += [word for setting in settings for word in ("--set", setting)]
            arguments.setdefault(chart, []).append(["upgrade", inputs.text_at("release") or "$", chart, *options])
    return arguments


def _settings(inputs: Node) -> list[str] | None:
    """Return the input `values` as `KEY=VALUE`, None if it has expressions or is not a mapping in YAML or JSON."""
    values = inputs.text_at("values")
    try:
        documents = parse(values)
        if "$" in values or "," in "".join(node.text for document in documents for node in nodes(document)):
            return None
        if any(document.entries is None for document in documents):
            return None
        return [f"{key}={value}" for document in documents for key, value in flatten_settings(document.plain(), "")]
    except TextError:
        return None


def _files(inputs: Node) -> list[str]:
    """Return `value-files`, which is one path or a JSON list. Return none if an expression sets it."""
    value = inputs.text_at("value-files").strip()
    if "${{" in value or not value:
        return []
    try:
        return [item.text for item in parse(value)[0].children()] if value.startswith("[") else [value]
    except TextError:
        return []
