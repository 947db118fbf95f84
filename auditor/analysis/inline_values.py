"""Build the documents in which Helm gets inline values. Secrets are replaced first, so that no output can contain them."""

import json
import re
from collections.abc import Callable

from auditor.model.installation import InlineValues
from auditor.readers.text import redact

MASK = "redacted"
"""Replaces a secret. Unlike the mark in reports, it has no meaning in YAML, so templates need not quote it."""


def build_document(values: object) -> InlineValues:
    """Return plain data as inline values. JSON is valid YAML, and keeps line breaks, quoted numbers, `null` and `{}`."""
    return InlineValues(inline=json.dumps(change_texts(values, mask_secret), ensure_ascii=False))


def nest_value(key: str, value: object) -> object | None:
    """Return the mapping that `--set KEY=VALUE` gives. Return None if the key selects an item of a list, because a
    document can only replace the whole list."""
    if "[" in key:
        return None
    for name in reversed(re.split(r"(?<!\\)\.", key)):
        value = {name.replace("\\.", "."): value}
    return value


def change_texts(values: object, change: Callable[[str, str], str], key: str = "") -> object:
    """Return plain data in which `change` has replaced each text. It gets the name and the text."""
    if isinstance(values, str):
        return change(key, values)
    if isinstance(values, list):
        return [change_texts(item, change, key) for item in values]
    if not isinstance(values, dict):
        return values
    # In an entry of `env`, the key `name` names the `value`.
    label = str(values.get("name", "value"))
    return {name: change_texts(value, change, label if name == "value" else name) for name, value in values.items()}


def mask_secret(key: str, text: str) -> str:
    """Return a value without secrets. A script or an address keeps its other parts, because controls evaluate them."""
    if not redact.is_secret_setting(key, text):
        return text
    masked = redact.remove_secrets(text)
    is_whole_secret = masked == text or redact.is_secret_entry(key.rpartition(".")[2], text)
    return MASK if is_whole_secret else masked.replace(redact.MARK, MASK)
