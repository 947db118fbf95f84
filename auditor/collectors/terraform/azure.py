"""Find federated credentials of Azure applications and managed identities."""

import re
from collections.abc import Iterator
from typing import Any

from auditor.collectors.terraform.claims import unknown_value
from auditor.collectors.terraform.formulas import Formula, all_of, term, wildcard_term
from auditor.collectors.terraform.instances import list_instances
from auditor.collectors.terraform.modules import Folder, Resource
from auditor.collectors.terraform.trust import Trust
from auditor.collectors.terraform.values import (
    Unknown,
    Values,
    as_unknown,
    has_placeholder,
    remove_placeholders,
    to_outline,
    to_text,
)
from auditor.model.place import At

TYPES = frozenset(
    [
        "azuread_application_federated_identity_credential",
        "azurerm_federated_identity_credential",
        "azuread_application_flexible_federated_identity_credential",
    ]
)
MAX_LENGTH = 4096
# claims['sub'] eq 'value', joined by `and`; `matches` takes the wildcards * and ?
_PART = re.compile(
    r"\s*claims\[(?:'([^'\]]{1,100})'|\"([^\"\]]{1,100})\")\]\s+(eq|matches)\s+'([^']{0,1000})'\s*(and\b|$)",
    re.IGNORECASE,
)


def find_trusts(folder: Folder) -> Iterator[Trust]:
    """Yield one trust for each federated credential."""
    values = Values(folder)
    for resource in list_instances(folder):
        if resource.type in TYPES and not resource.data:
            issuer = values.attribute(resource.body, "issuer")
            if not isinstance(issuer, (str, Unknown)) or "${" in to_text(issuer):
                kubernetes = any(name in to_text(issuer) for name in ("azurerm_kubernetes_cluster", "azuread_"))
                issuer = "https://oic.prod-aks.azure.com" if kubernetes else as_unknown(issuer, "its value")
            yield Trust("azure", resource, issuer, _read_condition(resource, values))


def _read_condition(resource: Resource, values: Values) -> Formula | Unknown:
    expression = next(
        (name for name in ("claims_matching_expression", "subject") if name in resource.body.attributes), ""
    )
    if not expression:
        return Unknown("there is neither a subject nor an expression")
    argument = resource.body.attributes[expression]
    at = resource.at(argument.line, argument.column)
    result: Any = values.evaluate(argument)
    value = to_outline(result)
    if not remove_placeholders(value):
        return result if isinstance(result, Unknown) else Unknown("its value is known only when Terraform runs")
    if expression == "subject":
        return term("sub", "equals", (value,), at)
    return _convert_expression(value, at)


def _convert_expression(value: str, at: At) -> Formula | Unknown:
    """Convert a flexible expression, such as `claims['sub'] eq 'value'`, into a formula."""
    if len(value) > MAX_LENGTH:
        return Unknown(f"the expression is longer than {MAX_LENGTH} characters")
    parts, pos = [], 0
    while pos < len(value):
        match = _PART.match(value, pos)
        if match is None:
            return Unknown("the expression has an unsupported format")
        exact = match[3].lower() == "eq" or not ("*" in match[4] or "?" in match[4])
        if exact and match[3].lower() != "eq" and has_placeholder(match[4]):  # the unknown part can contain a wildcard
            return unknown_value(match[1] or match[2], match[4])
        claim, values, starts = match[1] or match[2], (match[4],), (re.split(r"[*?]", match[4])[0],)
        parts.append(term(claim, "equals", values, at) if exact else wildcard_term(claim, values, at, starts))
        pos = match.end()
    return all_of(*parts)
