"""Import the modules that read a source or product only in audits that use them.

A package lists these modules with `defer`. `from PACKAGE import MODULE` then imports nothing, and the first use of
`MODULE.NAME` imports the module. `from PACKAGE.MODULE import NAME` still imports it immediately.
"""

from __future__ import annotations

import sys
from importlib import import_module


class _DeferredModule:
    """Stands for a module. Unlike `importlib.util.LazyLoader` in Python 3.11, it is safe for threads."""

    __name__: str

    def __init__(self, name: str) -> None:
        vars(self)["__name__"] = name

    def __getattr__(self, name: str) -> object:
        if "_module" not in (own := vars(self)):
            own["_module"] = import_module(self.__name__)
        return getattr(own["_module"], name)

    def __setattr__(self, name: str, value: object) -> None:
        setattr(import_module(self.__name__), name, value)


def defer(package: str, *modules: str) -> None:
    """Import these modules of a package on first use. Call this before the package imports their users."""
    for module in modules:
        vars(sys.modules[package]).setdefault(module, _DeferredModule(f"{package}.{module}"))
