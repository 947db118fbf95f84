"""Fingerprints of results. They depend on control, aspect and subject, but not on status, file, line or message."""

from auditor.model.report import Result

GITHUB_KEY = "primaryLocationLineHash"
"""The only fingerprint that code scanning reads."""
AUDITOR_KEY = "auditorResult/v1"
"""The complete `Result.identity`, for other programs that compare runs."""


def fingerprints(result: Result) -> dict[str, str]:
    """Return the first 16 digits of the identity in the format of code scanning, and the complete identity."""
    return {GITHUB_KEY: f"{result.identity[:16]}:1", AUDITOR_KEY: result.identity}
