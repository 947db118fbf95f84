"""Generate the JSON Schemas beside this file from the records, and read them.

The descriptions are the docstrings of the records and the texts below their fields. Python discards the latter, so they
are read from the source code.
"""

import ast
import inspect
import json
import pkgutil
import re
import textwrap
from collections.abc import Iterator
from itertools import pairwise
from pathlib import Path
from typing import Any

RECORDS = {
    "evidence": "auditor.model.evidence:Evidence",
    "report": "auditor.model.report:Report",
    "history": "auditor.model.history:History",
    "register": "auditor.model.register:Register",
    "access": "auditor.model.access:AccessList",
    "manifest": "auditor.model.bundle:Manifest",
    "verification": "auditor.model.bundle:Verification",
    "controls": "auditor.model.listed_control:ListedControls",
    "notification": "auditor.model.notification:Notification",
    "config": "auditor.config:_Root",
    "tool": "auditor.analysis.tools.schema:Description",
}
"""Name of each schema -> its record, which is imported only when the schema is generated."""
TABLES = {
    "tables": "auditor.runs.assessment.columns:tables_schema",
    "workbook": "auditor.runs.assessment.columns:workbook_schema",
}
"""Name of each schema of tables -> the function that returns it."""
NAMES = (*RECORDS, *TABLES)


def text(name: str) -> str:
    """Return the schema in this folder."""
    return (Path(__file__).parent / f"{name}.schema.json").read_text(encoding="utf-8")


def generate(name: str) -> str:
    """Return a new schema from the current records."""
    import msgspec

    if name in TABLES:
        return _encode(name, pkgutil.resolve_name(TABLES[name])())
    kind = pkgutil.resolve_name(RECORDS[name])
    generated = msgspec.json.schema(kind)
    for record in records(kind):
        _describe(generated["$defs"][record.__name__]["properties"], descriptions(record))
    if name == "tool":
        generated = _limit_to_users(generated)
    if name == "config":
        generated["$defs"]["_Root"]["properties"]["sources"] |= _sources(generated["$defs"])
        tool = json.loads(generate("tool").replace("#/$defs/", "#/$defs/tools."))
        generated["$defs"] |= {f"tools.{key}": value for key, value in tool["$defs"].items()}
        generated["$defs"]["_Root"]["properties"]["tools"]["items"] = {
            "anyOf": [{"type": "string"}, {"$ref": tool["$ref"]}]
        }
        for entry, key in (("WaiverEntry", "waivers"), ("ConfirmationEntry", "confirmations")):
            _allow_shared_form(generated["$defs"][entry], key)
        for owner, key in (("_Root", "waivers"), ("_Scope", "production")):  # `auditor init` can leave them empty
            _allow_null(generated["$defs"][owner]["properties"][key])
    return _encode(name, _normalize(generated))


def _limit_to_users(schema: Any) -> Any:
    """Return the schema of a tool without what only built-in descriptions can contain. Conditions and the values of
    examples can be Booleans."""
    from auditor.analysis.tools.validation import BUILT_IN_KEYS, CONDITIONS, EFFECTS

    if isinstance(schema, list):
        return [_limit_to_users(item) for item in schema]
    if not isinstance(schema, dict):
        return schema
    result = {name: _limit_to_users(value) for name, value in schema.items() if name not in BUILT_IN_KEYS}
    if "likely_deploy" in result.get("enum", ()):
        result["enum"] = sorted(EFFECTS)
    for name in result.keys() & CONDITIONS:
        result[name]["type"] = ["string", "boolean"]
    return result | {name: _any_scalar(result[name]) for name in result.keys() & {"examples"}}


def _allow_shared_form(schema: dict[str, Any], key: str) -> None:
    """Require that an entry of `waivers` or `confirmations` is a single one, or has only a list and its approval."""
    from auditor.config.shared_entries import APPROVAL_KEYS, FORMS

    inner, required = FORMS[key]
    schema["properties"][inner]["minItems"] = 1
    schema["if"] = {"required": [inner]}
    schema["then"] = {"properties": dict.fromkeys(schema["properties"].keys() - {inner, *APPROVAL_KEYS}, False)}
    schema["else"] = {"required": [required]}


