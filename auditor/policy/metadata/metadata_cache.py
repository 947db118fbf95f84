"""Cache the parsed METADATA of policies, so that only changed files are parsed again.

The cache is a file in the user's cache folder and can be deleted at any time. The key of an entry contains the hash of
the policy and of the code that parses it. A browser has no cache folder, so `verify.html` contains the parsed METADATA
of the built-in policies.
"""

import contextlib
import functools
import hashlib
from collections.abc import Mapping
from pathlib import Path

import msgspec

from auditor.model import control as model
from auditor.model.control import Control
from auditor.model.evidence import KINDS
from auditor.policy.metadata import annotations as metadata
from auditor.readers import cache_files
from auditor.readers.text import decode, scalars, yaml

NAME = "controls.bin"
PREBUILT = "_controls.json"
"""File next to this module with the result of `prebuild`. It exists only in `verify.html`."""
MAX_CONTROLS = 1_000
"""Controls that are remembered, the last ones."""
_READERS = (metadata, model, decode, scalars, yaml)


class MetadataCache:
    """The controls of all policies that were parsed before. Call `save` after the last one."""

    def __init__(self) -> None:
        self._cached: dict[str, msgspec.Raw] = {}
        self._new: dict[str, Control] = {}
        self._version = ""
        with contextlib.suppress(OSError, msgspec.MsgspecError):
            self._version = _version()
            self._cached = msgspec.json.decode(cache_files.load(NAME), type=dict[str, msgspec.Raw])

    def control_of(self, path: str, source: str) -> Control:
        """Return the control that a module defines. Raises AnnotationError with the location."""
        key = _key(self._version, path, source)
        if key in self._cached:
            with contextlib.suppress(msgspec.MsgspecError):
                return _decode(self._cached[key])
        control = self._new[key] = control_of(path, source)
        return control

    def save(self) -> None:
        """Write new entries. Nothing is written if the folder is read-only, or if other users can write to it."""
        if not self._new or not self._version:
            return
        entries = [*self._cached.items(), *self._new.items()][-MAX_CONTROLS:]
        cache_files.save(NAME, msgspec.json.encode(dict(entries)))


def control_of(path: str, source: str) -> Control:
    """Return the control that a module defines, without the user's cache. Raises AnnotationError with the location."""
    prebuilt = _prebuilt().get(_key("", path, source))
    return metadata.control_of(path, source) if prebuilt is None else _decode(prebuilt)


def prebuild(modules: Mapping[str, str]) -> bytes:
    """Return the content of `PREBUILT` for the modules of controls (path -> source text)."""
    controls = {_key("", path, source): metadata.control_of(path, source) for path, source in sorted(modules.items())}
    return msgspec.json.encode(controls)


@functools.cache
def _prebuilt() -> dict[str, msgspec.Raw]:
    file = Path(__file__).with_name(PREBUILT)
    return msgspec.json.decode(file.read_bytes(), type=dict[str, msgspec.Raw]) if file.is_file() else {}


def _key(version: str, path: str, source: str) -> str:
    return hashlib.sha256(f"{version}\0{path}\0{source}".encode(errors="surrogatepass")).hexdigest()


_decode = msgspec.json.Decoder(Control).decode


def _version() -> str:
    """Return a hash of the code and the fact types that affect how METADATA is parsed. Raises OSError."""
    digest = hashlib.sha256(repr([(kind, fact.__struct_fields__) for kind, fact in KINDS.items()]).encode())
    for module in _READERS:
        digest.update(Path(str(module.__file__)).read_bytes())
    return digest.hexdigest()
