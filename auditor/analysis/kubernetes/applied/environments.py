"""Determines the environments of applied folders: by their names, and by the folders beside them."""

from collections.abc import Callable, Collection, Iterable, Iterator
from os.path import relpath
from pathlib import Path

from auditor.analysis.scope.declared import is_other_environment, matches_any
from auditor.analysis.vocabulary.stages import (
    ENVIRONMENT_PARENTS,
    ends_with_other_environment,
    ends_with_production,
    is_shared,
    may_be_product_name,
    names_other_environment,
    names_production,
)
from auditor.model.configuration import Scope
from auditor.readers.folders import is_below, parents_of

_LOCAL_CLUSTERS = frozenset({"docker-desktop", "k3d", "kind", "minikube"})
"""Tools that run a cluster on a developer's computer."""


class Environments:
    """The environments of a repository.

    Names such as `staging` identify an environment. A folder with another name, such as `perf`, is a separate
    environment if production has its own folder beside it: `clusters/perf` and `clusters/prod`.

    `base`: the folder of the configuration. `find_repository` returns the root of the repository around a folder.
    `cluster`: the name of the audited cluster, which is no other environment.
    """

    def __init__(self, scope: Scope, base: Path, find_repository: Callable[[Path], Path], cluster: str = "") -> None:
        self.scope, self._base, self._find_repository, self._cluster = scope, base, find_repository, cluster
        self._of: dict[Path, bool | None] = {}
        self._clusters: dict[Path, Path | None] = {}
        self._folders: dict[Path, list[Path]] = {}
        self._production: dict[Path, list[Path]] = {}
        self._bases: dict[Path, set[Path]] = {}

    def add_bases(self, folder: Path, listed: Collection[Path]) -> None:
        """Record what a kustomization lists. Folders that list the same targets are environments of one application."""
        self._clusters.clear()
        for ancestor in (folder, *parents_of(folder)):
            if ancestor == self._base:
                break
            listed = [target for target in listed if target != ancestor and not is_below(target, ancestor)]
            self._bases.setdefault(ancestor, set()).update(listed)

    def is_other(self, folder: Path) -> bool | None:
        """Return whether a folder belongs to another environment than production, None if its path does not show it."""
        if folder not in self._of:
            ancestors = self._ancestors(folder)
            names = [
                ancestor.name
                for ancestor in ancestors
                if not may_be_product_name(ancestor.name) or self._is_environment(ancestor)
            ]
            is_other = is_other_environment(names, self.scope, self._cluster)
            if is_other is None and any(self._is_beside_production(a) or self.original_of(a) for a in ancestors):
                is_other = True
            self._of[folder] = False if self.is_listed(folder) else is_other
        return self._of[folder]

    def classify_name(self, name: str) -> bool | None:
        """Return whether a name shows another environment than production, None if it shows no environment."""
        return is_other_environment([name], self.scope, self._cluster) if name else None

    def list_names(self, folder: Path) -> list[str]:
        """Return the names of a folder and of those around it in its repository, the innermost first."""
        return [ancestor.name for ancestor in self._ancestors(folder)]

    def cluster_folder(self, folder: Path) -> Path | None:
        """Return the outermost folder in a path that stands for one of several environments, None if there is none."""
        if folder not in self._clusters:
            self._clusters[folder] = next(filter(self._is_cluster, reversed(self._ancestors(folder))), None)
        return self._clusters[folder]

    def _is_cluster(self, folder: Path) -> bool:
        return (
            folder.name not in ENVIRONMENT_PARENTS
            and not is_shared(folder.name)
            and (folder.parent.name in ENVIRONMENT_PARENTS or self._shares_bases(folder, self._list_siblings(folder)))
        )

    def _ancestors(self, folder: Path) -> list[Path]:
        """Return a folder and those around it, up to the root of its repository, which is excluded."""
        root = self._find_repository(folder)
        if ".." not in folder.parts and is_below(folder, root):
            return [folder, *parents_of(folder)][: len(folder.parts) - len(root.parts)]
        inner = Path(relpath(folder, root))
        return [root / ancestor for ancestor in (inner, *inner.parents) if ancestor.name]

    def _is_environment(self, folder: Path) -> bool:
        """Return whether a folder is beside other environments, so that its name is the name of one."""
        return folder.parent.name in ENVIRONMENT_PARENTS or any(
            names_production(other.name) for other in self._list_siblings(folder)
        )

    def _is_beside_production(self, folder: Path) -> bool:
        """Return whether production has its own folder beside this one, which therefore is another environment."""
        if is_shared(folder.name) or self._is_declared(folder.name):
            return False
        if folder.name in _LOCAL_CLUSTERS and self._shares_bases(folder, self._list_siblings_with_production(folder)):
            return True
        if folder.parent not in self._production:
            self._production[folder.parent] = [
                other
                for other in self._list_folders(folder.parent)
                if names_production(other.name) or self._is_declared(other.name)
            ]
        production = [other for other in self._production[folder.parent] if other.name != folder.name]
        return bool(production) and (
            folder.parent.name in ENVIRONMENT_PARENTS or self._shares_bases(folder, production)
        )

    def _list_siblings_with_production(self, folder: Path) -> list[Path]:
        """Return the folders beside this one that contain a production overlay, such as `cloud` for `cloud/prod`."""
        overlays = [other for other, bases in self._bases.items() if bases and ends_with_production(other.name)]
        return [other for other in self._list_siblings(folder) if any(is_below(each, other) for each in overlays)]

    def original_of(self, folder: Path) -> Path | None:
        """Return the folder beside this one that has the same name without a word for another environment, such as
        `shop` for `preview-shop`, and `shop-db` for `shop-dev-db`. None if there is none."""
        words = folder.name.split("-")
        others = [word for word in words if not _is_environment_word(word)]
        if len(others) == len(words) or matches_any(self.scope.production.namespaces, folder.name):
            return None
        original = folder.parent / "-".join(others)
        return original if not self._is_declared(folder.name) and original in self._list_siblings(folder) else None

    def copies_in(self, folder: Path) -> list[Path]:
        """Return the folders in a path that seem to be copies, if nothing else in it shows another environment."""
        ancestors = self._ancestors(folder)
        if any(ends_with_other_environment(item.name) or self._is_beside_production(item) for item in ancestors):
            return []
        return list(filter(self.original_of, ancestors))

    def is_listed(self, folder: Path) -> bool:
        """Return whether `scope.production.environments` contains the path of a folder."""
        paths = [name for name in self.scope.production.environments if "/" in name]
        return bool(paths) and f"{Path(relpath(folder, self._base)).as_posix()}/" in paths

    def _is_declared(self, name: str) -> bool:
        production = self.scope.production
        return matches_any([*production.environments, *production.clusters, self._cluster], name)

    def _shares_bases(self, folder: Path, others: Iterable[Path]) -> bool:
        bases = self._bases.get(folder, set())
        return bool(bases) and any(not bases.isdisjoint(self._bases.get(other, ())) for other in others)

    def _list_siblings(self, folder: Path) -> Iterator[Path]:
        """Return the other folders in the same folder."""
        name = folder.name
        return (sibling for sibling in self._list_folders(folder.parent) if sibling.name != name)

    def _list_folders(self, parent: Path) -> list[Path]:
        if parent not in self._folders:
            try:
                self._folders[parent] = [folder for folder in parent.iterdir() if folder.is_dir()]
            except OSError:
                self._folders[parent] = []
        return self._folders[parent]


def _is_environment_word(word: str) -> bool:
    return word == "preview" or (names_other_environment(word) and not may_be_product_name(word))
