"""Find the files of systems that can deploy a repository without a workflow. A file does not prove that they do."""

from pathlib import Path

from auditor.discovery import unsupported_ci, unsupported_deployments

_READ = frozenset({"GitHub Actions"})
PLATFORMS = (*unsupported_deployments.HOSTING, *(name for name in unsupported_ci.PRODUCTS if name not in _READ))
"""Hosting platforms with a Git integration, and the CI systems that `auditor` does not read."""


def find_platforms(root: Path) -> list[tuple[str, list[str]]]:
    """Return each platform that has files in a repository, with their paths relative to `root`."""
    found = unsupported_deployments.find(root) | unsupported_ci.find(root, read=_READ)
    return [(product, sorted(found[product])) for product in PLATFORMS if product in found]
