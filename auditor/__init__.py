"""Check who and what can change production systems."""

__version__ = "3.0.0.dev0"
