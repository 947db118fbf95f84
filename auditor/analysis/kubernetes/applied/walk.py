"""Follow what the roots of a repository apply."""

from collections.abc import Callable, Container, Iterable
from os.path import isfile
from pathlib import Path

from auditor.analysis.kubernetes.names import KUSTOMIZATIONS
from auditor.readers.folders import parents_of


def find_reachable[T](roots: Iterable[T], neighbors: Callable[[T], Iterable[T]]) -> set[T]:
    """Return the roots, and everything that they lead to."""
    reached, pending = set[T](), list(roots)
    while pending:
        if (item := pending.pop()) not in reached:
            reached.add(item)
            pending += neighbors(item)
    return reached


def find_applied_parents(path: Path, applied: Container[Path]) -> list[Path]:
    """Return the applied folders around a path in which no kustomization selects the files."""
    return [
        folder
        for folder in parents_of(path)
        if folder in applied and not any(isfile(folder / name) for name in KUSTOMIZATIONS)  # noqa: PTH113 - it raises no errors
    ]
