"""The version of the stored formats: evidence, reports, runs, stores and bundles. See `auditor/evidence/upgrade`."""

FORMAT = "3"
FIRST_RELEASE = "3.0.0"
"""The first release that reads this format."""
FIRST_FORMAT = "1"
"""The format of the releases up to 1.3.0. It differs in nearly all records, and format 2 only in the evidence."""
