"""Collect the licenses of everything that the page contains."""

from __future__ import annotations

from collections.abc import Mapping

from auditor.browser.build import downloads, engine
from auditor.browser.build.archives import unpack
from auditor.browser.build.cache import ROOT

# These distributions contain no license file.
_RUNTIMES = f"""\
Pyodide {downloads.PYODIDE}: Mozilla Public License 2.0, https://mozilla.org/MPL/2.0/
  Source code: https://github.com/pyodide/pyodide
Python, as part of Pyodide: Python Software Foundation License Version 2
  Copyright (c) 2001 Python Software Foundation; All Rights Reserved
  License, with those of the libraries in Python: https://docs.python.org/3.14/license.html
  Changes: unused modules of the standard library are removed, and others are compiled to bytecode.
Emscripten, as part of Pyodide: MIT or University of Illinois/NCSA Open Source License
  https://github.com/emscripten-core/emscripten/blob/main/LICENSE
The standard library of Rust {engine.RUST}: MIT or Apache-2.0
  https://github.com/rust-lang/rust/blob/main/COPYRIGHT"""


def text(crates: Mapping[str, bytes]) -> str:
    """Return all licenses. `crates` has the license files of the engine. A text that several packages share appears
    once."""
    files = {"auditor/LICENSE": (ROOT / "LICENSE").read_bytes(), **dict(sorted(crates.items()))}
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
