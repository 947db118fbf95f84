"""What runs on a Dask worker: check its installation, get the shared data from the scheduler, and run the task."""

import functools
import importlib.metadata
import pickle
import sys
from dataclasses import dataclass, field

from auditor import package_data
from auditor.errors import WorkerError
from auditor.workers.calls import call

SAME_IMAGE = (
    "Install the same build of `auditor` with the extra `dask` on all workers, such as from one container image."
)
_READERS = (
    "dulwich",
    "helm-python-sdk",
    "msgspec",
    "pgparse",
    "pyyaml",
    "sqlglot",
    "tree-sitter",
    "tree-sitter-c-sharp",
    "tree-sitter-elixir",
    "tree-sitter-php",
    "tree-sitter-ruby",
    "tree-sitter-typescript",
)
"""Packages whose version can change the evidence."""


@functools.cache
def installation() -> dict[str, str]:
    """Return the versions of everything that must be the same in the main process and on the workers."""
    return {
        "the build of `auditor`": package_data.build_hash()[:12],
        "Python": f"{sys.version_info.major}.{sys.version_info.minor}",
        **{f"the package {name}": _version(name) for name in _READERS},
    }


def _version(name: str) -> str:
    try:
        return importlib.metadata.version(name)
    except importlib.metadata.PackageNotFoundError:
        return "not installed"


@dataclass(frozen=True)
class _SharedData:
    """Data in the scheduler's metadata. Workers do not load equal data again, also from another run."""

    sha256: str
    key: str = field(compare=False)

    def read_bytes(self) -> bytes:
        from distributed import get_client

        data: bytes = get_client().get_metadata([self.key])
        return data


def run(expected: dict[str, str], sha256: str, key: str, item: bytes) -> bytes:
    """Return the pickled value of a task and its error. Other builds call this function, so keep its parameters."""
    from distributed import get_worker

    try:
        for name, version in expected.items():
            if (actual := installation().get(name, "unknown")) != version:
                raise WorkerError(f"{name} is {actual}, but {version} in this audit.", SAME_IMAGE)
        return pickle.dumps((call(_SharedData(sha256, key), item), None))
    except WorkerError as error:
        return pickle.dumps((None, WorkerError(f"Dask worker {get_worker().address}: {error}", error.hint)))
    except Exception as error:  # Dask would write the task, which contains evidence, to the log of the worker
        return pickle.dumps((None, error))
