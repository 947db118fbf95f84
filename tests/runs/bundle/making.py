"""Bundles for the tests: three runs of a small organization, and functions that manipulate them."""

import functools
import hashlib
import io
import json
import shutil
import sys
import tempfile
import zipfile
import zlib
from pathlib import Path

import msgspec
from cryptography.hazmat.primitives.asymmetric import ec, ed25519
from cryptography.hazmat.primitives.serialization import Encoding, NoEncryption, PrivateFormat, PublicFormat

from auditor import collect, config, evidence
from auditor.evidence.chunks import hash_pieces
from auditor.reports import json as report_format
from auditor.runs.bundle import MANIFEST, SUMS, signing, writing
from auditor.runs.store import NewRun, Store
from tests import auditing

DAYS = ("2026-11-24T14:30:00Z", "2026-11-25T14:30:00Z", "2026-11-26T14:30:00Z")
ASKED = {"framework": "soc2-tsc-2017-2022"}


def to_pem(key: object) -> tuple[bytes, bytes]:
    """Return a private key and its public key in PEM format."""
    private = key.private_bytes(Encoding.PEM, PrivateFormat.PKCS8, NoEncryption())
    return private, key.public_key().public_bytes(Encoding.PEM, PublicFormat.SubjectPublicKeyInfo)


KEY, PUBLIC = to_pem(ec.generate_private_key(ec.SECP256R1()))
_, OTHER_PUBLIC = to_pem(ed25519.Ed25519PrivateKey.generate())


@functools.cache
def daily_runs() -> list[tuple[evidence.Evidence, object]]:
    """Return the evidence and the report of each day. Since the second day, one approval is enough for a release."""
    with tempfile.TemporaryDirectory() as folder:
        base = auditing.FIXTURES / "base/gocdnext-0.93"
        lax = auditing.FIXTURES / "traps/gocdnext/11-03-no-lint"
        trees = [auditing.lay(base, overlay, Path(folder) / str(number)) for number, overlay in enumerate((None, lax))]
        collected = []
        for day, tree in zip(DAYS, (trees[0], trees[1], trees[1]), strict=True):
            shutil.rmtree(Path(folder) / "here", ignore_errors=True)
            here = shutil.copytree(tree, Path(folder) / "here")
            configuration = config.load(here / config.NAME)
            collected.append(collect.collect(configuration, auditing.library(), as_of=day))
    return [(item, auditing.judge(item)) for item in collected]


def save_run(
    store: Store, document: evidence.Evidence, report: object, policies: dict[str, str] | None = None, at: str = ""
) -> None:
    """Save a run."""
    store.add(
        NewRun(
            written_at=at or document.as_of,
            evidence=document,
            report=report,
            evidence_sha256=hash_pieces(evidence.pieces(document)),
            report_sha256=report_format.sha256(report),
            policies=policies or auditing.library().modules,
        )
    )


def pack_store(store: Store, first: int = 1, key: bytes = b"") -> bytes:
    """Return a bundle with the runs from number `first` on."""
    file = io.BytesIO()
    signer = signing.sign_with_key(key, "key") if key else None
    closing = writing.SigningSteps(sign=signer.envelope if signer else None)
    runs = [run for run in store.runs() if run.number >= first]
    writing.write(
        file,
        store,
        runs,
        len(store.record_paths()) if runs else 0,
        {"index.html": b"<p>Read me", "csv/a.csv": b"a,b\n"},
        ASKED,
        closing,
    )
    return file.getvalue()


@functools.cache
def make_bundle(first: int = 1, *, signed: bool = True) -> bytes:
    with tempfile.TemporaryDirectory() as folder:
        store = Store(folder)
        for document, report in daily_runs():
            save_run(store, document, report)
        return pack_store(store, first, KEY if signed else b"")


def make_forged_bundle(report: object = None, policies: dict[str, str] | None = None) -> bytes:
    """Return a valid bundle of one run with another report or other policies."""
    evidence, true = daily_runs()[1]
    with tempfile.TemporaryDirectory() as folder:
        store = Store(folder)
        save_run(store, evidence, report or true, policies)
        return pack_store(store)


def read_zip(data: bytes) -> dict[str, bytes]:
    """Return the files of a ZIP file: path -> content."""
    with zipfile.ZipFile(io.BytesIO(data)) as file:
        return {info.filename: file.read(info) for info in file.infolist()}


def write_zip(files: dict[str, bytes], *, anew: bool = True) -> bytes:
    """Return a ZIP file. With `anew`, create a manifest and checksums that match the files, as an attacker would."""
    if anew:
        manifest = json.loads(files[MANIFEST])
        manifest["files"] = {
            path: hashlib.sha256(data).hexdigest()
            for path, data in files.items()
            if path not in {MANIFEST, SUMS, "signature.json", "timestamp.tsr"}
        }
        files = {**files, MANIFEST: json.dumps(manifest).encode()}
        sums = {**manifest["files"], MANIFEST: hashlib.sha256(files[MANIFEST]).hexdigest()}
        files[SUMS] = "".join(f"{result}  {path}\n" for path, result in sorted(sums.items())).encode()
    out = io.BytesIO()
    with zipfile.ZipFile(out, "w", zipfile.ZIP_DEFLATED) as target:
        for path, data in files.items():
            target.writestr(path, data)
    return out.getvalue()


def record_path(number: int) -> str:
    return f"store/runs/{number:08}.json"


def update_chain(files: dict[str, bytes]) -> dict[str, bytes]:
    """Update the hash of the previous record in each record."""
    files, previous_hash = dict(files), ""
    for path in sorted(path for path in files if path.startswith("store/runs/")):
        run = json.loads(files[path]) | {"previous": previous_hash}
        files[path] = msgspec.json.encode(run, order="sorted") + b"\n"
        previous_hash = hashlib.sha256(files[path]).hexdigest()
    return files


def content_paths(files: dict[str, bytes]) -> list[str]:
    return [path for path in files if path.startswith("store/contents/")]


def add_content(files: dict[str, bytes], data: bytes) -> dict[str, bytes]:
    """Add a content with its correct name."""
    name = hashlib.sha256(data).hexdigest()
    folder = content_paths(files)[0].rsplit("/", 2)[0]
    return {**files, f"{folder}/{name[:2]}/{name[2:]}": zlib.compress(data, 9)}


def save_bundle(folder: Path) -> Path:
    path = folder / "evidence.zip"
    path.write_bytes(make_bundle())
    return path


if __name__ == "__main__":  # the sample of a format: python -m tests.runs.bundle.making FOLDER
    target = save_bundle(Path(sys.argv[1]))
    target.with_name("evidence.pub").write_bytes(PUBLIC)
