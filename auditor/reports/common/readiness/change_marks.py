"""Texts for the marks that a comparison changes, and for the evidence that a proposed change removes."""

from datetime import date, timedelta
from typing import NamedTuple

from auditor.analysis.readiness.reasons import PROVEN
from auditor.model.comparison import Comparison, LostEvidence
from auditor.model.record import group_by
from auditor.model.report import Report
from auditor.readers.text.flow_style import flow_style
from auditor.reports.common.readiness import COLUMNS, MEANINGS, SIGNS, TITLE
from auditor.reports.common.words import one_line, sentences
from auditor.words import inflect, join_words, plural, shorten_list

_MOST_NAMED = 3
_WAIVER_DAYS = 30
_ADD_SOURCE = "Add the repository or the cluster that has the evidence to `sources` in auditor.yaml."


class LossText(NamedTuple):
    """What to show of the losses with one cause."""

    title: str
    message: str
    fix: str = ""
    example: str = ""
    """Waivers to paste."""


def describe_marks(comparison: Comparison) -> list[str]:
    """Return lines such as "Safe releases of `my-org/pay`: signatures and SBOM ✓ → ? (evidence missing)." Services
    with the same changes share a line."""
    services: dict[str, list[str]] = {}
    for name, changes in group_by(comparison.marks or (), lambda change: change.service).items():
        texts = [
            f"{join_words([_name(one.prerequisite) for one in same])} {SIGNS[was]} → {SIGNS[now]} ({MEANINGS[now]})"
            for (was, now), same in group_by(changes, lambda change: (change.before, change.after)).items()
        ]
        services.setdefault("; ".join(texts), []).append(name)
    lines = [f"{TITLE} of {_list_names(names)}: {text}." for text, names in services.items()]
    others = sum(map(len, list(services.values())[_MOST_NAMED:]))
    return lines[:_MOST_NAMED] + [f"The marks of {plural(others, 'other service')} change too."] * bool(others)


def count_losses(comparison: Comparison) -> list[str]:
    """Return `2 prerequisites lose their evidence` and the controllers that are removed, or nothing."""
    losses = comparison.lost_evidence or []
    count, controllers = len({loss.prerequisite for loss in losses if not loss.controller}), _list_controllers(losses)
    texts = [plural(count, "prerequisite loses its evidence", "prerequisites lose their evidence")] * bool(count)
    verb = inflect(len({loss.controller for loss in losses if loss.controller}), "is", "are")
    return [f"{controllers} {verb} no longer installed"] * bool(controllers) + texts


def group_losses(comparison: Comparison) -> list[list[LostEvidence]]:
    """Return the losses by cause: the files that are no longer read, or else the reason."""
    losses = comparison.lost_evidence or ()
    return list(
        group_by(
            losses, lambda one: (one.regression, one.waived, one.controller or tuple(one.files) or one.reason)
        ).values()
    )


def describe_losses(report: Report, losses: list[LostEvidence]) -> LossText:
    """Return the cause of a group of losses, and how to continue."""
    first, services = losses[0], [loss.service for loss in losses]
    families = join_words(list(dict.fromkeys(_name(loss.prerequisite) for loss in losses)))
    deploys = inflect(len(set(services)), "deploys", "deploy")
    title = f"The change removes the evidence for {families}, but {_list_names(services)} still {deploys}"
    files = f"{_list_names(first.files)} {inflect(len(first.files), 'is', 'are')} no longer read." * bool(first.files)
    if first.controller:
        title, files = f"The change removes the installation of {_list_controllers(losses)}, needed for {families}", ""
    reasons = list(dict.fromkeys(loss.reason for loss in losses if loss.reason))[:_MOST_NAMED]
    reasons = reasons or ["No longer proven: " + " ".join(dict.fromkeys(PROVEN[loss.part] for loss in losses))]
    message = one_line(sentences([files, *reasons]))
    if first.waived:
        return LossText(title, f"{message} A waiver accepts this. After the merge, remove the waiver.")
    if not first.regression:
        return LossText(title, f"{message} With your settings, this does not affect the exit code.")
    step = next((loss.next_step for loss in losses if loss.next_step), _ADD_SOURCE)
    controls = _list_names([loss.control for loss in losses])
    fix = (
        f"Undo the change, or first merge one of these edits and update this branch. (1) {one_line(step)} "
        f"For a check, another repository must be a submodule. (2) Waive {controls} in auditor.yaml."
    )
    return LossText(title, message, fix, _write_waivers(report, losses))


def _write_waivers(report: Report, losses: list[LostEvidence]) -> str:
    expires = date.fromisoformat(report.as_of[:10]) + timedelta(days=_WAIVER_DAYS)
    lines = [] if report.waivers else ["waivers:"]
    for control, same in group_by(losses, lambda loss: loss.control).items():
        subjects = sorted({subject for loss in same for subject in loss.subjects})
        lines.append(f"  - {{control: {flow_style(control)}, subjects: {flow_style(subjects)},")
        lines.append(f"     reason: REASON, requested_by: REQUESTER, approved_by: APPROVER, expires: {expires}}}")
    return "\n".join(lines)


def _list_controllers(losses: list[LostEvidence]) -> str:
    names = sorted({one_line(loss.controller) for loss in losses if loss.controller})
    return join_words(names) if names else ""


def _name(prerequisite: str) -> str:
    return one_line(COLUMNS.get(prerequisite, prerequisite))


def _list_names(names: list[str]) -> str:
    quoted = [f"`{one_line(name)}`" for name in dict.fromkeys(names)]
    return join_words(quoted) if 0 < len(quoted) <= _MOST_NAMED else shorten_list(quoted, _MOST_NAMED)
