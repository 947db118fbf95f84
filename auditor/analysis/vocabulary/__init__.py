"""Define the words for stages, purposes and secrets that the analysis recognizes in names."""

from auditor.deferred import defer

defer(__name__, "purposes")
