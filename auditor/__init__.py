"""Check who and what can change production systems."""

from auditor import renamed

__version__ = "1.2.0"

renamed.install()
