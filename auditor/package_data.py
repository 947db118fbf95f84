"""Data that is part of the package: the built-in policies, the example organization and its guide.

In a checkout, it is in folders of the repository. In a wheel, it is in the package.
"""

import functools
import hashlib
import os
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

_PACKAGE = Path(__file__).resolve().parent
HASHED_SUFFIXES = frozenset({".css", ".j2", ".js", ".json", ".py", ".rego", ".yaml"})
BUILD_HASH_FILE = "_build_hash.txt"
"""File with the build hash in `verify.html`, which contains only a part of the source files."""
OPA_ENTRY_POINT = "policies/main.rego"
"""The module that only plain OPA loads. In an audit, a module with this path belongs to the user."""


def data_folder(name: str) -> Path:
    """Return the folder `policies`, `demo` or `docs`."""
    inside = _PACKAGE / "_data" / name
    if inside.is_dir():
        return inside
    return _PACKAGE.parent / ("fixtures/demo" if name == "demo" else name)


def is_built_in_policy(path: str) -> bool:
    """Return whether an audit loads a module, such as `policies/lib/stages.rego`, from this build."""
    label, _, rest = path.partition("/")
    return label == "policies" and path != OPA_ENTRY_POINT and (data_folder("policies") / rest).is_file()


@functools.cache
def build_hash() -> str:
    """Return the hash of everything that affects results: code, data and policies. Two builds can have the same
    version."""
    if (recorded := _PACKAGE / BUILD_HASH_FILE).is_file():
        return recorded.read_text(encoding="ascii")
    digest = hashlib.sha256()
    for label, root in (("auditor", _PACKAGE), ("policies", data_folder("policies"))):
        for name in sorted(_list_hashed_files(str(root))):
            digest.update(f"{label}/{name}\0".encode() + _hash_file(f"{root}/{name}"))
    return digest.hexdigest()


def _hash_file(path: str) -> bytes:
    digest, descriptor = hashlib.sha256(), os.open(path, os.O_RDONLY | getattr(os, "O_BINARY", 0))
    try:
        while data := os.read(descriptor, 65536):  # `Path.read_bytes` takes twice as long for small files
            digest.update(data)
    finally:
        os.close(descriptor)
    return digest.digest()


def _list_hashed_files(folder: str, prefix: str = "") -> Iterator[str]:
    for entry in list(os.scandir(folder)):
        name = prefix + entry.name
        if not entry.is_dir(follow_symlinks=False):
            yield from [name] if f".{name.rpartition('.')[2]}" in HASHED_SUFFIXES else []
        elif entry.name != "__pycache__" and name != "_data":
            yield from _list_hashed_files(entry.path, f"{name}/")


RESPONSES = "answers"
"""Folder with the recorded GitHub responses of the example organization."""


@contextmanager
def unpacked_demo() -> Iterator[Path]:
    """Copy the example organization to a temporary folder, so that the repository around the package does not affect
    it."""
    import shutil
    import tempfile

    from auditor.readers import git_example

    with tempfile.TemporaryDirectory(prefix="auditor-demo-") as temporary:
        target = Path(temporary) / "demo"
        shutil.copytree(data_folder("demo"), target)
        git_example.create_histories(target)
        yield target
