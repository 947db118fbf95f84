"""Check who and what can change production systems."""

from auditor import renamed

__version__ = "2.0.0.dev0"

renamed.install()
