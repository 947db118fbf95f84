"""GitHub's OpenAPI description, reduced by vendor.py. It completes and validates all responses of the fake server."""

import functools
import gzip
import json
import re
from pathlib import Path
from typing import Any

from jsonschema import Draft202012Validator

SCHEMAS = Path(__file__).parent / "schemas"
BOILERPLATE = re.compile(r"(.*_)?url|href|node_id|gravatar_id")
COUNTS = re.compile(r"forks|watchers|open_issues|size|followers|following|comments|.*_(count|repos|gists|comments)")


@functools.cache
def _description() -> dict[str, Any]:
    return json.loads(gzip.decompress((SCHEMAS / "openapi.json.gz").read_bytes()))


@functools.cache
def _validator(route: str, partial: bool) -> Draft202012Validator:
    whole = {**_description()["paths"][route], "components": _description()["components"]}
    return Draft202012Validator(_loose(whole) if partial else whole)


def _loose(schema: Any) -> Any:
    """Return the schema without required keys."""
    if isinstance(schema, list):
        return [_loose(one) for one in schema]
    if not isinstance(schema, dict):
        return schema
    return {
        "anyOf" if key == "oneOf" else key: _loose(value)
        for key, value in schema.items()
        if key != "required" or not isinstance(value, list)
    }


def check(route: str, body: Any, *, partial: bool = False) -> None:
    """Raise AssertionError if GitHub's description of `GET /...` does not allow the body.

    `partial`: whether keys can be missing. The content of a `new...` type of rule or bypass is not checked.
    """
    if route in _description()["paths"]:
        wrong = sorted(_validator(route, partial).iter_errors(_known(body)), key=lambda one: len(one.path))
        assert not wrong, f"{route}: {'/'.join(map(str, wrong[0].absolute_path))}: {wrong[0].message[:300]}"


def find_request_error(route: str, body: Any) -> str:
    """Return why GitHub's description does not allow the body of a request, "" if it does."""
    if f"body of {route}" not in _description()["paths"]:
        return ""
    return next((error.message for error in _validator(f"body of {route}", False).iter_errors(body)), "")


def _new(node: Any) -> bool:
    """Return whether this is a type of rule or bypass actor that GitHub does not have yet, or only in Enterprise
    Cloud."""
    kinds = [str(node.get(key, "")) for key in ("type", "actor_type", "bypass_mode")] if isinstance(node, dict) else []
    return any(kind.lower().startswith("new") or kind in {"EnterpriseOwner", "EnterpriseRole"} for kind in kinds)


def _known(node: Any) -> Any:
    """Return the data without parts that the description does not contain."""
    if isinstance(node, dict):
        return {key: _known(value) for key, value in node.items()}
    if isinstance(node, list):
        return [_known(one) for one in node if not _new(one)]
    return node


def complete(route: str, body: Any) -> Any:
    """Return the body with the URLs, counts and node IDs that GitHub always returns and no control uses."""
    return _fill(_description()["paths"][route], body) if route in _description()["paths"] else body


def _fill(schema: dict[str, Any], value: Any) -> Any:
    schema = _resolved(schema)
    if not isinstance(value, dict | list):
        return value
    sort = "array" if isinstance(value, list) else "object"
    choices = [
        one for one in map(_resolved, schema.get("anyOf", schema.get("oneOf", []))) if sort in one.get("type", sort)
    ]
    if choices:
        return _fill(choices[0], value)
    if isinstance(value, list):
        return [_fill(schema["items"], one) for one in value] if "items" in schema else value
    for part in schema.get("allOf", []):
        value = _fill(part, value)
    known = schema.get("properties", {})
    missing = {name: _default(name) for name in schema.get("required", []) if name not in value}
    return {
        name: _fill(known[name], one) if name in known else one
        for name, one in {**missing, **value}.items()
        if one is not ...
    }


def _resolved(schema: dict[str, Any]) -> dict[str, Any]:
    while "$ref" in schema:
        schema = _description()["components"]["schemas"][schema["$ref"].rpartition("/")[2]]
    return schema


@functools.cache
def _default(name: str) -> Any:
    if BOILERPLATE.fullmatch(name):
        return "https://api.github.com/"
    if name in {"archived_at", "archived_by"}:
        return None
    return 0 if COUNTS.fullmatch(name) else ...
