"""The register of changes in each of its formats."""

from importlib import import_module

from auditor.model.register import Register

FORMATS = ("text", "html", "xlsx", "csv", "json")
"""Names of the formats. Each is a module in this package with `render(register) -> bytes`."""


def render(register: Register, name: str) -> bytes:
    """Return the register in one of `FORMATS`. The same register always gives the same bytes."""
    if name not in FORMATS:
        raise ValueError(f"Unknown format `{name}`. Use one of: {', '.join(FORMATS)}.")
    content: bytes = import_module(f"{__name__}.{name}").render(register)
    return content
