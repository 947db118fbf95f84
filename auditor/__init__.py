"""Check who and what can change production systems."""

__version__ = "2.0.0"
