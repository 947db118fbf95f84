"""The sentences that explain a mark by its results."""

from msgspec import UNSET

from auditor.analysis.scope.entry_lines import format_entry
from auditor.model.configuration import ServiceEntry
from auditor.model.control import Part
from auditor.model.ids import parent_of
from auditor.model.question import READ_CLUSTER
from auditor.model.readiness import ReadinessRow
from auditor.model.record import ORGANIZATION
from auditor.model.report import Finding, Report, Result
from auditor.readers.text.images import shorten_digests
from auditor.words import plural, sentence, shorten_list

PROVEN: dict[Part, str] = {
    "image_signed": "The image is signed.",
    "signature_verified": "Admission verifies the signature in each namespace of the service.",
    "deployed_by_digest": "The service's own image is deployed by digest.",
    "migrations_evaluated": "The migration files were evaluated.",
    "forward_only": "Migrations run only forward.",
    "rollout_steps": "Each release is delivered in steps.",
    "rollout_analysis": "An analysis can stop the rollout.",
    "sbom_attested": "The SBOM is attested.",
    "provenance_attested": "The provenance is attested.",
    "attestations_required": "Admission requires the SBOM and the provenance.",
}
"""Essential part -> what is true if it passes."""


def list_entries(row: ReadinessRow) -> tuple[str, str]:
    """Return the lines below `services` that confirm and that remove an assumed row."""
    has_images = row.images and not row.folder
    confirming = ServiceEntry(images=row.images) if has_images else ServiceEntry(path=row.folder or ".")
    key = row.entry or row.name
    return format_entry(key, confirming), format_entry(key, ServiceEntry(production=False))


def describe_entries(row: ReadinessRow) -> str:
    """Return how to confirm or remove an assumed row, as sentences."""
    return "If it does, add `{}` to `services` in auditor.yaml. Otherwise, add `{}`.".format(*list_entries(row))


def is_safeguard(report: Report, result: Result) -> bool:
    """Return whether the prerequisite protects the service although this result did not pass."""
    if not result.findings:
        return bool(report.controls[result.control].safeguard)
    return not result.doubt and not list_defects(report, result)


def list_defects(report: Report, result: Result) -> list[Finding]:
    """Return the findings of a result that are more than a missing safeguard."""
    default = report.controls[result.control].safeguard
    return [each for each in result.findings if not (default if each.safeguard is UNSET else each.safeguard)]


def describe_result(report: Report, result: Result, is_existing: bool) -> tuple[str, str]:
    """Return the reason and the next step for a result that did not pass. `is_existing`: the baseline contains it."""
    control = report.controls[result.control]
    if result.confirmed_by:
        return f"`{result.control}` rests on a confirmation in auditor.yaml, and not on evidence.", ""
    if not result.findings or result.doubt:
        first = result.doubt or next(iter(result.reasons), None)
        if first is not None and first.gap is not None:
            gap = report.gaps[first.gap]
            is_declarable = gap.topic is not UNSET and any(each.type == "declaration" for each in gap.topic.answers[:1])
            is_ordered = is_declarable or (gap.topic is not UNSET and READ_CLUSTER in gap.topic.answers)
            step = READ_CLUSTER.text if gap.in_cluster == "unread" and not is_ordered else gap.hint
            return sentence(gap.reason), step
        return (first.text, first.hint or "") if first else (f"The result of `{result.control}` is unknown.", "")
    if defects := list_defects(report, result):
        risk = defects[0].risk or control.risk or f"`{result.control}` fails"
        text = f"{risk.rstrip('.')}: {_name_resource(report, result)}."
    else:  # the risk of the control can contradict the parts that passed
        text = f"A safeguard is missing. {sentence(result.findings[0].message)}"
    state = "waived" if result.status == "waived" else "in the baseline" if is_existing else ""
    state = state or "postponed" * (not result.enforced)
    return text + f" This finding is {state}." * bool(state), ""


def _name_resource(report: Report, result: Result) -> str:
    """Return "namespace `prod` in the running cluster", or the ID of a resource within its repository."""
    name = result.subject.removeprefix(result.container).lstrip("/#") or result.subject
    if result.container == ORGANIZATION:
        return f"`{shorten_digests(name.removeprefix('image/'))}`"
    if report.containers.get(result.container) != "cluster":
        return f"`{name}`"
    namespace = parent_of(name.partition("|")[0])
    what = f"`{name}`" if "/" in namespace or name == result.container else f"namespace `{namespace}`"
    source = report.sources.get(result.findings[0].at.source)
    is_written = result.aspect == "design" and not (source and source.kind == "live")
    side = "manifests" if is_written else "running cluster"
    if sum(kind == "cluster" for kind in report.containers.values()) > 1 and report.scope.running:
        side += f"{' of cluster' * is_written} `{result.container}`"
    return f"{what} in the {side}"


def describe_minor(results: list[Result]) -> str:
    """Return a note about the results that do not change a mark, "" if there are none."""
    groups = {
        "low finding": [result.control for result in results if result.findings],
        "minor unknown result": [result.control for result in results if not result.findings],
    }
    return " ".join(
        f"{plural(len(controls), noun)}: {shorten_list([f'`{each}`' for each in dict.fromkeys(controls)], 3)}."
        for noun, controls in groups.items()
        if controls
    )
