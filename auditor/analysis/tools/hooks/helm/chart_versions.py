"""Determine whether the version in Chart.yaml selects an image, as `.Chart.AppVersion` does if no value sets a tag."""

import posixpath
import re
from collections.abc import Iterator

from auditor.analysis.steps.context import JobContext
from auditor.analysis.steps.files import manifests
from auditor.analysis.tools.hooks.helm.chart_values import read_templates
from auditor.readers.text.yaml import parse

MAX_CHARTS = 50
_ACTION = re.compile(r"\{\{([^{}]*)\}\}")
_IMAGE = re.compile(r"\bimage:[\s>|-]*(.*)")
_DEFINITION = re.compile(r'\{\{-?\s*define\s+("[^"]+")')
_ASSIGNMENT = re.compile(r"(\$\w+)\s*:?=([^{}]*)")
_NAME = re.compile(r'\$\w+|"[\w./-]+"')
_VERSION = re.compile(r"\.AppVersion|\.Chart\.Version")
_FALLBACK = re.compile(
    r"\.Values\.([\w.]+)\s*\|\s*default \$?\.Chart\.\w+|default \$?\.Chart\.\w+ \$?\.Values\.([\w.]+)"
)


def selects_image(folder: str, given: set[str], context: JobContext) -> bool:
    """Return whether the version of a chart or of a local dependency can be a part of an image. `given`: the values
    that the release sets. Raises Unreadable or TextError."""
    pending = [(folder, set(given))]
    for path, keys in pending:
        defaults = manifests.flatten(context.workspace.text(f"{path}/values.yaml", {}) or "")
        keys.update(key for key, value in defaults.items() if value not in {"", "null", "~"})
        if len(pending) > MAX_CHARTS or any(
            _uses_version(action, keys) for action in _list_image_actions(read_templates(path, context))
        ):
            return True
        pending.extend(
            (part, {key.removeprefix(f"{name}.") for key in keys if key.startswith((f"{name}.", "global."))})
            for name, part in _list_dependencies(path, context)
        )
    return False


def _uses_version(action: str, keys: set[str]) -> bool:
    """Return whether an action reads the version, except as the default of a value that is set."""
    return bool(_VERSION.search(_FALLBACK.sub(lambda use: "" if (use[1] or use[2]) in keys else use[0], action)))


def _list_image_actions(templates: list[str]) -> set[str]:
    """Return the actions after `image:`, and those of the variables and definitions that they use."""
    named: dict[str, list[str]] = {}
    for text in templates:
        parts = _DEFINITION.split(text)
        for name, body in zip(parts[1::2], parts[2::2], strict=True):
            named.setdefault(name, []).extend(_ACTION.findall(body))
        for name, expression in _ASSIGNMENT.findall(text):
            named.setdefault(name, []).append(expression)
    actions = [action for text in templates for image in _IMAGE.findall(text) for action in _ACTION.findall(image)]
    for action in actions:
        actions.extend(used for name in _NAME.findall(action) for used in named.pop(name, ()))
    return set(actions)


def _list_dependencies(folder: str, context: JobContext) -> Iterator[tuple[str, str]]:
    """Yield the key in the values and the folder of each dependency in the repository."""
    for name in context.workspace.list_folders(f"{folder}/charts") or ():
        yield name, f"{folder}/charts/{name}"
    for document in parse(context.workspace.text(f"{folder}/Chart.yaml", {}) or ""):
        for item in document.children("dependencies"):
            if path := item.text_at("repository").partition("file://")[2]:
                yield item.text_at("alias") or item.text_at("name"), posixpath.normpath(f"{folder}/{path}")
