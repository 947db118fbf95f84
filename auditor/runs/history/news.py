"""Compare the latest run with the previous one."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Container

from auditor.model.control import Key, Status
from auditor.model.history import CHANGES, News, Turn
from auditor.model.place import At
from auditor.model.report import Finding, Result
from auditor.policy.finding_changes import changed_findings, compare_failures
from auditor.runs.history.reading import Reader, StoredResult
from auditor.runs.history.timeline import Timeline

_UNDETERMINED = frozenset({"unknown", "error"})


def compare_latest_runs(timeline: Timeline, reader: Reader) -> list[News]:
    """Return the results that changed in the latest run, the most severe first. Empty if there is only one run."""
    last = len(timeline.runs) - 1
    never_known = _never_known_controls(timeline)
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
        news.append(
            News(
                control=key[0],
                aspect=key[1],
                subject=key[2],
                change=change,
                before=before.status if before is not None else None,
                after=after.status if after is not None else None,
                found=reader.messages(shown) if shown is not None else [],
            )
        )
    return sorted(news, key=lambda entry: (CHANGES.index(entry.change), entry.control, entry.aspect, entry.subject))


def _classify(
    key: Key,
    old: StoredResult | None,
    new: StoredResult | None,
    timeline: Timeline,
    never_known: Container[tuple[str, str]],
) -> Turn | None:
    """Return the type of change, or None if it is not relevant."""
    before, after = (old.status if old else None), (new.status if new else None)
    if after == "fail":
        return "newly failing" if before != "fail" else _classify_failure(old, new)
    if after in _UNDETERMINED:
        return None if before in _UNDETERMINED or (old is None and key[:2] in never_known) else "newly unknown"
    if after is None:
        is_evaluated = key[0] in timeline.controls and key[1] in timeline.controls[key[0]].assessed
        return "no result" if is_evaluated and before in {"fail", *_UNDETERMINED} else None
    if before == "fail":
        return "waived" if after == "waived" else "fixed"
    return "now known" if before in _UNDETERMINED else None


def _classify_failure(old: StoredResult | None, new: StoredResult | None) -> Turn | None:
    """Return the change of a result that also failed before."""
    results = [
        Result(
            control="",
            aspect="design",
            subject="",
            container="",
            status="fail",
            findings=[Finding(message=finding.message, at=At(source="")) for finding in result.findings],
        )
        for result in (old, new)
        if result is not None
    ]
    return compare_failures(results[0], results[1], *changed_findings(*results)) if len(results) == 2 else None


def _never_known_controls(timeline: Timeline) -> set[tuple[str, str]]:
    """Return the controls and aspects that had only unknown results before. For these, a new unknown result is no
    regression."""
    last = len(timeline.runs) - 1
    earlier: dict[tuple[str, str], set[Status]] = defaultdict(set)
    for key, changes in timeline.results.items():
        before = changes[-1] if changes[-1].run < last else changes[-2] if len(changes) > 1 else None
        if before is not None and before.result is not None and before.result.status != "not_applicable":
            earlier[key[:2]].add(before.result.status)
    return {control for control, statuses in earlier.items() if statuses <= _UNDETERMINED}
