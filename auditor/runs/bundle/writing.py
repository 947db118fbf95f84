"""Write a bundle file by file, so that the memory consumption does not depend on the number of runs."""

import hashlib
import zipfile
from collections.abc import Callable, Iterable, Mapping, Sequence
from typing import BinaryIO

import msgspec
from msgspec import Struct

from auditor.model.bundle import Manifest
from auditor.model.run import Run
from auditor.runs.bundle import MANIFEST, SIGNATURE, STAMP, STORE, SUMS
from auditor.runs.bundle.signing import Sign
from auditor.runs.store import FILE, Store, record_path
from auditor.runs.store.references import referenced_paths
from auditor.runs.store.timestamps import list_timestamps
from auditor.version import full_version

COMPRESSED = (".xlsx", ".png")
"""Types of files that are already compressed. The contents of a store are compressed, too."""


class SigningSteps(Struct, frozen=True, kw_only=True):
    """Functions that create the signature and the timestamp."""

    sign: Sign | None = None
    """Returns the signature of the manifest."""
    stamp: Sign | None = None
    """Returns the timestamp of the signature, or of the manifest if there is no signature."""


def write(
    file: BinaryIO,
    store: Store,
    runs: Sequence[Run],
    records: int,
    files: Mapping[str, bytes],
    requested: Mapping[str, str],
    signing_steps: SigningSteps,
    progress: Callable[[str], None] = lambda _: None,
    *,
    readings: Sequence[str] = (),
    proving: Sequence[Run] = (),
) -> Manifest:
    """Write a bundle and return its manifest. Raises StoreError and BundleError.

    - `runs`: runs to include with their contents
    - `records`: number of the last run whose record is included, together with all previous records
    - `files`: other files, path -> content
    - `requested`: requested contents, for the manifest
    - `readings`: paths of the readings for the register of changes in the store, and of their contents
    - `proving`: runs whose contents are included because they prove approvals in `runs`
    """
    hashes: dict[str, str] = {}
    with zipfile.ZipFile(file, "w") as target:

        def add(name: str, data: bytes, *, packed: bool = False) -> None:
            hashes[name] = hashlib.sha256(data).hexdigest()
            entry = zipfile.ZipInfo(name)  # with the earliest date that a ZIP file supports
            entry.create_system, entry.external_attr = 3, 0o100644 << 16
            entry.compress_type = zipfile.ZIP_STORED if packed else zipfile.ZIP_DEFLATED
            target.writestr(entry, data)

        for name, data in sorted(files.items()):
            add(name, data, packed=name.endswith(COMPRESSED))
        _copy_objects(store, [FILE, *map(record_path, range(1, records + 1))], add)
        _copy_objects(store, list_timestamps(store.objects, records), add)
        _copy_objects(store, readings, lambda name, data: add(name, data, packed=not name.endswith(".json")))
        written: set[str] = set()
        for run in (*runs, *proving):
            progress(f"run {run.number}")
            new = referenced_paths(store, run) - written
            _copy_objects(store, sorted(new), lambda name, data: add(name, data, packed=True))
            written |= new
        manifest = Manifest(
            tool={"name": "auditor", "version": full_version()},
            organization=store.organization,
            asked=dict(requested),
            runs=[run.number for run in runs],
            files=dict(hashes),
        )
        manifest_data = encode_manifest(manifest)
        add(MANIFEST, manifest_data)
        add(SUMS, checksum_file(manifest, manifest_data))
        if signing_steps.sign is not None:
            signature = signing_steps.sign(manifest_data)
            add(SIGNATURE, signature)
        if signing_steps.stamp is not None:
            add(STAMP, signing_steps.stamp(signature if signing_steps.sign is not None else manifest_data))
    return manifest


def _copy_objects(store: Store, paths: Iterable[str], add: Callable[[str, bytes], None]) -> None:
    """Copy objects of the store without changing them."""
    names = list(paths)
    for name, data in zip(names, store.objects.read_all(names), strict=True):
        if data is None:
            raise store.error(f"{name} is missing")
        add(STORE + name, data)


def encode_manifest(manifest: Manifest) -> bytes:
    """Return the content of `manifest.json`. The same manifest always gives the same content."""
    return msgspec.json.format(msgspec.json.encode(manifest, order="sorted"), indent=2) + b"\n"


def checksum_file(manifest: Manifest, data: bytes) -> bytes:
    """Return the content of `SHA256SUMS`. `data` is the encoded manifest."""
    hashes = {**manifest.files, MANIFEST: hashlib.sha256(data).hexdigest()}
    return "".join(f"{digest}  {path}\n" for path, digest in sorted(hashes.items())).encode()
