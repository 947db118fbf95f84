"""The register as JSON. `auditor schema register` prints its schema."""

from auditor.model.register import Register
from auditor.reports.json import encode_value


def render(register: Register) -> bytes:
    """Return the register with sorted keys."""
    return f"{encode_value(register)}\n".encode()
