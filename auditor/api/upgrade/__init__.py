"""Convert `auditor.yaml` and the baseline after an upgrade, for `auditor upgrade`. The run store needs no conversion.

`entries` converts the waivers and the baseline, and `confirmations` the confirmations. Only the baseline gets further
findings: those that existed in its own commit. Each file is replaced atomically, and what is converted stays as it is, so the command can be repeated.
"""

from pathlib import Path

from msgspec.structs import replace

from auditor import config
from auditor.api.collection import collect_project
from auditor.api.documents import decode_report, naming, read_document, refuse_other
from auditor.api.edits import read_configuration
from auditor.api.evaluation import run_policies
from auditor.api.projects import Project, load_project
from auditor.api.runtime import Runtime
from auditor.api.store import lookup
from auditor.api.upgrade.confirmations import Conversions
from auditor.api.upgrade.entries import Outcome, upgrade_entries
from auditor.api.upgrade.people import describe_former_people
from auditor.config.shared_edits import rename_confirmations
from auditor.errors import StoreError
from auditor.evidence.context import StoredWords
from auditor.evidence.redaction import without_secrets
from auditor.evidence.upgrade import read_format
from auditor.model.evidence import Evidence
from auditor.model.formats import FIRST_FORMAT
from auditor.model.report import Report
from auditor.policy.former_subjects import FormerSubjects
from auditor.readers.text.encoding import decode_text
from auditor.reports.common.words import one_line
from auditor.runs.store import Store
from auditor.runs.store.objects import BUCKETS
from auditor.runs.store.origin import select_official
from auditor.words import plural

type _Reports = dict[str, Report]
"""Format in which a report was stored -> the report."""


def upgrade(folder: Path | None, runtime: Runtime, *, report: Path | None, store: str | None, probe: bool) -> Outcome:
    """Convert the files of a folder. `report`: a JSON report, or a run in `store`. Raises AuditorError."""
    project = load_project(folder, runtime)
    saved = _read_last_runs(project, store, runtime) if project.configuration.resolved.confirmations else {}
    if report is not None:
        saved |= _read_report(report, store, project, runtime)
    evidence = collect_project(project, runtime, probe=probe, use_store=False)
    # Confirmations come first, so that a lapsed one is no finding for the baseline.
    confirmations = _upgrade_confirmations(project, evidence, saved, runtime)
    if confirmations.changed:
        project = load_project(folder, runtime)
        converted = without_secrets(project.configuration.resolved).confirmations
        evidence = replace(evidence, configuration=replace(evidence.configuration, confirmations=converted))
    entries = upgrade_entries(folder, runtime, probe=probe, project=project, evidence=evidence)
    rest = [*describe_former_people(evidence), *confirmations.open, *entries.open]
    return Outcome([*confirmations.changed, *entries.changed], rest)


def _read_last_runs(project: Project, store_option: str | None, runtime: Runtime) -> _Reports:
    """Return the last run of each format in the run store. A run of the scheduled job comes before any other."""
    settings = lookup.configured_store(project.configuration, store_option)
    if settings is None or (runtime.offline and settings.place.startswith(BUCKETS) and not store_option):
        return {}
    try:
        store = (
            lookup.open_store(store_option, runtime, project.configuration.root)
            if store_option
            else Store(settings.place)
        )
        pruned, runs = store.pruned_months(), store.runs()
        last = {run.format: run for run in (*runs, *select_official(runs)) if run.month not in pruned}
        return {form: store.report(run) for form, run in last.items()}
    except StoreError as error:
        if store_option:
            raise
        runtime.warn(str(error), "Without the run store, some confirmations may need --report.")
        return {}


def _read_report(path: Path, store: str | None, project: Project, runtime: Runtime) -> _Reports:
    if stored := lookup.find_run(path, store, runtime, folder=project.configuration.root):
        return {stored.run.format: stored.report}
    with naming(path):
        data = read_document(path)
        refuse_other(data, "evidence", "Pass a JSON report, or a run.")
        report = decode_report(data)
        return {read_format(data): report}


def _upgrade_confirmations(project: Project, evidence: Evidence, saved: _Reports, runtime: Runtime) -> Outcome:
    path = project.configuration.path
    if path is None or not project.configuration.resolved.confirmations:
        return Outcome([], [])
    audit = run_policies(evidence, project.library, runtime)
    conversions = Conversions(
        audit,
        FormerSubjects(evidence).spell_question,
        earlier=saved.get(FIRST_FORMAT),
        later=next((report for name, report in saved.items() if name != FIRST_FORMAT), None),
        with_words=_audit_with_words(project, evidence, audit, runtime),
    )
    changed = []
    if converted := conversions.converted:
        file = read_configuration(project.configuration)
        data = rename_confirmations(path, file.data or b"", converted)
        config.load_text(path, decode_text(data).text)
        file.write(data)
        changed = [f"Converted {plural(len(converted), 'confirmation')} in {path}:"]
        changed += [f"  {one_line(identity)}" for identity, _ in converted.values()]
    return Outcome(changed, conversions.describe_rest())


def _audit_with_words(project: Project, evidence: Evidence, audit: Report, runtime: Runtime) -> list[Report]:
    """Audit again with the words that earlier releases stored, if a confirmation can depend on them."""
    if all(line.is_valid for line in audit.confirmations):
        return []
    has_outlines = any(step.hash for job in evidence.job.values() for step in job.unread)
    forms: list[StoredWords] = ["2.0.0", "all"] if has_outlines else ["2.0.0"]
    collected = (collect_project(project, runtime, use_store=False, stored_words=form) for form in forms)
    return [run_policies(each, project.library, runtime) for each in collected]
