"""The version of the stored formats: evidence, reports, runs, stores and bundles. See `auditor/evidence/upgrade`."""

FORMAT = "2"
FIRST_RELEASE = "2.0.0"
"""The first release that reads this format."""
