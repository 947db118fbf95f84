"""The register of changes in a bundle: its files, and the check that the packed readings give the same register."""

import re
from collections.abc import Collection, Mapping, Sequence

import msgspec
from msgspec.structs import replace

from auditor import __version__, package_data
from auditor.errors import StoreError
from auditor.evidence.upgrade.runs import mark_standard_changes
from auditor.model.assessment import Sample
from auditor.model.bundle import Check, ExportInputs, Manifest, RegisterInputs
from auditor.model.formats import FIRST_FORMAT
from auditor.model.layout import THIS_BUILD, Feature, Layout
from auditor.model.readings import Reading, StoredReading
from auditor.model.register import Register, RegisterSettings
from auditor.model.run import Run
from auditor.readers.oci.strict_json import InvalidContent, parse_object
from auditor.reports.common import register as formats
from auditor.reports.common.register import html, summary, xlsx
from auditor.reports.json import encode_value
from auditor.runs.assessment.period import Period
from auditor.runs.bundle import STORE
from auditor.runs.bundle.archive import MAX_FILE, BundleArchive, InvalidBundle
from auditor.runs.bundle.layouts import Writer
from auditor.runs.bundle.reevaluate import MALFORMED, SHOWN, check_contents
from auditor.runs.register import build_register, intervals, load_readings
from auditor.runs.register.building import find_dates
from auditor.runs.register.excerpt import select_period
from auditor.runs.register.storing import encode_copies, list_names, load_records, reading_path
from auditor.runs.store import Store, references
from auditor.runs.store.contents import REGISTER, content_path
from auditor.words import plural, shorten_lines

WHAT = "register"
PATHS = {name: f"register/register.{name}" for name in ("html", "xlsx", "json")}
"""Format -> path in the bundle."""
INPUTS = "register/inputs.json"


class PackedRegister(msgspec.Struct, frozen=True):
    """A register with what a bundle needs to contain for it."""

    register: Register
    files: dict[str, bytes]
    """Path in the bundle -> content."""
    objects: dict[str, bytes]
    """The readings of the period and their contents: path in a store -> data."""


def pack(
    store: Store, all_runs: Sequence[Run], settings: RegisterSettings, requested: Period, sample: Sample | None
) -> PackedRegister:
    """Return the register for the period of a bundle. Raises StoreError."""
    readings = load_readings(store)
    period = _complete_period(requested, all_runs, readings)
    inputs = RegisterInputs(
        build=package_data.build_hash(), start=period.first, end=period.last, sample=sample, settings=settings
    )
    readings = select_period(readings, settings, intervals.of_dates(*find_dates(readings, period.first, period.last)))
    register = _derive(readings, inputs, store.organization)
    files = render(register)
    files[INPUTS] = f"{encode_value(inputs)}\n".encode()
    # readings that were added in the meantime are not part of this register
    return PackedRegister(register, files, encode_copies(load_records(store)[: len(readings)], readings))


def _complete_period(requested: Period, all_runs: Sequence[Run], readings: Sequence[Reading]) -> Period:
    """Return the period with both dates. A missing one includes all runs and all readings."""
    return requested.with_runs(requested.select_runs(all_runs), find_dates(readings, requested.first, requested.last))


def read_dates(archive: BundleArchive) -> tuple[str, ...]:
    """Return the first and last date that the register of a bundle states, if any. `check` verifies them."""
    try:
        inputs = msgspec.json.decode(archive.content(INPUTS), type=RegisterInputs) if INPUTS in archive.files else None
    except MALFORMED:
        return ()
    return (inputs.start, inputs.end) if inputs else ()


def render(register: Register, layout: Layout = THIS_BUILD) -> dict[str, bytes]:
    """Return the files of a register: path in the bundle -> content."""
    return {
        PATHS["html"]: html.render(register, layout),
        PATHS["xlsx"]: xlsx.render(register, layout),
        PATHS["json"]: formats.render(register, "json"),
    }


def _read_packed(archive: BundleArchive, manifest: Manifest) -> Register:
    """Return the register that a bundle states, in the current format. Raises the errors in `MALFORMED`."""
    try:
        stored = parse_object(archive.content(PATHS["json"]))
    except InvalidContent as error:
        raise InvalidBundle(f"{PATHS['json']} is invalid: {error}.") from None
    if manifest.format == FIRST_FORMAT:
        mark_standard_changes(stored)
    return msgspec.convert(stored, Register)


def _derive(
    readings: Sequence[Reading],
    inputs: RegisterInputs,
    organization: str,
    lacks: Collection[Feature] = (),
) -> Register:
    return build_register(
        readings,
        inputs.settings,
        organization=organization,
        start=inputs.start,
        end=inputs.end,
        sample=inputs.sample,
        lacks=lacks,
    )


def _object_paths(store: Store, records: Sequence[StoredReading]) -> list[str]:
    """Return the paths of these records, their lists and their API responses."""
    names = {name for record in records for name in list_names(record)}
    names |= references.response_names(store, REGISTER, {record.answers for record in records if record.answers})
    contents = sorted(content_path(REGISTER, name) for name in names)
    return [*(reading_path(record.number) for record in records), *contents]


