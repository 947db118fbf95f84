"""Evaluate evidence with the policies of its configuration."""

from collections.abc import Callable
from pathlib import Path

from msgspec.structs import replace

from auditor import config
from auditor.api.documents import read_evidence
from auditor.api.projects import folder_to_audit, load_policies, override_settings
from auditor.api.runtime import Runtime
from auditor.collect import settings
from auditor.errors import ConfigurationError, EvidenceError, UsageError
from auditor.model.evidence import Evidence
from auditor.model.report import Report
from auditor.policy import evaluation
from auditor.policy.evaluation import LoadedPolicies
from auditor.policy.library import Library
lazy from auditor.policy.confirmations import Confirmations


def evaluate(
    evidence: Evidence | str | Path,
    runtime: Runtime | None = None,
    *,
    folder: str | Path | None = None,
    library: Library | None = None,
    loaded: LoadedPolicies | None = None,
) -> Report:
    """Evaluate evidence or an evidence file offline, like `auditor evaluate`.

    The configuration in the evidence applies, unless `Runtime.config` is set. `folder`: the audited folder, in which
    your own policies are found (default: the current one). `library`: the policies to use instead. `loaded` keeps the
    engine between calls. Raises AuditorError.
    """
    with runtime or Runtime() as run:
        name, document = (
            ("evidence", evidence) if isinstance(evidence, Evidence) else (evidence, read_evidence(evidence))
        )
        if run.as_of and run.time() != document.as_of:
            raise UsageError(
                f"--as-of {run.as_of}: the time of this evidence is {document.as_of}",
                "Remove --as-of, or collect the evidence again with it.",
            )
        if run.config is not None:
            configuration = config.load(run.find_config() or run.config)
            library = library or load_policies(configuration.policies)
            document = settings.reconfigure(document, configuration, library)
        library = library or load_recorded_policies(document, name, folder)
        document = replace(document, configuration=override_settings(document.configuration, library, run))
        return run_policies(document, library, run, loaded=loaded)


def run_policies(
    evidence: Evidence,
    library: Library,
    runtime: Runtime,
    *,
    loaded: LoadedPolicies | None = None,
    on_confirmations: Callable[[Confirmations], None] = lambda _: None,
) -> Report:
    """Evaluate the evidence as it is, with the engine and the processes of this run."""
    with runtime.steps("Evaluating the controls for") as progress:
        return evaluation.evaluate(
            evidence,
            library,
            loaded=loaded,
            engine=runtime.engine,
            progress=progress,
            workers=runtime.workers,
            on_confirmations=on_confirmations,
        )


def load_recorded_policies(document: Evidence, path: str | Path, folder: str | Path | None = None) -> Library:
    """Load the policies that the configuration in the evidence requires. `path` names the evidence in messages. Raises
    EvidenceError if a folder or a control is missing."""
    current = config.find(folder_to_audit(folder), None)
    folders = [(current.parent if current else Path(folder or "")) / name for name in document.configuration.policies]
    if missing := next((entry for entry in folders if not entry.is_dir()), None):
        raise EvidenceError(
            f"{path}: the recorded configuration requires policies in {missing}, which does not exist",
            "Run the command in the folder of auditor.yaml, or specify a configuration with --config.",
        )
    library = load_policies(folders)
    try:
        settings.check_selection(document.configuration, library)
    except ConfigurationError as error:
        raise EvidenceError(f"{path}: the recorded configuration is invalid: {error}", error.hint) from None
    return library
