"""Special entries in the values of a chart, which discovery writes and rendering reads."""

import re

MAX_VALUES_SIZE = 1024 * 1024
UNREAD_VALUES = "$values of "
"""Prefix of an entry in `values` that represents values that could not be read."""
POST_RENDERED = ", which uses a post-renderer"
"""End of an entry with UNREAD_VALUES if a program can change everything that the chart renders."""
SET_AT_RUN_TIME = ", which sets them when it runs"
"""End of an entry with UNREAD_VALUES for a pipeline or script."""
NOT_IN_REPOSITORY = ", which is not in the repository"
"""End of an entry with UNREAD_VALUES for a file that a job passes."""
INVALID = ", which are invalid"
"""End of an entry with UNREAD_VALUES for an Application whose inline values are not one YAML mapping."""
TOO_DEEP = ", in a cycle of charts or below too many levels"
"""End of an entry with UNREAD_VALUES for a template whose deliveries were not followed."""
REFERENCED = ", which `valuesFrom` names"
"""End of an entry with UNREAD_VALUES for a ConfigMap or Secret of a HelmRelease."""
PATCHED = ", which patches the release"
"""End of an entry with UNREAD_VALUES for a file whose change to a HelmRelease or an Application is not understood."""
ONE_OF = "one of "
"""Prefix of an entry in `values` that represents several files, separated by `, `, if it is unknown which of them
production uses."""


def is_unread(entry: str) -> bool:
    """Return whether an entry in `values` represents values that are not known, instead of a file."""
    return entry.startswith(ONE_OF) or any(mark in entry for mark in ("$", "{{", "://"))


def is_external(entry: str) -> bool:
    """Return whether an entry in `values` represents values in another repository, on a server, in the cluster or
    from an unsupported patch."""
    return entry.endswith((REFERENCED, PATCHED)) or re.match(r"\$[\w-]+/|https?://", entry) is not None
