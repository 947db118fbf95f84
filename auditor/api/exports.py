"""Write an evidence bundle that an assessor can verify."""

import tempfile
from collections.abc import Callable, Iterable, Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import BinaryIO

from msgspec import UNSET, Struct
from msgspec.structs import replace

from auditor import evidence as documents
from auditor import package_data
from auditor.api.collection import collect_project
from auditor.api.documents import read_evidence
from auditor.api.evaluation import load_recorded_policies, run_policies
from auditor.api.files import write_file
from auditor.api.projects import load_demo, load_project
from auditor.api.register.demo import add_demo_register
from auditor.api.runtime import Runtime
from auditor.api.store import lookup
from auditor.api.store.export_settings import ExportSettings, find_settings
from auditor.errors import UsageError
from auditor.evidence.chunks import hash_pieces
from auditor.model.assessment import Sample, Signature
from auditor.model.bundle import ExportInputs
from auditor.model.configuration import ManagementResponse
from auditor.model.run import SAVE_HINT, Run
from auditor.policy import frameworks
from auditor.reports import json
from auditor.runs.assessment import responses
from auditor.runs.assessment.pseudonyms import ORIGINALS, list_original_records, replace_names
from auditor.runs.assessment.wording import REGISTER_OMITTED
from auditor.runs.bundle import deriving, example_key, keyless, register, selection, timestamp, writing
from auditor.runs.bundle.signing import Sign, public_key, sign_with_command, sign_with_key
from auditor.runs.register import has_register, register_settings
from auditor.runs.register.waiver_people import with_valid_people
from auditor.runs.store import NewRun, Store
from auditor.runs.store.configuration import configuration_files
from auditor.runs.store.origin import find_stray_runs
from auditor.runs.store.renamed_branches import list_default_branches
from auditor.version import full_version
from auditor.words import inflect, plural


class Signing(Struct, frozen=True, kw_only=True):
    """How to sign a bundle. Set at most one of `private_key`, `command` and `keyless`."""

    private_key: str | Path | None = None
    """File with a private key (PEM)."""
    command: str = ""
    """Command that signs stdin and prints the signature."""
    public_key: str | Path | None = None
    """File with the public key (PEM) for `command`."""
    keyless: bool = False
    """Whether to sign with the identity of this GitHub Actions or GitLab CI job."""
    sigstore: str | Path | None = None
    """File with the trust configuration of a private Sigstore."""


class Bundle(Struct, frozen=True, kw_only=True):
    """What a written bundle contains."""

    runs: int
    """Number of complete runs."""
    changes: int | None
    """Number of changes in the register. None without a register."""
    is_signed: bool
    summary: tuple[str, ...] = ()
    """Lines with the number of deviations, the most important one, the numbers of other findings, and the period."""


def export(
    target: str | Path | Callable[[Iterable[bytes]], None] = "evidence.zip",
    runtime: Runtime | None = None,
    *,
    store: str | Path | None = None,
    evidence: str | Path | None = None,
    framework: str = "soc2",
    period: str = "",
    sample: int = 0,
    seed: int = 1,
    pseudonyms: bool = False,
    signing: Signing | None = None,
    timestamp_url: str = "",
) -> Bundle:
    """Write an evidence bundle to a file, or pass its bytes to a function, like `auditor export`.

    `store`: the run store (default: `store` in auditor.yaml). `evidence`: an evidence file to export instead. `period`:
    FROM..TO (default: all runs and changes). `sample`: number of events to sample with `seed`. `pseudonyms`: replace the names of
    people. `signing`: by default none, or a public example key for the example organization. `timestamp_url`: a
    timestamp authority (RFC 3161). Raises AuditorError.
    """
    with runtime or Runtime() as run, tempfile.TemporaryFile() as file:
        signing = signing or Signing()
        request = ExportInputs(
            version=full_version(),
            build=package_data.build_hash(),
            framework=frameworks.edition(framework),
            period=period,
            sample=Sample(size=sample, seed=seed) if sample else None,
            pseudonyms=pseudonyms,
            signature=_select_signature(signing, run),
        )
        lookup.parse_period(period)  # before the store is read
        stamp = (lambda data: timestamp.request_timestamp(data, timestamp_url)) if timestamp_url else None
        sign = example_key.create_signer().envelope if request.signature == "example key" else _create_signer(signing)
        steps = writing.SigningSteps(sign=sign, stamp=stamp)
        if sum(map(bool, (run.demo, evidence, store))) > 1:
            raise UsageError("--demo, EVIDENCE and --store cannot be combined.", "Specify only one of them.")
        if (run.contexts or run.registries) and (evidence or store):
            hint = "Remove the options for servers. A bundle of stored evidence contains what its audits have read."
            raise UsageError("--context and --registry cannot be combined with EVIDENCE or --store.", hint)
        with _open_store(str(store or ""), evidence, run) as opened, run.steps() as progress:
            bundle = _pack(file, opened, request, steps, run, progress)
        file.seek(0)
        pieces = iter(lambda: file.read(1 << 20), b"")
        if callable(target):
            target(pieces)
        else:
            write_file(Path(target), pieces)
        return bundle


