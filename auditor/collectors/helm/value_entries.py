"""Special entries in the values of a chart, which discovery writes and rendering reads."""

MAX_VALUES_SIZE = 1024 * 1024
UNREAD_VALUES = "$values of "
"""Prefix of an entry in `values` that represents values that could not be read."""
POST_RENDERED = ", which uses a post-renderer"
"""End of an entry with UNREAD_VALUES if a program can change everything that the chart renders."""
ONE_OF = "one of "
"""Prefix of an entry in `values` that represents several files, separated by `, `, if it is unknown which of them
production uses."""
