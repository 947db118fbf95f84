"""Determine what counts as production: from the configuration, or from names in files."""

from auditor.deferred import defer

defer(__name__, "purposes")
