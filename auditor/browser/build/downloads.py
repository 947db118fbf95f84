"""Download Pyodide and the Python packages of the page, and check them against their pinned hashes."""

import hashlib
import io
import tarfile
import tempfile
import tomllib
from fnmatch import fnmatchcase
from pathlib import Path
from typing import NamedTuple

from auditor.browser.build.cache import ROOT, cache_path, cached, run
from auditor.errors import UsageError

PYODIDE = "314.0.8"
PYODIDE_SHA256 = "9a52704e0ae5b07aaacb8e4fed9f1658e8024694a078695ea45ac79dee4cefcb"
PIP = "pip==25.3"
_NATIVE = "*-cp315-cp315-*manylinux*_x86_64.whl"  # only its Python files are used
WHEELS = {
    "asn1crypto": "*-none-any.whl",
    "cachetools": "*-none-any.whl",
    "charset-normalizer": "*-none-any.whl",
    "jinja2": "*-none-any.whl",
    "markupsafe": _NATIVE,
    "msgspec": "*-cp314-cp314-pyemscripten_2026_0_wasm32.whl",
    "pyyaml": _NATIVE,
    "typing-extensions": "*-none-any.whl",
    "xlsxwriter": "*-none-any.whl",
}
"""Package -> pattern of its wheel in `uv.lock` or PYODIDE_WHEELS."""
PYODIDE_WHEELS = {
    "msgspec-0.23.0-cp314-cp314-pyemscripten_2026_0_wasm32.whl": (
        "sha256:1836f50ad87e7c56600b648a1b75c3bbcce62835cb1f489435fc5fee8d068831"
    )
}
"""File -> hash of the wheels that `uv.lock` lacks, because Pyodide has an older Python than this package requires."""


class Download(NamedTuple):
    """A pinned file. `command` writes it to the current folder."""

    name: str
    sha256: str
    command: tuple[str, ...]

    def read(self) -> bytes:
        """Return the content, from the cache if possible. Raises UsageError if it has another hash."""
        return self._check(cached(self.name, self._download), f"Delete {cache_path(self.name)}.")

    def _download(self) -> bytes:
        with tempfile.TemporaryDirectory() as folder:
            run(self.command, Path(folder))
            (file,) = Path(folder).iterdir()
            return self._check(file.read_bytes(), "Check which package registry is configured.")

    def _check(self, data: bytes, hint: str) -> bytes:
        if (actual := hashlib.sha256(data).hexdigest()) != self.sha256:
            raise UsageError(f"{self.name} has the SHA-256 hash {actual}, not {self.sha256}.", hint=hint)
        return data


PYODIDE_PACKAGE = Download(
    f"pyodide-{PYODIDE}.tgz", PYODIDE_SHA256, ("npm", "pack", "--ignore-scripts", f"pyodide@{PYODIDE}")
)


def pyodide_files() -> dict[str, bytes]:
    """Return the files of Pyodide that the page needs."""
    files = {}
    names = {"pyodide.mjs", "pyodide.asm.mjs", "pyodide.asm.wasm", "python_stdlib.zip", "pyodide-lock.json"}
    with tarfile.open(fileobj=io.BytesIO(PYODIDE_PACKAGE.read())) as package:
        for member in package:
            if (name := member.name.removeprefix("package/")) in names and (file := package.extractfile(member)):
                files[name] = file.read()
    return files


def wheels() -> list[Download]:
    """Return the wheels of the page in the versions of `uv.lock`. Raises UsageError."""
    packages = tomllib.loads((ROOT / "uv.lock").read_text(encoding="utf-8"))["package"]
    locked = {package["name"]: package for package in packages}
    downloads = []
    for name, pattern in WHEELS.items():
        version = locked[name]["version"]
        hashes = {wheel["url"].rpartition("/")[2]: wheel["hash"] for wheel in locked[name]["wheels"]}
        hashes |= {file: digest for file, digest in PYODIDE_WHEELS.items() if file.startswith(f"{name}-{version}-")}
        file = next((file for file in hashes if fnmatchcase(file, pattern)), None)
        if file is None:
            hint = "Lock a version that has this wheel, or add the wheel to PYODIDE_WHEELS."
            raise UsageError(f"uv.lock has no wheel {pattern} of {name} {version}.", hint=hint)
        platform = file.removesuffix(".whl").rpartition("-")[2].partition(".")[0]
        python = "3.14" if file in PYODIDE_WHEELS else "3.15"
        options = ("--no-deps", "--only-binary=:all:", f"--python-version={python}", f"--platform={platform}")
        command = ("uv", "tool", "run", PIP, "download", *options, f"{name}=={version}")
        downloads.append(Download(file, hashes[file].removeprefix("sha256:"), command))
    return downloads
