"""The predicate types in policies: SBOMs in CycloneDX or SPDX, SLSA provenance and others."""

import re

from auditor.collectors.kubernetes.admission.builders import PATHS
from auditor.model.facts.attestations import Predicate

_SBOM = re.compile(r"^https://(cyclonedx\.org/bom(/v1\.[0-9]{1,2})?|spdx\.dev/Document(/v[0-9.]{1,5})?)$")
# Probable category of unknown types.
_MEANT: tuple[tuple[re.Pattern[str], Predicate], ...] = (
    (re.compile(r"slsa", re.IGNORECASE), "provenance"),
    (re.compile(r"cyclone|spdx|sbom", re.IGNORECASE), "sbom"),
)
_VERIFICATION_SUMMARY = re.compile(r"^https://slsa\.dev/verification_summary/v[0-9.]{1,4}$")


def categorize(predicate_type: str) -> tuple[Predicate, str]:
    """Return (category of a predicate type, reason why no attestation has this type or "")."""
    if _SBOM.match(predicate_type):
        return "sbom", ""
    if predicate_type in PATHS:
        return "provenance", ""
    if _VERIFICATION_SUMMARY.match(predicate_type):
        return "other", ""
    for pattern, predicate in _MEANT:
        if pattern.search(predicate_type):
            reason = f"it requires predicate type `{predicate_type[:100]}`, which no attestation of this kind has"
            return predicate, reason
    return "other", "" if "://" in predicate_type else f"`{predicate_type[:100]}` is not a valid predicate type"
