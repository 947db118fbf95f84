"""`auditor export`: write an evidence bundle that an assessor can verify."""

from __future__ import annotations

import tempfile
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import TYPE_CHECKING, BinaryIO

import click

from auditor.api.store import lookup as runs
from auditor.cli import common
from auditor.errors import UsageError

if TYPE_CHECKING:
    from auditor.model.configuration import ManagementResponse
    from auditor.model.run import Run
    from auditor.runs.bundle.writing import Sign
    from auditor.runs.store import Store

FILE = click.Path(path_type=Path, dir_okay=False, exists=True)


@click.command("export")
@click.argument("evidence", required=False, type=click.Path(path_type=Path, readable=False))
@common.with_globals("config", "no_progress", "engine")
@common.option("--demo", is_flag=True, help="Export the example organization.")
@runs.option
@common.option("--framework", default="soc2", metavar="NAME", help="Compliance framework (default: soc2).")
@common.option("--period", metavar="FROM..TO", help="Audit period, such as 2026-07-01..2026-09-30 (default: all runs).")
@common.option(
    "--sample",
    type=common.WholeNumber(1),
    metavar="N",
    help="Number of changes, and of other events of each control, to sample (default: no sample).",
)
@common.option("--seed", type=int, default=1, metavar="N", help="Seed of the sample (default: 1).")
@common.option("--pseudonyms", is_flag=True, help="Replace names of people, and omit texts that could contain them.")
@common.option(
    "-o", "--output", "target", default="evidence.zip", metavar="FILE", help="Bundle to write (default: evidence.zip)."
)
@common.option("--sign-key", type=FILE, metavar="FILE", help="Private key (PEM) to sign the bundle with.")
@common.option(
    "--sign-command",
    metavar="COMMAND",
    help="Command that signs stdin and prints the signature.",
)
@common.option("--key", type=FILE, metavar="FILE", help="Public key (PEM) for --sign-command.")
@common.option("--sign-keyless", is_flag=True, help="Sign with the identity of this GitHub Actions or GitLab CI job.")
@common.option(
    "--sigstore", type=FILE, metavar="FILE", help="Trust configuration of a private Sigstore (default: public)."
)
@common.option("--timestamp-url", metavar="URL", help="Timestamp authority (RFC 3161) to use (default: none).")
def command(
    evidence: Path | None,
    demo: bool,
    store: str | None,
    framework: str,
    period: str | None,
    sample: int | None,
    seed: int,
    pseudonyms: bool,
    target: str,
    timestamp_url: str | None,
    **signing: object,
) -> int:
    """Write an evidence bundle for an assessor.

    The ZIP file contains the runs and the register of changes in the run store, and a report for the assessor. To
    verify it, run `auditor verify`.

    EVIDENCE is a file that `auditor collect` wrote. It is evaluated and exported instead of the run store.
    """
    from auditor import package_data
    from auditor.model.assessment import Sample
    from auditor.model.bundle import ExportInputs
    from auditor.policy import frameworks
    from auditor.runs.assessment import responses
    from auditor.runs.assessment.wording import REGISTER_OMITTED
    from auditor.runs.bundle import deriving, register, selection, timestamp, writing
    from auditor.runs.history import NO_RENAMES
    from auditor.runs.register import has_register
    from auditor.version import full_version

    edition = frameworks.edition(framework)
    days = runs.parse_period(period)
    sign = _signer(**signing)  # type: ignore[arg-type]
    if sum(map(bool, (demo, evidence, store))) > 1:
        raise UsageError("--demo, EVIDENCE and --store cannot be combined.", "Specify only one of them.")
    requested_sample = Sample(size=sample, seed=seed) if sample else None
    people: dict[str, str] = {}
    unmatched: list[ManagementResponse] = []
    with common.Progress() as progress, tempfile.TemporaryFile() as file:
        with (
            _open_store(evidence, demo, store) as original,
            tempfile.TemporaryDirectory(prefix="auditor-export-") as folder,
        ):
            path, declared = runs.declared_responses(original.organization) if not (demo or evidence) else (None, [])
            exported, all_runs = original, original.runs()
            selected = days.select_runs(all_runs)
            pruned = set(exported.pruned_months())
            complete = [run for run in selected if run.month not in pruned]
            files: dict[str, bytes] = {}
            packed, omitted = None, pseudonyms and has_register(original)
            if not pseudonyms and has_register(original):
                progress("Writing the register of changes")
                packed = register.pack(original, runs.register_settings(), days.first, days.last, requested_sample)
                files |= packed.files
            if pseudonyms and complete:
                from auditor.runs.assessment.pseudonyms import ORIGINALS, list_original_records, replace_names

                files[ORIGINALS] = list_original_records(original, complete)
                exported = replace_names(
                    original, complete, folder, lambda step: progress(f"Replacing names: {step}"), people
                )
                selected = complete = exported.runs()
            progress("Writing the report for the assessor")
            # original records can name people
            records = len(complete) if pseudonyms else selection.count_records(all_runs, selected)
            included = selection.select(exported, complete, records, packed.objects if packed else ())
            names = runs.names(runs.settings(store)) if not (demo or evidence) else NO_RENAMES
            inputs = ExportInputs(
                version=full_version(),
                build=package_data.build_hash(),
                framework=edition,
                period=period or "",
                sample=requested_sample,
                renamed=dict(names.renamed),
                renamed_controls=deriving.applicable_aliases(included, complete, names.controls()) if complete else {},
                pseudonyms=pseudonyms and bool(complete),
                pruned=[run.number for run in selected if run.month in pruned and not pseudonyms],
                register_omitted=omitted,
                responses=responses.select(declared, days, pseudonyms=people if pseudonyms else None),
            )
            files |= deriving.pack(included, inputs, packed.register if packed else None, unmatched.append)
            writing.write(
                file,
                included,
                complete,
                records,
                files,
                deriving.describe_request(inputs),
                writing.SigningSteps(
                    sign=sign,
                    stamp=(lambda data: timestamp.request_timestamp(data, timestamp_url)) if timestamp_url else None,
                ),
                lambda step: progress(f"Packing {step}"),
                readings=packed.objects if packed else (),
            )
        _copy(file, target)
    _report_missing_runs(period, all_runs, selected, complete)
    _report_unmatched(path, unmatched)
    if omitted:
        common.print_note(REGISTER_OMITTED)
    _report_bundle(target, len(complete), len(packed.register.rows) if packed else None, is_signed=bool(sign))
    return 0


