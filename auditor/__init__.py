"""Check who and what can change production systems."""

from auditor import renamed

__version__ = "1.1.0"

renamed.install()
