"""Merge the values of a chart like Helm, if some of them are unknown."""

from collections.abc import Iterable
from typing import Any

from auditor.analysis.kubernetes.template_functions import UNKNOWN, CompleteMapping, PartialMapping
from auditor.readers.text.yaml import TextError, parse

Values = dict[str, Any]
_CONSTANTS = {"true": True, "false": False, "null": None}


def merge_layers(layers: Iterable[Values]) -> Values:
    """Return the values that result from layers, of which later ones win. A PartialMapping can override every earlier
    value."""
    values: Values = CompleteMapping()
    for layer in layers:
        values = _merge(values, layer)
    return values


def _merge(base: Any, layer: Any) -> Any:
    if not isinstance(layer, dict):
        return layer
    result: Values = PartialMapping() if isinstance(layer, PartialMapping) else CompleteMapping()
    if not isinstance(layer, PartialMapping):
        result = type(base)(base) if isinstance(base, dict) else PartialMapping() if base == UNKNOWN else result
    for key, value in layer.items():
        result[key] = _merge(result.get(key, UNKNOWN if isinstance(result, PartialMapping) else None), value)
    return result


def parse_layer(text: str | bytes) -> Values:
    """Return the values in a file. They are unknown if it is invalid."""
    try:
        documents = [document.plain() for document in parse(text) if not document.is_null]
    except TextError:
        return PartialMapping()
    if not documents:
        return {}
    return documents[0] if len(documents) == 1 and isinstance(documents[0], dict) else PartialMapping()


def setting_layer(key: str, text: str) -> Values:
    """Return the values of `--set KEY=TEXT`. Lists, and mappings with escaped keys, are unknown."""
    path, bracket, _ = key.partition("[")
    path, backslash, _ = path.partition("\\")
    value: Any = int(text) if text.isdecimal() and len(text) < 10 and str(int(text)) == text else text
    value = UNKNOWN if bracket or text.startswith("{") else _CONSTANTS.get(text.lower(), value)
    names = path.split(".")
    if backslash:
        names, value = names[:-1], PartialMapping()
    for name in reversed(names):
        value = {name: value}
    return dict(value)