def _report_bundle(target: str, run_count: int, change_count: int | None, *, is_signed: bool) -> None:
    """Print what a bundle contains, unless it was written to stdout. `change_count` is None without a register."""
    from auditor.reports.common.words import plural

    if target != "-":
        changes = f" and a register of {plural(change_count, 'change')}" if change_count is not None else ""
        unsigned = "" if is_signed else " The bundle is not signed."
        common.print_note(f"Wrote {target} with {plural(run_count, 'run')}{changes}.{unsigned}")


def _copy(file: BinaryIO, target: str) -> None:
    """Copy a temporary file to its destination, `-` for stdout."""
    from auditor.cli import output

    file.seek(0)
    pieces = iter(lambda: file.read(1 << 20), b"")
    if target == "-":
        common.print_document(pieces)
    else:
        output.write(Path(target), pieces)


def _report_missing_runs(period: str | None, all_runs: list[Run], selected: list[Run], complete: list[Run]) -> None:
    """Print why the bundle lacks runs: there are none in the period, or their contents were pruned."""
    from auditor.reports.common.words import plural

    if not all_runs:
        common.print_note("There are no runs in the run store. To save one, run `auditor audit`.")
    elif not selected:
        common.print_note(
            f"There are no runs in the period {period}. The run store has runs from {all_runs[0].as_of[:10]} to "
            f"{all_runs[-1].as_of[:10]}."
        )
    elif gone := len(selected) - len(complete):
        common.print_note(
            f"{plural(gone, 'run')} of this period {'was' if gone == 1 else 'were'} pruned. The bundle contains only "
            f"the record of {'this run' if gone == 1 else 'these runs'}."
        )


def _report_unmatched(path: Path | None, unmatched: list[ManagementResponse]) -> None:
    """Print a note for each of management's responses that matches no deviation."""
    from auditor.runs.assessment.responses import describe_unmatched

    for response in unmatched:
        common.print_note(f"{path}:{response.line}: {describe_unmatched(response)}")


def _signer(
    sign_key: Path | None, sign_command: str | None, key: Path | None, sign_keyless: bool, sigstore: Path | None
) -> Sign | None:
    """Return the function that signs a manifest, or None. Raises UsageError and BundleError."""
    from auditor.runs.bundle import keyless, signing

    if sum(map(bool, (sign_key, sign_command, sign_keyless))) > 1:
        raise UsageError(
            "--sign-key, --sign-command and --sign-keyless cannot be combined.", "Specify only one of them."
        )
    if sign_command and not key:
        raise UsageError(
            "--sign-command requires --key.", "Specify the public key, so that `auditor` can verify the signature."
        )
    if sign_key:
        return signing.sign_with_key(sign_key.read_bytes(), str(sign_key)).envelope
    if sign_command and key:
        return signing.sign_with_command(sign_command, signing.public_key(key.read_bytes(), str(key))).envelope
    trust = sigstore.read_bytes() if sigstore else b""
    return (lambda manifest: keyless.envelope(manifest, trust)) if sign_keyless else None


@contextmanager
def _open_store(evidence: Path | None, demo: bool, place: str | None) -> Iterator[Store]:
    """Open the run store to export. For an evidence file or the example organization, create a temporary one with a
    single run. Raises AuditorError."""
    if demo or evidence is not None:
        with tempfile.TemporaryDirectory(prefix="auditor-export-") as folder:
            yield _store_with_one_run(folder, evidence)
        return
    yield runs.open_store(place)


def _store_with_one_run(folder: str, path: Path | None) -> Store:
    """Create a run store with one run, from an evidence file or from the example organization."""
    from auditor import evidence as documents
    from auditor.api import projects as running
    from auditor.api.documents import read_document
    from auditor.cli import evaluate
    from auditor.errors import EvidenceError
    from auditor.evidence.chunks import hash_pieces
    from auditor.reports import json
    from auditor.runs.store import NewRun, Store
    from auditor.runs.store import configuration as configured

    texts, answers = {}, None
    with common.Progress() as progress:
        if path is None:
            library, configuration, assumed = running.demo()
            document = running.collect(configuration, library, assumed, progress)
            texts, answers = configured.configuration_files(configuration), common.response_store()
        else:
            try:
                document = documents.decode(read_document(path))
            except EvidenceError as error:
                raise EvidenceError(f"{path}: {error}", error.hint) from None
            library = evaluate.load_recorded_policies(document, path)
        report = running.evaluate(document, library, progress)
    store = Store(folder)
    store.add(
        NewRun(
            written_at=document.as_of,
            evidence=document,
            report=report,
            evidence_sha256=hash_pieces(documents.pieces(document)),
            report_sha256=json.sha256(report),
            policies=library.modules,
            configuration=texts,
            answers=answers,
        )
    )
    return store
