"""Check that the pages, tables and workbooks of a bundle are those that its runs and its register give.

The pages are derived again in the layout of the release that wrote them (`layouts`), and may differ only by that
release's words (`rewording`). The signer can state any version, so nothing else is accepted.
"""

import re
from collections.abc import Iterator, Mapping, Sequence

from auditor.model.bundle import Check, ExportInputs
from auditor.model.layout import THIS_BUILD, Layout
from auditor.model.register import Register
from auditor.model.run import Run
from auditor.runs.assessment.pseudonyms import ORIGINALS
from auditor.runs.bundle import CLOSING, INPUTS, SIGNATURE, STORE, deriving, register, workbook
from auditor.runs.bundle.archive import NAME, BundleArchive, InvalidBundle
from auditor.runs.bundle.earlier_releases import INSTALL
from auditor.runs.bundle.layouts import Writer
from auditor.runs.bundle.reevaluate import MALFORMED
from auditor.runs.bundle.rewording import Rewording
from auditor.runs.store import FILE, Store, record_path
from auditor.runs.store.timestamps import timestamp_path
from auditor.words import plural, shorten_lines

WHAT = "pages"
READ_DERIVED = "To read the files that follow from the runs instead, add --write-pages FOLDER."
READ_UNTIL_PROVEN = "To read what follows from the runs in the meantime, add --write-pages FOLDER."
_PAGES = re.compile(
    r"index\.html|evidence\.xlsx|oscal\.json|(csv|tables)/[\w.-]+\.csv|register/register\.(html|xlsx|json)"
)
"""Files that an export derives."""
_CHECKED_FOLDERS = (f"{STORE}contents/", f"{STORE}register/")
"""Folders in which other checks reject additional files."""
_ORIGINAL = re.compile(r"[0-9a-f]{64}  runs/(\d{8})\.json")


class Underivable(Exception):
    """The runs and inputs of a bundle give no pages."""


def derive(
    store: Store, inputs: ExportInputs, runs: Sequence[Run], changes: Register | None, layout: Layout
) -> dict[str, bytes]:
    """Return the pages in a layout, with the words of this build: path -> content. `runs` are the runs with contents.
    Raises InvalidBundle and Underivable."""
    try:
        if deriving.applicable_aliases(store, runs, inputs.renamed_controls) != inputs.renamed_controls:
            raise InvalidBundle(f"{INPUTS} renames a control that is in no run, or gives two controls the same ID.")
        files = dict(deriving.assessment_files(store, inputs, changes, layout=layout))
        if changes is not None:
            files |= register.render(changes, layout)
    except (*MALFORMED, AttributeError, ArithmeticError) as error:
        raise Underivable(f"{type(error).__name__}: {error}") from None
    if unsafe := [path for path in files if not NAME.fullmatch(path)]:
        raise InvalidBundle("The ID of a control is not a valid file name.", shorten_lines(unsafe))
    return files


def check_names(archive: BundleArchive, inputs: ExportInputs, all_runs: Sequence[Run]) -> None:
    """Check that the bundle contains only files that an export writes. Raises InvalidBundle."""
    records = (STORE + path(run.number) for run in all_runs for path in (record_path, timestamp_path))
    known = {*CLOSING, INPUTS, register.INPUTS, STORE + FILE, *records, *([ORIGINALS] if inputs.pseudonyms else [])}
    added = [
        path
        for path in archive.files
        if path not in known and not path.startswith(_CHECKED_FOLDERS) and not _PAGES.fullmatch(path)
    ]
    if added:
        raise InvalidBundle("The bundle contains files that `auditor export` does not write.", shorten_lines(added))
    if inputs.pseudonyms and all_runs:
        lines = archive.content(ORIGINALS).decode(errors="replace").splitlines() if ORIGINALS in archive.files else []
        numbers = [int(match[1]) if (match := _ORIGINAL.fullmatch(line)) else -1 for line in lines]
        if not numbers or numbers != list(range(max(numbers[0], 1), numbers[0] + len(all_runs))):
            raise InvalidBundle(f"{ORIGINALS} does not list consecutive records, one for each run.")


def check(archive: BundleArchive, inputs: ExportInputs, writer: Writer, derived: Mapping[str, bytes]) -> Check:
    """Compare the pages in the bundle with the derived ones. Raises InvalidBundle."""
    packed = set(filter(_PAGES.fullmatch, archive.files))
    differences = []
    for path in sorted(packed | derived.keys(), key=lambda path: ("/" in path, path != "index.html", path)):
        content = archive.content(path) if path in packed else None
        if content and path == register.PATHS["json"] and writer.is_release:
            continue  # an earlier release lacked some fields, so the check of the register has compared it
        if difference := _find_difference(path, content, derived.get(path), writer.words):
            differences.append(f"{path}: {difference}")
    if differences and writer.is_known:
        other_writer = f"The bundle states that {writer.name} wrote it. You can also verify it with that program. "
        raise InvalidBundle(
            f"{plural(len(differences), 'file does', 'files do')} not follow from the runs and the register.",
            shorten_lines(differences),
            READ_DERIVED if writer.layout is THIS_BUILD else other_writer + READ_DERIVED,
        )
    if differences or writer.is_later:
        return unverified(writer, *shorten_lines(differences), READ_UNTIL_PROVEN)
    said = f"All {len(derived):,} pages, tables and workbooks were derived again, and match those in the bundle."
    if writer.is_release:
        said += f" They have the layout and the words of {writer.name}."
    return Check.proven(WHAT, said, details=list(_declarations(archive, inputs)))


def unverified(writer: Writer, *details: str) -> Check:
    """Return the check for pages that this build cannot derive, and that can therefore have been edited."""
    hint = "Ask the organization for an export with this build."
    if writer.is_later:
        hint = "Use the version of `auditor` that wrote the bundle, or a later one."
    elif writer.is_release:
        hint = f"To prove the pages of the bundle, verify it with {writer.name}. {INSTALL}"
    return Check(
        what=WHAT,
        state="not checked" if writer.is_later else "not proven",
        said=f"The pages are not verified, and may have been edited. The bundle states that {writer.name} wrote them.",
        details=list(details),
        hint=hint,
    )


def _find_difference(path: str, packed: bytes | None, derived: bytes | None, words: Rewording) -> str:
    """Return the first difference of a file, or "" if there is none. None stands for a missing file."""
    if packed == derived:
        return ""
    if packed is None or derived is None:
        return "it is missing" if packed is None else "`auditor export` does not write it for these runs"
    if path.endswith(".xlsx"):
        return workbook.find_difference(packed, derived, words)
    return words.find_difference(packed, derived)


def _declarations(archive: BundleArchive, inputs: ExportInputs) -> Iterator[str]:
    """Yield what the pages show, but no check proves."""
    yield "Causes, their commits and whether they weaken the rules are those that the runs state. They are not verified."
    if renamed := inputs.renamed | inputs.renamed_controls:
        renames = shorten_lines([f"{old} is now {new}" for old, new in renamed.items()])
        yield f"The signer declares these renames: {'; '.join(renames)}."
    if inputs.sample is not None:
        yield f"The signer chose the seed of the sample, {inputs.sample.seed}. Check that it is the agreed one."
    if inputs.responses:
        yield "Management's responses are statements of the organization. Nothing in the bundle proves them."
    if inputs.company_controls:
        yield "The signer chose the company's controls and their mapping. Check that they are the agreed ones."
    if inputs.register_omitted:
        yield "The register of changes is not included."
    if inputs.signature not in {None, "none"} and SIGNATURE not in archive.files:
        yield "The cover states that the export signed the bundle, but the signature is missing."
