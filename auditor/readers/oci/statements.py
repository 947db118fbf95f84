"""Read the content of attestations: builder and source from provenance, components from SBOMs.

A valid signature does not mean that the content is useful. For example, cosign also signs an empty predicate. So the
content has its own checks.
"""

from collections.abc import Collection
from typing import Any

from auditor.readers.oci.models import Predicate, PredicateContent
from auditor.readers.oci.provenance import is_provenance, read_provenance
from auditor.readers.oci.sbom import is_sbom, read_sbom


def read_predicate(predicate_type: str, predicate: Any, digests: Collection[str]) -> PredicateContent:
    """Read the predicate of a statement. `digests` are those of the image and its platforms."""
    kind: Predicate = "provenance" if is_provenance(predicate_type) else "sbom" if is_sbom(predicate_type) else "other"
    if kind == "other":
        return PredicateContent("other")
    if predicate in (None, {}, [], ""):
        return PredicateContent(kind, ["its predicate is empty"])
    if isinstance(predicate, dict) and {"_type", "predicateType", "predicate"} <= predicate.keys():
        return PredicateContent(kind, ["its predicate contains another statement instead of the content"])
    if kind == "provenance":
        return read_provenance(predicate_type, predicate)
    return read_sbom(predicate_type, predicate, digests)
