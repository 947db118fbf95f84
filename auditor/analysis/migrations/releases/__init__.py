"""Determine what each release removed from the schema, and whether the previous release used it."""