class _Source(Struct, frozen=True):
    """The runs to export, and what auditor.yaml states about them."""

    store: Store
    settings: ExportSettings = ExportSettings()


def _pack(
    file: BinaryIO,
    source: _Source,
    request: ExportInputs,
    steps: writing.SigningSteps,
    runtime: Runtime,
    progress: Callable[[str], None],
) -> Bundle:
    """Write the bundle to an open file. `request` contains the options; the other inputs come from the store."""
    store, all_runs, days = source.store, source.store.runs(), lookup.parse_period(request.period)
    settings = source.settings
    selected, pruned = days.select_runs(all_runs), set(store.pruned_months())
    complete = [run for run in selected if run.month not in pruned]
    packed, is_omitted = None, request.pseudonyms and has_register(store)
    if not request.pseudonyms and has_register(store):
        progress("Writing the register of changes")
        register_inputs = with_valid_people(settings.register, store, runtime.warn)
        packed = register.pack(store, all_runs, register_inputs, days, request.sample)
    files, readings = (dict(packed.files), packed.objects) if packed else ({}, {})
    people: dict[str, str] = {}
    unmatched: list[ManagementResponse] = []
    summary: list[str] = []
    company = [replace(own, text="") if request.pseudonyms else own for own in settings.company_controls]
    with tempfile.TemporaryDirectory(prefix="auditor-export-") as folder:
        if request.pseudonyms:  # the copy lacks the earlier runs, which show that a run does not count
            strays = find_stray_runs(all_runs, list_default_branches(store, complete))
            complete = [run for run in complete if run.number not in strays]
        if request.pseudonyms and complete:
            files[ORIGINALS] = list_original_records(store, complete)
            store = replace_names(store, complete, folder, lambda step: progress(f"Replacing names: {step}"), people)
            selected = complete = store.runs()
        progress("Writing the report for the assessor")
        # original records can name people
        records = len(complete) if request.pseudonyms else selection.count_records(all_runs, selected)
        proving = [] if request.pseudonyms else selection.list_proving_runs(all_runs, complete, pruned)
        included = selection.select(store, [*complete, *proving], records, readings)
        inputs = replace(
            request,
            renamed=dict(settings.names.renamed),
            renamed_controls=deriving.applicable_aliases(included, complete, settings.names.controls())
            if complete
            else {},
            pseudonyms=request.pseudonyms and bool(complete),
            pruned=[run.number for run in selected if run.month in pruned and not request.pseudonyms],
            register_omitted=is_omitted,
            responses=responses.select(settings.responses, days, pseudonyms=people if request.pseudonyms else None),
            company_controls=company or UNSET,
        )
        files |= deriving.pack(included, inputs, packed.register if packed else None, unmatched.append, summary.extend)
        description = deriving.describe_request(inputs)
        writing.write(
            file,
            included,
            complete,
            records,
            files,
            description,
            steps,
            lambda step: progress(f"Packing {step}"),
            readings=list(readings),
            proving=proving,
        )
    _report_missing_runs(request.period, all_runs, selected, complete, runtime)
    for response in unmatched:
        runtime.note(f"{settings.file}:{response.line}: {responses.describe_unmatched(response)}")
    if is_omitted:
        runtime.note(REGISTER_OMITTED)
    return Bundle(
        runs=len(complete),
        changes=len(packed.register.rows) if packed else None,
        is_signed=bool(steps.sign),
        summary=tuple(summary),
    )