def is_packed(archive: BundleArchive) -> bool:
    """Return whether a bundle contains any part of a register."""
    return any(path.startswith(("register/", f"{STORE}{REGISTER}/")) for path in archive.files)


def check(
    archive: BundleArchive, manifest: Manifest, export: ExportInputs, writer: Writer, sizes: Mapping[str, int]
) -> tuple[Check, Register | None]:
    """Check the chain of the readings, and derive the register from them again. Return the check and the derived
    register, which is None for a later version. Raises InvalidBundle.

    `sizes` contains the uncompressed size of each content.
    """
    if writer.is_later:
        return Check(
            what=WHAT,
            state="not checked",
            said=f"The register is from a later version than this one, {__version__}.",
            hint="Use the version of `auditor` that wrote the bundle, or a later one.",
        ), None
    if missing := [path for path in (*PATHS.values(), INPUTS) if path not in archive.files]:
        raise InvalidBundle("The register of changes is incomplete.", [f"{path} is missing" for path in missing])
    try:
        readings = _load_readings(archive, manifest, sizes)
        inputs = msgspec.json.decode(archive.content(INPUTS), type=RegisterInputs)
        packed = _read_packed(archive, manifest)
        requested = Period.parse(export.period)
        period = _complete_period(requested, Store(archive).runs(), readings)
        lacks = writer.layout.lacks
        derived = current = _derive(readings, inputs, manifest.organization, lacks)
        if "agents" in lacks:
            current = _derive(readings, inputs, manifest.organization, lacks - {"agents"})
    except StoreError as error:
        raise InvalidBundle(str(error)) from None
    except (*MALFORMED, AttributeError, re.error, OverflowError) as error:
        raise InvalidBundle(f"The register of changes cannot be derived from its readings: {error}") from None
    # earlier builds leave a date empty that was not requested
    has_period = Period(inputs.start, inputs.end) in {period, requested}
    if not has_period or (inputs.sample, inputs.build) != (export.sample, export.build or inputs.build):
        raise InvalidBundle(f"The period, sample or build in {INPUTS} is not that of the bundle.")
    if "marked_changes" in lacks:
        derived = replace(derived, marked=None)
    if difference := writer.words.find_difference(formats.render(packed, "json"), formats.render(derived, "json")):
        details = [*_differences(derived, packed), difference]
        if writer.is_known:
            raise InvalidBundle(f"{PATHS['json']} does not match the readings.", details)
        said = f"{PATHS['json']} differs from what this build derives. The bundle states that {writer.name} wrote it."
        return Check(
            what=WHAT, state="not checked", said=said, details=details, hint="Verify the bundle with that program."
        ), derived
    said = (
        f"The register with {plural(len(packed.rows), 'change')} was derived again from "
        f"{plural(len(readings), 'reading')}. No reading is missing between the first and the last."
    )
    details = [
        f"The signer declares the waivers and the patterns for tickets and emergency changes in {INPUTS}.",
        *(["The signer also declares `process` and `services` there."] if packed.services else []),
        *([summary.describe_imports(derived)] if derived.imports else []),
        "The readings are not compared with the responses of servers.",
        "The bundle cannot show whether there were later readings.",
        *_describe_agents(derived, current),
    ]
    if packed.marked is None:
        details.append("The register in the bundle does not mark bypasses and emergency changes.")
    return Check.proven(WHAT, said, details=details), derived


def _describe_agents(earlier: Register, current: Register) -> list[str]:
    """Return a note if the changes of agents have other results in this version."""
    names = [old.id for old, new in zip(earlier.rows, current.rows, strict=True) if old.tests != new.tests]
    note = (
        "The release that wrote the register did not check who directed an agent. This version gives other results "
        f"for {plural(len(names), 'change')}: {', '.join(shorten_lines(names))}."
    )
    return [note] if names else []


def _load_readings(archive: BundleArchive, manifest: Manifest, sizes: Mapping[str, int]) -> list[Reading]:
    """Return the readings if they are complete, and the bundle contains nothing else in their folder."""
    store = Store(archive)
    if store.organization != manifest.organization:
        raise InvalidBundle(f"The readings do not belong to {manifest.organization}.")
    records = load_records(store)
    if not records:
        raise InvalidBundle("The bundle contains a register of changes, but no readings.")
    if sum(sizes.get(name, 0) for name in {name for record in records for name in list_names(record)}) > MAX_FILE:
        raise InvalidBundle(f"The readings are larger than {MAX_FILE >> 20} MiB.")
    check_contents(archive.names(REGISTER), set(_object_paths(store, records)), "reading")
    return load_readings(store)


def _differences(derived: Register, packed: Register) -> list[str]:
    """Return the first changes that differ."""
    expected, actual = ({row.id: row for row in register.rows} for register in (derived, packed))
    return [
        f"{name} {'is missing' if name not in actual else 'differs' if name in expected else 'is in no reading'}"
        for name in expected | actual
        if expected.get(name) != actual.get(name)
    ][:SHOWN]
