"""What a worker runs for each task, in a local process or on a Dask worker."""

# ruff: noqa: S301 - only the main process of the audit creates the pickles

from __future__ import annotations

import functools
import pickle
import threading
from collections.abc import Callable
from pathlib import Path
from typing import Any

_loading = threading.Lock()


def call(shared: Path | bytes, item: bytes) -> Any:
    """Return `function(value, item)`. `shared`: the pickled function and value, or the file that contains them."""
    with _loading:
        function, value = _load(shared)
    return function(value, pickle.loads(item))


@functools.lru_cache(maxsize=2)
def _load(shared: Path | bytes) -> tuple[Callable[[Any, Any], Any], Any]:
    function, value = pickle.loads(shared if isinstance(shared, bytes) else shared.read_bytes())
    return function, value
