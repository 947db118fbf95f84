"""Generates the relevant objects that the charts of admission controllers create from their values."""

import json
import re
from collections.abc import Callable, Iterator, Mapping
from typing import Any

import msgspec

from auditor.analysis.kubernetes.objects import VALUES
from auditor.analysis.kubernetes.releases import Release
from auditor.analysis.vocabulary.controllers import CONNAISSEUR, KYVERNO, POLICY_CONTROLLER
from auditor.readers.text.node_builder import build_node, merge_values
from auditor.readers.text.yaml import Node

_VERSION = re.compile(r"^[v=~ ]{0,3}([0-9]{1,3})\.([0-9]{1,3})(?:\.|$)")
_TEMPLATE = re.compile(r"\{\{[^{}]{0,300}\}\}")
_JOINED = ("excludeGroups", "excludeUsernames", "excludeRoles", "excludeClusterRoles")
_FALSE = {"", "false", "0", "null", "~"}
_DECIDING: dict[str, tuple[tuple[str, ...], ...]] = {
    KYVERNO: (
        *(("config", key) for key in ("name", "resourceFilters", "resourceFiltersInclude", "resourceFiltersExclude")),
        *(("config", key) for key in ("resourceFiltersIncludeNamespaces", "webhooks", "matchConditions", *_JOINED)),
        *(("config", key) for key in ("defaultRegistry", "enableDefaultRegistryMutation")),
    ),
    POLICY_CONTROLLER: (
        *(("webhook", key) for key in ("configData", "namespaceSelector", "failurePolicy")),
        ("cosign", "webhookName"),
    ),
    CONNAISSEUR: (("application",), ("kubernetes", "webhook")),
}
"""Admission controller -> values that must be completely known. If a part is unknown, the result is unknown."""
_SWITCHES = (
    *(
        (*feature, name)
        for feature in (("features",), ("admissionController", "featuresOverride"))
        for name in ("policyExceptions", "forceFailurePolicyIgnore")
    ),
    ("admissionController", "container", "extraArgs"),
    ("admissionController", "container", "image"),
    ("extraArgs",),
    ("image",),
)
"""Mappings in Kyverno's values whose entries can be unknown independently."""
_FILLED = re.compile(r"\$[({]|\{\{(?!-? *include)")
"""Matches placeholders that are replaced before the chart reads a value. `include` belongs to the chart."""
Parts = Iterator[dict[str, Any]]


def chart_objects(engine: str, release: Release, values: Node, *, complete: bool) -> Parts:
    """Return the objects that a chart creates, as data.

    `complete`: whether all values are known. Missing values then have the defaults of the chart. Otherwise only objects
    for known values are returned.
    """
    yield from _MAKERS[engine](release, values, complete)


def known_values(engine: str, values: Node) -> Node:
    """Return the values without those that are partly unknown and affect more than one setting. Returns the same node
    if there are none."""
    for path in (*_DECIDING[engine], *(_SWITCHES if engine == KYVERNO else ())):
        for depth in range(1, len(path) + 1):
            value = values.get(*path[:depth])
            if value is not None and _is_filled(value, deep=depth == len(path) and path in _DECIDING[engine]):
                values = _remove_path(values, path[:depth])
                break
    return values


def _is_filled(node: Node, *, deep: bool) -> bool:
    inner = (*node.children(), *(value for _, value in node.pairs())) if deep else ()
    return (node.kind == "scalar" and _FILLED.search(node.text) is not None) or any(
        _is_filled(child, deep=True) for child in inner
    )


def _remove_path(node: Node, path: tuple[str, ...]) -> Node:
    entries = dict(node.pairs())
    if len(path) == 1:
        del entries[path[0]]
    else:
        entries[path[0]] = _remove_path(entries[path[0]], path[1:])
    return msgspec.structs.replace(node, entries=entries)


def _metadata(release: Release, name: str) -> dict[str, str]:
    return {"name": name, "namespace": release.namespace}


# upstream: kyverno/kyverno charts/kyverno/templates/admission-controller/deployment.yaml, since 1.10
def _kyverno(release: Release, values: Node, complete: bool) -> Parts:
    features = merge_values(values.get("features"), values.get("admissionController", "featuresOverride"))
    flags = {
        "enablePolicyException": ("policyExceptions", "enabled"),
        "exceptionNamespace": ("policyExceptions", "namespace"),
        "forceFailurePolicyIgnore": ("forceFailurePolicyIgnore", "enabled"),
    }
    settings = ((flag, features.get(*path) if features is not None else None) for flag, path in flags.items())
    arguments = [
        build_node(f"--{flag}={setting.text}", setting)
        for flag, setting in settings
        if setting is not None and setting.text and not setting.is_null
    ]
    extra = values.get("admissionController", "container", "extraArgs") or values.get("extraArgs")
    for name, value in extra.pairs() if extra is not None else ():
        if value.text not in _FALSE or value.quoted:
            arguments.append(build_node(f"--{name}={value.text}", value))
    arguments += extra.children() if extra is not None else ()  # before 1.10
    name = (
        values.text_at("config", "name")
        or values.text_at("fullnameOverride")
        or (KYVERNO if KYVERNO in release.name else f"{release.name}-{KYVERNO}")
    )
    tag = values.get("admissionController", "container", "image", "tag") or values.get("image", "tag")
    default_version = _application(release.version) if complete else ""
    container = {
        "name": KYVERNO,
        "image": f"{KYVERNO}/{KYVERNO}:{(tag.text if tag is not None else '') or default_version}",
        "env": [{"name": "INIT_CONFIG", "value": name}],
        "args": arguments,
    }
    yield _build_deployment(release, "kyverno-admission-controller", container)
    data = dict(_settings(values.get("config"), release))
    if data and values.text_at("config", "create") != "false":
        yield {"apiVersion": "v1", "kind": "ConfigMap", "metadata": _metadata(release, name), "data": data}


