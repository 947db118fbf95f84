"""Validate values with JSON Schema. This always uses the embedded engine, so that the result does not depend on
`--engine`."""

import json
from collections.abc import Mapping
from typing import Any


def mismatch(value: Any, schema: Mapping[str, Any]) -> str:
    """Return why a value does not match the schema, "" if it does."""
    import regorus

    try:
        document = json.dumps({"value": value, "schema": schema}, default=str, allow_nan=False)
    except ValueError:
        return f"{value} is not a valid JSON value"
    engine = regorus.Engine()
    engine.set_input_json(document)
    try:
        result = engine.eval_query("json.match_schema(input.value, input.schema)")["result"]
    except RuntimeError as error:  # the schema is invalid
        return next(
            (line.removeprefix("error: ") for line in str(error).splitlines() if line.startswith("error: ")), str(error)
        )
    fits, reason = result[0]["expressions"][0]["value"]
    return "" if fits else str(reason)
