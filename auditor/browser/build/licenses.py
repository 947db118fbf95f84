"""Collect the licenses of everything that the page contains."""

import html
import re
from collections.abc import Mapping

from auditor.browser.build import downloads, engine
from auditor.browser.build.archives import pack, unpack
from auditor.browser.build.cache import ROOT, cached
from auditor.errors import UsageError

RUST_CACHE = f"rust-{engine.RUST}-licenses.zip"
_RUST_FILES = ("COPYRIGHT-library.html", "licenses/Apache-2.0.txt", "licenses/MIT.txt", "licenses/Unicode-3.0.txt")
# The npm package of Pyodide contains no license file.
_RUNTIMES = f"""\
Pyodide {downloads.PYODIDE}: Mozilla Public License 2.0, https://mozilla.org/MPL/2.0/
  Source code: https://github.com/pyodide/pyodide
Python, as part of Pyodide: Python Software Foundation License Version 2
  Copyright (c) 2001 Python Software Foundation; All Rights Reserved
  License, with those of the libraries in Python: https://docs.python.org/3.14/license.html
  Changes: unused modules of the standard library are removed, and others are compiled to bytecode.
Emscripten, as part of Pyodide: MIT or University of Illinois/NCSA Open Source License
  https://github.com/emscripten-core/emscripten/blob/main/LICENSE"""


def rust_licenses() -> dict[str, bytes]:
    """Return the license files of Rust's standard library as text. Raises UsageError."""
    return unpack(cached(RUST_CACHE, lambda: pack(dict(map(_read_rust_file, _RUST_FILES)))))


def _read_rust_file(name: str) -> tuple[str, bytes]:
    path = engine.toolchain() / "share/doc/rust" / name
    if not path.is_file():
        raise UsageError(f"Cannot build the page: {path} does not exist.", hint="Run `make verify-page`.")
    content = path.read_text(encoding="utf-8")
    if path.suffix == ".html":
        content = re.sub(r"\n\s*\n", "\n\n", html.unescape(re.sub(r"<[^>]*>", "", content)))
    return f"Rust {engine.RUST} standard library/{path.stem}", content.encode()


def text(crates: Mapping[str, bytes]) -> str:
    """Return all licenses. `crates` has the license files of the engine. A text that several packages share appears
    once."""
    files = {"auditor/LICENSE": (ROOT / "LICENSE").read_bytes(), **dict(sorted(crates.items())), **rust_licenses()}
    for wheel in downloads.wheels():
        package = " ".join(wheel.name.split("-")[:2])
        for name, data in sorted(unpack(wheel.read()).items()):
            if ".dist-info/" in name and "LICENSE" in name:
                files[f"{package}/{name.rpartition('/')[2]}"] = data
    licenses: dict[bytes, tuple[str, list[str]]] = {}
    for name, data in files.items():
        content = "\n".join(data.decode(errors="replace").splitlines()).strip("\n")
        licenses.setdefault(b" ".join(data.split()), (content, []))[1].append(name)
    sections = [f"{', '.join(names)}\n\n{content}" for content, names in licenses.values()]
    return f"\n\n{'=' * 80}\n".join([_RUNTIMES, *sections])
