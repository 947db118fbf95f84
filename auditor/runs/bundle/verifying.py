"""Verify a bundle offline: its integrity, signature and timestamp, and whether the evidence gives the results in the
reports.

The checks run in this order: ZIP file, hashes, signature, timestamp, run records, period, origin of the runs,
evaluation, messages, API responses, register of changes, and pages. After a failed check, the others are skipped.
"""

import hashlib
from collections.abc import Callable, Generator, Iterator, Mapping
from functools import cached_property
from pathlib import Path
from typing import BinaryIO

import msgspec
from msgspec import Struct

from auditor import __version__
from auditor.errors import BundleError, EvidenceError, StoreError
from auditor.evidence.chunks import hash_pieces
from auditor.evidence.upgrade import read_format
from auditor.model.bundle import Check, ExportInputs, Manifest, Verification
from auditor.model.layout import Layout
from auditor.model.register import Register
from auditor.model.run import Run
from auditor.releases import Release
from auditor.runs.assessment.period import Period
from auditor.runs.bundle import (
    CLOSING,
    MANIFEST,
    SIGNATURE,
    STAMP,
    STORE,
    SUMS,
    compare_replay,
    coverage,
    earlier_releases,
    example_key,
    keyless,
    layouts,
    pages,
    provenance,
    reevaluate,
    register,
    selection,
    signing,
    timestamp,
)
from auditor.runs.bundle.archive import (
    CHUNK_SIZE,
    NOT_CHECKED_HERE,
    BundleArchive,
    InvalidBundle,
    NotCheckedHere,
    decompress,
)
from auditor.runs.bundle.conclusion import conclude, decide_exit_code, find_next_step
from auditor.runs.bundle.earlier_releases import format_runs
from auditor.runs.bundle.inputs import check_selection, read_inputs
from auditor.runs.bundle.primitives import Primitives
from auditor.runs.bundle.reevaluate import SHOWN
from auditor.runs.bundle.writing import checksum_file
from auditor.runs.store import Store
from auditor.runs.store.contents import CONTENTS, REGISTER, content_folder, content_path
from auditor.runs.store.references import referenced_paths
from auditor.runs.store.timestamps import TIMESTAMPS
from auditor.words import inflect, plural, shorten_lines
from auditor.workers import Workers

MAX_MANIFEST = 1 << 28
PROGRESS_BYTES = 1 << 25
"""Bytes that are hashed between two progress messages."""
PROGRESS_FILES = 2000
"""Files that are hashed between two progress messages."""
CHECKS = (
    "file",
    "contents",
    "signature",
    "time",
    "runs",
    "period",
    "origin",
    "judgement",
    "messages",
    "answers",
    "register",
    "pages",
)
"""Checks in their order. Each is a method of `_BundleChecks`. `messages` applies only to a bundle with runs of
earlier releases, and `register` to one with a register."""
Progress = Callable[[str], None]
type PagesHandler = Callable[[Mapping[str, bytes]], None]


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


class BundleContents(Struct, frozen=True):
    """The data from which the pages of a bundle are derived."""

    store: Store
    inputs: ExportInputs
    register: Register | None
    layout: Layout


class VerifiedBundle(Struct, frozen=True):
    """A bundle after all checks."""

    verification: Verification
    pages: Mapping[str, bytes]
    """Pages as this build derives them. Empty if an earlier check failed, or if they cannot be derived."""
    contents: BundleContents | None
    """None if there are no pages."""


def verify(
    path: Path,
    trusted: TrustAnchors,
    most: int = 0,
    progress: Progress = lambda _: None,
    *,
    on_pages: PagesHandler = lambda _: None,
    workers: Workers | None = None,
) -> Verification:
    """Run all checks of a bundle. Raises BundleError if it cannot be read.

    At most `most` runs are evaluated again, or all if it is 0. `on_pages` receives the pages as this build derives
    them, path -> content, unless an earlier check fails.
    """
    primitives = Primitives()
    primitives.workers = workers
    for step in verify_in_steps(path, str(path), trusted, primitives, most, progress):
        if isinstance(step, VerifiedBundle):
            bundle = step
    if bundle.pages:
        on_pages(bundle.pages)
    return bundle.verification


