"""Determine what counts as production: from the configuration, or from names in files."""
