"""Read SQL statements in the dialects of several databases."""