def verify_in_steps(
    path: Path, name: str, trusted: TrustAnchors, primitives: Primitives, most: int, progress: Progress
) -> Generator[Check | VerifiedBundle | None]:
    """Yield each check as soon as it is done, and then the bundle. Raises BundleError, which contains `name`.

    None means that the primitives are waiting for results. The bundle can be read until the iterator ends.
    """
    try:
        with path.open("rb") as file:
            digest = hashlib.sha256()
            while chunk := file.read(CHUNK_SIZE):
                digest.update(chunk)
                if file.tell() % PROGRESS_BYTES == 0:
                    progress(f"the first {file.tell() >> 20:,} MiB")
            bundle = _BundleChecks(file, name, trusted, most, progress, primitives)
            checks: list[Check] = []
            for what in CHECKS:
                check = _run_check(bundle, what)
                while primitives.is_waiting():
                    yield None
                    check = _run_check(bundle, what)
                if check is not None:
                    checks.append(primitives.reword(check))
                    yield checks[-1]
                    if check.state == "wrong":
                        break
            yield bundle.finish(_summarize(bundle, checks, digest.hexdigest()))
    except OSError as error:
        raise BundleError(f"{name}: {error.strerror or error}") from None
    except BundleError as error:
        raise BundleError(f"{name}: {error}", error.hint) from None


def _run_check(bundle: _BundleChecks, name: str) -> Check | None:
    try:
        check: Check | None = getattr(bundle, name)()
    except InvalidBundle as error:
        return Check(what=name, state="wrong", said=error.message, details=error.details, hint=error.hint)
    except NotCheckedHere as error:
        return Check(what=name, state="not checked", said=f"{error} {NOT_CHECKED_HERE}.", needs_command=True)
    return check


def _summarize(bundle: _BundleChecks, checks: list[Check], sha256: str) -> Verification:
    return Verification(
        file=bundle.name,
        sha256=sha256,
        manifest={name: value for name, value in msgspec.structs.asdict(bundle.manifest).items() if name != "files"}
        if bundle.manifest is not None
        else {},
        checks=checks,
        conclusion=conclude(checks),
        exit_code=decide_exit_code(checks),
        next_step=find_next_step(checks),
    )


