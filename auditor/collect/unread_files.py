"""List files that affect production, but that no collector reads: pipelines of other CI systems, and files of other
deployment tools."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Mapping
from pathlib import Path

from msgspec import Struct

from auditor.discovery import unsupported_ci, unsupported_deployments
from auditor.evidence.context import CollectContext
from auditor.model.evidence import Unsupported


class UnreadFiles(Struct):
    """The files of all repositories."""

    by_product: dict[str, set[str]] = {}
    """Product -> paths of its files."""
    environments: set[str] = set()
    """Deployment environments that pipelines name."""

    def add_repository(self, root: Path, prefix: str, products: Collection[str]) -> None:
        """Add the pipelines of a repository. `prefix`: text before their paths. `products`: CI systems that are
        read."""
        if found := unsupported_ci.find(root, prefix, read=products):
            self._add(found)
            self.environments |= unsupported_ci.environments(root, products)

    def add_deployments(self, root: Path, prefix: str) -> None:
        """Add the files of deployment tools in an audited folder."""
        self._add(unsupported_deployments.find(root, prefix))

    def merge(self, other: UnreadFiles) -> None:
        """Add the files of other repositories."""
        self._add(other.by_product)
        self.environments |= other.environments

    def _add(self, files_by_product: Mapping[str, Iterable[str]]) -> None:
        for product, names in files_by_product.items():
            self.by_product.setdefault(product, set()).update(names)

    def products(self) -> list[Unsupported]:
        """Return the files by product, CI systems first."""
        order = [*unsupported_ci.PRODUCTS, *unsupported_deployments.PRODUCTS]
        return [
            Unsupported(product=product, files=sorted(self.by_product[product]))
            for product in order
            if product in self.by_product
        ]


def add_checkouts(unread_files: UnreadFiles, context: CollectContext, folders: dict[Path, str]) -> None:
    """Add the files of all checked out repositories. `folders`: their roots, with the prefix of their files."""
    for root, prefix in folders.items():
        unread_files.add_repository(root, prefix, context.products)
    audited = {
        place.root
        for place in context.places
        if place.root.is_relative_to(context.root) or (place.root / ".git").exists()
    }
    for root in sorted(_outermost(audited)):
        unread_files.add_deployments(root, folders[root])


def _outermost(folders: Collection[Path]) -> Iterable[Path]:
    return (folder for folder in folders if not any(parent in folders for parent in folder.parents))
