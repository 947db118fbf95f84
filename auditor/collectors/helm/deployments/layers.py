"""Convert the values that an object contains to inline values and settings for Helm."""

import re
from collections.abc import Mapping

from auditor.analysis.inline_values import build_document, change_texts, mask_secret, nest_value
from auditor.analysis.kubernetes.generators import fill
from auditor.model.installation import InlineValues, Layer
from auditor.readers.text.yaml import Node, TextError, parse

NO_PARAMETERS: Mapping[str, str] = {}


def read_inline(kind: str, node: Node, parameters: Mapping[str, str] = NO_PARAMETERS) -> object:
    """Return the plain data of a layer of the kind `values` or `text`. Raises TextError."""
    if kind == "values" or node.kind != "scalar":
        return change_texts(node.plain(), lambda _, text: fill(text, parameters)) if parameters else node.plain()
    documents = [document for document in parse(fill(node.text, parameters)) if not document.is_null]
    if len(documents) > 1 or any(document.entries is None for document in documents):
        raise TextError("the values are not one mapping", node.line, node.column)
    return documents[0].plain() if documents else {}


def build_inline(kind: str, node: Node, parameters: Mapping[str, str] = NO_PARAMETERS) -> list[Layer]:
    """Return a layer of the kind `values` or `text` as inline values, none if it is empty. Raises TextError."""
    values = read_inline(kind, node, parameters)
    return [build_document(values)] if values else []


def build_text(key: str, text: str) -> InlineValues | None:
    """Return inline values in which a key has exactly this text, None for an item of a list."""
    nested = nest_value(key, text)
    return None if nested is None else build_document(nested)


def read_parameters(
    parameters: list[Node], variables: Mapping[str, str] = NO_PARAMETERS
) -> tuple[list[Layer], dict[str, str]]:
    """Return layers of the kind `set`: as inline values those that must stay texts, and the others as settings."""
    documents: list[Layer] = []
    settings: dict[str, str] = {}
    for node in (node for node in parameters if node.text_at("name")):
        key, text = node.text_at("name"), fill(node.raw_text_at("value"), variables)
        stays_text = node.text_at("forceString") == "true" or "\n" in text.strip()
        if stays_text and (document := build_text(key, text)) is not None:
            documents.append(document)
            settings.pop(key, None)
        else:
            settings[key] = _escape_commas(mask_secret(key, " ".join(text.strip().splitlines())))
    return documents, settings


def _escape_commas(value: str) -> str:
    """Escape the commas of a value, unless it is a list such as `{a,b}`."""
    # upstream: argoproj/argo-cd util/helm/cmd.go, since 2.6
    is_list = value.startswith("{") and value.endswith("}") and not value.startswith("{{")
    escaped = value if is_list else re.sub(r"(?<!\\),", r"\\,", value)
    return f"\\{escaped}" if escaped.startswith("{") and not is_list else escaped
