"""Finds folders that Argo CD and Flux do not apply, in a repository from which they apply others.

A folder is left out if its Application is commented out, or if it is a base, a spare overlay or a folder that starts
with `_`, and nothing refers to it. If only the folders beside it are applied, its workloads are evaluated and its
admission policies are unknown.
"""

import re
from collections.abc import Collection, Mapping, Sequence
from functools import cached_property
from operator import ne
from os.path import normpath
from pathlib import Path

from auditor.analysis.kubernetes.applied.sources import FLUX, AppliedSource
from auditor.analysis.kubernetes.applied.walk import find_applied_parents
from auditor.collectors.kubernetes.manifests.delivery.named_paths import NamedPaths
from auditor.collectors.kubernetes.manifests.kustomize.building import Build, kustomization_of
from auditor.discovery.references import find_unreferenced
from auditor.readers.folders import is_below, parents_of, search_once

_COMMENTED_PATH = re.compile(rb"""^[ \t]*#[ \t#-]*path:[ \t]*["']?([\w./-]+)""", re.MULTILINE)


def find_commented_folders(data: bytes, repository: Path) -> set[Path]:
    """Return the folders that an object of Argo CD or Flux would apply if it were not commented out."""
    return {Path(normpath(repository / path.decode().lstrip("/"))) for path in _COMMENTED_PATH.findall(data)}


def is_replaced(folder: Path, applied: Collection[Path]) -> bool:
    """Return whether the folders `applied` take the place of an overlay with the same files. If its path differs from
    one of theirs in only one name, it is the overlay of another cluster."""
    if not applied or "clusters" in folder.parts[-4:]:
        return False
    siblings = (other for other in applied if len(other.parts) == len(folder.parts))
    return not any(sum(map(ne, other.parts, folder.parts)) == 1 for other in siblings)


class UnappliedFolders:
    """The evidence that a folder is not deployed. All paths are absolute."""

    def __init__(
        self, applied: Mapping[Path, Sequence[AppliedSource]], commented: Collection[Path], build: Build
    ) -> None:
        self._applied, self._build, self._context = applied, build, build.context
        self._commented = {
            folder for folder in commented if not any(other == folder or is_below(other, folder) for other in applied)
        }
        self._named: dict[Path, NamedPaths] = {}
        self._unnamed: dict[Path, bool] = {}
        self._unused: dict[Path, bool] = {}
        self._parents = {folder.parent for folder in applied}
        self._bootstrapped = {
            self._context.place_of(folder).root.absolute()
            for folder, deliveries in applied.items()
            if any(item.by.is_a(FLUX, "Kustomization") and item.by.name == "flux-system" for item in deliveries)
        }

    def is_unnamed(self, folder: Path) -> bool:
        """Return whether no applied kustomization lists a folder, and no pipeline, script or other file names it."""
        if folder not in self._unnamed:
            paths = self._paths_around(folder)
            self._unnamed[folder] = paths is not None and not self._is_reached(folder) and not paths.may_apply(folder)
        return self._unnamed[folder]

    def is_applied_by_command(self, folder: Path) -> bool:
        """Return whether a command in a pipeline or script applies a folder."""
        paths = self._paths_around(folder)
        return paths is not None and paths.applies(folder)

    def is_file_applied_by_command(self, file: Path) -> bool:
        """Return whether a command in a pipeline or script applies a file."""
        paths = self._paths_around(file)
        return paths is not None and paths.applies_file(file)

    def is_file_unnamed(self, file: Path, applied: Path) -> bool:
        """Return whether nothing names a file, or a folder between it and the folder `applied`. The search does not
        find the names of folders at the top of a repository."""
        paths = self._paths_around(applied)
        inner = (path for path in (file, *parents_of(file)) if is_below(path, applied))
        return paths is not None and not any(map(paths.may_apply, inner))

    def _paths_around(self, folder: Path) -> NamedPaths | None:
        """Return the paths in the repository that contains a folder, None for the repository itself."""
        repository = self._context.place_of(folder).root.absolute()
        if repository not in parents_of(folder):
            return None
        if repository not in self._named:
            self._named[repository] = search_once(NamedPaths, repository)
        return self._named[repository]

    def is_commented_out(self, folder: Path) -> bool:
        """Return whether only an object that is commented out applies a folder."""
        return (
            bool(self._applied)
            and not self._commented.isdisjoint((folder, *parents_of(folder)))
            and not self._is_reached(folder)
        )

    def is_disabled(self, folder: Path) -> bool:
        """Return whether a folder is commented out, or is in one such as `_old` that nothing applies or refers to,
        although the folders beside it are applied one by one."""
        if self.is_commented_out(folder):
            return True
        repository = self._context.place_of(folder).root.absolute()
        marked = (other for other in (folder, *parents_of(folder)) if other.name.startswith("_"))
        return any(self._is_unused(other, repository) for other in marked if repository in other.parents)

    def _is_unused(self, folder: Path, repository: Path) -> bool:
        if folder not in self._unused:
            self._unused[folder] = (
                any(is_below(other, folder.parent) for other in self._applied)
                and folder.parent != repository
                and not self._is_reached(folder)
                and not any(other == folder or is_below(other, folder) for other in (*self._applied, *self._listed))
                and bool(find_unreferenced([folder], repository))
            )
        return self._unused[folder]

    def is_left_out(self, folder: Path) -> bool:
        """Return whether nothing applies a folder, although the folders beside it are applied one by one, or Flux
        manages the whole cluster from its repository. A pipeline or a person may still apply it."""
        repository = self._context.place_of(folder).root.absolute()
        is_beside = folder.parent in self._parents and folder.parent != repository
        return (is_beside or repository in self._bootstrapped) and not self._is_reached(folder)

    def _is_reached(self, folder: Path) -> bool:
        """Return whether a folder is in an applied folder without a kustomization, or an applied one lists it."""
        return folder in self._applied or folder in self._listed or bool(find_applied_parents(folder, self._applied))

    @cached_property
    def _listed(self) -> set[Path]:
        """Return the folders of all files that applied kustomizations list, also if these are not configured."""
        build = self._build.separate()
        for kustomization in filter(None, map(kustomization_of, self._applied)):
            build.build(kustomization)
        return {path.parent.absolute() for path in (*build.done, *build.pending)}
