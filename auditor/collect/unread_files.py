"""List files that affect production, but that no collector reads: pipelines of other CI systems, and files of other
deployment tools."""

from collections.abc import Collection, Iterable, Mapping
from pathlib import Path
from types import MappingProxyType

from msgspec import Struct

from auditor.discovery import unsupported_ci, unsupported_deployments
from auditor.evidence.compressed import with_entries
from auditor.evidence.context import CollectContext
from auditor.model.evidence import Unsupported
from auditor.model.facts.pipelines import Job
from auditor.model.ids import repository_of
from auditor.model.place import Source, source_id

_PLATFORMS = {
    "Fly.io": {"fly", "flyctl"},
    "Heroku": {"dokku", "heroku"},
    "Kamal": {"kamal"},
    "Netlify": {"netlify"},
    "Procfile": {"dokku", "heroku"},
    "Railway": {"railway"},
    "Serverless Framework": {"serverless", "sls"},
    "Vercel": {"vercel"},
}
"""Product -> the tools that deploy with its files."""


class UnreadFiles(Struct):
    """The files of all repositories."""

    by_product: dict[str, set[str]] = {}
    """Product -> paths of its files."""
    environments: set[str] = set()
    """Deployment environments that pipelines name."""
    checkouts: set[str] = set()
    """The prefixes of the checkouts whose files were added."""

    def add_checkout(self, root: Path, prefix: str, is_outermost: bool, products: Collection[str]) -> None:
        """Add the files of a folder from `list_checkouts`."""
        self.checkouts.add(prefix)
        self.add_repository(root, prefix, products)
        if is_outermost:
            self.add_deployments(root, prefix)

    def merge(self, other: UnreadFiles) -> None:
        """Add the files of other repositories."""
        self.add_files(other.by_product)
        self.environments |= other.environments
        self.checkouts |= other.checkouts

    def add_repository(self, root: Path, prefix: str, products: Collection[str]) -> None:
        """Add the pipelines of a repository. `prefix`: text before their paths. `products`: CI systems that are
        read."""
        if found := unsupported_ci.find(root, prefix, read=products):
            self.add_files(found)
            self.environments |= unsupported_ci.environments(root, products)

    def add_deployments(self, root: Path, prefix: str) -> None:
        """Add the files of deployment tools in an audited folder."""
        self.add_files(unsupported_deployments.find(root, prefix))

    def add_files(self, files_by_product: Mapping[str, Iterable[str]]) -> None:
        """Add paths by product."""
        for product, names in files_by_product.items():
            self.by_product.setdefault(product, set()).update(names)

    def _is_in(self, path: str, prefix: str) -> bool:
        """Return whether a file belongs to a repository, given as `OWNER/NAME/`."""
        return len(self.checkouts) == 1 or path.startswith((prefix, prefix.partition("/")[2]))

    def products(
        self, sources: Mapping[str, Source], jobs: Mapping[str, Job] = MappingProxyType({})
    ) -> list[Unsupported]:
        """Return the files by product, CI systems first. Helmfiles count only if they are not among the `sources`, and
        the files of a platform only if no evaluated job deploys to it."""
        order = [*unsupported_ci.PRODUCTS, *unsupported_deployments.PRODUCTS]
        unread = {name for name in self.by_product.get("helmfile", ()) if source_id(name) not in sources}
        by_product = self.by_product | {"helmfile": unread}
        for identity, job in with_entries(jobs, "touches") if _PLATFORMS.keys() & by_product.keys() else ():
            tools = {touch.tool.partition("/")[0] for touch in job.touches or () if touch.verb != "observe"}
            prefix = f"{repository_of(identity)}/"
            for product in (product for product, own in _PLATFORMS.items() if own & tools and product in by_product):
                by_product[product] = {name for name in by_product[product] if not self._is_in(name, prefix)}
        return [
            Unsupported(product=product, files=sorted(by_product[product]))
            for product in order
            if by_product.get(product)
        ]


def add_checkouts(unread_files: UnreadFiles, context: CollectContext, folders: dict[Path, str]) -> None:
    """Add the files of all checked out repositories. `folders`: their roots, with the prefix of their files."""
    if unread_files.checkouts.issuperset(folders.values()):
        return
    missing = [checkout for checkout in list_checkouts(context, folders) if checkout[1] not in unread_files.checkouts]
    for root, prefix, is_outermost in missing:
        unread_files.add_checkout(root, prefix, is_outermost, context.products)


def list_checkouts(context: CollectContext, folders: dict[Path, str]) -> list[tuple[Path, str, bool]]:
    """Return each folder with its prefix, and whether it is audited and not inside another audited folder."""
    audited = {
        place.root
        for place in context.places
        if place.root.is_relative_to(context.root) or (place.root / ".git").exists()
    }
    outermost = {folder for folder in audited if audited.isdisjoint(folder.parents)}
    return [(root, prefix, root in outermost) for root, prefix in folders.items()]
