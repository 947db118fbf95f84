"""Compares the fields of a delivery in a file with those in the cluster.

Each value counts, unlike in `matching`: for a chart, `false` is not the same as a missing key. Inline values and the
fields that are not stored can contain secrets, so only their keys are named.
"""

import re
from collections.abc import Iterator, Mapping
from contextlib import suppress
from posixpath import normpath
from typing import Any, NamedTuple

from auditor.analysis.kubernetes.objects import Object
from auditor.analysis.kubernetes.values import is_open
from auditor.collectors.kubernetes.live.delivery_fields import COMPARED
from auditor.collectors.kubernetes.live.field_rules import Rule, select
from auditor.collectors.kubernetes.live.inline_values import InlineValues, Names
from auditor.collectors.kubernetes.synced.other_fields import list_other_fields
from auditor.readers.git.remotes import remote_name
from auditor.readers.text.redact import MARK
from auditor.readers.text.yaml import TextError, parse

Path = tuple[str, ...]
_DEFAULTS = {"targetRevision": "HEAD", "version": "*", "path": ".", "mode": "disabled", "project": "default"}
_SETTINGS = frozenset(
    {
        *("destination", "driftDetection", "ignoreDifferences", "kubeConfig", "path", "project", "prune"),
        *("serviceAccountName", "syncPolicy", "targetNamespace"),
        *("accessFrom", "certSecretRef", "decryption", "deletionPolicy", "dependsOn", "finalizers", "force"),
        *("healthCheckExprs", "healthChecks", "info", "install", "labels", "maxHistory", "persistentClient"),
        *("provider", "proxySecretRef", "reconcileStrategy", "revisionHistoryLimit", "rollback", "secretRef"),
        *("strategy", "test", "uninstall", "upgrade", "wait", "waitStrategy"),
    }
)
"""Keys that decide how and where reviewed content is applied. All others decide what the content is."""
_PARAMETERS = "parameters"
"""The list of Helm's `--set` options. Its entries are compared by their names."""
_IMAGE_PARAMETER = re.compile(r"(?i)(?:image|image\.(?:name|repository)|tag|digest)$")
# upstream: kubernetes-sigs/kustomize api/hasher/hasher.go, since 3.0
_NAME_HASH = re.compile(r"-[245-9bcdfghkmt]{10}")
"""What Kustomize appends to the name of a generated ConfigMap or Secret."""
_REFERENCES = frozenset({"certSecretRef", "proxySecretRef", "secretRef", "substituteFrom", "valuesFrom"})
_NAMED_LEVELS = 3
"""Number of keys that a finding names inside of inline values."""


class Differing(NamedTuple):
    """A field that differs."""

    path: Path
    inner: Path = ()
    """The keys inside of inline values."""
    is_inline: bool = False

    @property
    def changes_content(self) -> bool:
        return _SETTINGS.isdisjoint(self.path)

    @property
    def sets_image(self) -> bool:
        """Return whether it is an override that an updater or `argocd app set` writes for an image."""
        is_parameter = _PARAMETERS in self.path[-2:-1] and _IMAGE_PARAMETER.search(self.path[-1]) is not None
        return is_parameter or "images" in self.path


def list_differences(written: Object, live: Object, inline_values: InlineValues) -> list[Differing] | None:
    """Return the fields that differ, None if the inline values are unknown. Raises TextError."""
    rule, data = COMPARED[live.group, live.kind], written.node.plain()
    expected, found = (dict(_flatten_settings(select(each, rule), ())) for each in (data, live.node.plain()))
    differing = [
        Differing(path, is_inline=MARK in (expected.get(path), found.get(path)))
        for path in {**expected, **found}
        if not _is_rendered_as(expected.get(path, ""), found.get(path, ""), path, written)
    ]
    hidden = [path for path, value in expected.items() if value == found.get(path) and value.endswith(MARK)]

    def find_names(spec: Any) -> Names:
        names = [
            [*path, *keys]
            for path in hidden
            for keys in _compare_values(_get(data, path), _get({"spec": spec}, path), path, written)
        ]
        return names + _compare_other_fields(data.get("spec"), spec, rule["spec"], written)

    names = inline_values.compare(live, written, find_names)
    if names is None:  # a recording of an earlier release, or of other files
        return None if hidden else differing
    for name in map(tuple, names):
        path = next((each for each in hidden if name[: len(each)] == each), name)
        differing.append(Differing(path, name[len(path) :], is_inline=True))
    return differing


