"""The list of who can change production, in each of its formats."""

from importlib import import_module

from auditor.model.access import AccessList

FORMATS = ("text", "html", "xlsx", "csv", "json")
"""Names of the formats. Each is a module in this package with `render(access) -> bytes`."""


def render(access: AccessList, name: str) -> bytes:
    """Return the list in one of `FORMATS`. The same list always gives the same bytes."""
    content: bytes = import_module(f"{__name__}.{name}").render(access)
    return content
