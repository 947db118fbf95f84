"""Which results a file for code scanning must contain, and when no file may be written.

GitHub compares an upload with the previous one and closes every alert that is missing in the new one. A finding must
therefore be in each upload until it is known to be fixed:

- Findings are uploaded.
- Unknown results and errors are uploaded as warnings with the fingerprint of their finding, so that its alert stays
  open.
- Waived findings are left out, and so are unknown results of controls that `allow_unknown` names by their full ID.
  A glob such as `*` only affects the exit code.
- If the resources of a control could not be listed, its open alerts are unknown. No file is written until they can be
  listed or the control is accepted.
- If GitHub refuses such a list to the token, it does so in every run. The file is then written with a category of its
  own, so that it replaces only the uploads that lacked the same lists.
"""

import re
from collections.abc import Collection

from msgspec import UNSET

from auditor.analysis.questions.identities import MISSING_PERMISSION
from auditor.errors import NothingToUpload
from auditor.model.facts.account_lists import accounts_id
from auditor.model.gap import Gap, contains_kind
from auditor.model.ids import prefixes
from auditor.model.report import Report, Result
from auditor.reports.common.shared import NO_REASON, WHOLE_CONTROL, worst_first
from auditor.reports.common.words import one_line, sentences
from auditor.words import plural

MOST_NAMES = 20
"""Maximum number of controls that a hint lists."""


def check(report: Report) -> None:
    """Raise NothingToUpload if an upload would close alerts that may not be fixed."""
    if all(result.status == "not_applicable" for result in report.results):
        raise NothingToUpload(
            "No file was written: nothing was in scope, so an upload would close every alert.",
            "Check `scope` and `sources` in `auditor.yaml`.",
        )
    if hidden := [result for result in results_of_unlisted_resources(report) if not _refusals(report, result)]:
        is_outage = any(gap.transient for gap in report.gaps)  # the reason has the next step
        raise NothingToUpload(_explain(report, hidden), "" if is_outage else _next_step(hidden))


def refused_lists(report: Report) -> list[str]:
    """Return the kind and the path of each list of resources that GitHub refuses to the token."""
    gaps = (gap for result in results_of_unlisted_resources(report) for gap in _refusals(report, result))
    return sorted({f"{gap.kind} {gap.path}" for gap in gaps})


def _refusals(report: Report, result: Result) -> list[Gap]:
    """Return the gaps that hide the resources of a result, or none if there is another cause than missing access."""
    if result.status == "error":
        return []
    gaps = _population_gaps(report, result)
    if result.subject == WHOLE_CONTROL:
        gaps = [report.gaps[reason.gap] for reason in result.reasons if reason.gap is not None]
    gaps = [gap for gap in gaps if not gap.unsupported]
    return gaps if all(_is_refused(report, gap) for gap in gaps) else []


def _is_refused(report: Report, gap: Gap) -> bool:
    """Return whether the token lacks access. A response that reports a rate limit is never the source of a gap."""
    if gap.topic is not UNSET and gap.topic.id.startswith(MISSING_PERMISSION):  # GraphQL refuses with status 200
        return True
    source = report.sources.get(gap.source)
    return source is not None and source.collector == "github" and source.status in {"403", "404"}


def _explain(report: Report, hidden: list[Result]) -> str:
    """Return how many controls are affected, and the first reason. Each unreadable file is one reason."""
    gaps = [report.gaps[reason.gap] for result in hidden for reason in result.reasons if reason.gap is not None]
    reasons = dict.fromkeys(
        sentences([f"{one_line(gap.path)}: {one_line(gap.reason)}", one_line(gap.hint)]) for gap in gaps
    )
    reasons |= dict.fromkeys(one_line(reason.text) for result in hidden for reason in result.reasons if reason.text)
    first_reason = next(iter(reasons), NO_REASON)
    others = f" For {plural(len(reasons) - 1, 'other reason')}, see `--format text`." if len(reasons) > 1 else ""
    controls = plural(len({result.control for result in hidden}), "control")
    return (
        f"No file was written: the resources of {controls} could not be listed, so an upload could close alerts "
        f"that are not fixed. {sentences([first_reason])}{others}"
    )


