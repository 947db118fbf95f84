"""Check that the pages, tables and workbooks of a bundle are those that its runs and its register give.

A difference is `wrong` if this build wrote the bundle. With another build, only different outcomes, populations,
counts and accounts are `wrong`. Other differences are `not proven`, because the signer can state any build.
"""

import re
from collections.abc import Iterator, Mapping, Sequence

from auditor import __version__, package_data, releases
from auditor.model.bundle import Check, ExportInputs
from auditor.model.register import Register
from auditor.model.run import Run
from auditor.runs.assessment.pseudonyms import ORIGINALS
from auditor.runs.bundle import CLOSING, INPUTS, SIGNATURE, STORE, deriving, outcomes, register, workbook
from auditor.runs.bundle.archive import NAME, BundleArchive, InvalidBundle
from auditor.runs.bundle.earlier_releases import INSTALL
from auditor.runs.bundle.reevaluate import MALFORMED
from auditor.runs.store import FILE, Store, record_path
from auditor.runs.store.timestamps import timestamp_path
from auditor.version import parse_version
from auditor.words import inflect, plural, shorten_lines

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
_EXCERPT = 60
"""Number of characters to show from the first difference on."""


class Underivable(Exception):
    """The runs and inputs of a bundle give no pages."""


def derive(store: Store, inputs: ExportInputs, runs: Sequence[Run], changes: Register | None) -> dict[str, bytes]:
    """Return the pages as this build writes them: path -> content. `runs` are the runs with contents. Raises
    InvalidBundle and Underivable."""
    try:
        if deriving.applicable_aliases(store, runs, inputs.renamed_controls) != inputs.renamed_controls:
            raise InvalidBundle(f"{INPUTS} renames a control that is in no run, or gives two controls the same ID.")
        files = {**deriving.assessment_files(store, inputs, changes), **(register.render(changes) if changes else {})}
    except (*MALFORMED, AttributeError, ArithmeticError) as error:
        raise Underivable(f"{type(error).__name__}: {error}") from None
    if unsafe := [path for path in files if not NAME.fullmatch(path)]:
        raise InvalidBundle("The ID of a control is not a valid file name.", shorten_lines(unsafe))
    return files


def is_this_build(inputs: ExportInputs) -> bool:
    """Return whether a bundle states that this build wrote it."""
    return inputs.build == package_data.build_hash()


def is_later(inputs: ExportInputs) -> bool:
    """Return whether a bundle states that a later version wrote it."""
    return not is_this_build(inputs) and parse_version(inputs.version) > parse_version(__version__)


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


def check(archive: BundleArchive, inputs: ExportInputs, derived: Mapping[str, bytes]) -> Check:
    """Compare the pages in the bundle with the derived ones. Raises InvalidBundle."""
    packed = set(filter(_PAGES.fullmatch, archive.files))
    differences = {
        path: difference
        for path in sorted(packed | derived.keys(), key=lambda path: ("/" in path, path != "index.html", path))
        if (difference := _find_difference(path, archive.content(path) if path in packed else None, derived.get(path)))
    }
    if is_later(inputs):
        return unverified(
            inputs, f"{plural(len(differences), 'file differs', 'files differ')} from what this build derives."
        )
    if not differences:
        said = f"All {len(derived):,} pages, tables and workbooks were derived again, and match those in the bundle."
        return Check.proven(WHAT, said, details=list(_declarations(archive, inputs)))
    if is_this_build(inputs):
        raise InvalidBundle(
            f"{plural(len(differences), 'file does', 'files do')} not follow from the runs and the register.",
            shorten_lines([f"{path}: {difference}" for path, difference in differences.items()]),
            READ_DERIVED,
        )
    compared = _compare_outcomes(
        archive, inputs, {path: derived[path] for path in differences if path in packed & derived.keys()}
    )
    return unverified(
        inputs,
        f"{plural(len(differences), 'file differs', 'files differ')} from what this build derives, and may have been "
        f"edited: {', '.join(shorten_lines(list(differences)))}.",
        f"{plural(compared, 'outcome')} in these files {inflect(compared, 'matches', 'match')} the runs. Everything "
        "else that they show is not verified."
        if compared
        else "No outcome in these files could be compared.",
        *shorten_lines([f"{path} is missing." for path in differences if path not in packed]),
        *_declarations(archive, inputs),
        READ_UNTIL_PROVEN,
    )


def unverified(inputs: ExportInputs, *details: str) -> Check:
    """Return the check for pages that another build wrote, according to the bundle."""
    author, hint = "another build of `auditor`", "Ask the organization for an export with this build."
    release = releases.find(inputs.version)
    if is_later(inputs):
        author = f"a later version, {inputs.version},"
        hint = "Use the version of `auditor` that wrote the bundle, or a later one."
    elif release and parse_version(release.version) < parse_version(__version__):
        author = f"release {release.name}"
        if inputs.build:  # a release that does not record the inputs cannot derive the pages again
            hint = f"To prove the pages of the bundle, verify it with release {release.name}. {INSTALL}"
    return Check(
        what=WHAT,
        state="not checked" if is_later(inputs) else "not proven",
        said=f"The pages are not verified. The bundle states that {author} wrote them.",
        details=list(details),
        hint=hint,
    )


def _compare_outcomes(archive: BundleArchive, inputs: ExportInputs, derived: Mapping[str, bytes]) -> int:
    """Return the number of outcomes that match. Raises InvalidBundle if one differs."""
    # without recorded inputs, only the tables show the renames, and these can change the counts on the page
    tables = (archive.content(path) for path in derived if path.startswith("csv/") and not inputs.build)
    renamed = outcomes.renamed_resources(tables)
    results = [
        outcomes.compare(path, archive.content(path), content, renamed)
        for path, content in derived.items()
        if not (renamed and path == "index.html")
    ]
    if differences := [difference for _, found in results for difference in found]:
        raise InvalidBundle(
            f"{plural(len(differences), 'outcome contradicts', 'outcomes contradict')} the runs.",
            shorten_lines(differences),
            f"The bundle states that another build of `auditor` wrote it. Verify it with that build. {READ_DERIVED}",
        )
    return sum(count for count, _ in results)


def _find_difference(path: str, packed: bytes | None, derived: bytes | None) -> str:
    """Return the first difference of a file, or "" if there is none. None stands for a missing file."""
    if packed == derived:
        return ""
    if packed is None or derived is None:
        return "it is missing" if packed is None else "`auditor export` does not write it for these runs"
    if path.endswith(".xlsx"):
        return workbook.find_difference(packed, derived)
    start = next(
        (index for index, pair in enumerate(zip(packed, derived, strict=False)) if pair[0] != pair[1]),
        min(len(packed), len(derived)),
    )
    line = packed.count(b"\n", 0, start) + 1
    actual, expected = (
        data[start : start + _EXCERPT].decode(errors="replace").partition("\n")[0] for data in (packed, derived)
    )
    return f"line {line:,} has `{actual}` instead of `{expected}`"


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
