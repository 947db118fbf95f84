"""Recognize JSON data without the slow YAML parser. Dashboards, API descriptions and reports often quote manifests.

`kubectl`, Kustomize, Argo CD and Flux apply only documents with a `kind` at their top level. They reject arrays.
"""

import re

import msgspec

from auditor.analysis.kubernetes.applications_in_values import may_have_applications

_TOP_LEVEL = msgspec.json.Decoder(dict[str, msgspec.Raw] | list[msgspec.Raw])
_MANIFEST_KEYS = frozenset({"apiversion", "kind", "application", "connaisseur", "<<"})
"""Top-level keys of objects and of Connaisseur's values, in lower case, and YAML's merge key."""
_AUDIT_GROUP = b'"audit.k8s.io/'
_TOKEN = re.compile(rb'\[|\]|\{|\}|"(?:apiVersion|kind|items)"\s*:|"[^"\\\n]*(?:\\.[^"\\\n]*)*"?|#.*|//.*')
"""Matches a bracket, a key that identifies an object, another string, or a comment."""


def is_json_data(name: str, data: bytes) -> bool:
    """Return whether a file consists of valid JSON documents whose top level declares nothing for a cluster."""
    if not name.endswith(".json"):
        return False
    if (documents := _decode(data)) is None:
        return False
    keys = (key.lower() for document in documents if isinstance(document, dict) for key in document)
    return (_MANIFEST_KEYS.isdisjoint(keys) and not may_have_applications(data)) or is_audit_log(data)


def is_audit_log(data: bytes) -> bool:
    """Return whether a text consists of Kubernetes audit events, which only quote objects."""
    documents = _decode(data) if _AUDIT_GROUP in data else None
    return documents is not None and all(
        isinstance(document, dict)
        and bytes(document.get("apiVersion", b"")).startswith(_AUDIT_GROUP)
        and "items" not in document  # kubectl applies the items of any kind
        for document in documents
    )


def is_json_stream(data: bytes) -> bool:
    """Return whether a text consists of several JSON documents."""
    return len(_decode(data) or ()) > 1


def _decode(data: bytes) -> list[dict[str, msgspec.Raw] | list[msgspec.Raw]] | None:
    try:
        return _TOP_LEVEL.decode_lines(data)
    except ValueError, RecursionError, msgspec.DecodeError:
        return None


def has_top_level_object(json: bytes) -> bool:
    """Return whether a JSON text, which can be invalid or a stream, has a Kubernetes object or list as a document."""
    depth, keys = 0, set[bytes]()
    for token in _TOKEN.findall(json):
        if token in {b"[", b"{"}:
            depth += 1
        elif token in {b"]", b"}"}:
            depth -= 1
            if depth == 0:
                keys.clear()
        elif depth <= 1 and token.startswith(b'"') and token.endswith(b":"):
            keys.add(token.split(b'"')[1])
            if b"kind" in keys and len(keys) > 1:
                return True
    return False
