"""Describe the requests to GitHub for a bug report, without names, content or credentials."""
