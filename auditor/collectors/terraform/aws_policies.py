"""Read the statements of AWS policies from JSON, objects and data sources."""

import re
from typing import Any

from auditor.collectors.terraform.instances import expand_dynamic_blocks, instances_by_key
from auditor.collectors.terraform.modules import Folder, Resource
from auditor.collectors.terraform.values import (
    Ref,
    Unknown,
    Values,
    is_dynamic,
    nested_bodies,
    parse_json,
    to_outline,
    to_text,
)
from auditor.model.place import At
from auditor.readers.text.hcl.tree import Body

_CLAIM = re.compile(r"\}:\w+$")
"""The end of a condition key whose issuer is unknown."""
DOCUMENT = "data.aws_iam_policy_document"
MAX_DEPTH = 5
Statements = list[dict[str, Any]]


def read_statements(
    value: Any, folder: Folder, values: Values, at: At, depth: int = 0
) -> tuple[Statements | Unknown, At]:
    """Return the statements of a policy, and their location."""
    if isinstance(value, Ref) and value.address.startswith(DOCUMENT + "."):
        document = folder.resources.get(value.address)
        if document is not None and document.repeated:
            instances = instances_by_key(document, folder)
            document = (
                next(iter(instances.values())) if len(instances) == 1 else instances.get(value.attribute, document)
            )
        if document is None or depth > MAX_DEPTH:
            return Unknown(f"{value.address} is not defined in these files"), at
        return _read_document(document, folder, values, depth), document.at(document.body.line, document.body.column)
    if isinstance(value, str):
        value = parse_json(value)
    if isinstance(value, dict):
        entries = as_list(value.get("Statement", []))
        unknown = next((entry for entry in entries if isinstance(entry, Unknown)), None)
        return unknown or [entry for entry in entries if isinstance(entry, dict)], at
    return value if isinstance(value, Unknown) else Unknown("the policy is known only when Terraform runs"), at


def as_list(value: Any) -> list[Any]:
    """Return a value as a list, because AWS allows a single value instead of a list.

    For a list of unknown length, return its known elements.
    """
    if isinstance(value, Unknown) and value.each:
        return list(value.each)
    return value if isinstance(value, list) else [] if value is None else [value]


def _read_document(document: Resource, folder: Folder, values: Values, depth: int) -> Statements | Unknown:
    """Return the statements of a policy document: from its sources, its own, and from overrides.

    A statement replaces an earlier one with the same `sid`.
    """
    body = expand_dynamic_blocks(document.body, values)
    open_ = [
        block.body
        for added in body.blocks
        if added.type == "dynamic" and added.labels == ["statement"]
        for block in added.body.blocks
    ]
    if "for_each" in document.body.attributes or not all(_names_accounts(added, values) for added in open_):
        return Unknown(f"{document.address} is generated when Terraform runs")
    result: Statements = []
    for name in ("source_json", "source_policy_documents", "", "override_json", "override_policy_documents"):
        parts = as_list(values.attribute(body, name)) if name else [None]
        for part in parts:
            if part is None:
                added = _read_own_statements(document, body, values)
            else:
                added = read_statements(part, folder, values, document.at(body.line, body.column), depth + 1)[0]
            if isinstance(added, Unknown):
                return added
            sids = {to_text(entry.get("Sid")) for entry in added} - {""}
            result = [entry for entry in result if to_text(entry.get("Sid")) not in sids] + added
    return result


def _names_accounts(statement: Body, values: Values) -> bool:
    """Return whether a statement applies only to certain accounts or services, and so neither to tokens nor to
    everyone."""
    principals = [
        (values.attribute(block, "type"), as_list(values.attribute(block, "identifiers")))
        for block in nested_bodies(statement, "principals")
    ]
    is_complete = "sid" not in statement.attributes and not is_dynamic(statement, "principals")
    return (
        is_complete
        and bool(principals)
        and all(to_text(kind) in {"AWS", "Service"} and "*" not in identifiers for kind, identifiers in principals)
    )


def _read_own_statements(document: Resource, body: Body, values: Values) -> Statements | Unknown:
    statements = []
    for block in nested_bodies(body, "statement"):
        if any(is_dynamic(block, name) for name in ("condition", "principals")):
            return Unknown(f"it is in a dynamic block of {document.address}")
        principals: dict[str, list[Any]] = {}
        for principal in nested_bodies(block, "principals"):
            principals.setdefault(to_text(values.attribute(principal, "type")), []).extend(
                as_list(values.attribute(principal, "identifiers"))
            )
        conditions = _read_conditions(block, values)
        if isinstance(conditions, Unknown):
            return conditions
        keys = {"Sid": "sid", "Action": "actions", "NotAction": "not_actions", "Resource": "resources"}
        statement = {key: value for key, name in keys.items() if (value := values.attribute(block, name)) is not None}
        effect = values.attribute(block, "effect") or "Allow"
        statements.append({"Effect": effect, "Principal": principals, "Condition": conditions, **statement})
    return statements


def _read_conditions(statement: Body, values: Values) -> dict[str, dict[str, list[Any]]] | Unknown:
    """Return operator -> key -> values. Values of blocks with the same operator and key are combined, and one of them
    must match."""
    conditions: dict[str, dict[str, list[Any]]] = {}
    for condition in nested_bodies(statement, "condition"):
        test, variable = values.attribute(condition, "test"), values.attribute(condition, "variable")
        if isinstance(test, Unknown):
            return test
        if isinstance(variable, Unknown) and not _CLAIM.search(variable.known):
            return variable
        # upstream: hashicorp/terraform-provider-aws internal/service/iam/policy_model.go, since 5.14
        conditions.setdefault(to_text(test), {}).setdefault(to_outline(variable), []).extend(
            as_list(values.attribute(condition, "values"))
        )
    return conditions
