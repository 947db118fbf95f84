"""The commands with which people read settings on GitHub with their own role, as answers print them."""

AUDIT = "GITHUB_TOKEN=$(gh auth token) auditor audit"
"""Reads the settings of the current repository as well, if there is no `auditor.yaml`."""
AS_OWNER = f"`gh auth refresh -s admin:org`, then `{AUDIT}`"
"""The token of `gh` lacks this scope, also for an owner of the organization."""
ASK_ADMINISTRATOR = f"Ask an administrator of the repository to run `{AUDIT}`."
