"""Import the modules of this package from their byte code, in fewer steps than Python's own finder and loader.

An audit imports more than 600 small modules. Python handles each one whose byte code is missing or outdated.
"""

from __future__ import annotations

import marshal
import os
import sys
from collections.abc import Sequence
from importlib.machinery import ModuleSpec, SourceFileLoader
from importlib.util import MAGIC_NUMBER
from types import CodeType, ModuleType

_HEADER_BYTES = 16
"""The size of the header of a `.pyc` file (PEP 552)."""
_MAX_BYTES = 120 * 1024
"""Python imports larger files."""


class _Loader(SourceFileLoader):
    """Runs the code that the finder has read."""

    code: CodeType | None = None

    def get_code(self, fullname: str) -> CodeType | None:
        code, self.code = self.code, None
        return code or super().get_code(fullname)


class Finder:
    """Finds the modules of a package that have current byte code. `prefix`: the name of the package with a dot."""

    def __init__(self, prefix: str) -> None:
        self._prefix = prefix

    def find_spec(
        self, name: str, path: Sequence[str] | None = None, target: ModuleType | None = None
    ) -> ModuleSpec | None:
        if not path or not name.startswith(self._prefix):
            return None
        stem = name.rpartition(".")[2]
        return _create_spec(name, path[0], stem) or _create_spec(name, f"{path[0]}/{stem}", "__init__")


def _create_spec(name: str, folder: str, stem: str) -> ModuleSpec | None:
    """Return the specification of a module or package, None if its file has no current byte code."""
    source, cached = f"{folder}/{stem}.py", f"{folder}/__pycache__/{stem}.{sys.implementation.cache_tag}.pyc"
    if (code := _read_code(source, cached)) is None:
        return None
    loader = _Loader(name, source)
    loader.code = code
    spec = ModuleSpec(name, loader, origin=source)
    spec.has_location, spec.cached = True, cached
    spec.submodule_search_locations = [folder] if stem == "__init__" else None
    return spec


def _read_code(source: str, cached: str) -> CodeType | None:
    """Return byte code if it has the path, time and size of its source."""
    try:
        state = os.stat(source)  # noqa: PTH116 - faster
        descriptor = os.open(cached, os.O_RDONLY)
        try:
            data = os.read(descriptor, _MAX_BYTES)
        finally:
            os.close(descriptor)
        stamp = int(state.st_mtime).to_bytes(4, "little") + state.st_size.to_bytes(4, "little")
        if len(data) == _MAX_BYTES or data[:_HEADER_BYTES] != MAGIC_NUMBER + bytes(4) + stamp:
            return None
        code = marshal.loads(data[_HEADER_BYTES:])  # noqa: S302 - Python loads the same file
    except (OSError, OverflowError, EOFError, ValueError, TypeError):
        return None
    return code if isinstance(code, CodeType) and code.co_filename == source else None


def install() -> None:
    """Use the finder, unless Python keeps its byte code in other files."""
    if os.name == "posix" and not sys.flags.optimize and sys.pycache_prefix is None:
        sys.meta_path.insert(0, Finder("auditor."))
