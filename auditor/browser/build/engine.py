"""Compile the policy engine to WebAssembly, and collect the licenses of its crates."""

import json
import os
import re
import shutil
import tempfile
from pathlib import Path
from typing import Any

from auditor.browser.build.archives import pack, unpack
from auditor.browser.build.cache import ROOT, cached, hash_files, run, tools_folder
from auditor.errors import UsageError

RUST = "1.96.0"  # the version in .ci/tools
TARGET = "wasm32-unknown-unknown"
MODULE = "regorus.wasm"
FLAGS = (
    '--cfg=getrandom_backend="unsupported"',  # policies cannot use random numbers
    f"-Clink-arg=-zstack-size={8 * 2**20}",  # the stack of the embedded engine on Linux
    f"-Clink-arg=--max-memory={2**30}",  # of each instance
    "--cap-lints=warn",  # as for other crates, although regorus is compiled from a copy
)
NARROWING_CASTS = {
    "src/builtins/arrays.rs": ("n",),
    "src/builtins/numbers.rs": ("v", "(-v + 1)", "num_elements"),
    "src/builtins/regex.rs": ("n",),
    "src/builtins/strings.rs": ("offset", "length"),
    "src/value/mod.rs": ("index",),
}
"""File of regorus -> 64-bit numbers that it converts to `usize`. WebAssembly would drop their upper 32 bits, so that
`array[4294967296]` is the first element."""
_CLAMPED_CAST = " (({} as u64).min(1 << 31) as usize)"
_SOURCES = ("Cargo.toml", "Cargo.lock", "src/lib.rs")
_LICENSE_NAMES = ("LICENSE", "LICENCE", "COPYING", "COPYRIGHT", "NOTICE", "UNLICENSE")


def toolchain() -> Path:
    """Return the folder in which `.ci/tools` installs Rust."""
    return tools_folder() / f".rust-{RUST}"


def cache_name() -> str:
    """Return the name of the cached engine. It depends on the sources, the compiler and its flags."""
    settings = repr((RUST, TARGET, FLAGS, NARROWING_CASTS, _CLAMPED_CAST))
    return f"regorus-{hash_files({**_sources(), 'flags': settings.encode()})}.zip"


def compiled_engine() -> dict[str, bytes]:
    """Return `MODULE`, and the license files as `CRATE VERSION/FILE`. Raises UsageError."""
    return unpack(cached(cache_name(), lambda: pack(compile_engine())))


def compile_engine() -> dict[str, bytes]:
    """Compile the engine without the cache. Cargo checks each crate against its hash in `Cargo.lock`."""
    rust = toolchain()
    cargo = rust / "bin/cargo"
    environment = {name: value for name, value in os.environ.items() if not _affects_compiler(name)}
    environment["PATH"] = f"{cargo.parent}{os.pathsep}{os.environ.get('PATH', os.defpath)}"
    with tempfile.TemporaryDirectory(prefix="auditor-regorus-") as temporary:
        folder = Path(temporary).resolve()
        (folder / "src").mkdir()
        for name, data in _sources().items():
            (folder / name).write_bytes(data)
        command: list[str | Path] = [cargo, "metadata", "--locked", "--format-version=1", "--filter-platform", TARGET]
        crates = [crate for crate in json.loads(run(command, folder, environment))["packages"] if crate["source"]]
        # Error messages in the module contain the paths of source files.
        paths = {Path(crate["manifest_path"]).parents[1]: "/crates" for crate in crates}
        paths |= {folder: "/engine", rust: "/rust"}
        remapping = [f"--remap-path-prefix={path}={name}" for path, name in paths.items()]
        environment["CARGO_ENCODED_RUSTFLAGS"] = "\x1f".join([*FLAGS, *remapping])
        manifest = next(crate["manifest_path"] for crate in crates if crate["name"] == "regorus")
        _clamp_casts(shutil.copytree(Path(manifest).parent, folder / "regorus"))
        options = ["--locked", "--release", "--target", TARGET, "--target-dir=target", '--config=paths=["regorus"]']
        run([cargo, "build", *options], folder, environment)
        files = {MODULE: (folder / "target" / TARGET / "release/auditor_regorus.wasm").read_bytes()}
    for crate in crates:
        files |= _licenses(crate)
    return files


def _clamp_casts(crate: Path) -> None:
    """Change `NARROWING_CASTS` in a copy of regorus, so that large numbers stay larger than any collection."""
    for name, numbers in NARROWING_CASTS.items():
        source = (crate / name).read_text(encoding="utf-8")
        for number in numbers:
            source, count = re.subn(rf"(?<!\w){re.escape(number)} as usize", _CLAMPED_CAST.format(number), source)
            if not count:
                raise UsageError(f"{name} of regorus does not contain `{number} as usize`.", "Update NARROWING_CASTS.")
        (crate / name).write_text(source, encoding="utf-8")


def _sources() -> dict[str, bytes]:
    return {name: (ROOT / "auditor/browser/regorus" / name).read_bytes() for name in _SOURCES}


def _affects_compiler(variable: str) -> bool:
    return variable.startswith(("RUST", "CARGO_PROFILE_", "CARGO_BUILD_", "CARGO_TARGET_", "CARGO_INCREMENTAL"))


def _licenses(crate: dict[str, Any]) -> dict[str, bytes]:
    """Return the license files of a crate. If it has none, return the license and authors from its manifest."""
    label = f"{crate['name']} {crate['version']}"
    files = {
        f"{label}/{path.name}": path.read_bytes()
        for path in Path(crate["manifest_path"]).parent.iterdir()
        if path.is_file() and path.name.upper().startswith(_LICENSE_NAMES)
    }
    declared = filter(None, [f"License: {crate['license']}", *crate["authors"], crate["repository"]])
    return files or {f"{label}/Cargo.toml": "\n".join(declared).encode()}