def _compare_other_fields(written: Any, live: Any, rule: Rule, obj: Object) -> Names:
    """Return the fields that differ between two versions of a `spec`, except those that a rule keeps."""
    expected, found = (dict(list_other_fields(each, rule, ("spec",))) for each in (written, live))
    paths = {**expected, **found}
    return [list(path) for path in paths if _compare_values(expected.get(path), found.get(path), path, obj)]


def _is_rendered_as(expected: str, found: str, path: Path, written: Object) -> bool:
    return expected == found or _has_name_hash(expected, found, path) or _has_variable(expected, written)


def _has_name_hash(expected: str, found: str, path: Path) -> bool:
    """Return whether a reference has the name that Kustomize has given to a generated ConfigMap or Secret."""
    is_reference = path[-1:] == ("name",) and not _REFERENCES.isdisjoint(path)
    return is_reference and found.startswith(expected) and bool(_NAME_HASH.fullmatch(found.removeprefix(expected)))


def _has_variable(value: str, written: Object) -> bool:
    """Return whether Flux replaces a part of a value. The cluster keeps the expressions of an ApplicationSet."""
    return "${" in value or "$$" in value or (written.kind != "ApplicationSet" and is_open(value))


def _flatten_settings(value: Any, path: Path) -> Iterator[tuple[Path, str]]:
    """Yield each single value that differs from its default."""
    key = path[-1] if path else ""
    if isinstance(value, Mapping):
        if key == "automated":
            value = {**value, "enabled": value.get("enabled") is not False}
        for name, inner in value.items():
            yield from _flatten_settings(inner, (*path, str(name)))
    elif key == _PARAMETERS and isinstance(value, list):
        yield from (((*path, name), MARK) for name in _name_parameters(value))
    elif isinstance(value, list):
        for number, inner in enumerate(value):
            yield from _flatten_settings(inner, (*path, str(number)))
    elif value and (text := _normalize(key, str(value))) != _DEFAULTS.get(key):
        yield path, text


def _name_parameters(entries: list[Any]) -> dict[str, Any]:
    return {str(each.get("name")): each.get("value") for each in entries if isinstance(each, Mapping)}


def _normalize(key: str, text: str) -> str:
    if key in {"repoURL", "url"} and not text.endswith(MARK):
        return remote_name(text).lower() or text.rstrip("/")
    if key == "targetRevision":
        return text.removeprefix("refs/heads/").removeprefix("refs/tags/")
    return normpath(text.lstrip("/")) if key == "path" else text


def _compare_values(written: Any, live: Any, path: Path, obj: Object) -> list[Path]:
    """Return the keys that differ between two values at a path."""
    expected, found = (dict(_flatten_values(each, ())) for each in (written, live))
    renamed = [it for it in expected if _has_name_hash(expected[it], found.get(it, ""), (*path, *it))]
    found |= {keys: expected[keys] for keys in renamed}
    unset = "" if obj.kind == "ApplicationSet" else None  # its controller adds an empty template to each generator
    differing = (keys for keys in {**expected, **found} if expected.get(keys, unset) != found.get(keys, unset))
    variables = {keys for keys, value in expected.items() if _has_variable(value, obj)}
    variables.update(keys[:level] for keys in expected for level, key in enumerate(keys) if "${" in key)
    # A variable can also stand for a whole mapping, or for any of its keys.
    certain = (keys for keys in differing if variables.isdisjoint(keys[:end] for end in range(len(keys) + 1)))
    return list(dict.fromkeys(keys[:_NAMED_LEVELS] for keys in certain))


def _get(value: Any, path: Path) -> Any:
    for key in path:
        value = value[int(key)] if isinstance(value, list) else value[key]
        value = _name_parameters(value) if key == _PARAMETERS and isinstance(value, list) else value
    if isinstance(value, str) and path[-1] == "values":  # YAML in a string
        with suppress(TextError, IndexError):
            return parse(value)[0].plain()
    return value


def _flatten_values(value: Any, keys: Path) -> Iterator[tuple[Path, str]]:
    if isinstance(value, Mapping):
        for name, inner in value.items():
            if (name, inner) != ("optional", False):  # the API server adds this default
                yield from _flatten_values(inner, (*keys, str(name)))
    elif isinstance(value, list):
        for number, inner in enumerate(value):
            yield from _flatten_values(inner, (*keys, str(number)))
    elif value is not None:
        yield keys, str(int(value) if isinstance(value, float) and value.is_integer() else value).strip()
