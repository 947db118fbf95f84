"""List the fields and names that the manual offers to custom controls and programs. A later release must keep them."""

import json

from auditor import api, schemas


def list_fields() -> set[str]:
    """Return the path of each field of the evidence, such as `input.job.name`."""
    schema = json.loads(schemas.text("evidence"))
    return _list_fields_below(schema, schema)


def _list_fields_below(schema, node, path="input", parents=()) -> set[str]:
    if not isinstance(node, dict) or node.get("$ref") in parents:
        return set()
    if "$ref" in node:
        name, parents = node["$ref"].rpartition("/")[2], (*parents, node["$ref"])
        return set() if name == "At" else _list_fields_below(schema, schema["$defs"][name], path, parents)
    fields = {f"{path}.{name}": child for name, child in node.get("properties", {}).items()}
    nested = [(path, child) for child in (node.get("items"), node.get("additionalProperties"), *node.get("anyOf", []))]
    children = [*fields.items(), *nested]
    return set(fields).union(*(_list_fields_below(schema, child, at, parents) for at, child in children))


def list_python_names() -> set[str]:
    """Return the stable names of the Python API, such as `auditor.api:audit`."""
    return {f"auditor.api:{name}" for name in api.__all__}


LISTS = {"fields.txt": list_fields, "python.txt": list_python_names}
"""File among the samples of a release -> the function that lists its lines."""
