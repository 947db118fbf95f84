"""What a worker runs for each task, in a local process or on a Dask worker."""

# ruff: noqa: S301 - only the main process of the audit creates the pickles

import functools
import pickle
import threading
from collections.abc import Callable
from typing import Any, Protocol

_loading = threading.Lock()


class SharedData(Protocol):
    """A reference to the pickled function and value that many tasks share, such as a path."""

    def read_bytes(self) -> bytes: ...

    def __hash__(self) -> int: ...


def call(shared: SharedData, item: bytes) -> Any:
    """Return `function(value, item)`. Function and value are loaded only once."""
    with _loading:
        function, value = _load(shared)
    return function(value, pickle.loads(item))


@functools.lru_cache(maxsize=2)
def _load(shared: SharedData) -> tuple[Callable[[Any, Any], Any], Any]:
    function, value = pickle.loads(shared.read_bytes())
    return function, value
