"""Reads Secrets without their values, as a table of names and types.

Kubernetes omits the values in this format. However, the annotation that `kubectl apply` adds can contain a copy of
them. The values of annotations, and responses in other formats, are therefore removed immediately.
"""

import re
from collections.abc import Iterator
from itertools import chain
from typing import Any

import msgspec

from auditor.readers.http.response_store import Response

_LIST = re.compile(r"/api/v1/(?:namespaces/[^/?]*/)?secrets(?:[/?]|$)")
OPTIONS = "&includeObject=Metadata&fieldSelector=type!%3Dhelm.sh/release.v1,type!%3Dbootstrap.kubernetes.io/token"
"""Excludes releases of Helm, which are not credentials, and tokens for new nodes, which expire."""
FORM = {"Accept": "application/json;as=Table;v=v1;g=meta.k8s.io"}
TABLE, WITHHELD = "Table", "Withheld"
"""Kinds of responses: a table, or a response that was removed because it may have contained values."""
_NOTED = ("name", "namespace", "creationTimestamp", "labels", "ownerReferences")
_OF_ACCOUNT = "kubernetes.io/service-account-token"
_INVALID, _USED = "kubernetes.io/legacy-token-invalid-since", "kubernetes.io/legacy-token-last-used"
_BY_ITSELF = re.compile(r".+-token-[a-z0-9]{5}")
"""Matches the tokens that Kubernetes created for every ServiceAccount before 1.24."""
_TIME = re.compile(r"\d{4}-(?:0[1-9]|1[0-2])-(?:0[1-9]|[12]\d|3[01])T[0-2]\d:[0-5]\d:[0-5]\dZ")
_RENEWED = {
    "cert-manager.io/certificate-name": "cert-manager",
    "controller.cert-manager.io/fao": "cert-manager",
    "reconcile.external-secrets.io/managed": "an ExternalSecret",
    "secrets-store.csi.k8s.io/managed": "a SecretProviderClass",
}
"""Annotation or label -> tool that renews the Secret."""


def secrets_path(namespace: str = "") -> str:
    """Return the path of the list for a namespace, "" for all."""
    return f"/api/v1/namespaces/{namespace}/secrets" if namespace else "/api/v1/secrets"


def requests_secrets(path: str) -> bool:
    """Return whether a request reads Secrets."""
    return _LIST.match(path) is not None


def without_values(response: Response) -> Response:
    """Return a successful response about Secrets without confidential data."""
    try:
        table = msgspec.json.decode(response.body)
        rows = [
            {"cells": row["cells"][:3], "object": {"metadata": _secret_metadata(row)}} for row in table["rows"] or ()
        ]
        table = {"kind": {TABLE: TABLE}[table["kind"]], "metadata": table["metadata"], "rows": rows}
    except msgspec.DecodeError, RecursionError, LookupError, TypeError, AttributeError:
        table = {"kind": WITHHELD}
    return response._replace(body=msgspec.json.encode(table))


def _secret_metadata(row: Any) -> dict[str, Any]:
    """Return the metadata of a Secret. Contains only the names of annotations, and whether fields contain values."""
    metadata = row["object"]["metadata"]
    managed_fields = [
        {"time": manager.get("time"), "fieldsV1": {"f:data": {}}}
        for manager in metadata.get("managedFields") or ()
        if "f:data" in (manager.get("fieldsV1") or ())
    ]
    annotations = dict.fromkeys(metadata.get("annotations") or (), "")
    return {key: metadata[key] for key in _NOTED if key in metadata} | {
        "annotations": annotations,
        "managedFields": managed_fields,
    }


def select_secret_fields(value: Any) -> dict[str, Any]:
    """Return the relevant data of a response."""
    following = (value.get("metadata") or {}).get("continue") or ""
    return {"kind": value["kind"], "items": list(_secrets(value.get("rows") or ())), "continue": following}


def _secrets(rows: Any) -> Iterator[dict[str, Any]]:
    """Return the Secrets that contain credentials."""
    for row in rows:
        (name, sort, values, *_), metadata = row["cells"], row["object"]["metadata"]
        labels = metadata.get("labels") or {}
        unused = _INVALID in labels or (_BY_ITSELF.fullmatch(name) and _USED not in labels)
        if values in (0, "0") or (sort == _OF_ACCOUNT and unused):
            continue
        times = [manager["time"] for manager in metadata.get("managedFields") or () if manager.get("time")]
        changed = max(times, default=metadata["creationTimestamp"])
        if not _TIME.fullmatch(changed):
            raise TypeError("no time")
        marks = (_RENEWED[mark] for mark in (*labels, *(metadata.get("annotations") or ())) if mark in _RENEWED)
        owners = (f"a {owner['kind']}" for owner in metadata.get("ownerReferences") or ())
        yield {
            "name": name,
            "namespace": metadata["namespace"],
            "type": sort,
            "changed": changed,
            "renewed_by": next(chain(owners, marks), ""),
        }