def _report_missing_runs(
    period: str, all_runs: list[Run], selected: list[Run], complete: list[Run], runtime: Runtime
) -> None:
    """Report why the bundle lacks runs: there are none in the period, or their contents were pruned."""
    if not all_runs:
        runtime.note(f"There are no runs in the run store. {SAVE_HINT}")
    elif not selected:
        runtime.note(
            f"There are no runs in the period {period}. The run store has runs from {all_runs[0].as_of[:10]} to "
            f"{all_runs[-1].as_of[:10]}."
        )
    elif gone := len(selected) - len(complete):
        runtime.note(
            f"{plural(gone, 'run')} of this period {inflect(gone, 'was', 'were')} pruned. The bundle contains only "
            f"the record of {inflect(gone, 'this run', 'these runs')}."
        )


def _select_signature(signing: Signing, runtime: Runtime) -> Signature:
    """Return how the bundle is signed."""
    if signing.keyless:
        return "keyless"
    if signing.private_key or signing.command:
        return "key"
    return "example key" if runtime.demo else "none"


def _create_signer(signing: Signing) -> Sign | None:
    """Return the function that signs a manifest, or None. Raises UsageError and BundleError."""
    if sum(map(bool, (signing.private_key, signing.command, signing.keyless))) > 1:
        raise UsageError(
            "--sign-key, --sign-command and --sign-keyless cannot be combined.", "Specify only one of them."
        )
    if signing.command and not signing.public_key:
        raise UsageError(
            "--sign-command requires --key.", "Specify the public key, so that `auditor` can verify the signature."
        )
    if signing.private_key:
        return sign_with_key(_read_file(signing.private_key), str(signing.private_key)).envelope
    if signing.command and signing.public_key:
        key = public_key(_read_file(signing.public_key), str(signing.public_key))
        return sign_with_command(signing.command, key).envelope
    trust = _read_file(signing.sigstore) if signing.sigstore else b""
    return (lambda manifest: keyless.envelope(manifest, trust)) if signing.keyless else None


def _read_file(path: str | Path) -> bytes:
    try:
        return Path(path).read_bytes()
    except OSError as error:
        raise UsageError(f"{path}: cannot read the file: {error.strerror or error}", "Check the path.") from None


@contextmanager
def _open_store(place: str, evidence: str | Path | None, runtime: Runtime) -> Iterator[_Source]:
    """Open the run store to export. For an evidence file, the example organization or a new audit of servers, create a
    temporary one with a single run. Raises AuditorError."""
    if runtime.demo or runtime.contexts or runtime.registries or evidence is not None:
        with tempfile.TemporaryDirectory(prefix="auditor-export-") as folder:
            store = Store(folder)
            store.add(_create_run(evidence, runtime))
            yield _add_demo_register(store, runtime) if runtime.demo else _Source(store)
    else:
        store = lookup.open_store(place, runtime)
        yield _Source(store, find_settings(store, runtime, is_store_configured=not place))


def _add_demo_register(store: Store, runtime: Runtime) -> _Source:
    configuration = load_demo(None, runtime)
    add_demo_register(store, configuration, runtime)
    return _Source(store, ExportSettings(register=register_settings(configuration)))


def _create_run(path: str | Path | None, runtime: Runtime) -> NewRun:
    """Return a run for an evidence file, or else for a new audit."""
    texts, answers = {}, None
    if path is None:
        project = load_project(None, runtime)
        evidence, library = collect_project(project, runtime), project.library
        texts, answers = configuration_files(project.configuration), runtime.responses
    else:
        evidence = read_evidence(path)
        library = load_recorded_policies(evidence, path)
    report = run_policies(evidence, library, runtime)
    return NewRun(
        written_at=evidence.as_of,
        evidence=evidence,
        report=report,
        evidence_sha256=hash_pieces(documents.pieces(evidence)),
        report_sha256=json.sha256(report),
        policies=library.modules,
        configuration=texts,
        answers=answers,
    )
