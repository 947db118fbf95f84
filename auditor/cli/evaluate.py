"""`auditor evaluate`: evaluate collected evidence offline."""

from __future__ import annotations

from pathlib import Path

import click
import msgspec

from auditor import config
from auditor import evidence as documents
from auditor.api import projects as running
from auditor.api.documents import read_document, refuse_other
from auditor.cli import common, output, workers
from auditor.collect import settings
from auditor.errors import ConfigurationError, EvidenceError, UsageError
from auditor.model import Evidence
from auditor.policy.library import Library


@click.command("evaluate")
@click.argument("evidence", type=click.Path(path_type=Path, readable=False))
@common.with_globals("config", "color", "no_progress", "offline", "as_of", "engine")
@workers.options
@output.all_controls
@running.report_options
def command(evidence: Path, everything: bool, formats: tuple[str, ...], **options: object) -> int:
    """Evaluate collected evidence offline.

    EVIDENCE is a file that `auditor collect` wrote, or - for stdin. Its configuration applies, unless you specify
    another one with --config.
    """
    targets = output.parse_targets(formats)
    document = read_evidence(evidence)
    if common.setting("as_of") and common.as_of() != document.as_of:
        raise UsageError(
            f"--as-of {common.setting('as_of')}: the time of this evidence is {document.as_of}",
            "Remove --as-of, or collect the evidence again with it.",
        )
    path = common.setting("config")
    if path is not None:
        configuration = config.load(config.find(common.current_folder(), path) or path)
        library = running.load_policies(configuration.policies)
        document = settings.reconfigure(document, configuration, library)
    else:
        library = load_recorded_policies(document, evidence)
    resolved = running.override_settings(document.configuration, options)
    document = msgspec.structs.replace(document, configuration=resolved)
    with common.Progress() as progress:
        report = running.evaluate(document, library, progress)
    output.emit(report, targets, everything=everything)
    return running.exit_code(report, options)


def read_evidence(path: Path) -> Evidence:
    """Read an evidence file. Raises EvidenceError."""
    try:
        data = read_document(path)
        refuse_other(data, "report", f"To convert a report, run `auditor report {path}`.")
        return documents.decode(data)
    except EvidenceError as error:
        raise EvidenceError(f"{path}: {error}", error.hint) from None


def load_recorded_policies(document: Evidence, path: Path) -> Library:
    """Load the policies that the configuration in the evidence requires. Raises EvidenceError if a folder or a control
    is missing."""
    current = config.find(common.current_folder(), None)
    folders = [(current.parent if current else Path()) / folder for folder in document.configuration.policies]
    if missing := next((folder for folder in folders if not folder.is_dir()), None):
        raise EvidenceError(
            f"{path}: the recorded configuration requires policies in {missing}, which does not exist",
            "Run the command in the folder of auditor.yaml, or specify a configuration with --config.",
        )
    library = running.load_policies(folders)
    try:
        settings.check_selection(document.configuration, library)
    except ConfigurationError as error:
        raise EvidenceError(f"{path}: the recorded configuration is invalid: {error}", error.hint) from None
    return library
