"""The list as JSON. `auditor schema access` prints its schema."""

from auditor.model.access import AccessList
from auditor.reports.json import encode_value


def render(access: AccessList) -> bytes:
    """Return the list with sorted keys."""
    return f"{encode_value(access)}\n".encode()
