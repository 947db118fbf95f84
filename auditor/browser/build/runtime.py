"""Prepare Pyodide and the Python code for the page.

The modules that a verification imports are stored as bytecode, because compiling them takes longer than verifying a
small bundle. All other modules are stored as source text, which is smaller.
"""

import json
import tempfile
from collections.abc import Mapping
from pathlib import Path

from auditor import package_data
from auditor.browser.build import downloads, product
from auditor.browser.build.archives import pack, unpack
from auditor.browser.build.cache import cached, hash_files, run
from auditor.version import COMMIT_FILE

LIBRARY = "python_stdlib.zip"
"""Python imports from this archive without unpacking it."""
SITE = "site.zip"
"""The Web Worker unpacks this archive to `/site`. It has the packages that need real files."""
_SCRIPT = Path(__file__).with_name("precompile.mjs")
_UNUSED_LIBRARY = (
    "_pyrepl/", "ctypes/macholib/", "dbm/", "doctest.py", "ftplib.py", "http/server.py", "imaplib.py", "mailbox.py",
    "multiprocessing/", "optparse.py", "pdb.py", "pickletools.py", "poplib.py", "pydoc.py", "smtplib.py", "sqlite3/",
    "unittest/", "wsgiref/", "xmlrpc/", "bdb.py", "cProfile.py", "modulefinder.py", "plistlib.py", "profile.py",
    "pstats.py", "socketserver.py", "trace.py", "encodings/cp7", "encodings/cp8", "encodings/koi8", "encodings/mac_",
)  # fmt: skip
_STAMPS = (COMMIT_FILE, f"auditor/{package_data.BUILD_HASH_FILE}")  # change more often than the bytecode


def parts() -> dict[str, bytes]:
    """Return the files that the Web Worker needs to start Python. Raises UsageError."""
    files = downloads.pyodide_files()
    files["pyodide-lock.json"] = json.dumps({**json.loads(files["pyodide-lock.json"]), "packages": {}}).encode()
    library = {name: data for name, data in unpack(files[LIBRARY]).items() if not name.startswith(_UNUSED_LIBRARY)}
    site = product.files()
    stamps = {name: site.pop(name) for name in _STAMPS}
    for wheel in downloads.wheels():
        is_native = wheel.name.endswith("wasm32.whl")
        contents = unpack(wheel.read()).items()
        suffixes = (".py", ".so") if is_native else (".py",)
        (site if is_native else library).update((name, data) for name, data in contents if name.endswith(suffixes))
    inputs = {**files, LIBRARY: pack(library), SITE: pack(site), _SCRIPT.name: _SCRIPT.read_bytes()}
    bytecode = unpack(cached(f"bytecode-{hash_files(inputs)}.zip", lambda: _precompile(inputs), keep="bytecode-*"))
    return {
        **files,
        LIBRARY: pack(_replace_sources(library, bytecode)),
        SITE: pack(_replace_sources(site, bytecode) | stamps),
    }


def _precompile(inputs: Mapping[str, bytes]) -> bytes:
    """Return an archive with the bytecode of the preloaded modules. Pyodide compiles it, because bytecode depends on
    the version of Python."""
    with tempfile.TemporaryDirectory(prefix="auditor-bytecode-") as temporary:
        folder = Path(temporary)
        for name, data in inputs.items():
            (folder / name).write_bytes(data)
        run(["node", _SCRIPT.name], folder)
        return (folder / "bytecode.zip").read_bytes()


def _replace_sources(files: Mapping[str, bytes], bytecode: Mapping[str, bytes]) -> dict[str, bytes]:
    return dict((f"{name}c", bytecode[name]) if name in bytecode else (name, data) for name, data in files.items())