class _BundleChecks:
    """The checks of a bundle. Each method is a check, which requires the previous ones, and raises InvalidBundle."""

    manifest: Manifest | None = None
    _inputs: ExportInputs

    def __init__(
        self, file: BinaryIO, name: str, trusted: TrustAnchors, most: int, progress: Progress, primitives: Primitives
    ) -> None:
        self._primitives = primitives
        self.name, self._file, self._trusted, self._most, self._progress = name, file, trusted, most, progress
        self._sizes: dict[str, int] = {}
        self._runs: list[Run] = []
        """Runs with contents."""
        self._all_runs: list[Run] = []
        self._proving: list[Run] = []
        """Runs with contents that prove approvals in `_runs`. They can be older than the period."""
        self._evaluated: frozenset[int] = frozenset()
        """Numbers of the runs whose documents were checked and evaluated again."""
        self._releases: Mapping[int, Release] = {}
        """Number of each run whose messages only an earlier release can prove -> this release."""
        self._register: Register | None = None
        self.derived: Mapping[str, bytes] = {}
        """Pages as this build derives them."""

    @cached_property
    def _writer(self) -> layouts.Writer:
        return layouts.find_writer(self._inputs, self._all_runs)

    def finish(self, verification: Verification) -> VerifiedBundle:
        """Return what the checks have read and derived."""
        contents = (
            BundleContents(self._store, self._inputs, self._register, self._writer.layout) if self.derived else None
        )
        return VerifiedBundle(verification, self.derived, contents)

    def file(self) -> Check:
        """Check whether the ZIP file is safe to read, and looks the same in every program."""
        self._zip = BundleArchive(self._file)
        if MANIFEST not in self._zip.files:
            raise BundleError(
                f"not an evidence bundle: there is no {MANIFEST}", "Specify a ZIP file that `auditor export` wrote."
            )
        return Check.proven("file", f"The ZIP file is valid and contains {len(self._zip.files):,} files.")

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
        for number, path in enumerate(self._zip.files, 1):
            if number % PROGRESS_FILES == 0:
                self._progress(f"file {number:,} of {len(self._zip.files):,}")
            if path not in CLOSING and self._hash_file(path) != manifest.files[path]:
                raise InvalidBundle(f"{path} was changed: its hash does not match {MANIFEST}.")
        return Check.proven("contents", f"The hashes of all files match {MANIFEST}.")

    def _read_manifest(self) -> tuple[bytes, Manifest]:
        """Return the manifest as bytes and as a record. Raises BundleError if its format is from a later version."""
        if self._zip.size(MANIFEST) > MAX_MANIFEST:
            raise InvalidBundle(f"{MANIFEST} is larger than {MAX_MANIFEST >> 20} MiB.")
        self._manifest = data = self._zip.content(MANIFEST)
        try:
            read_format(data)
            self.manifest = manifest = msgspec.json.decode(data, type=Manifest)
        except EvidenceError as error:
            raise BundleError(str(error), error.hint) from None
        except (msgspec.MsgspecError, UnicodeDecodeError, RecursionError) as error:
            raise InvalidBundle(f"{MANIFEST} cannot be read: {error}") from None
        return data, manifest

    def _hash_file(self, path: str) -> str:
        """Return the SHA-256 of a file. Contents of the run store must also match their names after decompression."""
        if not path.startswith((f"{STORE}{CONTENTS}/", f"{STORE}{content_folder(REGISTER)}/")):
            return hash_pieces(self._zip.pieces(path))
        compressed = self._zip.content(path)
        digest, size = hashlib.sha256(), 0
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
            return Check.not_proven(
                "signature",
                "The bundle is not signed. Anyone who had access to it could have changed the files and their hashes.",
                hint="Ask the organization to sign the bundle with `auditor export --sign-key KEY`.",
            )
        signature = self._zip.content(SIGNATURE)
        if keyless.is_keyless(signature):
            return self._keyless_signature(signature)
        if identity.name:
            raise InvalidBundle("The bundle was signed with a key, but --identity requires a keyless signature.")
        fingerprint = signing.verify_signature(signature, self._manifest, key, self._primitives.keys)
        details = [example_key.NOTE] if fingerprint == example_key.FINGERPRINT else []
        if key is not None:
            return Check.proven("signature", f"The bundle was signed with the specified key, {fingerprint}.", details)
        return Check.not_proven(
            "signature",
            f"The bundle was signed with the key {fingerprint}. Its owner is not verified.",
            details,
            hint="Get the public key from the organization through a separate channel, and specify it with --key.",
        )

    def _keyless_signature(self, signature: bytes) -> Check:
        expected = self._trusted.identity
        if self._trusted.key is not None:
            raise InvalidBundle("The bundle has a keyless signature, but --key requires a signature with a key.")
        try:
            signer = self._primitives.verify_keyless(signature, self._manifest, expected, self._trusted.sigstore)
        except BundleError as error:
            if expected.name:
                raise
            return Check.not_proven("signature", f"The signature was not verified: {error}", hint=error.hint)
        if expected.name:
            return Check.proven("signature", f"The bundle was signed by {signer}, according to Sigstore.")
        return Check.not_proven(
            "signature",
            f"The bundle was signed by {signer}, according to Sigstore. It is not known whether this is the expected signer.",
            hint="Ask the organization for the identity of its signer, and specify it with --identity.",
        )

    def time(self) -> Check:
        """Check when the bundle existed."""
        name, authorities = "time", self._trusted.authorities
        if STAMP not in self._zip.files:
            if authorities and not any(self._zip.names(TIMESTAMPS)):
                raise InvalidBundle("The bundle has no timestamp, but --timestamp-ca requires one.")
            return Check.not_proven(
                name,
                "The bundle has no timestamp. Only the bundle itself shows when it was written.",
                hint="To add a timestamp, use `auditor export --timestamp-url URL`.",
            )
        stamped_file = SIGNATURE if SIGNATURE in self._zip.files else MANIFEST
        try:
            moment, authority = timestamp.verify_timestamp(
                self._zip.content(STAMP), self._zip.content(stamped_file), authorities, self._primitives.timestamps
            )
        except timestamp.WeakTimestamp as error:
            if authorities:  # --timestamp-ca requires a proof
                raise
            return Check.not_proven(name, error.message, hint=error.hint)
        if authorities:
            return Check.proven(name, f"The bundle existed at {moment}, according to {authority}.")
        return Check.not_proven(
            name,
            f"The bundle existed at {moment}, according to {authority}. This authority is not verified.",
            hint="Specify the root certificate of this authority with --timestamp-ca.",
        )

    def runs(self) -> Check:
        """Check whether the records of all runs exist, and the contents of the requested runs."""
        assert self.manifest is not None
        requested = self.manifest.runs
        numbers = set(requested)
        self._inputs = read_inputs(self._zip, self.manifest)
        try:
            self._store = Store(self._zip)
            self._all_runs = all_runs = self._store.runs()
            self._runs = [run for run in all_runs if run.number in numbers]
            proving = selection.list_proving_runs(all_runs, self._runs)
            self._proving = [run for run in proving if self._has_contents(run)]
            referenced = set().union(*(referenced_paths(self._store, run) for run in (*self._runs, *self._proving)))
        except (StoreError, msgspec.MsgspecError, RecursionError, UnicodeDecodeError) as error:
            raise InvalidBundle(str(error)) from None
        if [run.number for run in self._runs] != requested:
            raise InvalidBundle(f"The runs in the bundle do not match {MANIFEST}.")
        if {run.organization for run in all_runs} - {self.manifest.organization}:
            raise InvalidBundle(f"Some runs do not belong to {self.manifest.organization}.")
        if self._store.organization not in {"", self.manifest.organization}:
            raise InvalidBundle(f"The run store does not belong to {self.manifest.organization}.")
        if self._inputs.build:
            check_selection(self._inputs, all_runs, self._runs)
        reevaluate.check_contents(self._zip.names(CONTENTS), referenced, "run")
        if not all_runs:
            return Check.not_proven("runs", "The bundle contains no runs.")
        first, last = all_runs[0], all_runs[-1]
        span = f"{first.as_of} to {last.as_of}. Each refers to the previous one" if last.number > 1 else first.as_of
        said = f"The bundle contains {format_runs(1, last.number)}, {span}."
        return Check.proven("runs", said, details=list(self._describe_records()))

    def _has_contents(self, run: Run) -> bool:
        """Return whether the bundle has the evidence of a run. A store can have pruned it."""
        return STORE + content_path(run.month, run.evidence.tree) in self._zip.files

    def _describe_records(self) -> Iterator[str]:
        """Yield the runs without contents, and what the records cannot show."""
        last, end = self._all_runs[-1], Period.parse(self._inputs.period).last
        limits = (self._runs[0].number - 1, self._runs[-1].number + 1) if self._runs else (last.number, last.number + 1)
        for first, final in ((1, limits[0]), (limits[1], last.number)):
            if first <= final:
                records = "records" if first < final else "record"
                yield f"For {format_runs(first, final)}, the bundle contains only the {records}."
        for run in (run for run in self._proving if run not in self._runs):
            yield f"The contents of run {run.number} are also included, because they prove an approval by a deleted account."
        if self._inputs.pseudonyms:
            yield "The runs are copies with pseudonyms. Only the original store shows whether they are accurate."
        if not end or last.as_of[:10] <= end:
            yield "The bundle cannot show whether there were later runs."

    def period(self) -> Check:
        """Check whether the runs cover the period."""
        try:
            dates = register.read_dates(self._zip)
            return coverage.check(Period.parse(self._inputs.period), self._all_runs, self._runs, dates)
        except (ValueError, TypeError, OverflowError) as error:
            raise InvalidBundle(f"A run has an invalid date or schedule: {error}") from None

    def origin(self) -> Check:
        """Check when, by whom and from what the runs were written."""
        selected = Period.parse(self._inputs.period).select_runs(self._all_runs)
        return provenance.check(
            self._store,
            selected,
            self._trusted.authorities,
            pseudonyms=self._inputs.pseudonyms,
            timestamps=self._primitives.timestamps,
        )

    def judgement(self) -> Check:
        """Evaluate the runs again, and compare the results with the reports."""
        name = "judgement"
        if not self._runs:
            hint = "Ask the organization for a bundle that contains at least one run."
            return Check.not_proven(name, "There is no run to evaluate.", hint=hint)
        reevaluation = reevaluate.check(
            self._store, self._runs, self._sizes, self._most, self._progress, self._primitives.workers
        )
        self._evaluated, self._releases = frozenset(reevaluation.evaluated), reevaluation.releases
        overriding = reevaluation.overriding_policies
        details = [
            *earlier_releases.list_runs(reevaluation.releases),
            *shorten_lines(reevaluation.differences),
            *_describe_incomplete_runs(reevaluation.incomplete),
            *(
                f"custom policy {'that can change built-in controls' if path in overriding else 'of the organization'}: "
                f"{path}"
                for path in reevaluation.custom_policies
            ),
            *_describe_changed_policies(reevaluation.changed_policies),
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
        reworded = len(self._evaluated - reevaluation.releases.keys()) - reevaluation.exact
        said = (
            f"{evaluated:,} of {plural(len(self._runs), 'run')} {inflect(evaluated, 'was', 'were')} evaluated again "
            "with the policies in the bundle."
        )
        said = " ".join([said, *_describe_matches(reevaluation, reworded)])
        if reevaluation.not_selected:
            selected = f"selected at random: {', '.join(map(str, reevaluation.evaluated))}"
            hint = "To evaluate all runs, remove --most."
            return Check.not_proven(name, said, details=[selected, *details], hint=hint)
        if unchanged := len(self._runs) - evaluated:
            said += f" The data of {plural(unchanged, 'other run')} did not change."
        if overriding:
            hint = "Ask the organization why its policies add to the built-in ones, and review these files."
            return Check.not_proven(name, said, details=details, hint=hint)
        if reevaluation.differences and not (reworded or reevaluation.changed_policies):
            return Check.not_proven(
                name, said, details=details, hint=earlier_releases.describe_next_step(reevaluation.releases)
            )
        if reworded or reevaluation.changed_policies or reevaluation.incomplete:
            hint = (
                "This build cannot distinguish the policies and reports of another build from edited ones. Ask the "
                "organization which commit of `auditor` evaluated the runs. Install it from a source that you trust, "
                "and verify the bundle with it."
            )
            return Check.not_proven(name, said, details=details, hint=hint)
        return Check.proven(name, said, details=details)

    def messages(self) -> Check | None:
        """State which releases can prove the messages of their runs, if there are runs of earlier releases."""
        return earlier_releases.check_messages(self._releases, self._inputs.version) if self._releases else None

    def answers(self) -> Check:
        """Compare the evidence with the recorded API responses."""
        if not self._runs:
            return Check.not_proven(compare_replay.WHAT, "There is no run with responses to compare.")
        return compare_replay.check(
            self._store,
            self._runs,
            self._sizes,
            self._most,
            self._progress,
            self._primitives.replay,
            workers=self._primitives.workers,
            evaluated=self._evaluated,
            proving=self._proving,
        )

    def register(self) -> Check | None:
        """Derive the register of changes again, if the bundle contains one."""
        assert self.manifest is not None
        if not register.is_packed(self._zip):
            return None
        check, self._register = register.check(self._zip, self.manifest, self._inputs, self._writer, self._sizes)
        return check

    def pages(self) -> Check:
        """Derive the pages, tables and workbooks again, and compare them."""
        self._progress("the pages")
        writer = self._writer
        try:
            self.derived = pages.derive(self._store, self._inputs, self._runs, self._register, writer.layout)
        except pages.Underivable as error:
            if writer.is_known:
                raise InvalidBundle(f"The pages cannot be derived from the runs: {error}") from None
            problem = f"This build cannot derive them: {error}"
        if not writer.is_later:
            pages.check_names(self._zip, self._inputs, self._all_runs)
        if not self.derived:
            return pages.unverified(writer, problem)
        return pages.check(self._zip, self._inputs, writer, self.derived)


def _describe_incomplete_runs(numbers: list[int]) -> list[str]:
    """Return a warning if the engine that wrote the reports has discarded findings."""
    runs = f"{plural(len(numbers), 'run')}: {', '.join(shorten_lines([str(number) for number in numbers]))}"
    cause = "Another build of `auditor` discarded the results of rules with an undefined value"
    return [f"Findings of custom policies can be missing in {runs}. {cause}."] if numbers else []


def _describe_changed_policies(paths: list[str]) -> list[str]:
    """Return a note if built-in policies differ from this build, and are not those of a release."""
    policies = plural(len(paths), "built-in policy differs", "built-in policies differ")
    names = ", ".join(shorten_lines([path.removeprefix("policies/") for path in paths]))
    cause = "The policies are those of no release, and may have been updated or weakened"
    return [f"{policies} from this build of `auditor`. {cause}: {names}."] if paths else []


def _describe_matches(reevaluation: reevaluate.Reevaluation, reworded: int) -> Iterator[str]:
    """Yield how the reports compare with the new ones. `reworded` does not count runs of earlier releases."""
    if reworded:
        yield (
            f"All statuses follow from the policies, but other content can differ in {plural(reworded, 'report')}, such as "
            "messages. The records state that another build of `auditor` wrote them."
        )
    elif reevaluation.differences or (reevaluation.releases and reevaluation.incomplete):
        yield "No status is better than the policies allow, but today's rules do not give the rest of these reports."
    elif not reevaluation.releases:
        yield inflect(reevaluation.exact, "The report is identical.", "All reports are identical.")
    elif not reevaluation.not_selected and not reevaluation.overriding_policies:
        yield earlier_releases.describe_proof(reevaluation.releases)
        if reevaluation.exact:
            yield inflect(reevaluation.exact, "The other report is identical.", "The other reports are identical.")
