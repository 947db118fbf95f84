"""Verify a bundle offline: its integrity, signature and timestamp, and whether the evidence gives the results in the
reports.

The checks run in this order: ZIP file, hashes, signature, timestamp, run records, contents, evaluation, API
responses, and the register of changes. After a failed check, the others are skipped.
"""

from __future__ import annotations

import hashlib
from collections.abc import Callable
from pathlib import Path
from typing import BinaryIO

import msgspec
from msgspec import Struct

from auditor import __version__
from auditor.errors import BundleError, StoreError
from auditor.model.bundle import BUNDLE_VERSION, Check, Manifest, Verification
from auditor.model.run import Run
from auditor.reports.words import plural
from auditor.runs.bundle import (
    CLOSING,
    MANIFEST,
    SIGNATURE,
    STAMP,
    STORE,
    SUMS,
    compare_replay,
    keyless,
    provenance,
    reevaluate,
    register,
    signing,
    timestamp,
)
from auditor.runs.bundle.archive import CHUNK_SIZE, BundleArchive, InvalidBundle, decompress
from auditor.runs.bundle.writing import checksum_file
from auditor.runs.store import RUNS, Store
from auditor.runs.store.contents import CONTENTS, REGISTER, content_folder
from auditor.runs.store.references import referenced_paths

MAX_MANIFEST = 1 << 28
SHOWN = 5
"""Maximum number of entries in a list."""
CHECKS = ("file", "contents", "signature", "time", "runs", "provenance", "judgement", "answers")
"""Checks of every bundle in their order. Each is a method of `_BundleChecks`."""
Progress = Callable[[str], None]


class TrustAnchors(Struct, frozen=True, kw_only=True):
    """The keys, identities and certificates against which a bundle is verified."""

    key: signing.PublicKey | None = None
    """Public key of the signer."""
    identity: keyless.Identity = keyless.Identity()
    """Identity of the signer, for keyless signatures."""
    authorities: bytes = b""
    """Certificates of timestamp authorities in PEM format."""
    sigstore: bytes = b""
    """Configuration of a private Sigstore. Empty for the public one."""


def verify(path: Path, trusted: TrustAnchors, most: int = 0, progress: Progress = lambda _: None) -> Verification:
    """Run all checks of a bundle. Raises BundleError if it cannot be read.

    At most `most` runs are evaluated again, or all if it is 0.
    """
    try:
        with path.open("rb") as file:
            digest = hashlib.sha256()
            while chunk := file.read(CHUNK_SIZE):
                digest.update(chunk)
            return _run_checks(_BundleChecks(file, str(path), trusted, most, progress), digest.hexdigest())
    except OSError as error:
        raise BundleError(f"{path}: {error.strerror or error}") from None
    except BundleError as error:
        raise BundleError(f"{path}: {error}", error.hint) from None


def _run_checks(bundle: _BundleChecks, sha256: str) -> Verification:
    checks: list[Check] = []
    for name in (*CHECKS, "register"):
        try:
            checks += filter(None, [getattr(bundle, name)()])
        except InvalidBundle as error:
            checks.append(Check(what=name, state="wrong", said=error.message, details=error.details, hint=error.hint))
            break
    states = {check.state for check in checks}
    return Verification(
        file=bundle.name,
        sha256=sha256,
        manifest={name: value for name, value in msgspec.structs.asdict(bundle.manifest).items() if name != "files"}
        if bundle.manifest is not None
        else {},
        checks=checks,
        exit_code=1 if "wrong" in states else 2 if "not checked" in states else 0,
    )