def _next_step(hidden: list[Result]) -> str:
    """Return how to make the upload possible."""
    unknown = sorted({result.control for result in hidden if result.status == "unknown"})
    broken = sorted({result.control for result in hidden if result.status == "error"})
    steps = ["Fix this"]
    if unknown:
        steps.append(
            "accept it in `auditor.yaml` with "
            + (
                f"`allow_unknown: [{', '.join(unknown)}]`"
                if len(unknown) <= MOST_NAMES
                else "the full ID of each control under `allow_unknown`"
            )
        )
    if broken:
        steps.append(f"exclude controls with errors: `controls: {{ignore: [{', '.join(broken[:MOST_NAMES])}]}}`")
    return f"{', or '.join(steps)}."


def results_to_upload(report: Report) -> list[Result]:
    """Return the results for code scanning, worst first: findings, errors and unknown results that are not accepted."""
    return [
        result
        for result in worst_first(report)
        if result.enforced and (result.status == "fail" or _is_open(report, result))
    ]


def _is_open(report: Report, result: Result) -> bool:
    """Return whether the result is an error, or an unknown result that is neither accepted nor confirmed."""
    is_accepted = result.control in report.allow_unknown or bool(result.confirmed_by)
    return result.status == "error" or (result.status == "unknown" and not is_accepted)


def results_of_unlisted_resources(report: Report) -> list[Result]:
    """Return the results that stand for resources that could not be listed, worst first."""
    undecided = [result for result in results_to_upload(report) if result.status != "fail"]
    subjects: dict[str, dict[str, Result]] = {result.control: {} for result in undecided}
    for result in report.results:
        if (
            result.control in subjects
            and result.subject != WHOLE_CONTROL
            and result.status != "error"
            and not _population_gaps(report, result)
        ):
            subjects[result.control][result.subject] = result
    forms = {
        control: {_subject_form(report, result) for result in results.values()} for control, results in subjects.items()
    }
    return [
        result
        for result in undecided
        if _hides_resources(report, result, subjects[result.control], forms[result.control])
    ]


def _population_gaps(report: Report, result: Result) -> list[Gap]:
    """Return the gaps of the resource itself that affect which resources exist. With such a gap, the control may not
    apply to it."""
    population = report.controls[result.control].reads.get("population", [])
    gaps = [report.gaps[reason.gap] for reason in result.reasons if reason.gap is not None]
    return [
        gap for gap in gaps if gap.path == result.subject and not gap.unapplied and contains_kind(population, gap.kind)
    ]


def _hides_resources(report: Report, result: Result, subjects: Collection[str], forms: set[str]) -> bool:
    """Return whether a result may stand for resources that have no result of their own. It does not if it is inside a
    known resource, or has the same form as one."""
    if result.subject == WHOLE_CONTROL:
        return True
    if result.status == "error":
        return result.subject == result.container and _subject_form(report, result) not in forms
    gaps = [
        gap for gap in _population_gaps(report, result) if not gap.unsupported
    ]  # unsupported formats never had alerts
    if not gaps:
        return False
    if result.subject == accounts_id(result.subject.rpartition("/")[2]):  # one resource, whose name is known
        return False
    if any("." not in gap.kind for gap in gaps):  # the names of resources are missing
        return True
    population = {kind.partition(".")[0] for kind in report.controls[result.control].reads.get("population", [])}
    if population == {gap.kind.partition(".")[0] for gap in gaps}:
        return False
    return not any(path in subjects for path in prefixes(result.subject)) and _subject_form(report, result) not in forms


def _subject_form(report: Report, result: Result) -> str:
    """Return the type of the container and the separators of a subject: `repository/#/` for
    `my-org/pay#prod/deploy`. Workflows have forms of their own, because a control can evaluate their jobs and, in other
    CI systems, whole pipelines."""
    separators = re.sub("/+", "/", re.sub(r"[^/#@|]+", "", result.subject))
    workflow = " workflow" if re.search(r"#[^/#]+\.ya?ml\b", result.subject) else ""
    return report.containers.get(result.container, "") + separators + workflow
