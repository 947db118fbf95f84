"""Read the inputs of an export from a bundle, and check them against the rest of it."""

import re
from collections.abc import Sequence

import msgspec

from auditor.model.assessment import Sample
from auditor.model.bundle import ExportInputs, Manifest
from auditor.model.run import Run
from auditor.runs.assessment.period import Period
from auditor.runs.bundle import INPUTS, MANIFEST
from auditor.runs.bundle.archive import BundleArchive, InvalidBundle
from auditor.runs.bundle.deriving import describe_request
from auditor.runs.bundle.reevaluate import MALFORMED
from auditor.words import shorten_lines


def read_inputs(archive: BundleArchive, manifest: Manifest) -> ExportInputs:
    """Return the inputs. If the bundle does not record them, return those in the manifest, without a build. Raises
    InvalidBundle."""
    is_recorded = INPUTS in archive.files
    try:
        inputs = msgspec.json.decode(archive.content(INPUTS), type=ExportInputs) if is_recorded else _infer(manifest)
        Period.parse(inputs.period)
    except MALFORMED as error:
        raise InvalidBundle(f"The options in {INPUTS if is_recorded else MANIFEST} cannot be read: {error}") from None
    if is_recorded and (describe_request(inputs), inputs.version) != (manifest.asked, manifest.tool.get("version")):
        raise InvalidBundle(f"The options or the version in {INPUTS} do not match {MANIFEST}.")
    return inputs


def _infer(manifest: Manifest) -> ExportInputs:
    numbers = [int(number) for number in re.findall(r"-?\d+", manifest.asked.get("sample", ""))]
    return ExportInputs(
        version=manifest.tool.get("version", ""),
        build="",
        framework=manifest.asked.get("framework", ""),
        period=manifest.asked.get("period", ""),
        sample=Sample(size=numbers[0], seed=numbers[1]) if len(numbers) == 2 else None,
        pseudonyms="pseudonyms" in manifest.asked,
    )


def check_selection(inputs: ExportInputs, all_runs: Sequence[Run], complete: Sequence[Run]) -> None:
    """Check that the runs with contents are all runs of the period, except for pruned ones. Raises InvalidBundle."""
    selected = {run.number: run for run in Period.parse(inputs.period).select_runs(all_runs)}
    included, pruned = {run.number for run in complete}, set(inputs.pruned)
    if wrong := selected.keys() - included - pruned:
        raise InvalidBundle(
            "Runs of the period are left out: the bundle contains only their records.",
            shorten_lines([describe_record(selected[number]) for number in sorted(wrong)]),
        )
    if wrong := (included | pruned) - selected.keys() | (included & pruned):
        raise InvalidBundle(f"Run {min(wrong)} does not match the period or the pruned runs in {INPUTS}.")
    # `auditor store prune` removes whole months, the oldest first, and never that of the latest run
    kept = [run.month for run in complete] + [run.month for run in all_runs[-1:] if run.number in selected]
    if wrong := {number for number in pruned if selected[number].month >= min(kept, default="9999")}:
        raise InvalidBundle(
            "Runs are declared as pruned, but pruning removes only whole months before those that it keeps.",
            shorten_lines([describe_record(selected[number]) for number in sorted(wrong)]),
        )


def describe_record(run: Run) -> str:
    """Return what the record of a run shows without its contents."""
    return f"run {run.number} of {run.as_of[:10]}, failed results: {run.summary.get('fail', 0):,}"