class _BundleChecks:
    """The checks of a bundle. Each method is a check, which requires the previous ones, and raises InvalidBundle."""

    manifest: Manifest | None = None

    def __init__(self, file: BinaryIO, name: str, trusted: TrustAnchors, most: int, progress: Progress) -> None:
        self.name, self._file, self._trusted, self._most, self._progress = name, file, trusted, most, progress
        self._sizes: dict[str, int] = {}
        self._runs: list[Run] = []

    def file(self) -> Check:
        """Check whether the ZIP file is safe to read, and looks the same in every program."""
        self._zip = BundleArchive(self._file)
        if MANIFEST not in self._zip.files:
            raise BundleError(
                f"not an evidence bundle: there is no {MANIFEST}", "Specify a ZIP file that `auditor export` wrote."
            )
        return Check(
            what="file", state="proven", said=f"The ZIP file is valid and contains {len(self._zip.files):,} files."
        )

    def contents(self) -> Check:
        """Check whether all files match the manifest."""
        data, manifest = self._read_manifest()
        existing, listed = set(self._zip.files) - CLOSING, manifest.files.keys()
        if existing != listed:
            raise InvalidBundle(
                f"The files in the bundle do not match {MANIFEST}.",
                [
                    f"{path} is {'not listed' if path in existing else 'missing'}"
                    for path in sorted(existing ^ listed)[:SHOWN]
                ],
            )
        if SUMS not in self._zip.files or self._zip.content(SUMS) != checksum_file(manifest, data):
            raise InvalidBundle(f"{SUMS} does not match {MANIFEST}.")
        for path in self._zip.files:
            if path not in CLOSING and self._hash_file(path) != manifest.files[path]:
                raise InvalidBundle(f"{path} was changed: its hash does not match {MANIFEST}.")
        return Check(what="contents", state="proven", said=f"The hashes of all files match {MANIFEST}.")

    def _read_manifest(self) -> tuple[bytes, Manifest]:
        """Return the manifest as bytes and as a record. Raises BundleError if its format is from a later version."""
        if self._zip.size(MANIFEST) > MAX_MANIFEST:
            raise InvalidBundle(f"{MANIFEST} is larger than {MAX_MANIFEST >> 20} MiB.")
        self._manifest = data = self._zip.content(MANIFEST)
        try:
            version = msgspec.json.decode(data, type=_VersionHeader).format
            if version != BUNDLE_VERSION:
                raise BundleError(
                    f"the bundle has the format {version or '?'}, but this version of `auditor` supports only {BUNDLE_VERSION}",
                    "Use the version of `auditor` that wrote the bundle, or a later one.",
                )
            self.manifest = manifest = msgspec.json.decode(data, type=Manifest)
        except (msgspec.MsgspecError, UnicodeDecodeError, RecursionError) as error:
            raise InvalidBundle(f"{MANIFEST} cannot be read: {error}") from None
        return data, manifest

    def _hash_file(self, path: str) -> str:
        """Return the SHA-256 of a file. Contents of the run store must also match their names after decompression."""
        digest = hashlib.sha256()
        if not path.startswith((f"{STORE}{CONTENTS}/", f"{STORE}{content_folder(REGISTER)}/")):
            for chunk in self._zip.pieces(path):
                digest.update(chunk)
            return digest.hexdigest()
        compressed = self._zip.content(path)
        size = 0
        for chunk in decompress(path, compressed):
            digest.update(chunk)
            size += len(chunk)
        name = "".join(path.split("/")[3:])
        if digest.hexdigest() != name:
            raise InvalidBundle(f"{path} was changed: its hash does not match its name.")
        self._sizes[name] = size
        return hashlib.sha256(compressed).hexdigest()

    def signature(self) -> Check:
        """Check who signed the bundle."""
        key, identity = self._trusted.key, self._trusted.identity
        if SIGNATURE not in self._zip.files:
            if key or identity.name:
                option = "--key" if key else "--identity"
                raise InvalidBundle(
                    f"The bundle is not signed, but {option} requires a signature.",
                    hint="Ask the sender whether the signature was removed.",
                )
            return Check(
                what="signature",
                state="not proven",
                said="The bundle is not signed. Anyone who had access to it could have changed the files and their hashes.",
                hint="To sign a bundle, use `auditor export --sign-key KEY`.",
            )
        signature = self._zip.content(SIGNATURE)
        if keyless.is_keyless(signature):
            return self._keyless_signature(signature)
        if identity.name:
            raise InvalidBundle("The bundle was signed with a key, but --identity requires a keyless signature.")
        fingerprint = signing.verify_signature(signature, self._manifest, key)
        if key is not None:
            return Check(
                what="signature", state="proven", said=f"The bundle was signed with the specified key, {fingerprint}."
            )
        return Check(
            what="signature",
            state="not proven",
            said=f"The bundle was signed with the key {fingerprint}. Its owner is not verified.",
            hint="Get the public key from the organization through a separate channel, and specify it with --key.",
        )

    def _keyless_signature(self, signature: bytes) -> Check:
        expected = self._trusted.identity
        if self._trusted.key is not None:
            raise InvalidBundle("The bundle has a keyless signature, but --key requires a signature with a key.")
        try:
            signer = keyless.verify_signature(signature, self._manifest, expected, self._trusted.sigstore)
        except BundleError as error:
            if expected.name:
                raise
            return Check(
                what="signature", state="not proven", said=f"The signature was not verified: {error}", hint=error.hint
            )
        if expected.name:
            return Check(
                what="signature", state="proven", said=f"The bundle was signed by {signer}, according to Sigstore."
            )
        return Check(
            what="signature",
            state="not proven",
            said=f"The bundle was signed by {signer}, according to Sigstore. It is not known whether this is the expected signer.",
            hint="Ask the organization for the identity of its signer, and specify it with --identity.",
        )

    def time(self) -> Check:
        """Check when the bundle existed."""
        name, authorities = "time", self._trusted.authorities
        if STAMP not in self._zip.files:
            if authorities and not provenance.has_timestamps(self._zip):
                raise InvalidBundle("The bundle has no timestamp, but --timestamp-ca requires one.")
            return Check(
                what=name,
                state="not proven",
                said="The bundle has no timestamp. Only the bundle itself shows when it was written.",
                hint="To add a timestamp, use `auditor export --timestamp-url URL`.",
            )
        stamped_file = SIGNATURE if SIGNATURE in self._zip.files else MANIFEST
        try:
            moment, authority = timestamp.verify_timestamp(
                self._zip.content(STAMP), self._zip.content(stamped_file), authorities
            )
        except BundleError as error:
            if authorities:
                raise
            return Check(
                what=name, state="not proven", said=f"The timestamp was not verified: {error}", hint=error.hint
            )
        if authorities:
            return Check(what=name, state="proven", said=f"The bundle existed at {moment}, according to {authority}.")
        return Check(
            what=name,
            state="not proven",
            said=f"The bundle existed at {moment}, according to {authority}. This authority is not verified.",
            hint="Specify the root certificate of this authority with --timestamp-ca.",
        )

    def runs(self) -> Check:
        """Check whether the records of all runs exist, and the contents of the requested runs."""
        assert self.manifest is not None
        requested = self.manifest.runs
        if not requested and not any(self._zip.names(RUNS)):
            return Check(what="runs", state="not proven", said="The bundle contains no runs.")
        try:
            self._store = Store(self._zip)
            all_runs = self._store.runs()
            self._runs = all_runs[len(all_runs) - len(requested) :]
            referenced = set().union(*(referenced_paths(self._store, run) for run in self._runs))
        except (StoreError, msgspec.MsgspecError, RecursionError, UnicodeDecodeError) as error:
            raise InvalidBundle(str(error)) from None
        if [run.number for run in self._runs] != requested:
            raise InvalidBundle(f"The runs in the bundle do not match {MANIFEST}.")
        if {run.organization for run in all_runs} != {self.manifest.organization}:
            raise InvalidBundle(f"Some runs do not belong to {self.manifest.organization}.")
        if differences := set(self._zip.names(CONTENTS)) ^ referenced:
            raise InvalidBundle(
                "The contents of the run store do not match the runs.",
                [
                    f"{path} {'is missing' if path in referenced else 'belongs to no run'}"
                    for path in sorted(differences)[:SHOWN]
                ],
            )
        first, last, record_count = all_runs[0], all_runs[-1], len(all_runs) - len(requested)
        span = (
            f"{first.as_of} to {last.as_of}. No run is missing between them."
            if len(all_runs) > 1
            else f"{first.as_of}."
        )
        return Check(
            what="runs",
            state="proven",
            said=f"The bundle contains {_format_runs(1, last.number)}, {span}",
            details=[
                *(
                    [f"For {_format_runs(1, record_count)}, the bundle contains only the record."]
                    if record_count
                    else []
                ),
                "The bundle cannot show whether there were later runs.",
            ],
        )

    def provenance(self) -> Check:
        """Check when and by whom the runs were written, and verify their timestamps."""
        assert self.manifest is not None
        pseudonyms = "pseudonyms" in self.manifest.asked
        return provenance.check(self._zip, self._runs, self._trusted.authorities, pseudonyms=pseudonyms)

    def judgement(self) -> Check:
        """Evaluate the runs again, and compare the results with the reports."""
        name = "judgement"
        if not self._runs:
            return Check(what=name, state="not proven", said="There is no run to evaluate.")
        reevaluation = reevaluate.check(self._store, self._runs, self._sizes, self._most, self._progress)
        details = [
            *(f"custom policy of the organization: {path}" for path in reevaluation.custom_policies),
            *_describe_changed_policies(len(reevaluation.changed_policies)),
        ]
        if reevaluation.later:
            return Check(
                what=name,
                state="not checked",
                said=f"{len(reevaluation.later):,} of {len(self._runs):,} runs are from a later version than this one, {__version__}.",
                details=details,
                hint="Use the version of `auditor` that wrote the bundle, or a later one.",
            )
        evaluated = len(reevaluation.evaluated)
        comparison = (
            "All reports are identical."
            if reevaluation.exact == evaluated
            else (
                f"All statuses are the same. {reevaluation.exact:,} reports are identical; the others were written by "
                "another build of `auditor`."
            )
        )
        unchanged = len(self._runs) - evaluated - reevaluation.not_selected
        message = f"{evaluated:,} of {len(self._runs):,} runs were evaluated again with the policies in the bundle. {comparison}"
        if reevaluation.not_selected:
            selected = f"selected at random: {', '.join(map(str, reevaluation.evaluated))}"
            return Check(
                what=name,
                state="not proven",
                said=message,
                details=[selected, *details],
                hint="To evaluate all runs, remove --most.",
            )
        others = f" The data of the other {unchanged:,} did not change." if unchanged else ""
        return Check(what=name, state="proven", said=message + others, details=details)

    def answers(self) -> Check:
        """Compare the evidence with the recorded API responses."""
        if not self._runs:
            return Check(
                what=compare_replay.WHAT, state="not proven", said="There is no run with responses to compare."
            )
        return compare_replay.check(self._store, self._runs, self._sizes, self._most, self._progress)

    def register(self) -> Check | None:
        """Derive the register of changes again, if the bundle contains one."""
        assert self.manifest is not None
        return register.check(self._zip, self.manifest, self._sizes) if register.is_packed(self._zip) else None


def _describe_changed_policies(count: int) -> list[str]:
    """Return a note if built-in policies differ from this build."""
    policies = plural(count, "built-in policy differs", "built-in policies differ")
    explanation = "Only the build that evaluated the runs can show whether they were changed."
    return [f"{policies} from this build of `auditor`. {explanation}"] if count else []


def _format_runs(first: int, last: int) -> str:
    return f"runs {first:,} to {last:,}" if last > first else f"run {first:,}"


class _VersionHeader(Struct):
    format: str = ""
