"""Selects what is kept of the ConfigMaps of admission controllers."""

import json
from typing import Any

from auditor.analysis.kubernetes.values import repeated_keys
from auditor.collectors.kubernetes.connaisseur.engine import FLAGS
from auditor.collectors.kubernetes.live.field_rules import fields, keep, select, withhold
from auditor.readers.text import redact
from auditor.readers.text.yaml import TextError, parse

_KYVERNO = (
    *("defaultRegistry", "enableDefaultRegistryMutation", "matchConditions", "resourceFilters", "webhooks"),
    *("excludeClusterRoles", "excludeGroups", "excludeRoles", "excludeUsernames"),
)
_SETTINGS = frozenset({*_KYVERNO, "no-match-policy", "fail-on-empty-authorities", *FLAGS})
_PUBLIC_KEYS = ("-----BEGIN PUBLIC KEY-----", "-----BEGIN CERTIFICATE-----")
_CONNAISSEUR = fields({"policy": keep, "validators": fields("name type approve trustRoots"), "*": withhold})
_INVALID = "validators: ["
"""Replaces a configuration of Connaisseur that is not valid YAML."""


def select_settings(data: Any) -> dict[str, str]:
    """Return the settings in the `data` of a ConfigMap, and the public keys that a policy can refer to."""
    kept = {}
    for key, text in (data or {}).items():
        if key == "config.yaml":
            kept[key] = _select_connaisseur_configuration(text)
        elif key in _SETTINGS:
            kept[key] = keep(text)
        elif text.lstrip().startswith(_PUBLIC_KEYS):
            kept[key] = redact.remove_secrets(text)
    return kept


def _select_connaisseur_configuration(text: str) -> str:
    """Return a configuration without the logins of validators and the receivers of alerts, but with its defects."""
    try:
        [root] = parse(text)
        configuration = select(root.plain(), _CONNAISSEUR) if root.kind == "map" else None
    except TextError, ValueError:
        configuration = None
    if configuration is None:
        return _INVALID if "validators" in text else ""
    lines = {key: json.dumps(value, default=str) for key, value in configuration.items()}
    if repeated := [json.dumps(key) for key, _, _ in repeated_keys(root)]:  # Connaisseur does not start with them
        lines["alerting"] = "[" + ", ".join(f"{{{key}: 0, {key}: 0}}" for key in repeated) + "]"
    return "".join(f"{json.dumps(key)}: {value}\n" for key, value in lines.items())
