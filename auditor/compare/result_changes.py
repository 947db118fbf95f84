"""Compare the older and the newer result of one control for one resource, and name the type of change.

| older result | newer result | change |
|---|---|---|
| passed | failed | `newly failing` |
| failed | failed, with an additional finding | `worse` |
| failed | passed | `fixed` |
| failed | failed, with the same findings | none |

`auditor/model/comparison.py` lists all types. Statuses and findings decide first. Other knowledge about the change can
then make it `worse` or `newly unknown`. For example, a result that is unknown on both sides can hide a new finding if
the change edits the evidence that it depends on.
"""

from collections.abc import Mapping

from msgspec import UNSET
from msgspec.structs import replace

from auditor.compare.facts import Changes
from auditor.compare.matching import with_pipeline_of
from auditor.compare.sides import Sides
from auditor.compare.still_unknown import (
    REASON,
    UNEVALUATED,
    is_unevaluated,
    loses_environment,
    may_have_changed,
)
from auditor.model.comparison import FAILING, LOST_ENVIRONMENT, Change, Difference, FactChange
from auditor.model.control import PEOPLE_CONTROL, Key
from auditor.model.ids import prefixes
from auditor.model.place import At
from auditor.model.report import Result
from auditor.policy import waivers
from auditor.policy.finding_changes import changed_findings, compare_failures, find_worsening
from auditor.policy.selection import matches_any
from auditor.policy.status_changes import UNDETERMINED, status_change


def compare_results(
    key: Key, old: Result | None, new: Result | None, sides: Sides, *, has_new_outsider_path: bool
) -> Difference | None:
    """Return the difference between two results, None if there is none. A result is None if its report lacks it.

    `key` is the control, aspect and resource in the newer report. `has_new_outsider_path`: whether the results count
    the people of a service that someone without write access can newly change.
    """
    if old and new and old.status == new.status == "pass" and new.waiver is None:
        return None  # nearly all results
    control, aspect, subject = key

    # Compare statuses and findings. A message that only contains a new name is not a new finding.
    renamed_old = None if old is None else _with_new_name(with_pipeline_of(subject, old), new, sides.renamed)
    new_findings, removed_messages = changed_findings(renamed_old, new)
    change, reason = _classify(old, new, new_findings, removed_messages, sides)
    excess = find_worsening(old, new) if old and new and change == "worse" else None
    if excess is not None:  # show only the findings that make it worse
        new_findings = [index for index in excess.findings if index in new_findings] or excess.findings

    # Add what the two results do not show.
    if change == "fails otherwise" and _is_newly_rejected(subject, sides.changes):
        change = "worse"
    if has_new_outsider_path and old and new and old.status == new.status == "fail":
        change = "worse"
    entry_error = None  # why the entry in `services` of auditor.yaml no longer matches the repository
    if control == PEOPLE_CONTROL and new and change not in FAILING:
        entry_error = sides.entry_errors.get(subject)
    if entry_error is not None:
        change, reason = "newly unknown", f"{entry_error.reason} {entry_error.hint}"
    if change is None:
        reason = _explain_hidden_change(old, new, sides)
        if not reason:
            return None
        change = "newly unknown"

    return Difference(
        control=control,
        aspect=aspect,
        subject=subject,
        change=change,
        before=old.status if old else None,
        after=new.status if new else None,
        formerly=old.subject if old is not None and old.subject != subject else "",
        found=new_findings,
        said=removed_messages,
        excess=excess.describe("New") if excess else UNSET,
        why=reason,
        facts=_list_changed_facts(control, old if new is None else new, sides),
        at=At(source=entry_error.source, line=entry_error.line) if entry_error else None,
    )


def _with_new_name(old: Result, new: Result | None, renamed: Mapping[str, str]) -> Result:
    """Return an earlier result with the messages of the newer one, if they differ only in a name that changed."""
    if not renamed or new is None:
        return old
    former_name = next((prefix for prefix in prefixes(old.subject) if prefix in renamed), None)
    if former_name is None:
        return old
    new_messages = {finding.message for finding in new.findings}
    findings = []
    for finding in old.findings:
        message = finding.message.replace(former_name, renamed[former_name])
        findings.append(replace(finding, message=message) if message in new_messages else finding)
    return replace(old, findings=findings)


def _classify(
    old: Result | None, new: Result | None, new_findings: list[int], removed_messages: list[str], sides: Sides
) -> tuple[Change | None, str]:
    """Return the type of change that the statuses and findings show, None if there is none. The second value is the
    reason why a result no longer exists, and is empty for other changes."""
    if new is None:
        return sides.removed_results.explain(old) if old is not None else (None, "")
    if old is not None and old.status == new.status == "fail":
        return compare_failures(old, new, new_findings, removed_messages), ""
    if old is None and new.status == "unknown" and _is_unknown_expected(new, sides):
        return None, ""
    old_status = old.status if old else None
    # An unknown result counts as confirmed if two people have confirmed the answers to all of its questions.
    change = status_change(
        "confirmed" if old and old.confirmed_by else old_status, "confirmed" if new.confirmed_by else new.status
    )
    if change is None and new.waiver is not None and old_status not in {"waived", *UNDETERMINED}:
        is_new_waiver = waivers.name(sides.new.waivers[new.waiver]) not in sides.earlier_waivers
        if is_new_waiver:
            return "waived", ""
    return change, ""


def _is_unknown_expected(new: Result, sides: Sides) -> bool:
    """Return whether an unknown result for a new resource is no regression: `allow_unknown` accepts it, or the control
    had results in the older report, but none of them was known."""
    if matches_any(new.control, sides.new.allow_unknown):
        return True
    earlier_statuses = sides.earlier_statuses.get((new.control, new.aspect), set()) - {"not_applicable"}
    return bool(earlier_statuses) and earlier_statuses.issubset(UNDETERMINED)


def _is_newly_rejected(subject: str, changes: Changes | None) -> bool:
    """Return whether the resource is a pipeline file that the CI system accepted before, and rejects now."""
    if changes is None:
        return False
    old_file, new_file = changes.old.pipeline_file.get(subject), changes.new.pipeline_file.get(subject)
    if old_file is None or new_file is None:
        return False
    return not old_file.refused and bool(new_file.refused)


def _explain_hidden_change(old: Result | None, new: Result | None, sides: Sides) -> str:
    """Return why an unknown result may have changed although it looks the same, "" if nothing suggests this."""
    if loses_environment(old, new, sides.new, sides.changes):
        return LOST_ENVIRONMENT
    if may_have_changed(new, sides.new, sides.changes):
        return REASON
    if new and not new.confirmed_by and is_unevaluated(new, sides.new, sides.unevaluated):
        return UNEVALUATED
    return ""


def _list_changed_facts(control_id: str, latest: Result | None, sides: Sides) -> list[FactChange]:
    """Return the changes of facts that can explain a difference. `latest` is the newer result, if there is one."""
    report = sides.new if control_id in sides.new.controls else sides.old
    control = report.controls[control_id]
    if control.of_the_audit:  # such a control evaluates the runs, not the files
        return []
    if sides.changes is None or latest is None:
        return []
    return sides.changes.relevant_changes(control, latest)
