"""The signs and sentences of the table of services. All formats take them from here, and the marks from `readiness_of`."""

from collections import Counter
from collections.abc import Iterable

from auditor.analysis.custom_proofs import describe_replacement, name_controls
from auditor.analysis.readiness import readiness_of
from auditor.analysis.readiness.reasons import describe_entries
from auditor.model.control import Status
from auditor.model.readiness import Mark, Proof, Readiness, ReadinessCell, ReadinessRow
from auditor.model.report import Report
from auditor.reports.common.readiness.counts import list_services
from auditor.reports.common.words import one_line
from auditor.words import inflect, join_words, plural, shorten_list

__all__ = ["describe_entries", "readiness_of"]

TITLE = "Safe releases"
ASSUMED = " (assumed)"
"""Follows the name of a service without proof of production."""
COLUMNS = {
    "signatures": "signatures",
    "digests": "digests",
    "migrations": "migrations",
    "rollouts": "rollouts",
    "attestations": "SBOM",
}
"""Prerequisite -> title of its column, in their order."""
SIGNS: dict[Mark, str] = {
    "pass": "✓",
    "fail": "✕",
    "partial": "!",
    "unknown": "?",
    "not_applicable": "–",
    "not_evaluated": "–",
}
MEANINGS: dict[Mark, str] = {
    "pass": "met",
    "fail": "not met",
    "partial": "not fully met",
    "unknown": "evidence missing",
    "not_applicable": "does not apply",
    "not_evaluated": "not evaluated",
}
TONES: dict[Mark, Status] = {
    "pass": "pass",
    "fail": "fail",
    "partial": "unknown",
    "unknown": "unknown",
    "not_applicable": "not_applicable",
    "not_evaluated": "not_applicable",
}
"""Mark -> the status whose color it has."""
_PROOFS: dict[Proof, str] = {"files": "files", "cluster": "the running cluster", "registry": "the registry"}


def name_rows(table: Readiness) -> dict[str, str]:
    """Return the label of each row by its name. Repositories have no owner if all have the same, and a service
    whose name contains its image has only the name of the image if this is unique."""
    of_repositories = (row for row in table.shown if row.kind in ("service", "repository") and not row.is_only_running)
    owners = {(row.repository or row.name).rpartition("/")[0] for row in of_repositories}
    long = {
        row.name: row.name.removeprefix(f"{min(owners)}/") if len(owners) == 1 and row.kind != "cluster" else row.name
        for row in table.shown
    }
    short = {row.name: _name_image(row) or long[row.name] for row in table.shown}
    counts = Counter(short.values())
    return {
        row.name: one_line((short if counts[short[row.name]] == 1 else long)[row.name])
        + f" ({row.kind})" * (row.kind in ("repository", "cluster") and not row.runs_no_service)
        + (ASSUMED if row.assumed else "")
        for row in table.shown
    }


def _name_image(row: ReadinessRow) -> str:
    """Return the last part of the image of a service that its repository does not identify, "" for other rows."""
    if row.is_only_running:
        return row.name.rpartition("/")[2]
    is_named_after_image = row.repository and row.repository != row.name
    return row.name.removeprefix(f"{row.repository}:") if is_named_after_image else ""


def state_verdict(row: ReadinessRow) -> str:
    """Return what a service is, such as "not ready for production"."""
    return f"{'' if row.ready else 'not proven to be ' if row.is_unproven else 'not '}ready for production"


def list_columns(table: Readiness) -> dict[str, str]:
    """Return the prerequisites that have marks, with their titles. There are none if all five are postponed."""
    return {} if len(table.postponed) == len(COLUMNS) else COLUMNS


def summarize(table: Readiness) -> str:
    """Return "1 of 5 services is ready for production: orders." Empty if there is no service, or if all prerequisites
    are postponed."""
    if not list_columns(table):
        return ""
    services, labels = list_services(table), name_rows(table)
    ready = [labels[row.name] for row in services if row.ready]
    if len(services) <= 1:
        return f"The service is {state_verdict(services[0])}." if services else ""
    if not ready:
        return f"None of the {len(services):,} services is proven to be ready for production."
    names = f": {shorten_list(ready, 3)}" if len(ready) < len(services) else ""
    verb = inflect(len(ready), "is", "are")
    return f"{len(ready):,} of {plural(len(services), 'service')} {verb} ready for production{names}."


def describe_cell(cell: ReadinessCell) -> str:
    """Return the reason for a mark, with the basis of a ✓ and its notes."""
    proofs = [text for proof, text in _PROOFS.items() if proof in cell.proven_by]
    own = f"{name_controls(cell.custom_controls)}, with evidence from " if cell.custom_controls else ""
    start = "Proven by" if "cluster" in cell.proven_by else "Based on"  # files do not show what really runs
    texts = [cell.reason, f"{start} {own}{join_words(proofs)}." if proofs else ""]
    texts += ["This depends on a job that is assumed to deploy production." * cell.assumed]
    return one_line(" ".join(filter(None, [*texts, cell.note * (cell.mark in ("pass", "not_applicable"))])))


def describe_custom_proofs(table: Readiness) -> str:
    """Return "Based on your control `team.verifier`: signatures." for each ✓ that rests on custom controls."""
    titles: dict[str, dict[str, None]] = {}
    for family, title in list_columns(table).items():
        for name in (name for row in table.shown for name in row.prerequisites[family].custom_controls or ()):
            titles.setdefault(name, {})[title] = None
    return " ".join(f"Based on {name_controls([name])}: {join_words(list(own))}." for name, own in titles.items())


def describe_custom_controls(report: Report) -> str:
    """Return which marks rest on the user's controls, and which built-in controls these replace. Empty if none do."""
    texts = [describe_custom_proofs(report.readiness)] if report.readiness is not None else []
    texts += [describe_replacement(name, control) for name, control in report.controls.items()]
    return " ".join(filter(None, texts))


def describe_unevaluated(row: ReadinessRow) -> str:
    """Return "not evaluated: deployed by Vercel" if this text replaces all five marks of a row, else ""."""
    if row.runs_no_service:
        return "changes production, but runs no service"
    cells = {(cell.mark, cell.reason) for cell in row.prerequisites.values()}
    mark, reason = min(cells)
    is_whole = len(cells) == 1 and mark == "not_evaluated"
    return one_line(f"{MEANINGS[mark]}: {reason[:1].lower()}{reason[1:].removesuffix('.')}") if is_whole else ""


def describe_postponed(table: Readiness) -> str:
    """Return the sentence that names the postponed prerequisites, "" if there are none."""
    names = [title for family, title in COLUMNS.items() if family in table.postponed]
    return (
        f"Postponed in auditor.yaml: {'all five prerequisites' if names[4:] else join_words(names)}." if names else ""
    )


def list_legend(marks: Iterable[Mark]) -> list[str]:
    """Return an entry such as `✓ met` for each sign of these marks."""
    present, meanings = set(marks), dict[str, list[str]]()
    for mark in (each for each in SIGNS if each in present):
        meanings.setdefault(SIGNS[mark], []).append(MEANINGS[mark])
    return [f"{sign} {' or '.join(texts)}" for sign, texts in meanings.items()]
