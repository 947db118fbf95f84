"""The summary of a verification, which the page shows above the checks and writes to the exported workbook."""

import hashlib

from msgspec import Struct

from auditor.model.bundle import Verification
from auditor.reports.common.words import one_line
from auditor.runs.bundle.conclusion import NEVER_PROVEN, list_claims

_CAVEATS = {
    "signature": "It is not proven who signed the bundle, so anyone who had the file could have changed its evidence.",
    "judgement": "It is not proven that these results follow from the evidence and unmodified policies.",
    "messages": "For runs of earlier releases, the messages and locations are not proven.",
    "register": "It is not proven that the register follows from its readings.",
}
"""Name of a check -> what the reader of the tables must know unless it is proven."""


class Summary(Struct, frozen=True):
    """What a verification means."""

    verdict: str
    subject: str
    """Organization, options of the export, and version. Empty for an invalid bundle."""
    claims: dict[str, list[str]]
    """Heading, such as "Proven" -> its entries."""
    hashes: list[tuple[str, str]]
    """Label and hash of the bundle, the key and the certificates."""
    caveat: str
    """Limits of the tables."""


def summarize(verification: Verification, verdict: str, fingerprint: str, authorities: bytes) -> Summary:
    """Return the summary. For an invalid bundle, it contains nothing that the bundle states about itself."""
    hashes = [("SHA-256 of the bundle", verification.sha256)]
    if fingerprint:
        hashes.append(("Fingerprint of the key", fingerprint))
    if authorities:
        hashes.append(("SHA-256 of the certificates", hashlib.sha256(authorities).hexdigest()))
    checks, manifest = verification.checks, verification.manifest
    if wrong := next((check for check in checks if check.state == "wrong"), None):
        steps = [wrong.hint] if wrong.hint else []
        steps.append("Check that you chose the right files. Then send this message to the organization.")
        return Summary(verdict, "", {"Nothing is proven": [wrong.said], "What to do": steps}, hashes, "")
    claims = {
        "What to do": [verification.next_step] if verification.next_step else [],
        "Proven": list_claims(checks, "proven"),
        "Not proven": [*list_claims(checks, "not proven"), NEVER_PROVEN],
        "Not checked here": list_claims(checks, "not checked"),
    }
    options = ", ".join([manifest["organization"], *manifest["asked"].values()])
    return Summary(
        verdict,
        one_line(f"{options}; written by auditor {manifest['tool'].get('version', '?')}"),
        {title: entries for title, entries in claims.items() if entries},
        hashes,
        " ".join(_CAVEATS[check.what] for check in checks if check.what in _CAVEATS and check.state != "proven"),
    )