def _application(chart: str) -> str:
    """Return the minor version of Kyverno that a version of the chart installs, "" if unknown."""
    match = _VERSION.match(chart)
    # upstream: kyverno/kyverno charts/kyverno/Chart.yaml, since 1.7
    ahead = {"2": 2, "3": 10}.get(match[1]) if match else None
    return f"v1.{int(match[2]) + ahead}" if match and ahead is not None else ""


# upstream: kyverno/kyverno charts/kyverno/templates/config/configmap.yaml, since 1.10
def _build_deployment(release: Release, name: str, container: Mapping[str, object]) -> dict[str, object]:
    spec = {"template": {"spec": {"containers": [container]}}}
    return {"apiVersion": "apps/v1", "kind": "Deployment", "metadata": _metadata(release, name), "spec": spec}


def _settings(config: Node | None, release: Release) -> Iterator[tuple[str, Node]]:
    if config is None:
        return
    for key in ("defaultRegistry", "enableDefaultRegistryMutation"):
        if (setting := config.get(key)) is not None and setting.text:
            yield key, setting
    for key in _JOINED:
        if (setting := config.get(key)) is not None and (setting.items or setting.text):
            yield key, build_node(",".join(item.text for item in setting.children()) or setting.text, setting)
    filters = [item.text for key in ("resourceFilters", "resourceFiltersInclude") for item in config.children(key)]
    excluded = {item.text for item in config.children("resourceFiltersExclude")}
    active = [_TEMPLATE.sub(release.namespace or KYVERNO, text) for text in filters if text not in excluded]
    active += [f"[*/*,{namespace.text},*]" for namespace in config.children("resourceFiltersIncludeNamespaces")]
    if active:
        yield "resourceFilters", build_node(" ".join(active), config.get("resourceFilters") or config)
    for key in ("webhooks", "matchConditions"):
        if (setting := config.get(key)) is not None and (setting.entries or setting.items):
            yield key, build_node(json.dumps(setting.plain()), setting)


# upstream: sigstore/helm-charts charts/policy-controller/templates/webhook, up to 0.10
def _policy_controller(release: Release, values: Node, complete: bool) -> Parts:
    name = values.text_at("cosign", "webhookName") or "policy.sigstore.dev"
    if complete:
        image = f"ghcr.io/sigstore/{POLICY_CONTROLLER}/{POLICY_CONTROLLER}"
        container = {"name": "webhook", "image": image, "args": [f"-webhook-name={name}"]}
        yield _build_deployment(release, "policy-controller-webhook", container)
        webhook = {
            "name": name,
            "failurePolicy": values.get("webhook", "failurePolicy") or "Fail",
            "namespaceSelector": values.get("webhook", "namespaceSelector")
            or {"matchExpressions": [{"key": "policy.sigstore.dev/include", "operator": "In", "values": ["true"]}]},
            "timeoutSeconds": values.get("cosign", "webhookTimeoutSeconds", "validating"),
        }
        yield {
            "apiVersion": "admissionregistration.k8s.io/v1",
            "kind": "ValidatingWebhookConfiguration",
            "metadata": {"name": name},
            "webhooks": [webhook],
        }
    data = values.get("webhook", "configData")
    if complete or (data is not None and data.get("no-match-policy") is not None):
        yield {
            "apiVersion": "v1",
            "kind": "ConfigMap",
            "metadata": _metadata(release, "config-policy-controller"),
            "data": data if data is not None and data.entries else {},
        }


def _connaisseur(_release: Release, values: Node, _whole: bool) -> Parts:
    """Return the values unchanged. They have the same structure as Connaisseur's ConfigMap."""
    if values.get("application", "validators") is not None or values.get("application", "policy") is not None:
        yield {"kind": VALUES, "values": values}


_MAKERS: dict[str, Callable[[Release, Node, bool], Parts]] = {
    KYVERNO: _kyverno,
    POLICY_CONTROLLER: _policy_controller,
    CONNAISSEUR: _connaisseur,
}