def _allow_null(schema: dict[str, Any]) -> None:
    form = {key: schema.pop(key) for key in ("$ref", "type", "items") if key in schema}
    schema["anyOf"] = [form, {"type": "null"}]


def _encode(name: str, schema: dict[str, Any]) -> str:
    title = "auditor.yaml" if name == "config" else f"auditor {name}"
    document = {"$schema": "https://json-schema.org/draft/2020-12/schema", "title": title, **schema}
    return json.dumps(document, indent=1, sort_keys=True, ensure_ascii=False) + "\n"


def _sources(defs: dict[str, Any]) -> dict[str, Any]:
    """Return the schema of `sources`. Each collector accepts its options once or as a list. The records of the options
    are added to `defs`, with the name of the collector as a prefix."""
    import msgspec

    from auditor import collectors

    properties = {}
    for name, collector in collectors.configurable_collectors().items():
        (options,), definitions = msgspec.json.schema_components(
            [collector.Config], ref_template=f"#/$defs/{name}.{{name}}"
        )
        for record in records(collector.Config):
            _describe(definitions[record.__name__]["properties"], descriptions(record))
        defs |= {f"{name}.{key}": _any_scalar(value) for key, value in definitions.items()}
        reference = {"$ref": options["$ref"]}
        properties[name] = {"anyOf": [reference, {"type": "array", "items": reference}]}
    return {"type": "object", "additionalProperties": False, "properties": properties, "default": {}}


def _any_scalar(schema: Any) -> Any:
    """Return the schema with numbers and booleans allowed for each text, because auditor.yaml can contain them without
    quotes."""
    if isinstance(schema, list):
        return [_any_scalar(item) for item in schema]
    if not isinstance(schema, dict):
        return schema
    result = {name: _any_scalar(value) for name, value in schema.items()}
    if result.get("type") == "string":
        result["type"] = ["string", "number", "boolean"]
    if "enum" in result:
        result["enum"] += [float(value) for value in result["enum"] if re.fullmatch(r"\d+\.\d+", value)]
    return result


def records(kind: type) -> list[type]:
    """Return the record type and all record types that it contains."""
    import msgspec

    types: dict[type, None] = {}

    def add(node: Any) -> None:
        if isinstance(node, msgspec.inspect.StructType):
            if node.cls in types:
                return
            types[node.cls] = None
        if isinstance(node, (msgspec.inspect.Type, msgspec.inspect.Field)):
            for name in node.__struct_fields__:
                add(getattr(node, name))
        elif isinstance(node, tuple):
            for item in node:
                add(item)

    add(msgspec.inspect.type_info(kind))
    return list(types)


def descriptions(record: type) -> dict[str, str]:
    """Return the text below each field, including inherited fields."""
    return {
        name: text for base in reversed(record.__mro__) if inspect.get_annotations(base) for name, text in _texts(base)
    }


def _texts(record: type) -> Iterator[tuple[str, str]]:
    [definition] = ast.parse(textwrap.dedent(inspect.getsource(record))).body
    assert isinstance(definition, ast.ClassDef)
    for field, below in pairwise(definition.body):
        if isinstance(field, ast.AnnAssign) and isinstance(field.target, ast.Name):
            match below:
                case ast.Expr(ast.Constant(str(text))):
                    yield field.target.id, inspect.cleandoc(text)


def _describe(properties: dict[str, Any], texts: dict[str, str]) -> None:
    for name, text in texts.items():
        description = properties[name].get("description", "")
        properties[name]["description"] = f"{text}  {description}".rstrip()


def _normalize(schema: Any, key: str = "") -> Any:
    """Return the schema without differences between versions of msgspec and Python: descriptions have no indentation,
    `null` is the last alternative, and the keys of a mapping are not restricted."""
    if isinstance(schema, dict):
        return {name: _normalize(value, name) for name, value in schema.items() if name != "propertyNames"}
    if isinstance(schema, list):
        items = [_normalize(item) for item in schema]
        return sorted(items, key=lambda item: item == {"type": "null"}) if key == "anyOf" else items
    return re.sub(r"(?<!\n)\n(?!\n)", " ", inspect.cleandoc(schema)) if key == "description" else schema
