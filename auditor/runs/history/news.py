"""Compare the latest run with the previous one."""

from collections import defaultdict
from collections.abc import Container

from auditor.compare.upgrades import is_reworded
from auditor.model.control import Key, Status
from auditor.model.history import CHANGES, News, Turn
from auditor.model.place import At
from auditor.model.report import Finding, Result
from auditor.policy.finding_changes import changed_findings, compare_failures
from auditor.policy.status_changes import UNDETERMINED, status_change
from auditor.runs.history.reading import Reader, StoredResult
from auditor.runs.history.timeline import Timeline


def compare_latest_runs(timeline: Timeline, reader: Reader) -> list[News]:
    """Return the results that changed in the latest run, the most severe first. Empty if there is only one run."""
    last = len(timeline.runs) - 1
    never_known = _never_known_controls(timeline)
    causes = timeline.explained(last) if last > 0 else {}
    news = []
    for key, changes in timeline.results.items() if last else ():
        if changes[-1].run != last:
            continue
        before = changes[-2].result if len(changes) > 1 else None
        after = changes[-1].result
        change = _classify(key, before, after, timeline, never_known)
        if change is None:
            continue
        shown = before if after is None else after
        upgrade = timeline.upgrade_role(last, key, shown)
        if upgrade == "only" and key not in causes:
            continue
        if change == "fixed" and key in causes and causes[key].declaration:
            change = "accepted"
        if upgrade == "only" and before and after and is_reworded(change, key[0], before.findings, after.findings):
            change = "fails otherwise"
        news.append(
            News(
                control=key[0],
                aspect=key[1],
                subject=key[2],
                change=change,
                before=before.status if before is not None else None,
                after=after.status if after is not None else None,
                found=reader.messages(shown) if shown is not None else [],
                upgrade=upgrade,
            )
        )
    return sorted(
        news, key=lambda one: (one.upgrade == "only", CHANGES.index(one.change), one.control, one.aspect, one.subject)
    )


def _classify(
    key: Key,
    old: StoredResult | None,
    new: StoredResult | None,
    timeline: Timeline,
    never_known: Container[tuple[str, str]],
) -> Turn | None:
    """Return the type of change, or None if it is not relevant."""
    before = old.status if old else None
    if new is None:
        is_evaluated = key[0] in timeline.controls and key[1] in timeline.controls[key[0]].assessed
        return "no result" if is_evaluated and before in {"fail", *UNDETERMINED} else None
    if old is not None and before == new.status == "fail":
        was, now = _as_result(old), _as_result(new)
        return compare_failures(was, now, *changed_findings(was, now))
    is_expected = old is None and new.status in UNDETERMINED and key[:2] in never_known
    was_confirmed = old is not None and bool(old.confirmed_by)
    change = status_change("confirmed" if was_confirmed else before, "confirmed" if new.confirmed_by else new.status)
    return None if is_expected else change


def _as_result(failed: StoredResult) -> Result:
    """Return a failed result with only what its findings are compared by."""
    findings = [
        Finding(message=each.message, at=At(source=""), items=each.items, amount=each.amount)
        for each in failed.findings
    ]
    return Result(control=failed.control, aspect="design", subject="", container="", status="fail", findings=findings)


def _never_known_controls(timeline: Timeline) -> set[tuple[str, str]]:
    """Return the controls and aspects that had only unknown results before. For these, a new unknown result is no
    regression."""
    last = len(timeline.runs) - 1
    earlier: dict[tuple[str, str], set[Status]] = defaultdict(set)
    for key, changes in timeline.results.items():
        before = changes[-1] if changes[-1].run < last else changes[-2] if len(changes) > 1 else None
        if before is not None and before.result is not None and before.result.status != "not_applicable":
            earlier[key[:2]].add(before.result.status)
    return {control for control, statuses in earlier.items() if statuses <= UNDETERMINED}
